package io.stoker.simulator.report;

import io.stoker.control.Input;
import io.stoker.model.ArrayTask;
import io.stoker.model.Cause;
import io.stoker.model.JobSpec;
import io.stoker.model.JobState;
import io.stoker.model.capacity.Allocation;
import io.stoker.model.event.Event;
import io.stoker.model.event.PoolEvent;
import io.stoker.model.event.ReplacementEvent;
import io.stoker.model.event.UseEvent;
import io.stoker.model.node.NodeSpec;
import io.stoker.scheduler.CycleReport;
import io.stoker.scheduler.job.Endings;
import io.stoker.scheduler.score.WorkMix;
import io.stoker.simulator.fleet.FleetUse;
import io.stoker.simulator.physics.AttemptCost;
import io.stoker.simulator.physics.RequestedSaves;
import io.stoker.simulator.physics.Tariff;
import io.stoker.simulator.shell.Observer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongFunction;

/// Measures a run from its events alone, and checks invariants I1 to I3 against a ledger of its own
/// while it does.
public final class RunTally extends Totals implements Observer {

    private final long startAt;
    private final Timeline timeline;
    private SteadySpan steady;
    private final FragmentMeter fragments = new FragmentMeter();
    private final List<NodeMirror> nodes = new ArrayList<>();

    private final RunIndex byNumber = new RunIndex();
    private final ArrivalCurve arrivals = new ArrivalCurve();
    final Violations check = new Violations();
    private final WaitMeter waits = new WaitMeter();

    private final Map<Long, Integer> arrays = new LinkedHashMap<>();
    private final List<JobLine> inOrder = new ArrayList<>();

    private final Map<Long, NodeMirror> nodeByFault = new LinkedHashMap<>();
    private int pendingJobs;
    private int runningJobs;

    private long runningMilli;
    private long lastChangeAt;
    private long endAt;
    private final LoadSpread spread = new LoadSpread();
    private final NodeTime nodeTime = new NodeTime();
    private double heldArea;
    private double runningArea;
    private double lostArea;
    private final HeldCost heldCost = new HeldCost();
    private transient LongFunction<AttemptCost> costs = _ -> AttemptCost.NONE;

    /// Thousandths of GPUs that run for nothing on average: their gangs save, or are slowed down.
    private double wastedMilli;

    /// @param startAt when the run begins, epoch milliseconds
    /// @param expectedSpanMillis how long the run may take, for the distance of the timeline's rows
    public RunTally(long startAt, long expectedSpanMillis) {
        this.startAt = startAt;
        this.lastChangeAt = startAt;
        this.endAt = startAt;
        this.timeline = new Timeline(startAt, expectedSpanMillis / 512);
        this.steady = SteadySpan.whole(startAt);
    }

    /// Measures only a part of the run; to be said before it begins.
    ///
    /// @param fromAt epoch ms
    /// @param untilAt epoch ms, later
    public void measureBetween(long fromAt, long untilAt) {
        steady = SteadySpan.between(fromAt, untilAt);
    }

    /// Prices held GPU time by this tariff instead of the usual one; to be said before the run
    /// begins.
    public void charge(Tariff value) {
        heldCost.charge(value);
    }

    /// Counts jobs that were refused at submission, of which no event tells.
    public void refused(int jobs) {
        refused = Math.max(0, jobs);
    }

    /// Learns what attempts' time goes into beside their work, by epoch.
    public void askCosts(LongFunction<AttemptCost> value) {
        costs = value;
    }

    /// Measures fragments against this mix of work instead of what has come so far.
    public void foresee(WorkMix mix) {
        fragments.foresee(mix);
    }

    @Override
    public void advance(long at) {
        timeline.advance(at, this::look);
        waits.advance(at, steady);
    }

    @Override
    public void input(long now, Input input) {
        waits.input(input);
    }

    @Override
    public void prefetch(Endings soon) {
        byNumber.prefetch(soon);
    }

    @Override
    public void explained(CycleReport report) {
        gangsConsidered += report.considered();
        waits.explained(report);
    }

