package io.stoker.agent;

import io.stoker.agent.core.WorkerKey;
import io.stoker.agent.os.DiskSpace;
import io.stoker.agent.process.WarmSpares;
import io.stoker.agent.result.InputCopies;
import io.stoker.agent.setup.SetupCache;
import io.stoker.agent.workdir.EndedFolders;
import io.stoker.agent.workdir.Retention;
import io.stoker.protocol.proto.EndedJobs;
import io.stoker.protocol.proto.FromAgent;
import io.stoker.protocol.proto.JobFolders;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Deletes the files of workers and jobs that ended, when the controller has answered: it knows
/// which jobs have ended, and its clock is a second opinion on what is old.
///
/// @param running a live view of the agent's workers
record OldFiles(
        Retention retention,
        EndedFolders folders,
        SetupCache setups,
        InputCopies inputs,
        Set<WorkerKey> running,
        Consumer<FromAgent> controller) {
    private static final Logger LOG = LoggerFactory.getLogger(OldFiles.class);

    void ask() {
        JobFolders.Builder question = JobFolders.newBuilder();
        try {
            question.addAllJobIds(folders.jobs());
            if (!folders.directories().sharesOutputs()) {
                question.setResults(JobFolders.ResultIds.newBuilder().addAllJobIds(withOutputs()));
            }
        } catch (IOException | RuntimeException unreadable) {
            // The timer drops a task that throws.
            LOG.warn("the folders of jobs could not be listed: {}", unreadable.toString());
        }
        controller.accept(FromAgent.newBuilder().setJobFolders(question).build());
    }

    /// The leader looks for the results that it expects here and that this list lacks.
    private List<Long> withOutputs() throws IOException {
        try (Stream<Path> entries = Files.list(folders.directories().outputs())) {
            return entries.map(entry -> entry.getFileName().toString().replaceFirst("\\..*", ""))
                    .filter(name -> name.matches("\\d{1,18}"))
                    .map(Long::valueOf)
                    .distinct()
                    .toList();
        }
    }

    void prune(EndedJobs ended) {
        long own = System.currentTimeMillis();
        long now = ended.getNowMillis() > 0 ? Math.min(own, ended.getNowMillis()) : own;
        attempt("inputs", () -> inputs.prune(now));
        attempt(
                "setup",
                () -> {
                    setups.prune(folders.space(), now, this::runs);
                    folders.directories().deletions().prune(now);
                    return 0;
                });
        attempt(
                "workers",
                () -> retention.prune(now, this::runs, DiskSpace.of(retention.workers())));
        attempt("jobs", () -> folders.prune(ended.getJobsList(), now, this::busy, DiskSpace::of));
    }

    private void attempt(String whose, Callable<?> pruning) {
        try {
            pruning.call();
        } catch (Exception keptForNow) {
            LOG.warn("old files of {} could not be deleted: {}", whose, keptForNow.toString());
        }
    }

    private boolean runs(String directory) {
        return WarmSpares.isName(directory)
                || running.stream().anyMatch(key -> key.directoryName().equals(directory));
    }

    /// A job that is over may have workers here that still save and end, or be requeued.
    private boolean busy(long jobId) {
        return running.stream().anyMatch(key -> key.jobId() == jobId);
    }
}
