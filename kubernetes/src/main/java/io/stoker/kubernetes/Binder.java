package io.stoker.kubernetes;

import io.stoker.control.state.ClusterState;
import io.stoker.control.state.Job;
import io.stoker.kubernetes.object.Amounts;
import io.stoker.kubernetes.object.Call;
import io.stoker.kubernetes.object.Extender;
import io.stoker.kubernetes.object.Placement;
import io.stoker.kubernetes.object.Pod;
import io.stoker.kubernetes.object.Waits;
import io.stoker.model.Cause;
import io.stoker.model.JobSpec;
import io.stoker.model.NodeSelector;
import io.stoker.model.Role;
import io.stoker.model.WorkerExit;
import io.stoker.model.feature.PodJob;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// Gives waiting pods the places of their job's workers. A bind cannot be undone, so none is sent
/// before every pod has passed all checks.
final class Binder {
    private final Cache cache;
    private final GangJobs jobs;
    private final PodNodes nodes;
    private final PodCalls calls;
    private final SchedulerCalls scheduler;
    private final Explanations explanations;
    private final Placeholders placeholders;
    private final Places places;

    Binder(
            Cache cache,
            GangJobs jobs,
            PodNodes nodes,
            PodCalls calls,
            SchedulerCalls scheduler,
            Explanations explanations,
            Placeholders placeholders) {
        this.cache = cache;
        this.jobs = jobs;
        this.nodes = nodes;
        this.calls = calls;
        this.scheduler = scheduler;
        this.explanations = explanations;
        this.placeholders = placeholders;
        places = new Places(cache, nodes, scheduler, explanations);
    }

    /// Binds pods to all these workers, or to none.
    void start(ClusterState state, Gang gang, Job job, List<Slot> slots) {
        gang.shortSince = 0;
        Map<Tracked, Slot> chosen = match(state, gang, job, slots);
        if (chosen.size() < slots.size()) {
            gang.problem =
                    new Waits(
                            Waits.INCOMPLETE,
                            "gang %s has %d of its %d pods"
                                    .formatted(gang.name, chosen.size(), slots.size()),
                            false);
            places.assign(gang, Map.of());
            if (cache.now < gang.expectedUntil
                    && Group.returnMillis(cache, gang) > 0
                    && gang.waiting.size() < slots.size()) {
                cache.markAt(gang.expectedUntil, gang);
            } else {
                places.requeue(state, gang, job, "its pods have changed");
            }
            return;
        }
        if (nodes.conflicts.overtakes(state, gang, chosen)) {
            places.assign(gang, Map.of());
            return;
        }
        places.assign(gang, chosen);
        if (cache.extender
                && (awaitsVictims(state, gang, job, chosen)
                        || !places.allHeld(state, gang, job, chosen))) {
            return;
        }
        // kube-scheduler retries a pod with affinity to its leader only after the leader is bound.
        Optional<Tracked> unchecked =
                chosen.keySet().stream()
                        .filter(one -> cache.extender && one.held == null)
                        .findFirst();
        // A gang that has kept its turn was placed before these pods existed.
        boolean placedEarly =
                gang.expectedUntil != 0
                        || cache.now < gang.adoptedUntil && slots.size() == job.spec().workers();
        if (placedEarly && !jobs.asksTheSame(state, gang, job.spec())) {
            places.requeue(state, gang, job, "its pods have changed");
        } else if (misfit(state, gang, chosen).orElse(null)
                instanceof Map.Entry<Slot, String> misfit) {
            // The attempt ends at no cost to its retries.
            cache.exit(misfit.getKey().as(), new WorkerExit(126, Cause.NODE, misfit.getValue()));
            explanations.backoff(
                    gang, "job %d is placed again: %s".formatted(job.id(), misfit.getValue()));
        } else if (unchecked.isPresent() && AffinityDomains.breakRules(cache, chosen)) {
            places.giveUp(state, gang, job, unchecked.get(), "its affinity would not hold");
        } else if (placeholders.clear(gang, job, chosen)) {
            bindAll(gang, chosen);
        }
    }

    private void bindAll(Gang gang, Map<Tracked, Slot> chosen) {
        chosen.forEach((one, slot) -> bind(gang, one, slot));
        // Pods with affinity to these can pass only now.
        chosen.keySet().stream()
                .flatMap(one -> Stream.ofNullable(one.place))
                .forEach(place -> place.rejected = false);
        gang.progressAt = cache.now;
        gang.conflicts = 0;
        gang.unexplainedUntil = 0;
        gang.stopsConflicts = false;
        gang.expectedUntil = 0;
        gang.tried.clear();
    }

    private boolean awaitsVictims(
            ClusterState state, Gang gang, Job job, Map<Tracked, Slot> chosen) {
        if (!gang.stopsConflicts
                || job.spec().labels().containsKey(PodJob.NEVER_PREEMPTS)
                || misfit(state, gang, chosen).isPresent()
                || !nodes.conflicts.clear(state, gang, job, chosen)) {
            return false;
        }
        gang.progressAt = cache.now;
        chosen.forEach((one, slot) -> {
            Tracked.Place place = Objects.requireNonNull(one.place);
            place.since = cache.now;
            place.rejected = false;
            if (Places.refuses(one, slot)) {
                scheduler.answer(
                        one,
                        Extender.Answer.error(
                                "waiting for preempted pods to leave node " + slot.node()));
            }
        });
        return true;
    }

