package io.stoker.spec.foreign;

import io.stoker.spec.json.Json;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/// A `JobSet` as one gang. The coordinator's pods come first, so that it has `MASTER_ADDR`.
final class JobSet {
    private static final String LABEL = "jobset.sigs.k8s.io/";
    private static final String TOGETHER = "all workers start together; none waits for another";

    /// One of `replicatedJobs`.
    ///
    /// @param spec of each of its `replicas` jobs
    /// @param pods of each job
    /// @param jobsBefore how many jobs the file lists before its first
    private record Group(String name, Keys spec, long replicas, long pods, long jobsBefore) {}

    private JobSet() {}

    static void read(Keys object, JobDraft job) {
        Keys spec = object.at("spec");
        List<Group> all = groups(spec, job);
        coordinatorFirst(spec, all);
        retries(spec.at("failurePolicy"), all, job);
        KubernetesJob.suspend(object, spec, job);
        order(spec, all);
        spec.approximated("network", OperatorJobs.HOSTS);
        spec.at("network").meaninglessRest();
        spec.meaningless("ttlSecondsAfterFinished", "managedBy");
        spec.approximated("replicatedJobs", "one gang; " + OperatorJobs.HOSTS);
        PodGroups groups = new PodGroups(job);
        for (Group group : all) {
            job.putLimit(group.spec().whole("activeDeadlineSeconds", 0));
            group.spec().meaningless("completionMode");
            groups.add(
                    group.name(),
                    group.replicas() * group.pods(),
                    group.spec().at("template"),
                    command(object, all, group));
        }
        groups.put(spec, "replicatedJobs");
    }

    private static List<Group> groups(Keys spec, JobDraft job) {
        List<Group> all = new ArrayList<>();
        long jobs = 0;
        for (Keys replicated : spec.each("replicatedJobs")) {
            for (Keys dependency : replicated.each("dependsOn")) {
                if (!dependency.text("status").orElse("").equals("Ready")) {
                    throw dependency.wrong(
                            "status", "Ready (write a workflow for jobs that run in turn)");
                }
                dependency.approximated("name", TOGETHER);
            }
            Keys template = replicated.at("template");
            SchedulerLabels.putInner(template.at("metadata"), job);
            Keys one = template.at("spec");
            long parallel = one.whole("parallelism", 1);
            long pods = one.whole("completions", parallel);
            if (pods > parallel) {
                throw one.wrong(
                        "completions", "at most parallelism, because a gang starts together");
            }
            long replicas = replicated.whole("replicas", 1);
            all.add(new Group(replicated.required("name", "a name"), one, replicas, pods, jobs));
            jobs += replicas;
        }
        return all;
    }

    private static void coordinatorFirst(Keys spec, List<Group> all) {
        if (!spec.has("coordinator")) {
            return;
        }
        Keys coordinator = spec.at("coordinator");
        String name = coordinator.text("replicatedJob").orElse("");
        if (all.stream()
                .noneMatch(group ->
                        group.name().equals(name) && group.replicas() * group.pods() > 0)) {
            throw coordinator.wrong("replicatedJob", "one of replicatedJobs that has pods");
        }
        for (String index : List.of("jobIndex", "podIndex")) {
            if (coordinator.whole(index, 0) != 0) {
                throw coordinator.wrong(index, "0, because a gang meets at its first worker");
            }
        }
        all.sort(Comparator.comparing(group -> !group.name().equals(name)));
    }

    /// Without `maxRestarts` the set never restarts, but each job still retries its pods.
    private static void retries(Keys policy, List<Group> all, JobDraft job) {
        long podRetries = 0;
        for (Group group : all) {
            long limit = group.spec().whole("backoffLimit", KubernetesJob.DEFAULT_BACKOFF_LIMIT);
            if (limit > 0) {
                group.spec()
                        .approximated(
                                "backoffLimit",
                                "the gang restarts as a whole, as often as `retries` says");
            }
            podRetries = Math.max(podRetries, limit);
        }
        long restarts = policy.whole("maxRestarts", 0);
        job.put("retries", Json.of(restarts > 0 ? restarts : podRetries));
    }

    /// Notes policies by which jobs start in turn, or the set succeeds while some still run.
    private static void order(Keys spec, List<Group> all) {
        Keys startup = spec.at("startupPolicy");
        if (startup.text("startupPolicyOrder").orElse("").equals("InOrder")) {
            spec.approximated("startupPolicy", TOGETHER);
        }
        Keys success = spec.at("successPolicy");
        List<String> targets = success.texts("targetReplicatedJobs");
        if (!success.text("operator").orElse("All").equals("All")
                || (!targets.isEmpty()
                        && !targets.containsAll(all.stream().map(Group::name).toList()))) {
            spec.leftOut("successPolicy", "the job runs until every worker has exited");
        }
    }

    /// {@return a command with the labels that the controller gives the group's pods}
    private static PodCommand command(Keys object, List<Group> all, Group group) {
        String name = KubernetesJob.name(object);
        Keys spec = object.at("spec");
        String host =
                "%s-%s-0-0.%s"
                        .formatted(
                                name,
                                all.getFirst().name(),
                                spec.at("network").text("subdomain").orElse(name));
        String rank = PodGroups.rank(all.size());
        long pods = Math.max(1, group.pods());
        long jobs = all.stream().mapToLong(Group::replicas).sum();
        PodCommand command =
                new PodCommand()
                        .firstHost(host)
                        .export(PodGroups.INDEX, "$((" + rank + " % " + pods + "))")
                        .label(LABEL + "jobset-name", name)
                        .label(LABEL + "replicatedjob-name", group.name())
                        .label(LABEL + "replicatedjob-replicas", Long.toString(group.replicas()))
                        .label(LABEL + "global-replicas", Long.toString(jobs))
                        .computedLabel(LABEL + "job-index", "$((" + rank + " / " + pods + "))")
                        .computedLabel(
                                LABEL + "job-global-index",
                                "$((" + group.jobsBefore() + " + " + rank + " / " + pods + "))")
                        .computedLabel(LABEL + "restart-attempt", "$STOKER_RESTART_COUNT");
        return spec.has("coordinator") ? command.label(LABEL + "coordinator", host) : command;
    }
}
