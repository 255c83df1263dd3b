package io.stoker.server.history;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.stoker.control.state.ClusterState;
import io.stoker.control.state.Ledger;
import io.stoker.model.JobSpec;
import io.stoker.model.LaunchRules;
import io.stoker.model.capacity.GpuTime;
import io.stoker.model.checkpoint.ResumeChoice;
import io.stoker.model.command.Command;
import io.stoker.model.cost.Cost;
import io.stoker.model.cost.Curve;
import io.stoker.model.health.FaultKind;
import io.stoker.model.health.FaultReport;
import io.stoker.model.image.JobImage;
import io.stoker.model.image.StateImage;
import io.stoker.model.measure.MeasuredUse;
import io.stoker.model.node.NodeSpec;
import io.stoker.protocol.SnapshotCodec;
import io.stoker.server.history.UsageQuery.Group;
import io.stoker.testing.Seeded;
import io.stoker.testing.Seeds;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

/// What every database must do.
abstract class HistoryContract extends DatabaseContract {

    static Usage total(UsageQuery.Report report) {
        return report.rows().values().stream().reduce(Usage.ZERO, Usage::plus);
    }

    static List<JobImage> stored(Replica replica) {
        return replica.history.reader().jobs(JobQuery.ALL, JobColumn.ID, false, 10_000);
    }

    static void assertAgreesWithState(Replica replica) {
        List<JobImage> jobs = replica.state.image().jobs();
        List<JobImage> own = jobs.stream().filter(job -> job.tasks().isEmpty()).toList();
        GpuTime time = replica.state.gpuTime();
        Usage total = total(replica.usage(Group.USER));
        assertThat(total.cost())
                .isEqualTo(own.stream().map(JobImage::cost).reduce(Cost.ZERO, Cost::plus));
        assertThat(total.cost().gpuTime()).isEqualTo(time.held());
        assertThat(total.cost().microDollars()).isPositive();
        assertThat(total.wastedGpuTime()).isEqualTo(time.held() - time.useful()).isPositive();
        assertThat(total.measured())
                .isEqualTo(
                        own.stream()
                                .map(JobImage::measured)
                                .reduce(MeasuredUse.NONE, MeasuredUse::plus))
                .isNotEqualTo(MeasuredUse.NONE);
        assertThat(total.jobs())
                .isEqualTo(own.stream().filter(job -> job.attemptCount() > 0).count())
                .isGreaterThan(100);
        for (Group group : Group.values()) {
            assertThat(total(replica.usage(group))).as("by %s", group).isEqualTo(total);
        }
        assertThat(stored(replica)).isEqualTo(jobs);
    }

    @Test
    void findsTheClosedFaultsOfAPeriod() throws SQLException {
        NodeSpec node = NodeSpec.simulated("n0", 8, "H100");
        var fault = new FaultReport(FaultKind.GPU_ERROR, 0, false, "Xid 79");
        List<Command> journal =
                List.of(
                        new Command.RegisterNode(2, node, "boot", List.of()),
                        new Command.ReportFault(10, 0, fault),
                        new Command.ClearFault(40, 1, "ada"),
                        new Command.ReportFault(50, 0, fault));
        try (Replica replica = new Replica(config("a")).apply(journal, 4).written()) {
            HistoryReader reader = replica.history.reader();
            assertThat(reader.closedFaults(0, 60))
                    .containsExactly(new HistoryReader.ClosedFault(1, 0, 30));
            assertThat(reader.closedFaults(41, 60)).isEmpty();
            assertThat(reader.closedFaults(0, 9)).isEmpty();
        }
    }

    @Test
    void aJobThatEndsAgainHasOneRecord() throws SQLException {
        JobSpec script =
                JobSpec.named("x").withLaunch(new LaunchRules(LaunchRules.Launcher.BATCH, 0));
        List<Command> journal =
                List.of(
                        new Command.SubmitJob(2, script, Optional.empty()),
                        new Command.CancelJob(3, 1, "ada", ""),
                        new Command.ReopenJob(4, 1, false, "ada", false, ResumeChoice.DEFAULT),
                        new Command.CancelJob(5, 1, "bo", ""));
        try (Replica replica = new Replica(config("a")).apply(journal, 2).written()) {
            List<JobImage> first = stored(replica);
            assertThat(stored(replica.apply(journal, 4).written()))
                    .isEqualTo(replica.state.image().jobs())
                    .hasSameSizeAs(first)
                    .isNotEqualTo(first);
        }
    }

