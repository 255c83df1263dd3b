package io.stoker.kubernetes;

import io.stoker.control.state.ClusterState;
import io.stoker.kubernetes.gang.Gang;
import io.stoker.kubernetes.gang.GangPhase;
import io.stoker.kubernetes.gang.Tracked;
import io.stoker.kubernetes.gang.Tracked.Filter;
import io.stoker.kubernetes.object.Extender;
import io.stoker.kubernetes.object.Extender.Answer;
import io.stoker.kubernetes.object.ParkedPods;
import io.stoker.kubernetes.object.Waits;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Answers kube-scheduler. It handles one pod at a time, so `filter` waits only briefly, and only
/// for a decision that is under way. Its `bind` calls run side by side and wait for the whole gang.
public final class SchedulerCalls {
    private static final long DECISION_MILLIS = 1_000;

    /// How long a gang's first pod waits for the others. A refusal would cost a backoff.
    private static final long GATHER_MILLIS = 200;

    /// After this the pod is filtered again, so that no bind rests on old checks.
    private static final long HOLD_MILLIS = 50_000;

    /// Time for kube-scheduler to forget the nodes of released pods.
    private static final long UNPARK_MILLIS = 5_000;

    /// The waiting jobs from which on pods are parked.
    private static final int LONG_QUEUE = 200;

    private static final int SMALL_GANG = 16;
    private static final Answer UNPLANNED = Answer.error("Stoker has not planned the pod yet");

    /// Jobs whose only waiting pod can be bound now.
    final SequencedSet<Long> bindable = new LinkedHashSet<>();

    private final Cache cache;
    private final PodNodes nodes;
    private final Explanations explanations;
    private final List<Filter> open = new ArrayList<>();

    SchedulerCalls(Cache cache, PodNodes nodes, Explanations explanations) {
        this.cache = cache;
        this.nodes = nodes;
        this.explanations = explanations;
    }

    /// @param key see [Pod#key]
    public void filter(
            long now, String key, String uid, List<String> offered, Consumer<Answer> done) {
        cache.filteredAt = now;
        if (find(key, uid) instanceof Tracked one) {
            // kube-scheduler first offers a nominated node alone, and all nodes right after an
            // error.
            one.nominationRefused =
                    !one.nominationRefused
                            && offered.equals(List.of(one.pod.traits().nominated()))
                            && (one.place == null || !offered.contains(one.place.node));
            if (one.nominationRefused) {
                done.accept(Answer.error("the pod is not planned for its nominated node"));
                return;
            }
        }
        open.add(new Filter(key, uid, offered, now, done));
    }

    /// @return what to run when the caller has disconnected
    public Runnable bind(String key, String uid, String node, Consumer<Answer> done) {
        Tracked one = find(key, uid);
        if (one != null && cache.parked.has(one.pod)) {
            Runnable end = cache.parked.hold(one.pod, done, one.told);
            // Pods that came together do not return together.
            cache.at(
                    cache.now
                            + ParkedPods.MAX_MILLIS
                            - Math.floorMod(uid.hashCode(), ParkedPods.MAX_MILLIS / 3),
                    end);
            return end;
        }
        if (one == null
                || one.gang == null
                || one.place == null
                || !one.place.accepted
                || !one.place.node.equals(node)) {
            done.accept(Answer.error("the pod is placed again"));
            return () -> {};
        }
        one.release(Answer.error("a later call replaces this one"));
        one.held = done;
        cache.mark(one.gang);
        if (one.gang.waiting.size() == 1) {
            bindable.add(one.gang.jobId);
        }
        Runnable drop =
                () -> {
                    if (one.held == done) {
                        one.release(
                                Answer.error(
                                        "the other pods of its gang are not ready to be bound"));
                    }
                };
        expire(one.gang, cache.now + HOLD_MILLIS, cache.now + ParkedPods.MAX_MILLIS, drop);
        return drop;
    }

    /// The calls of a large gang stay open while more of its pods arrive.
    private void expire(Gang gang, long time, long latest, Runnable drop) {
        cache.at(
                time,
                () -> {
                    long end =
                            gang.phase() instanceof GangPhase.Placed placed
                                    ? Math.min(latest, placed.since() + HOLD_MILLIS)
                                    : cache.now;
                    if (cache.now < end) {
                        expire(gang, end, latest, drop);
                    } else {
                        drop.run();
                    }
                });
    }

    private @Nullable Tracked find(String key, String uid) {
        return cache.pods.get(key) instanceof Tracked one && one.pod.uid().equals(uid) ? one : null;
    }

    public boolean isIdle() {
        return open.isEmpty();
    }

    /// Refuses slowly, or kube-scheduler would put its whole queue into backoff.
    void refuseAll(String why) {
        for (Filter call : List.copyOf(open)) {
            if (cache.now >= call.since() + DECISION_MILLIS) {
                finish(call, find(call.key(), call.uid()), Answer.error(why));
            }
        }
    }