    @Override
    public void event(long at, Event event) {
        eventCount++;
        switch (event) {
            case Event.JobSubmitted e -> submitted(at, e.jobId(), e.spec());
            case Event.GangPlaced e -> placed(at, e);
            case Event.GangGrown e -> ResizeTally.grown(this, at, job(e.jobId()), e);
            case Event.GangShrunk e -> ResizeTally.shrunk(this, at, job(e.jobId()), e);
            case Event.WorkerStarted e -> ResizeTally.workerStarted(this, at, job(e.jobId()), e);
            case Event.JobStarted e -> started(at, job(e.jobId()));
            case Event.CheckpointReported e -> job(e.jobId()).reported(at, e);
            case ReplacementEvent.WorkerReplaced e -> job(e.jobId()).replacements++;
            case Event.AttemptEnded e -> attemptEnded(at, e);
            case Event.AllocationReleased e -> released(at, e);
            case Event.JobRequeued e -> requeued(at, job(e.jobId()), e);
            case Event.JobFinished e -> finished(at, e);
            case Event.DeadlinePromised e -> job(e.jobId()).promised = true;
            case UseEvent.JobIdle e -> job(e.jobId()).warnedIdle = true;
            case UseEvent.IdleWarningCleared e -> job(e.jobId()).warnedIdle = false;
            case Event.NodeJoined e -> joined(at, e.nodeId(), e.spec());
            case Event.NodeRemoved e -> left(at, byNumber.node(e.nodeId()));
            case Event.FaultEvent e -> fault(at, e);
            case PoolEvent _ -> nodeTime.hasPools();
            case Event.NodeReturned e -> up(at, e.nodeId(), true);
            case Event.NodeLost e -> {
                up(at, e.nodeId(), false);
                nodeLosses++;
            }
            default -> {}
        }
    }

    /// {@return everything that was measured}
    ///
    /// @param endAt when the run ended, epoch milliseconds
    /// @param joules energy of the fleet until then
    /// @param endless whether the run was stopped while workers without an end ran
    public Measures measures(long endAt, double joules, boolean endless) {
        return measures(endAt, FleetUse.ofJoules(joules), endless);
    }

    /// {@return the same with all that the fleet used}
    public Measures measures(long endAt, FleetUse use, boolean endless) {
        this.endAt = endAt;
        settle(endAt);
        waits.advance(endAt, steady);
        for (JobLine line : inOrder) {
            waits.endUnplaced(line, endAt, steady);
            if (line.runningSince != JobLine.NEVER) {
                lostArea += line.book(endAt, Cause.SUCCESS);
            }
        }
        timeline.close(look(endAt));
        return new Measures(this, use, endless);
    }

    private TimelineRow look(long at) {
        return new TimelineRow(
                (at - startAt) / 1_000.0,
                pendingJobs,
                runningJobs,
                nodeTime.up(),
                heldMilli / 1_000.0,
                fragments.fragmentedGpus(nodes),
                heldCost.dollars(lastChangeAt, at));
    }

    private void submitted(long at, long jobId, JobSpec spec) {
        if (spec.array().isPresent()) {
            int tasks = spec.array().get().count();
            arrays.put(jobId, tasks);
            for (int place = 0; place < tasks; place++) {
                submitted(
                        at, ArrayTask.numberOf(jobId, place), ArrayTask.specOf(spec, jobId, place));
                // Tasks wait for the same reasons, so they share one spec.
                inOrder.getLast().spec = inOrder.get(inOrder.size() - 1 - place).spec;
            }
            return;
        }
        JobLine line = new JobLine(jobId, spec, at);
        line.spec = spec;
        line.pausedUntil = spec.time().beginAt();
        waits.add(line);
        byNumber.add(line);
        arrivals.submitted(at, line.gpuMilli, capacityMilli(), this::fragmentedGpus);
        inOrder.add(line);
        fragments.saw(spec);
        pendingJobs++;
    }

    private void placed(long at, Event.GangPlaced e) {
        JobLine line = job(e.jobId());
        check.require(
                line.state == JobState.PENDING,
                "I3: job %d was placed while %s",
                line.id,
                line.state);
        check.require(
                e.attempt() == line.attempts + 1, "I3: job %d: attempt %d", line.id, e.attempt());
        check.require(
                line.mayHave(e.workers().size()),
                "I2: job %d: %d workers",
                line.id,
                e.workers().size());
        settle(at);
        for (Allocation allocation : e.workers()) {
            hold(line, allocation);
        }
        line.holds(new JobLine.HeldGang(e.epoch(), e.workers(), line.spares(e.workers().size())));
        waits.endUnplaced(line, at, steady);
        line.attempts++;
        line.state = JobState.SCHEDULED;
        gangsPlaced++;
        pendingJobs--;
    }

