package io.stoker.control.replica;

import io.stoker.control.Input;
import io.stoker.control.Outcome;
import io.stoker.control.loop.Strays;
import io.stoker.control.node.HardwareChanges;
import io.stoker.control.node.Registration;
import io.stoker.control.repair.Repairs;
import io.stoker.control.state.ClusterState;
import io.stoker.control.state.Node;
import io.stoker.model.command.Command;
import io.stoker.model.feature.AutomaticHold;
import io.stoker.model.health.FaultKind;
import io.stoker.model.health.FaultReport;
import io.stoker.model.health.NodeCheck;
import io.stoker.model.health.WorkerWait;
import io.stoker.model.identity.Timeline.Fork;
import io.stoker.model.image.NodeImage;
import io.stoker.model.node.NodeLease;
import io.stoker.model.node.NodeSpec;
import io.stoker.model.node.NodeState;
import io.stoker.model.reason.DrainSource;
import io.stoker.model.worker.Order;
import io.stoker.model.worker.RunningWorker;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/// The controller's decisions on one agent's stream: registration, heartbeats, reports, witnesses
/// and planned stops. Wire format and certificates are the host's.
///
/// Replies may arrive on another thread than messages, so the few fields are volatile.
///
/// A stream is unregistered until its `RegisterNode` is committed, and heartbeats and faults before
/// that are ignored. A follower waits briefly for an election, then redirects the agent. The leader
/// first has the agent stop live workers that the state does not count; the agent then registers
/// again. After a restore it asks which jobs the node has run, and holds them. It next journals job
/// numbers that the node has used and the state lacks, and only then the registration.
/// `Input.Connected` follows the answer, so the node has its number and its [Lineage.Verdict]
/// before the brain repeats its orders.
///
/// Every refusal ends the stream, and the agent registers on a new one with a new instance of this
/// class. That is also how a node returns after it was lost or its lease ran out, and how a
/// deferred change of its hardware is applied. A report that may not have reached the journal gets
/// no answer.
public final class AgentProtocol {

    /// The node number of a stream that has not registered.
    public static final int NOT_REGISTERED = -1;

    /// How long a registration waits for an election: less than the agent waits for an answer.
    private static final long LEADER_TIMEOUT_MILLIS = 2_000;

    /// A shorter delay between an exit and its report is the node's ordinary clean-up.
    private static final long LATE_EXIT_MILLIS = 3_000;

    /// One node's word must not use up the job numbers, which Slurm's tools keep in 32 bits.
    private static final long MAX_SKIPPED_NUMBERS = 100_000_000;

    private static final int HOLDS_AT_ONCE = 250;

    /// A registration.
    ///
    /// @param running all workers that the agent knows
    /// @param live those of them that still run
    public record Hello(
            NodeSpec spec,
            String incarnation,
            long number,
            List<RunningWorker> running,
            List<RunningWorker> live,
            Lineage.Claim files) {}

    /// Where the numbers in an agent's directory and in its output folder lose their meaning.
    private record Forks(Fork own, Fork outputs) {

        boolean excludes(RunningWorker worker) {
            return own.excludes(worker.jobId(), worker.epoch());
        }
    }

    /// What the agent has described, and as much of it as its workers allowed.
    private static final class Offer {
        private final NodeSpec described;
        private final NodeSpec proposed;

        /// The node's description in the state, once it was found to have all of this.
        private volatile @Nullable NodeSpec appliedIn;

        Offer(NodeSpec described, NodeSpec proposed) {
            this.described = described;
            this.proposed = proposed;
        }

        @SuppressWarnings("ReferenceEquality") // Each heartbeat would compare all GPUs.
        boolean isAppliedIn(NodeSpec current) {
            if (appliedIn == current) {
                return true;
            }
            boolean applied =
                    described.equals(proposed) && HardwareChanges.sameHardware(described, current);
            appliedIn = applied ? current : null;
            return applied;
        }
    }

    /// The controller, as one stream uses it.
    public interface Controller {
        boolean leading();

        void propose(LongFunction<Command> commandAt, Reply reply);

        void tell(Input input);

        /// Runs a short read of the state, now or later.
        void read(Consumer<ClusterState> reader);

        Optional<NodeImage> node(int nodeId);

