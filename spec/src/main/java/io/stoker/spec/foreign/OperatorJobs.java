package io.stoker.spec.foreign;

import io.stoker.spec.json.Json;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/// Gangs that operators of Kubernetes run: Kubeflow's `PyTorchJob` and Volcano's `Job`. Each gives
/// its pods variables, which the workers get too.
final class OperatorJobs {
    static final String HOSTS =
            "the first pod's host name becomes $MASTER_ADDR; the others have none";

    private OperatorJobs() {}

    /// {@return a command that may refer to what every worker has for PyTorch}
    static PodCommand withTorchVariables() {
        return new PodCommand()
                .inherit("RANK", "WORLD_SIZE", "MASTER_ADDR", "MASTER_PORT")
                .inherit(
                        "PET_NNODES",
                        "PET_NODE_RANK",
                        "PET_NPROC_PER_NODE",
                        "PET_MASTER_ADDR",
                        "PET_MASTER_PORT")
                .inherit("PET_RDZV_BACKEND", "PET_RDZV_ENDPOINT", "PET_RDZV_ID");
    }

    static void pytorch(Keys object, JobDraft job) {
        Keys spec = object.at("spec");
        Keys replicas = spec.at("pytorchReplicaSpecs");
        List<String> names = Stream.of("Master", "Worker").filter(replicas::has).toList();
        for (String name : replicas.names()) {
            if (!names.contains(name) && replicas.has(name)) {
                throw replicas.wrong(name, "only the groups Master and Worker");
            }
        }
        long pods = names.stream().mapToLong(name -> replicas.at(name).whole("replicas", 1)).sum();
        Keys elastic = spec.at("elasticPolicy");
        if (elastic.has("minReplicas") || elastic.has("maxReplicas")) {
            job.putIn("elastic", "min", Json.of(elastic.whole("minReplicas", pods)));
            job.putIn("elastic", "max", Json.of(elastic.whole("maxReplicas", pods)));
        }
        elastic.meaningless("rdzvBackend", "rdzvId");
        elastic.approximated("maxRestarts", "`retries`: the larger of this and backoffLimit");
        ranks(elastic, "nProcPerNode", job);
        long ranks = ranks(spec, "nprocPerNode", job);
        Keys policy = spec.at("runPolicy");
        job.put(
                "retries",
                Json.of(
                        Math.max(
                                policy.whole("backoffLimit", 0), elastic.whole("maxRestarts", 0))));
        job.putLimit(policy.whole("activeDeadlineSeconds", 0));
        KubernetesJob.suspend(object, policy, job);
        policy.meaningless("cleanPodPolicy", "ttlSecondsAfterFinished");
        job.put("queue", policy.at("schedulingPolicy").text("queue"));
        SchedulerLabels.putPriority(policy.at("schedulingPolicy"), "priorityClass", job);
        PodGroups groups = new PodGroups(job);
        for (String name : names) {
            Keys group = replicas.at(name);
            if (!policy.has("backoffLimit")
                    && !elastic.has("maxRestarts")
                    && !group.text("restartPolicy").orElse("Never").equals("Never")) {
                group.leftOut("restartPolicy", "say how often in `retries`");
            }
            group.meaningless("restartPolicy");
            PodCommand command = withTorchVariables().set("PYTHONUNBUFFERED", "1");
            command.firstHost(
                    KubernetesJob.name(object)
                            + "-"
                            + names.getFirst().toLowerCase(Locale.ROOT)
                            + "-0");
            if (ranks > 1 && elastic.isEmpty()) {
                // The operator counts processes here, and pods in RANK.
                command.set("WORLD_SIZE", Long.toString(pods * ranks));
            }
            groups.add(
                    name.toLowerCase(Locale.ROOT),
                    group.whole("replicas", 1),
                    group.at("template"),
                    command);
        }
        groups.put(spec, "pytorchReplicaSpecs");
    }

    /// {@return the processes of each worker, 0 for one for each GPU}
    static long ranks(Keys keys, String name, JobDraft job) {
        String word = keys.text(name).orElse("auto");
        if (word.equals("cpu")) {
            keys.leftOut(name, "say how many in `ranksPerWorker`");
        }
        if (List.of("auto", "gpu", "cpu").contains(word)) {
            return 0;
        }
        long ranks = keys.whole(name, 1);
        job.put("launcher", "torchrun").put("ranksPerWorker", Json.of(ranks));
        return ranks;
    }

    static void volcano(Keys object, JobDraft job) {
        Keys spec = object.at("spec");
        List<Keys> tasks = spec.each("tasks");
        job.put("queue", spec.text("queue"));
        SchedulerLabels.putPriority(spec, "priorityClassName", job);
        // Volcano restarts a job only where a policy says so.
        job.put("retries", Json.of(spec.whole("maxRetry", spec.has("policies") ? 3 : 0)));
        spec.leftOut(
                "policies",
                "a failed worker ends the attempt, and the job ends with its last worker");
        spec.meaningless("schedulerName", "ttlSecondsAfterFinished");
        long pods = tasks.stream().mapToLong(task -> task.whole("replicas", 1)).sum();
        if (spec.whole("minAvailable", pods) < pods) {
            spec.approximated("minAvailable", "all workers start together");
        }
        Keys plugins = spec.at("plugins");
        for (String plugin : List.of("env", "pytorch")) {
            if (!plugins.texts(plugin).isEmpty()) {
                plugins.approximated(plugin, "its variables are set, but its options are not read");
            }
        }
        plugins.approximated("svc", HOSTS + ", and there are no lists of hosts");
        PodGroups groups = new PodGroups(job);
        for (Keys task : tasks) {
            if (task.has("dependsOn")) {
                throw task.wrong(
                        "dependsOn", "tasks that start together (write a workflow for others)");
            }
            PodCommand command =
                    plugins.names().contains("pytorch") ? withTorchVariables() : new PodCommand();
            if (plugins.names().contains("env")) {
                String index = "$" + PodGroups.rank(tasks.size());
                command.export("VC_TASK_INDEX", index).export("VK_TASK_INDEX", index);
            }
            if (plugins.names().contains("svc")) {
                String name = KubernetesJob.name(object);
                command.firstHost(
                        "%s-%s-0.%1$s".formatted(name, taskName(tasks, tasks.getFirst())));
                for (Keys each : tasks) {
                    String variable =
                            taskName(tasks, each).toUpperCase(Locale.ROOT).replace('-', '_');
                    command.set(
                            "VC_" + variable + "_NUM", Long.toString(each.whole("replicas", 1)));
                }
            }
            groups.add(
                    taskName(tasks, task), task.whole("replicas", 1), task.at("template"), command);
        }
        groups.put(spec, "tasks");
    }

    private static String taskName(List<Keys> tasks, Keys task) {
        return task.text("name").orElseGet(() -> "default" + tasks.indexOf(task));
    }
}