    /// One more worker holds its place; areas must be settled.
    void hold(JobLine line, Allocation allocation) {
        NodeMirror node = byNumber.node(allocation.nodeId());
        check.require(
                change(node, allocation, 1), "I1: job %d: node %d", line.id, allocation.nodeId());
        heldMilli += allocation.gpuMilli();
        heldCost.change(node.type, allocation.gpuMilli());
    }

    /// More or fewer of a running job's GPUs run; areas must be settled.
    void runsWith(long at, JobLine line, long moreMilli) {
        line.runs(at, line.runningMilli + moreMilli);
        runningMilli += moreMilli;
        wastedMilli += moreMilli * line.cost.wastedRatio();
    }

    private boolean change(NodeMirror node, Allocation allocation, int sign) {
        spread.add(node, -1);
        boolean sound = node.change(allocation, sign);
        spread.add(node, 1);
        return sound;
    }

    private void started(long at, JobLine line) {
        check.require(
                line.state == JobState.SCHEDULED,
                "I3: job %d started while %s",
                line.id,
                line.state);
        settle(at);
        line.started(at);
        waits.remove(line);
        line.requested = RequestedSaves.NONE;
        runningJobs++;
        line.ranArea = 0;
        line.runningMilli = 0;
        line.runningMilliSince = at;
        long milli = 0;
        for (Allocation worker : line.held.getLast().workers) {
            milli += line.spare(worker.rank()) ? 0 : worker.gpuMilli();
        }
        reckon(line, costs.apply(line.held.getLast().epoch), milli);
        runsWith(at, line, milli);
    }

    /// An attempt shows what its predecessors really left it.
    private void reckon(JobLine line, AttemptCost cost, long milli) {
        double lost = cost.lostAfterAllMillis(line.keptMillis, line.cost);
        if (lost != 0) {
            lostArea += lost * milli;
            line.usefulMillis -= Math.round(lost);
            line.keptMillis = cost.keptMillis();
        }
        line.cost = cost;
    }

    private void attemptEnded(long at, Event.AttemptEnded e) {
        JobLine line = job(e.jobId());
        check.require(
                line.state == JobState.RUNNING || line.state == JobState.SCHEDULED,
                "I3: an attempt of job %d ended while %s",
                line.id,
                line.state);
        settle(at);
        line.countDetection(at, e.cause(), byNumber);
        stopRunning(at, line, e.cause());
        line.attemptEnded(at, e.cause());
        preemptions += e.cause() == Cause.PREEMPTED ? 1 : 0;
        if (line.warnedIdle && (e.cause() == Cause.PREEMPTED || e.cause() == Cause.CANCELLED)) {
            jobsReclaimed++;
        }
        line.warnedIdle = false;
        migrations += e.cause() == Cause.MIGRATED ? 1 : 0;
    }

    private void stopRunning(long at, JobLine line, Cause cause) {
        if (line.runningSince == JobLine.NEVER) {
            return;
        }
        line.ranMillis += at - line.runningSince;
        lostArea += line.book(at, cause);
        line.runningSince = JobLine.NEVER;
        runningJobs--;
        runsWith(at, line, -line.runningMilli);
    }

    private void released(long at, Event.AllocationReleased e) {
        JobLine line = job(e.jobId());
        settle(at);
        for (int i = 0; i < line.held.size(); i++) {
            JobLine.HeldGang gang = line.held.get(i);
            if (gang.epoch == e.epoch()) {
                check.require(
                        gang.giveBack(e.rank()),
                        "I1: job %d gave rank %d back twice",
                        line.id,
                        e.rank());
                Allocation allocation = gang.workers.get(e.rank());
                NodeMirror node = byNumber.node(allocation.nodeId());
                check.require(
                        change(node, allocation, -1),
                        "I1: job %d: node %d",
                        line.id,
                        allocation.nodeId());
                heldMilli -= allocation.gpuMilli();
                heldCost.change(node.type, -allocation.gpuMilli());
                if (gang.stillHeld == 0) {
                    line.holdsNoMore(gang);
                    line.unplacedSince = line.held.isEmpty() ? at : JobLine.NEVER;
                }
                return;
            }
        }
        check.require(
                false, "I1: job %d gave back what it did not hold, rank %d", line.id, e.rank());
    }

    private void requeued(long at, JobLine line, Event.JobRequeued e) {
        check.require(
                !line.state.terminal(), "I3: job %d was requeued while %s", line.id, line.state);
        line.waitsFrom(Math.max(at, e.pausedUntil()));
        line.pausedUntil = e.pausedUntil();
        waits.add(line);
        line.cause = e.cause().name();
        line.requeues++;
        requeues++;
        pendingJobs++;
    }