    /// Takes further pods back from their waiting jobs where they suit the places of lost pods.
    void recall(ClusterState state, Gang gang, Job job, List<Slot> slots) {
        for (Slot slot : slots.stream().skip(gang.waiting.size()).toList()) {
            for (Tracked one : cache.group(gang)) {
                if (one.gang instanceof Gang own
                        && own.alone()
                        && !one.needs().member().first()
                        && state.jobs().get(own.jobId) instanceof Job waiting
                        && !waiting.holds()
                        && !waiting.claimed()
                        && waiting.heldBy().isEmpty()
                        && waiting.spec().queue().equals(job.spec().queue())
                        && waiting.spec().worker().equals(job.spec().workerOf(slot.worker().rank()))
                        && nodes.matching(nodes.declared(state, own, one)).contains(slot.node())) {
                    cache.update(one, () -> cache.drop(own));
                    break;
                }
            }
        }
    }

    /// Binds replacements to the places of lost pods, each as soon as it can be.
    ///
    /// @return the pods that have such a place, or will have when its old pod has stopped
    Map<Tracked, Slot> join(ClusterState state, Gang gang, Job job, List<Slot> slots) {
        Map<Tracked, Slot> chosen = match(state, gang, job, slots);
        chosen.entrySet()
                .removeIf(pair ->
                        !pair.getValue().occupied()
                                && (Places.refuses(pair.getKey(), pair.getValue())
                                        || misfit(
                                                        state,
                                                        gang,
                                                        Map.of(pair.getKey(), pair.getValue()))
                                                .isPresent()));
        Map<Tracked, Slot> vacant = new LinkedHashMap<>(chosen);
        vacant.values().removeIf(Slot::occupied);
        places.assign(gang, vacant);
        vacant.forEach((one, slot) -> bind(gang, one, slot));
        return chosen;
    }

    /// A pod keeps its worker. The others go to their role, else to a node that suits them, else to
    /// any worker of their size.
    private Map<Tracked, Slot> match(ClusterState state, Gang gang, Job job, List<Slot> slots) {
        Map<Placement, Slot> open = new LinkedHashMap<>();
        slots.forEach(slot -> open.put(slot.as(), slot));
        Map<Tracked, Slot> chosen = new LinkedHashMap<>();
        for (Tracked one : gang.waiting) {
            if (one.place != null && open.remove(one.place.as) instanceof Slot slot) {
                chosen.put(one, slot);
            }
        }
        if (open.isEmpty()) {
            return chosen;
        }
        Map<GangJobs.Shape, ArrayDeque<Tracked>> byShape = new LinkedHashMap<>();
        for (Tracked one : gang.ranked()) {
            try {
                if (!chosen.containsKey(one)) {
                    byShape.computeIfAbsent(
                                    jobs.shape(state, gang, one, Conflicts.Reach.OFFERED),
                                    _ -> new ArrayDeque<>())
                            .add(one);
                }
            } catch (Waits unusable) {
                gang.problem = unusable;
            }
        }
        JobSpec spec = job.spec();
        List<GangJobs.Shape> byRank =
                (spec.roles().isEmpty()
                                ? List.of(new Role("all", spec.workers(), spec.worker()))
                                : spec.roles())
                        .stream()
                                .flatMap(role ->
                                        Collections.nCopies(
                                                role.workers(), GangJobs.Shape.of(spec, role))
                                                .stream())
                                .toList();
        for (int round = 0; round < 3; round++) {
            for (Slot slot : List.copyOf(open.values())) {
                GangJobs.Shape role = byRank.get(slot.worker().rank());
                for (GangJobs.Shape shape : round == 0 ? Set.of(role) : byShape.keySet()) {
                    if (shape.request().equals(role.request())
                            && byShape.get(shape) instanceof ArrayDeque<Tracked> pods
                            && !pods.isEmpty()
                            && (round != 1
                                    || nodes.matching(shape.conditions()).contains(slot.node()))) {
                        chosen.put(pods.remove(), slot);
                        open.remove(slot.as());
                        break;
                    }
                }
            }
        }
        return chosen;
    }

    private Optional<Map.Entry<Slot, String>> misfit(
            ClusterState state, Gang gang, Map<Tracked, Slot> chosen) {
        Map<String, Amounts> used = new LinkedHashMap<>();
        Map<String, List<Pod>> added = new LinkedHashMap<>();
        for (var pair : chosen.entrySet()) {
            Slot slot = pair.getValue();
            Pod pod = pair.getKey().pod.boundTo(slot.node(), Optional.of(slot.as()));
            List<Pod> beside = added.computeIfAbsent(slot.node(), _ -> new ArrayList<>());
            beside.add(pod);
            Optional<String> why =
                    cache.usage
                            .misfit(
                                    pod,
                                    NodeSelector.matcher(
                                            String.join(
                                                    ",",
                                                    nodes.declared(state, gang, pair.getKey()))),
                                    used)
                            .or(() ->
                                    cache.extender
                                            ? Optional.empty()
                                            : nodes.tooManyVolumes(slot.node(), beside));
            if (why.isPresent()) {
                return Optional.of(Map.entry(slot, why.get()));
            }
        }
        return Optional.empty();
    }

    private void bind(Gang gang, Tracked one, Slot slot) {
        if (!cache.extender || one.held != null) {
            calls.start(
                    one,
                    new Call.Bind(
                            one.pod.boundTo(slot.node(), Optional.of(slot.as())), !cache.extender),
                    why -> refused(gang, slot.as(), why));
        }
    }

    void refused(Gang gang, Placement as, String why) {
        cache.exit(as, new WorkerExit(126, Cause.NODE, "Kubernetes refused: " + why));
        explanations.backoff(gang, "job %d could not bind its pods: %s".formatted(as.jobId(), why));
    }
}
