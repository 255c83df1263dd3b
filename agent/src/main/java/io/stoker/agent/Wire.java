package io.stoker.agent;

import io.stoker.agent.core.AgentAction.Message;
import io.stoker.agent.core.AgentInput;
import io.stoker.agent.core.WorkerKey;
import io.stoker.agent.gpu.GpuReading;
import io.stoker.agent.loop.Stalls;
import io.stoker.agent.notify.ProgressBoard;
import io.stoker.agent.notify.Said;
import io.stoker.agent.probe.ReplicaProbes;
import io.stoker.agent.process.ProcessWorkers;
import io.stoker.agent.process.SilenceWatch;
import io.stoker.agent.process.UseMeter;
import io.stoker.agent.sandbox.ApiToken;
import io.stoker.model.Cause;
import io.stoker.model.JobSpec;
import io.stoker.model.access.JobAccounts;
import io.stoker.model.access.UserId;
import io.stoker.model.health.FaultKind;
import io.stoker.model.identity.Timeline.Fork;
import io.stoker.model.level.FeatureLevel;
import io.stoker.model.measure.MeasuredUse;
import io.stoker.model.node.NodeSpec;
import io.stoker.model.worker.Membership;
import io.stoker.model.worker.Order;
import io.stoker.model.worker.ResultStart;
import io.stoker.protocol.CheckpointCodec;
import io.stoker.protocol.MalformedException;
import io.stoker.protocol.UseCodec;
import io.stoker.protocol.WitnessContact;
import io.stoker.protocol.WordsCodec;
import io.stoker.protocol.WorkerWaitCodec;
import io.stoker.protocol.health.FindingCodec;
import io.stoker.protocol.health.NodeCheckCodec;
import io.stoker.protocol.health.TelemetryCodec;
import io.stoker.protocol.proto.AskToSave;
import io.stoker.protocol.proto.AssignWitnesses;
import io.stoker.protocol.proto.CheckpointSeen;
import io.stoker.protocol.proto.FaultSeen;
import io.stoker.protocol.proto.FileVerdict;
import io.stoker.protocol.proto.FromAgent;
import io.stoker.protocol.proto.GangMembership;
import io.stoker.protocol.proto.GpuTelemetry;
import io.stoker.protocol.proto.Heartbeat;
import io.stoker.protocol.proto.PlannedStop;
import io.stoker.protocol.proto.QueryWitness;
import io.stoker.protocol.proto.Recovery;
import io.stoker.protocol.proto.Register;
import io.stoker.protocol.proto.ReplicaProbe;
import io.stoker.protocol.proto.RunningWorker;
import io.stoker.protocol.proto.StartWorker;
import io.stoker.protocol.proto.StopStrays;
import io.stoker.protocol.proto.StopWorker;
import io.stoker.protocol.proto.TellGang;
import io.stoker.protocol.proto.ToAgent;
import io.stoker.protocol.proto.WorkerExited;
import io.stoker.protocol.proto.WorkerProgress;
import io.stoker.protocol.proto.WorkerSilence;
import io.stoker.protocol.proto.WorkerStarted;
import io.stoker.protocol.proto.WorkerUse;
import io.stoker.protocol.search.SearchCodec;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;

/// Between the agent's words and the stream's.
final class Wire {

    /// Who speaks.
    ///
    /// @param incarnation changes when the agent lost its memory of its workers
    record Speaker(
            Supplier<NodeSpec> node,
            String incarnation,
            String version,
            boolean pullsImages,
            String onlyAccount) {}

    /// What rides along with a heartbeat.
    record Readings(List<GpuReading> gpus, Host.Usage host) {}

    private Wire() {}

