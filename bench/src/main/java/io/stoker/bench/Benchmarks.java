package io.stoker.bench;

import io.stoker.bench.gateway.GatewayBenchmark;
import io.stoker.bench.harness.Benchmark;
import io.stoker.bench.health.IntervalsBenchmark;
import io.stoker.bench.health.PbqpBenchmark;
import io.stoker.bench.health.PredictBenchmark;
import io.stoker.bench.health.WarningsBenchmark;
import io.stoker.bench.history.HistoryBenchmark;
import io.stoker.bench.kubernetes.KubernetesBenchmark;
import io.stoker.bench.learned.LearnedBenchmark;
import io.stoker.bench.realistic.BackfillPassBenchmark;
import io.stoker.bench.realistic.BigGangBenchmark;
import io.stoker.bench.realistic.EndedJobsBenchmark;
import io.stoker.bench.realistic.LiveQueueBenchmark;
import io.stoker.bench.realistic.RealisticBenchmark;
import io.stoker.bench.recovery.ChaosBenchmark;
import io.stoker.bench.recovery.FailoverBenchmark;
import io.stoker.bench.recovery.RecoverBenchmark;
import io.stoker.bench.recovery.RestartBenchmark;
import io.stoker.bench.scheduling.DefragmentBenchmark;
import io.stoker.bench.scheduling.FairBenchmark;
import io.stoker.bench.scheduling.FgdBenchmark;
import io.stoker.bench.scheduling.GangBenchmark;
import io.stoker.bench.scheduling.PlacementBenchmark;
import io.stoker.bench.scheduling.PreemptBenchmark;
import io.stoker.bench.scheduling.QueueBenchmark;
import io.stoker.bench.scheduling.ReassignBenchmark;
import io.stoker.bench.scheduling.ReplaceBenchmark;
import io.stoker.bench.simulation.DeathsBenchmark;
import io.stoker.bench.simulation.EstimateBenchmark;
import io.stoker.bench.simulation.FidelityBenchmark;
import io.stoker.bench.simulation.SimulateBenchmark;
import io.stoker.bench.simulation.WhatIfBenchmark;
import io.stoker.bench.throughput.AgentsBenchmark;
import io.stoker.bench.throughput.ArrayBenchmark;
import io.stoker.bench.throughput.CheckpointBenchmark;
import io.stoker.bench.throughput.DurableBenchmark;
import io.stoker.bench.throughput.FleetBenchmark;
import io.stoker.bench.throughput.JournalBenchmark;
import io.stoker.bench.throughput.LatencyBenchmark;
import io.stoker.bench.throughput.LaunchBenchmark;
import io.stoker.bench.throughput.SubmitBenchmark;
import java.util.List;
import java.util.Optional;

/// All benchmarks, in the order in which they are listed.
final class Benchmarks {

    static final List<Benchmark> ALL =
            List.of(
                    new RealisticBenchmark(),
                    new LearnedBenchmark(),
                    new BackfillPassBenchmark(),
                    new LiveQueueBenchmark(),
                    new BigGangBenchmark(),
                    new EndedJobsBenchmark(),
                    new PlacementBenchmark(),
                    new QueueBenchmark(),
                    new GangBenchmark(),
                    new PreemptBenchmark(),
                    new DefragmentBenchmark(),
                    new ReplaceBenchmark(),
                    new ReassignBenchmark(),
                    new FairBenchmark(),
                    new SubmitBenchmark(),
                    new AgentsBenchmark(),
                    new ArrayBenchmark(),
                    new LatencyBenchmark(),
                    new GatewayBenchmark(),
                    new HistoryBenchmark(),
                    new KubernetesBenchmark(),
                    new JournalBenchmark(),
                    new CheckpointBenchmark(),
                    new SimulateBenchmark(),
                    new FidelityBenchmark(),
                    new EstimateBenchmark(),
                    new WhatIfBenchmark(),
                    new FgdBenchmark(),
                    new LaunchBenchmark(),
                    new RestartBenchmark(),
                    new RecoverBenchmark(),
                    new DurableBenchmark(),
                    new FailoverBenchmark(),
                    new ChaosBenchmark(),
                    new FleetBenchmark(),
                    new DeathsBenchmark(),
                    new PredictBenchmark(),
                    new WarningsBenchmark(),
                    new IntervalsBenchmark(),
                    new PbqpBenchmark(),
                    new JmhBenchmark());

    private Benchmarks() {}

    static Optional<Benchmark> named(String name) {
        return ALL.stream().filter(benchmark -> benchmark.name().equals(name)).findFirst();
    }
}
