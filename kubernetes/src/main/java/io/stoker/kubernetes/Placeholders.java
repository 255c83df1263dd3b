package io.stoker.kubernetes;

import io.stoker.control.state.ClusterState;
import io.stoker.control.state.Job;
import io.stoker.kubernetes.gang.Gang;
import io.stoker.kubernetes.gang.Slot;
import io.stoker.kubernetes.gang.Tracked;
import io.stoker.kubernetes.object.Amounts;
import io.stoker.kubernetes.object.Pod;
import io.stoker.kubernetes.object.Waits;
import io.stoker.model.feature.PodJob;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// Preempts other schedulers' pods of negative priority, which keep spare nodes running. Their room
/// is shown to the planner first; they are deleted only when a gang has passed all checks there.
final class Placeholders {
    private static final long DISPLACED_MILLIS = 60_000;
    private static final long RETRY_MILLIS = 10_000;

    /// A search reads the pods of many nodes.
    private static final int SEARCHES_A_SECOND = 20;

    private final Cache cache;
    private final GangJobs jobs;
    private final PodNodes nodes;
    private final PodCalls calls;
    private final Budgets budgets;
    private final Set<Gang> searchedLately = new LinkedHashSet<>();
    private long second;
    private int searches;

    Placeholders(Cache cache, GangJobs jobs, PodNodes nodes, PodCalls calls, Budgets budgets) {
        this.cache = cache;
        this.jobs = jobs;
        this.nodes = nodes;
        this.calls = calls;
        this.budgets = budgets;
    }

    /// Stops counting the placeholders without which a waiting gang would fit.
    void displaceFor(ClusterState state, Gang gang) {
        searches = second == cache.now / 1_000 ? searches : 0;
        second = cache.now / 1_000;
        if (cache.placeholders.isEmpty()
                || !GangJobs.preempts(state)
                || searchedLately.contains(gang)
                || !(state.jobs().get(gang.jobId) instanceof Job job)
                || job.spec().labels().containsKey(PodJob.NEVER_PREEMPTS)
                || searches >= SEARCHES_A_SECOND) {
            return;
        }
        searchedLately.add(gang);
        cache.at(cache.now + RETRY_MILLIS, () -> searchedLately.remove(gang));
        Map<GangJobs.Shape, ArrayDeque<Pod>> left = new LinkedHashMap<>();
        try {
            for (Tracked one : jobs.members(state, gang)) {
                left.computeIfAbsent(
                                jobs.shape(state, gang, one, Conflicts.Reach.OFFERED),
                                _ -> new ArrayDeque<>())
                        .add(one.pod);
            }
        } catch (Waits changed) {
            return;
        }
        int priority = gang.waiting.iterator().next().needs().priority();
        List<Tracked> candidates =
                cache.placeholders.stream()
                        .filter(one ->
                                !one.displaced
                                        && one.pod.traits().priority() < priority
                                        && !budgets.forbids(one.pod)
                                        && left.keySet().stream()
                                                .anyMatch(shape ->
                                                        nodes.matching(shape.conditions())
                                                                .contains(one.pod.node())))
                        .toList();
        if (!candidates.isEmpty()) {
            searches++;
            search(left, candidates);
        }
    }

    private void search(Map<GangJobs.Shape, ArrayDeque<Pod>> left, List<Tracked> candidates) {
        Map<String, List<Pod>> planned = new LinkedHashMap<>();
        cache.nodes.keySet().forEach(node -> fill(node, left, planned));
        List<Tracked> displaced = new ArrayList<>();
        for (Tracked one : candidates) {
            if (!left.isEmpty()) {
                set(one, true);
                displaced.add(one);
                fill(one.pod.node(), left, planned);
            }
        }
        for (Tracked one : displaced) {
            set(one, false);
            if (left.isEmpty() && !fit(planned.getOrDefault(one.pod.node(), List.of()))) {
                set(one, true);
                cache.at(cache.now + DISPLACED_MILLIS, () -> set(one, one.pod.deleting()));
            }
        }
    }

    private void fill(
            String node,
            Map<GangJobs.Shape, ArrayDeque<Pod>> left,
            Map<String, List<Pod>> planned) {
        List<Pod> here = planned.computeIfAbsent(node, _ -> new ArrayList<>());
        left.forEach((shape, pods) -> {
            while (!pods.isEmpty() && nodes.matching(shape.conditions()).contains(node)) {
                here.add(pods.getFirst().boundTo(node, Optional.empty()));
                if (!fit(here)) {
                    here.removeLast();
                    return;
                }
                pods.removeFirst();
            }
        });
        left.values().removeIf(ArrayDeque::isEmpty);
    }

    private boolean fit(List<Pod> pods) {
        Map<String, Amounts> used = new LinkedHashMap<>();
        return pods.stream().allMatch(pod -> cache.usage.misfit(pod, _ -> true, used).isEmpty());
    }

    private void set(Tracked one, boolean displaced) {
        cache.update(one, () -> one.displaced = displaced);
    }

    /// Deletes the displaced pods that are in a placed gang's way.
    ///
    /// @return whether none is left
    boolean clear(Gang gang, Job job, Map<Tracked, Slot> chosen) {
        boolean clear = true;
        for (Tracked one : cache.placeholders.stream().filter(each -> each.displaced).toList()) {
            List<Tracked> here =
                    chosen.entrySet().stream()
                            .filter(pair -> pair.getValue().node().equals(one.pod.node()))
                            .map(Map.Entry::getKey)
                            .toList();
            if (here.isEmpty()) {
                continue;
            }
            clear = false;
            gang.recordProgress(cache.now);
            cache.markAt(cache.now + 500, gang);
            if (one.pod.deleting()
                    || here.stream()
                            .allMatch(pod ->
                                    !pod.needs().neverPreempts()
                                            && pod.needs().priority()
                                                    > one.pod.traits().priority())) {
                calls.stop(one, false, "preempted for job " + job.id());
            } else {
                set(one, false);
            }
        }
        return clear;
    }
}
