package io.stoker.chaos;

import static io.stoker.chaos.Violation.require;

import io.stoker.agent.core.WorkerKey;
import io.stoker.chaos.history.Watched;
import io.stoker.chaos.oracle.RoleRules;
import io.stoker.chaos.world.Diary;
import io.stoker.chaos.world.Timeline;
import io.stoker.control.Effect;
import io.stoker.control.check.Invariants;
import io.stoker.control.state.Attempt;
import io.stoker.control.state.ClusterState;
import io.stoker.control.state.Job;
import io.stoker.model.Cause;
import io.stoker.model.JobKind;
import io.stoker.model.capacity.Allocation;
import io.stoker.model.command.Command;
import io.stoker.model.event.Event;
import io.stoker.model.plan.Plan;
import io.stoker.model.worker.Order;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;

/// Sees everything at once, as nobody in a real cluster can, and says when something does not hold
/// that always must. Numbers are those of ARCHITECTURE.md.
final class Truth implements Machine.Watcher {

    private static final int FULL_CHECK = 100;

    /// More than the fastest clock of a node.
    private static final double MAX_CLOCK_RATE = 1.021;

    private record Process(int node, WorkerKey key, Allocation allocation) {}

    private record Held(long milli, long since) {}

    /// What each journal entry led to, by its place; the first replica that applies one says it.
    private final List<Integer> outcomes = new ArrayList<>();

    private final Map<WorkerKey, Process> processes = new TreeMap<>();
    private final TreeSet<Long> finished = new TreeSet<>();

    /// Names of jobs: people give each of theirs another one, and a key.
    private final TreeSet<String> submitted = new TreeSet<>();

    private final Map<Long, Long> placedBy = new LinkedHashMap<>();
    private long newestEpoch;
    private final Map<WorkerKey, Held> held = new TreeMap<>();
    private long heldMilliMillis;
    private long lastAt;
    private final CheckpointTruth checkpoints = new CheckpointTruth();
    private final PlacementTruth placements = new PlacementTruth();
    private final ReplacementTruth replacements = new ReplacementTruth();

    /// Workers that nobody could have ended yet, for their whole machine stood still.
    private final TreeSet<WorkerKey> excused = new TreeSet<>();

    /// These jobs may run on after they were replaced, until their GPUs are used again.
    private final TreeSet<Long> replicas = new TreeSet<>();

    private final Diary diary;
    private final Timeline time;
    private final Map<WorkerKey, Long> exitedAt = new TreeMap<>();

    Truth(Diary diary, Timeline time) {
        this.time = time;
        this.diary = diary;
    }

    /// {@return what each entry led to, in order}
    List<Integer> outcomes() {
        return outcomes;
    }

    /// {@return how many entries were applied by anybody}
    long applied() {
        return outcomes.size();
    }

    /// A replica applied an entry.
    void applied(
            int replica,
            Watched.Entry entry,
            Command command,
            List<Effect.Publish> events,
            ClusterState state) {
        long index = entry.index();
        int outcome = entry.what();
        if (index <= outcomes.size()) {
            require(
                    outcomes.get((int) index - 1) == outcome,
                    "I7: controller %d made something else of entry %d than others did",
                    replica,
                    index);
            return;
        }
        require(
                index == outcomes.size() + 1,
                "I7: controller %d applies entry %d, which nobody had before it",
                replica,
                index);
        outcomes.add(outcome);
        if (command instanceof Command.StepClock step) { // Nothing is held during a step.
            long millis = Math.max(0, step.toAt() - Math.max(step.at(), lastAt));
            held.replaceAll((_, one) -> new Held(one.milli(), one.since() + millis));
        }
        lastAt = state.lastAt();
        checkpoints.requireNoSuccessWhenInterrupted(events, state);
        for (Effect.Publish published : events) {
            Event event = published.event();
            diary.note(() -> index + " " + told(event));
            if (event instanceof Event.AllocationReleased gone) {
                requireChargeEndsAtExit(command, gone, state);
            }
            follow(published.at(), event);
            placements.follow(event);
            replacements.follow(event);
            RoleRules.brokenBy(event, state)
                    .ifPresent(rule -> {
                        throw new Violation(rule);
                    });
        }
        // What is over does not change: all of it is looked at now and then.
        List<String> broken =
                index % FULL_CHECK == 0 ? Invariants.check(state) : Invariants.checkLiving(state);
        if (!broken.isEmpty()) {
            throw new Violation(broken.getFirst());
        }
    }

