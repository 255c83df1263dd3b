package io.stoker.protocol;

import io.stoker.model.Cause;
import io.stoker.model.WorkerExit;
import io.stoker.model.capacity.Realm;
import io.stoker.model.command.Command.IdempotencyKey;
import io.stoker.model.cost.QueueLimits;
import io.stoker.model.generator.GeneratorSpec;
import io.stoker.model.health.FaultKind;
import io.stoker.model.health.FaultReport;
import io.stoker.model.image.UsageImage;
import io.stoker.model.measure.IdleAction;
import io.stoker.model.policy.PolicySettings;
import io.stoker.model.policy.PolicySpec;
import io.stoker.model.queue.QueueSettings;
import io.stoker.model.queue.QueueSpec;
import io.stoker.protocol.proto.CauseRecord;
import io.stoker.protocol.proto.ExitRecord;
import io.stoker.protocol.proto.FaultKindRecord;
import io.stoker.protocol.proto.FaultReportRecord;
import io.stoker.protocol.proto.GeneratorRecord;
import io.stoker.protocol.proto.KeyRecord;
import io.stoker.protocol.proto.PolicyRecord;
import io.stoker.protocol.proto.QueueRecord;
import io.stoker.protocol.proto.UsageRecord;
import java.util.List;

/// Values that commands and snapshots share, as records, both ways.
final class RecordCodec {

    /// A half-life of 0 in the journal is the default, so that none needs a word of its own.
    private static final long NO_HALF_LIFE = -1;

    private RecordCodec() {}

    static KeyRecord encode(IdempotencyKey key) {
        return KeyRecord.newBuilder().setKey(key.key()).setBodyHash(key.bodyHash()).build();
    }

    static IdempotencyKey decode(KeyRecord record) {
        return new IdempotencyKey(record.getKey(), record.getBodyHash());
    }

    static ExitRecord encode(WorkerExit exit) {
        return ExitRecord.newBuilder()
                .setCode(exit.code())
                .setCause(encode(exit.cause()))
                .setMessage(exit.message())
                .setRefused(exit.refused())
                .setMemoryKill(exit.memoryKill())
                .build();
    }

    static WorkerExit decode(ExitRecord record) throws MalformedException {
        return new WorkerExit(
                record.getCode(),
                decode(record.getCause()),
                record.getMessage(),
                record.getRefused(),
                record.getMemoryKill());
    }

    static FaultReportRecord encode(FaultReport report) {
        return FaultReportRecord.newBuilder()
                .setKind(encode(report.kind()))
                .setGpu(report.gpu())
                .setInjected(report.injected())
                .setMessage(report.message())
                .build();
    }

    static FaultReport decode(FaultReportRecord record) throws MalformedException {
        return new FaultReport(
                decode(record.getKind()),
                record.getGpu(),
                record.getInjected(),
                record.getMessage());
    }

    static QueueRecord encode(QueueSpec queue) {
        var record =
                QueueRecord.newBuilder()
                        .setName(queue.name())
                        .setPaused(queue.paused())
                        .setWeight(queue.weight() == 1 ? 0 : queue.weight())
                        .setQuotaGpuMilli(queue.quotaGpuMilli())
                        .setMaxGpuMilli(queue.maxGpuMilli())
                        .setMaxJobsRunning(queue.maxJobsRunning())
                        .setMaxGpuMilliPerUser(queue.maxGpuMilliPerUser())
                        .setMaxJobsPerUser(queue.maxJobsPerUser())
                        .setBudgetGpuMillis(queue.budgetGpuMillis())
                        .setBudgetWindowMillis(queue.budgetWindowMillis())
                        .setOrder(queue.order())
                        .setPlace(queue.place())
                        .setBudgetMicroDollars(queue.limits().budgetMicroDollars())
                        .setDollarWindowMillis(queue.limits().budgetWindowMillis())
                        .setMaxMemoryMib(queue.limits().maxMemoryMib())
                        .setMaxNetworkMbps(queue.limits().maxNetworkMbps())
                        .setHardBudget(queue.limits().hardBudget())
                        .setMaxStorageMib(queue.limits().maxStorageMib());
        if (!queue.admission().isOpen()) {
            record.setAdmission(UserCodec.encode(queue.admission()));
        }
        if (queue.borrowGpuMilli() != QueueSpec.UNLIMITED) {
            record.setBorrowGpuMilli(queue.borrowGpuMilli());
        }
        if (queue.lendGpuMilli() != QueueSpec.UNLIMITED) {
            record.setLendGpuMilli(queue.lendGpuMilli());
        }
        var others = QueueSettings.TABLE.difference(ownFields(record.build()), queue);
        return record.addAllSettings(SettingsCodec.encode(others)).build();
    }

