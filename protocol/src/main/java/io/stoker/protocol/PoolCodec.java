package io.stoker.protocol;

import io.stoker.model.capacity.Realm;
import io.stoker.model.command.PoolCommand;
import io.stoker.model.pool.Pool;
import io.stoker.model.pool.PoolSpec;
import io.stoker.model.pool.PoolStatus;
import io.stoker.protocol.proto.PoolCommandRecord;
import io.stoker.protocol.proto.PoolRecord;
import io.stoker.protocol.proto.PoolSpecRecord;
import io.stoker.protocol.proto.PoolStatusRecord;
import java.util.Optional;

/// The bytes of [Pool] and its commands.
final class PoolCodec {
    private PoolCodec() {}

    static PoolRecord.Builder encode(Pool pool) {
        return PoolRecord.newBuilder()
                .setSpec(encode(pool.spec()))
                .setVersion(pool.version())
                .setStatus(encode(pool.status()));
    }

    static Pool decode(PoolRecord record) throws MalformedException {
        return new Pool(decode(record.getSpec()), record.getVersion(), decode(record.getStatus()));
    }

    static PoolCommandRecord.Builder encode(PoolCommand command) {
        var record = PoolCommandRecord.newBuilder().setName(command.name());
        return switch (command) {
            case PoolCommand.PutPool c ->
                    record.setBy(c.by())
                            .setPut(
                                    PoolCommandRecord.Put.newBuilder()
                                            .setSpec(encode(c.spec()))
                                            .setCreate(c.create()));
            case PoolCommand.DeletePool c -> record.setBy(c.by()).setDelete(true);
            case PoolCommand.NumberPoolNodes c ->
                    record.setNumber(PoolCommandRecord.Names.newBuilder().addAllNodes(c.nodes()));
            case PoolCommand.UpdatePool c ->
                    record.setUpdate(
                            PoolCommandRecord.Update.newBuilder()
                                    .setVersion(c.version())
                                    .setStatus(encode(c.status()))
                                    .setSummary(c.summary()));
            case PoolCommand.ReportPoolCall c ->
                    record.setReport(
                            PoolCommandRecord.Report.newBuilder()
                                    .setResume(c.call().resume())
                                    .setOrderedAt(c.call().orderedAt())
                                    .addAllNodes(c.call().nodes())
                                    .setError(c.error())
                                    .setOutput(c.output()));
        };
    }

    static PoolCommand decode(long at, PoolCommandRecord record) throws MalformedException {
        String name = record.getName();
        var update = record.getUpdate();
        var report = record.getReport();
        return switch (record.getKindCase()) {
            case PUT ->
                    new PoolCommand.PutPool(
                            at,
                            decode(record.getPut().getSpec()),
                            record.getPut().getCreate(),
                            record.getBy());
            case DELETE -> new PoolCommand.DeletePool(at, name, record.getBy());
            case NUMBER ->
                    new PoolCommand.NumberPoolNodes(at, name, record.getNumber().getNodesList());
            case UPDATE ->
                    new PoolCommand.UpdatePool(
                            at,
                            name,
                            update.getVersion(),
                            decode(update.getStatus()),
                            update.getSummary());
            case REPORT ->
                    new PoolCommand.ReportPoolCall(
                            at,
                            new Pool.Call(
                                    name,
                                    report.getResume(),
                                    report.getOrderedAt(),
                                    report.getNodesList()),
                            report.getError(),
                            report.getOutput());
            case KIND_NOT_SET ->
                    throw new IllegalArgumentException("pool: the command is of an unknown kind");
        };
    }

    private static PoolSpecRecord.Builder encode(PoolSpec spec) {
        var record =
                PoolSpecRecord.newBuilder()
                        .setName(spec.name())
                        .setRealm(spec.realm().name())
                        .setMin(spec.min())
                        .setMax(spec.max())
                        .addAllNames(spec.names())
                        .setResume(spec.resume())
                        .setSuspend(spec.suspend())
                        .setDisksSurvive(spec.disksSurvive())
                        .setIdleMillis(spec.times().idleMillis())
                        .setCooldownMillis(spec.times().cooldownMillis())
                        .setBootTimeoutMillis(spec.times().bootTimeoutMillis())
                        .setCommandTimeoutMillis(spec.times().commandTimeoutMillis());
        spec.shape()
                .ifPresent(shape ->
                        record.setShape(
                                PoolSpecRecord.Shape.newBuilder()
                                        .setGpus(shape.gpus())
                                        .setGpuType(shape.gpuType())
                                        .setCpuMilli(shape.cpuMilli())
                                        .setMemoryMib(shape.memoryMib())));
        return record;
    }

