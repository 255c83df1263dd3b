package io.stoker.model.pool;

import io.soabase.recordbuilder.core.RecordBuilder;
import io.stoker.model.node.NodeSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// What the nodes of a [Pool] are doing.
///
/// @param members the nodes that are not suspended, in the order in which they were resumed
/// @param learned the node that joined last; sleeping nodes are assumed to be like it
/// @param jobs waiting jobs for which nodes were resumed
/// @param decisions the newest last
@RecordBuilder
public record PoolStatus(
        List<Member> members,
        Optional<NodeSpec> learned,
        Backoff resume,
        Backoff suspend,
        List<Long> jobs,
        Skipped skipped,
        List<Decision> decisions) {
    public static final PoolStatus NEW =
            new PoolStatus(
                    List.of(),
                    Optional.empty(),
                    Backoff.NONE,
                    Backoff.NONE,
                    List.of(),
                    Skipped.NONE,
                    List.of());

    public PoolStatus {
        members = List.copyOf(members);
        jobs = List.copyOf(jobs);
        decisions = List.copyOf(decisions);
    }

    public enum Phase {
        RESUMING,
        UP,
        DRAINING,
        SUSPENDING
    }

    /// What became of the command of a node's phase.
    public enum Call {
        NONE,
        PENDING,
        SUCCEEDED,
        FAILED
    }

    /// @param since when the phase began, or its command was last ordered
    /// @param callsLeft how often a failed suspend command is repeated
    public record Member(String node, Phase phase, long since, Call call, int callsLeft) {}

    /// Failures in a row of resuming or of suspending.
    ///
    /// @param nodes those that failed; they are tried last. If the pool's disks survive, a node
    ///   that was lost is among them too, and each stays until it joins.
    /// @param output the end of the command's output, for administrators only
    public record Backoff(
            int failures, long retryAt, List<String> nodes, String error, String output) {
        public static final Backoff NONE = new Backoff(0, 0, List.of(), "", "");
        private static final long FIRST_MILLIS = 30_000;
        private static final long MAX_MILLIS = 1_800_000;

        public Backoff {
            nodes = List.copyOf(nodes);
        }

        /// {@return this after one more failure}
        public Backoff failed(long at, List<String> failedNodes, String why, String printed) {
            long delay = Math.min(MAX_MILLIS, FIRST_MILLIS << Math.min(failures, 10));
            var all = new ArrayList<>(nodes);
            all.removeAll(failedNodes);
            all.addAll(failedNodes);
            return new Backoff(failures + 1, at + delay, all, why, printed);
        }

        public Backoff withNodes(List<String> value) {
            return new Backoff(failures, retryAt, value, error, output);
        }
    }

    /// Jobs that did not start on the nodes that were resumed for them. They cause no resume until
    /// `untilAt`.
    public record Skipped(List<Long> jobs, long untilAt) {
        public static final Skipped NONE = new Skipped(List.of(), 0);

        public Skipped {
            jobs = List.copyOf(jobs);
        }
    }

    /// A change of the number of nodes that are up or resuming.
    ///
    /// @param demandGpuMilli GPUs held on the pool's nodes, and those that waiting jobs would take
    ///   there
    public record Decision(long at, int from, int to, long demandGpuMilli, String reason) {}

    /// {@return the names of the nodes in a phase}
    public List<String> nodes(Phase phase) {
        return members.stream().filter(one -> one.phase() == phase).map(Member::node).toList();
    }

    /// {@return the number of nodes that are up or resuming}
    public int target() {
        return nodes(Phase.UP).size() + nodes(Phase.RESUMING).size();
    }

    public PoolStatus withCalls(List<Member> newMembers, Backoff newResume, Backoff newSuspend) {
        return PoolStatusBuilder.builder(this)
                .members(newMembers)
                .resume(newResume)
                .suspend(newSuspend)
                .build();
    }
}