    static QueueSpec decode(QueueRecord record) {
        return QueueSettings.TABLE.with(
                ownFields(record), SettingsCodec.decode(record.getSettingsList()));
    }

    private static QueueSpec ownFields(QueueRecord record) {
        return new QueueSpec(
                record.getName(),
                record.getPaused(),
                record.getWeight() == 0 ? 1 : record.getWeight(),
                record.getQuotaGpuMilli(),
                record.hasBorrowGpuMilli() ? record.getBorrowGpuMilli() : QueueSpec.UNLIMITED,
                record.hasLendGpuMilli() ? record.getLendGpuMilli() : QueueSpec.UNLIMITED,
                record.getMaxGpuMilli(),
                record.getMaxJobsRunning(),
                record.getMaxGpuMilliPerUser(),
                record.getMaxJobsPerUser(),
                record.getBudgetGpuMillis(),
                record.getBudgetWindowMillis(),
                record.getOrder(),
                record.getPlace(),
                new QueueLimits(
                        record.getBudgetMicroDollars(),
                        record.getDollarWindowMillis(),
                        record.getMaxMemoryMib(),
                        record.getMaxNetworkMbps(),
                        record.getMaxStorageMib(),
                        record.getHardBudget(),
                        0,
                        0),
                UserCodec.decode(record.getAdmission()),
                0,
                false,
                0,
                IdleAction.WARN,
                0,
                List.of(),
                "");
    }

    static UsageRecord encode(UsageImage usage) {
        return UsageRecord.newBuilder()
                .setQueue(usage.queue())
                .setAt(usage.at())
                .addAllAverages(usage.averages())
                .setSpentGpuMillis(usage.spentGpuMillis())
                .setSpentMicroDollars(usage.spentMicroDollars())
                .addAllSpenders(
                        usage.spenders().stream()
                                .map(one ->
                                        UsageRecord.Spender.newBuilder()
                                                .setUser(one.user())
                                                .setAt(one.at())
                                                .setSpent(one.spent())
                                                .build())
                                .toList())
                .addAllUsers(usage.users().stream().map(RecordCodec::encodeUser).toList())
                .build();
    }

    static UsageImage decode(UsageRecord record) throws MalformedException {
        if (record.getAveragesCount() != UsageImage.AVERAGES) {
            throw new MalformedException(
                    "usage.averages",
                    "expected %d, found %d"
                            .formatted(UsageImage.AVERAGES, record.getAveragesCount()));
        }
        return new UsageImage(
                record.getQueue(),
                record.getAt(),
                record.getAveragesList(),
                record.getSpentGpuMillis(),
                record.getSpentMicroDollars(),
                record.getUsersList().stream().map(RecordCodec::decodeUser).toList(),
                record.getSpendersList().stream()
                        .map(one ->
                                new UsageImage.Spender(one.getUser(), one.getAt(), one.getSpent()))
                        .toList());
    }

    private static UsageRecord.OfUser encodeUser(UsageImage.OfUser use) {
        return UsageRecord.OfUser.newBuilder()
                .setUser(use.user())
                .setRealm(use.realm().name())
                .setAt(use.at())
                .setAverage(use.average())
                .setStartedAt(use.startedAt())
                .setStartedJob(use.startedJob())
                .build();
    }

