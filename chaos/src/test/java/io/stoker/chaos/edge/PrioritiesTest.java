package io.stoker.chaos.edge;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.chaos.Verdict;
import io.stoker.control.Effect;
import io.stoker.model.command.Command;
import io.stoker.model.generator.Draws;
import io.stoker.model.plan.Eviction;
import io.stoker.testing.SeededRange;
import io.stoker.testing.Slow;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// What users expect of priorities. No rule here comes from the scheduler: runs that differ only in
/// time that should not count must decide alike.
class PrioritiesTest {
    private static final int HOUR = 3_600;
    private static final int DAY = 24 * HOUR;
    private static final int CRITICAL = 1_000;
    private static final String CLUSTER = "cluster: {nodes: 2, gpus: 8}";

    private record Work(String name, long at, int priority, int user, int gpus, long seconds) {
        String submit(long when, String time, String more) {
            return ("#> %d submit %s workload: {executor: compute, duration_ms: %d000}; priority: %d;"
                            + " user: u%d; workers: %d; gpus: %d; time: {limit: %ds%s}%s")
                    .formatted(
                            when,
                            name,
                            seconds,
                            priority,
                            user,
                            Math.ceilDiv(gpus, 8),
                            Math.min(gpus, 8),
                            seconds + 60,
                            time,
                            more);
        }

        String submit(long when) {
            return submit(when, "", "");
        }
    }

    /// The starts and stops, each with its second, and the second of each job's last start.
    private record Decisions(Set<String> all, Map<String, Long> startedAt) {
        List<String> stops() {
            return all.stream().filter(one -> one.startsWith("stop")).toList();
        }
    }

    @SeededRange(last = 6)
    void aHoldOrABeginTimeIsALaterSubmission(long seed) {
        List<Work> jobs = draw(seed, DAY, 30, 40 * 60);
        Function<Work, Stream<String>> parked =
                job ->
                        switch ((int) (job.at % 3)) {
                            case 0 -> Stream.of(job.submit(job.at));
                            case 1 ->
                                    Stream.of(job.submit(1, ", begin: +" + (job.at - 1) + "s", ""));
                            default ->
                                    Stream.of(
                                            job.submit(1, "", "; held: true"),
                                            "#> %d hold %s 1".formatted(job.at - 1, job.name));
                        };

        assertThat(run(seed, jobs.stream().flatMap(parked)).all)
                .isEqualTo(run(seed, jobs.stream().map(job -> job.submit(job.at))).all);
    }

    @SeededRange(last = 6)
    void runningLongerChangesNoDecision(long seed) {
        assertThat(besideJobThatRanFor(seed, 3 * DAY)).isEqualTo(besideJobThatRanFor(seed, 60));
    }

    private static Set<String> besideJobThatRanFor(long seed, int seconds) {
        var old = new Work("old", 3 * DAY + 1 - seconds, 300, 9, 8, 5 * DAY);
        Stream<String> own =
                Stream.of(
                        old.submit(old.at).replaceAll("; time.*", ""),
                        "#> " + 4 * DAY + " cancel old");
        List<Work> jobs = draw(seed, 3 * DAY, 30, 40 * 60);
        Set<String> all =
                run(seed, Stream.concat(own, jobs.stream().map(job -> job.submit(job.at)))).all;
        assertThat(all.remove("old at " + old.at)).isTrue();
        return all;
    }

    @Slow
    @SeededRange(last = 4)
    void overThreeWeeksEveryJobStartsAndOnlyTheOperatorsRuleStopsOne(long seed) {
        List<Work> jobs = new ArrayList<>(draw(seed, 0, 280, 108 * 60));
        for (int day = 1; day <= 21; day++) {
            jobs.add(new Work("urgent" + day, (long) day * DAY, CRITICAL, 8, 4, HOUR));
        }

        Decisions decided = run(seed, jobs.stream().map(job -> job.submit(job.at)));

        assertThat(decided.startedAt).hasSameSizeAs(jobs);
        if (preempts(seed)) {
            assertThat(jobs)
                    .filteredOn(job -> job.priority == CRITICAL && isFirst(job, jobs, decided))
                    .isNotEmpty()
                    .allSatisfy(job ->
                            assertThat(decided.startedAt.get(job.name) - job.at)
                                    .as(job.name)
                                    .isLessThan(120));
        } else {
            assertThat(decided.stops()).isEmpty();
        }
    }

