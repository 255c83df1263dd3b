package io.stoker.kubernetes;

import io.stoker.control.kubernetes.PodMoves;
import io.stoker.control.state.ClusterState;
import io.stoker.control.state.Job;
import io.stoker.kubernetes.object.Amounts;
import io.stoker.kubernetes.object.Call;
import io.stoker.kubernetes.object.Extender;
import io.stoker.kubernetes.object.Placement;
import io.stoker.kubernetes.object.Pod;
import io.stoker.kubernetes.object.Traits;
import io.stoker.kubernetes.object.Waits;
import io.stoker.model.Cause;
import io.stoker.model.Command;
import io.stoker.model.JobSpec;
import io.stoker.model.NodeSelector;
import io.stoker.model.Role;
import io.stoker.model.WorkerExit;
import io.stoker.model.feature.PodJob;
import io.stoker.server.http.StoredText;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongFunction;
import java.util.stream.Stream;

/// Gives waiting pods the places of their job's workers. A bind cannot be undone, so none is sent
/// before every pod has passed all checks.
final class Binder {
    /// Longer than kube-scheduler's maximum backoff.
    private static final long FILTER_MILLIS = 45_000;

    /// Longer than kube-scheduler waits for volumes and devices.
    static final long PREPARE_MILLIS = 660_000;

    /// The devices of a pod that has just ended are free a moment later.
    private static final long DEALLOCATE_MILLIS = 3_000;

