package io.stoker.model.result;

import io.soabase.recordbuilder.core.RecordBuilder;
import io.stoker.model.ArrayTask;
import io.stoker.model.JobSpec;
import io.stoker.model.JobState;
import io.stoker.model.files.JobFiles;
import io.stoker.model.identity.Resource;
import io.stoker.model.identity.Subject;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/// The results of one job or task. A job that has written no file has none, and the record outlives
/// that of its job.
///
/// @param arrayId 0 unless it is a task
/// @param index of a task in its array
/// @param submittedAt tells the job from one with its number in a journal that was replaced
/// @param upload the hash of the job's code, which stays with the files; empty without
/// @param runs the oldest first
@RecordBuilder
public record JobResult(
        long jobId,
        long arrayId,
        int index,
        String user,
        long submittedAt,
        String upload,
        List<RunResult> runs)
        implements Resource {

    public static final String KIND = "job-result";

    /// Beyond these, the oldest runs are forgotten, and their files stay until the clean-up.
    private static final int MAX_RUNS = 16;

    public JobResult {
        runs = List.copyOf(runs);
    }

    /// {@return the record of a job in its first run, without files}
    public static JobResult empty(long jobId, JobSpec job, long submittedAt) {
        return new JobResult(
                jobId,
                job.task().map(ArrayTask::arrayId).orElse(0L),
                job.task().map(ArrayTask::index).orElse(0),
                job.user(),
                submittedAt,
                JobFiles.upload(job).orElse(""),
                List.of(new RunResult(1, 1, RunResult.Outcome.OPEN, List.of())));
    }

    @Override
    public Subject subject() {
        return Subject.of(KIND, jobId);
    }

    /// {@return the first run's folder below a node's outputs}
    public String folder() {
        return arrayId == 0 ? Long.toString(jobId) : arrayId + "/" + index;
    }

    /// {@return the folder of a run, given that of the first}
    public static String folder(String first, int run) {
        return run <= 1 ? first : first.replaceFirst("^\\d+", "$0.run" + run);
    }

    public RunResult current() {
        return runs.getLast();
    }

    public Optional<RunResult> runOf(int attempt) {
        return runs.reversed().stream().filter(run -> run.firstAttempt() <= attempt).findFirst();
    }

    /// {@return the newest run that a dependent job reads}
    ///
    /// @param required whether that job has waited for a success
    public Optional<RunResult> runFor(boolean required) {
        return runs.reversed().stream()
                .filter(run ->
                        required
                                ? run.outcome() == RunResult.Outcome.COMPLETED
                                : run.outcome() != RunResult.Outcome.OPEN)
                .findFirst();
    }

    /// {@return the parts of all runs} One that two runs share comes twice.
    public Stream<Part> parts() {
        return runs.stream().flatMap(run -> run.parts().stream());
    }

    /// {@return whether any disk has something that a run needs}
    public boolean hasFiles() {
        return runs.stream().flatMap(RunResult::needed).anyMatch(part -> !part.places().isEmpty());
    }

    /// {@return the record after a worker has written files on a disk}
    ///
    /// @param inherited the parts that its node has copied into its folder
    public JobResult withFiles(int attempt, Place disk, int rank, List<Part.Id> inherited) {
        return runOf(attempt)
                .map(run -> withRun(run.withParts(parts(run, attempt, disk, rank, inherited))))
                .orElse(this);
    }

    private static List<Part> parts(
            RunResult run, int attempt, Place disk, int rank, List<Part.Id> inherited) {
        var parts = new ArrayList<Part>();
        var ranks = new ArrayList<>(List.of(rank));
        Place origin = disk;
        for (Part part : run.parts()) {
            boolean sameFolder = part.run() == run.number() && part.isOriginalAt(disk);
            if (sameFolder && part.id().attempt() > attempt) {
                return run.parts(); // A late report: the folder has been used again since.
            }
            boolean taken = inherited.contains(part.id()) && part.id().attempt() < attempt;
            if (sameFolder || taken) {
                ranks.addAll(part.ranks());
            }
            if (sameFolder && part.id().attempt() == attempt) {
                origin = part.id().origin();
            } else if (!sameFolder) {
                parts.add(taken ? part.withSuperseded(true) : part);
            }
        }
        var id = new Part.Id(attempt, origin);
        parts.removeIf(part -> part.id().equals(id));
        parts.add(new Part(id, run.number(), ranks, false, Part.Seal.NONE, List.of(origin), ""));
        parts.sort(
                Comparator.comparingInt((Part part) -> part.id().attempt())
                        .thenComparingInt(part -> part.id().origin().nodeId()));
        return parts;
    }

    /// @param change gives nothing for a part that is to be removed
    public JobResult withParts(Function<Part, Optional<Part>> change) {
        return withRuns(
                runs.stream()
                        .map(run ->
                                run.withParts(
                                        run.parts().stream()
                                                .flatMap(change.andThen(Optional::stream))
                                                .toList()))
                        .toList());
    }

    public JobResult withRun(RunResult changed) {
        return withRuns(
                runs.stream()
                        .map(run -> run.number() == changed.number() ? changed : run)
                        .toList());
    }

    public JobResult ended(JobState state) {
        return withRun(
                current()
                        .withOutcome(
                                state == JobState.COMPLETED
                                        ? RunResult.Outcome.COMPLETED
                                        : RunResult.Outcome.STOPPED));
    }

    /// {@return the record with a further run, which begins with these parts}
    public JobResult withNewRun(int firstAttempt, List<Part> parts) {
        RunResult last = current();
        var all = new ArrayList<>(runs);
        // A run without an attempt has no folder, so the new one takes its number.
        boolean unused = last.firstAttempt() >= firstAttempt;
        all.removeLast();
        if (!unused) {
            all.add(
                    last.outcome() == RunResult.Outcome.OPEN
                            ? last.withOutcome(RunResult.Outcome.STOPPED)
                            : last);
        }
        if (all.size() >= MAX_RUNS) {
            all.removeFirst();
        }
        all.add(
                new RunResult(
                        last.number() + (unused ? 0 : 1),
                        firstAttempt,
                        RunResult.Outcome.OPEN,
                        parts));
        return withRuns(all);
    }

    private JobResult withRuns(List<RunResult> value) {
        return JobResultBuilder.builder(this).runs(value).build();
    }
}