    /// @param progress where the newest values of workers wait for a heartbeat
    /// @param processes workers, of which heartbeats tell what they use and whether they are silent
    static FromAgent encode(
            Message message,
            Speaker speaker,
            Vitals vitals,
            ProgressBoard progress,
            ProcessWorkers processes,
            Stalls stalls) {
        FromAgent.Builder out = FromAgent.newBuilder();
        switch (message) {
            case Message.Hello hello -> {
                progress.repeat();
                vitals.repeat();
                vitals.use().repeat();
                vitals.changed().repeat();
                out.setRegister(register(hello, speaker));
            }
            case Message.Heartbeat heartbeat ->
                    out.setHeartbeat(
                            heartbeat(heartbeat, vitals, progress, stalls)
                                    .addAllSilent(
                                            processes.silent().stream().map(Wire::encode).toList())
                                    .addAllReplicas(
                                            processes.probed().stream().map(Wire::encode).toList())
                                    .addAllUse(
                                            processes.use().stream().map(Wire::encode).toList()));
            case Message.Checkpoint one ->
                    out.setCheckpoint(
                            CheckpointSeen.newBuilder()
                                    .setJobId(one.key().jobId())
                                    .setEpoch(one.key().epoch())
                                    .setRank(one.key().rank())
                                    .setReport(CheckpointCodec.encode(one.checkpoint()))
                                    .setNumber(one.report()));
            case Message.Started started ->
                    out.setStarted(
                            WorkerStarted.newBuilder()
                                    .setJobId(started.key().jobId())
                                    .setEpoch(started.key().epoch())
                                    .setRank(started.key().rank())
                                    .setPid(started.pid())
                                    .setReport(started.report()));
            case Message.Exited exited ->
                    out.setExited(
                            withTrial(
                                            measured(
                                                    vitals.use().meters().finalTotal(exited.key())),
                                            progress,
                                            exited)
                                    .setJobId(exited.key().jobId())
                                    .setEpoch(exited.key().epoch())
                                    .setRank(exited.key().rank())
                                    .setCode(exited.exit().code())
                                    .setRefused(exited.exit().refused())
                                    .setWroteNothing(processes.wroteNothing(exited.key()))
                                    .setMemoryKill(exited.exit().memoryKill())
                                    .setCause(exited.exit().cause().name())
                                    .setMessage(exited.exit().message())
                                    .setAgoMillis(
                                            exited.exit().refused()
                                                    ? 0
                                                    : processes.exitTime(exited.key()).agoMillis())
                                    .setReport(exited.report()));
            case Message.GpuFault fault ->
                    out.setFault(
                            FaultSeen.newBuilder()
                                    .setKind(FaultKind.GPU_ERROR.name())
                                    .setGpu(fault.gpu())
                                    .setSource(fault.source().code())
                                    .setMessage(fault.message())
                                    .setReport(fault.report()));
            case Message.AcceptWitnesses m ->
                    out.getAcceptWitnessesBuilder()
                            .setReplaces(m.replaces())
                            .setContact(m.contact())
                            .addAllWitnesses(m.witnesses());
            case Message.WitnessAnswer m ->
                    out.getWitnessAnswerBuilder()
                            .setSubject(m.subject())
                            .setAskedAt(m.askedAt())
                            .setLeftMillis(m.leftMillis());
            case Message.PlannedStop() -> out.setPlannedStop(PlannedStop.getDefaultInstance());
        }
        return out.build();
    }

    static FromAgent joined(WorkerKey key) {
        return FromAgent.newBuilder().setJoined(encode(key)).build();
    }

    private static Register register(Message.Hello hello, Speaker speaker) {
        Register.Builder register =
                Register.newBuilder()
                        .setNode(WordsCodec.encode(speaker.node().get()))
                        .setIncarnation(speaker.incarnation())
                        .setNumber(hello.number())
                        .setClockMillis(System.currentTimeMillis())
                        .setPullsImages(speaker.pullsImages())
                        .setOnlyAccount(speaker.onlyAccount())
                        .setAgentVersion(speaker.version());
        hello.workers().forEach(key -> register.addRunning(encode(key)));
        hello.ended().forEach(key -> register.addEnded(encode(key)));
        return register.setFeatureLevel(FeatureLevel.NEWEST).build();
    }

    private static RunningWorker.Builder encode(WorkerKey key) {
        return RunningWorker.newBuilder()
                .setJobId(key.jobId())
                .setEpoch(key.epoch())
                .setRank(key.rank());
    }

    private static WorkerSilence encode(SilenceWatch.Silence one) {
        return WorkerSilence.newBuilder()
                .setJobId(one.key().jobId())
                .setEpoch(one.key().epoch())
                .setRank(one.key().rank())
                .setSilentMillis(one.silentMillis())
                .addAllRanks(one.ranks())
                .build();
    }

