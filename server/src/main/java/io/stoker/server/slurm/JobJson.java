package io.stoker.server.slurm;

import io.stoker.model.ArrayRules;
import io.stoker.model.ArrayTask;
import io.stoker.model.JobSpec;
import io.stoker.model.capacity.Allocation;
import io.stoker.model.capacity.WorkerRequest;
import io.stoker.model.image.JobImage;
import io.stoker.model.image.WorkerImage;
import io.stoker.server.view.Ranks;
import io.stoker.server.view.Views;
import io.stoker.server.view.WorkerUse;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.stream.Collectors;

/// Jobs in `--json`.
record JobJson(Views views, long now) {
    /// {@return a job as `squeue` and `scontrol` have it}
    JsonTree queued(JobImage job) {
        JobSpec spec = job.spec();
        boolean placed = SlurmWords.attempt(job).isPresent();
        return common(job)
                .put(
                        "job_state",
                        List.of(SlurmWords.current(job).replace("CONFIGURING", "RUNNING")))
                .put("state_reason", SlurmWords.reason(job, views))
                .all("user_name group_name", spec.user())
                .all("user_id group_id", SlurmWords.NOBODY)
                .number("array_job_id", arrayId(job))
                .number("array_task_id", taskIndex(job))
                .put("array_task_string", waitingTasks(job))
                .number("array_max_tasks", spec.array().map(ArrayRules::throttle).orElse(0))
                .put("batch_flag", true)
                .put("batch_host", SlurmWords.batchHost(job, views).orElse(""))
                .text("command", SlurmWords.command(job))
                .text("comment", SlurmWords.label(job, "comment"))
                .put("system_comment", SlurmWords.notes(job))
                .text("wckey", SlurmWords.label(job, "wckey"))
                .put("current_working_directory", spec.workingDirectory().orElse(""))
                .text("dependency", SlurmWords.dependency(job))
                .put("nice", JobSpec.NORMAL_PRIORITY - spec.priority())
                .put("requeue", SlurmWords.requeues(job))
                .put("restart_cnt", job.requeues())
                .put("resv_name", spec.reservation().orElse(""))
                .number("submit_time", job.submittedAt() / 1_000)
                .number("eligible_time", SlurmWords.eligibleAt(job) / 1_000)
                .number("accrue_time", SlurmWords.accrueAt(job) / 1_000)
                .number("start_time", SlurmWords.startAt(job, views, now) / 1_000)
                .number("end_time", SlurmWords.endAt(job, views, now) / 1_000)
                .number("deadline", spec.time().deadlineAt() / 1_000)
                .limit("time_limit", spec.time().limitMillis())
                .put("nodes", SlurmWords.nodes(job, views))
                .number("node_count", spec.workers())
                .number("cpus", SlurmWords.cores(job))
                .number("tasks", SlurmWords.tasks(job))
                .number("tasks_per_node", SlurmWords.tasks(job) / spec.workers())
                .number("cpus_per_task", SlurmWords.coresPerTask(job))
                .number("memory_per_node", spec.worker().memoryMib())
                .number("memory_per_cpu", -1)
                .put("job_resources", placed ? allocation(job) : new JsonTree())
                .put(
                        "gres_detail",
                        workers(job).stream()
                                .filter(one -> one.gpuMask() != 0)
                                .map(JobJson::gpus)
                                .toList())
                .text("tres_per_node", SlurmWords.gres(job))
                .put("tres_req_str", SlurmWords.resources(job))
                .put("tres_alloc_str", placed ? SlurmWords.resources(job) : "")
                .put("standard_input", "/dev/null")
                .text("standard_output", SlurmWords.output(job))
                .text("standard_error", SlurmWords.errorFile(job))
                .number("het_job_id het_job_offset preempt_time suspend_time time_minimum", 0)
                .all(
                        "admin_comment allocating_node excluded_nodes features het_job_id_set licenses required_nodes scheduled_nodes state_description tres_per_job tres_per_task",
                        "");
    }

    /// {@return a job as `sacct` has it}
    JsonTree accounted(JobImage job) {
        JobSpec spec = job.spec();
        boolean placed = SlurmWords.attempt(job).isPresent();
        long cpuMillis = SlurmWords.use(job, views, WorkerUse::cpuMillis).getSum();
        return common(job)
                .put(
                        "state.current",
                        List.of(SlurmWords.ending(job).replace("CONFIGURING", "RUNNING")))
                .put("state.reason", SlurmWords.reason(job, views))
                .all("user group association.user", spec.user())
                .put("association.account", SlurmWords.account(job))
                .put("association.cluster", "stoker")
                .put("array.job_id", arrayId(job))
                .number("array.task_id", taskIndex(job))
                .put("array.task", waitingTasks(job))
                .text("comment.job", SlurmWords.label(job, "comment"))
                .put("comment.system", SlurmWords.notes(job))
                .text("wckey.wckey", SlurmWords.label(job, "wckey"))
                .put("reservation.name", spec.reservation().orElse(""))
                .put("working_directory", spec.workingDirectory().orElse(""))
                .put("nodes", placed ? SlurmWords.nodes(job, views) : "None assigned")
                .put("allocation_nodes", placed ? spec.workers() : 0)
                .put("required.CPUs", SlurmWords.cores(job))
                .number("required.memory_per_node", spec.worker().memoryMib())
                .number("required.memory_per_cpu het.job_offset", -1)
                .put("time.submission", job.submittedAt() / 1_000)
                .put("time.eligible", SlurmWords.eligibleAt(job) / 1_000)
                .put("time.start", placed ? SlurmWords.startAt(job, views, now) / 1_000 : 0)
                .put("time.end", job.finishedAt() / 1_000)
                .put("time.elapsed", SlurmWords.ranMillis(job, now) / 1_000)
                .number("time.planned", SlurmWords.waitedMillis(job, now) / 1_000)
                .limit("time.limit", spec.time().limitMillis())
                .put("time.total.seconds", cpuMillis / 1_000)
                .put("time.total.microseconds", cpuMillis % 1_000 * 1_000)
                .put("tres.requested", resources(job))
                .put("tres.allocated", placed ? resources(job) : List.of())
                .text("stdout_expanded", SlurmWords.output(job))
                .text("stderr_expanded", SlurmWords.errorFile(job))
                .put("steps", placed ? List.of(step(job)) : List.of())
                .all("het.job_id reservation.id time.suspended", 0)
                .all("association.partition comment.administrator constraints submit_line", "");
    }