    @Seeded
    @Test
    void everythingIsWrittenOnceThroughKillsAndReplays() throws SQLException {
        SplittableRandom random = new SplittableRandom(Seeds.of(1));
        StateImage snapshot = new ClusterState().image();
        for (int kill = 1; kill <= 20; kill++) {
            Replica replica = new Replica(config("a"), snapshot);
            long until = (long) END * kill / 21;
            replica.apply(JOURNAL, random.nextLong(snapshot.appliedIndex(), until)).written();
            snapshot = random.nextInt(3) == 0 ? replica.state.image() : snapshot;
            replica.apply(JOURNAL, until).history.stored(replica.state.image());
            replica.history.stop();
        }
        try (Replica last = new Replica(config("a"), snapshot).apply(JOURNAL, END).written()) {
            assertAgreesWithState(last);
            assertThat(last.usage().gaps()).isEmpty();
            for (JobImage job : last.state.image().jobs()) {
                assertThat(last.history.reader().attempts(job, 100)).hasSize(job.attemptCount());
            }
        }
    }

    @Test
    void twoLeadersAndTheirFollowerCountNothingTwice() throws SQLException {
        try (Replica old = new Replica(config("a")).apply(JOURNAL, 1).written();
                Replica next = new Replica(config("a"));
                Replica follower = new Replica(config("a"))) {
            follower.leads = false;
            for (int index = 50; index < END / 2; index += 50) {
                old.apply(JOURNAL, index).history.stored(old.state.image());
                next.apply(JOURNAL, index + 7).history.stored(next.state.image());
            }
            old.history.stop();
            next.history.stop();
            follower.apply(JOURNAL, END).leads = true;
            assertAgreesWithState(follower.written());
        }
    }

    @Test
    void runningWorkIsCountedBeforeItEnds() throws SQLException {
        try (Replica replica = new Replica(config("a")).apply(JOURNAL, END / 2).written()) {
            long now = replica.state.lastAt();
            long open =
                    Ledger.openBookings(replica.state, now).stream()
                            .mapToLong(one ->
                                    one.holding().gpuMilli() * (now - one.holding().fromAt()))
                            .sum();
            Usage sofar = total(replica.usage(Group.DAY));
            assertThat(sofar.cost().gpuTime()).isEqualTo(replica.state.gpuTime().held() + open);
            assertThat(open).isPositive();
        }
    }

    @Test
    void daysFollowTheZoneAcrossAChangeOfTheClock() throws SQLException {
        try (Replica replica = new Replica(config("a")).apply(JOURNAL, END).written()) {
            long from = Instant.parse("2026-10-24T22:00:00Z").toEpochMilli();
            Usage of25Hours =
                    total(
                            usage(
                                    replica,
                                    Group.USER,
                                    from,
                                    from + 25 * Curve.HOUR_MILLIS,
                                    ZoneOffset.UTC));
            UsageQuery.Report berlin =
                    usage(
                            replica,
                            Group.DAY,
                            0,
                            replica.state.lastAt(),
                            ZoneId.of("Europe/Berlin"));
            assertThat(berlin.rows().get(List.of("2026-10-25"))).isEqualTo(of25Hours);
            assertThat(replica.usage(Group.MONTH).rows())
                    .containsOnlyKeys(List.of("2026-10"), List.of("2026-11"));
            assertThat(replica.usage(Group.USER).rows().keySet())
                    .extracting(List::getFirst)
                    .containsExactlyInAnyOrderElementsOf(SeededJournal.USERS);
        }
    }

    private static UsageQuery.Report usage(
            Replica replica, Group by, long from, long until, ZoneId zone) {
        return replica.history
                .reader()
                .usage(
                        new UsageQuery(
                                List.of(by),
                                from,
                                until,
                                zone,
                                Optional.empty(),
                                Optional.empty()));
    }