    private static ReplicaProbe encode(ReplicaProbes.Result one) {
        return ReplicaProbe.newBuilder()
                .setJobId(one.key().jobId())
                .setEpoch(one.key().epoch())
                .setPort(one.port())
                .setReady(one.ready())
                .setDead(one.dead())
                .setTimedOut(one.timedOut())
                .setMessage(one.message())
                .build();
    }

    private static WorkerUse encode(UseMeter.Use one) {
        return WorkerUse.newBuilder()
                .setJobId(one.key().jobId())
                .setEpoch(one.key().epoch())
                .setRank(one.key().rank())
                .setCpuMillis(one.cpuMillis())
                .setMemoryBytes(one.memoryBytes())
                .setCanGrow(true)
                .build();
    }

    /// The last value goes with the exit, which the next heartbeat would not overtake.
    private static WorkerExited.Builder withTrial(
            WorkerExited.Builder out, ProgressBoard progress, Message.Exited exited) {
        progress.trial(exited.key(), exited.exit().cause() == Cause.SUCCESS)
                .map(SearchCodec::encode)
                .ifPresent(out::setTrial);
        return out;
    }

    private static WorkerProgress encode(ProgressBoard.Newest newest, ProgressBoard progress) {
        WorkerProgress.Builder out =
                WorkerProgress.newBuilder()
                        .setJobId(newest.key().jobId())
                        .setEpoch(newest.key().epoch())
                        .setRank(newest.key().rank())
                        .setStep(newest.step())
                        .setOf(newest.of());
        progress.trial(newest.key(), false).map(SearchCodec::encode).ifPresent(out::setTrial);
        for (Said.Scalar scalar : newest.scalars()) {
            out.addScalars(
                    WorkerProgress.Scalar.newBuilder()
                            .setName(scalar.name())
                            .setValue(scalar.value())
                            .setStep(scalar.step()));
        }
        return out.build();
    }

    private static Heartbeat.Builder heartbeat(
            Message.Heartbeat heartbeat, Vitals vitals, ProgressBoard progress, Stalls stalls) {
        Readings readings = vitals.last();
        Heartbeat.Builder out =
                Heartbeat.newBuilder()
                        .setSequence(heartbeat.sequence())
                        .setSlow(WorkerWaitCodec.encode(heartbeat.waits()))
                        .setPauseMillis(stalls.pauseMillis())
                        .setDiskStallMillis(stalls.diskMillis())
                        .setDiskFreeBytes(vitals.disk().freeBytes())
                        .setDiskTotalBytes(vitals.disk().totalBytes())
                        .putAllDeletedEarlyAt(vitals.deletedEarlyAt())
                        .setCpuUtilizationRatio(readings.host().cpuRatio())
                        .setMemoryUsedBytes(readings.host().memoryUsedBytes());
        vitals.use().describe(out);
        progress.take().forEach(one -> out.addProgress(encode(one, progress)));
        progress.joined().forEach(key -> out.addJoined(encode(key)));
        out.addAllGpus(
                vitals.changed().toSend(readings.gpus().stream().map(Wire::encode).toList()));
        vitals.news(heartbeat.waits(), stalls)
                .ifPresent(health ->
                        out.setHealth(FindingCodec.encode(health.findings()))
                                .setVerdict(NodeCheckCodec.encode(health.check())));
        return out;
    }

    private static GpuTelemetry encode(GpuReading gpu) {
        return TelemetryCodec.markUnknown(
                GpuTelemetry.newBuilder()
                        .setIndex(gpu.index())
                        .setUtilizationRatio(gpu.utilizationRatio())
                        .setMemoryUsedBytes(gpu.memoryUsedBytes())
                        .setTemperatureCelsius(gpu.temperatureCelsius())
                        .setPowerWatts(gpu.powerWatts())
                        .setEnergyMillijoules(gpu.energyMillijoules())
                        .setXid(gpu.xid())
                        .setEccUncorrected(gpu.eccUncorrected())
                        .setAvailable(gpu.available()));
    }

    /// {@return what the message means to the core; empty for one the shell answers by itself}
    static Optional<AgentInput> decode(ToAgent message) throws MalformedException {
        return word(message).map(word -> new AgentInput.Heard(message.getTerm(), word));
    }

