package io.stoker.control.pool;

import io.stoker.control.pool.decide.NodeIdentity;
import io.stoker.control.pool.decide.PoolDecisions;
import io.stoker.control.state.ClusterState;
import io.stoker.control.state.Node;
import io.stoker.model.command.Command;
import io.stoker.model.command.PoolCommand;
import io.stoker.model.node.NodeSpec;
import io.stoker.model.node.NodeState;
import io.stoker.model.node.NodeTestStatus;
import io.stoker.model.pool.Pool;
import io.stoker.model.pool.PoolStatus;
import io.stoker.model.pool.PoolStatus.Backoff;
import io.stoker.model.pool.PoolStatus.Call;
import io.stoker.model.pool.PoolStatus.Member;
import io.stoker.model.pool.PoolStatus.Phase;
import io.stoker.model.reservation.ReservationImage;
import io.stoker.model.text.HostList;
import io.stoker.scheduler.capacity.HardwareIndex;
import io.stoker.scheduler.job.PendingJob;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.SortedMap;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The next status of one pool. Each node goes through these phases:
///
/// ```
/// suspended -> RESUMING -> UP <-> DRAINING -> SUSPENDING -> suspended
/// ```
///
/// A node that never joins, is lost or is removed goes to SUSPENDING too, so that no machine runs
/// unused.
final class PoolStep {
    private static final int SUSPEND_REPEATS = 2;
    private static final int DECISIONS_KEPT = 10;
    private static final int JOBS_KEPT = 1_000;
    private static final long SKIP_MILLIS = 3_600_000;
    private static final String SAMPLE_REASON =
            "jobs wait, and one node has to show what the pool offers";
    private static final String NOT_JOINED = "timed out joining";
    private static final String NOT_STOPPED = "timed out stopping";

    private final ClusterState state;
    private final Pool pool;
    private final long now;
    private final SequencedSet<String> allowed;
    private final SequencedMap<String, Member> members = new LinkedHashMap<>();
    private final SequencedMap<String, List<String>> changes = new LinkedHashMap<>();
    private final List<String> summary = new ArrayList<>();
    private final List<PoolStatus.Decision> decisions;
    private Optional<NodeSpec> learned;
    private Backoff resume;
    private Backoff suspend;
    private List<Long> jobs;
    private PoolStatus.Skipped skipped;
    private long recheckAt = Long.MAX_VALUE;

    /// Compares the pool's members with the cluster's nodes.
    PoolStep(ClusterState state, Pool pool, long now) {
        this.state = state;
        this.pool = pool;
        this.now = now;
        PoolStatus was = pool.status();
        allowed = new LinkedHashSet<>(pool.spec().nodeNames());
        decisions = new ArrayList<>(was.decisions());
        learned = was.learned();
        resume = was.resume();
        suspend = was.suspend();
        jobs = was.jobs().stream().filter(state.pending()::contains).toList();
        skipped = reached(was.skipped().untilAt()) ? PoolStatus.Skipped.NONE : was.skipped();
        was.members().forEach(member -> members.put(member.node(), member));
        for (String name : allowed) {
            if (!members.containsKey(name)
                    && node(name) instanceof Node node
                    && node.state() == NodeState.UP) {
                joined(node);
            }
        }
        was.members().forEach(this::observe);
        noteFailures();
    }

    private void observe(Member member) {
        Node node = node(member.node());
        switch (member.phase()) {
            case RESUMING -> resuming(member, node);
            case UP, DRAINING -> {
                if (node == null || node.state() == NodeState.LOST && !keptByOperator(node)) {
                    startSuspend(member.node(), 0, "suspends the lost or removed");
                    markFailed(member.node(), node != null);
                } else if (!allows(member.node()) && member.phase() == Phase.UP) {
                    move(member.node(), Phase.DRAINING, "drains the surplus");
                }
            }
            case SUSPENDING -> suspending(member, node);
        }
    }

