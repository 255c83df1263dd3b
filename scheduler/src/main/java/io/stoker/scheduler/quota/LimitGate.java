package io.stoker.scheduler.quota;

import io.stoker.model.JobSpec;
import io.stoker.model.PendingReason;
import io.stoker.model.cost.Cost;
import io.stoker.model.cost.QueueLimits;
import io.stoker.scheduler.capacity.FreeIndex;
import io.stoker.scheduler.cost.JobPricing;
import io.stoker.scheduler.cost.LimitReached;
import io.stoker.scheduler.cost.LimitReached.Kind;
import io.stoker.scheduler.job.PendingJob;
import io.stoker.scheduler.job.RunningGang;
import io.stoker.scheduler.running.QueueUse;
import io.stoker.scheduler.running.RunningJobs;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Keeps queues within their [QueueLimits], with what one cycle has placed. A queue without any
/// costs one look-up.
final class LimitGate {

    private static final long PRICE_RETRY_MILLIS = 60_000;

    private final RunningJobs running;
    private final FreeIndex free;
    private final long now;
    private final Map<String, Account> accounts = new TreeMap<>();
    private boolean runningCommitted;

    /// One queue in this cycle.
    private static final class Account {
        private final QueueUse use;
        private final long[] placed = new long[Kind.values().length];
        private int placedJobs;
        private long committedMicroDollars;

        Account(QueueUse use) {
            this.use = use;
        }
    }

    LimitGate(RunningJobs running, FreeIndex free, long now) {
        this.running = running;
        this.free = free;
        this.now = now;
    }

    private QueueLimits limits(JobSpec job) {
        return running.tenants().spec(job.queue()).limits();
    }

    private Account account(JobSpec job) {
        return accounts.computeIfAbsent(
                job.queue(), queue -> new Account(running.tenants().use(queue)));
    }

    /// {@return every limit that keeps a gang with so many GPUs from starting}
    List<PendingReason> refusals(PendingJob job, long gpuMilli) {
        JobSpec spec = job.spec();
        QueueLimits limits = limits(spec);
        if (!limits.any()) {
            return List.of();
        }
        List<PendingReason> all = new ArrayList<>();
        for (Kind kind : Kind.values()) {
            long wanted = part(kind.of(spec), spec, gpuMilli);
            // Any job may write checkpoints, so a full storage also stops those without scratch
            // space.
            if ((wanted > 0 || kind == Kind.STORAGE) && wanted > left(spec, kind)) {
                all.add(
                        new LimitReached.Amount(
                                spec.queue(),
                                kind,
                                kind.max(limits) - left(spec, kind),
                                wanted,
                                kind.max(limits)));
            }
        }
        if (limits.hasBudget() && gpuMilli > 0) {
            refusesBudget(job, gpuMilli, limits).ifPresent(all::add);
        }
        return all;
    }

    private long left(JobSpec job, Kind kind) {
        long max = kind.max(limits(job));
        if (max == 0) {
            return Long.MAX_VALUE;
        }
        Account account = account(job);
        long held =
                switch (kind) {
                    case MEMORY -> account.use.memoryMib();
                    case NETWORK -> account.use.networkMbps();
                    // Checkpoints go away only when their jobs run to an end, so an idle queue may
                    // start one.
                    case STORAGE ->
                            running.tenants().held(job.queue()).jobs() + account.placedJobs > 0
                                    ? account.use.storageMib()
                                    : 0;
                };
        return max - held - account.placed[kind.ordinal()];
    }

    private Optional<PendingReason> refusesBudget(
            PendingJob job, long gpuMilli, QueueLimits limits) {
        JobSpec spec = job.spec();
        long end = limits.windowEnd(now);
        Cost cost = cost(spec, gpuMilli, Math.max(1, job.remainingMillis()));
        if (cost.dollars().isEmpty()) {
            return Optional.of(
                    new LimitReached.PriceUnknown(spec.queue(), now + PRICE_RETRY_MILLIS));
        }
        long wanted = job.remainingMillis() == 0 ? 0 : cost.microDollars();
        long spent = account(spec).use.spentMicroDollars(now);
        long committed = committed(spec);
        long left = limits.budgetMicroDollars() - spent - committed;
        if (spent < limits.budgetMicroDollars() && wanted <= left) {
            return Optional.empty();
        }
        // Near the end of the window only a part of the run falls into it.
        long fitting =
                left <= 0
                        ? 0
                        : (long)
                                ((double) left
                                        / wanted
                                        * Math.min(job.remainingMillis(), end - now));
        long retryAt = Math.min(end, Math.max(now + 1_000, end - fitting));
        return Optional.of(
                new LimitReached.Budget(
                        spec.queue(),
                        spent,
                        committed,
                        wanted,
                        limits.budgetMicroDollars(),
                        retryAt,
                        end));
    }

