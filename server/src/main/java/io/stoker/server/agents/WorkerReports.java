package io.stoker.server.agents;

import io.stoker.control.replica.AgentProtocol;
import io.stoker.model.WorkerExit;
import io.stoker.model.checkpoint.CheckpointReport;
import io.stoker.model.command.Command;
import io.stoker.model.command.ResultCommand;
import io.stoker.model.feature.JobInputs;
import io.stoker.model.image.AttemptImage;
import io.stoker.model.image.JobImage;
import io.stoker.model.image.NodeImage;
import io.stoker.model.level.ClusterFeature;
import io.stoker.model.measure.WorkerTotal;
import io.stoker.model.result.JobResult;
import io.stoker.model.result.Place;
import io.stoker.protocol.CheckpointCodec;
import io.stoker.protocol.MalformedException;
import io.stoker.protocol.UseCodec;
import io.stoker.protocol.WordsCodec;
import io.stoker.protocol.proto.CheckpointSeen;
import io.stoker.protocol.proto.RunningWorker;
import io.stoker.protocol.proto.WorkerExited;
import io.stoker.protocol.proto.WorkerStarted;
import io.stoker.server.result.ResultViews;
import io.stoker.server.shell.LiveShell;
import io.stoker.server.trust.Peer;
import io.stoker.server.view.JobProgress;
import io.stoker.server.view.Views;
import io.stoker.trust.Holder;
import java.util.List;
import java.util.Optional;

/// Turns an agent's reports on its workers into commands.
///
/// @param peer the agent's certificate; empty without TLS
record WorkerReports(LiveShell shell, AgentProtocol protocol, Optional<Peer> peer) {

    /// {@return whether a worker is that of another node than the agent's certificate names, as far
    /// as is known here. Of such workers it has nothing to say: else one stolen certificate could
    /// end every job}
    private boolean elsewhere(long jobId, long epoch, int rank) {
        if (peer.isEmpty()) {
            return false;
        }
        Optional<Holder> owner =
                shell.views().job(jobId).stream()
                        .flatMap(job -> job.attempts().stream())
                        .filter(attempt -> attempt.epoch() == epoch)
                        .flatMap(attempt -> attempt.workers().stream().skip(Math.max(0, rank)))
                        .findFirst()
                        .flatMap(worker -> shell.views().node(worker.allocation().nodeId()))
                        .map(node -> node.spec().name())
                        .filter(name -> !AgentSession.isFor(peer.get(), name))
                        .map(Holder::node);
        owner.ifPresent(peer.get()::refuseToBe);
        return owner.isPresent();
    }

    void checkpoint(CheckpointSeen m) throws MalformedException {
        if (elsewhere(m.getJobId(), m.getEpoch(), m.getRank())) {
            return;
        }
        CheckpointReport report = CheckpointCodec.decode(m.getReport());
        protocol.report(
                m.getNumber(),
                at ->
                        new Command.ReportCheckpoint(
                                at,
                                m.getJobId(),
                                m.getEpoch(),
                                m.getRank(),
                                m.getNumber(),
                                report));
    }

    void started(WorkerStarted m) {
        if (elsewhere(m.getJobId(), m.getEpoch(), m.getRank())) {
            return;
        }
        protocol.report(
                m.getReport(),
                at -> new Command.ReportWorkerStarted(at, m.getJobId(), m.getEpoch(), m.getRank()));
    }

    /// The agent repeats it, so one that the record has already costs no command.
    void wroteFiles(RunningWorker m) {
        Views views = shell.views();
        Optional<AttemptImage> attempt =
                views.job(m.getJobId())
                        .flatMap(JobImage::liveAttempt)
                        .filter(live -> live.epoch() == m.getEpoch());
        Optional<NodeImage> node = views.node(protocol.nodeId());
        if (attempt.isEmpty()
                || node.isEmpty()
                || !views.has(ClusterFeature.SEALED_RESULTS)
                || elsewhere(m.getJobId(), m.getEpoch(), m.getRank())) {
            return;
        }
        Place disk = Place.of(node.get().id(), node.get().spec());
        int rank = attempt.get().roster().rankOf(m.getRank());
        boolean known =
                new ResultViews(views)
                        .record(m.getJobId()).stream()
                                .flatMap(JobResult::parts)
                                .anyMatch(part ->
                                        part.id().attempt() == attempt.get().number()
                                                && part.isOriginalAt(disk)
                                                && (!disk.isNodeDisk()
                                                        || part.ranks().contains(rank)));
        if (!known) {
            new ShellController(shell)
                    .propose(
                            at ->
                                    new ResultCommand.ReportFiles(
                                            at, m.getJobId(), m.getEpoch(), m.getRank(), List.of()),
                            (_, _) -> {});
        }
    }

    void exited(WorkerExited m) throws MalformedException {
        if (elsewhere(m.getJobId(), m.getEpoch(), m.getRank())) {
            return;
        }
        if (m.hasMeasured()) {
            // Before the exit, which may close the job's record.
            NodeUse.book(
                    shell,
                    protocol.nodeId(),
                    List.of(
                            new WorkerTotal(
                                    m.getJobId(),
                                    m.getEpoch(),
                                    m.getRank(),
                                    UseCodec.decode(m.getMeasured()))));
        }
        TrialReports.exited(shell, protocol.nodeId(), m);
        var exit =
                new WorkerExit(
                        m.getCode(),
                        WordsCodec.cause(m.getCause()),
                        NodeLimits.brief(m.getMessage()),
                        m.getRefused(),
                        m.getMemoryKill());
        long ago = AgentProtocol.exitAgoMillis(m.getAgoMillis());
        long steppedAt = steppedAt(m.getJobId(), m.getEpoch());
        boolean wrote =
                !m.getWroteNothing()
                        && !m.getRefused()
                        && shell.views().has(ClusterFeature.SEALED_RESULTS)
                        && shell.views()
                                .job(m.getJobId())
                                .filter(job -> JobInputs.hasOutputs(job.spec()))
                                .isPresent();
        protocol.report(
                m.getReport(),
                at ->
                        new Command.ReportWorkerExited(
                                at,
                                m.getJobId(),
                                m.getEpoch(),
                                m.getRank(),
                                exit,
                                ago,
                                steppedAt,
                                wrote));
    }

    private long steppedAt(long jobId, long epoch) {
        // Only for jobs that need it, because it reads all ranks.
        boolean wasAsked =
                shell.views().job(jobId).stream()
                        .flatMap(job -> job.checkpoints().heard().stream())
                        .anyMatch(one -> one.why().interrupts());
        if (!wasAsked || !shell.views().has(ClusterFeature.INTERRUPTED_EXITS)) {
            return 0;
        }
        return shell.views().progress(jobId).values().stream()
                .filter(one -> one.epoch() == epoch)
                .mapToLong(JobProgress.Worker::steppedAt)
                .max()
                .orElse(0);
    }
}
