package io.stoker.bench.recovery;

import com.fasterxml.jackson.databind.JsonNode;
import io.stoker.bench.harness.BenchResult;
import io.stoker.bench.harness.Benchmark;
import io.stoker.bench.harness.Parameters;
import io.stoker.bench.rig.CountingWork;
import io.stoker.bench.rig.HttpLink;
import io.stoker.bench.rig.LiveAgent;
import io.stoker.bench.rig.LiveCluster;
import io.stoker.dist.recovery.CountingJobs.Run;
import io.stoker.model.JobState;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/// Many small real jobs on two agents, while workers, agents and the controller are killed with
/// SIGKILL again and again. Fails unless each job ends in one final state, with a reason, and
/// counts to its end exactly once where it completed, and never where it did not.
public final class ChaosBenchmark implements Benchmark {

    private static final long LOOK_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final long PATIENCE_NANOS = TimeUnit.MINUTES.toNanos(60);
    private static final long PAUSE_MILLIS = 50;
    private static final int RETRIES = 10;

    /// One kill in this many hits an agent.
    private static final int AGENT_SHARE = 5;

    @Override
    public String name() {
        return "chaos";
    }

    @Override
    public String summary() {
        return "real jobs while workers, agents and the controller are killed";
    }

    @Override
    public SortedMap<String, String> defaults() {
        SortedMap<String, String> defaults = new TreeMap<>();
        defaults.put("jobs", "1000");
        defaults.put("slots", "32");
        defaults.put("steps", "20");
        defaults.put("stepMillis", "200");
        defaults.put("saveEvery", "5");
        defaults.put("killSeconds", "5");
        defaults.put("maxKills", "1000000");
        defaults.put("controllerSeconds", "60");
        defaults.put("stoker", "./stoker");
        return defaults;
    }

    @Override
    public BenchResult run(Parameters parameters) throws IOException, InterruptedException {
        int slots = parameters.whole("slots");
        int saveEvery = parameters.whole("saveEvery");
        if (slots < 2 || slots % 2 != 0 || saveEvery < 1) {
            throw new IllegalArgumentException(
                    "slots, saveEvery: expected an even number from 2 and 1 or more, found %d and %d"
                            .formatted(slots, saveEvery));
        }
        var pace =
                new CountingWork.Pace(
                        parameters.whole("steps"),
                        parameters.whole("stepMillis"),
                        saveEvery,
                        RETRIES);
        String stoker = parameters.text("stoker");
        try (CountingWork work = new CountingWork(pace);
                LiveCluster cluster = LiveCluster.start(stoker, 0);
                LiveAgent first = new LiveAgent(stoker, cluster, "n1", slots / 2);
                LiveAgent second = new LiveAgent(stoker, cluster, "n2", slots / 2)) {
            cluster.awaitSlots(slots);
            Round round = new Round(cluster, List.of(first, second), work);
            round.submit(parameters.whole("jobs"));
            long start = System.nanoTime();
            round.go(
                    TimeUnit.SECONDS.toNanos(parameters.whole("killSeconds")),
                    TimeUnit.SECONDS.toNanos(parameters.whole("controllerSeconds")),
                    parameters.whole("maxKills"));
            double wall = (System.nanoTime() - start) / 1e9;
            return round.result(name(), parameters, wall);
        }
    }

    /// The jobs of one run and what was done to them.
    private static final class Round {
        private final LiveCluster cluster;
        private final List<LiveAgent> agents;
        private final CountingWork work;
        private final SplittableRandom random = new SplittableRandom(1);
        private final List<Long> open = new ArrayList<>();
        private final Map<Long, JobState> ended = new HashMap<>();
        private int workersKilled;
        private int agentsKilled;
        private int controllersKilled;
        private double cpuSeconds;

        Round(LiveCluster cluster, List<LiveAgent> agents, CountingWork work) {
            this.cluster = cluster;
            this.agents = agents;
            this.work = work;
        }