    static Optional<JobAccounts> accounts(ToAgent message) {
        return message.hasRegistered()
                ? Optional.of(
                        new JobAccounts(
                                message.getRegistered().getJobUser(),
                                message.getRegistered().getOwner()))
                : Optional.empty();
    }

    static Optional<UserId> userId(ToAgent message) {
        StartWorker start = message.hasWarmSpare() ? message.getWarmSpare() : message.getStart();
        return start.getUserId() == 0
                ? Optional.empty()
                : Optional.of(new UserId(start.getSpec().getUser(), start.getUserId()));
    }

    private static Optional<AgentInput> word(ToAgent message) throws MalformedException {
        return switch (message.getMessageCase()) {
            case REGISTERED ->
                    Optional.of(
                            new AgentInput.Registered(
                                    message.getRegistered().getNodeId(),
                                    message.getRegistered().getLeaseMillis(),
                                    message.getRegistered().getHeartbeatMillis(),
                                    message.getRegistered().getCluster(),
                                    message.getRegistered().getControllersList(),
                                    message.getRegistered().getFeatureLevel(),
                                    files(message.getRegistered().getFiles())));
            case HEARTBEAT_SEEN ->
                    Optional.of(
                            new AgentInput.HeartbeatSeen(
                                    message.getHeartbeatSeen().getSequence(),
                                    message.getHeartbeatSeen().getControllersList()));
            case REPORT_SEEN ->
                    Optional.of(new AgentInput.ReportSeen(message.getReportSeen().getReport()));
            case REFUSED ->
                    Optional.of(
                            new AgentInput.Refused(
                                    message.getRefused().getCode(),
                                    message.getRefused().getMessage(),
                                    message.getRefused().getLeader()));
            case START -> Optional.of(start(order(message.getStart())));
            case ASSIGN_WITNESSES -> Optional.of(assigned(message.getAssignWitnesses()));
            case QUERY_WITNESS -> Optional.of(queried(message.getQueryWitness()));
            case PLANNED_STOP_SEEN -> Optional.of(new AgentInput.PlannedStopSeen());
            case STOP_STRAYS -> Optional.of(strays(message.getStopStrays()));
            case STOP -> Optional.of(stop(message.getStop()));
            case ASK_TO_SAVE -> Optional.of(saving(message.getAskToSave()));
            case SET_STOP_TIME -> {
                var m = message.getSetStopTime();
                yield Optional.of(
                        new AgentInput.StopTimeChanged(
                                new WorkerKey(m.getJobId(), m.getEpoch(), m.getRank()),
                                m.getLeftMillis(),
                                m.getDeadline() ? Cause.DEADLINE : Cause.TIMEOUT));
            }
            case TELL_GANG -> Optional.of(gangChanged(message.getTellGang()));
            case READ_LOG,
                    READ_LINES,
                    GANG_WORD,
                    OPEN_TUNNEL,
                    PULL_IMAGE,
                    WARM_SPARE,
                    END_SPARE,
                    SLURM_ANSWER,
                    COPY_CHECKPOINT,
                    ENDED_JOBS,
                    JOBS_OVER,
                    REVOCATIONS,
                    ACCESS,
                    HEARTBEATS_SEEN,
                    MESSAGE_NOT_SET ->
                    Optional.empty();
        };
    }

    private static AgentInput.Files files(FileVerdict verdict) {
        return new AgentInput.Files(
                verdict.getNewTimeline(),
                verdict.getDiverged(),
                fork(verdict),
                verdict.getLineage());
    }

    /// A controller before feature level 8 sends no verdict.
    static Fork fork(FileVerdict verdict) {
        return verdict.getFirstJobId() == 0
                ? Fork.NONE
                : new Fork(verdict.getFirstJobId(), verdict.getFirstEpoch());
    }

    private static AgentInput start(Order.StartWorker order) {
        long deadlineAt = order.spec().time().deadlineAt();
        return new AgentInput.StartOrdered(
                order, deadlineAt == 0 ? Long.MAX_VALUE : deadlineAt - System.currentTimeMillis());
    }

    private static AgentInput assigned(AssignWitnesses m) {
        return new AgentInput.WitnessesAssigned(
                new Order.AssignWitnesses(
                        0,
                        m.getVersion(),
                        m.getContact(),
                        WitnessContact.decode(m.getCurrentList()),
                        WitnessContact.decode(m.getProposedList())));
    }

