package io.stoker.kubernetes;

import io.stoker.control.state.ClusterState;
import io.stoker.control.state.Job;
import io.stoker.kubernetes.GangJobs.Shape;
import io.stoker.kubernetes.gang.Gang;
import io.stoker.kubernetes.gang.Slot;
import io.stoker.kubernetes.gang.Tracked;
import io.stoker.kubernetes.object.Placement;
import io.stoker.kubernetes.object.Waits;
import io.stoker.model.Cause;
import io.stoker.model.JobSpec;
import io.stoker.model.Role;
import io.stoker.model.WorkerExit;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.stream.Stream;

/// Gives waiting pods the places of their job's workers. A bind cannot be undone, so none is sent
/// before every pod has passed all checks.
final class Binder {
    private final Cache cache;
    private final GangJobs jobs;
    private final PodNodes nodes;
    private final Explanations explanations;
    private final Placeholders placeholders;

    Binder(
            Cache cache,
            GangJobs jobs,
            PodNodes nodes,
            Explanations explanations,
            Placeholders placeholders) {
        this.cache = cache;
        this.jobs = jobs;
        this.nodes = nodes;

        this.explanations = explanations;
        this.placeholders = placeholders;
    }

    /// Binds pods to all these workers, or to none.
    void start(ClusterState state, Gang gang, Job job, List<Slot> slots) {
        gang.startBinding(cache.now);
        Map<Tracked, Slot> chosen = match(state, gang, job, slots);
        if (chosen.size() < slots.size()) {
            awaitPods(state, gang, job, chosen.size(), slots.size());
            return;
        }
        if (nodes.conflicts.giveWay(state, gang, chosen)) {
            gang.unplace();
            return;
        }
        assign(gang, chosen);
        if (!cache.mode.prepare(state, gang, job, chosen)) {
            return;
        }
        // A gang that has kept its turn was placed before these pods existed.
        boolean placedEarly =
                gang.phase().keptTurn().isPresent()
                        || gang.adoptionEnd(cache.now).isPresent()
                                && slots.size() == job.spec().workers();
        if (placedEarly && !jobs.asksTheSame(state, gang, job.spec())) {
            requeueChanged(state, gang, job);
        } else if (nodes.misfit(state, gang, chosen).orElse(null)
                instanceof Map.Entry<Slot, String> misfit) {
            cache.usage.roundUpIfShort(state, gang, chosen, misfit.getKey().node());
            // The attempt ends at no cost to its retries.
            cache.exit(misfit.getKey().as(), new WorkerExit(126, Cause.NODE, misfit.getValue()));
            explanations.backoff(
                    gang, "job %d is placed again: %s".formatted(job.id(), misfit.getValue()));
        } else if (cache.mode.confirm(state, gang, job, chosen)
                && placeholders.clear(gang, job, chosen)) {
            chosen.forEach((one, slot) -> bind(gang, one, slot));
            // Pods with affinity to these can pass only now.
            chosen.keySet().stream()
                    .flatMap(one -> Stream.ofNullable(one.place))
                    .forEach(place -> place.rejected = false);
            gang.recordBinds(cache.now);
        }
    }

    /// Only a restarted gang keeps its places while pods are missing.
    private void awaitPods(ClusterState state, Gang gang, Job job, int matched, int needed) {
        gang.problem = gang.incomplete(matched, needed);
        gang.unplace();
        OptionalLong turnEnd = gang.turnEnd(cache.now);
        if (turnEnd.isPresent()
                && Group.returnMillis(cache, gang) > 0
                && gang.waiting.size() < needed) {
            cache.markAt(turnEnd.getAsLong(), gang);
        } else {
            requeueChanged(state, gang, job);
        }
    }

    private void requeueChanged(ClusterState state, Gang gang, Job job) {
        gang.giveUpPlaces(cache.now);
        cache.requeue(state, job, "its pods have changed", false);
    }

