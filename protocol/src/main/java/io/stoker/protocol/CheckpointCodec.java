package io.stoker.protocol;

import io.stoker.model.array.Places;
import io.stoker.model.checkpoint.CheckpointReport;
import io.stoker.model.checkpoint.Checkpoints;
import io.stoker.model.checkpoint.SaveReason;
import io.stoker.model.command.Command;
import io.stoker.protocol.proto.CheckpointOutcome;
import io.stoker.protocol.proto.CheckpointsRecord;
import io.stoker.protocol.proto.CommandRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// What jobs save, as messages and records, both ways.
public final class CheckpointCodec {

    private CheckpointCodec() {}

    /// {@return the report as a message}
    public static io.stoker.protocol.proto.CheckpointReport encode(CheckpointReport report) {
        boolean whole = report.parts() == 1;
        return io.stoker.protocol.proto.CheckpointReport.newBuilder()
                .setOutcome(
                        switch (report.outcome()) {
                            case SAVED -> CheckpointOutcome.CHECKPOINT_OUTCOME_SAVED;
                            case REFUSED -> CheckpointOutcome.CHECKPOINT_OUTCOME_REFUSED;
                            case FAILED -> CheckpointOutcome.CHECKPOINT_OUTCOME_FAILED;
                            case UNANSWERED -> CheckpointOutcome.CHECKPOINT_OUTCOME_UNANSWERED;
                        })
                .setStep(report.step())
                .setPath(report.path())
                .setBytes(report.bytes())
                .setTookMillis(report.tookMillis())
                .setPart(report.part())
                .setParts(whole ? 0 : report.parts())
                .setMessage(report.message())
                .setAgoMillis(report.agoMillis())
                .build();
    }

    /// {@return the report in a message}
    public static CheckpointReport decode(io.stoker.protocol.proto.CheckpointReport message)
            throws MalformedException {
        try {
            return new CheckpointReport(
                    switch (message.getOutcome()) {
                        case CHECKPOINT_OUTCOME_SAVED -> CheckpointReport.Outcome.SAVED;
                        case CHECKPOINT_OUTCOME_REFUSED -> CheckpointReport.Outcome.REFUSED;
                        case CHECKPOINT_OUTCOME_FAILED -> CheckpointReport.Outcome.FAILED;
                        case CHECKPOINT_OUTCOME_UNANSWERED -> CheckpointReport.Outcome.UNANSWERED;
                        case UNRECOGNIZED ->
                                throw WordsCodec.unknown(
                                        "checkpoint.outcome", message.getOutcome());
                    },
                    message.getStep(),
                    message.getPath(),
                    message.getBytes(),
                    message.getTookMillis(),
                    message.getPart(),
                    message.getParts() == 0 ? 1 : message.getParts(),
                    message.getMessage(),
                    message.getAgoMillis());
        } catch (IllegalArgumentException refused) {
            throw WordsCodec.refusal("checkpoint", refused);
        }
    }

    static CommandRecord.ReportCheckpoint encode(Command.ReportCheckpoint c) {
        return CommandRecord.ReportCheckpoint.newBuilder()
                .setJobId(c.jobId())
                .setEpoch(c.epoch())
                .setRank(c.rank())
                .setNumber(c.number())
                .setReport(encode(c.report()))
                .build();
    }

    static Command decode(long at, CommandRecord.ReportCheckpoint body) throws MalformedException {
        WordsCodec.require(body.hasReport(), "report");
        return new Command.ReportCheckpoint(
                at,
                body.getJobId(),
                body.getEpoch(),
                body.getRank(),
                body.getNumber(),
                decode(body.getReport()));
    }

    /// {@return the reason as a message's word}
    public static io.stoker.protocol.proto.SaveReason encode(SaveReason why) {
        return switch (why) {
            case PERIODIC -> io.stoker.protocol.proto.SaveReason.SAVE_REASON_PERIODIC;
            case REQUEST -> io.stoker.protocol.proto.SaveReason.SAVE_REASON_REQUEST;
            case TIME_LIMIT -> io.stoker.protocol.proto.SaveReason.SAVE_REASON_TIME_LIMIT;
            case DRAIN -> io.stoker.protocol.proto.SaveReason.SAVE_REASON_DRAIN;
            case MAINTENANCE -> io.stoker.protocol.proto.SaveReason.SAVE_REASON_MAINTENANCE;
            case STOP -> io.stoker.protocol.proto.SaveReason.SAVE_REASON_STOP;
            case PRECAUTION -> io.stoker.protocol.proto.SaveReason.SAVE_REASON_PRECAUTION;
        };
    }