    /// The suspend command must not overtake the resume command, so a pending call is awaited.
    private void resuming(Member member, @Nullable Node node) {
        if (member.call() == Call.PENDING) {
            return;
        }
        if (node != null && node.state() == NodeState.UP) {
            joined(node);
        } else if (member.call() == Call.FAILED) {
            startSuspend(member.node(), 0, "cleans up");
        } else if (reached(member.since() + pool.spec().times().bootTimeoutMillis())) {
            startSuspend(member.node(), 0, NOT_JOINED);
        }
    }

    private void joined(Node node) {
        learned = Optional.of(HardwareIndex.whenReady(node.spec()));
        move(node.spec().name(), Phase.UP, "joined");
        markFailed(node.spec().name(), false);
    }

    /// Once it is suspended, only this tells a lost node from one that a job may wait for.
    private void markFailed(String name, boolean failed) {
        if (pool.spec().disksSurvive()) {
            var names = new ArrayList<>(resume.nodes());
            names.remove(name);
            if (failed) {
                names.add(name);
            }
            resume = resume.withNodes(names);
        }
    }

    private void suspending(Member member, @Nullable Node node) {
        boolean answers = node != null && node.state() == NodeState.UP;
        if (member.call() == Call.PENDING) {
            return;
        }
        if (answers) {
            if (member.call() == Call.FAILED) {
                move(member.node(), Phase.UP, "keeps using");
            } else if (reached(member.since() + pool.spec().times().bootTimeoutMillis())) {
                move(member.node(), Phase.UP, NOT_STOPPED);
            }
        } else if (member.call() == Call.FAILED && member.callsLeft() > 0) {
            if (reached(suspend.retryAt())) {
                startSuspend(
                        member.node(), member.callsLeft() - 1, "repeats the suspend command for");
            }
        } else if (node == null) {
            members.remove(member.node());
            suspend = member.call() == Call.SUCCEEDED ? Backoff.NONE : suspend;
            note("suspended", member.node());
        }
    }

    private void noteFailures() {
        long seconds = pool.spec().times().bootTimeoutMillis() / 1_000;
        if (changes.remove(NOT_JOINED) instanceof List<String> nodes) {
            resume =
                    resume.failed(
                            now,
                            nodes,
                            "%s did not join within %d s of the resume command"
                                    .formatted(HostList.of(nodes), seconds),
                            "");
            summary.add(resume.error());
        } else if (changes.containsKey("joined")
                && now >= resume.retryAt()
                && status().nodes(Phase.RESUMING).isEmpty()) {
            resume =
                    Backoff.NONE.withNodes(pool.spec().disksSurvive() ? resume.nodes() : List.of());
        }
        if (changes.remove(NOT_STOPPED) instanceof List<String> nodes) {
            suspend =
                    suspend.failed(
                            now,
                            nodes,
                            "%s still ran %d s after the suspend command"
                                    .formatted(HostList.of(nodes), seconds),
                            "");
            summary.add(suspend.error());
        }
    }

    Pool pool() {
        return pool;
    }

    boolean allows(String node) {
        return allowed.contains(node);
    }

    List<Long> skippedJobs() {
        return skipped.jobs();
    }

    /// {@return the nodes that may be resumed now, those that failed last}
    List<String> resumable() {
        if (!reached(resume.retryAt())) {
            return List.of();
        }
        var names = new LinkedHashSet<>(allowed);
        resume.nodes().stream().filter(names::contains).toList().forEach(names::addLast);
        return names.stream()
                .filter(name ->
                        !members.containsKey(name)
                                && !state.decommissions().containsKey(name)
                                && !(state.knownNode(name) instanceof Node node
                                        && (node.state() != NodeState.LOST || node.drained())))
                .toList();
    }

