package io.stoker.server.agents;

import io.stoker.model.ArrayTask;
import io.stoker.model.Cause;
import io.stoker.model.command.ReportTrial;
import io.stoker.model.image.JobImage;
import io.stoker.model.search.SearchRules;
import io.stoker.model.search.TrialReport;
import io.stoker.protocol.proto.WorkerExited;
import io.stoker.protocol.proto.WorkerProgress;
import io.stoker.protocol.search.SearchCodec;
import io.stoker.server.shell.LiveShell;
import io.stoker.server.view.JobProgress;
import io.stoker.server.view.Views;
import java.util.Optional;

/// Puts into the journal what a node says of a search's trials, if the state does not have it yet.
final class TrialReports {

    private TrialReports() {}

    static void heard(LiveShell shell, int nodeId, WorkerProgress m) {
        if (m.hasTrial() && m.getTrial().getRungsCount() > 0) {
            propose(shell, nodeId, m.getJobId(), m.getEpoch(), SearchCodec.decode(m.getTrial()));
        }
    }

    /// Must come before the exit's own command, which may end the sweep.
    static void exited(LiveShell shell, int nodeId, WorkerExited m) {
        Optional<SearchRules> search =
                shell.views().job(m.getJobId()).flatMap(job -> job.spec().search());
        if (!SearchRules.compares(search)) {
            return;
        }
        TrialReport report = SearchCodec.decode(m.getTrial());
        // An agent that has restarted has forgotten what its predecessor sent.
        if (report.last().isEmpty()
                && m.getCause().equals(Cause.SUCCESS.name())
                && shell.views().progress(m.getJobId()).get(m.getRank())
                        instanceof JobProgress.Worker worker
                && worker.scalars().get(search.orElseThrow().metric()) instanceof Double value) {
            report = report.plus(TrialReport.ofLast(value));
        }
        propose(shell, nodeId, m.getJobId(), m.getEpoch(), report);
    }

    private static void propose(
            LiveShell shell, int nodeId, long jobId, long epoch, TrialReport report) {
        Views views = shell.views();
        boolean isNew =
                views.job(jobId)
                        .filter(job -> runsOn(job, epoch, nodeId))
                        .flatMap(job -> job.spec().task())
                        .flatMap(task -> views.job(task.arrayId()))
                        .flatMap(array ->
                                array.tasks()
                                        .map(tasks ->
                                                tasks.search()
                                                        .reportOf(
                                                                ArrayTask.placeOf(
                                                                        array.id(), jobId))))
                        .filter(known -> !known.plus(report).equals(known))
                        .isPresent();
        if (isNew) {
            new ShellController(shell)
                    .propose(at -> new ReportTrial(at, jobId, epoch, report), (_, _) -> {});
        }
    }

    private static boolean runsOn(JobImage job, long epoch, int nodeId) {
        return job.liveAttempt().filter(live -> live.epoch() == epoch).stream()
                .flatMap(live -> live.workers().stream())
                .anyMatch(worker -> worker.allocation().nodeId() == nodeId);
    }
}