    @Test
    void theValuesOfALabelShareTheWholeUsage() throws SQLException {
        try (Replica replica = new Replica(config("a")).apply(JOURNAL, END).written()) {
            var query =
                    new UsageQuery(
                            List.of(Group.LABEL),
                            0,
                            replica.state.lastAt() + 3_600_000,
                            ZoneOffset.UTC,
                            Optional.empty(),
                            Optional.empty(),
                            "team");
            Map<List<String>, Usage> rows = replica.history.reader().usage(query).rows();

            assertThat(rows.values().stream().reduce(Usage.ZERO, Usage::plus))
                    .isEqualTo(replica.usage().rows().get(List.of()));
            assertThat(rows).containsKeys(List.of("nlp"), List.of("NLP_%"));
            rows.forEach((value, usage) ->
                    assertThat(usage.cost().gpuTime() > 0).as("%s", value).isTrue());
            assertThat(rows.get(List.of("nlp")).jobs())
                    .isEqualTo(
                            replica.state.image().jobs().stream()
                                    .filter(job ->
                                            job.spec().labels().containsValue("nlp")
                                                    && !job.attempts().isEmpty())
                                    .count());
        }
    }

    @Test
    void conditionsTakeTextAsText() throws SQLException {
        try (Replica replica = new Replica(config("a")).apply(JOURNAL, END).written()) {
            HistoryReader all = replica.history.reader();
            List<JobImage> jobs = replica.state.image().jobs();
            Map<JobQuery, Predicate<JobSpec>> queries =
                    Map.of(
                            JobQuery.ALL.in(JobColumn.USER_NAME, List.of("o'brien")),
                                    job -> job.user().equals("o'brien"),
                            JobQuery.ALL.is(JobColumn.NAME, "JOB-3", false),
                                    job -> !job.name().equals("job-3"),
                            JobQuery.ALL.containing("_%"),
                                    job -> job.labels().containsValue("NLP_%"),
                            JobQuery.ALL.label("team", Optional.of("nlp"), true),
                                    job -> job.labels().containsValue("nlp"),
                            JobQuery.ALL.within(List.of("lab")),
                                    job -> job.queue().matches("lab(/nlp)?"));
            queries.forEach((query, wanted) -> {
                List<JobImage> expected =
                        jobs.stream().filter(job -> wanted.test(job.spec())).toList();
                assertThat(all.jobs(query, JobColumn.ID, true, 10_000))
                        .isEqualTo(expected.reversed())
                        .isNotEmpty();
                assertThat(all.count(query)).isEqualTo(expected.size());
            });
            assertThat(all.jobs(JobQuery.ALL, JobColumn.FINISHED_AT, false, 9))
                    .isEqualTo(
                            jobs.stream()
                                    .sorted(Comparator.comparingLong(JobImage::finishedAt))
                                    .limit(9)
                                    .toList());
            HistoryReader bound = all.within(List.of("lab"));
            jobs.forEach(job ->
                    assertThat(bound.job(job.id()).isPresent())
                            .isEqualTo(job.spec().queue().matches("lab(/nlp)?")));
            assertThat(
                            bound.usage(
                                            new UsageQuery(
                                                    List.of(Group.QUEUE),
                                                    0,
                                                    replica.state.lastAt() + 3_600_000,
                                                    ZoneOffset.UTC,
                                                    Optional.empty(),
                                                    Optional.empty()))
                                    .rows())
                    .containsOnlyKeys(List.of("lab"), List.of("lab/nlp"));
        }
    }

    @Test
    void anExistingDataDirectoryBringsItsJobs() throws SQLException {
        StateImage snapshot;
        try (Replica before = new Replica(config("other")).apply(JOURNAL, END / 2)) {
            snapshot = before.state.image();
        }
        try (Replica replica =
                new Replica(config("a"), snapshot)
                        .apply(JOURNAL, END / 2 + 9)
                        .written()
                        .apply(JOURNAL, END)
                        .written()) {
            assertAgreesWithState(replica);
            assertThat(replica.usage().gaps()).isEmpty();
        }
    }