    /// {@return the nodes that are due to be suspended unless a waiting job needs them}
    ///
    /// @param usedAt when a node was last used
    List<String> idle(ToLongFunction<Node> usedAt) {
        if (status().target() <= pool.spec().min()) {
            return List.of();
        }
        long notBefore = Math.max(pool.cooldownUntil(), suspend.retryAt());
        long idleMillis = pool.spec().times().idleMillis();
        // The rest of a gang is kept while the next try for its missing nodes is near.
        if (!jobs.isEmpty() && resume.retryAt() - now <= idleMillis) {
            notBefore = Math.max(notBefore, resume.retryAt());
        }
        var idle = new ArrayList<String>();
        for (Member member : members.sequencedValues().reversed()) {
            if (member.phase() == Phase.UP
                    && node(member.node()) instanceof Node node
                    && node.holders().isEmpty()
                    && !testRuns(node)
                    && !keptByOperator(node)
                    && reached(
                            Math.max(
                                    notBefore,
                                    Math.max(member.since(), usedAt.applyAsLong(node))
                                            + idleMillis))) {
                idle.add(member.node());
            }
        }
        return idle;
    }

    /// Grows or shrinks the pool.
    ///
    /// @param idle from [#idle]
    /// @param waiting jobs of the pool's realm that more nodes might help
    /// @param mayStop asked last before a node is drained, and again before it is suspended
    void scale(
            PoolDemand.Need need,
            List<String> idle,
            List<PendingJob> waiting,
            Predicate<String> mayStop) {
        for (String name : pool.status().nodes(Phase.DRAINING)) {
            if (members.get(name) instanceof Member member
                    && member.phase() == Phase.DRAINING
                    && node(name) instanceof Node node) {
                endDrain(name, node, need, mayStop);
            }
        }
        int before = status().target();
        jobs =
                Stream.concat(jobs.stream(), need.jobs().stream())
                        .distinct()
                        .limit(JOBS_KEPT)
                        .toList();
        String reason = grow(need, waiting);
        if (reason.isEmpty()) {
            reason =
                    shrink(
                            idle.stream()
                                    .filter(name -> !need.used().contains(name))
                                    .filter(mayStop)
                                    .limit(Math.max(0, before - pool.spec().min()))
                                    .toList(),
                            need);
        }
        if (!reason.isEmpty()) {
            decided(
                    before,
                    shapeUnknown()
                            ? waiting.stream().mapToLong(job -> job.spec().totalGpuMilli()).sum()
                            : need.gpuMilli(),
                    reason);
        }
    }

    /// Resumes those of these nodes that belong to the pool.
    ///
    /// @param readers for each node, a job that waits for a result on it
    void resumeForInputs(SortedMap<String, Long> readers) {
        List<String> names = resumable().stream().filter(readers::containsKey).toList();
        if (!names.isEmpty()) {
            int before = status().target();
            names.forEach(this::startResume);
            decided(
                    before,
                    0,
                    "job %d waits for an input".formatted(readers.get(names.getFirst())));
        }
    }

    private void decided(int before, long wantedGpuMilli, String reason) {
        int after = status().target();
        decisions.add(
                new PoolStatus.Decision(
                        now, before, after, heldGpuMilli() + wantedGpuMilli, reason));
        if (decisions.size() > DECISIONS_KEPT) {
            decisions.removeFirst();
        }
        summary.add("scales from %d to %d nodes: %s".formatted(before, after, reason));
    }

    /// Returns a draining node to service if it is needed, and suspends it once it is empty and the
    /// leader has moved its results.
    private void endDrain(String name, Node node, PoolDemand.Need need, Predicate<String> mayStop) {
        if (allows(name) && (need.used().contains(name) || !node.holders().isEmpty())) {
            move(name, Phase.UP, "needs again");
        } else if (allows(name) && keptByOperator(node)) {
            move(name, Phase.UP, "leaves to its operator");
        } else if (node.drained()
                && node.holders().isEmpty()
                && (keepsDisk(name) || state.results().onlyOn(state, node).isEmpty())
                && reached(suspend.retryAt())) {
            if (mayStop.test(name)) {
                startSuspend(name, SUSPEND_REPEATS, "suspends");
            } else if (allows(name)) {
                move(name, Phase.UP, "needs again");
            }
        }
    }

