package io.stoker.simulator.report;

import io.stoker.simulator.fleet.FleetUse;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;

/// What a finished run measured. A measure that means nothing for the run is empty.
///
/// The run spans from its start to the last thing that happened to a job, or to its horizon. Ratios
/// are means over that span, or over a part of it ([RunTally#measureBetween]); waits, completion
/// times and deadlines are then those of the jobs that were submitted in that part. A run whose
/// workers never end (an experiment on packing alone) has no meaningful span, so its ratios are
/// those at its end, and times, energy and cost are empty. So are fragments, energy and cost of an
/// idealised cluster, which has no nodes.
public final class Measures {

    private final Totals tally;
    private final FleetUse use;
    private final boolean snapshot;
    private final Areas areas;
    private final JobSummary summary;
    private final List<ArrivalPoint> arrivalCurve;

    Measures(Totals tally, FleetUse use, boolean endless) {
        this.tally = tally;
        this.use = use;
        this.areas = tally.areas();
        this.snapshot = endless || areas.millis() <= 0;
        this.arrivalCurve = snapshot ? tally.arrivalCurve() : List.of();
        this.summary = new JobSummary(tally);
    }

    public int jobsSubmitted() {
        return tally.jobs().size();
    }

    public int jobsCompleted() {
        return summary.completed;
    }

    /// {@return jobs that ended without success: failed, timed out, missed their deadline or were
    /// cancelled}
    public int jobsFailed() {
        return summary.failed;
    }

    /// {@return jobs that never got their GPUs, those included that the cluster could never hold}
    public int jobsUnplaced() {
        return summary.unplaced;
    }

    /// {@return gangs placed}
    public long placements() {
        return tally.gangsPlaced;
    }

    /// {@return gangs that scheduling cycles placed or refused}
    public long decisions() {
        return tally.gangsConsidered;
    }

    /// {@return committed facts}
    public long facts() {
        return tally.eventCount;
    }

    /// With pools this is the mean over time, so that ratios are of the GPUs that were there.
    private double capacityMilli() {
        return snapshot || areas.pooled() == 0
                ? tally.capacityMilli()
                : areas.pooled() / areas.millis();
    }

    public double gpuCapacity() {
        return capacityMilli() / 1_000.0;
    }

    /// {@return GPUs held, of all GPUs}
    public OptionalDouble gpuAllocatedRatio() {
        if (capacityMilli() == 0) {
            return OptionalDouble.empty();
        }
        double held = snapshot ? tally.heldMilli : areas.held() / areas.millis();
        return OptionalDouble.of(held / capacityMilli());
    }

    public OptionalDouble gpuUnallocatedRatio() {
        OptionalDouble held = gpuAllocatedRatio();
        return held.isPresent() ? OptionalDouble.of(1 - held.getAsDouble()) : held;
    }

    /// {@return how full the cluster was when work for so many per cent of its GPUs had arrived;
    /// empty for runs in which work ends}
    public List<ArrivalPoint> arrivalCurve() {
        return arrivalCurve;
    }

    /// {@return GPUs not held, of all GPUs, when work for `percent` of them had arrived}
    public OptionalDouble unallocatedAt(int percent) {
        return arrivalCurve().stream()
                .filter(point -> point.arrivedPercent() == percent)
                .mapToDouble(point -> 1 - point.allocatedRatio())
                .findFirst();
    }

    /// {@return GPUs free but of no use to the work at hand, of all GPUs; see [FragmentMeter]}
    public OptionalDouble gpuFragmentedRatio() {
        if (capacityMilli() == 0 || !tally.hasNodes()) {
            return OptionalDouble.empty();
        }
        double gpus =
                snapshot
                        ? tally.fragmentedGpus()
                        : tally.timeline().stream()
                                .filter(row ->
                                        tally.measures(
                                                tally.startAt()
                                                        + Math.round(1_000 * row.seconds())))
                                .mapToDouble(TimelineRow::fragmentedGpus)
                                .average()
                                .orElse(0);
        return OptionalDouble.of(gpus / gpuCapacity());
    }

