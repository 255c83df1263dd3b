package io.stoker.bench.recovery;

import io.stoker.bench.harness.Parameters;
import io.stoker.bench.recovery.SteppingGang.Step;
import io.stoker.bench.recovery.SteppingGang.Worker;
import io.stoker.bench.rig.HttpLink;
import io.stoker.bench.rig.LiveAgent;
import io.stoker.bench.rig.LiveCluster;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;

/// Kills a rank or freezes its node, and times until the gang finishes a step that it had not
/// finished before. Each fault strikes a new [SteppingGang] on three agents with one GPU slot each.
final class GangFaults {

    private record Case(
            String what, boolean frozen, String scope, int minWorkers, int goalSeconds) {}

    private record Outcome(double seconds, long stepsLost) {}

    private static final List<Case> CASES =
            List.of(
                    new Case("killed rank, restart", false, "gang", 2, 5),
                    new Case("killed rank, replacement", false, "worker", 2, 1),
                    new Case("killed rank, replacement, elastic", false, "worker", 1, 1),
                    new Case("frozen node, restart", true, "gang", 2, 10),
                    new Case("frozen node, replacement", true, "worker", 2, 5),
                    new Case("frozen node, replacement, elastic", true, "worker", 1, 5));

    private final SplittableRandom random = new SplittableRandom(1);
    private final LiveCluster cluster;
    private final List<LiveAgent> agents;
    private final int stepMillis;
    private final int saveEvery;

    private GangFaults(LiveCluster cluster, List<LiveAgent> agents, Parameters parameters) {
        this.cluster = cluster;
        this.agents = agents;
        this.stepMillis = parameters.whole("stepMillis");
        this.saveEvery = parameters.whole("saveEvery");
    }

    /// {@return a row for each case that has rounds}
    static List<Map<String, Object>> measure(
            LiveCluster cluster, Parameters parameters, int kills, int freezes)
            throws IOException, InterruptedException {
        String stoker = parameters.text("stoker");
        try (LiveAgent first = new LiveAgent(stoker, cluster, "n1", 1);
                LiveAgent second = new LiveAgent(stoker, cluster, "n2", 1);
                LiveAgent third = new LiveAgent(stoker, cluster, "n3", 1)) {
            var faults = new GangFaults(cluster, List.of(first, second, third), parameters);
            List<Map<String, Object>> rows = new ArrayList<>();
            for (Case each : CASES) {
                int rounds = each.frozen() ? freezes : kills;
                if (rounds > 0) {
                    rows.add(faults.row(each, rounds));
                }
            }
            return rows;
        }
    }

    private Map<String, Object> row(Case each, int rounds)
            throws IOException, InterruptedException {
        double[] seconds = new double[rounds];
        long mostLost = 0;
        for (int i = 0; i < rounds; i++) {
            try (HttpLink link = cluster.connect()) {
                RecoverBenchmark.awaitUp(link, agents.size());
            }
            cluster.awaitIdle();
            try (var gang =
                    new SteppingGang(
                            cluster, each.scope(), each.minWorkers(), stepMillis, saveEvery)) {
                Outcome outcome = strike(gang, each, i % SteppingGang.WORKERS);
                seconds[i] = outcome.seconds();
                mostLost = Math.max(mostLost, outcome.stepsLost());
            }
        }
        return RecoverBenchmark.row(each.what(), seconds, each.goalSeconds(), mostLost);
    }

    private Outcome strike(SteppingGang gang, Case each, int rank)
            throws IOException, InterruptedException {
        long steps = 4L * saveEvery + random.nextInt(saveEvery);
        Step before = gang.await("step " + steps, step -> step.number() >= steps);
        Thread.sleep(random.nextInt(stepMillis));
        Worker victim = gang.worker(rank);
        ProcessHandle process = ProcessHandle.of(victim.pid()).orElseThrow();
        LiveAgent agent =
                agents.stream()
                        .filter(one -> one.name().equals(victim.node()))
                        .findFirst()
                        .orElseThrow();
        long start = System.nanoTime();
        if (!each.frozen()) {
            process.destroyForcibly();
            return awaitProgress(gang, each, before, start);
        }
        try {
            agent.freeze();
            LiveAgent.signal("-STOP", victim.pid());
            return awaitProgress(gang, each, before, start);
        } finally {
            process.destroyForcibly();
            agent.thaw();
        }
    }

    private static Outcome awaitProgress(SteppingGang gang, Case each, Step before, long start)
            throws IOException, InterruptedException {
        Step next =
                gang.await("a step after the fault", step -> !step.view().equals(before.view()));
        long done =
                gang.steps().stream()
                        .filter(step -> step.view().equals(before.view()))
                        .mapToLong(Step::number)
                        .max()
                        .orElseThrow();
        gang.await("a new step", step -> step.number() > done);
        var outcome = new Outcome((System.nanoTime() - start) / 1e9, done + 1 - next.number());
        if (each.scope().equals("worker")
                && (next.epoch() != before.epoch() || outcome.stepsLost() > 1)) {
            throw new IllegalStateException(
                    "%s: expected epoch %d to go on after step %d, found %s"
                            .formatted(each.what(), before.epoch(), done, next));
        }
        return outcome;
    }
}