        /// Runs `here` if this controller leads within the timeout, else `elsewhere` with the
        /// leader's address, which is empty when there is none.
        void findLeader(long timeoutMillis, Runnable here, Consumer<String> elsewhere);
    }

    /// The messages to the agent.
    public interface Agent {
        /// {@return false when the stream has ended meanwhile}
        boolean registered(int nodeId, NodeSpec spec, Lineage.Verdict own, Lineage.Verdict outputs);

        /// @param newTimeline the agent then obeys a lower term too, so the host sends this only
        ///   after a majority has confirmed this leader
        void stopStrays(List<RunningWorker> strays, boolean newTimeline);

        void reportSeen(long number, Outcome outcome);

        void plannedStopSeen();

        /// Ends the stream.
        ///
        /// @param leader where to go instead, or empty
        void refuse(String code, String message, String leader);
    }

    private final Controller controller;
    private final Agent agent;
    private volatile int nodeId = NOT_REGISTERED;
    private volatile String registration = "";
    private volatile Optional<List<RunningWorker>> waiting = Optional.empty();
    private volatile Optional<Offer> offer = Optional.empty();

    /// Whether the leader has assigned witnesses on this stream.
    private volatile boolean assigned;

    public AgentProtocol(Controller controller, Agent agent) {
        this.controller = controller;
        this.agent = agent;
    }

    public int nodeId() {
        return nodeId;
    }

    public void register(Hello hello) {
        if (!controller.leading()) {
            findLeader(hello);
        } else {
            controller.read(state -> register(hello, state));
        }
    }

    private void register(Hello hello, ClusterState state) {
        NodeSpec spec =
                HardwareChanges.accepted(
                        hello.spec(), state, HardwareChanges.among(hello.running()));
        offer = Optional.of(new Offer(hello.spec(), spec));
        Forks forks = forks(hello, state);
        Set<RunningWorker> strays =
                new LinkedHashSet<>(Strays.among(hello.live(), spec, hello.incarnation(), state));
        hello.live().stream().filter(forks::excludes).forEach(strays::add);
        if (!strays.isEmpty() && controller.leading()) {
            agent.stopStrays(List.copyOf(strays), hello.files().own().outdated(state));
            return;
        }
        var since = new JobsRunSince(hello, forks.own(), state);
        if (!since.mayExist()) {
            skipNumbers(hello, spec, forks, state);
        } else if (hello.files().runs().isEmpty()) {
            agent.refuse("list_runs", "the cluster was restored, and asks which jobs ran here", "");
        } else {
            hold(
                    since.among(hello.files().runs().get()),
                    () -> controller.read(later -> skipNumbers(hello, spec, forks, later)));
        }
    }

    /// Holds jobs that have run since a backup, some at a time. Each is requeued first, because it
    /// may have been placed by now.
    private void hold(List<Long> jobs, Runnable then) {
        if (jobs.isEmpty()) {
            then.run();
            return;
        }
        int count = Math.min(jobs.size(), HOLDS_AT_ONCE);
        Reply next =
                (outcome, _) -> {
                    if (outcome == null || outcome instanceof Outcome.NotLeader) {
                        agent.refuse("not_registered", "jobs that ran here were not held", "");
                    } else {
                        hold(jobs.subList(count, jobs.size()), then);
                    }
                };
        for (int i = 0; i < count; i++) {
            long id = jobs.get(i);
            controller.propose(
                    at -> new Command.RequeueJob(at, id, "stoker", "it has run since the backup"),
                    (_, _) -> {});
            controller.propose(
                    at -> new Command.HoldJob(at, id, AutomaticHold.RESTORED),
                    i == count - 1 ? next : (_, _) -> {});
        }
    }

    private void skipNumbers(Hello hello, NodeSpec spec, Forks forks, ClusterState state) {
        long highest = hello.files().highestJob();
        if (ranUnknownJobs(hello, highest, forks.own(), state)) {
            // Before the registration, which lets jobs start here and submissions go on.
            controller.propose(
                    at -> new Command.SkipJobNumbers(at, spec.name(), forks.own().jobId(), highest),
                    (outcome, failure) -> {
                        if (outcome == null || outcome instanceof Outcome.NotLeader) {
                            agent.refuse("not_registered", "job numbers were not stored", "");
                        } else {
                            propose(hello, spec, forks);
                        }
                    });
        } else {
            propose(hello, spec, forks);
        }
    }