    private final Cache cache;
    private final GangJobs jobs;
    private final PodNodes nodes;
    private final PodCalls calls;
    private final SchedulerCalls scheduler;
    private final Explanations explanations;
    private final Placeholders placeholders;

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
            assign(gang, Map.of());
            if (cache.now < gang.expectedUntil
                    && Group.returnMillis(cache, gang) > 0
                    && gang.waiting.size() < slots.size()) {
                cache.markAt(gang.expectedUntil, gang);
            } else {
                requeue(state, gang, job, "its pods have changed");
            }
            return;
        }
        if (nodes.conflicts.overtakes(state, gang, chosen)) {
            assign(gang, Map.of());
            return;
        }
        assign(gang, chosen);
        if (cache.extender
                && (awaitsVictims(state, gang, job, chosen)
                        || !allHeld(state, gang, job, chosen))) {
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
            requeue(state, gang, job, "its pods have changed");
        } else if (misfit(state, gang, chosen).orElse(null)
                instanceof Map.Entry<Slot, String> misfit) {
            // The attempt ends at no cost to its retries.
            cache.exit(misfit.getKey().as(), new WorkerExit(126, Cause.NODE, misfit.getValue()));
            explanations.backoff(
                    gang, "job %d is placed again: %s".formatted(job.id(), misfit.getValue()));
        } else if (unchecked.isPresent() && AffinityDomains.breakRules(cache, chosen)) {
            giveUp(state, gang, job, unchecked.get(), "its affinity would not hold");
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
            if (refuses(one, slot)) {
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
                                && (refuses(pair.getKey(), pair.getValue())
                                        || misfit(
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

    private void assign(Gang gang, Map<Tracked, Slot> chosen) {
        for (Tracked one : gang.waiting) {
            Slot slot = chosen.get(one);
            if (slot == null
                    || one.place == null
                    || !one.place.as.equals(slot.as())
                    || !one.place.node.equals(slot.node())) {
                one.unplace();
                one.place =
                        slot == null ? null : new Tracked.Place(slot.as(), slot.node(), cache.now);
                gang.progressAt = slot == null ? gang.progressAt : cache.now;
            }
            if (slot != null) {
                explanations.wake(one);
            }
        }
    }

    private static boolean refuses(Tracked one, Slot slot) {
        return one.filter != null && !one.filter.nodes().contains(slot.node());
    }

    /// {@return whether kube-scheduler waits to bind every pod} It counts those as on their nodes,
    /// so it has checked the rules between them.
    private boolean allHeld(ClusterState state, Gang gang, Job job, Map<Tracked, Slot> chosen) {
        Tracked missing = null;
        boolean preparing = false;
        for (var pair : chosen.entrySet()) {
            Tracked one = pair.getKey();
            Tracked.Place place = Objects.requireNonNull(one.place);
            if (refuses(one, pair.getValue())) {
                move(state, gang, job, one, pair.getValue());
                return false;
            }
            if (one.held != null || MemberRules.follows(one, chosen.keySet())) {
                continue;
            }
            if ((place.rejected || staysRejected(job, one, place.node))
                    && !place.accepted
                    && cache.expired(gang, place.since, DEALLOCATE_MILLIS)) {
                giveUp(
                        state,
                        gang,
                        job,
                        one,
                        StoredText.plain(one.needs().filters().unschedulable()));
                return false;
            }
            missing = one;
            preparing |= place.accepted && !GangJobs.isPlain(one);
        }
        // kube-scheduler may still be working through the pods that came earlier.
        long since =
                missing != null && missing.answered == null && !missing.needs().filters().rejected()
                        ? Math.clamp(
                                cache.newPodAt, gang.progressAt, gang.progressAt + PREPARE_MILLIS)
                        : gang.progressAt;
        if (missing != null
                && cache.expired(gang, since, preparing ? PREPARE_MILLIS : FILTER_MILLIS)) {
            chosen.keySet().stream()
                    .filter(one -> one.held == null)
                    .forEach(one -> one.offer = null);
            giveUp(state, gang, job, missing, "timeout");
        }
        return missing == null;
    }

    /// kube-scheduler's refusal may be older than the place and still hold: a plain pod's first
    /// plan does not wait for it, and a conflicting pod may have come since.
    private boolean staysRejected(Job job, Tracked one, String node) {
        boolean unfiltered =
                one.needs().filters().unsupported().isEmpty()
                        && job.attemptCount() == 1
                        && job.spec().labels().containsKey(PodJob.NEVER_PREEMPTS);
        return one.needs().filters().rejected()
                && (unfiltered && one.answered == null
                        || !nodes.conflicts.colliding(one, node).isEmpty());
    }

    private void move(ClusterState state, Gang gang, Job job, Tracked one, Slot slot) {
        List<String> offered = Objects.requireNonNull(one.filter).nodes();
        Set<String> passed = new LinkedHashSet<>(offered);
        // A spread constraint may allow the planned nodes in another order.
        for (Tracked other : gang.waiting) {
            if (!one.needs().filters().spreads().isEmpty()
                    && other.place instanceof Tracked.Place place
                    && !place.accepted
                    && passed.contains(place.node)
                    && one.isLike(other)
                    && job.spec()
                            .workerOf(place.as.rank())
                            .equals(job.spec().workerOf(slot.as().rank()))) {
                other.place = one.place;
                one.place = place;
                return;
            }
        }
        Optional<LongFunction<Command>> move =
                PodMoves.plan(
                        state, cache.now, slot.worker(), node -> passed.contains(node.name()));
        if (move.isPresent()) {
            cache.proposeForJob(job.id(), move.get());
        } else if (one.pod.traits().exclusive().contains(Traits.DEVICES)
                && cache.now < Objects.requireNonNull(one.place).since + DEALLOCATE_MILLIS) {
            scheduler.answer(
                    one, Extender.Answer.error("waiting for the devices of node " + slot.node()));
        } else {
            if (!othersAccepted(gang, one)) {
                nodes.offered(state, gang, one, offered);
            }
            giveUp(
                    state,
                    gang,
                    job,
                    one,
                    "node %s does not pass, and those that do are full".formatted(slot.node()));
        }
    }

    private static boolean othersAccepted(Gang gang, Tracked one) {
        return gang.waiting.stream()
                .anyMatch(other -> other != one && other.place != null && other.place.accepted);
    }

    private void giveUp(ClusterState state, Gang gang, Job job, Tracked one, String detail) {
        boolean conflict =
                othersAccepted(gang, one) || cache.of(job.id()).stream().anyMatch(Tracked::alive);
        // Otherwise it might empty one node after another.
        if (one.place != null
                && nodes.conflicts.colliding(one, one.place.node).isEmpty()
                && !job.spec().labels().containsKey(PodJob.NEVER_PREEMPTS)) {
            gang.unexplainedUntil = cache.now + PREPARE_MILLIS;
        }
        gang.conflict =
                "kube-scheduler did not accept pod %s%s: %s"
                        .formatted(
                                one.pod.name(), conflict ? " together with its gang" : "", detail);
        if (conflict) {
            // The same plan would fail in the same way, and holds GPUs each time.
            gang.pausedUntil = cache.now + (1_000L << Math.min(gang.conflicts++, 6));
            gang.tried.add(gang.domain);
        }
        requeue(state, gang, job, gang.conflict);
    }

    private void requeue(ClusterState state, Gang gang, Job job, String why) {
        gang.expectedUntil = 0;
        gang.adoptedUntil = 0;
        gang.layoutUntil = 0;
        assign(gang, Map.of());
        cache.requeue(state, job, why, false);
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
