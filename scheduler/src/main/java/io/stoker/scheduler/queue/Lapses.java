package io.stoker.scheduler.queue;

import io.stoker.scheduler.order.Order;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;

/// Waiting jobs that could not end in time from some time on, by that time ([Order#lapsesAt]). Each
/// costs O(log n) once; jobs of orders that know no such time cost nothing.
final class Lapses {

    private enum Earliest implements Comparator<QueuedJob> {
        FIRST;

        @Override
        public int compare(QueuedJob one, QueuedJob other) {
            int times = Long.compare(one.lapsesAt(), other.lapsesAt());
            return times != 0 ? times : Long.compare(one.listedAs, other.listedAs);
        }
    }

    private final TreeSet<QueuedJob> byTime = new TreeSet<>(Earliest.FIRST);

    void add(QueuedJob job) {
        if (job.lapsesAt() != Order.NEVER) {
            byTime.add(job);
        }
    }

    void remove(QueuedJob job) {
        if (job.lapsesAt() != Order.NEVER) {
            byTime.remove(job);
        }
    }

    /// {@return when the first of them can not be in time any more, epoch ms; far in the future
    /// when there is none}
    long next() {
        return byTime.isEmpty() ? Long.MAX_VALUE : byTime.first().lapsesAt();
    }

    /// Takes out the jobs whose time has come, earliest first.
    List<QueuedJob> due(long now) {
        if (next() > now) {
            return List.of();
        }
        List<QueuedJob> due = new ArrayList<>();
        while (!byTime.isEmpty() && byTime.first().lapsesAt() <= now) {
            due.add(byTime.removeFirst());
        }
        return due;
    }
}
