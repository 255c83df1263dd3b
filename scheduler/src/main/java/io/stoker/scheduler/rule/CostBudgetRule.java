package io.stoker.scheduler.rule;

import io.stoker.model.JobSpec;
import io.stoker.model.cost.Cost;
import io.stoker.model.cost.QueueLimits;
import io.stoker.model.pending.PendingReason;
import io.stoker.model.queue.QueueSpec;
import io.stoker.scheduler.cost.JobPricing;
import io.stoker.scheduler.cost.LimitReached;
import io.stoker.scheduler.job.RunningGang;
import io.stoker.scheduler.running.QueueUse;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// The [GpuBudgetRule] in dollars. A new run counts at the highest price that it may get, and a
/// running gang at the mean price of what its queue holds.
final class CostBudgetRule implements Rule {
    private static final long PRICE_RETRY_MILLIS = 60_000;

    /// Millionths of a dollar within this window.
    private static final class Account {
        private long spent;
        private long committed;
    }

    private final RuleContext context;
    private final long now;
    private final Map<String, Account> accounts = new TreeMap<>();

    CostBudgetRule(RuleContext context) {
        this.context = context;
        this.now = context.now();
    }

    @Override
    public boolean mayRefuseSimilar(Run run) {
        for (QueueSpec queue : context.limiting(run)) {
            if (queue.limits().hasBudget()) {
                return true;
            }
        }
        return false;
    }

    @Override
    public Optional<PendingReason> refuses(Run run) {
        return mayRefuseSimilar(run) ? refusals(run).stream().findFirst() : Optional.empty();
    }

    @Override
    public List<PendingReason> refusals(Run run) {
        return context.limiting(run).stream()
                .flatMap(queue -> refuses(run, queue.name(), queue.limits()).stream())
                .toList();
    }

    private Optional<PendingReason> refuses(Run run, String queue, QueueLimits limits) {
        if (!limits.hasBudget() || run.gpuMilli() == 0 || run.fromAt() >= limits.windowEnd(now)) {
            return Optional.empty();
        }
        long millis = millis(run, limits);
        Cost cost = cost(run, Math.max(1, millis));
        if (cost.dollars().isEmpty()) {
            return Optional.of(new LimitReached.PriceUnknown(queue, now + PRICE_RETRY_MILLIS));
        }
        Account account = accounts.computeIfAbsent(queue, this::read);
        long budget = limits.budgetMicroDollars();
        long wanted = millis == 0 ? 0 : cost.microDollars();
        long left = budget - account.spent - account.committed;
        if (account.spent < budget && wanted <= left) {
            return Optional.empty();
        }
        // Near the end of the window only a part of the run falls into it.
        long end = limits.windowEnd(now);
        long fitting = left <= 0 ? 0 : (long) ((double) left / wanted * millis);
        long retryAt = Math.min(end, Math.max(run.fromAt() + 1_000, end - fitting));
        return Optional.of(
                new LimitReached.Budget(
                        queue, account.spent, account.committed, wanted, budget, retryAt, end));
    }

    @Override
    public long retryAt(PendingReason reason) {
        return reason instanceof LimitReached reached ? reached.retryAt() : 0;
    }

    @Override
    public boolean isCumulative() {
        return true;
    }

    @Override
    public void count(Run run) {
        for (QueueSpec queue : context.limiting(run)) {
            QueueLimits limits = queue.limits();
            if (limits.hasBudget() && run.fromAt() < limits.windowEnd(now)) {
                accounts.computeIfAbsent(queue.name(), this::read).committed +=
                        cost(run, millis(run, limits)).microDollars();
            }
        }
    }

    /// {@return the part of the run within this window} Workers that join count for the job's whole
    /// run time.
    private long millis(Run run, QueueLimits limits) {
        long window = limits.windowEnd(now) - run.fromAt();
        if (run.kind() != Run.Kind.GROWTH) {
            return Math.min(context.budgetMillis(run), window);
        }
        long estimate = context.budgetMillis(run.spec());
        return estimate == 0 ? window : Math.min(estimate, window);
    }

    private Cost cost(Run run, long millis) {
        JobSpec job = run.spec();
        return new JobPricing(
                        job, context.tenants().prices(), context.free().baseGpuTypes(job.realm()))
                .highest(run.fromAt(), millis)
                .share((double) run.gpuMilli() / Math.max(1, job.totalGpuMilli()));
    }

    private Account read(String queue) {
        QueueUse use = context.tenants().use(queue);
        long held = Math.max(1, use.charged().gpuMilli());
        long end = context.tenants().spec(queue).limits().windowEnd(now);
        var account = new Account();
        account.spent = use.spentMicroDollars(now);
        for (RunningGang gang : context.running().chargedTo(queue, "")) {
            if (context.budgetEnd(gang) != RunningGang.UNKNOWN_END) {
                double all = use.microDollarsBetween(now, Math.min(context.budgetEnd(gang), end));
                account.committed += Math.round(all * gang.heldGpuMilli() / held);
            }
        }
        return account;
    }
}
