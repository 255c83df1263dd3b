package io.stoker.simulator.edge.experiment;

import io.stoker.simulator.fleet.FleetUse;
import io.stoker.simulator.plan.BackTest;
import io.stoker.simulator.pool.PoolResult;
import io.stoker.simulator.report.Distribution;
import io.stoker.simulator.report.Measures;
import io.stoker.simulator.serve.ServiceResult;
import io.stoker.spec.document.Quantities;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;

/// What a run gave.
///
/// @param experiment its name
/// @param engine `brain`, or `repack` for the idealised cluster of [io.stoker.simulator.repack]
/// @param seed its seed
/// @param stateHash SHA-256, hexadecimal, of the brain's last state; of the ends of all jobs when
///   no brain ran; empty when nobody asked for it
/// @param measures what was measured
/// @param events what happened in virtual time: arrivals, wake-ups, commits and timers of the fleet
/// @param journalEntries commands committed
/// @param wallSeconds real time of the run itself
/// @param peakHeapMib most heap seen in use, sampled
/// @param horizonReached whether the horizon ended it with work left
/// @param interrupted whether somebody ended it early: everything is about the part that ran
/// @param notices what people should know about the inputs
/// @param services what each service used and delivered
/// @param pools what each pool cost
public record Result(
        String experiment,
        String engine,
        long seed,
        String stateHash,
        Measures measures,
        long events,
        long journalEntries,
        double wallSeconds,
        double peakHeapMib,
        boolean horizonReached,
        boolean interrupted,
        List<String> notices,
        List<ServiceResult> services,
        List<PoolResult> pools) {

    public Result {
        notices = List.copyOf(notices);
        services = List.copyOf(services);
        pools = List.copyOf(pools);
    }

    /// {@return the start of the state hash for a heading, or that the run was interrupted}
    public String stateLabel() {
        return interrupted
                ? "interrupted"
                : stateHash.isEmpty()
                        ? ""
                        : "state " + stateHash.substring(0, Math.min(12, stateHash.length()));
    }

    public double eventsPerSecond() {
        return wallSeconds > 0 ? events / wallSeconds : 0;
    }

    public double decisionsPerSecond() {
        return wallSeconds > 0 ? measures.decisions() / wallSeconds : 0;
    }

    /// {@return every number by the name that the JSON uses, distributions as `jctSeconds.p90`;
    /// what means nothing for the run is empty}
    public Map<String, OptionalDouble> numbers() {
        Map<String, OptionalDouble> all = new LinkedHashMap<>();
        all.put("jobsSubmitted", OptionalDouble.of(measures.jobsSubmitted()));
        all.put("jobsCompleted", OptionalDouble.of(measures.jobsCompleted()));
        all.put("jobsUnplaced", OptionalDouble.of(measures.jobsUnplaced()));
        all.put("jobsFailed", OptionalDouble.of(measures.jobsFailed()));
        all.put("jobsRejected", OptionalDouble.of(measures.jobsRejected()));
        all.put("jobsWaiting", OptionalDouble.of(measures.jobsWaiting()));
        all.put(
                "jobsStuck",
                OptionalDouble.of(horizonReached || interrupted ? 0 : measures.jobsWaiting()));
        all.put("placements", OptionalDouble.of(measures.placements()));
        all.put("decisions", OptionalDouble.of(measures.decisions()));
        all.put("events", OptionalDouble.of(events));
        all.put("journalEntries", OptionalDouble.of(journalEntries));
        all.put("wallSeconds", OptionalDouble.of(wallSeconds));
        all.put("eventsPerSecond", OptionalDouble.of(eventsPerSecond()));
        all.put("decisionsPerSecond", OptionalDouble.of(decisionsPerSecond()));
        all.put("peakHeapMiB", OptionalDouble.of(peakHeapMib));
        all.put("gpuCapacity", OptionalDouble.of(measures.gpuCapacity()));
        all.put("gpuAllocatedRatio", measures.gpuAllocatedRatio());
        all.put("gpuUnallocatedRatio", measures.gpuUnallocatedRatio());
        all.put("gpuFragmentedRatio", measures.gpuFragmentedRatio());
        all.put("nodeLoadVariance", measures.nodeLoadVariance());
        all.put("unallocatedAt100", measures.unallocatedAt(100));
        all.put("unallocatedAt130", measures.unallocatedAt(130));
        all.put("utilizationRatio", measures.utilizationRatio());
        all.put("goodputRatio", measures.goodputRatio());
        all.put("usefulTimeRatio", measures.usefulTimeRatio());
        all.put("availabilityRatio", measures.availabilityRatio());
        all.put("uptimeRatio", measures.uptimeRatio());
        all.put("makespanSeconds", measures.makespanSeconds());
        put(all, "jctSeconds", measures.jctSeconds());
        put(all, "waitSeconds", measures.waitSeconds());
        measures.waitSecondsByPriority()
                .forEach((name, found) ->
                        put(all, "waitSecondsByPriority." + name, Optional.of(found)));
        measures.waitSecondsBySize()
                .forEach(
                        (name, found) -> put(all, "waitSecondsBySize." + name, Optional.of(found)));
        putWaits(all);
        all.put("deadlineMissRatio", measures.deadlineMissRatio());
        all.put("deadlinesPromised", OptionalDouble.of(measures.deadlinesPromised()));
        all.put("promisesBroken", OptionalDouble.of(measures.promisesBroken()));
        all.put("jainIndex", measures.jainIndex());
        all.put("preemptions", OptionalDouble.of(measures.preemptions()));
        all.put("migrations", OptionalDouble.of(measures.migrations()));
        all.put("restarts", OptionalDouble.of(measures.restarts()));
        measures.replacements()
                .ifPresent(count -> all.put("replacements", OptionalDouble.of(count)));
        all.put("nodeLosses", OptionalDouble.of(measures.nodeLosses()));
        all.put("nodeDownRatio", measures.nodeDownRatio());
        all.put("recoveries", OptionalDouble.of(measures.recoveries()));
        all.put("jobsUnrecovered", OptionalDouble.of(measures.jobsUnrecovered()));
        all.put("recoverySeconds.mean", measures.meanRecoverySeconds());
        all.put("recoverySeconds.p50", measures.recoverySeconds(0.5));
        all.put("recoverySeconds.p95", measures.recoverySeconds(0.95));
        all.put(
                "reloadGigabytes",
                number(measures.reloaded().map(FleetUse.Reloaded::fullGigabytes)));
        all.put(
                "crossRackGigabytes",
                number(measures.reloaded().map(FleetUse.Reloaded::crossRackGigabytes)));
        putUse(all);
        all.put("invariantViolations", OptionalDouble.of(measures.invariantViolations()));
        for (ServiceResult service : services) {
            service.numbers()
                    .forEach((name, value) ->
                            all.put("services." + service.name() + "." + name, value));
        }
        for (PoolResult pool : pools) {
            pool.numbers()
                    .forEach((name, value) ->
                            all.put("pools." + pool.name() + "." + name, OptionalDouble.of(value)));
        }
        return all;
    }

    /// {@return the simulated waits beside the recorded ones, where the trace has those}
    public Optional<BackTest> backTest() {
        return measures.recordedWaitSeconds().map(_ -> BackTest.of(measures.jobs()));
    }

    private void putUse(Map<String, OptionalDouble> all) {
        all.put("energyKwh", measures.energyKwh());
        all.put("costDollars", measures.costDollars());
        all.put("carbonKg", measures.carbonKg());
        all.put("wearHours", measures.wearHours());
        if (measures.idleGpuHours().isPresent()) {
            all.put("idleGpuHours", measures.idleGpuHours());
            all.put("jobsReclaimed", OptionalDouble.of(measures.jobsReclaimed()));
        }
        measures.totalEnergyKwh()
                .ifPresent(kwh -> all.put("totalEnergyKwh", OptionalDouble.of(kwh)));
    }

    private void putWaits(Map<String, OptionalDouble> all) {
        put(all, "firstWaitSeconds", measures.firstWaitSeconds());
        if (measures.recordedWaitSeconds().isPresent()) {
            put(all, "recordedWaitSeconds", measures.recordedWaitSeconds());
        }
        for (String threshold : List.of("1m", "5m", "10m", "30m", "1h", "4h", "1d")) {
            all.put(
                    "waitUnderRatio." + threshold,
                    measures.waitUnderRatio(
                            Quantities.durationMillis(threshold).orElseThrow() / 1_000.0));
        }
        measures.waitSecondsByQueue()
                .forEach((queue, waits) -> {
                    put(all, "waitSecondsByQueue." + queue, Optional.of(waits));
                    all.put("jobsByQueue." + queue, OptionalDouble.of(waits.count()));
                });
        measures.gpuHoursByQueue()
                .forEach((queue, hours) ->
                        all.put("gpuHoursByQueue." + queue, OptionalDouble.of(hours)));
        measures.waitReasonRatios()
                .forEach((code, share) ->
                        all.put(MeasureNames.REASONS + code, OptionalDouble.of(share)));
    }

    private static void put(
            Map<String, OptionalDouble> all, String name, Optional<Distribution> found) {
        all.put(name + ".mean", number(found.map(Distribution::mean)));
        all.put(name + ".p50", number(found.map(Distribution::p50)));
        all.put(name + ".p90", number(found.map(Distribution::p90)));
        all.put(name + ".p95", number(found.map(Distribution::p95)));
        all.put(name + ".p99", number(found.map(Distribution::p99)));
    }

    private static OptionalDouble number(Optional<Double> value) {
        return value.map(OptionalDouble::of).orElseGet(OptionalDouble::empty);
    }
}
