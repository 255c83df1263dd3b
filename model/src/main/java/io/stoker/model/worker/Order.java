package io.stoker.model.worker;

import io.soabase.recordbuilder.core.RecordBuilder;
import io.stoker.model.Cause;
import io.stoker.model.JobSpec;
import io.stoker.model.capacity.Allocation;
import io.stoker.model.checkpoint.Checkpoints;
import io.stoker.model.checkpoint.SaveReason;
import io.stoker.model.gang.WorkerRetries;
import io.stoker.model.node.NodeLease;
import java.util.List;

/// What the leader tells a node to do. Orders may arrive twice; the epoch makes them safe to
/// repeat.
public sealed interface Order {

    /// {@return the node that must obey}
    int nodeId();

    /// Start one worker.
    ///
    /// @param nodeId the node
    /// @param jobId the job
    /// @param attempt which attempt of the job, from 1
    /// @param epoch fences everything the worker will report
    /// @param allocation what the worker holds
    /// @param spec the job
    /// @param gang where the gang's ranks are
    /// @param recovery what it goes on from, and how often it should save
    @RecordBuilder
    record StartWorker(
            int nodeId,
            long jobId,
            int attempt,
            long epoch,
            Allocation allocation,
            JobSpec spec,
            Gang gang,
            Recovery recovery)
            implements Order {

        /// An order for a worker that starts from nothing.
        public StartWorker(
                int nodeId,
                long jobId,
                int attempt,
                long epoch,
                Allocation allocation,
                JobSpec spec,
                Gang gang) {
            this(nodeId, jobId, attempt, epoch, allocation, spec, gang, Recovery.NONE);
        }

        /// {@return whether it joins a running gang with [WorkerRetries], whose workers have the
        /// state}
        public boolean joinsSurvivors() {
            return gang.membership().generation() > 0 && !gang.membership().peers().isEmpty();
        }

        /// {@return the same order with another gang}
        public StartWorker withGang(Gang value) {
            return OrderStartWorkerBuilder.builder(this).gang(value).build();
        }

        /// {@return the same order with another description of the job}
        public StartWorker withSpec(JobSpec value) {
            return OrderStartWorkerBuilder.builder(this).spec(value).build();
        }
    }

    /// Stop one worker: notice, TERM, grace, KILL. Its exit must still be reported.
    ///
    /// @param nodeId the node
    /// @param jobId the job
    /// @param epoch the attempt's epoch; other epochs are not touched
    /// @param rank the rank
    /// @param cause why
    /// @param graceMillis time between TERM and KILL
    record StopWorker(int nodeId, long jobId, long epoch, int rank, Cause cause, long graceMillis)
            implements Order {}

    /// Ask one worker to save and go on. A node that does not know the worker does nothing.
    ///
    /// @param nodeId the node
    /// @param jobId the job
    /// @param epoch the attempt's epoch
    /// @param rank the rank
    /// @param why what for
    /// @param leftMillis how long its answer is waited for
    record AskToSave(int nodeId, long jobId, long epoch, int rank, SaveReason why, long leftMillis)
            implements Order {}

    /// Tell one worker that its gang grew or shrank. A node that does not know the worker does
    /// nothing.
    ///
    /// @param nodeId the node
    /// @param jobId the job
    /// @param epoch the attempt's epoch
    /// @param rank the worker to tell
    /// @param gang the gang as it is now
    record TellGang(int nodeId, long jobId, long epoch, int rank, Gang gang) implements Order {}

    /// Tells a node its witnesses, and proposes others. The node uses both lists from the moment it
    /// accepts the proposal until an order with a higher version arrives.
    ///
    /// @param nodeId the node
    /// @param version of its [NodeLease], 0 when it has none
    /// @param contact the node's own, as the state has it
    /// @param current the witnesses in the state
    /// @param proposed the witnesses that it should have
    record AssignWitnesses(
            int nodeId, long version, String contact, List<Witness> current, List<Witness> proposed)
            implements Order {
        public AssignWitnesses {
            current = List.copyOf(current);
            proposed = List.copyOf(proposed);
        }
    }

    /// A witness, and how it is reached.
    ///
    /// @param address of its node; empty for a node that was removed
    /// @param contact as in [NodeLease]
    record Witness(int nodeId, String name, String address, String contact) {}

    /// Asks a witness how long it has extended the lease of a silent node.
    ///
    /// @param nodeId the witness
    /// @param subject the silent node
    /// @param askedAt the leader's time, returned with the answer
    /// @param revoke whether the witness must refuse further extensions for now
    record QueryWitness(int nodeId, int subject, long askedAt, boolean revoke) implements Order {}

    /// Tells a running worker's node when to stop it if no leader can be reached.
    ///
    /// @param leftMillis until its time limit or deadline; [Long#MAX_VALUE] for neither
    /// @param cause which of the two comes first
    record SetStopTime(int nodeId, long jobId, long epoch, int rank, long leftMillis, Cause cause)
            implements Order {}

    /// Starts the program of a spare, so that the worker which gets its GPUs begins warm. The node
    /// reports nothing about it.
    ///
    /// @param wanted false when the spare's GPUs were released
    record WarmSpare(StartWorker start, boolean wanted) implements Order {
        @Override
        public int nodeId() {
            return start.nodeId();
        }
    }

    /// Fetch a container image, if the node may and does not have it.
    record PullImage(int nodeId, String image) implements Order {}

    /// Where the members of a gang are, as every one of them must know.
    ///
    /// @param nodes node name of each member, in the order of their ranks
    /// @param masterAddress address of the first member's node
    /// @param masterPort port that the first member may listen on
    /// @param ranks the member numbers, in the same order; empty when they are 0 to n - 1
    @RecordBuilder
    record Gang(
            List<String> nodes,
            String masterAddress,
            int masterPort,
            List<Integer> ranks,
            Membership membership) {
        public Gang {
            nodes = List.copyOf(nodes);
            ranks = List.copyOf(ranks);
        }

        /// {@return a member's `STOKER_RANK`, which is its place unless a lower rank is vacant}
        public int rankOf(int member) {
            for (Membership.Peer peer : membership.peers()) {
                if (peer.member() == member) {
                    return peer.rank();
                }
            }
            return placeOf(member);
        }

        /// A gang whose ranks are 0 to n - 1.
        public Gang(List<String> nodes, String masterAddress, int masterPort) {
            this(nodes, masterAddress, masterPort, List.of(), Membership.FIRST);
        }

        /// {@return the place of a rank among the members, from 0: what the worker knows as its
        /// rank; `nodes.size()` or more when it is no member}
        public int placeOf(int rank) {
            if (ranks.isEmpty()) {
                return rank;
            }
            int place = ranks.indexOf(rank);
            return place < 0 ? nodes.size() : place;
        }
    }

    /// What a worker must know about checkpoints and earlier files when it starts.
    ///
    /// @param path the newest whole checkpoint of its job, empty for none
    /// @param node name of the node that reported it
    /// @param step the training step it holds, -1 when nobody said
    /// @param saveMillis how long saving takes, 0 when it is not known
    /// @param failureMillis mean time between failures that would stop the gang, 0 when not known
    /// @param submittedAt tells the job from another cluster's with its number; 0 when not known
    /// @param discardedEpoch as in [Checkpoints]
    record Recovery(
            String path,
            String node,
            long step,
            long saveMillis,
            long failureMillis,
            long submittedAt,
            long discardedEpoch,
            ResultStart result) {

        /// Nothing is known.
        public static final Recovery NONE = new Recovery("", "", -1, 0, 0, 0, 0, ResultStart.FIRST);
    }
}
