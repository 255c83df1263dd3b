package io.stoker.kubernetes.gang;

import io.stoker.kubernetes.gang.GangPhase.Binding;
import io.stoker.kubernetes.gang.GangPhase.Placed;
import io.stoker.kubernetes.gang.GangPhase.Replacing;
import io.stoker.kubernetes.gang.GangPhase.Restarting;
import io.stoker.kubernetes.gang.GangPhase.Running;
import io.stoker.kubernetes.gang.GangPhase.Waiting;
import io.stoker.kubernetes.object.Traits;
import io.stoker.kubernetes.object.Waits;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The waiting pods that start together, and their job. Only the transitions here change its phase.
public final class Gang {
    public static final String ALONE = "pod/";

    private static final long ADOPTION_MILLIS = 45_000;

    public final String namespace;

    /// A gang's name, or for a pod on its own `pod/` and its UID.
    public final String name;

    public final Set<Tracked> waiting = new LinkedHashSet<>();

    /// Keys of the [io.stoker.kubernetes.object.Related] objects that it depends on.
    public final Set<String> reads = new LinkedHashSet<>();

    public final Planning planning = new Planning();

    public final SiteCheck siteCheck = new SiteCheck();

    /// 0 for none.
    public long jobId;

    /// Whether the worker of an ended pod stays until another is charged for its claims.
    public boolean keepsClaims;

    /// Why it cannot be planned; null when it can.
    public @Nullable Waits problem;

    /// The version of nodes and queues at which the problem was found.
    public long problemVersion;

    /// Of one of its pods; null when this leader has seen none.
    public @Nullable Traits traits;

    private GangPhase phase = new Waiting(OptionalLong.empty());

    /// Until when a new leader leaves its job as it is, because it lacks offers and lists.
    private OptionalLong adoption = OptionalLong.empty();

    private OptionalLong firstFilterAt = OptionalLong.empty();

    public Gang(String namespace, String name) {
        this.namespace = namespace;
        this.name = name;
    }

    public boolean alone() {
        return name.startsWith(ALONE);
    }

    public String key() {
        return namespace + "/" + name;
    }

    /// {@return the waiting pods in the order of their ranks}
    public List<Tracked> ranked() {
        return waiting.stream()
                .sorted(
                        Comparator.comparing((Tracked one) -> !planning.required.contains(one))
                                .thenComparingInt(one -> one.needs().index())
                                .thenComparing(one -> one.pod.name()))
                .toList();
    }

    public Waits incomplete(int pods, int needed) {
        return new Waits(
                Waits.INCOMPLETE,
                "gang %s has %d of its %d pods".formatted(name, pods, needed),
                false);
    }

    public GangPhase phase() {
        return phase;
    }

    /// {@return the end of a restarted gang's turn, if that is ahead}
    public OptionalLong turnEnd(long now) {
        return ahead(phase.keptTurn(), now);
    }

    /// {@return the end of its adoption by a new leader, if that is ahead}
    public OptionalLong adoptionEnd(long now) {
        return ahead(adoption, now);
    }

    private static OptionalLong ahead(OptionalLong deadline, long now) {
        return deadline.isPresent() && now < deadline.getAsLong() ? deadline : OptionalLong.empty();
    }

    public void adopt(long now) {
        adoption = OptionalLong.of(now + ADOPTION_MILLIS);
    }

    /// @return when kube-scheduler first asked about a pod without a place
    public long recordFilter(long now) {
        firstFilterAt = since(firstFilterAt, true, now);
        return firstFilterAt.getAsLong();
    }

    /// Its job has no live attempt.
    public Waiting startWaiting() {
        return enter(phase instanceof Waiting same ? same : new Waiting(phase.keptTurn()));
    }

    public Waiting recordPodless(boolean podless, long now) {
        Waiting old = startWaiting();
        return enter(
                new Waiting(
                        old.keptTurn(),
                        since(old.podlessSince(), podless, now),
                        old.partialSince()));
    }

    public Waiting recordPartial(boolean partial, long now) {
        Waiting old = startWaiting();
        return enter(
                new Waiting(
                        old.keptTurn(),
                        old.podlessSince(),
                        since(old.partialSince(), partial, now)));
    }

    private static OptionalLong since(OptionalLong before, boolean holds, long now) {
        return holds ? OptionalLong.of(before.orElse(now)) : OptionalLong.empty();
    }

    /// Its job has this live attempt. Each attempt begins in [Binding], also for a new leader.
    public void followAttempt(long epoch, long now) {
        if (!(phase instanceof Placed placed && placed.epoch() == epoch)) {
            enter(new Binding(epoch, now, phase.keptTurn()));
        }
    }

    public Binding startBinding(long now) {
        return enter(
                phase instanceof Binding same
                        ? same
                        : new Binding(epoch(), now, OptionalLong.empty()));
    }

    /// Restarts the timeout of [Binding].
    public void recordProgress(long now) {
        if (phase instanceof Binding binding) {
            enter(new Binding(binding.epoch(), now, binding.keptTurn()));
        }
    }

    /// Its binds are sent. It stays in [Binding] for pods that can only follow them.
    public void recordBinds(long now) {
        enter(new Binding(epoch(), now, OptionalLong.empty()));
        planning.succeed();
    }

    /// Its attempt is about to be requeued, and the next plan starts afresh.
    public void giveUpPlaces(long now) {
        enter(new Binding(epoch(), now, OptionalLong.empty()));
        adoption = OptionalLong.empty();
        planning.dropLayout();
        unplace();
    }

    public void startRunning(long now) {
        enter(phase instanceof Running same ? same : new Running(epoch(), now));
    }

    /// @param afresh whether a timeout that runs already starts again
    public Replacing startReplacing(long now, boolean afresh) {
        return enter(
                !afresh && phase instanceof Replacing same ? same : new Replacing(epoch(), now));
    }

    public void startRestarting(long at, String why) {
        enter(new Restarting(epoch(), at, why, OptionalLong.empty()));
    }

    /// Its old pods have stopped.
    public void keepTurn(Restarting restart, long until) {
        enter(
                new Restarting(
                        restart.epoch(), restart.since(), restart.why(), OptionalLong.of(until)));
    }

    public void unplace() {
        waiting.forEach(Tracked::unplace);
    }

    private long epoch() {
        if (phase instanceof Placed placed) {
            return placed.epoch();
        }
        throw new IllegalStateException("gang %s has no attempt".formatted(key()));
    }

    private <P extends GangPhase> P enter(P next) {
        phase = next;
        return next;
    }
}
