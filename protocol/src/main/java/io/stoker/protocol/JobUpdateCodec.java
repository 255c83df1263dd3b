package io.stoker.protocol;

import io.stoker.model.checkpoint.ResumeChoice;
import io.stoker.model.command.ChangeJobs;
import io.stoker.model.command.Command;
import io.stoker.model.command.PodCommand;
import io.stoker.protocol.proto.CommandRecord;
import io.stoker.protocol.proto.PodCommandRecord;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.IntStream;

/// The bytes of commands that change a submitted job's fields.
final class JobUpdateCodec {

    private JobUpdateCodec() {}

    static CommandRecord.CancelJob.Builder encode(Command.ForceCancelJob c) {
        return CommandRecord.CancelJob.newBuilder()
                .setJobId(c.jobId())
                .setBy(c.by())
                .setReason(c.reason());
    }

    static Command.ForceCancelJob decode(long at, CommandRecord.CancelJob body) {
        return new Command.ForceCancelJob(at, body.getJobId(), body.getBy(), body.getReason());
    }

    static CommandRecord.ChangeJobs.Builder encode(
            ChangeJobs c, Function<Command, CommandRecord> encoder) {
        var record = CommandRecord.ChangeJobs.newBuilder();
        var indices = new LinkedHashMap<Command, Integer>();
        for (Command part : c.parts()) {
            record.addJobIds(ChangeJobs.jobOf(part))
                    .addChangeIndices(
                            indices.computeIfAbsent(
                                    ChangeJobs.copy(part, 0, 0), _ -> indices.size()));
        }
        indices.keySet().forEach(change -> record.addChanges(encoder.apply(change)));
        return record;
    }

    static ChangeJobs decode(long at, CommandRecord.ChangeJobs body, List<Command> changes) {
        if (body.getChangeIndicesCount() != body.getJobIdsCount()
                || body.getChangeIndicesList().stream()
                        .anyMatch(index -> index < 0 || index >= changes.size())) {
            throw new IllegalArgumentException(
                    "change_indices: expected a known change for each job");
        }
        return new ChangeJobs(
                at,
                IntStream.range(0, body.getJobIdsCount())
                        .mapToObj(i ->
                                ChangeJobs.copy(
                                        changes.get(body.getChangeIndices(i)),
                                        at,
                                        body.getJobIds(i)))
                        .toList());
    }

    static CommandRecord.SetNodeSelector.Builder encode(Command.SetNodeSelector c) {
        return CommandRecord.SetNodeSelector.newBuilder()
                .setJobId(c.jobId())
                .setRole(c.role())
                .setSelector(c.selector())
                .setBy(c.by());
    }

    static CommandRecord.UpdateJob.Builder encode(Command.UpdateJob c) {
        var record = CommandRecord.UpdateJob.newBuilder().setJobId(c.jobId()).setBy(c.by());
        c.limitMillis().ifPresent(record::setLimitMillis);
        c.priority().ifPresent(record::setPriority);
        c.queue().ifPresent(record::setQueue);
        return record;
    }

    static PodCommandRecord.Builder encode(PodCommand command) {
        var record = PodCommandRecord.newBuilder().setJobId(command.jobId());
        return switch (command) {
            case PodCommand.ReshapeJob c ->
                    record.setReshape(
                            PodCommandRecord.Reshape.newBuilder()
                                    .setSpec(WordsCodec.encode(c.spec()))
                                    .setReason(c.reason()));
            case PodCommand.PreemptJob c ->
                    record.setEpoch(c.epoch())
                            .setPreempt(
                                    PodCommandRecord.Preempt.newBuilder()
                                            .setForJobId(c.forJobId())
                                            .setReason(c.reason()));
            case PodCommand.ReleaseWorker c ->
                    record.setEpoch(c.epoch())
                            .setRelease(
                                    PodCommandRecord.Release.newBuilder()
                                            .setRank(c.rank())
                                            .setExit(RecordCodec.encode(c.exit())));
            case PodCommand.MoveWorker c ->
                    record.setEpoch(c.epoch()).setMove(WordsCodec.encode(c.to()));
            case PodCommand.SetProtected c -> record.setProtect(c.value());
        };
    }