    private JsonTree step(JobImage job) {
        long peak = Math.max(0, SlurmWords.use(job, views, WorkerUse::memoryPeakBytes).getMax());
        return new JsonTree()
                .put("step.id", job.id() + ".batch")
                .put("step.name", "batch")
                .put("state", List.of(SlurmWords.ending(job)))
                .put("exit_code", exit(job))
                .put("nodes.count", job.spec().workers())
                .put("nodes.range", SlurmWords.nodes(job, views))
                .put("time.elapsed", SlurmWords.ranMillis(job, now) / 1_000)
                .number("time.start", SlurmWords.startAt(job, views, now) / 1_000)
                .number("time.end", job.finishedAt() / 1_000)
                .put("tres.allocated", resources(job))
                .put("tres.requested.max", List.of(resource("mem", "", 2, peak)));
    }

    private static JsonTree common(JobImage job) {
        return new JsonTree()
                .put("job_id", job.id())
                .put("name", job.spec().name())
                .put("account", SlurmWords.account(job))
                .put("partition", SlurmWords.partition(job))
                .put("qos", SlurmWords.qos(job))
                .put("cluster", "stoker")
                .put("hold", !job.heldBy().isEmpty())
                .put("flags", List.of())
                .number("priority", Math.max(0, job.spec().priority()))
                .all("exit_code derived_exit_code", exit(job));
    }

    private static JsonTree exit(JobImage job) {
        return new JsonTree()
                .put("status", List.of(job.exitCode() == 0 ? "SUCCESS" : "ERROR"))
                .number("return_code", job.exitCode())
                .number("signal.id", -1)
                .put("signal.name", "");
    }

    private JsonTree allocation(JobImage job) {
        List<JsonTree> nodes = new ArrayList<>();
        for (Allocation worker : workers(job)) {
            nodes.add(
                    new JsonTree()
                            .put("index", nodes.size())
                            .put(
                                    "name",
                                    views.node(worker.nodeId())
                                            .map(node -> node.spec().name())
                                            .orElse(""))
                            .all("cpus.count cpus.used", Math.max(1, worker.cpuMilli() / 1_000))
                            .all("memory.used memory.allocated", worker.memoryMib())
                            .put("sockets", List.of()));
        }
        return new JsonTree()
                .put("select_type", List.of("CORE", "MEMORY"))
                .put("cpus", SlurmWords.cores(job))
                .number("threads_per_core", 1)
                .put("nodes.count", nodes.size())
                .put("nodes.list", SlurmWords.nodes(job, views))
                .put("nodes.whole", !job.spec().topology().exclusive().isEmpty())
                .put("nodes.allocation", nodes);
    }

    private static List<Allocation> workers(JobImage job) {
        return SlurmWords.attempt(job).stream()
                .flatMap(attempt -> Ranks.of(job, attempt).placed().stream())
                .map(WorkerImage::allocation)
                .toList();
    }

    private static String gpus(Allocation worker) {
        return BitSet.valueOf(new long[] {worker.gpuMask()}).stream()
                .mapToObj(Integer::toString)
                .collect(
                        Collectors.joining(
                                ",", "gpu:" + Long.bitCount(worker.gpuMask()) + "(IDX:", ")"));
    }

    private static List<JsonTree> resources(JobImage job) {
        long workers = job.spec().workers();
        WorkerRequest each = job.spec().worker();
        return List.of(
                resource("cpu", "", 1, SlurmWords.cores(job)),
                resource("mem", "", 2, each.memoryMib() * workers),
                resource("node", "", 4, workers),
                resource("gres", "gpu", 1_001, each.gpus().count() * workers));
    }

    private static JsonTree resource(String type, String name, int id, long count) {
        return new JsonTree().put("type", type).put("name", name).put("id", id).put("count", count);
    }

    private static long arrayId(JobImage job) {
        return job.spec().array().isPresent() || job.spec().task().isPresent()
                ? SlurmWords.arrayId(job)
                : 0;
    }

    private static int taskIndex(JobImage job) {
        return job.spec().task().map(ArrayTask::index).orElse(-1);
    }

    private static String waitingTasks(JobImage job) {
        return job.spec().array().flatMap(_ -> SlurmWords.indices(job)).orElse("");
    }
}
