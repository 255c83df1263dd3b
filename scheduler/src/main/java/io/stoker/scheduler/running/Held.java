package io.stoker.scheduler.running;

import io.stoker.model.capacity.Allocation;
import io.stoker.model.capacity.Realm;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// What a queue or one of its users holds.
public final class Held {

    static final int RESOURCES = 3;

    int jobs;
    long protectedGpuMilli;

    /// Of a user: the GPUs of jobs that are charged to the queue, or to one below it.
    long chargedGpuMilli;

    long networkMbps;
    long scratchMib;

    /// GPUs in thousandths, CPUs in thousandths and MiB, realm after realm.
    final long[] amounts = new long[RESOURCES * Realm.values().length];

    private @Nullable Set<Runnable> watchers;

    /// Calls back once, when this or its queue's limits next change.
    public void watch(Runnable onChange) {
        if (watchers == null) {
            watchers = new LinkedHashSet<>();
        }
        watchers.add(onChange);
    }

    public void unwatch(Runnable onChange) {
        if (watchers != null) {
            watchers.remove(onChange);
        }
    }

    void changed() {
        Set<Runnable> due = watchers;
        if (due != null) {
            watchers = null;
            due.forEach(Runnable::run);
        }
    }

    /// {@return jobs that hold something}
    public int jobs() {
        return jobs;
    }

    /// {@return GPUs, in thousandths, that a queue holds for jobs which cannot be preempted}
    public long protectedGpuMilli() {
        return protectedGpuMilli;
    }

    /// {@return GPUs held in all realms, in thousandths}
    public long gpuMilli() {
        long sum = 0;
        for (int i = 0; i < amounts.length; i += RESOURCES) {
            sum += amounts[i];
        }
        return sum;
    }

    /// {@return GPUs in thousandths, CPUs in thousandths and MiB held in one realm}
    long[] in(Realm realm) {
        int from = RESOURCES * realm.ordinal();
        return Arrays.copyOfRange(amounts, from, from + RESOURCES);
    }

    /// {@return its GPUs alone}
    long gpuMilli(Realm realm) {
        return amounts[RESOURCES * realm.ordinal()];
    }

    /// {@return the same of all realms, one after the other}
    long[] all() {
        return amounts.clone();
    }

    void add(Realm realm, Allocation worker, int sign) {
        changed();
        int from = RESOURCES * realm.ordinal();
        amounts[from] += (long) sign * worker.gpuMilli();
        amounts[from + 1] += (long) sign * worker.cpuMilli();
        amounts[from + 2] += sign * worker.memoryMib();
        networkMbps += (long) sign * worker.networkMbps();
        scratchMib += sign * worker.scratchMib();
    }

    void add(Held other) {
        jobs += other.jobs;
        Arrays.setAll(amounts, i -> amounts[i] + other.amounts[i]);
        networkMbps += other.networkMbps;
        scratchMib += other.scratchMib;
    }
}