    static Command decode(long at, PodCommandRecord body) throws MalformedException {
        long id = body.getJobId();
        return switch (body.getChangeCase()) {
            case RESHAPE ->
                    new PodCommand.ReshapeJob(
                            at,
                            id,
                            WordsCodec.decode(body.getReshape().getSpec()),
                            body.getReshape().getReason());
            case PREEMPT ->
                    new PodCommand.PreemptJob(
                            at,
                            id,
                            body.getEpoch(),
                            body.getPreempt().getForJobId(),
                            body.getPreempt().getReason());
            case RELEASE ->
                    new PodCommand.ReleaseWorker(
                            at,
                            id,
                            body.getEpoch(),
                            body.getRelease().getRank(),
                            RecordCodec.decode(body.getRelease().getExit()));
            case MOVE ->
                    new PodCommand.MoveWorker(
                            at, id, body.getEpoch(), WordsCodec.decode(body.getMove()));
            case PROTECT -> new PodCommand.SetProtected(at, id, body.getProtect());
            case CHANGE_NOT_SET -> throw WordsCodec.unknown("pod.change", body.getChangeCase());
        };
    }

    static Command decode(long at, CommandRecord.SetNodeSelector body) {
        return new Command.SetNodeSelector(
                at, body.getJobId(), body.getRole(), body.getSelector(), body.getBy());
    }

    static Command.UpdateJob decode(long at, CommandRecord.UpdateJob body) {
        return new Command.UpdateJob(
                at,
                body.getJobId(),
                body.hasLimitMillis()
                        ? OptionalLong.of(body.getLimitMillis())
                        : OptionalLong.empty(),
                body.hasPriority() ? OptionalInt.of(body.getPriority()) : OptionalInt.empty(),
                body.hasQueue() ? Optional.of(body.getQueue()) : Optional.empty(),
                body.getBy());
    }

    static CommandRecord.ReopenJob.Builder encode(Command.ReopenJob c) {
        var record =
                CommandRecord.ReopenJob.newBuilder()
                        .setJobId(c.jobId())
                        .setHeld(c.held())
                        .setFailedOnly(c.failedOnly())
                        .setBy(c.by());
        return switch (c.choice()) {
            case DEFAULT -> record;
            case RESUME, RESTART -> record.setResumes(c.choice() == ResumeChoice.RESUME);
            case RESUME_FAILED -> record.setResumesFailed(true);
        };
    }

    static CommandRecord.RequeueJob.Builder encode(Command.RequeueJob c) {
        var record =
                CommandRecord.RequeueJob.newBuilder()
                        .setJobId(c.jobId())
                        .setBy(c.by())
                        .setReason(c.reason());
        return c.choice() == ResumeChoice.DEFAULT
                ? record
                : record.setResumes(c.choice() == ResumeChoice.RESUME);
    }

    static Command decode(long at, CommandRecord.RequeueJob body) {
        return new Command.RequeueJob(
                at,
                body.getJobId(),
                body.getBy(),
                body.getReason(),
                choice(body.hasResumes(), body.getResumes()));
    }

    private static ResumeChoice choice(boolean chosen, boolean resumes) {
        return !chosen
                ? ResumeChoice.DEFAULT
                : resumes ? ResumeChoice.RESUME : ResumeChoice.RESTART;
    }

    static Command decode(long at, CommandRecord.ReopenJob body) {
        return new Command.ReopenJob(
                at,
                body.getJobId(),
                body.getHeld(),
                body.getBy(),
                body.getFailedOnly(),
                body.getResumesFailed()
                        ? ResumeChoice.RESUME_FAILED
                        : choice(body.hasResumes(), body.getResumes()));
    }

    static CommandRecord.AmendJob.Builder encode(Command.AmendJob c) {
        return CommandRecord.AmendJob.newBuilder()
                .setUpdate(encode(c.update()))
                .addAllKeys(c.changes().keySet())
                .addAllValues(c.changes().values());
    }

    static Command decode(long at, CommandRecord.AmendJob body) {
        if (body.getKeysCount() != body.getValuesCount()) {
            throw new IllegalArgumentException("amend_job: expected a value for each key");
        }
        var changes = new TreeMap<String, String>();
        for (int i = 0; i < body.getKeysCount(); i++) {
            changes.put(body.getKeys(i), body.getValues(i));
        }
        return new Command.AmendJob(decode(at, body.getUpdate()), changes);
    }
}
