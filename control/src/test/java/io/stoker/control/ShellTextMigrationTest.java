package io.stoker.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.model.ArrayRules;
import io.stoker.model.JobSpec;
import io.stoker.model.Workload;
import io.stoker.model.command.Command;
import io.stoker.model.command.ServiceCommand;
import io.stoker.model.feature.SetupCommand;
import io.stoker.model.level.FeatureLevel;
import io.stoker.model.schedule.CronRule;
import io.stoker.model.schedule.ScheduleSpec;
import io.stoker.model.service.Service;
import io.stoker.model.worker.Order;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/// What a cluster of 0.5.0 stored keeps its meaning.
class ShellTextMigrationTest {
    private static final JobSpec JOB =
            JobSpec.named("old").withWorkload(new Workload.Script("a\nb"));
    private static final Workload MIGRATED = new Workload.Script("#!/bin/bash\na\nb");

    private final Theatre t = Theatre.replaying(FeatureLevel.OLDEST_SERVED);

    private void upgrade() {
        t.ask(new Command.RaiseFeatureLevel(t.now, FeatureLevel.NEWEST));
    }

    private static Workload map(String text) {
        return new Workload.Exec(List.of("stoker-map", "--", "/bin/sh", "-c", text, "sh"));
    }

    @Test
    void storedJobsGetAFirstLineAndLaterOnesDoNot() {
        long waiting =
                t.submit(JOB.withEnvironment(new TreeMap<>(Map.of(SetupCommand.VARIABLE, "c"))));
        long mapped = t.submit(JOB.withWorkload(map("a")));
        long own = t.submit(JOB.withWorkload(new Workload.Script("#!/bin/sh\na")));
        long array = t.submit(JOB.withArray(ArrayRules.parse("1-3")));

        upgrade();
        upgrade();

        assertThat(t.job(waiting).spec().workload()).isEqualTo(MIGRATED);
        assertThat(SetupCommand.of(t.job(waiting).spec())).contains("#!/bin/bash -e\nc");
        assertThat(t.job(mapped).spec().workload()).isEqualTo(map("#!/bin/bash\na"));
        assertThat(t.job(own).spec().workload()).isEqualTo(new Workload.Script("#!/bin/sh\na"));
        assertThat(t.job(array).spec().workload()).isEqualTo(MIGRATED);
        assertThat(t.job(t.submit(JOB)).spec().workload()).isEqualTo(JOB.workload());
    }

    @Test
    void nodesGetTheFirstLineBeforeTheLevelRises() {
        t.joinReal("n1", 8, 0);
        t.submit(JOB);
        t.pass(100);

        assertThat(t.ordersOf(Order.StartWorker.class).getLast().spec().workload())
                .isEqualTo(MIGRATED);
    }

    @Test
    void aScheduleSubmitsTheMigratedText() {
        var spec =
                new ScheduleSpec(
                        "often", CronRule.utc("* * * * *"), ScheduleSpec.Overlap.SKIP, false, JOB);
        t.ask(new Command.PutSchedule(t.now, spec, t.now + 60_000, "ada"));

        upgrade();
        t.pass(61_000);

        assertThat(t.job(1).spec().workload()).isEqualTo(MIGRATED);
    }

    @Test
    void aServiceKeepsItsRevisionAndItsReplica() {
        t.joinReal("n1", 8, 0);
        t.ask(
                new ServiceCommand.PutService(
                        t.now, ServiceStage.chat("a\nb", 1), "ada", Optional.empty()));
        t.pass(100);
        t.startAll(1);

        upgrade();
        t.pass(5_000);

        Service service = t.state().services().get("chat");
        assertThat(service.spec().template().job().workload()).isEqualTo(MIGRATED);
        assertThat(service.revisions())
                .singleElement()
                .extracting(Service.Revision::template)
                .isEqualTo(service.spec().template());
        assertThat(t.ordersOf(Order.StartWorker.class))
                .extracting(Order.StartWorker::jobId)
                .containsOnly(1L);
        assertThat(t.ordersOf(Order.StopWorker.class)).isEmpty();
    }
}