    /// {@return how unevenly load lies on nodes: variance over nodes of the part of their GPUs that
    /// is held; see [LoadSpread]}
    public OptionalDouble nodeLoadVariance() {
        return tally.hasNodes() && capacityMilli() > 0
                ? OptionalDouble.of(snapshot ? tally.spreadNow() : areas.spread() / areas.millis())
                : OptionalDouble.empty();
    }

    /// {@return GPUs whose whole gang ran, of all GPUs}
    public OptionalDouble utilizationRatio() {
        return snapshot || capacityMilli() == 0
                ? OptionalDouble.empty()
                : OptionalDouble.of(areas.running() / areas.millis() / capacityMilli());
    }

    /// {@return GPU time in which jobs got on and which was not lost again, of the GPU time held:
    /// neither starting nor going back to a checkpoint counts; what still runs counts as not lost}
    public OptionalDouble goodputRatio() {
        return snapshot || areas.held() == 0
                ? OptionalDouble.empty()
                : OptionalDouble.of(areas.useful() / areas.held());
    }

    /// {@return from the first submission to the last end of a job}
    public OptionalDouble makespanSeconds() {
        return summary.lastFinishedAt == JobLine.NEVER
                ? OptionalDouble.empty()
                : OptionalDouble.of((summary.lastFinishedAt - summary.firstSubmittedAt) / 1_000.0);
    }

    /// {@return from submission to completion, over completed jobs}
    public Optional<Distribution> jctSeconds() {
        return summary.completions.distribution();
    }

    /// {@return jobs that the cluster could never hold}
    public int jobsRejected() {
        return summary.rejected;
    }

    /// {@return jobs that were in the queue when the run ended}
    public int jobsWaiting() {
        return summary.waiting;
    }

    /// {@return useful GPU time, of the GPU time that jobs held or waited for}
    public OptionalDouble usefulTimeRatio() {
        double elapsed = areas.held() + tally.unplacedArea();
        return snapshot || elapsed == 0
                ? OptionalDouble.empty()
                : OptionalDouble.of(areas.useful() / elapsed);
    }

    /// {@return the share of jobs' GPU time since their first start in which they were not
    /// recovering from a failure} Empty where workers are replaced, whose pauses are no recoveries.
    public OptionalDouble availabilityRatio() {
        return !tally.hasNodes() || summary.sinceStartArea == 0 || replacements().isPresent()
                ? OptionalDouble.empty()
                : OptionalDouble.of(1 - summary.downArea / summary.sinceStartArea);
    }

    /// {@return like [#availabilityRatio], but the time until a failure is detected is down time
    /// too, and so is the time in which a gang stands still to replace or move a worker}
    public OptionalDouble uptimeRatio() {
        return !tally.hasNodes() || summary.sinceStartArea == 0
                ? OptionalDouble.empty()
                : OptionalDouble.of(1 - summary.downOrStoppedArea / summary.sinceStartArea);
    }

    public OptionalDouble meanRecoverySeconds() {
        return tally.jobs().stream()
                .flatMap(line -> line.recoveries.stream())
                .mapToDouble(Double::doubleValue)
                .average();
    }

    /// {@return the wait until the whole gang first ran, or until the end of the run}
    public Optional<Distribution> firstWaitSeconds() {
        return summary.firstWaits.distribution();
    }

    /// {@return the same as the trace recorded it}
    public Optional<Distribution> recordedWaitSeconds() {
        return summary.recordedWaits.distribution();
    }

    /// {@return the share of all jobs that were accepted and waited less than this}
    public OptionalDouble waitUnderRatio(double seconds) {
        return summary.waits.shareBelow(seconds, summary.rejectedMeasured);
    }

