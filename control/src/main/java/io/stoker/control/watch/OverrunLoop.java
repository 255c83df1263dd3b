package io.stoker.control.watch;

import io.stoker.control.loop.Actions;
import io.stoker.control.loop.Loop;
import io.stoker.control.loop.Subscriptions;
import io.stoker.control.state.ClusterState;
import io.stoker.control.state.Job;
import io.stoker.model.Cause;
import io.stoker.model.JobKind;
import io.stoker.model.JobSpec;
import io.stoker.model.StopRules;
import io.stoker.model.capacity.Allocation;
import io.stoker.model.capacity.Level;
import io.stoker.model.command.Command;
import io.stoker.model.cost.QueueLimits;
import io.stoker.model.event.Event;
import io.stoker.model.feature.AutomaticHold;
import io.stoker.model.feature.NoRequeue;
import io.stoker.model.queue.GpuBudget;
import io.stoker.model.queue.QueueSettings;
import io.stoker.model.queue.QueueSpec;
import io.stoker.model.reservation.ReservationImage;
import io.stoker.scheduler.job.RunningGang;
import io.stoker.scheduler.running.QueueUse;
import io.stoker.scheduler.running.RunningJobs;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;

/// Requeues a job without a time limit that runs beyond its estimate into a reservation or
/// maintenance, or beyond its queue's budget. A hard budget also stops a job without an estimate.
/// Nothing else would end them.
public final class OverrunLoop implements Loop {

    /// Other jobs of the queue may start and spend the budget sooner.
    private static final long BUDGET_CHECK_MILLIS = 60_000;