        void submit(int jobs) throws IOException {
            try (HttpLink link = cluster.connect()) {
                for (int i = 0; i < jobs; i++) {
                    open.add(work.submit(link));
                }
            }
        }

        void go(long killNanos, long controllerNanos, int maxKills)
                throws IOException, InterruptedException {
            long start = System.nanoTime();
            long killAt = start + killNanos;
            long controllerAt = start + controllerNanos;
            long lookAt = start + LOOK_NANOS;
            while (!open.isEmpty()) {
                Thread.sleep(PAUSE_MILLIS);
                long now = System.nanoTime();
                if (now - start > PATIENCE_NANOS) {
                    throw new IllegalStateException("these jobs do not end: " + open);
                }
                if (now >= controllerAt) {
                    cpuSeconds += cluster.cpuSeconds();
                    cluster.killAndRestart();
                    controllersKilled++;
                    controllerAt = System.nanoTime() + controllerNanos;
                }
                if (now >= killAt && workersKilled + agentsKilled < maxKills) {
                    kill();
                    killAt += killNanos;
                }
                if (now >= lookAt) {
                    look();
                    lookAt = System.nanoTime() + LOOK_NANOS;
                }
            }
            cpuSeconds += cluster.cpuSeconds();
            look();
        }

        private void kill() throws IOException, InterruptedException {
            if (random.nextInt(AGENT_SHARE) == 0) {
                agents.get(random.nextInt(agents.size())).killAndRestart();
                agentsKilled++;
                return;
            }
            List<Run> running = new ArrayList<>();
            for (long id : open) {
                Optional<Run> run = work.jobs().newest(id);
                run.filter(work.jobs()::alive).ifPresent(running::add);
            }
            if (!running.isEmpty()
                    && work.jobs().kill(running.get(random.nextInt(running.size())))) {
                workersKilled++;
            }
        }

        /// Looks at all jobs, those that ended before too: a final state stays.
        private void look() throws IOException {
            for (JsonNode job :
                    cluster.jobs("metadata.id,status.state,status.cause,status.message")) {
                long id = job.at("/metadata/id").asLong();
                JobState state = JobState.valueOf(job.at("/status/state").asText());
                JobState before = ended.get(id);
                if (before != null && before != state) {
                    throw new IllegalStateException(
                            "job %d had ended as %s and is %s now".formatted(id, before, state));
                }
                if (state.terminal() && before == null) {
                    if (job.at("/status/cause").asText("").isEmpty()) {
                        throw new IllegalStateException("no reason for the end of " + job);
                    }
                    ended.put(id, state);
                    open.remove(id);
                }
            }
        }

        BenchResult result(String name, Parameters parameters, double wall) throws IOException {
            Map<Long, Integer> counted = new HashMap<>();
            work.jobs().ends().forEach(id -> counted.merge(id, 1, Integer::sum));
            int completed = 0;
            for (Map.Entry<Long, JobState> job : ended.entrySet()) {
                int wanted = job.getValue() == JobState.COMPLETED ? 1 : 0;
                int found = counted.getOrDefault(job.getKey(), 0);
                if (found != wanted) {
                    throw new IllegalStateException(
                            "job %d is %s: expected %d outputs, found %d"
                                    .formatted(job.getKey(), job.getValue(), wanted, found));
                }
                completed += wanted;
            }
            return new BenchResult(
                    name,
                    parameters.asMap(),
                    ended.size() / cpuSeconds,
                    wall,
                    cpuSeconds,
                    OptionalDouble.empty(),
                    List.of(
                            BenchResult.row(
                                    "jobs",
                                    ended.size(),
                                    "completed",
                                    completed,
                                    "endedOtherwise",
                                    ended.size() - completed,
                                    "workersKilled",
                                    workersKilled,
                                    "agentsKilled",
                                    agentsKilled,
                                    "controllersKilled",
                                    controllersKilled)));
        }
    }
}
