package io.stoker.protocol;

import io.stoker.model.Cause;
import io.stoker.model.JobSpec;
import io.stoker.model.TimeRules;
import io.stoker.model.WorkerExit;
import io.stoker.model.access.AccessRole;
import io.stoker.model.access.AccessToken;
import io.stoker.model.access.SigningKey;
import io.stoker.model.capacity.Allocation;
import io.stoker.model.capacity.GpuSpec;
import io.stoker.model.capacity.Isolation;
import io.stoker.model.capacity.Level;
import io.stoker.model.capacity.MigDevice;
import io.stoker.model.capacity.NamedResources;
import io.stoker.model.capacity.Realm;
import io.stoker.model.checkpoint.CheckpointReport;
import io.stoker.model.command.Command;
import io.stoker.model.cost.Curve;
import io.stoker.model.cost.QueueLimits;
import io.stoker.model.cost.Rate;
import io.stoker.model.generator.GeneratorSpec;
import io.stoker.model.health.FaultKind;
import io.stoker.model.health.FaultReport;
import io.stoker.model.key.TokenScope;
import io.stoker.model.measure.IdleAction;
import io.stoker.model.node.NodeSpec;
import io.stoker.model.policy.PolicySpec;
import io.stoker.model.power.PowerBudget;
import io.stoker.model.queue.QueueAdmission;
import io.stoker.model.queue.QueueSpec;
import io.stoker.model.reservation.ReservationSpec;
import io.stoker.model.schedule.CronRule;
import io.stoker.model.schedule.ScheduleSpec;
import io.stoker.model.worker.RunningWorker;
import java.util.List;
import java.util.Optional;

/// Random words about a cluster and its jobs that stand both in commands and in its state.
abstract class RandomCluster extends RandomJobs {

    RandomCluster(long seed) {
        super(seed);
    }

    private GpuSpec gpu() {
        String uuid = text(0, 40);
        boolean virtual = draws.happens(0.5);
        return switch (draws.below(3)) {
            case 0 -> new GpuSpec(uuid, "T4", positiveLong(), virtual);
            case 1 ->
                    new GpuSpec(
                            uuid, "A10", positiveLong(), virtual, Isolation.MEMORY, List.of(), "");
            default ->
                    new GpuSpec(
                                    uuid,
                                    "H100",
                                    positiveLong(),
                                    virtual,
                                    Isolation.HARDWARE,
                                    list(
                                            3,
                                            () ->
                                                    new MigDevice(
                                                            text(0, 20),
                                                            "2g.20gb",
                                                            4,
                                                            2 + text(0, 1).length() % 2)),
                                    "")
                            .withVariant(text(0, 1).isEmpty() ? "" : "PCIe");
        };
    }

    NodeSpec node() {
        return new NodeSpec(
                        text(1, 40),
                        one(Realm.values()),
                        text(0, 20),
                        list(8, this::gpu),
                        positive(),
                        positiveLong(),
                        text(0, 5),
                        text(0, 5),
                        positiveLong(),
                        map(),
                        "",
                        List.of(),
                        0,
                        0,
                        NamedResources.NONE)
                .withIo(positive(), positiveLong())
                .inRow(text(0, 5));
    }

    Allocation allocation() {
        return new Allocation(
                whole(),
                whole(),
                draws.nextBits(),
                whole(),
                whole(),
                number(),
                whole(),
                number(),
                whole(),
                whole(),
                NamedResources.NONE);
    }

    RunningWorker running() {
        return new RunningWorker(number(), number(), whole());
    }

    WorkerExit exit() {
        return new WorkerExit(whole(), one(Cause.values()), text(0, 40), whole() % 2 == 0, false);
    }

    FaultReport fault() {
        return new FaultReport(one(FaultKind.values()), whole(), draws.happens(0.5), text(0, 40));
    }

    CheckpointReport checkpointReport() {
        int parts = 1 + draws.below(9);
        return new CheckpointReport(
                one(CheckpointReport.Outcome.values()),
                positiveLong() - 1,
                text(0, 30),
                positiveLong(),
                positiveLong(),
                draws.below(parts),
                parts,
                text(0, 30),
                positiveLong());
    }

    Command.IdempotencyKey key() {
        return new Command.IdempotencyKey(text(1, 255), draws.nextBits());
    }

