package io.stoker.protocol;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnsafeByteOperations;
import io.stoker.model.command.ApplySettings;
import io.stoker.model.command.ChangeJobs;
import io.stoker.model.command.ChangeSettings;
import io.stoker.model.command.Command;
import io.stoker.model.command.DecommissionCommand;
import io.stoker.model.command.IssuerUserCommand;
import io.stoker.model.command.NamedResultCommand;
import io.stoker.model.command.NodeTestCommand;
import io.stoker.model.command.PodCommand;
import io.stoker.model.command.PoolCommand;
import io.stoker.model.command.PriceCommand;
import io.stoker.model.command.RecoveryCommand;
import io.stoker.model.command.ReportTrial;
import io.stoker.model.command.RequiredFeature;
import io.stoker.model.command.ResultCommand;
import io.stoker.model.command.RightSizeCommand;
import io.stoker.model.command.SecretCommand;
import io.stoker.model.command.ServiceCommand;
import io.stoker.model.command.UseCommand;
import io.stoker.model.command.UserCommand;
import io.stoker.model.command.WorkflowCommand;
import io.stoker.model.level.FeatureLevel;
import io.stoker.protocol.cost.CostCodec;
import io.stoker.protocol.proto.BatchRecord;
import io.stoker.protocol.proto.CommandRecord;
import io.stoker.protocol.proto.SimilarJobsRecord;
import io.stoker.protocol.result.NamedResultCodec;
import io.stoker.protocol.result.ResultCodec;
import io.stoker.protocol.search.SearchCodec;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Commands as bytes, both ways: one batch is one entry of the journal.
public final class CommandCodec {

    /// Most bytes in one batch. A plan for the largest gang (100,000 workers) takes about 3 MiB.
    public static final int MAX_BATCH_BYTES = 8 << 20;

    private CommandCodec() {}

    /// {@return the batch as bytes; equal batches give equal bytes}
    ///
    /// @throws IllegalArgumentException when it would exceed [#MAX_BATCH_BYTES]
    public static byte[] encode(List<Command> commands) {
        var batch = BatchRecord.newBuilder().setFormat(format(commands));
        for (int next = 0; next < commands.size(); ) {
            Command command = commands.get(next++);
            CommandRecord record = record(command);
            if (command instanceof Command.SubmitJob first) {
                SimilarJobsRecord similar = SimilarJobs.encode(first, commands, next);
                if (similar.getChangesCount() > 0) {
                    record =
                            record.toBuilder()
                                    .setSubmitJob(
                                            record.getSubmitJob().toBuilder().setSimilar(similar))
                                    .build();
                    next += similar.getChangesCount();
                }
            }
            batch.addCommands(record);
        }
        BatchRecord message = batch.build();
        if (Integer.toUnsignedLong(message.getSerializedSize()) > MAX_BATCH_BYTES) {
            throw new IllegalArgumentException(
                    "journal entry: expected at most %d bytes, found %d in %d commands"
                            .formatted(
                                    MAX_BATCH_BYTES, message.getSerializedSize(), commands.size()));
        }
        return message.toByteArray();
    }

    /// A controller stops at a format that it does not know. So one of an older level stops before
    /// a raise, after which it would decide by other rules than its peers.
    private static int format(List<Command> commands) {
        int format = Math.max(FeatureLevel.OLDEST_SERVED, RequiredFeature.levelOf(commands));
        for (Command command : commands) {
            if (command instanceof Command.RaiseFeatureLevel raise) {
                format = Math.clamp(raise.level(), format, FeatureLevel.NEWEST);
            }
        }
        return format;
    }

    /// {@return one command as bytes, without the frame of a batch}
    public static byte[] encode(Command command) {
        return record(command).toByteArray();
    }

    /// {@return the batch in these bytes}
    public static List<Command> decode(byte[] bytes) throws MalformedException {
        return decode(ByteBuffer.wrap(bytes));
    }