    private static UsageImage.OfUser decodeUser(UsageRecord.OfUser record) {
        return new UsageImage.OfUser(
                record.getUser(),
                Realm.valueOf(record.getRealm()),
                record.getAt(),
                record.getAverage(),
                record.getStartedAt(),
                record.getStartedJob());
    }

    static PolicyRecord encode(PolicySpec policy) {
        var record =
                PolicyRecord.newBuilder()
                        .setOrder(policy.order())
                        .setPlace(policy.place())
                        .setStrict(policy.strict())
                        .setAgeingPerHour(policy.ageingPerHour())
                        .setReserveAfterMillis(policy.reserveAfterMillis())
                        .setElastic(policy.elastic())
                        .setWeights(policy.weights())
                        .setLostAfterMillis(policy.lostAfterMillis())
                        .setPrivateShm(policy.privateShm())
                        .setBackfillDepth(policy.backfillDepth())
                        .setHealth(policy.health());
        // What an older version would have meant is not written, so its bytes stay the same.
        if (policy.recovers()) {
            record.setRecovery(policy.recovery());
        }
        if (!policy.backfill().equals(PolicySpec.EMPTY_JOURNAL.backfill())) {
            record.setBackfill(policy.backfill());
        }
        if (!policy.preemption().equals(PolicySpec.EMPTY_JOURNAL.preemption())) {
            record.setPreemption(policy.preemption());
        }
        if (!policy.defragment().equals(PolicySpec.EMPTY_JOURNAL.defragment())) {
            record.setDefragment(policy.defragment());
        }
        if (policy.usageHalfLifeMillis() != PolicySpec.DEFAULT_HALF_LIFE_MILLIS) {
            long halfLife = policy.usageHalfLifeMillis();
            record.setUsageHalfLifeMillis(halfLife == 0 ? NO_HALF_LIFE : halfLife);
        }
        var others = PolicySettings.TABLE.difference(ownFields(record.build()), policy);
        return record.addAllSettings(SettingsCodec.encode(others)).build();
    }

    static PolicySpec decode(PolicyRecord record) {
        return PolicySettings.TABLE.with(
                ownFields(record), SettingsCodec.decode(record.getSettingsList()));
    }

    private static PolicySpec ownFields(PolicyRecord record) {
        return new PolicySpec(
                record.getOrder(),
                record.getPlace(),
                record.getBackfill().isEmpty()
                        ? PolicySpec.EMPTY_JOURNAL.backfill()
                        : record.getBackfill(),
                record.getPreemption().isEmpty()
                        ? PolicySpec.EMPTY_JOURNAL.preemption()
                        : record.getPreemption(),
                record.getDefragment().isEmpty()
                        ? PolicySpec.EMPTY_JOURNAL.defragment()
                        : record.getDefragment(),
                record.getElastic(),
                record.getStrict(),
                record.getAgeingPerHour(),
                record.getReserveAfterMillis(),
                halfLife(record.getUsageHalfLifeMillis()),
                record.getHealth(),
                record.getRecovery().isEmpty() ? "off" : record.getRecovery(),
                record.getBackfillDepth(),
                record.getWeights(),
                record.getLostAfterMillis(),
                record.getPrivateShm(),
                false,
                false,
                false);
    }

    private static long halfLife(long written) {
        return written == 0 ? PolicySpec.DEFAULT_HALF_LIFE_MILLIS : Math.max(0, written);
    }

    static GeneratorRecord encode(GeneratorSpec generator) {
        return GeneratorRecord.newBuilder()
                .setMilliJobsPerMinute(generator.milliJobsPerMinute())
                .setSeed(generator.seed())
                .build();
    }

    static GeneratorSpec decode(GeneratorRecord record) {
        return new GeneratorSpec(record.getMilliJobsPerMinute(), record.getSeed());
    }