    @Test
    void whatCannotBeRecoveredAfterALongOutageIsShownAsAGap() throws SQLException {
        try (Replica replica = new Replica(config("a"), new ClusterState().image(), "one", 1)) {
            replica.apply(JOURNAL, END).written();
            // A batch of one entry overflows at once, so most of the journal comes from the state.
            assertThat(stored(replica)).isEqualTo(replica.state.image().jobs());
        }
        StateImage later;
        try (Replica other = new Replica(config("other")).apply(JOURNAL, END)) {
            later = other.state.image();
        }
        int index = END / 2;
        long stoppedAt;
        try (Replica replica = new Replica(config("b"))) {
            // Until a job has a part of its time booked and goes on.
            do {
                replica.apply(JOURNAL, ++index);
            } while (replica.state.image().jobs().stream()
                    .noneMatch(job -> job.attemptCount() > 1 && job.liveAttempt().isPresent()));
            stoppedAt = replica.written().state.lastAt();
        }
        try (Replica replica = new Replica(config("b"), later).written()) {
            assertThat(stored(replica)).isEqualTo(later.jobs());
            assertThat(total(replica.usage()).cost().gpuTime())
                    .isLessThan(replica.state.gpuTime().held());
            assertThat(replica.usage().gaps())
                    .singleElement()
                    .extracting(Gap::fromAt)
                    .isEqualTo(stoppedAt);
        }
    }

    @Test
    void aDumpIsRestoredIntoAnEmptyDatabaseOnly() throws SQLException, IOException {
        HistoryConfig target = config("restored");
        StateImage image;
        // From SQLite, so that the PostgreSQL run also moves a history between databases.
        try (Replica replica =
                        new Replica(HistoryConfig.of("", data.resolve("source"), YEAR))
                                .apply(JOURNAL, END / 2)
                                .written();
                HistoryDump dump = replica.history.reader().dump()) {
            replica.apply(JOURNAL, END).written();
            image = dump.image();
            write(dump, target);
        }
        try (Replica replica =
                        new Replica(target, image, "two", Backlog.MAX_ENTRIES)
                                .apply(JOURNAL, END)
                                .written();
                HistoryDump dump = replica.history.reader().dump()) {
            assertAgreesWithState(replica);
            assertThat(target.restoreFile()).doesNotExist();
            write(dump, target);
        }
        try (Replica replica = new Replica(target, image, "three", Backlog.MAX_ENTRIES)) {
            assertThatThrownBy(() -> stored(replica))
                    .hasMessageContaining("name an empty database");
            assertThat(target.restoreFile()).exists();
        }
    }

    private static void write(HistoryDump dump, HistoryConfig target) throws IOException {
        Files.createDirectories(target.directory());
        try (OutputStream out = Files.newOutputStream(target.restoreFile())) {
            dump.write(out);
        }
    }

    @Test
    void retentionDeletesJobsAndKeepsDailySums() throws SQLException {
        StateImage image;
        UsageQuery.Report before;
        try (Replica replica = new Replica(config("a")).apply(JOURNAL, END).written()) {
            image = replica.state.image();
            before = replica.usage(Group.DAY);
        }
        long kept = 3 * 86_400_000L;
        try (Replica replica =
                new Replica(HistoryConfig.of(url("a"), data.resolve("a"), kept), image).written()) {
            assertThat(stored(replica))
                    .isEqualTo(
                            image.jobs().stream()
                                    .filter(job -> job.finishedAt() >= image.lastAt() - kept)
                                    .toList())
                    .isNotEmpty()
                    .hasSizeLessThan(image.jobs().size());
            assertThat(replica.usage(Group.DAY).rows()).isEqualTo(before.rows());
            assertThat(total(replica.usage(Group.HOUR))).isEqualTo(total(before));
        }
    }

    @Test
    void aDatabaseOfAnotherClusterOrVersionIsLeftAlone() throws SQLException {
        new Replica(config("a")).apply(JOURNAL, 100).written().close();
        try (Replica other =
                new Replica(config("a"), new ClusterState().image(), "two", Backlog.MAX_ENTRIES)
                        .apply(JOURNAL, END)) {
            assertThatThrownBy(() -> stored(other))
                    .hasMessageContaining("belongs to another cluster");
        }
        try (Connection connection = new Database(config("a")).connect()) {
            new Sql("update flyway_schema_history set version = '9'").run(connection);
            connection.commit();
            try (Replica older = new Replica(config("a")).apply(JOURNAL, END)) {
                assertThatThrownBy(older::usage)
                        .hasMessageContaining("version 9")
                        .hasMessageContaining("upgrade Stoker");
            }
            assertThat(Tables.progress(connection).position().index()).isEqualTo(100);
        }
    }