    /// {@return the batch in the buffer's remaining bytes}
    public static List<Command> decode(ByteBuffer bytes) throws MalformedException {
        if (bytes.remaining() > MAX_BATCH_BYTES) {
            throw new MalformedException(
                    "batch",
                    "expected at most %d bytes, found %d"
                            .formatted(MAX_BATCH_BYTES, bytes.remaining()));
        }
        BatchRecord batch;
        try {
            batch = parse(bytes);
        } catch (InvalidProtocolBufferException garbage) {
            throw new MalformedException(
                    "batch", "expected a journal entry, found " + reason(garbage), garbage);
        }
        if (batch.getFormat() < 1 || batch.getFormat() > FeatureLevel.NEWEST) {
            throw MalformedException.newer("batch.format", FeatureLevel.NEWEST, batch.getFormat());
        }
        List<Command> commands = new ArrayList<>(batch.getCommandsCount());
        JobSeries jobs = new JobSeries();
        for (CommandRecord record : batch.getCommandsList()) {
            try {
                Command command = command(record, jobs);
                commands.add(command);
                if (command instanceof Command.SubmitJob first
                        && record.getSubmitJob().hasSimilar()) {
                    SimilarJobs.decode(first, record.getSubmitJob().getSimilar(), commands);
                }
            } catch (MalformedException inner) {
                throw inner.within(
                        "commands[%d].%s".formatted(commands.size(), record.getCommandCase()));
            }
        }
        return commands;
    }

    /// Texts point into the bytes until they become strings, which saves a copy of each.
    private static BatchRecord parse(ByteBuffer bytes) throws InvalidProtocolBufferException {
        CodedInputStream in = UnsafeByteOperations.unsafeWrap(bytes).newCodedInput();
        in.enableAliasing(true);
        return BatchRecord.parser().parseFrom(in);
    }

    /// {@return the command in the bytes of [#encode(Command)]}
    public static Command decodeOne(byte[] bytes) throws MalformedException {
        try {
            return command(CommandRecord.parseFrom(bytes), new JobSeries());
        } catch (InvalidProtocolBufferException garbage) {
            throw new MalformedException(
                    "command", "expected a command, found " + reason(garbage), garbage);
        }
    }

    static String reason(InvalidProtocolBufferException garbage) {
        return "garbage (" + garbage.getMessage() + ")";
    }