    /// A leader made a plan from this state.
    void planned(Plan plan, ClusterState state) {
        placements.planned(plan, state);
    }

    /// Without the job files, which say the same again and again.
    private static String told(Event event) {
        return switch (event) {
            case Event.JobSubmitted e ->
                    "JobSubmitted[job=%d, %s, workers=%d, gpus=%s, elastic=%s, array=%s]"
                            .formatted(
                                    e.jobId(),
                                    e.spec().name(),
                                    e.spec().workers(),
                                    e.spec().worker().gpus().totalMilli(),
                                    e.spec().elastic(),
                                    e.spec().array());
            case Event.NodeJoined e -> "NodeJoined[" + e.spec().name() + "]";
            case Event.NodeReturned e -> "NodeReturned[" + e.spec().name() + "]";
            default -> event.toString();
        };
    }

    private void follow(long at, Event event) {
        switch (event) {
            case Event.GangPlaced placed -> {
                require(
                        placed.epoch() > newestEpoch,
                        "I5: job %d got epoch %d a second time",
                        placed.jobId(),
                        placed.epoch());
                newestEpoch = placed.epoch();
                checkpoints.placed(placed);
                placed.workers().forEach(one -> hold(at, placed.jobId(), placed.epoch(), one));
                placedBy.put(placed.epoch(), placed.jobId());
                require(
                        !finished.contains(placed.jobId()),
                        "I3: job %d starts after its end (epoch %d)",
                        placed.jobId(),
                        placed.epoch());
            }
            case Event.GangGrown grown ->
                    grown.joining().forEach(one -> hold(at, grown.jobId(), grown.epoch(), one));
            case Event.AllocationReleased gone -> {
                var key = new WorkerKey(gone.jobId(), gone.epoch(), gone.rank());
                Optional<Held> was = Optional.ofNullable(held.remove(key));
                require(
                        was.isPresent(),
                        "I6: job %d releases rank %d twice",
                        gone.jobId(),
                        gone.rank());
                heldMilliMillis += was.get().milli() * (at - gone.agoMillis() - was.get().since());
                requireHeld(key);
            }
            case Event.JobRequeued again
                    when replicas.contains(again.jobId()) && again.cause() == Cause.NODE ->
                    require(
                            processes.keySet().stream()
                                    .noneMatch(key -> key.jobId() == again.jobId()),
                            "I5: replica %d is queued again while it runs (epoch %d)",
                            again.jobId(),
                            newestEpoch);
            case Event.CheckpointReported report -> checkpoints.reported(report);
            case Event.JobSubmitted job when job.spec().kind() == JobKind.SERVICE ->
                    replicas.add(job.jobId());
            case Event.JobSubmitted job ->
                    require(
                            submitted.add(job.spec().name()),
                            "I4: one key made two jobs, the second is %d (epoch %d)",
                            job.jobId(),
                            newestEpoch);
            case Event.JobFinished end ->
                    require(
                            finished.add(end.jobId()),
                            "I3: job %d ends twice (%d)",
                            end.jobId(),
                            0);
            default -> {}
        }
    }

