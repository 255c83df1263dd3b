package io.stoker.control.advice;

import io.stoker.control.state.ClusterState;
import io.stoker.control.state.Evolver;
import io.stoker.model.cost.QueueLimits;
import io.stoker.model.cost.QueueLimitsBuilder;
import io.stoker.model.event.Event;
import io.stoker.model.pending.PendingReason;
import io.stoker.model.power.PowerBudget;
import io.stoker.model.queue.QueueSpec;
import io.stoker.model.reason.ReasonText;
import io.stoker.scheduler.cost.LimitReached;
import java.util.Optional;
import java.util.function.UnaryOperator;

/// What whoever runs the cluster could change for a job that a limit keeps waiting: just enough for
/// that job. To be tried on a fork.
///
/// @param change what to change, in words
/// @param make makes the change
/// @param undo takes it back
record Relief(String change, Runnable make, Runnable undo) {

    /// {@return the change that removes a reason; empty for reasons that are no limits}
    static Optional<Relief> of(ClusterState fork, PendingReason reason) {
        return switch (reason) {
            case PendingReason.QueuePaused no ->
                    queue(fork, no.queue(), "resumed", spec -> spec.withPaused(false));
            case PendingReason.QueueLimit no ->
                    queue(
                            fork,
                            no.queue(),
                            limits(
                                    "",
                                    no.gpuMilli() + no.wantedGpuMilli(),
                                    no.maxGpuMilli(),
                                    no.jobs() + 1,
                                    no.maxJobs()),
                            spec ->
                                    spec.withLimits(
                                            raised(
                                                    no.maxGpuMilli(),
                                                    no.gpuMilli() + no.wantedGpuMilli()),
                                            (int) raised(no.maxJobs(), no.jobs() + 1)));
            case PendingReason.UserLimit no ->
                    queue(
                            fork,
                            no.queue(),
                            limits(
                                    "-per-user",
                                    no.gpuMilli() + no.wantedGpuMilli(),
                                    no.maxGpuMilli(),
                                    no.jobs() + 1,
                                    no.maxJobs()),
                            spec ->
                                    spec.withUserLimits(
                                            raised(
                                                    no.maxGpuMilli(),
                                                    no.gpuMilli() + no.wantedGpuMilli()),
                                            (int) raised(no.maxJobs(), no.jobs() + 1)));
            case PendingReason.QueueQuota no -> {
                long quota = no.quotaGpuMilli() + no.wantedGpuMilli() - no.availableGpuMilli();
                yield queue(
                        fork,
                        no.queue(),
                        "a quota of %s GPUs".formatted(ReasonText.decimal(quota)),
                        spec -> spec.withQuota(quota));
            }
            case PendingReason.PowerBudget no -> Optional.of(power(fork, no));
            default -> ofBudgetOrAmount(fork, reason);
        };
    }

    private static Optional<Relief> ofBudgetOrAmount(ClusterState fork, PendingReason reason) {
        return switch (reason) {
            case PendingReason.BudgetExhausted no -> {
                long wanted =
                        no.spentGpuMillis() + no.committedGpuMillis() + no.wantedGpuMillis() + 1;
                yield queue(
                        fork,
                        no.queue(),
                        "a budget of %d GPU-hours".formatted(Math.ceilDiv(wanted, 3_600_000L)),
                        spec -> spec.withBudget(wanted, spec.budgetWindowMillis()));
            }
            case LimitReached.UserBudget(String _, PendingReason.BudgetExhausted no) -> {
                long wanted =
                        no.spentGpuMillis() + no.committedGpuMillis() + no.wantedGpuMillis() + 1;
                yield queue(
                        fork,
                        no.queue(),
                        "a budget per user of %d GPU-hours"
                                .formatted(Math.ceilDiv(wanted, 3_600_000L)),
                        spec ->
                                spec.toBuilder()
                                        .limits(
                                                QueueLimitsBuilder.builder(spec.limits())
                                                        .userBudgetGpuMillis(wanted)
                                                        .build())
                                        .build());
            }
            case LimitReached.Budget no -> {
                long dollars = (no.spent() + no.committed() + no.wanted()) / 1_000_000 + 1;
                long micro = Math.min(dollars * 1_000_000, QueueLimits.MAX_MICRO_DOLLARS);
                yield queue(
                        fork,
                        no.queue(),
                        "a budget of $" + dollars,
                        spec ->
                                spec.toBuilder()
                                        .limits(
                                                spec.limits()
                                                        .withBudget(
                                                                micro,
                                                                spec.limits().budgetWindowMillis()))
                                        .build());
            }
            case LimitReached.Amount no -> {
                long max = Math.min(no.used() + no.wanted(), QueueLimits.MAX_AMOUNT);
                yield queue(
                        fork,
                        no.queue(),
                        "a limit of %d %s".formatted(max, no.kind().words()),
                        spec ->
                                spec.toBuilder()
                                        .limits(no.kind().withMax(spec.limits(), max))
                                        .build());
            }
            default -> Optional.empty();
        };
    }

    private static long raised(long limit, long needed) {
        return limit == 0 ? 0 : Math.max(limit, needed);
    }

    // Names the options of `stoker queue set` that are too low. A limit of 0 is none.
    private static String limits(
            String suffix, long gpuMilli, long maxGpuMilli, int jobs, int maxJobs) {
        String moreGpus =
                "--max-gpus%s raised to %s".formatted(suffix, ReasonText.decimal(gpuMilli));
        String moreJobs = "--max-jobs%s raised to %d".formatted(suffix, jobs);
        if (maxJobs == 0 || jobs <= maxJobs) {
            return moreGpus;
        }
        return maxGpuMilli == 0 || gpuMilli <= maxGpuMilli
                ? moreJobs
                : moreGpus + " and " + moreJobs;
    }

    private static Optional<Relief> queue(
            ClusterState fork, String name, String words, UnaryOperator<QueueSpec> how) {
        QueueSpec now = fork.queues().get(name);
        return now == null
                ? Optional.empty()
                : Optional.of(
                        new Relief(
                                "queue %s: %s".formatted(name, words),
                                () -> define(fork, how.apply(now)),
                                () -> define(fork, now)));
    }

    private static void define(ClusterState fork, QueueSpec queue) {
        Evolver.evolve(fork, fork.lastAt(), new Event.QueueChanged(queue, Optional.empty(), ""));
    }

    private static Relief power(ClusterState fork, PendingReason.PowerBudget no) {
        PowerBudget now = new PowerBudget(no.level(), no.domain(), no.budgetWatts());
        return new Relief(
                "no power budget of " + PowerBudget.title(no.level(), no.domain()),
                () -> fork.free().unbudget(no.level(), no.domain()),
                () -> fork.free().budget(now));
    }
}
