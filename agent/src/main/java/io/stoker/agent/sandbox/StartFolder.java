package io.stoker.agent.sandbox;

import io.stoker.agent.os.EffectiveAccess;
import io.stoker.agent.workdir.WorkerDirectory;
import io.stoker.model.JobSpec;
import io.stoker.model.Workload;
import io.stoker.model.feature.JobFeature;
import io.stoker.model.feature.SetupCommand;
import io.stoker.model.files.JobFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The folder in which a worker starts.
public record StartFolder(WorkerDirectory directory, Enclosure enclosure, Optional<JobUser> user) {
    /// An interpreter with a relative path to its script.
    private static final Pattern SCRIPT =
            Pattern.compile(
                    "(?:\\S*/)?(?:python[\\d.]*|bash|sh|Rscript|julia|torchrun|deepspeed|accelerate launch|uv run(?: python)?)"
                            + "(?: -[uxe]| --\\S+| \\d+){0,50} ([\\w.][\\w./-]*\\.(?:py|sh|R|jl))(?: |$)");

    /// {@return the job with its `workdir` relative to the worker's own folder, as it was written,
    /// where the directory of the submission is missing or closed to its user}
    public JobSpec settle(JobSpec job) throws IOException, Program.NotRunnable {
        String written = job.labels().get(JobFiles.RELATIVE_WORKDIR);
        String submitted = job.workingDirectory().orElse("");
        if (written == null || !submitted.startsWith("/") || isUsable(Path.of(submitted))) {
            return job;
        }
        String missing = "this node cannot use the directory '%s'".formatted(submitted);
        Optional<String> script = neededScript(job);
        if (script.isPresent()) {
            // A refusal, so that a node which has the directory gets the job.
            throw new Program.NotRunnable(
                    127,
                    "run: %s, so '%s' is missing; send your directory with `--upload .`"
                            .formatted(missing, script.get()));
        }
        if (JobFeature.MAP.usedBy(job) && job.workers() > 1) {
            throw new Program.NotRunnable(
                    126,
                    "map: %s, which the workers share; name one that all nodes have in `workdir`"
                            .formatted(missing));
        }
        directory.explain(
                missing + ", so the job starts in an empty one; `--upload .` sends yours");
        return job.withWorkingDirectory(written);
    }

    private boolean isUsable(Path path) throws IOException {
        if (!canEnter(path)) {
            return false;
        }
        try {
            if (user.isPresent()) {
                enclosure.requireVisible("workdir", path, user);
            }
            return true;
        } catch (Program.NotRunnable hiddenByItsOwnTmp) {
            return false;
        }
    }

    private static Optional<String> neededScript(JobSpec job) {
        if (!(job.workload() instanceof Workload.Exec exec) || SetupCommand.of(job).isPresent()) {
            return Optional.empty();
        }
        Matcher script = SCRIPT.matcher(String.join(" ", exec.argv()));
        return script.lookingAt() ? Optional.of(script.group(1)) : Optional.empty();
    }

    /// @param asked the job's `workdir`
    public void require(String asked) throws Program.NotRunnable {
        Path path = directory.work().resolve(asked);
        // The worker's own directory is given to its user later in the start.
        boolean own = path.normalize().startsWith(directory.path());
        if (own ? exists(path) : canEnter(path)) {
            return;
        }
        throw new Program.NotRunnable(
                126,
                own || isMissing(path)
                        ? "workdir: there is no directory '%s' on this node; create it, or send yours with `upload` (--upload)"
                                .formatted(asked)
                        : user.map(one ->
                                        "workdir: expected a folder that user '%s' may enter, found '%s'; allow it on this node, or name another"
                                                .formatted(one.name(), asked))
                                .orElse(
                                        "workdir: this node's agent may not enter '%s'"
                                                .formatted(asked)));
    }

    /// An upload's links are followed with its user's rights only.
    private boolean exists(Path own) {
        Path path = own.normalize();
        return List.of(directory.path(), directory.work(), directory.temporary()).contains(path)
                || canEnter(own);
    }

    /// For the message only: the worker enters the folder itself, see [Handover]. A look at its `.`
    /// needs the same right, except on FUSE, where only a request for access does.
    private boolean canEnter(Path path) {
        return JobUser.filesOf(user)
                .test(
                        path.resolve("."),
                        one -> Files.isDirectory(one) && EffectiveAccess.isExecutable(one));
    }

    private boolean isMissing(Path path) {
        return user.isPresent()
                ? user.get().files().test(path, EffectiveAccess::isMissing)
                : !Files.isDirectory(path);
    }
}
