package io.stoker.control.watch;

import io.stoker.control.loop.Actions;
import io.stoker.control.loop.Loop;
import io.stoker.control.loop.Subscriptions;
import io.stoker.control.state.ClusterState;
import io.stoker.model.Allocation;
import io.stoker.model.Command;
import io.stoker.model.Event;
import io.stoker.model.FeatureLevel;
import io.stoker.model.JobSpec;
import io.stoker.model.Level;
import io.stoker.model.ReservationImage;
import io.stoker.model.StopRules;
import io.stoker.scheduler.job.RunningGang;
import java.util.Comparator;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.IntStream;

/// Requeues a job without a time limit that was expected to be gone before a reservation or
/// maintenance, and is not. Nothing else would end it.
public final class OverrunLoop implements Loop {

    /// Comparable, because a simulation's `--resume` file cannot hold a lambda.
    private record Due(long at, long epoch) implements Comparable<Due> {
        @Override
        public int compareTo(Due other) {
            return at == other.at ? Long.compare(epoch, other.epoch) : Long.compare(at, other.at);
        }
    }

    private final TreeSet<Due> due = new TreeSet<>();

    @Override
    public void lead(long now, ClusterState state, Actions actions) {
        due.clear();
        state.reservations().values().forEach(window -> watch(window, state, actions));
    }

    @Override
    public void subscribe(Subscriptions on) {
        on.event(
                Event.ReservationChanged.class,
                (_, e, state, actions) -> watch(e.reservation(), state, actions));
        on.event(
                Event.GangPlaced.class, (_, e, state, actions) -> watch(e.epoch(), state, actions));
        on.event(Event.GangGrown.class, (_, e, state, actions) -> watch(e.epoch(), state, actions));
    }

    private void watch(ReservationImage window, ClusterState state, Actions actions) {
        for (int node : window.nodes()) {
            state.scheduling()
                    .running()
                    .on(node)
                    .forEach(held -> watch(held.gang().epoch(), state, actions));
        }
    }

    private void watch(long epoch, ClusterState state, Actions actions) {
        if (!state.reservations().isEmpty()) {
            estimated(epoch, state).ifPresent(gang -> lookAt(expectedEnd(gang), gang, actions));
        }
    }

    private void lookAt(long at, RunningGang gang, Actions actions) {
        due.add(new Due(at, gang.epoch()));
        actions.wakeAt(at);
    }

    private static Optional<RunningGang> estimated(long epoch, ClusterState state) {
        return state.scheduling()
                .running()
                .find(epoch)
                .filter(gang ->
                        gang.live()
                                && gang.job().spec().time().limitMillis() == 0
                                && gang.job().remainingMillis() > 0);
    }

    /// {@return the end that its start, or its last growth, was judged by}
    private static long expectedEnd(RunningGang gang) {
        return Math.min(gang.placedAt() + gang.job().remainingMillis(), gang.expectedEndAt());
    }

    @Override
    public void wake(long now, ClusterState state, Actions actions) {
        while (!due.isEmpty() && due.getFirst().at() <= now) {
            estimated(due.removeFirst().epoch(), state)
                    .ifPresent(gang -> judge(now, gang, state, actions));
        }
        if (!due.isEmpty()) {
            actions.wakeAt(due.getFirst().at());
        }
    }

    private void judge(long now, RunningGang gang, ClusterState state, Actions actions) {
        JobSpec job = gang.job().spec();
        long stopMillis = StopRules.longStopMillis(job);
        ReservationImage next =
                state.reservations().values().stream()
                        .filter(window ->
                                window.startAt() - stopMillis >= expectedEnd(gang)
                                        && window.endAt() > now
                                        && !job.reservation()
                                                .equals(Optional.of(window.spec().name()))
                                        && gang.held().stream()
                                                .anyMatch(held -> covers(window, job, held, state)))
                        .min(Comparator.comparingLong(ReservationImage::startAt))
                        .orElse(null);
        if (next == null || state.featureLevel() < FeatureLevel.RELEASE_0_3) {
            return;
        }
        if (next.startAt() - stopMillis > now) {
            lookAt(next.startAt() - stopMillis, gang, actions);
        } else {
            actions.propose(
                    new Command.RequeueJob(
                            now,
                            gang.jobId(),
                            "stoker",
                            "it ran longer than time.expected, and reservation %s needs its place"
                                    .formatted(next.spec().name())));
        }
    }

    private static boolean covers(
            ReservationImage window, JobSpec job, Allocation held, ClusterState state) {
        if (job.topology().exclusive().orElse(null) instanceof Level level
                && !window.spec().maintenance()) {
            return IntStream.of(state.free().domains().around(level, held.nodeId()))
                    .anyMatch(window.nodes()::contains);
        }
        return window.nodes().contains(held.nodeId())
                && state.free()
                        .spec(held.nodeId())
                        .map(node -> window.spec().place().singleGpus().get(node.name()))
                        .map(mask -> (mask & held.gpuMask()) != 0)
                        .orElse(true);
    }
}