    public Map<String, Distribution> waitSecondsByQueue() {
        return distributions(summary.waitsByQueue);
    }

    /// {@return requested GPUs times the hours that the jobs of each queue ran}
    public Map<String, Double> gpuHoursByQueue() {
        return Collections.unmodifiableMap(summary.gpuHoursByQueue);
    }

    /// {@return the share of all waiting time by reason code, from a sample}
    public Map<String, Double> waitReasonRatios() {
        return tally.waitReasons();
    }

    /// {@return all waits of each job, also after a preemption or a failure; a job that still waits
    /// counts until the end of the run}
    public Optional<Distribution> waitSeconds() {
        return summary.waits.distribution();
    }

    /// {@return the same by class: `high` from 800, `low` below 300, else `normal`}
    public Map<String, Distribution> waitSecondsByPriority() {
        return distributions(summary.waitsByPriority);
    }

    /// {@return the same by size: `large` for jobs that want 8 GPUs or more in all, else `small`}
    public Map<String, Distribution> waitSecondsBySize() {
        return distributions(summary.waitsBySize);
    }

    /// {@return jobs that did not complete by their deadline, of those that have one and came to an
    /// end}
    public OptionalDouble deadlineMissRatio() {
        return summary.due == 0
                ? OptionalDouble.empty()
                : OptionalDouble.of(summary.missed / (double) summary.due);
    }

    /// {@return jobs whose deadline was promised}
    public int deadlinesPromised() {
        return summary.promised;
    }

    /// {@return those of them that came to an end, and not in time with success}
    public int promisesBroken() {
        return summary.promisesBroken;
    }

    /// {@return Jain's index over users of their mean run time over completion time; empty below
    /// two users}
    public OptionalDouble jainIndex() {
        Collection<JobSummary.Mean> users = summary.shares.values();
        double sum = 0;
        double squares = 0;
        for (JobSummary.Mean user : users) {
            double share = user.value();
            sum += share;
            squares += share * share;
        }
        return users.size() < 2 || squares == 0
                ? OptionalDouble.empty()
                : OptionalDouble.of(sum * sum / (users.size() * squares));
    }

    public long preemptions() {
        return tally.preemptions;
    }

    /// {@return gangs that were moved so that another found a place}
    public long migrations() {
        return tally.migrations;
    }

    /// {@return returns to the queue, whatever the cause}
    public long restarts() {
        return tally.requeues;
    }

    /// {@return workers that were replaced or moved while their gang kept running; empty when no
    /// job has `retries.scope: worker`}
    public OptionalInt replacements() {
        return tally.jobs().stream()
                .filter(line -> line.replacesWorkers)
                .mapToInt(line -> line.replacements)
                .reduce(Integer::sum);
    }

    /// {@return seconds from the end of an attempt by a failure of a node, a GPU or the network
    /// until the job's whole gang ran again, which this share of recoveries took at most}
    public OptionalDouble recoverySeconds(double share) {
        double[] sorted =
                tally.jobs().stream()
                        .flatMap(line -> line.recoveries.stream())
                        .mapToDouble(Double::doubleValue)
                        .sorted()
                        .toArray();
        return sorted.length == 0
                ? OptionalDouble.empty()
                : OptionalDouble.of(Distribution.rank(sorted, share));
    }

    /// {@return how often a job ran again after such a failure}
    public long recoveries() {
        return tally.jobs().stream().mapToLong(line -> line.recoveries.size()).sum();
    }

    /// {@return jobs that had not run again after such a failure when the run ended}
    public long jobsUnrecovered() {
        return tally.jobs().stream().filter(line -> line.interruptedAt != JobLine.NEVER).count();
    }

    /// {@return checkpoints that were read, where their copies are simulated}
    public Optional<FleetUse.Reloaded> reloaded() {
        return use.reloaded();
    }

    public long nodeLosses() {
        return tally.nodeLosses;
    }