    /// Answers the open calls whose answer is known.
    void step(ClusterState state) {
        for (Filter call : List.copyOf(open)) {
            Tracked one = find(call.key(), call.uid());
            boolean late = cache.now >= call.since() + DECISION_MILLIS;
            if (one != null && call.since() < one.unparkedAt + UNPARK_MILLIS) {
                finish(call, one, UNPLANNED);
            } else if (one != null && one.gang instanceof Gang gang) {
                cache.parked.release(one.pod);
                cache.newPodAt = one.answered == null ? cache.now : cache.newPodAt;
                one.filter = call;
                one.release(Answer.error("a later call replaces this one"));
                decide(state, gang, one, call, late).ifPresent(answer -> finish(call, one, answer));
            } else if (late
                    || one != null
                            && (one.answered != null
                                    || !one.pod.node().isEmpty()
                                    || one.pod.deleting())) {
                finish(
                        call,
                        one,
                        Answer.error(
                                "the pod does not wait for Stoker; if it should, add its schedulerName to kubeSchedulerNames"));
            }
        }
    }

    private Optional<Answer> decide(
            ClusterState state, Gang gang, Tracked one, Filter call, boolean late) {
        if (one.place instanceof Tracked.Place place) {
            return offerPlace(gang, place, call)
                    .or(() -> late ? Optional.of(UNPLANNED) : Optional.empty());
        }
        // An outdated offer would narrow every later plan: a pod with a place records no offer.
        return gang.planning.isOutdated(call.since())
                ? Optional.of(UNPLANNED)
                : decideUnplaced(state, gang, one, call, late);
    }

    private Optional<Answer> decideUnplaced(
            ClusterState state, Gang gang, Tracked one, Filter call, boolean late) {
        boolean gathering = cache.now < gang.recordFilter(cache.now) + GATHER_MILLIS;
        // Only a pod's first call waits for a decision.
        boolean first = one.answered == null && !late;
        Optional<Answer> undecided = first ? Optional.empty() : Optional.of(UNPLANNED);
        Waits why = explanations.reason(state, gang);
        // A plain pod is being planned already, and its offer matters only if it has to wait.
        if (first && GangJobs.isPlain(one) && isBeingPlanned(gang, why, gathering)) {
            return undecided;
        }
        if (nodes.recordOffer(state, gang, one, call.nodes())) {
            // A large gang's job is not rebuilt for each of its pods.
            if (gang.waiting.size() > SMALL_GANG) {
                cache.markAt(cache.now + GATHER_MILLIS, gang);
                return Optional.of(UNPLANNED);
            }
            cache.mark(gang);
            if (offerMayHelp(state, why)) {
                return GangJobs.isPlain(one) ? Optional.of(UNPLANNED) : undecided;
            }
        }
        return why == null || first && cache.dirtyGangs.contains(gang)
                ? undecided
                : Optional.of(refuseOrPark(state, gang, one, call, why));
    }

    private Optional<Answer> offerPlace(Gang gang, Tracked.Place place, Filter call) {
        if (!call.nodes().contains(place.node)) {
            place.accepted = false;
            cache.mark(gang);
            return Optional.empty();
        }
        if (!place.accepted) {
            gang.recordProgress(cache.now);
        }
        place.accepted = true;
        return Optional.of(new Answer(Extender.Kind.NODE, place.node));
    }

    private boolean isBeingPlanned(Gang gang, @Nullable Waits why, boolean gathering) {
        return why == null
                || gathering && why.code.equals(Waits.INCOMPLETE)
                || cache.dirtyGangs.contains(gang);
    }

    /// A new offer may let a gang start or preempt, so no autoscaler is to act yet.
    private static boolean offerMayHelp(ClusterState state, @Nullable Waits why) {
        return why == null
                || why.code.equals(Waits.UNFILTERED)
                || why.nodesHelp && GangJobs.preempts(state);
    }

    private Answer refuseOrPark(
            ClusterState state, Gang gang, Tracked one, Filter call, Waits why) {
        // kube-scheduler tries a pod again when its message changes, so the message changes rarely.
        explanations.tell(one, why);
        if (!why.nodesHelp
                && gang.problem == null
                && state.pendingCount() >= LONG_QUEUE
                && GangJobs.isPlain(one)
                && cache.parked.add(one.pod)) {
            // kube-scheduler writes no condition for a pod that it is binding.
            one.toldCode = one.answered == Extender.Kind.NODE ? one.toldCode : "";
            int any = Math.floorMod(call.uid().hashCode(), call.nodes().size());
            return new Answer(Extender.Kind.NODE, call.nodes().get(any));
        }
        return new Answer(
                why.nodesHelp ? Extender.Kind.UNSCHEDULABLE : Extender.Kind.ERROR, one.told);
    }

    void answer(Tracked one, Answer answer) {
        finish(Objects.requireNonNull(one.filter), one, answer);
    }

    private void finish(Filter call, @Nullable Tracked one, Answer answer) {
        open.removeIf(other -> other == call);
        if (one != null) {
            one.filter = null;
            one.answered = answer.kind();
            one.woken = false;
        }
        call.done().accept(answer);
    }
}