    /// As Slurm's `MaxBatchRequeue`. A job that starts over each time may never end.
    private static final int MAX_UNSAVED_ATTEMPTS = 5;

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
        state.queues().values().forEach(queue -> watch(queue, state, actions));
    }

    @Override
    public void subscribe(Subscriptions on) {
        on.event(
                Event.ReservationChanged.class,
                (_, e, state, actions) -> watch(e.reservation(), state, actions));
        on.event(
                Event.QueueChanged.class,
                (_, e, state, actions) -> watch(e.queue(), state, actions));
        on.event(
                Event.FeatureLevelRaised.class,
                (_, _, state, actions) ->
                        state.queues().values().forEach(queue -> watch(queue, state, actions)));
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

    private void watch(QueueSpec queue, ClusterState state, Actions actions) {
        if (QueueSettings.hasBudget(queue)) {
            state.scheduling()
                    .running()
                    .chargedTo(queue.name(), "")
                    .forEach(gang -> watch(gang.epoch(), state, actions));
        }
    }

    private void watch(long epoch, ClusterState state, Actions actions) {
        if (!state.reservations().isEmpty() || state.scheduling().running().tenants().anyBudget()) {
            watched(epoch, state).ifPresent(gang -> lookAt(expectedEnd(gang), gang, actions));
        }
    }

    private void lookAt(long at, RunningGang gang, Actions actions) {
        due.add(new Due(at, gang.epoch()));
        actions.wakeAt(at);
    }

    private static Optional<RunningGang> watched(long epoch, ClusterState state) {
        return state.scheduling()
                .running()
                .find(epoch)
                .filter(gang ->
                        gang.live()
                                && gang.job().spec().time().limitMillis() == 0
                                && (hasEstimate(gang)
                                        || limiting(gang, state).stream()
                                                .anyMatch(queue -> queue.limits().hardBudget())));
    }

    /// {@return the end that its start, or its last growth, was judged by; without an estimate, its
    /// start}
    private static long expectedEnd(RunningGang gang) {
        return Math.min(gang.placedAt() + gang.job().remainingMillis(), gang.expectedEndAt());
    }

    @Override
    public void wake(long now, ClusterState state, Actions actions) {
        Map<String, Double> leftByBudget = new TreeMap<>();
        while (!due.isEmpty() && due.getFirst().at() <= now) {
            watched(due.removeFirst().epoch(), state)
                    .ifPresent(gang -> {
                        if (hasEstimate(gang)) {
                            judgeReservations(now, gang, state, actions);
                        }
                        judgeBudgets(now, gang, state, leftByBudget, actions);
                    });
        }
        if (!due.isEmpty()) {
            actions.wakeAt(due.getFirst().at());
        }
    }

    private void judgeBudgets(
            long now,
            RunningGang gang,
            ClusterState state,
            Map<String, Double> leftByBudget,
            Actions actions) {
        if (gang.heldGpuMilli() == 0) {
            return;
        }
        // By the budget's title, which is the same for a queue's GPU time and its dollars.
        var left = new LinkedHashMap<String, Double>();
        for (QueueSpec queue : limiting(gang, state)) {
            boolean hard = queue.limits().hardBudget();
            if (!hard && !hasEstimate(gang)) {
                continue;
            }
            for (GpuBudget budget : GpuBudget.of(queue, gang.job().spec().user())) {
                left.put(
                        budget.title(),
                        leftByBudget.computeIfAbsent(
                                budget.title(), _ -> gpuTimeLasts(now, budget, hard, state)));
            }
            if (queue.limits().hasBudget()) {
                left.merge(
                        "the budget of queue " + queue.name(),
                        leftByBudget.computeIfAbsent(
                                "dollars of " + queue.name(), _ -> dollarsLast(now, queue, state)),
                        Math::min);
            }
        }
        left.entrySet().stream()
                .min(Map.Entry.comparingByValue())
                .ifPresent(first -> {
                    if (first.getValue() > 0) {
                        // On whole minutes, so that checks that began at different times merge.
                        long regular = now - now % BUDGET_CHECK_MILLIS + BUDGET_CHECK_MILLIS;
                        lookAt(
                                Math.min(regular, now + (long) Math.ceil(first.getValue())),
                                gang,
                                actions);
                    } else {
                        requeue(now, gang, first.getKey() + " is spent", state, actions);
                    }
                });
    }

    /// {@return how long a budget lasts, up to the next check} A hard budget keeps what it set
    /// aside for jobs that declared their run time.
    private static double gpuTimeLasts(
            long now, GpuBudget budget, boolean hard, ClusterState state) {
        RunningJobs running = state.scheduling().running();
        double gpuMillis = budget.gpuMillis() - running.tenants().spentGpuMillis(budget, now);
        long undeclared = 0;
        for (RunningGang gang : running.chargedTo(budget.queue(), budget.user())) {
            long end = Math.min(declaredEnd(now, gang), budget.windowEnd(now));
            if (hard && end > now) {
                // One less than the scheduler sets aside, so that it does not start the stopped job
                // again.
                gpuMillis -= gang.heldGpuMilli() * (end - now) / 1_000 - 1;
            } else {
                undeclared += gang.heldGpuMilli();
            }
        }
        return Math.min(BUDGET_CHECK_MILLIS, gpuMillis * 1_000 / Math.max(1, undeclared));
    }

    /// {@return the same for a budget in dollars}
    private static double dollarsLast(long now, QueueSpec queue, ClusterState state) {
        QueueUse use = state.scheduling().use(queue.name());
        QueueLimits limits = queue.limits();
        double held = use.charged().gpuMilli();
        double undeclared = held;
        double dollars = limits.budgetMicroDollars() - use.spentMicroDollars(now);
        for (RunningGang gang : state.scheduling().running().chargedTo(queue.name(), "")) {
            long end = Math.min(declaredEnd(now, gang), limits.windowEnd(now));
            if (limits.hardBudget() && end > now) {
                undeclared -= gang.heldGpuMilli();
                dollars -= use.microDollarsBetween(now, end) / held * gang.heldGpuMilli() - 1;
            }
        }
        long cost = use.microDollarsBetween(now, now + BUDGET_CHECK_MILLIS);
        return cost > 0
                ? Math.min(
                        BUDGET_CHECK_MILLIS,
                        dollars * BUDGET_CHECK_MILLIS / cost * (held / Math.max(1, undeclared)))
                : BUDGET_CHECK_MILLIS;
    }

    private static long declaredEnd(long now, RunningGang gang) {
        if (!gang.live()) {
            return now;
        }
        long latest = gang.goneAtLatest(now);
        return latest == RunningGang.UNKNOWN_END ? expectedEnd(gang) : latest;
    }

    private static List<QueueSpec> limiting(RunningGang gang, ClusterState state) {
        return state.scheduling().running().tenants().tree().limiting(gang.job().spec().queue());
    }

    private static boolean hasEstimate(RunningGang gang) {
        return gang.job().remainingMillis() > 0;
    }

    private static void requeue(
            long now, RunningGang gang, String why, ClusterState state, Actions actions) {
        String reason =
                (hasEstimate(gang)
                                ? "it ran longer than time.expected, and "
                                : "it has no time limit, and ")
                        + why;
        if (NoRequeue.of(gang.job().spec())) {
            actions.propose(new Command.CancelJob(now, gang.jobId(), "stoker", reason));
        } else if (state.jobs().get(gang.jobId()) instanceof Job job && keepsStartingOver(job)) {
            String held =
                    "; it is held because %d attempts saved no checkpoint, so give it a time.limit"
                            .formatted(MAX_UNSAVED_ATTEMPTS);
            actions.propose(new Command.RequeueJob(now, job.id(), "stoker", reason + held));
            actions.propose(new Command.HoldJob(now, job.id(), AutomaticHold.OVERRUN));
        } else {
            actions.propose(new Command.RequeueJob(now, gang.jobId(), "stoker", reason));
        }
    }

    private static boolean keepsStartingOver(Job job) {
        return job.spec().kind() != JobKind.SERVICE
                && !job.spec().workload().standsForPods()
                && job.attempts().reversed().stream()
                                .takeWhile(attempt -> attempt.savedMillis() == 0)
                                .filter(attempt ->
                                        attempt.live() || attempt.cause() == Cause.REQUEUED)
                                .count()
                        >= MAX_UNSAVED_ATTEMPTS;
    }

    private void judgeReservations(
            long now, RunningGang gang, ClusterState state, Actions actions) {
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
        if (next == null) {
            return;
        }
        if (next.startAt() - stopMillis > now) {
            lookAt(next.startAt() - stopMillis, gang, actions);
        } else {
            requeue(
                    now,
                    gang,
                    "reservation %s needs its place".formatted(next.spec().name()),
                    state,
                    actions);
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