    private static PoolSpec decode(PoolSpecRecord record) {
        var shape = record.getShape();
        return new PoolSpec(
                record.getName(),
                Realm.valueOf(record.getRealm()),
                record.getMin(),
                record.getMax(),
                record.getNamesList(),
                record.getResume(),
                record.getSuspend(),
                record.hasShape()
                        ? Optional.of(
                                new PoolSpec.Shape(
                                        shape.getGpus(),
                                        shape.getGpuType(),
                                        shape.getCpuMilli(),
                                        shape.getMemoryMib()))
                        : Optional.empty(),
                new PoolSpec.Times(
                        record.getIdleMillis(),
                        record.getCooldownMillis(),
                        record.getBootTimeoutMillis(),
                        record.getCommandTimeoutMillis()),
                record.getDisksSurvive());
    }

    private static PoolStatusRecord.Builder encode(PoolStatus status) {
        var record =
                PoolStatusRecord.newBuilder()
                        .setResume(encode(status.resume()))
                        .setSuspend(encode(status.suspend()))
                        .addAllJobs(status.jobs())
                        .addAllSkippedJobs(status.skipped().jobs())
                        .setSkippedUntilAt(status.skipped().untilAt());
        status.learned().ifPresent(node -> record.setLearned(WordsCodec.encode(node)));
        for (PoolStatus.Member one : status.members()) {
            record.addMembersBuilder()
                    .setNode(one.node())
                    .setPhase(one.phase().name())
                    .setSince(one.since())
                    .setCall(one.call().name())
                    .setCallsLeft(one.callsLeft());
        }
        for (PoolStatus.Decision one : status.decisions()) {
            record.addDecisionsBuilder()
                    .setAt(one.at())
                    .setFrom(one.from())
                    .setTo(one.to())
                    .setDemandGpuMilli(one.demandGpuMilli())
                    .setReason(one.reason());
        }
        return record;
    }

    private static PoolStatus decode(PoolStatusRecord record) throws MalformedException {
        return new PoolStatus(
                record.getMembersList().stream()
                        .map(one ->
                                new PoolStatus.Member(
                                        one.getNode(),
                                        PoolStatus.Phase.valueOf(one.getPhase()),
                                        one.getSince(),
                                        PoolStatus.Call.valueOf(one.getCall()),
                                        one.getCallsLeft()))
                        .toList(),
                record.hasLearned()
                        ? Optional.of(WordsCodec.decode(record.getLearned()))
                        : Optional.empty(),
                decode(record.getResume()),
                decode(record.getSuspend()),
                record.getJobsList(),
                new PoolStatus.Skipped(record.getSkippedJobsList(), record.getSkippedUntilAt()),
                record.getDecisionsList().stream()
                        .map(one ->
                                new PoolStatus.Decision(
                                        one.getAt(),
                                        one.getFrom(),
                                        one.getTo(),
                                        one.getDemandGpuMilli(),
                                        one.getReason()))
                        .toList());
    }

    private static PoolStatusRecord.Backoff.Builder encode(PoolStatus.Backoff backoff) {
        return PoolStatusRecord.Backoff.newBuilder()
                .setFailures(backoff.failures())
                .setRetryAt(backoff.retryAt())
                .addAllNodes(backoff.nodes())
                .setError(backoff.error())
                .setOutput(backoff.output());
    }

    private static PoolStatus.Backoff decode(PoolStatusRecord.Backoff record) {
        return new PoolStatus.Backoff(
                record.getFailures(),
                record.getRetryAt(),
                record.getNodesList(),
                record.getError(),
                record.getOutput());
    }
}