    private static AgentInput queried(QueryWitness m) {
        return new AgentInput.WitnessQueried(
                new Order.QueryWitness(0, m.getSubject(), m.getAskedAt(), m.getRevoke()));
    }

    private static AgentInput strays(StopStrays m) {
        return new AgentInput.StopStrays(
                m.getCluster(),
                m.getWorkersList().stream()
                        .map(one -> new WorkerKey(one.getJobId(), one.getEpoch(), one.getRank()))
                        .toList(),
                m.getNewTimeline());
    }

    static Order.StartWorker order(StartWorker start) throws MalformedException {
        var allocation = WordsCodec.decode(start.getAllocation());
        return new Order.StartWorker(
                allocation.nodeId(),
                start.getJobId(),
                start.getAttempt(),
                start.getEpoch(),
                allocation,
                withToken(WordsCodec.decode(start.getSpec()), start.getApiToken()),
                new Order.Gang(
                        start.getGangNodesList(),
                        start.getMasterAddress(),
                        start.getMasterPort(),
                        start.getGangRanksList(),
                        membership(start.getMembership())),
                start.hasRecovery() ? recovery(start.getRecovery()) : Order.Recovery.NONE);
    }

    /// Puts the token among the job's variables; [ApiToken] moves it into a file before the start.
    private static JobSpec withToken(JobSpec spec, String token) {
        if (token.isEmpty()) {
            return spec;
        }
        var variables = new TreeMap<>(spec.environment());
        variables.put(ApiToken.VARIABLE, token);
        return spec.toBuilder().environment(variables).build();
    }

    private static Order.Recovery recovery(Recovery recovery) {
        return new Order.Recovery(
                recovery.getPath(),
                recovery.getNode(),
                recovery.getStep(),
                Math.max(0, recovery.getSaveMillis()),
                Math.max(0, recovery.getFailureMillis()),
                recovery.getSubmittedAt(),
                recovery.getDiscardedEpoch(),
                new ResultStart(
                        Math.max(1, recovery.getRun()),
                        recovery.getHasEarlierFiles(),
                        recovery.getEmptyInputsList()));
    }

    private static AgentInput saving(AskToSave ask) throws MalformedException {
        return new AgentInput.SaveOrdered(
                new WorkerKey(ask.getJobId(), ask.getEpoch(), ask.getRank()),
                CheckpointCodec.decode(ask.getWhy()),
                Math.max(0, ask.getLeftMillis()));
    }

    private static AgentInput gangChanged(TellGang tell) {
        return new AgentInput.GangChanged(
                new WorkerKey(tell.getJobId(), tell.getEpoch(), tell.getRank()),
                new Order.Gang(
                        tell.getGangNodesList(),
                        tell.getMasterAddress(),
                        tell.getMasterPort(),
                        tell.getGangRanksList(),
                        membership(tell.getMembership())));
    }

    private static AgentInput stop(StopWorker stop) throws MalformedException {
        return new AgentInput.StopOrdered(
                new WorkerKey(stop.getJobId(), stop.getEpoch(), stop.getRank()),
                WordsCodec.cause(stop.getCause()),
                Math.max(0, stop.getGraceMillis()));
    }

    private static Membership membership(GangMembership m) {
        return new Membership(
                m.getGeneration(),
                m.getWidth(),
                m.getMinWorkers(),
                m.getGroup(),
                m.getFinishing(),
                m.getPeersList().stream()
                        .map(one ->
                                new Membership.Peer(
                                        one.getMember(),
                                        one.getRank(),
                                        one.getAddress(),
                                        one.getPort(),
                                        one.getReplaces()))
                        .toList(),
                m.getAddressesList().stream()
                        .map(one ->
                                new Membership.Address(
                                        one.getRole(),
                                        one.getName(),
                                        one.getRank(),
                                        one.getHost(),
                                        one.getPort()))
                        .toList());
    }

    private static WorkerExited.Builder measured(MeasuredUse total) {
        var exited = WorkerExited.newBuilder();
        return total.isEmpty() ? exited : exited.setMeasured(UseCodec.encode(total));
    }
}
