package io.stoker.kubernetes;

import io.stoker.control.state.ClusterState;
import io.stoker.kubernetes.object.KubeNode;
import io.stoker.kubernetes.object.Needs;
import io.stoker.kubernetes.object.Related;
import io.stoker.kubernetes.object.Taint;
import io.stoker.model.FailureRules;
import io.stoker.model.JobSpec;
import io.stoker.model.NodeSelector;
import io.stoker.model.QueueAdmission;
import io.stoker.model.Realm;
import io.stoker.model.RetryRules;
import io.stoker.model.Role;
import io.stoker.model.TimeRules;
import io.stoker.model.WorkerRequest;
import io.stoker.model.Workload;
import io.stoker.model.feature.JobFeature;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/// The job that stands for a gang's waiting pods.
final class GangJobs {
    /// A failed pod is never run again; the pause is for places that turn out to be taken.
    private static final RetryRules RETRIES = new RetryRules(0, 1_000, 30_000);

    private final Cache cache;
    private long roster = -1;
    private boolean agents;

    /// Why a gang can have no job now.
    static final class Waits extends Exception {
        private static final long serialVersionUID = 1;

        Waits(String why) {
            super(why, null, false, false);
        }

        String why() {
            return String.valueOf(getMessage());
        }
    }

    GangJobs(Cache cache) {
        this.cache = cache;
    }

    /// {@return the gang that a job stands for} The user is checked because a submitter cannot
    /// choose it: nobody gets hold of a namespace's pods by submitting a job like this.
    static Optional<Workload.Builtin> pods(JobSpec job) {
        return job.workload() instanceof Workload.Builtin work
                        && work.executor().equals(JobFeature.PODS_EXECUTOR)
                        && job.user().equals(user(namespace(work)))
                ? Optional.of(work)
                : Optional.empty();
    }

    static String namespace(Workload.Builtin work) {
        return work.parameters().getOrDefault("namespace", "");
    }

    private static String user(String namespace) {
        return cut("k8s:" + namespace, 64);
    }

    private static String cut(String text, int length) {
        return text.substring(0, Math.min(length, text.length()));
    }

    /// {@return whether the cluster has nodes outside Kubernetes; a change marks all gangs}
    boolean agents(ClusterState state) {
        if (roster != state.free().roster()) {
            roster = state.free().roster();
            boolean any =
                    state.nodes().stream()
                            .anyMatch(node ->
                                    node.spec().realm() == Realm.REAL && !KubeNode.is(node.spec()));
            if (any != agents) {
                cache.dirtyGangs.addAll(cache.gangs.values());
            }
            agents = any;
        }
        return agents;
    }

    /// {@return how many pods start together}
    int size(Gang gang) throws Waits {
        Needs.Member first = gang.waiting.iterator().next().needs().member();
        if (gang.name.startsWith("pod/")) {
            return 1;
        }
        for (Tracked one : gang.waiting) {
            if (!one.needs().member().equals(first)) {
                throw new Waits(
                        "the pods of gang %s disagree about its size: found %d and %d; give all the same"
                                .formatted(gang.name, first.size(), one.needs().member().size()));
            }
        }
        return Math.max(
                1, first.group().isEmpty() ? first.size() : related(gang, first.group()).size());
    }

    private Related related(Gang gang, String key) throws Waits {
        Related found =
                cache.read(gang, key)
                        .orElseThrow(() ->
                                new Waits(
                                        "%s does not exist, or Stoker may not read it"
                                                .formatted(key)));
        if (!found.problem().isEmpty()) {
            throw new Waits(key + ": " + found.problem());
        }
        return found;
    }

    JobSpec job(ClusterState state, Gang gang) throws Waits {
        for (Tracked one : gang.waiting) {
            if (!one.needs().problem().isEmpty()) {
                throw new Waits("pod %s: %s".formatted(one.pod.name(), one.needs().problem()));
            }
        }
        int size = size(gang);
        if (gang.waiting.size() < size) {
            throw new Waits(
                    "gang %s has %d of its %d pods"
                            .formatted(gang.name, gang.waiting.size(), size));
        }
        try {
            return job(state, gang, gang.ranked().subList(0, size));
        } catch (IllegalArgumentException beyondLimits) {
            throw new Waits(String.valueOf(beyondLimits.getMessage()));
        }
    }

    private JobSpec job(ClusterState state, Gang gang, List<Tracked> members) throws Waits {
        Needs first = members.getFirst().needs();
        if (first.neverPreempts() && !state.policy().preemption().equals("off")) {
            throw new Waits(
                    "preemptionPolicy: Never is not supported while Stoker's policy preempts; use another PriorityClass");
        }
        Map<WorkerRequest, Integer> shapes = new LinkedHashMap<>();
        members.forEach(one -> shapes.merge(cache.usage.request(state, one.pod), 1, Integer::sum));
        List<Role> roles = new ArrayList<>();
        shapes.forEach(
                (shape, count) -> roles.add(new Role("shape-" + (roles.size() + 1), count, shape)));
        SortedMap<String, String> labels = new TreeMap<>();
        String selector = selector(state, gang, members);
        if (!selector.isEmpty()) {
            NodeSelector.parse(selector);
            labels.put(NodeSelector.LABEL, selector);
        }
        String queue =
                !first.queue().isEmpty()
                        ? first.queue()
                        : state.queues().containsKey(gang.namespace)
                                ? gang.namespace
                                : JobSpec.DEFAULT_QUEUE;
        return JobSpec.named(
                        cut(members.size() == 1 ? members.getFirst().pod.name() : gang.name, 128))
                .toBuilder()
                .queue(queue)
                .user(user(gang.namespace))
                .priority(priority(state, queue, first))
                .workers(members.size())
                .worker(roles.getFirst().worker())
                .roles(roles.size() > 1 ? roles : List.of())
                .workload(
                        new Workload.Builtin(
                                JobFeature.PODS_EXECUTOR,
                                new TreeMap<>(
                                        Map.of("namespace", gang.namespace, "gang", gang.name))))
                .time(new TimeRules(first.limitMillis(), 0, 0, 0))
                .topology(first.topology())
                .retries(RETRIES)
                .failures(FailureRules.USUAL)
                .labels(labels)
                .build();
    }

    /// A pod without a PriorityClass has the value 0, and its queue caps that default.
    private static int priority(ClusterState state, String queue, Needs pod) {
        return pod.priority() == 0
                ? QueueAdmission.of(queue, state.queues()::get).capped(JobSpec.NORMAL_PRIORITY)
                : Math.clamp(
                        (long) JobSpec.NORMAL_PRIORITY + pod.priority(), -1_000_000, 1_000_000);
    }

    /// {@return the nodes that suit every one of these pods}
    String selector(ClusterState state, Gang gang, List<Tracked> members) throws Waits {
        Set<String> all = new TreeSet<>();
        for (Tracked one : members) {
            Needs needs = one.needs();
            all.addAll(needs.selector());
            all.addAll(cache.usage.conditions(state, one.pod));
            for (String claim : needs.claims()) {
                all.addAll(related(gang, related(gang, claim).volume()).selector());
            }
            cache.taints.keySet().stream()
                    .filter(taints -> !Taint.tolerated(taints, needs.tolerations()))
                    .forEach(taints -> all.add("!" + KubeNode.TAINTS + "=" + Taint.label(taints)));
        }
        if (agents(state)) {
            all.add(NodeSelector.KUBERNETES);
        }
        return String.join(",", all);
    }
}