    private static CommandRecord record(Command command) {
        var record = CommandRecord.newBuilder().setAt(command.at());
        switch (command) {
            case Command.SubmitJob submit -> {
                var body =
                        CommandRecord.SubmitJob.newBuilder()
                                .setSpec(WordsCodec.encode(submit.spec()));
                submit.idempotencyKey()
                        .ifPresent(key -> body.setIdempotencyKey(RecordCodec.encode(key)));
                record.setSubmitJob(body);
            }
            case WorkflowCommand c -> record.setWorkflow(WorkflowCodec.encode(c));
            case Command.SubmitWorkflow c -> record.setSubmitWorkflow(WorkflowCodec.encode(c));
            case Command.CancelJob c ->
                    record.setCancelJob(
                            CommandRecord.CancelJob.newBuilder()
                                    .setJobId(c.jobId())
                                    .setBy(c.by())
                                    .setReason(c.reason()));
            case Command.ReopenJob c -> record.setReopenJob(JobUpdateCodec.encode(c));
            case Command.AmendJob c -> record.setAmendJob(JobUpdateCodec.encode(c));
            case Command.ForceCancelJob c -> record.setForceCancelJob(JobUpdateCodec.encode(c));
            case Command.HoldJob c ->
                    record.setHoldJob(
                            CommandRecord.HoldJob.newBuilder().setJobId(c.jobId()).setBy(c.by()));
            case Command.ReleaseJob c ->
                    record.setReleaseJob(
                            CommandRecord.ReleaseJob.newBuilder()
                                    .setJobId(c.jobId())
                                    .setBy(c.by()));
            case Command.RequeueJob c -> record.setRequeueJob(JobUpdateCodec.encode(c));
            case Command.SetNodeSelector c -> record.setSetNodeSelector(JobUpdateCodec.encode(c));
            case Command.UpdateJob c -> record.setUpdateJob(JobUpdateCodec.encode(c));
            case PodCommand c -> record.setPod(JobUpdateCodec.encode(c));
            case UserCommand c -> record.setUser(UserCodec.encode(c));
            case Command.RecordUsage c -> record.setRecordUsage(KeyCodec.encode(c));
            case SecretCommand c -> record.setUser(UserCodec.encode(c));
            case ReportTrial c -> record.setReportTrial(SearchCodec.encode(c));
            case ResultCommand c -> record.setResult(ResultCodec.encode(c));
            case NamedResultCommand c -> record.setNamedResult(NamedResultCodec.encode(c));
            case Command.SetPriority c ->
                    record.setSetPriority(
                            CommandRecord.SetPriority.newBuilder()
                                    .setJobId(c.jobId())
                                    .setPriority(c.priority())
                                    .setBy(c.by()));
            case Command.ScaleJob c ->
                    record.setScaleJob(
                            CommandRecord.ScaleJob.newBuilder()
                                    .setJobId(c.jobId())
                                    .setWorkers(c.workers())
                                    .setBy(c.by()));
            case Command.SetDependencies c ->
                    record.setSetDependencies(
                            CommandRecord.SetDependencies.newBuilder()
                                    .setJobId(c.jobId())
                                    .setDependencies(RulesCodec.encode(c.dependencies()))
                                    .setBy(c.by()));
            case Command.ReviewPromises _ ->
                    record.setReviewPromises(CommandRecord.ReviewPromises.newBuilder());
            case Command.EndPause c ->
                    record.setEndPause(CommandRecord.EndPause.newBuilder().setJobId(c.jobId()));
            case Command.ExpireAttempt c ->
                    record.setExpireAttempt(
                            CommandRecord.ExpireAttempt.newBuilder()
                                    .setJobId(c.jobId())
                                    .setEpoch(c.epoch()));
            case Command.MissDeadline c ->
                    record.setMissDeadline(
                            CommandRecord.MissDeadline.newBuilder().setJobId(c.jobId()));
            case Command.CommitPlan c ->
                    record.setCommitPlan(
                            CommandRecord.CommitPlan.newBuilder()
                                    .setPlan(PlanCodec.encode(c.plan())));
            case Command.ReportWorkerStarted c ->
                    record.setReportWorkerStarted(
                            CommandRecord.ReportWorkerStarted.newBuilder()
                                    .setJobId(c.jobId())
                                    .setEpoch(c.epoch())
                                    .setRank(c.rank()));
            case Command.ReportWorkerExited c ->
                    record.setReportWorkerExited(
                            CommandRecord.ReportWorkerExited.newBuilder()
                                    .setAgoMillis(c.agoMillis())
                                    .setSteppedAt(c.steppedAt())
                                    .setWroteFiles(c.wroteFiles())
                                    .setJobId(c.jobId())
                                    .setEpoch(c.epoch())
                                    .setRank(c.rank())
                                    .setExit(RecordCodec.encode(c.exit())));
            case Command.ReportCheckpoint c ->
                    record.setReportCheckpoint(CheckpointCodec.encode(c));
            case Command.AskCheckpoint c -> record.setAskCheckpoint(CheckpointCodec.encode(c));
            case Command.GiveUpCheckpoint c ->
                    record.setGiveUpCheckpoint(
                            CommandRecord.GiveUpCheckpoint.newBuilder()
                                    .setJobId(c.jobId())
                                    .setEpoch(c.epoch()));
            case Command.EndHungAttempt c -> record.setEndHungAttempt(FailureCodec.encode(c));
            case Command.ReportStraggler c -> record.setReportStraggler(FailureCodec.encode(c));
            case Command.NodeCommand c -> NodeCommandCodec.encode(c, record);
            case ChangeJobs c ->
                    record.setChangeJobs(JobUpdateCodec.encode(c, CommandCodec::record));
            case ApplySettings c ->
                    record.setApplySettings(
                            CommandRecord.ApplySettings.newBuilder()
                                    .addAllParts(
                                            c.parts().stream().map(CommandCodec::record).toList()));
            case ChangeSettings c -> record.setChangeSettings(SettingsCodec.encode(c));
            case Command.PutQueue c ->
                    record.setPutQueue(
                            CommandRecord.PutQueue.newBuilder()
                                    .setQueue(RecordCodec.encode(c.queue()))
                                    .setBy(c.by()));
            case Command.PutPowerBudget c -> record.setPutPowerBudget(PowerCodec.encode(c));
            case Command.DeletePowerBudget c -> record.setDeletePowerBudget(PowerCodec.encode(c));
            case PriceCommand.SetRate c -> record.setSetRate(CostCodec.encode(c));
            case IssuerUserCommand c -> IssuerUserCodec.encode(c, record);
            case NodeTestCommand c -> NodeTestCodec.encode(c, record);
            case DecommissionCommand c -> DecommissionCodec.encode(c, record);
            case RecoveryCommand c -> ReplacementCodec.encode(c, record);
            case UseCommand c -> UseCodec.encode(c, record);
            case RightSizeCommand c -> RightSizeCodec.encode(c, record);
            case PoolCommand c -> record.setPool(PoolCodec.encode(c));
            case ServiceCommand c -> record.setService(ServiceCodec.encode(c));
            case Command.CreateToken c -> record.setCreateToken(AccessCodec.encode(c));
            case Command.ChangeKey c -> record.setChangeKey(AccessCodec.encode(c));
            case Command.RevokeToken c -> record.setRevokeToken(AccessCodec.encode(c));
            case Command.SetSigningKey c -> record.setSetSigningKey(AccessCodec.encode(c));
            case Command.RaiseFeatureLevel c ->
                    record.setRaiseFeatureLevel(
                            CommandRecord.RaiseFeatureLevel.newBuilder().setLevel(c.level()));
            case Command.SkipJobNumbers c ->
                    record.setSkipJobNumbers(
                            CommandRecord.SkipJobNumbers.newBuilder()
                                    .setNode(c.node())
                                    .setFirst(c.first())
                                    .setLast(c.last()));
            case Command.StartTimeline c ->
                    record.setStartTimeline(
                            CommandRecord.StartTimeline.newBuilder()
                                    .setId(c.id())
                                    .setFollows(c.follows()));
            case Command.PutSchedule c -> record.setPutSchedule(ScheduleCodec.encode(c));
            case Command.DeleteSchedule c ->
                    record.setDeleteSchedule(
                            CommandRecord.DeleteSchedule.newBuilder()
                                    .setName(c.name())
                                    .setBy(c.by()));
            case Command.RunSchedule c ->
                    record.setRunSchedule(
                            CommandRecord.RunSchedule.newBuilder()
                                    .setName(c.name())
                                    .setDueAt(c.dueAt())
                                    .setNextAt(c.nextAt()));
            case Command.CreateReservation c -> ReservationCodec.encode(c, record);
            case Command.DeleteReservation c ->
                    record.setDeleteReservation(
                            CommandRecord.DeleteReservation.newBuilder()
                                    .setName(c.name())
                                    .setBy(c.by()));
            case Command.TurnReservation c -> ReservationCodec.encode(c, record);
            case Command.DeleteQueue c ->
                    record.setDeleteQueue(
                            CommandRecord.DeleteQueue.newBuilder().setName(c.name()).setBy(c.by()));
            case Command.SetPolicy c ->
                    record.setSetPolicy(
                            CommandRecord.SetPolicy.newBuilder()
                                    .setPolicy(RecordCodec.encode(c.policy()))
                                    .setBy(c.by()));
            case Command.RemoveNotifications c ->
                    record.setRemoveNotifications(
                            CommandRecord.RemoveNotifications.newBuilder().addAllIds(c.ids()));
            case Command.FreeMemory _ ->
                    record.setFreeMemory(CommandRecord.FreeMemory.getDefaultInstance());
            case Command.StepClock c ->
                    record.setStepClock(CommandRecord.StepClock.newBuilder().setToAt(c.toAt()));
            case Command.SetGenerator c ->
                    record.setSetGenerator(
                            CommandRecord.SetGenerator.newBuilder()
                                    .setGenerator(RecordCodec.encode(c.generator()))
                                    .setBy(c.by()));
        }
        return record.build();
    }

