package io.stoker.scheduler.order;

import io.stoker.model.capacity.Realm;
import io.stoker.scheduler.job.PendingJob;
import java.util.List;
import java.util.TreeSet;

/// Waiting jobs by priority and age, to find whom a job passed by ageing. Mutable, one writer.
final class WaitingPriorities {
    private record Entry(Realm realm, int priority, long queuedAt, long id)
            implements Comparable<Entry> {
        @Override
        public int compareTo(Entry other) {
            int order = realm.compareTo(other.realm);
            order = order != 0 ? order : Integer.compare(priority, other.priority);
            order = order != 0 ? order : Long.compare(queuedAt, other.queuedAt);
            return order != 0 ? order : Long.compare(id, other.id);
        }
    }

    private final TreeSet<Entry> entries = new TreeSet<>();
    private final int ageingPerHour;

    WaitingPriorities(int ageingPerHour) {
        this.ageingPerHour = ageingPerHour;
    }

    void add(PendingJob job, long listedAs) {
        entries.add(new Entry(job.spec().realm(), job.priority(), job.queuedAt(), listedAs));
    }

    void remove(PendingJob job, long listedAs) {
        entries.remove(new Entry(job.spec().realm(), job.priority(), job.queuedAt(), listedAs));
    }

    /// {@return what jobs above a priority are listed as, from the highest priority down}
    List<Long> above(Realm realm, int priority, int limit) {
        return entries
                .headSet(new Entry(realm, Integer.MAX_VALUE, 0, 0), false)
                .descendingSet()
                .stream()
                .takeWhile(entry -> entry.realm == realm && entry.priority > priority)
                .limit(limit)
                .map(Entry::id)
                .toList();
    }

    /// {@return the highest priority of which a waiting job has fewer points than this job; its own
    /// if there is none} It reads the youngest job of each higher priority.
    int highestPassedBy(PendingJob job) {
        Realm realm = job.spec().realm();
        Entry youngest = entries.lower(new Entry(realm, Integer.MAX_VALUE, 0, 0));
        while (youngest != null && youngest.realm == realm && youngest.priority > job.priority()) {
            long lead = (youngest.priority - job.priority()) * Orders.MILLIS_PER_HOUR;
            if (ageingPerHour * (youngest.queuedAt - job.queuedAt()) >= lead) {
                return youngest.priority;
            }
            youngest = entries.lower(new Entry(realm, youngest.priority, Long.MIN_VALUE, 0));
        }
        return job.priority();
    }
}