    @Test
    void aLargeJobOfALowPriorityFinishesBesideHigherOnesThatKeepComing() {
        List<String> steps =
                new ArrayList<>(List.of(new Work("large", 0, 100, 1, 16, 3 * HOUR).submit(100)));
        for (int i = 0; i < 100; i++) {
            steps.add(new Work("small" + i, 0, 500, 1, 2, HOUR).submit(1 + i * 900L));
        }

        Decisions decided = run(1, steps.stream());

        assertThat(decided.startedAt.get("large")).isBetween(4L * HOUR, 6L * HOUR);
        assertThat(decided.stops()).isEmpty();
    }

    /// {@return whether no job that waited when this one came can have earned as many points}
    private static boolean isFirst(Work job, List<Work> jobs, Decisions decided) {
        return jobs.stream()
                .filter(other -> other.at < job.at && decided.startedAt.get(other.name) >= job.at)
                .allMatch(other ->
                        other.priority + 100.0 * (job.at - other.at) / HOUR < job.priority);
    }

    @ParameterizedTest
    @CsvSource({"none, 1", "none, 8", "easy, 1", "easy, 8", "conservative, 1", "conservative, 8"})
    void jobsThatHaveWaitedLongDoNotKeepAHigherOneFromPreempting(String backfill, int gpus) {
        Stream<String> steps =
                Stream.of(
                        new Work("runs", 0, 500, 1, 8, 30 * HOUR).submit(1),
                        new Work("beside", 0, 500, 1, 4, 30 * HOUR).submit(2),
                        new Work("waits", 0, 500, 2, 16, HOUR).submit(3),
                        new Work("urgent", 0, CRITICAL, 3, gpus, 12 * HOUR).submit(DAY));

        Decisions decided = run(List.of("preemption: priority", "backfill: " + backfill), steps);

        assertThat(decided.startedAt.get("urgent")).isLessThan(DAY + 120);
    }

    private static boolean preempts(long seed) {
        return seed % 2 == 1;
    }

    private static List<Work> draw(long seed, long from, int count, int gapSeconds) {
        Draws draws = Draws.stream(seed, "priorities");
        List<Work> jobs = new ArrayList<>();
        long at = from;
        for (int i = 0; i < count; i++) {
            at += 10 + draws.below(2 * gapSeconds);
            jobs.add(
                    new Work(
                            "j" + i,
                            at,
                            List.of(100, 500, 500, 900).get(draws.below(4)),
                            draws.below(3),
                            1 << draws.below(5),
                            600 + draws.below(5 * HOUR)));
        }
        return jobs;
    }

    /// Runs under the default policy; odd seeds add `preemption: priority`.
    private static Decisions run(long seed, Stream<String> steps) {
        return run(preempts(seed) ? List.of("preemption: priority") : List.of(), steps);
    }

    private static Decisions run(List<String> policy, Stream<String> steps) {
        List<String> script = new ArrayList<>(List.of(CLUSTER, "#> 0 plan-on-demand"));
        script.addAll(policy);
        steps.sorted(Comparator.comparing(line -> Long.valueOf(line.split(" ", 3)[1])))
                .forEach(script::add);
        List<String> names = new ArrayList<>(List.of(""));
        var decided = new Decisions(new TreeSet<>(), new TreeMap<>());
        Verdict verdict =
                Scripts.run(
                        script,
                        (millis, effect) -> {
                            if (effect instanceof Effect.Propose(Command.SubmitJob job, _)) {
                                names.add(job.spec().name());
                            } else if (effect instanceof Effect.Recorded result) {
                                for (Eviction stop : result.plan().evictions()) {
                                    decided.all.add(
                                            "stop "
                                                    + names.get((int) stop.jobId())
                                                    + " at "
                                                    + millis / 1_000);
                                }
                                result.plan()
                                        .placements()
                                        .forEach(gang -> {
                                            String name = names.get((int) gang.jobId());
                                            decided.all.add(name + " at " + millis / 1_000);
                                            decided.startedAt.put(name, millis / 1_000);
                                        });
                            }
                        });
        assertThat(verdict.violation()).isEmpty();
        return decided;
    }
}