    private static Command command(CommandRecord record, JobSeries jobs) throws MalformedException {
        try {
            return switch (record.getCommandCase()) {
                case SUBMIT_JOB,
                        SCALE_JOB,
                        SUBMIT_WORKFLOW,
                        CANCEL_JOB,
                        HOLD_JOB,
                        RELEASE_JOB,
                        REQUEUE_JOB,
                        SET_PRIORITY,
                        SET_DEPENDENCIES,
                        REVIEW_PROMISES,
                        END_PAUSE,
                        EXPIRE_ATTEMPT,
                        MISS_DEADLINE,
                        COMMIT_PLAN ->
                        jobCommand(record, jobs);
                case REPORT_WORKER_STARTED,
                        REPORT_WORKER_EXITED,
                        REGISTER_NODE,
                        SUSPECT_NODE,
                        AVOID_NODE,
                        CLEAR_SUSPICION,
                        LOSE_NODE,
                        DRAIN_NODE,
                        UNDRAIN_NODE,
                        REMOVE_NODE,
                        REPORT_FAULT,
                        CLEAR_FAULT ->
                        NodeCommandCodec.decode(record);
                case PUT_SCHEDULE, DELETE_SCHEDULE, RUN_SCHEDULE -> ScheduleCodec.command(record);
                case REPORT_CHECKPOINT ->
                        CheckpointCodec.decode(record.getAt(), record.getReportCheckpoint());
                case ASK_CHECKPOINT ->
                        CheckpointCodec.decode(record.getAt(), record.getAskCheckpoint());
                case GIVE_UP_CHECKPOINT ->
                        new Command.GiveUpCheckpoint(
                                record.getAt(),
                                record.getGiveUpCheckpoint().getJobId(),
                                record.getGiveUpCheckpoint().getEpoch());
                case END_HUNG_ATTEMPT ->
                        FailureCodec.decode(record.getAt(), record.getEndHungAttempt());
                case REPORT_STRAGGLER ->
                        FailureCodec.decode(record.getAt(), record.getReportStraggler());
                case PUT_POWER_BUDGET, DELETE_POWER_BUDGET -> PowerCodec.command(record);
                case RECORD_USAGE -> KeyCodec.decode(record.getAt(), record.getRecordUsage());
                case CREATE_TOKEN, REVOKE_TOKEN, CHANGE_KEY, SET_SIGNING_KEY ->
                        AccessCodec.command(record);
                case REPORT_FOREIGN_USE ->
                        LeaseCodec.decode(record.getAt(), record.getReportForeignUse());
                case SET_RATE -> CostCodec.decode(record.getAt(), record.getSetRate());
                case LINK_ISSUER_USER, UNLINK_ISSUER_USER -> IssuerUserCodec.decode(record);
                case REQUEST_NODE_TEST, REPORT_NODE_TEST -> NodeTestCodec.decode(record);
                case SET_TOPOLOGY -> TopologyCodec.decode(record);
                case DECOMMISSION_NODE, CANCEL_DECOMMISSION -> DecommissionCodec.decode(record);
                case RECOVER_JOB -> PlanCodec.decode(record.getAt(), record.getRecoverJob());
                case REPLACEMENT ->
                        ReplacementCodec.decode(record.getAt(), record.getReplacement());
                case SET_NODE_SELECTOR ->
                        JobUpdateCodec.decode(record.getAt(), record.getSetNodeSelector());
                case REOPEN_JOB -> JobUpdateCodec.decode(record.getAt(), record.getReopenJob());
                case AMEND_JOB -> JobUpdateCodec.decode(record.getAt(), record.getAmendJob());
                case FORCE_CANCEL_JOB ->
                        JobUpdateCodec.decode(record.getAt(), record.getForceCancelJob());
                case UPDATE_JOB -> JobUpdateCodec.decode(record.getAt(), record.getUpdateJob());
                case POD -> JobUpdateCodec.decode(record.getAt(), record.getPod());
                case USER -> UserCodec.decode(record.getAt(), record.getUser());
                case CHANGE_JOBS ->
                        JobUpdateCodec.decode(
                                record.getAt(),
                                record.getChangeJobs(),
                                parts(record.getChangeJobs().getChangesList(), jobs));
                case APPLY_SETTINGS ->
                        new ApplySettings(
                                record.getAt(),
                                parts(record.getApplySettings().getPartsList(), jobs));
                case REPORT_TRIAL -> SearchCodec.decode(record.getAt(), record.getReportTrial());
                case RESULT -> ResultCodec.decode(record.getAt(), record.getResult());
                case NAMED_RESULT ->
                        NamedResultCodec.decode(record.getAt(), record.getNamedResult());
                case WORKFLOW -> WorkflowCodec.decode(record.getAt(), record.getWorkflow());
                case RECORD_USE, MARK_IDLE, GROW_WORKER -> UseCodec.decode(record);
                case RIGHT_SIZE_JOB, RIGHT_SIZE_SERVICE -> RightSizeCodec.decode(record);
                case POOL -> PoolCodec.decode(record.getAt(), record.getPool());
                case SERVICE -> ServiceCodec.decode(record.getAt(), record.getService());
                case SET_WITNESSES -> LeaseCodec.decode(record.getAt(), record.getSetWitnesses());
                case ANNOUNCE_STOP -> LeaseCodec.decode(record.getAt(), record.getAnnounceStop());
                case LOSE_WORKERS -> LeaseCodec.decode(record.getAt(), record.getLoseWorkers());
                case RAISE_FEATURE_LEVEL ->
                        new Command.RaiseFeatureLevel(
                                record.getAt(), record.getRaiseFeatureLevel().getLevel());
                case SKIP_JOB_NUMBERS ->
                        new Command.SkipJobNumbers(
                                record.getAt(),
                                record.getSkipJobNumbers().getNode(),
                                record.getSkipJobNumbers().getFirst(),
                                record.getSkipJobNumbers().getLast());
                case START_TIMELINE ->
                        new Command.StartTimeline(
                                record.getAt(),
                                record.getStartTimeline().getId(),
                                record.getStartTimeline().getFollows());
                case CREATE_RESERVATION, DELETE_RESERVATION, TURN_RESERVATION ->
                        ReservationCodec.command(record);
                case CHANGE_SETTINGS, PUT_QUEUE, DELETE_QUEUE, SET_POLICY, SET_GENERATOR ->
                        settingCommand(record);
                case REMOVE_NOTIFICATIONS ->
                        new Command.RemoveNotifications(
                                record.getAt(), record.getRemoveNotifications().getIdsList());
                case FREE_MEMORY -> new Command.FreeMemory(record.getAt());
                case STEP_CLOCK ->
                        new Command.StepClock(record.getAt(), record.getStepClock().getToAt());
                case COMMAND_NOT_SET -> throw WordsCodec.unknown("command", "none");
            };
        } catch (IllegalArgumentException refused) {
            throw WordsCodec.refusal("value", refused);
        }
    }

