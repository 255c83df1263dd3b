package io.stoker.agent.slurm;

import io.stoker.agent.launch.SlurmVariables;
import io.stoker.spec.document.Quantities;
import io.stoker.spec.sbatch.Misuse;
import io.stoker.spec.sbatch.SrunOptions;
import java.util.List;
import java.util.Map;

/// What a step has to itself on each of its workers, or what a worker has for its steps.
record StepSize(long gpus, long cores, long memoryMib) {
    static final StepSize NONE = new StepSize(0, 0, 0);

    /// @param job variables that the script was started with
    static StepSize ofWorker(Map<String, String> job) {
        return new StepSize(
                StepVariables.list(job.getOrDefault("CUDA_VISIBLE_DEVICES", "")).size(),
                number(job, SlurmVariables.STEP_CORES, 0),
                number(job, SlurmVariables.STEP_MEMORY, 0));
    }

    /// {@return what a step asks for where it has the most tasks} A step with all of its job's
    /// tasks counts no cores unless it names them, so that a monitor can run beside it.
    ///
    /// @param script what the script exports
    static StepSize of(
            SrunOptions line, SrunRequest step, Map<String, String> script, Map<String, String> job)
            throws Misuse {
        if (step.gpus().overlap()) {
            return NONE;
        }
        int tasks = step.tasks().values().stream().mapToInt(List::size).max().orElse(0);
        int gpus = step.tasks().keySet().stream().mapToInt(step::gpusOn).max().orElse(0);
        long cores =
                line.has("whole") ? ofWorker(job).cores : cores(line, step, tasks, gpus, script);
        boolean full =
                step.tasks().size() == number(job, "SLURM_JOB_NUM_NODES", 1)
                        && step.taskCount() >= number(job, "SLURM_NTASKS", step.tasks().size());
        boolean shares =
                step.startsRanks()
                        || line.has("overcommit")
                        || script.containsKey("SLURM_OVERCOMMIT")
                        || full && !namesCores(line, step) && !line.has("whole");
        long memory =
                line.has("mem")
                        ? mebibytes(line, "mem")
                        : mebibytes(line, "mem-per-cpu") * cores
                                + mebibytes(line, "mem-per-gpu") * gpus;
        return new StepSize(gpus, shares ? 0 : cores, memory);
    }

    static boolean namesCores(SrunOptions line, SrunRequest step) {
        return step.cpusPerTask() > 0 || line.has("exact", "exclusive", "cpus-per-gpu");
    }

    private static long cores(
            SrunOptions line, SrunRequest step, int tasks, int gpus, Map<String, String> script)
            throws Misuse {
        long perGpu = line.whole("cpus-per-gpu", 1).orElse(0);
        long perTask =
                step.cpusPerTask() > 0
                        ? step.cpusPerTask()
                        : number(script, "SLURM_CPUS_PER_TASK", 1);
        return perGpu * gpus > 0 ? perGpu * gpus : perTask * tasks;
    }

    private static long mebibytes(SrunOptions line, String option) throws Misuse {
        String text = line.text(option).orElse("0");
        return Quantities.memoryMib(text)
                .orElseThrow(() ->
                        new Misuse(
                                "--%s: expected a size such as 4G, found '%s'"
                                        .formatted(option, text)));
    }

    private static long number(Map<String, String> variables, String name, long otherwise) {
        String text = variables.getOrDefault(name, "");
        return text.matches("\\d{1,9}") ? Long.parseLong(text) : otherwise;
    }

    StepSize plus(StepSize other, int sign) {
        return new StepSize(
                gpus + sign * other.gpus,
                cores + sign * other.cores,
                memoryMib + sign * other.memoryMib);
    }

    /// {@return no more of each than the other has}
    StepSize within(StepSize other) {
        return new StepSize(
                Math.min(gpus, other.gpus),
                Math.min(cores, other.cores),
                Math.min(memoryMib, other.memoryMib));
    }

    boolean fits(StepSize room) {
        return gpus <= room.gpus && cores <= room.cores && memoryMib <= room.memoryMib;
    }
}