    /// {@return the reason that a message's word means}
    public static SaveReason decode(io.stoker.protocol.proto.SaveReason why)
            throws MalformedException {
        return switch (why) {
            case SAVE_REASON_PERIODIC -> SaveReason.PERIODIC;
            case SAVE_REASON_REQUEST -> SaveReason.REQUEST;
            case SAVE_REASON_TIME_LIMIT -> SaveReason.TIME_LIMIT;
            case SAVE_REASON_DRAIN -> SaveReason.DRAIN;
            case SAVE_REASON_MAINTENANCE -> SaveReason.MAINTENANCE;
            case SAVE_REASON_STOP -> SaveReason.STOP;
            case SAVE_REASON_PRECAUTION -> SaveReason.PRECAUTION;
            case UNRECOGNIZED -> throw WordsCodec.unknown("checkpoint.why", why);
        };
    }

    static CommandRecord.AskCheckpoint encode(Command.AskCheckpoint c) {
        return CommandRecord.AskCheckpoint.newBuilder()
                .setJobId(c.jobId())
                .setWhy(encode(c.why()))
                .setUntilAt(c.untilAt())
                .setBy(c.by())
                .build();
    }

    static Command decode(long at, CommandRecord.AskCheckpoint body) throws MalformedException {
        return new Command.AskCheckpoint(
                at, body.getJobId(), decode(body.getWhy()), body.getUntilAt(), body.getBy());
    }

    static CheckpointsRecord encode(Checkpoints checkpoints) {
        var record = CheckpointsRecord.newBuilder().setDiscardedEpoch(checkpoints.discardedEpoch());
        checkpoints.newest().ifPresent(newest -> record.setNewest(encode(newest)));
        checkpoints.partial().ifPresent(partial -> record.setPartial(encode(partial)));
        for (Checkpoints.Heard one : checkpoints.heard()) {
            record.addHeard(
                    CheckpointsRecord.Heard.newBuilder()
                            .setEpoch(one.epoch())
                            .setRank(one.rank())
                            .setNumber(one.number())
                            .setAt(one.at())
                            .setWhy(encode(one.why()))
                            .setReport(encode(one.report())));
        }
        checkpoints.asked().ifPresent(asked -> record.setAsked(encode(asked)));
        return record.build();
    }

    private static CheckpointsRecord.Asked encode(Checkpoints.Asked asked) {
        return CheckpointsRecord.Asked.newBuilder()
                .setEpoch(asked.epoch())
                .setAt(asked.at())
                .setUntilAt(asked.untilAt())
                .setWhy(encode(asked.why()))
                .setBy(asked.by())
                .build();
    }

    private static Checkpoints.Asked decode(CheckpointsRecord.Asked record)
            throws MalformedException {
        return new Checkpoints.Asked(
                record.getEpoch(),
                record.getAt(),
                record.getUntilAt(),
                decode(record.getWhy()),
                record.getBy());
    }

    private static CheckpointsRecord.Saved encode(Checkpoints.Saved saved) {
        return CheckpointsRecord.Saved.newBuilder()
                .setEpoch(saved.epoch())
                .setNodeId(saved.nodeId())
                .setAt(saved.at())
                .setStep(saved.step())
                .setPath(saved.path())
                .setBytes(saved.bytes())
                .setTookMillis(saved.tookMillis())
                .build();
    }

    private static CheckpointsRecord.Partial encode(Checkpoints.Partial partial) {
        var record =
                CheckpointsRecord.Partial.newBuilder()
                        .setEpoch(partial.epoch())
                        .setStep(partial.step())
                        .setPath(partial.path())
                        .setParts(partial.parts())
                        .setBytes(partial.bytes())
                        .setTookMillis(partial.tookMillis());
        for (long word : partial.there().words()) {
            record.addThere(word);
        }
        return record.build();
    }

    static Checkpoints decode(CheckpointsRecord record) throws MalformedException {
        List<Checkpoints.Heard> heard = new ArrayList<>(record.getHeardCount());
        for (CheckpointsRecord.Heard one : record.getHeardList()) {
            heard.add(
                    new Checkpoints.Heard(
                            one.getEpoch(),
                            one.getRank(),
                            one.getNumber(),
                            one.getAt(),
                            decode(one.getWhy()),
                            decode(one.getReport())));
        }
        return new Checkpoints(
                record.hasNewest() ? Optional.of(decode(record.getNewest())) : Optional.empty(),
                record.hasPartial() ? Optional.of(decode(record.getPartial())) : Optional.empty(),
                heard,
                record.hasAsked() ? Optional.of(decode(record.getAsked())) : Optional.empty(),
                record.getDiscardedEpoch());
    }

    private static Checkpoints.Saved decode(CheckpointsRecord.Saved record) {
        return new Checkpoints.Saved(
                record.getEpoch(),
                record.getNodeId(),
                record.getAt(),
                record.getStep(),
                record.getPath(),
                record.getBytes(),
                record.getTookMillis());
    }

    private static Checkpoints.Partial decode(CheckpointsRecord.Partial record) {
        long[] there = record.getThereList().stream().mapToLong(Long::longValue).toArray();
        return new Checkpoints.Partial(
                record.getEpoch(),
                record.getStep(),
                record.getPath(),
                record.getParts(),
                Places.ofWords(there),
                record.getBytes(),
                record.getTookMillis());
    }
}