    private static Command jobCommand(CommandRecord record, JobSeries jobs)
            throws MalformedException {
        long at = record.getAt();
        return switch (record.getCommandCase()) {
            case SUBMIT_JOB -> {
                var body = record.getSubmitJob();
                yield new Command.SubmitJob(
                        at,
                        jobs.next(body.getSpec()),
                        body.hasIdempotencyKey()
                                ? Optional.of(RecordCodec.decode(body.getIdempotencyKey()))
                                : Optional.empty());
            }

            case SUBMIT_WORKFLOW -> WorkflowCodec.decode(at, record.getSubmitWorkflow());
            case CANCEL_JOB -> {
                var body = record.getCancelJob();
                yield new Command.CancelJob(at, body.getJobId(), body.getBy(), body.getReason());
            }
            case HOLD_JOB ->
                    new Command.HoldJob(
                            at, record.getHoldJob().getJobId(), record.getHoldJob().getBy());
            case RELEASE_JOB ->
                    new Command.ReleaseJob(
                            at, record.getReleaseJob().getJobId(), record.getReleaseJob().getBy());
            case REQUEUE_JOB -> JobUpdateCodec.decode(at, record.getRequeueJob());
            case SET_PRIORITY -> {
                var body = record.getSetPriority();
                yield new Command.SetPriority(
                        at, body.getJobId(), body.getPriority(), body.getBy());
            }
            case SCALE_JOB -> {
                var body = record.getScaleJob();
                yield new Command.ScaleJob(at, body.getJobId(), body.getWorkers(), body.getBy());
            }
            case SET_DEPENDENCIES -> {
                var body = record.getSetDependencies();
                yield new Command.SetDependencies(
                        at,
                        body.getJobId(),
                        RulesCodec.decode(body.getDependencies()),
                        body.getBy());
            }
            case REVIEW_PROMISES -> new Command.ReviewPromises(at);
            case END_PAUSE -> new Command.EndPause(at, record.getEndPause().getJobId());
            case EXPIRE_ATTEMPT ->
                    new Command.ExpireAttempt(
                            at,
                            record.getExpireAttempt().getJobId(),
                            record.getExpireAttempt().getEpoch());
            case MISS_DEADLINE -> new Command.MissDeadline(at, record.getMissDeadline().getJobId());
            case COMMIT_PLAN ->
                    new Command.CommitPlan(at, PlanCodec.decode(record.getCommitPlan().getPlan()));
            default -> throw WordsCodec.unknown("command", record.getCommandCase());
        };
    }