    private boolean keepsDisk(String name) {
        return pool.spec().disksSurvive() && !state.decommissions().containsKey(name);
    }

    private String grow(PoolDemand.Need need, List<PendingJob> waiting) {
        int target = status().target();
        var names = new LinkedHashSet<>(need.resume());
        String reason =
                need.jobs().size() == 1
                        ? "job %d waits for nodes".formatted(need.jobs().first())
                        : "%d jobs wait for nodes".formatted(need.jobs().size());
        int wanted = pool.spec().min();
        if (names.isEmpty()) {
            reason = "the minimum is " + wanted;
        }
        if (!waiting.isEmpty() && shapeUnknown() && pool.spec().max() > 0) {
            jobs = waiting.stream().map(PendingJob::jobId).limit(JOBS_KEPT).toList();
            reason = wanted > 0 ? reason : SAMPLE_REASON;
            wanted = Math.max(1, wanted);
        }
        if (target + names.size() == 0 && need.sample().isPresent()) {
            names.add(need.sample().get());
            reason = SAMPLE_REASON;
        }
        for (String name : resumable()) {
            if (target + names.size() < wanted && !inMaintenance(name)) {
                names.add(name);
            }
        }
        names.forEach(this::startResume);
        return names.isEmpty() ? "" : reason;
    }

    private String shrink(List<String> names, PoolDemand.Need need) {
        if (names.isEmpty()) {
            return "";
        }
        names.reversed().forEach(name -> move(name, Phase.DRAINING, "drains"));
        if (need.jobs().isEmpty() && resume.failures() == 0) {
            jobs = jobs.stream().filter(this::mayBeMisjudgedAgain).toList();
        }
        // Without this, the same wrong estimate would resume the same nodes again.
        if (!jobs.isEmpty() && need.jobs().isEmpty() && resume.failures() == 0) {
            skipped =
                    new PoolStatus.Skipped(
                            Stream.concat(jobs.stream(), skipped.jobs().stream())
                                    .distinct()
                                    .limit(JOBS_KEPT)
                                    .toList(),
                            now + SKIP_MILLIS);
            summary.add(
                    "job %d did not start on the nodes that were resumed for it, and resumes none for an hour"
                            .formatted(jobs.getFirst()));
            jobs = List.of();
        }
        return "%s idle for %d s"
                .formatted(
                        HostList.of(names.reversed()) + (names.size() == 1 ? " was" : " were"),
                        pool.spec().times().idleMillis() / 1_000);
    }

    /// For nodes that are resumed without a plan: for the minimum, or to learn the pool's shape.
    boolean inMaintenance(String name) {
        return maintenance(name).findAny().isPresent();
    }

    private Stream<ReservationImage> maintenance(String name) {
        int id = NodeIdentity.number(state, name);
        return state.reservations().values().stream()
                .filter(one -> one.spec().maintenance() && one.open() && one.nodes().contains(id));
    }

    /// Plans are exact for nodes that have joined before. Of the others, the racks are a guess.
    private boolean mayBeMisjudgedAgain(long jobId) {
        return !NodeIdentity.kept(state)
                || state.pending()
                                .job(jobId)
                                .filter(job -> !job.spec().topology().isNone())
                                .isPresent()
                        && resumable().stream()
                                .anyMatch(name ->
                                        state.suspended()
                                                .expected(name, Optional.empty())
                                                .isEmpty());
    }

    private boolean shapeUnknown() {
        return learned.isEmpty() && pool.spec().shape().isEmpty();
    }

    private long heldGpuMilli() {
        return members.keySet().stream()
                .map(this::node)
                .filter(Objects::nonNull)
                .flatMap(node -> node.holders().stream())
                .mapToLong(worker -> worker.allocation().gpuMilli())
                .sum();
    }

