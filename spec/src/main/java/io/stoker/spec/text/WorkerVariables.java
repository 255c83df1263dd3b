package io.stoker.spec.text;

import io.stoker.model.JobSpec;
import io.stoker.model.LaunchRules;
import io.stoker.model.feature.Matrix;
import io.stoker.model.feature.RoleJobs;
import io.stoker.model.feature.VariablePrefix;
import io.stoker.model.gang.WholeNodes;
import io.stoker.model.gang.WorkerSplit;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// What a job may put into the variables that Stoker sets for each worker.
public final class WorkerVariables {
    /// On AMD, the second counts within the first.
    public static final List<String> OF_GPUS =
            List.of("ROCR_VISIBLE_DEVICES", "CUDA_VISIBLE_DEVICES");

    private static final List<String> OF_RANKS = List.of("RANK", "LOCAL_RANK", "NODE_RANK");

    private WorkerVariables() {}

    /// {@return why a job is refused whose workers would miss their GPUs or each other}
    public static Optional<String> refusal(JobSpec job) {
        return RoleJobs.refusal(job, WorkerVariables::ofProgram);
    }

    private static Optional<String> ofProgram(JobSpec job) {
        // A batch script gets its submitter's variables as under Slurm.
        return ofGpus(job)
                .or(() ->
                        job.launch().launcher() == LaunchRules.Launcher.BATCH
                                ? Optional.empty()
                                : ofGang(job).or(() -> ofWorldSize(job)));
    }

    /// {@return the indexes among a worker's GPUs that a job's own value of a variable selects}
    ///
    /// @throws IllegalArgumentException when it names any other GPU
    public static List<Integer> selectedGpus(String name, String value, int gpus) {
        if (value.isBlank() || value.equals("-1")) {
            return List.of();
        }
        List<String> entries = Stream.of(value.split(",")).map(String::strip).toList();
        if (!entries.stream()
                .allMatch(one -> one.matches("\\d{1,2}") && Integer.parseInt(one) < gpus)) {
            throw new IllegalArgumentException(
                    "env: %s counts the worker's own GPUs from 0: expected %s, found %.100s; remove the variable, or change `gpus`"
                            .formatted(
                                    name,
                                    gpus == 0
                                            ? "none, since it has no GPU"
                                            : "indexes below " + gpus,
                                    value));
        }
        return entries.stream().map(Integer::valueOf).toList();
    }

    /// A node checks again, since a size may be filled in and a value may come from a secret.
    private static Optional<String> ofGpus(JobSpec job) {
        if (WholeNodes.of(job).isPresent() || WorkerSplit.of(job).isPresent()) {
            return Optional.empty();
        }
        try {
            for (String name : OF_GPUS) {
                fixedValues(job, name)
                        .forEach(value ->
                                gpuCounts(job).forEach(gpus -> selectedGpus(name, value, gpus)));
            }
            return Optional.empty();
        } catch (IllegalArgumentException other) {
            return Optional.ofNullable(other.getMessage());
        }
    }

    private static IntStream gpuCounts(JobSpec job) {
        return job.roles().isEmpty()
                ? IntStream.of(job.worker().gpus().count())
                : job.roles().stream().mapToInt(role -> role.worker().gpus().count());
    }

    private static Optional<String> ofGang(JobSpec job) {
        int workers = Math.max(job.workers(), job.elastic().maxWorkers());
        return Stream.concat(OF_RANKS.stream(), Stream.of("MASTER_ADDR"))
                .filter(_ -> workers > 1)
                .flatMap(name ->
                        fixedValues(job, name)
                                .map(value ->
                                        OF_RANKS.contains(name)
                                                ? "env: %s would be the same in all %d workers, found %.100s; remove it from the job's variables"
                                                        .formatted(name, workers, value)
                                                : "env: %s is the node that the first worker gets, found %.100s; remove it from the job's variables"
                                                        .formatted(name, value)))
                .findFirst();
    }

    /// `torchrun` counts workers, and the ranks that it starts count each other.
    private static Optional<String> ofWorldSize(JobSpec job) {
        boolean startsRanks = job.launch().launcher() == LaunchRules.Launcher.RANKS;
        boolean open = job.elastic().active() || WholeNodes.of(job).isPresent() && startsRanks;
        if (job.workers() == 1 && !startsRanks && !open) {
            return Optional.empty();
        }
        String ranks =
                Long.toString(
                        (long) job.workers() * job.launch().ranks(gpuCounts(job).max().orElse(0)));
        List<String> right =
                open
                        ? List.of()
                        : startsRanks
                                ? List.of(ranks)
                                : List.of(ranks, Integer.toString(job.workers()));
        return fixedValues(job, "WORLD_SIZE")
                .filter(value -> !right.contains(value))
                .findFirst()
                .map(value ->
                        "env: WORLD_SIZE is the number of the job's ranks, which is %s, found %.100s; remove it from the job's variables"
                                .formatted(open ? "not fixed" : ranks, value));
    }

    private static Stream<String> fixedValues(JobSpec job, String name) {
        return Stream.concat(
                        Stream.ofNullable(job.environment().get(name)),
                        Matrix.of(job).stream()
                                .flatMap(one -> Stream.ofNullable(one.axes().get(name)))
                                .flatMap(axis -> axis.texts().stream()))
                .filter(value -> VariablePrefix.of(value).isEmpty());
    }
}