    private void finished(long at, Event.JobFinished e) {
        Integer tasks = arrays.isEmpty() ? null : arrays.remove(e.jobId());
        if (tasks == null) {
            finished(at, job(e.jobId()), e);
            return;
        }
        // What has not ended on its own ends with the array.
        for (int place = 0; place < tasks; place++) {
            JobLine line = job(ArrayTask.numberOf(e.jobId(), place));
            if (!line.state.terminal()) {
                finished(at, line, e);
            }
        }
    }

    private void finished(long at, JobLine line, Event.JobFinished e) {
        check.require(
                !line.state.terminal(),
                "I3: job %d finished again, it was %s",
                line.id,
                line.state);
        if (line.state == JobState.PENDING) {
            pendingJobs--;
        }
        waits.endUnplaced(line, at, steady);
        waits.remove(line);
        line.spec = null;
        line.state = e.state();
        line.cause = e.cause().name();
        line.finishedAt = at;
        line.cost = AttemptCost.NONE; // Its meter would keep the gang in memory.
    }

    private void joined(long at, int nodeId, NodeSpec spec) {
        settle(at);
        NodeMirror node = new NodeMirror(spec);
        nodes.add(node);
        byNumber.add(nodeId, node);
        spread.joined(node);
        nodeTime.joined(node);
    }

    private void left(long at, NodeMirror node) {
        settle(at);
        nodes.remove(node);
        spread.left(node);
        nodeTime.left(node);
    }

    private void fault(long at, Event.FaultEvent event) {
        if (event instanceof Event.FaultOpened e && e.fault().gpu() < 0) {
            NodeMirror node = byNumber.node(e.nodeId());
            node.failedAt = Math.min(node.failedAt, at);
            nodeByFault.put(e.faultId(), node);
        } else if (event instanceof Event.FaultClosed e
                && nodeByFault.remove(e.faultId()) instanceof NodeMirror node) {
            node.failedAt = Long.MAX_VALUE;
        }
    }

    private void up(long at, int nodeId, boolean up) {
        NodeMirror node = byNumber.node(nodeId);
        if (node.up != up) {
            settle(at);
            node.up = up;
            nodeTime.changed(up);
        }
    }

    /// Brings the areas under the curves up to `at`.
    void settle(long at) {
        while (steady.nextAt() <= at) {
            accrue(steady.nextAt());
            steady.mark(areasSoFar());
        }
        accrue(at);
    }

    private Areas areasSoFar() {
        return new Areas(
                lastChangeAt - startAt,
                heldArea,
                runningArea,
                runningArea - lostArea,
                spread.area(),
                nodeTime.pooledArea());
    }

    private void accrue(long at) {
        long passed = at - lastChangeAt;
        if (passed > 0) {
            heldArea += (double) heldMilli * passed;
            spread.settle(passed);
            runningArea += (double) runningMilli * passed;
            lostArea += wastedMilli * passed;
            nodeTime.settle(passed);
            heldCost.settle(lastChangeAt, at);
            lastChangeAt = at;
        }
    }

    private JobLine job(long id) {
        return byNumber.job(id);
    }

    // What the results are made of.

    @Override
    boolean hasNodes() {
        return true;
    }

    @Override
    List<JobLine> jobs() {
        return inOrder;
    }

    @Override
    List<TimelineRow> timeline() {
        return timeline.rows();
    }

    @Override
    List<ArrivalPoint> arrivalCurve() {
        return arrivals.points(inOrder, capacityMilli());
    }

    @Override
    List<String> violations() {
        return check.messages();
    }

    @Override
    long violationCount() {
        return check.count();
    }

    @Override
    double nodeDownRatio() {
        return nodeTime.downRatio();
    }

    @Override
    long capacityMilli() {
        return nodeTime.capacityMilli();
    }

    @Override
    double spreadNow() {
        return spread.variance();
    }

    @Override
    Areas areas() {
        return steady.measured(areasSoFar());
    }

    @Override
    boolean measures(long at) {
        return steady.contains(at);
    }

    @Override
    double dollars() {
        return heldCost.dollars(lastChangeAt, lastChangeAt);
    }

    @Override
    long startAt() {
        return startAt;
    }

    @Override
    long endAt() {
        return endAt;
    }

    @Override
    double fragmentedGpus() {
        return fragments.fragmentedGpus(nodes);
    }

    @Override
    double unplacedArea() {
        return waits.unplacedArea();
    }

    @Override
    Map<String, Double> waitReasons() {
        return waits.shares();
    }
}