    /// {@return the highest cost of a run, within this window alone}
    private Cost cost(JobSpec job, long gpuMilli, long millis) {
        return new JobPricing(job, running.tenants().prices(), free.baseGpuTypes(job.realm()))
                .highest(now, Math.min(millis, limits(job).windowEnd(now) - now))
                .share((double) gpuMilli / Math.max(1, job.totalGpuMilli()));
    }

    /// {@return what the queue's running and placed jobs are expected to cost until the window
    /// ends} A running gang counts at the mean price of what its queue holds.
    private long committed(JobSpec job) {
        if (!runningCommitted) {
            runningCommitted = true;
            for (RunningGang gang : running.byExpectedEnd()) {
                JobSpec spec = gang.job().spec();
                long end = gang.expectedEndAt();
                if (limits(spec).hasBudget() && end != RunningGang.UNKNOWN_END && end > now) {
                    Account account = account(spec);
                    long all =
                            account.use.microDollarsBetween(
                                    now, Math.min(end, limits(spec).windowEnd(now)));
                    account.committedMicroDollars +=
                            Math.round(
                                    (double) all
                                            * gang.heldGpuMilli()
                                            / Math.max(
                                                    1,
                                                    running.tenants()
                                                            .held(spec.queue())
                                                            .gpuMilli()));
                }
            }
        }
        return account(job).committedMicroDollars;
    }

    /// {@return how many more GPUs, in thousandths, workers of this job may take}
    long room(JobSpec job) {
        QueueLimits limits = limits(job);
        if (!limits.any()) {
            return Long.MAX_VALUE;
        }
        double gangs = Double.MAX_VALUE;
        for (Kind kind : Kind.values()) {
            if (kind.max(limits) > 0 && kind.of(job) > 0) {
                gangs = Math.min(gangs, (double) left(job, kind) / kind.of(job));
            }
        }
        if (limits.hasBudget() && job.totalGpuMilli() > 0) {
            long millis = job.time().estimateMillis();
            Cost cost = cost(job, job.totalGpuMilli(), millis == 0 ? Long.MAX_VALUE : millis);
            long left =
                    limits.budgetMicroDollars()
                            - account(job).use.spentMicroDollars(now)
                            - committed(job);
            gangs =
                    Math.min(
                            gangs,
                            cost.dollars().isEmpty()
                                    ? 0
                                    : (double) left / Math.max(1, cost.microDollars()));
        }
        return (long) (gangs * job.totalGpuMilli() + 1e-6);
    }

    /// {@return whether so many more workers fit; for workers without GPUs, which [#room] cannot
    /// count}
    boolean mayGrow(JobSpec job, int workers) {
        return !limits(job).any()
                || Arrays.stream(Kind.values())
                        .allMatch(kind ->
                                kind.of(job.worker()) == 0
                                        || workers * kind.of(job.worker()) <= left(job, kind));
    }

    void grown(JobSpec job, int workers, long gpuMilli) {
        if (limits(job).any()) {
            for (Kind kind : Kind.values()) {
                account(job).placed[kind.ordinal()] += workers * kind.of(job.worker());
            }
            commit(
                    job,
                    gpuMilli,
                    job.time().estimateMillis() == 0 ? Long.MAX_VALUE : job.time().estimateMillis(),
                    1);
        }
    }

    /// Counts a gang that was placed (`sign` 1), or takes one out (-1).
    void count(JobSpec job, long gpuMilli, long millis, int sign) {
        if (limits(job).any()) {
            Account account = account(job);
            account.placedJobs += sign;
            for (Kind kind : Kind.values()) {
                account.placed[kind.ordinal()] += sign * part(kind.of(job), job, gpuMilli);
            }
            commit(job, gpuMilli, millis, sign);
        }
    }

    private void commit(JobSpec job, long gpuMilli, long millis, int sign) {
        if (limits(job).hasBudget()) {
            account(job).committedMicroDollars += sign * cost(job, gpuMilli, millis).microDollars();
        }
    }

    /// {@return the part of a whole gang's amount that goes with so many GPUs}
    private static long part(long whole, JobSpec job, long gpuMilli) {
        long all = job.totalGpuMilli();
        return all == 0 || gpuMilli == all ? whole : Math.round((double) whole * gpuMilli / all);
    }
}