    private static List<Command> parts(List<CommandRecord> records, JobSeries jobs)
            throws MalformedException {
        var parts = new ArrayList<Command>();
        for (CommandRecord part : records) {
            parts.add(command(part, jobs));
        }
        return parts;
    }

    private static Command settingCommand(CommandRecord record) throws MalformedException {
        long at = record.getAt();
        return switch (record.getCommandCase()) {
            case CHANGE_SETTINGS -> SettingsCodec.decode(at, record.getChangeSettings());
            case PUT_QUEUE -> {
                var body = record.getPutQueue();
                yield new Command.PutQueue(at, RecordCodec.decode(body.getQueue()), body.getBy());
            }
            case DELETE_QUEUE -> {
                var body = record.getDeleteQueue();
                yield new Command.DeleteQueue(at, body.getName(), body.getBy());
            }
            case SET_POLICY -> {
                var body = record.getSetPolicy();
                WordsCodec.require(body.hasPolicy(), "policy");
                yield new Command.SetPolicy(at, RecordCodec.decode(body.getPolicy()), body.getBy());
            }
            case SET_GENERATOR -> {
                var body = record.getSetGenerator();
                WordsCodec.require(body.hasGenerator(), "generator");
                yield new Command.SetGenerator(
                        at, RecordCodec.decode(body.getGenerator()), body.getBy());
            }
            default -> throw WordsCodec.unknown("command", record.getCommandCase());
        };
    }
}