    @Test
    void writesWaitForALockAndLoseNothing() throws SQLException {
        try (Replica replica = new Replica(config("a")).apply(JOURNAL, 100).written()) {
            try (Connection other = new Database(config("a")).connect()) {
                Tables.lock(other);
                replica.apply(JOURNAL, END);
                assertThat(replica.history.stored(replica.state.image()).join()).isFalse();
                JobImage newest = replica.state.image().jobs().getLast();
                assertThat(replica.history.reader().job(newest.id())).contains(newest);
            }
            assertAgreesWithState(replica.written());
        }
    }

    @Test
    void aLongTextIsStoredOnceAlsoAfterVersionOne() throws SQLException {
        JobSpec job =
                JobSpec.named("task")
                        .withEnvironment(new TreeMap<>(Map.of("LONG", "x".repeat(25_000))));
        StateImage image;
        try (Replica replica =
                new Replica(config("a")).apply(cancelled(job, 40, 1_000), 80).written()) {
            image = replica.state.image();
            assertStoredOnce(replica);
        }
        try (Connection connection = new Database(config("a")).connect()) {
            for (String undo :
                    List.of(
                            "drop table job_texts",
                            "drop index job_records_by_text",
                            "delete from job_records",
                            "alter table job_records drop column text_hash",
                            "alter table usage_sums drop column measured_gpu_time",
                            "alter table usage_sums drop column idle_gpu_time",
                            "alter table usage_sums drop column measured_joules",
                            "delete from flyway_schema_history where version in ('2', '3')")) {
                new Sql(undo).run(connection);
            }
            for (JobImage one : image.jobs()) {
                new Sql(
                                "insert into job_records values (?, ?)",
                                one.id(),
                                SnapshotCodec.encodeJob(one))
                        .run(connection);
            }
            connection.commit();
        }
        try (Replica replica = new Replica(config("a"), image).written()) {
            assertStoredOnce(replica);
        }
    }

    private static void assertStoredOnce(Replica replica) {
        assertThat(stored(replica)).isEqualTo(replica.state.image().jobs()).hasSize(40);
        long cutOffAt =
                replica.history.read(connection -> {
                    long whole = new SizeScan(60_000, 1_000_000).step(connection).orElseThrow();
                    var scan = new SizeScan(60_000, 7);
                    OptionalLong inParts = scan.step(connection);
                    assertThat(inParts).isEmpty();
                    while (inParts.isEmpty()) {
                        inParts = scan.step(connection);
                    }
                    assertThat(inParts).hasValue(whole);
                    return whole;
                });
        assertThat(cutOffAt).isZero();
        List<JobImage> all = stored(replica);
        for (JobColumn column : List.of(JobColumn.NAME, JobColumn.FINISHED_AT)) {
            var half = new SortedPage(all.subList(10, 30), column, true, 0, 5, 30);
            assertThat(replica.history.reader().ids(JobQuery.ALL, half))
                    .isEqualTo(new SortedPage(all, column, true, 0, 5, 30).ids());
        }
        assertThat(
                        replica.history
                                .reader()
                                .ids(
                                        JobQuery.ALL,
                                        SortedPage.byActivity(all.subList(10, 30), 5, 30)))
                .isEqualTo(SortedPage.byActivity(all, 5, 30).ids());
        assertThat(
                        replica.history
                                .reader()
                                .summaries(JobQuery.ALL, JobColumn.ID, false, 1)
                                .getFirst()
                                .spec()
                                .environment())
                .isEmpty();
    }

    @Test
    void beyondItsSizeTheOldestJobsGo() throws SQLException {
        StateImage image;
        try (Replica replica =
                new Replica(config("a"))
                        .apply(cancelled(JobSpec.named("task"), 100, 1_000), 200)
                        .written()) {
            image = replica.state.image();
        }
        try (Replica replica = new Replica(config("a").withMaxBytes(20_000), image).written()) {
            assertThat(stored(replica)).hasSizeBetween(20, 50).endsWith(image.jobs().getLast());
        }
    }

    @Test
    void comparesLettersOutsideAsciiInAnyCase() throws SQLException {
        try (Replica replica =
                new Replica(config("a"))
                        .apply(cancelled(JobSpec.named("Étude"), 1, 1_000), 2)
                        .written()) {
            assertThat(
                            replica.history
                                    .reader()
                                    .count(JobQuery.ALL.is(JobColumn.NAME, "éTUDE", true)))
                    .isOne();
        }
    }
}