    static CauseRecord encode(Cause cause) {
        return switch (cause) {
            case SUCCESS -> CauseRecord.CAUSE_SUCCESS;
            case USER_ERROR -> CauseRecord.CAUSE_USER_ERROR;
            case OUT_OF_MEMORY -> CauseRecord.CAUSE_OUT_OF_MEMORY;
            case NODE -> CauseRecord.CAUSE_NODE;
            case GPU -> CauseRecord.CAUSE_GPU;
            case NETWORK -> CauseRecord.CAUSE_NETWORK;
            case HANG -> CauseRecord.CAUSE_HANG;
            case TIMEOUT -> CauseRecord.CAUSE_TIMEOUT;
            case DEADLINE -> CauseRecord.CAUSE_DEADLINE;
            case PREEMPTED -> CauseRecord.CAUSE_PREEMPTED;
            case CANCELLED -> CauseRecord.CAUSE_CANCELLED;
            case REQUEUED -> CauseRecord.CAUSE_REQUEUED;
            case UNSCHEDULABLE -> CauseRecord.CAUSE_UNSCHEDULABLE;
            case RESIZED -> CauseRecord.CAUSE_RESIZED;
            case MIGRATED -> CauseRecord.CAUSE_MIGRATED;
            case MISSING_OUTPUT -> CauseRecord.CAUSE_MISSING_OUTPUT;
        };
    }

    static Cause decode(CauseRecord cause) throws MalformedException {
        return switch (cause) {
            case CAUSE_SUCCESS -> Cause.SUCCESS;
            case CAUSE_USER_ERROR -> Cause.USER_ERROR;
            case CAUSE_OUT_OF_MEMORY -> Cause.OUT_OF_MEMORY;
            case CAUSE_NODE -> Cause.NODE;
            case CAUSE_GPU -> Cause.GPU;
            case CAUSE_NETWORK -> Cause.NETWORK;
            case CAUSE_HANG -> Cause.HANG;
            case CAUSE_TIMEOUT -> Cause.TIMEOUT;
            case CAUSE_DEADLINE -> Cause.DEADLINE;
            case CAUSE_PREEMPTED -> Cause.PREEMPTED;
            case CAUSE_CANCELLED -> Cause.CANCELLED;
            case CAUSE_REQUEUED -> Cause.REQUEUED;
            case CAUSE_UNSCHEDULABLE -> Cause.UNSCHEDULABLE;
            case CAUSE_RESIZED -> Cause.RESIZED;
            case CAUSE_MIGRATED -> Cause.MIGRATED;
            case CAUSE_MISSING_OUTPUT -> Cause.MISSING_OUTPUT;
            case UNRECOGNIZED -> throw WordsCodec.unknown("cause", cause);
        };
    }

    private static FaultKindRecord encode(FaultKind kind) {
        return switch (kind) {
            case NODE_DOWN -> FaultKindRecord.FAULT_KIND_NODE_DOWN;
            case NODE_SILENT -> FaultKindRecord.FAULT_KIND_NODE_SILENT;
            case GPU_ERROR -> FaultKindRecord.FAULT_KIND_GPU_ERROR;
            case GPU_SLOW -> FaultKindRecord.FAULT_KIND_GPU_SLOW;
            case NETWORK -> FaultKindRecord.FAULT_KIND_NETWORK;
        };
    }

    private static FaultKind decode(FaultKindRecord kind) throws MalformedException {
        return switch (kind) {
            case FAULT_KIND_NODE_DOWN -> FaultKind.NODE_DOWN;
            case FAULT_KIND_NODE_SILENT -> FaultKind.NODE_SILENT;
            case FAULT_KIND_GPU_ERROR -> FaultKind.GPU_ERROR;
            case FAULT_KIND_GPU_SLOW -> FaultKind.GPU_SLOW;
            case FAULT_KIND_NETWORK -> FaultKind.NETWORK;
            case UNRECOGNIZED -> throw WordsCodec.unknown("fault.kind", kind);
        };
    }
}
