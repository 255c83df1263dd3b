package io.stoker.scheduler.rule;

import io.stoker.model.pending.PendingReason;
import io.stoker.model.queue.GpuBudget;
import io.stoker.scheduler.cost.LimitReached;
import io.stoker.scheduler.job.RunningGang;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The GPU time that is spent in a window, that running jobs may still use in it, and that of the
/// new run together stay within each [GpuBudget] (Slurm's `GrpTRESRunMins`).
final class GpuBudgetRule implements Rule {
    private final RuleContext context;
    private final long now;
    private final Map<GpuBudget, Long> committed = new LinkedHashMap<>();

    GpuBudgetRule(RuleContext context) {
        this.context = context;
        this.now = context.now();
    }

    @Override
    public boolean mayRefuseSimilar(Run run) {
        return !budgets(run).isEmpty();
    }

    private List<GpuBudget> budgets(Run run) {
        return context.tenants().gpuBudgets(run.spec());
    }

    @Override
    public Optional<PendingReason> refuses(Run run) {
        for (GpuBudget budget : budgets(run)) {
            Optional<PendingReason> reason = refuses(run, budget);
            if (reason.isPresent()) {
                return reason;
            }
        }
        return Optional.empty();
    }

    @Override
    public List<PendingReason> refusals(Run run) {
        return budgets(run).stream().flatMap(budget -> refuses(run, budget).stream()).toList();
    }

    private Optional<PendingReason> refuses(Run run, GpuBudget budget) {
        long end = budget.windowEnd(now);
        // Nothing is known about later windows.
        if (run.gpuMilli() == 0 || run.fromAt() >= end) {
            return Optional.empty();
        }
        long wanted = wanted(run, budget);
        long spent = context.tenants().spentGpuMillis(budget, now);
        long left = budget.gpuMillis() - spent - committed(budget);
        if (spent < budget.gpuMillis() && wanted <= left) {
            return Optional.empty();
        }
        long fitsAt = left <= 0 ? end : Math.max(now + 1, end - left * 1_000 / run.gpuMilli());
        var why =
                new PendingReason.BudgetExhausted(
                        budget.queue(),
                        spent,
                        committed(budget),
                        wanted,
                        budget.gpuMillis(),
                        fitsAt,
                        end);
        return Optional.of(
                budget.user().isEmpty() ? why : new LimitReached.UserBudget(budget.user(), why));
    }

    @Override
    public long retryAt(PendingReason reason) {
        return switch (reason) {
            case PendingReason.BudgetExhausted exhausted -> exhausted.fitsAt();
            case LimitReached.UserBudget exhausted -> exhausted.retryAt();
            default -> 0;
        };
    }

    @Override
    public boolean isCumulative() {
        return true;
    }

    @Override
    public void count(Run run) {
        for (GpuBudget budget : budgets(run)) {
            if (run.fromAt() < budget.windowEnd(now)) {
                committed.put(budget, committed(budget) + wanted(run, budget));
            }
        }
    }

    /// Workers that join count as staying until the window ends.
    private long wanted(Run run, GpuBudget budget) {
        long left = budget.windowEnd(now) - run.fromAt();
        return inWindow(
                budget,
                run.gpuMilli(),
                run.kind() == Run.Kind.GROWTH ? left : Math.min(left, context.budgetMillis(run)));
    }

    private long inWindow(GpuBudget budget, long gpuMilli, long millis) {
        return gpuMilli * Math.min(millis, budget.windowEnd(now) - now) / 1_000;
    }

    private long committed(GpuBudget budget) {
        return committed.computeIfAbsent(
                budget,
                _ ->
                        context.running().chargedTo(budget.queue(), budget.user()).stream()
                                .filter(gang -> context.budgetEnd(gang) != RunningGang.UNKNOWN_END)
                                .mapToLong(gang ->
                                        inWindow(
                                                budget,
                                                gang.heldGpuMilli(),
                                                context.budgetEnd(gang) - now))
                                .sum());
    }
}