    /// A new cluster on the nodes of an old one counts from 1, as its operator expects.
    private static boolean ranUnknownJobs(
            Hello hello, long highest, Fork fork, ClusterState state) {
        Lineage.Claim claim = hello.files();
        return (!claim.otherCluster() || claim.own().meets(state) || isMember(hello, state))
                && highest >= fork.jobId()
                && highest - state.nextJobId() < MAX_SKIPPED_NUMBERS;
    }

    private static Forks forks(Hello hello, ClusterState state) {
        Lineage.Claim claim = hello.files();
        boolean member = isMember(hello, state);
        return new Forks(
                claim.own().fork(state, claim.otherCluster(), member),
                claim.outputs().sharedFork(state, member));
    }

    private static boolean isMember(Hello hello, ClusterState state) {
        return state.knownNode(hello.spec().name()) instanceof Node node
                && Registration.read(node.incarnation())
                        .sameLife(new Registration(hello.incarnation(), 0));
    }

    private void findLeader(Hello hello) {
        controller.findLeader(LEADER_TIMEOUT_MILLIS, () -> register(hello), this::redirect);
    }

    private void propose(Hello hello, NodeSpec spec, Forks forks) {
        List<RunningWorker> running =
                hello.running().stream().filter(worker -> !forks.excludes(worker)).toList();
        controller.propose(
                at ->
                        new Command.RegisterNode(
                                at, spec, hello.incarnation(), running, hello.number()),
                (outcome, failure) -> {
                    // The entry may have been in flight when another controller took over.
                    if (outcome instanceof Outcome.NotLeader
                            || failure == null && !controller.leading()) {
                        findLeader(hello);
                    } else if (outcome instanceof Outcome.Done done) {
                        answer(hello, (int) done.subject(), forks);
                    } else {
                        agent.refuse(
                                "not_registered",
                                outcome instanceof Outcome.Refused no
                                        ? no.rejection().message()
                                        : String.valueOf(failure == null ? outcome : failure),
                                "");
                    }
                });
    }

    /// Reads the state again: the current timeline may have started after the first read.
    private void answer(Hello hello, int id, Forks forks) {
        Lineage.Claim claim = hello.files();
        controller.read(state -> {
            if (!controller.leading()) {
                findLeader(hello);
            } else if (state.timelines().current().isEmpty()) {
                startFirstTimeline(hello, () -> answer(hello, id, forks));
            } else {
                registered(
                        hello,
                        id,
                        claim.own().verdict(state, forks.own()),
                        claim.outputs().verdict(state, forks.outputs()));
            }
        });
    }

    /// For a new journal whose leader's own proposal of a timeline has not been committed.
    private void startFirstTimeline(Hello hello, Runnable then) {
        long unique = hello.incarnation().hashCode() + 31 * hello.number();
        controller.propose(
                at -> new Command.StartTimeline(at, (at << 20 ^ unique) | 1, 0),
                (outcome, failure) -> {
                    if (outcome == null || outcome instanceof Outcome.Refused) {
                        // Without a failure, another node's registration started it first.
                        String why = failure == null ? "" : ": " + failure;
                        agent.refuse("not_registered", "the cluster is still starting" + why, "");
                    } else {
                        then.run();
                    }
                });
    }

    private void registered(Hello hello, int id, Lineage.Verdict own, Lineage.Verdict outputs) {
        registration = new Registration(hello.incarnation(), hello.number()).text();
        nodeId = id;
        if (agent.registered(id, hello.spec(), own, outputs)) {
            controller.tell(new Input.Connected(id));
            controller.tell(new Input.WitnessReady(id));
        }
    }

    /// Sends the agent to the leader at this address, which is empty when there is none.
    public void redirect(String leader) {
        agent.refuse(
                "not_leader",
                leader.isEmpty()
                        ? "no controller leads now"
                        : "the controller at " + leader + " leads",
                leader);
    }