    QueueSpec queue() {
        int quota = draws.below(1_000_000);
        int budget = draws.below(2) * draws.below(1_000_000);
        return new QueueSpec(
                        text(1, 128),
                        draws.happens(0.5),
                        1 + draws.below(QueueSpec.MAX_WEIGHT),
                        quota,
                        draws.below(1_000_000) - 1,
                        draws.below(quota + 2) - 1,
                        draws.below(1_000_000),
                        draws.below(1_000),
                        draws.below(1_000_000),
                        draws.below(1_000),
                        budget,
                        budget == 0 ? 0 : 1 + draws.below(1_000_000),
                        text(0, 9),
                        text(0, 9),
                        QueueLimits.NONE,
                        QueueAdmission.OPEN,
                        0,
                        false,
                        0,
                        IdleAction.WARN,
                        0,
                        List.of(),
                        "")
                .toBuilder()
                        .limits(
                                new QueueLimits(
                                        7L * budget,
                                        3L * budget,
                                        quota,
                                        2L * quota,
                                        5L * quota,
                                        budget % 2 == 1,
                                        0,
                                        0))
                        .build();
    }

    PolicySpec policy() {
        return new PolicySpec(
                text(0, 9),
                text(0, 9),
                text(1, 9),
                text(1, 9),
                text(1, 9),
                draws.happens(0.5),
                draws.happens(0.5),
                positive(),
                positiveLong(),
                1 + (positiveLong() >>> 1),
                text(0, 9),
                text(1, 9),
                draws.below(PolicySpec.MAX_BACKFILL_DEPTH + 1),
                text(0, 99),
                draws.below(1_000_000),
                draws.below(2) == 0,
                draws.happens(0.5),
                draws.happens(0.5),
                false);
    }

    GeneratorSpec generator() {
        return new GeneratorSpec(
                draws.below(GeneratorSpec.MAX_MILLI_JOBS_PER_MINUTE + 1), draws.nextBits());
    }

    AccessToken accessToken() {
        return new AccessToken(
                hex(8),
                hex(64),
                text(1, 64),
                one(AccessRole.values()),
                list(3, () -> text(1, 20)),
                text(0, 30),
                positiveLong(),
                positiveLong(),
                draws.happens(0.5) ? TokenScope.API : Examples.KEY,
                draws.happens(0.5) ? "" : hex(8));
    }

    SigningKey signingKey() {
        return new SigningKey(hex(64));
    }

    private String hex(int digits) {
        StringBuilder hex = new StringBuilder();
        while (hex.length() < digits) {
            hex.append(Character.forDigit(draws.below(16), 16));
        }
        return hex.toString();
    }

    PowerBudget powerBudget() {
        return new PowerBudget(Level.BLOCK, "b" + text(0, 20), 1 + draws.below(100_000));
    }

    ReservationSpec reservation() {
        boolean maintenance = draws.happens(0.3);
        ReservationSpec.Place place =
                switch (draws.below(3)) {
                    case 0 -> ReservationSpec.Place.gpus(1 + draws.below(99));
                    case 1 -> new ReservationSpec.Place(List.of(), text(1, 9), text(0, 9), 0);
                    default -> ReservationSpec.Place.nodes(List.of(text(1, 9), text(1, 9)));
                };
        return new ReservationSpec(
                text(1, 128),
                maintenance,
                draws.below(1_000_000_000),
                1 + draws.below(1_000_000_000),
                draws.happens(0.5)
                        ? Optional.of(new CronRule("0 6 * * 1-5", "Europe/Berlin"))
                        : Optional.empty(),
                place,
                maintenance ? List.of() : list(2, () -> text(1, 9)),
                maintenance ? List.of() : list(2, () -> text(1, 9)),
                text(0, 50));
    }

    ScheduleSpec schedule() {
        JobSpec job = job();
        var plain =
                job.toBuilder()
                        .externalId(Optional.empty())
                        .time(new TimeRules(job.time().limitMillis(), 0, 0, 0))
                        .build();
        String[] rules = {"0 6 * * 1-5", "*/5 * * * *", "59 23 29 feb *", "@monthly"};
        return new ScheduleSpec(
                text(1, 128),
                new CronRule(one(rules), draws.happens(0.5) ? "UTC" : "Europe/Berlin"),
                one(ScheduleSpec.Overlap.values()),
                draws.happens(0.5),
                plain);
    }

    Rate.Period period() {
        return new Rate.Period(
                number(),
                maybe(() ->
                        new Curve(
                                number(), 1 + draws.below(9_000), draws.below(9_000) / 8.0, 0.1)));
    }
}