    /// {@return the new status if it differs, then what makes the cluster's nodes agree with it}
    List<Command> commands() {
        var commands = new ArrayList<Command>();
        PoolStatus next = status();
        addUpdate(next, commands);
        addNodeChanges(next, commands);
        return commands;
    }

    private void addUpdate(PoolStatus next, List<Command> commands) {
        PoolStatus was = pool.status();
        // Jobs that have started are dropped with the next change; that alone is worth no entry.
        boolean changed =
                !summary.isEmpty()
                        || !changes.isEmpty()
                        || !was.jobs().containsAll(jobs)
                        || !skipped.equals(was.skipped());
        if (changed) {
            changes.forEach((what, nodes) -> summary.add(what + " " + HostList.of(nodes)));
            commands.add(
                    new PoolCommand.UpdatePool(
                            now,
                            pool.name(),
                            pool.version(),
                            next,
                            summary.isEmpty()
                                    ? "%d jobs wait for its nodes".formatted(jobs.size())
                                    : String.join("; ", summary)));
        }
    }

    private void addNodeChanges(PoolStatus next, List<Command> commands) {
        String by = PoolDecisions.actor(pool.name());
        for (Member member : next.members()) {
            if (node(member.node()) instanceof Node node) {
                boolean leaves =
                        member.phase() == Phase.DRAINING || member.phase() == Phase.SUSPENDING;
                if (member.phase() == Phase.SUSPENDING
                        && node.state() != NodeState.UP
                        && node.holders().isEmpty()
                        && node.drained()) {
                    commands.addAll(DecommissionLoop.removal(now, state, node, by));
                } else if (leaves && !node.drained()) {
                    commands.add(PoolDecisions.drain(now, node.id(), pool.name()));
                } else if (!leaves && node.outOfService() && !drainedByOperator(node)) {
                    commands.add(new Command.UndrainNode(now, node.id(), by));
                }
            }
        }
    }

    PoolStatus status() {
        return new PoolStatus(
                List.copyOf(members.values()), learned, resume, suspend, jobs, skipped, decisions);
    }

    /// {@return when time alone changes the next step}
    long recheckAt() {
        return recheckAt;
    }

    boolean reached(long at) {
        if (at > now) {
            recheckAt = Math.min(recheckAt, at);
        }
        return at <= now;
    }

    /// Somebody may be working on such a node, or rebooting it.
    boolean keptByOperator(Node node) {
        String name = node.spec().name();
        return drainedByOperator(node)
                || maintenance(name)
                        .anyMatch(one -> !one.spec().place().singleGpus().containsKey(name));
    }

    private boolean drainedByOperator(Node node) {
        return node.outOfService() && !PoolDecisions.drainedBy(pool.name(), node);
    }

    /// A node in a pair test counts between its rounds too.
    boolean testRuns(Node node) {
        return state.nodeTests().get(node.id()) instanceof NodeTestStatus test
                && (test.run().isPresent() || test.pendingInPairs());
    }

    boolean underTest(Node node) {
        return state.nodeTests().get(node.id()) instanceof NodeTestStatus test && test.pending();
    }

    private @Nullable Node node(String name) {
        return state.nodesByName().get(name);
    }

    private void move(String node, Phase phase, String what) {
        members.put(node, new Member(node, phase, now, Call.NONE, 0));
        note(what, node);
    }

    private void startResume(String node) {
        members.put(node, new Member(node, Phase.RESUMING, now, Call.PENDING, 0));
        note("resumes", node);
    }

    private void startSuspend(String node, int repeats, String what) {
        members.put(node, new Member(node, Phase.SUSPENDING, now, Call.PENDING, repeats));
        note(what, node);
    }

    void note(String what, String node) {
        changes.computeIfAbsent(what, _ -> new ArrayList<>()).add(node);
    }
}
