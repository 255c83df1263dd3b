package io.stoker.agent;

import io.stoker.agent.core.WorkerKey;
import io.stoker.agent.process.WarmSpares;
import io.stoker.agent.setup.SetupCache;
import io.stoker.agent.workdir.EndedFolders;
import io.stoker.agent.workdir.Retention;
import io.stoker.protocol.proto.EndedJob;
import io.stoker.protocol.proto.EndedJobs;
import io.stoker.protocol.proto.FromAgent;
import io.stoker.protocol.proto.JobFolders;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Deletes the files of workers and jobs that ended.
///
/// @param running a live view of the agent's workers
record OldFiles(
        Retention retention,
        EndedFolders folders,
        SetupCache setups,
        Set<WorkerKey> running,
        Consumer<FromAgent> controller) {
    private static final Logger LOG = LoggerFactory.getLogger(OldFiles.class);

    void prune() {
        Set<String> inUse =
                running.stream().map(WorkerKey::directoryName).collect(Collectors.toSet());
        try {
            int deleted =
                    retention.prune(
                            System.currentTimeMillis(),
                            name -> inUse.contains(name) || WarmSpares.isName(name));
            if (deleted > 0) {
                LOG.info("deleted the files of {} workers that ended", deleted);
            }
            setups.prune(folders.space(), System.currentTimeMillis(), this::runs);
            // What may go of the rest the controller knows.
            controller.accept(
                    FromAgent.newBuilder()
                            .setJobFolders(JobFolders.newBuilder().addAllJobIds(folders.jobs()))
                            .build());
        } catch (IOException | RuntimeException keptForNow) {
            // The timer drops a task that throws.
            LOG.warn("old files of workers could not be deleted: {}", keptForNow.toString());
        }
    }

    private boolean runs(String directory) {
        return WarmSpares.isName(directory)
                || running.stream().anyMatch(key -> key.directoryName().equals(directory));
    }

    /// A job that is over may have workers here that still save and end.
    void prune(EndedJobs ended) {
        Set<Long> busy = running.stream().map(WorkerKey::jobId).collect(Collectors.toSet());
        List<EndedJob> over =
                ended.getJobsList().stream().filter(job -> !busy.contains(job.getJobId())).toList();
        try {
            int deleted = folders.prune(over, System.currentTimeMillis());
            if (deleted > 0) {
                LOG.info("deleted the outputs and checkpoints of {} jobs that ended", deleted);
            }
        } catch (IOException | RuntimeException keptForNow) {
            LOG.warn("old files of jobs could not be deleted: {}", keptForNow.toString());
        }
    }
}
