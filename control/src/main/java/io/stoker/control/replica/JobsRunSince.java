package io.stoker.control.replica;

import io.stoker.control.decide.ArrayDecisions;
import io.stoker.control.state.Attempt;
import io.stoker.control.state.ClusterState;
import io.stoker.control.state.Job;
import io.stoker.control.state.Node;
import io.stoker.model.JobKind;
import io.stoker.model.identity.Timeline;
import io.stoker.model.identity.Timeline.Fork;
import io.stoker.model.worker.RunningWorker;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;

/// Finds the unfinished jobs of a restored state that a node has started or ended since the backup.
///
/// @param fork of the node's directory
record JobsRunSince(AgentProtocol.Hello hello, Fork fork, ClusterState state) {

    /// {@return whether the state may have been restored since the node last registered}
    boolean mayExist() {
        return hello.files().own().meets(state)
                && state.nextEpoch() - fork.epoch() >= Timeline.RESTORE_SKIP;
    }

    /// {@return those that nobody holds yet}
    ///
    /// @param runs the newest epoch of each job on the node
    List<Long> among(SortedMap<Long, Long> runs) {
        return runs.headMap(fork.jobId()).entrySet().stream()
                .filter(run -> wouldRepeat(run.getKey(), run.getValue()))
                .map(Map.Entry::getKey)
                .toList();
    }

    private boolean wouldRepeat(long jobId, long epoch) {
        Job job = ArrayDecisions.find(state, jobId);
        return job != null
                && !job.state().terminal()
                && job.heldBy().isEmpty()
                && job.spec().kind() != JobKind.SERVICE
                && (epoch >= fork.epoch() || endedUnseen(job, epoch));
    }

    /// An agent forgets a worker once its end is in the journal, and so it was in the lost part.
    private boolean endedUnseen(Job job, long epoch) {
        Attempt live = job.liveAttempt();
        Node node = state.knownNode(hello.spec().name());
        return live != null
                && node != null
                && live.epoch() == epoch
                && live.workers().stream()
                        .filter(one -> one.holding() && one.allocation().nodeId() == node.id())
                        .map(one -> new RunningWorker(job.id(), epoch, one.rank()))
                        .anyMatch(one -> !hello.running().contains(one));
    }
}
