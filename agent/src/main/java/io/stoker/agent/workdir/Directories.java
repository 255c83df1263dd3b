package io.stoker.agent.workdir;

import io.stoker.agent.account.UserFiles;
import io.stoker.agent.cleanup.Deletions;
import io.stoker.agent.core.WorkerKey;
import io.stoker.agent.notify.Places;
import io.stoker.model.result.JobResult;
import io.stoker.model.worker.Order;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;

/// Where the files of a node's workers are.
///
/// @param workers one directory for each worker
/// @param checkpoints one directory for each job
/// @param outputs one directory for each job, which jobs after it find
/// @param tools programs that workers may call
/// @param maxKeepMillis the longest `keepOutputs` that holds here, 0 for any
public record Directories(
        Path workers, Path checkpoints, Path outputs, Path tools, long maxKeepMillis) {

    /// {@return the directories of an agent, with what earlier agents left open closed}
    ///
    /// @param otherAccounts whether workers may run as other accounts than the agent's
    public static Directories below(Path dataDirectory, OutputSpace space, boolean otherAccounts)
            throws IOException {
        Directories all = below(dataDirectory, space.folder());
        for (Path own : List.of(all.workers, all.checkpoints, dataDirectory.resolve("outputs"))) {
            if (Files.isDirectory(own)) {
                // Workers of other accounts pass through to their own folders.
                String mode = otherAccounts ? "rwxr-xr-x" : "rwx------";
                Files.setPosixFilePermissions(own, PosixFilePermissions.fromString(mode));
            }
        }
        return new Directories(
                all.workers, all.checkpoints, all.outputs, all.tools, space.maxKeepMillis());
    }

    /// Makes a job's folder. In the agent's directory it is closed to other accounts. Elsewhere
    /// people read it directly, so the folder that they named decides who can.
    public Path create(Path folder) throws IOException {
        if (!folder.startsWith(workers.resolveSibling(""))) {
            return Files.createDirectories(folder);
        }
        Files.createDirectories(folder.resolve("..").normalize());
        return Files.createDirectories(
                folder,
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    }

    public Deletions deletions() {
        return new Deletions(workers);
    }

    /// {@return for how long a job's `keepOutputs` holds here}
    public long keepMillis(long askedMillis) {
        return maxKeepMillis > 0 ? Math.min(askedMillis, maxKeepMillis) : askedMillis;
    }

    /// {@return the directories of an agent, made where they are missing}
    ///
    /// @param outputs where jobs leave their outputs, empty for the agent's own directory
    public static Directories below(Path dataDirectory, String outputs) throws IOException {
        Directories all =
                new Directories(
                        dataDirectory.resolve("workers"),
                        dataDirectory.resolve("checkpoints"),
                        outputs.isEmpty()
                                ? dataDirectory.resolve("outputs")
                                : Path.of(outputs).toAbsolutePath(),
                        dataDirectory.resolve("bin"),
                        0);
        Files.createDirectories(all.workers());
        Files.createDirectories(all.checkpoints());
        Files.createDirectories(all.outputs());
        Files.createDirectories(all.tools());
        Notifier.install(all.tools());
        PythonPackage.install(all.tools());
        return all;
    }

    /// {@return where a worker leaves its outputs} A task of an array has a place of its own in
    /// that of the array.
    public Path outputs(Order.StartWorker order) {
        String first = JobResult.empty(order.jobId(), order.spec(), 0).folder();
        return outputs.resolve(JobResult.folder(first, order.recovery().result().run()));
    }

    /// {@return whether `nodeOutputs` names the folder of the outputs}
    public boolean sharesOutputs() {
        return !outputs.equals(workers.resolveSibling("outputs"));
    }

    /// {@return where a job left its outputs}
    public Path outputs(long jobId) {
        return outputs.resolve(Long.toString(jobId));
    }

    /// {@return where a worker speaks and may save, alive or not; empty for one that never had a
    /// directory here}
    public Optional<Places> places(WorkerKey key) {
        WorkerDirectory directory = WorkerDirectory.of(workers, key);
        try {
            UserFiles files = directory.files();
            return directory.spec().map(spec -> places(key, directory, spec, files));
        } catch (IOException damaged) {
            return Optional.empty();
        }
    }

    private Places places(
            WorkerKey key, WorkerDirectory directory, WorkerDirectory.Spec spec, UserFiles files) {
        Path start = directory.work().resolve(spec.workingDirectory());
        Path saves = checkpoints(key.jobId(), spec.checkpoints());
        return new Places(
                directory.notifications(),
                directory.progress(),
                start,
                saves,
                real ->
                        holds(saves, real)
                                || holds(directory.path(), real)
                                || mayWrite(directory, start, real),
                directory.startedAt(),
                directory::explain,
                directory.log(),
                spec.progressPattern(),
                spec.searchMetric(),
                files,
                directory.replaceableRank());
    }

    private static boolean holds(Path folder, Path real) {
        try {
            return real.startsWith(folder.toRealPath());
        } catch (IOException notThere) {
            return false;
        }
    }

    /// A job names any folder to start in. One that runs as another user than this agent may write
    /// to that user's alone. Links are followed once: the job may turn them between two looks.
    private static boolean mayWrite(WorkerDirectory directory, Path start, Path real) {
        try {
            Path folder = start.toRealPath();
            Object user = Files.getAttribute(directory.work(), "unix:uid");
            return real.startsWith(folder)
                    && (user.equals(Files.getAttribute(directory.path(), "unix:uid"))
                            || user.equals(
                                    Files.getAttribute(
                                            folder, "unix:uid", LinkOption.NOFOLLOW_LINKS)));
        } catch (IOException gone) {
            return false;
        }
    }

    /// {@return whether a worker may have saved here}
    ///
    /// @param real a path without links
    public boolean mayHaveSaved(WorkerKey key, Path real) {
        return places(key)
                .map(places -> places.hold(real))
                .orElseGet(() -> real.startsWith(checkpoints(key.jobId(), "")));
    }

    /// {@return where a job saves}
    ///
    /// @param shared its directory on a file system that others share, empty for this node's disk
    public Path checkpoints(long jobId, String shared) {
        return shared.isEmpty() ? checkpoints.resolve(Long.toString(jobId)) : Path.of(shared);
    }

    /// {@return whether this node keeps what a worker saves; otherwise a shared file system does}
    public boolean keeps(WorkerKey key) {
        return WorkerDirectory.of(workers, key)
                .spec()
                .map(spec -> spec.checkpoints().isEmpty())
                .orElse(true);
    }

    /// {@return where an administrator puts what jobs may know and nobody else: see [Secrets]}
    public Path secrets() {
        return workers.resolveSibling("secrets");
    }
}