    private void requireChargeEndsAtExit(
            Command command, Event.AllocationReleased gone, ClusterState state) {
        if (!(command instanceof Command.ReportWorkerExited report)
                || !(held.get(new WorkerKey(gone.jobId(), gone.epoch(), gone.rank()))
                        instanceof Held was)
                || !(state.jobs().get(gone.jobId()) instanceof Job job)
                || !(job.attemptOf(gone.epoch()) instanceof Attempt attempt)) {
            return;
        }
        // Cluster time jumps, so only the reported exit can be compared with the true time.
        long trueAgo =
                time.now()
                        - exitedAt.getOrDefault(
                                new WorkerKey(gone.jobId(), gone.epoch(), report.rank()), 0L);
        require(
                gone.agoMillis() <= MAX_CLOCK_RATE * trueAgo
                        && lastAt - gone.agoMillis() >= attempt.at(gone.rank()).exitedAt(),
                "I6: job %d is not charged for time in which rank %d ran",
                gone.jobId(),
                gone.rank());
        require(
                attempt.workers().size() > 1
                        || gone.agoMillis() == Math.min(report.agoMillis(), lastAt - was.since()),
                "I6: the charge of job %d does not end at its exit, %d ms before the report",
                gone.jobId(),
                report.agoMillis());
    }

    private void requireHeld(WorkerKey key) {
        require(
                !processes.containsKey(key)
                        || held.containsKey(key)
                        || excused.contains(key)
                        || replicas.contains(key.jobId()),
                "I5: rank %d of job %d runs on GPUs that were taken from it",
                key.rank(),
                key.jobId());
    }

    private void hold(long at, long job, long epoch, Allocation one) {
        held.put(new WorkerKey(job, epoch, one.rank()), new Held(one.gpuMilli(), at));
    }

    /// {@return GPU time that was held and released, in the unit of `GpuTime`, as the events tell
    /// it}
    long heldMilliMillis() {
        return heldMilliMillis;
    }

    @Override
    public void began(int node, WorkerKey key, Order.StartWorker order) {
        Allocation allocation = order.allocation();
        diary.note(() -> "node %d runs %s".formatted(node, key));
        Long job = placedBy.get(key.epoch());
        require(
                job != null && job == key.jobId(),
                "I2: job %d runs on node %d, and no journal entry placed it",
                key.jobId(),
                node);
        int[] held = new int[64];
        add(held, allocation);
        for (Process other : processes.values()) {
            if (excused.contains(other.key()) && !this.held.containsKey(other.key())) {
                continue;
            }
            require(
                    other.key().jobId() != key.jobId() || other.key().epoch() == key.epoch(),
                    "I5: two attempts of job %d run at once (epoch %d is not gone)",
                    key.jobId(),
                    other.key().epoch());
            if (other.node() == node) {
                add(held, other.allocation());
            }
        }
        for (int gpu = 0; gpu < held.length; gpu++) {
            require(held[gpu] <= 1_000, "I1: GPU %d of node %d is used twice", gpu, node);
        }
        require(
                processes.put(key, new Process(node, key, allocation)) == null,
                "I5: rank %d of job %d runs twice",
                key.rank(),
                key.jobId());
        requireHeld(key);
        checkpoints.began(order);
        replacements.began(
                key, order.gang(), old -> processes.containsKey(old) && !excused.contains(old));
    }

    @Override
    public void saved(WorkerKey key, long step) {
        if (held.containsKey(key)) {
            checkpoints.saved(key, step);
        }
    }

    @Override
    public void interrupted(WorkerKey key) {
        checkpoints.interrupted(key);
    }

    @Override
    public void paused(WorkerKey key) {
        excused.add(key);
    }

    @Override
    public void awake(WorkerKey key) {
        excused.remove(key);
        requireHeld(key);
    }

    private static void add(int[] held, Allocation allocation) {
        for (long left = allocation.gpuMask(); left != 0; left &= left - 1) {
            held[Long.numberOfTrailingZeros(left)] += allocation.milliEach();
        }
    }

    @Override
    public void ended(int node, WorkerKey key) {
        diary.note(() -> "node %d is rid of %s".formatted(node, key));
        processes.remove(key);
        exitedAt.put(key, time.now());
        excused.remove(key);
    }

    @Override
    public void killed(WorkerKey key) {
        processes.remove(key);
    }

    /// {@return workers that run somewhere}
    int running() {
        return processes.size();
    }
}