    private void assign(Gang gang, Map<Tracked, Slot> chosen) {
        for (Tracked pod : gang.waiting) {
            if (!(chosen.get(pod) instanceof Slot slot)) {
                pod.unplace();
                continue;
            }
            if (pod.place == null
                    || !pod.place.as.equals(slot.as())
                    || !pod.place.node.equals(slot.node())) {
                pod.unplace();
                pod.place = new Tracked.Place(slot.as(), slot.node(), cache.now);
                gang.recordProgress(cache.now);
            }
            cache.mode.placed(pod);
        }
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
                                        || nodes.misfit(
                                                        state,
                                                        gang,
                                                        Map.of(pair.getKey(), pair.getValue()))
                                                .isPresent()));
        Map<Tracked, Slot> vacant = new LinkedHashMap<>(chosen);
        vacant.values().removeIf(Slot::occupied);
        assign(gang, vacant);
        vacant.forEach((one, slot) -> bind(gang, one, slot));
        return chosen;
    }

    private Map<Tracked, Slot> match(ClusterState state, Gang gang, Job job, List<Slot> slots) {
        var matching = new Matching(slots);
        matching.keepPlaces(gang);
        if (!matching.open.isEmpty()) {
            matching.readShapes(state, gang, job.spec());
            matching.assignByRole();
            matching.assignBySelector();
            matching.assignBySize();
        }
        return matching.chosen;
    }

    /// Pairs waiting pods with workers.
    private final class Matching {
        private final Map<Tracked, Slot> chosen = new LinkedHashMap<>();
        private final Map<Placement, Slot> open = new LinkedHashMap<>();
        private final Map<Shape, ArrayDeque<Tracked>> unmatched = new LinkedHashMap<>();
        private final List<Shape> byRank = new ArrayList<>();

        Matching(List<Slot> slots) {
            slots.forEach(slot -> open.put(slot.as(), slot));
        }

        void keepPlaces(Gang gang) {
            for (Tracked pod : gang.waiting) {
                if (pod.place != null && open.remove(pod.place.as) instanceof Slot slot) {
                    chosen.put(pod, slot);
                }
            }
        }

        void readShapes(ClusterState state, Gang gang, JobSpec spec) {
            for (Tracked pod : gang.ranked()) {
                try {
                    if (!chosen.containsKey(pod)) {
                        Shape shape = jobs.shape(state, gang, pod, Conflicts.Reach.OFFERED);
                        unmatched.computeIfAbsent(shape, _ -> new ArrayDeque<>()).add(pod);
                    }
                } catch (Waits unusable) {
                    gang.problem = unusable;
                }
            }
            List<Role> roles =
                    spec.roles().isEmpty()
                            ? List.of(new Role("all", spec.workers(), spec.worker()))
                            : spec.roles();
            roles.forEach(role ->
                    byRank.addAll(Collections.nCopies(role.workers(), Shape.of(spec, role))));
        }

        void assignByRole() {
            assignFirst(slot -> Stream.of(roleOf(slot)).filter(unmatched::containsKey));
        }

        void assignBySelector() {
            assignFirst(slot ->
                    sameSize(slot)
                            .filter(shape ->
                                    nodes.matching(shape.conditions()).contains(slot.node())));
        }

        void assignBySize() {
            assignFirst(this::sameSize);
        }

        private Shape roleOf(Slot slot) {
            return byRank.get(slot.worker().rank());
        }

        private Stream<Shape> sameSize(Slot slot) {
            return unmatched.keySet().stream()
                    .filter(shape -> shape.request().equals(roleOf(slot).request()));
        }

        private void assignFirst(Function<Slot, Stream<Shape>> candidates) {
            for (Slot slot : List.copyOf(open.values())) {
                if (candidates.apply(slot).findFirst().orElse(null) instanceof Shape shape) {
                    ArrayDeque<Tracked> pods = Objects.requireNonNull(unmatched.get(shape));
                    chosen.put(pods.remove(), slot);
                    open.remove(slot.as());
                    if (pods.isEmpty()) {
                        unmatched.remove(shape);
                    }
                }
            }
        }
    }

    private void bind(Gang gang, Tracked pod, Slot slot) {
        cache.mode.bind(pod, slot, why -> refused(gang, slot.as(), why));
    }

    void refused(Gang gang, Placement as, String why) {
        cache.exit(as, new WorkerExit(126, Cause.NODE, "Kubernetes refused: " + why));
        explanations.backoff(gang, "job %d could not bind its pods: %s".formatted(as.jobId(), why));
    }
}
