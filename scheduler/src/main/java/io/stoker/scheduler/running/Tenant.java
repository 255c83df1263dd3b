package io.stoker.scheduler.running;

import io.stoker.model.JobSpec;
import io.stoker.model.capacity.Allocation;
import io.stoker.model.capacity.Realm;
import io.stoker.model.cost.Holding;
import io.stoker.model.cost.Meter;
import io.stoker.model.cost.Prices;
import io.stoker.model.queue.QueueSpec;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The settings, holdings and past usage of one queue.
final class Tenant {

    /// Users that are read for each release, on average, to keep the bounds on them tight.
    private static final int USERS_PER_RELEASE = 8;

    QueueSpec spec;

    /// False for a name that only stands above queues.
    boolean isQueue;

    boolean hasChildren;

    /// The name right above, even if no queue has it.
    final @Nullable Tenant parent;

    /// Those whose limits count its jobs: itself, and then those above it.
    List<Tenant> line = List.of(this);

    /// The settings of those that have a limit or budget; null when they must be read again.
    @Nullable List<QueueSpec> limiting;

    /// Of the jobs that are charged to this very queue.
    final Held held = new Held();

    /// Of those that are charged to the queues below.
    final Held below = new Held();

    /// What its limits on GPUs and jobs count: both, and jobs that name it or a queue below it as
    /// their partition or QOS.
    final Held counted = new Held();

    /// The same for each user.
    final Map<String, Held> byUser = new LinkedHashMap<>();

    /// Null without a budget per user.
    @Nullable UserSpending spending;

    long checkpointBytesBelow;
    final TreeMap<String, Meter> metersBelow = new TreeMap<>();

    /// Upper bounds on what one user holds, and the releases since they were exact.
    private int maxUserJobs;

    private long maxUserGpuMilli;
    int releases;
    long version;
    Usage usage = new Usage();
    long checkpointBytes;
    final TreeMap<String, Meter> meters = new TreeMap<>();

    Tenant(QueueSpec spec, @Nullable Tenant parent) {
        this.spec = spec;
        this.parent = parent;
    }

    /// {@return the GPUs that its budgets pay for}
    long chargedGpuMilli() {
        return hasChildren ? held.gpuMilli() + below.gpuMilli() : held.gpuMilli();
    }

    /// {@return the same by type}
    Collection<Meter> chargedMeters() {
        if (metersBelow.isEmpty()) {
            return meters.values();
        }
        var all = new ArrayList<>(meters.values());
        all.addAll(metersBelow.values());
        return all;
    }

    /// Counts what was held since the last time.
    void settle(long now, Prices prices, long halfLifeMillis) {
        if (!usage.isSettled(now)) {
            if (spending != null) {
                spending.expire(usage.at(), now);
            }
            if (spec.limits().hasBudget()) {
                usage.charge(now, chargedMeters(), prices, spec.limits());
            }
            usage.settle(
                    now,
                    held.amounts,
                    spec.hasBudget() ? chargedGpuMilli() : 0,
                    spec,
                    halfLifeMillis);
        }
    }

    /// Takes other settings. A budget whose window changes begins anew.
    void define(QueueSpec changed, long now) {
        if (changed.budgetWindowMillis() != spec.budgetWindowMillis()) {
            usage.unspend();
        }
        if (changed.limits().budgetWindowMillis() != spec.limits().budgetWindowMillis()) {
            usage.resetDollars();
        }
        if (changed.limits().userWindowMillis() != spec.limits().userWindowMillis()) {
            var fresh = new UserSpending(changed.limits().userWindowMillis());
            spending = changed.limits().hasUserBudget() ? fresh : null;
            if (spending != null) {
                byUser.forEach((user, one) -> fresh.hold(user, one.chargedGpuMilli, now));
            }
        }
        spec = changed;
        counted.changed();
        byUser.values().forEach(Held::changed);
    }

    List<Tenant> above() {
        return line.size() == 1 ? List.of() : line.subList(1, line.size());
    }

    /// For a queue that has counted alone so far.
    void addToThoseAbove(Prices prices, long now) {
        for (Tenant above : above()) {
            above.below.add(held);
            above.checkpointBytesBelow += checkpointBytes;
            meters.values()
                    .forEach(one -> meter(above.metersBelow, prices, now, one.holding(now), 1));
        }
    }

    void chargeJob(int sign) {
        held.jobs += sign;
        for (Tenant above : above()) {
            above.below.jobs += sign;
        }
    }

    void countJob(String name, int sign) {
        counted.jobs += sign;
        Held user = ofUser(name);
        user.jobs += sign;
        raiseBounds(user);
        if (user.jobs == 0) {
            byUser.remove(name);
        }
    }

    /// @param charged whether its budgets pay for the job
    void countWorker(JobSpec job, Allocation worker, int sign, boolean charged, long now) {
        counted.add(job.realm(), worker, sign);
        Held user = ofUser(job.user());
        user.add(job.realm(), worker, sign);
        if (sign > 0) {
            raiseBounds(user);
        } else {
            releases++;
        }
        if (charged) {
            user.chargedGpuMilli += sign * worker.gpuMilli();
            if (spending != null) {
                spending.hold(job.user(), sign * worker.gpuMilli(), now);
            }
        }
    }

    void refundBudgets(String user, Holding unused, Prices prices) {
        usage.refund(unused, spec, prices);
        if (spending != null) {
            spending.refund(user, unused.gpuMilli(), unused.fromAt());
        }
    }

    /// @param user empty for the budget of all
    long spentGpuMillis(String user, long at) {
        return (user.isEmpty()
                        ? usage.spentAt(at, chargedGpuMilli(), spec)
                        : Objects.requireNonNull(spending).spentAt(user, at))
                / 1_000;
    }

    static void meter(Map<String, Meter> meters, Prices prices, long now, Holding held, int sign) {
        Meter meter = meters.get(held.gpuType());
        meters.put(
                held.gpuType(),
                (meter == null ? Meter.start(held.gpuType(), now) : meter)
                        .change(prices, now, held, sign));
    }

    void raiseBounds(Held user) {
        maxUserJobs = Math.max(maxUserJobs, user.jobs);
        maxUserGpuMilli = Math.max(maxUserGpuMilli, user.gpuMilli());
    }

    boolean anyUserMayExceed(long jobs, long gpuMilli) {
        if (releases > byUser.size() / USERS_PER_RELEASE) {
            releases = 0;
            maxUserJobs = 0;
            maxUserGpuMilli = 0;
            byUser.values().forEach(this::raiseBounds);
        }
        return maxUserJobs > jobs || maxUserGpuMilli > gpuMilli;
    }

    Held ofUser(String user) {
        return byUser.computeIfAbsent(user, _ -> new Held());
    }

    long[] weighed(Realm realm, long at, long halfLifeMillis) {
        long[] sum = held.in(realm);
        if (!usage.isNone() && halfLifeMillis > 0) {
            usage.addAverages(at, Held.RESOURCES * realm.ordinal(), sum, halfLifeMillis);
        }
        return sum;
    }

    long weighedGpus(Realm realm, long at, long halfLifeMillis) {
        return usage.withAverage(
                at, Held.RESOURCES * realm.ordinal(), held.gpuMilli(realm), halfLifeMillis);
    }
}
