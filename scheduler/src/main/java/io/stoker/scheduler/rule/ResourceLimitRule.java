package io.stoker.scheduler.rule;

import io.stoker.model.pending.PendingReason;
import io.stoker.model.queue.QueueSpec;
import io.stoker.scheduler.cost.LimitReached;
import io.stoker.scheduler.cost.LimitReached.Kind;
import io.stoker.scheduler.job.RunningGang;
import io.stoker.scheduler.running.QueueUse;
import io.stoker.scheduler.running.Tenants;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// A queue and those below it hold at most so much memory, network bandwidth and storage.
final class ResourceLimitRule implements Rule {
    private static final class Account {
        private final QueueUse use;
        private final long[] planned = new long[Kind.values().length];
        private int jobs;

        Account(Tenants tenants, String queue) {
            this.use = tenants.use(queue);
            this.jobs = use.charged().jobs();
        }

        long used(Kind kind) {
            long more = planned[kind.ordinal()];
            return switch (kind) {
                case MEMORY -> use.memoryMib() + more;
                case NETWORK -> use.networkMbps() + more;
                // Checkpoints go away only when their jobs end, so an idle queue may start one.
                case STORAGE -> jobs > 0 ? use.storageMib() + more : 0;
            };
        }
    }

    private final RuleContext context;
    private final Map<String, Account> accounts = new TreeMap<>();

    ResourceLimitRule(RuleContext context) {
        this.context = context;
    }

    @Override
    public boolean mayRefuseSimilar(Run run) {
        for (QueueSpec queue : context.limiting(run)) {
            if (queue.limits().any()) {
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
        var all = new ArrayList<PendingReason>();
        context.limiting(run).forEach(queue -> addRefusals(run, queue, all));
        return all;
    }

    private void addRefusals(Run run, QueueSpec queue, List<PendingReason> all) {
        for (Kind kind : Kind.values()) {
            long max = kind.max(queue.limits());
            long wanted = run.total(kind::of);
            // Any job may write checkpoints, so a full storage also stops those without scratch
            // space.
            if (max > 0 && (wanted > 0 || kind == Kind.STORAGE && run.jobs() > 0)) {
                long used = account(queue).used(kind);
                if (used + wanted > max) {
                    all.add(new LimitReached.Amount(queue.name(), kind, used, wanted, max));
                }
            }
        }
    }

    @Override
    public void count(Run run) {
        add(run, 1);
    }

    @Override
    public void release(RunningGang gang, int sign) {
        add(Run.held(gang, context.now()), -sign);
    }

    private void add(Run run, int sign) {
        for (QueueSpec queue : context.limiting(run)) {
            if (!queue.limits().any()) {
                continue;
            }
            Account account = account(queue);
            account.jobs += sign * run.jobs();
            for (Kind kind : Kind.values()) {
                account.planned[kind.ordinal()] += sign * run.total(kind::of);
            }
        }
    }

    private Account account(QueueSpec queue) {
        return accounts.computeIfAbsent(queue.name(), name -> new Account(context.tenants(), name));
    }
}