    /// Takes a heartbeat. Its acknowledgement renews the node's lease, so the host sends that only
    /// after a majority has confirmed this leader.
    ///
    /// @return the node; empty when the heartbeat does not count
    public Optional<NodeImage> heartbeat() {
        int id = nodeId;
        if (id == NOT_REGISTERED) {
            return Optional.empty();
        }
        Optional<NodeImage> node =
                controller
                        .node(id)
                        .filter(one -> one.state() != NodeState.LOST && one.leaseExpiredAt() == 0);
        if (node.isPresent()) {
            controller.tell(new Input.Heartbeat(id));
            offer.ifPresent(one -> applyDeferred(one, node.get()));
        } else {
            agent.refuse("register_again", "the lease ran out; register again", "");
        }
        return node;
    }

    private void applyDeferred(Offer one, NodeImage image) {
        if (one.isAppliedIn(image.spec())) {
            return;
        }
        controller.read(state -> {
            NodeSpec next = HardwareChanges.accepted(one.described, state, _ -> true);
            if (state.node(image.id()) instanceof Node node
                    && !(next.equals(one.proposed)
                            && HardwareChanges.sameHardware(next, node.spec()))) {
                agent.refuse(
                        "register_again",
                        "the node's new description can be applied now; register again",
                        "");
            }
        });
    }

    /// Acknowledges a report once it is in the journal, whether or not it changed anything. The
    /// agent repeats the others.
    public void report(long number, LongFunction<Command> commandAt) {
        controller.propose(
                commandAt,
                (outcome, _) -> {
                    if (outcome != null && !(outcome instanceof Outcome.NotLeader)) {
                        agent.reportSeen(number, outcome);
                    }
                });
    }

    /// {@return the age to journal for an exit that its agent reports with this age}
    public static long exitAgoMillis(long reported) {
        return reported >= LATE_EXIT_MILLIS ? reported : 0;
    }

    /// @param source of the drain, if the fault drains the node
    public void fault(long number, FaultReport fault, DrainSource source) {
        int id = nodeId;
        if (id == NOT_REGISTERED) {
            return;
        }
        report(
                number,
                at ->
                        drainsNode(fault)
                                ? Repairs.drain(at, id, source, fault.message())
                                : new Command.ReportFault(at, id, fault));
    }

    /// {@return whether no single GPU is to blame for an error, as for a failed prolog}
    private static boolean drainsNode(FaultReport fault) {
        return fault.gpu() < 0 && !fault.injected() && fault.kind() == FaultKind.GPU_ERROR;
    }

    /// Takes the agent's verdict on this stream's node. The agent repeats it, so nothing is
    /// retried.
    public void checked(long now, NodeCheck check) {
        int id = nodeId;
        boolean needed =
                controller.node(id).filter(node -> Repairs.mayNeed(node, check)).isPresent();
        controller.read(state -> {
            if (needed || state.deferredDrains().containsKey(id)) {
                Repairs.of(state, now, id, check)
                        .forEach(command -> controller.propose(_ -> command, (_, _) -> {}));
            }
        });
    }

    /// Takes the slow starts and stops of a heartbeat.
    public void waiting(List<WorkerWait> waits) {
        var workers = Optional.of(waits.stream().map(WorkerWait::worker).toList());
        if (!waits.isEmpty() || !workers.equals(waiting)) {
            waiting = workers;
            controller.tell(new Input.WorkersWaiting(nodeId, workers.get()));
        }
    }

    /// Notes an order that goes out on this stream.
    public void ordered(Order order) {
        if (order instanceof Order.AssignWitnesses) {
            assigned = true;
        }
    }

    public void acceptWitnesses(long replaces, String contact, List<Integer> witnesses) {
        if (assigned) {
            controller.propose(
                    at -> new Command.SetWitnesses(at, nodeId, replaces, contact, witnesses),
                    (_, _) -> {});
        }
    }

    public void witnessAnswered(int subject, long askedAt, long leftMillis) {
        if (nodeId != NOT_REGISTERED) {
            controller.tell(new Input.WitnessAnswered(nodeId, subject, askedAt, leftMillis));
        }
    }

    public void plannedStop() {
        if (assigned) {
            controller.propose(
                    at ->
                            new Command.AnnounceStop(
                                    at, nodeId, registration, NodeLease.PLANNED_STOP_MILLIS),
                    (outcome, _) -> {
                        if (outcome instanceof Outcome.Done) {
                            agent.plannedStopSeen();
                        }
                    });
        }
    }
}