    /// {@return time in which nodes were lost, of the time of all nodes; of the whole run}
    public OptionalDouble nodeDownRatio() {
        return snapshot || !tally.hasNodes()
                ? OptionalDouble.empty()
                : OptionalDouble.of(tally.nodeDownRatio());
    }

    /// {@return GPU time held without load, where idle jobs are simulated}
    public OptionalDouble idleGpuHours() {
        return use.idleGpuHours();
    }

    /// {@return how often a job that was warned about idle GPUs was stopped for another}
    public long jobsReclaimed() {
        return tally.jobsReclaimed;
    }

    /// {@return energy of GPUs and hosts, where the hosts' power is given}
    public OptionalDouble totalEnergyKwh() {
        return energyKwh().isEmpty() || use.hostJoules().isEmpty()
                ? OptionalDouble.empty()
                : OptionalDouble.of((use.joules() + use.hostJoules().getAsDouble()) / 3_600_000.0);
    }

    /// {@return energy of all GPUs, by the assumed power of their types}
    public OptionalDouble energyKwh() {
        return snapshot || !tally.hasNodes()
                ? OptionalDouble.empty()
                : OptionalDouble.of(use.joules() / 3_600_000.0);
    }

    /// {@return carbon dioxide of that energy, where the grid's intensity is known}
    public OptionalDouble carbonKg() {
        return snapshot || use.carbonGrams().isEmpty()
                ? OptionalDouble.empty()
                : OptionalDouble.of(use.carbonGrams().getAsDouble() / 1_000);
    }

    /// {@return hours that all GPUs have aged, as at 60 °C, where heat is simulated}
    public OptionalDouble wearHours() {
        return snapshot ? OptionalDouble.empty() : use.wearHours();
    }

    /// {@return what the held GPU time costs, by its tariff}
    public OptionalDouble costDollars() {
        return snapshot || !tally.hasNodes()
                ? OptionalDouble.empty()
                : OptionalDouble.of(tally.dollars());
    }

    public long invariantViolations() {
        return tally.violationCount();
    }

    /// {@return the first few violations, for people}
    public List<String> violations() {
        return tally.violations();
    }

    /// {@return all jobs, in the order of submission}
    public List<JobRow> jobs() {
        List<JobRow> rows = new ArrayList<>(tally.jobs().size());
        for (JobLine line : tally.jobs()) {
            rows.add(
                    new JobRow(
                            line.id,
                            line.name,
                            line.user,
                            line.priority,
                            line.workers,
                            line.gpuMilli / 1_000.0,
                            seconds(line.submittedAt),
                            seconds(line.firstStartedAt),
                            seconds(line.finishedAt),
                            line.ranMillis / 1_000.0,
                            line.attempts,
                            line.requeues,
                            line.state.name(),
                            line.cause,
                            line.queue,
                            seconds(line.eligibleAt),
                            line.waitMillis(tally.endAt()) / 1_000.0,
                            line.firstWaitMillis(tally.endAt()) / 1_000.0,
                            tally.measures(line.submittedAt)
                                    ? line.recordedWaitMillis / 1_000.0
                                    : -1));
        }
        return rows;
    }

    /// {@return the cluster over time}
    public List<TimelineRow> timeline() {
        return tally.timeline();
    }

    /// {@return the class that a priority belongs to}
    public static String priorityClass(int priority) {
        return priority >= 800 ? "high" : priority < 300 ? "low" : "normal";
    }

    private double seconds(long at) {
        return at == JobLine.NEVER ? -1 : (at - tally.startAt()) / 1_000.0;
    }

    private static Map<String, Distribution> distributions(
            Map<String, JobSummary.Seconds> classes) {
        Map<String, Distribution> found = new LinkedHashMap<>();
        classes.forEach(
                (name, times) -> times.distribution().ifPresent(some -> found.put(name, some)));
        return found;
    }
}
