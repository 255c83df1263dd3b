package io.stoker.agent.process;

import io.stoker.agent.os.ProcessStat;
import io.stoker.spec.sbatch.OptionVariables;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// Who in a worker of a batch job gets a signal, by Slurm's rules.
final class BatchTargets {

    private BatchTargets() {}

    /// {@return who gets the signal that asks to save; empty when the job has no `--signal`, or
    /// when nobody would get it by Slurm's rules, so that any handler does}
    static Optional<List<ProcessStat>> ofWarning(LiveWorker worker, int signal) {
        Map<String, String> job = worker.environment();
        String target = job.getOrDefault(OptionVariables.SIGNAL_TO, "");
        if (target.equals("batch")) {
            return Optional.of(trapping(worker, signal))
                    .filter(script -> onlyHoldsPlace(worker) || !script.isEmpty());
        }
        List<ProcessStat> steps = worker.steps();
        return target.isEmpty() || steps.isEmpty()
                ? Optional.empty()
                : Optional.of(WorkerProcesses.ofSteps(steps, ProcessStat.all()).ranks(signal));
    }

    /// {@return whether the signal to save is for a script that runs on another worker}
    static boolean onlyHoldsPlace(LiveWorker worker) {
        Map<String, String> job = worker.environment();
        return "batch".equals(job.get(OptionVariables.SIGNAL_TO))
                && !"0".equals(job.get("STOKER_RANK"));
    }

    /// {@return the script, if it is on this worker and handles a signal}
    static List<ProcessStat> trapping(LiveWorker worker, int signal) {
        return script(worker).stream()
                .filter(one -> ProcessStat.catches(one.pid(), signal))
                .toList();
    }

    /// {@return the script's own process, if it is on this worker}
    static List<ProcessStat> script(LiveWorker worker) {
        return WorkerProcesses.of(worker).tasks(worker.shim());
    }

    /// {@return the script, all that it started, and the tasks of its steps}
    static List<ProcessStat> everybody(LiveWorker worker) {
        WorkerProcesses all = WorkerProcesses.of(worker);
        return Stream.concat(
                        all.tasks(worker.shim()).stream().flatMap(all::tree),
                        tasks(worker.steps()).stream())
                .toList();
    }

    /// {@return the tasks below the shims of some steps}
    static List<ProcessStat> tasks(List<ProcessStat> steps) {
        WorkerProcesses all = WorkerProcesses.ofSteps(steps, ProcessStat.all());
        return steps.stream().flatMap(step -> all.tasks(step).stream()).toList();
    }
}
