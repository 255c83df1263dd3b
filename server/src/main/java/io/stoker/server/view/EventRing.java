package io.stoker.server.view;

import io.stoker.control.bounds.JobBytes;
import io.stoker.model.JobSpec;
import io.stoker.model.edge.RetryLock;
import io.stoker.model.event.Event;
import io.stoker.model.event.PodEvent;
import io.stoker.model.event.ServiceEvent;
import io.stoker.model.gang.RolePrograms;
import io.stoker.server.view.Views.Recorded;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// The newest events, numbered without gaps. One writer, any readers.
final class EventRing {

    private static final int ENTRY_BYTES = 64;
    private static final JobSpec BLANK = JobSpec.named("blank");

    private final @Nullable Recorded[] slots;
    private final LongSupplier maxBytes;
    private final RetryLock lock = new RetryLock();
    private long bytes;
    private long firstSequence = 1;
    private long nextSequence = 1;

    EventRing(int capacity, LongSupplier maxBytes) {
        this.maxBytes = maxBytes;
        this.slots = new @Nullable Recorded[capacity];
    }

    Recorded add(long index, long at, Event event) {
        lock.lock();
        try {
            var recorded = new Recorded(nextSequence, index, at, event);
            Event kept = withoutText(event);
            bytes += bytes(kept);
            while (firstSequence < nextSequence
                    && (bytes > maxBytes.getAsLong()
                            || nextSequence - firstSequence == slots.length)) {
                int slot = (int) (firstSequence++ % slots.length);
                bytes -= bytes(Objects.requireNonNull(slots[slot]).event());
                slots[slot] = null;
            }
            slots[(int) (nextSequence % slots.length)] =
                    new Recorded(nextSequence, index, at, kept);
            nextSequence++;
            return recorded;
        } finally {
            lock.unlock();
        }
    }

    List<Recorded> after(long sequence, int most) {
        lock.lock();
        try {
            long first = Math.max(sequence + 1, firstSequence);
            var found =
                    new ArrayList<Recorded>(
                            (int) Math.min(most, Math.max(0, nextSequence - first)));
            for (long s = first; s < nextSequence && found.size() < most; s++) {
                Recorded recorded = slots[(int) (s % slots.length)];
                if (recorded != null) {
                    found.add(recorded);
                }
            }
            return found;
        } finally {
            lock.unlock();
        }
    }

    /// No reply shows an event's program or variables, and large ones would displace everybody's
    /// events.
    private static Event withoutText(Event event) {
        if (event instanceof Event.JobSubmitted e && JobBytes.of(e.spec()) > 2 * JobBytes.JOB) {
            JobSpec brief =
                    e.spec().toBuilder()
                            .workload(e.spec().workload().blankedAs(BLANK.workload()))
                            .programs(RolePrograms.blanked(e.spec(), BLANK.workload()))
                            .environment(BLANK.environment())
                            .privateVariables(BLANK.privateVariables())
                            .setupKey(BLANK.setupKey())
                            .build();
            return new Event.JobSubmitted(e.jobId(), brief, e.pausedUntil());
        }
        return event;
    }

    /// {@return an estimate for the events that grow with a job, 0 for the others}
    private static long bytes(Event event) {
        return switch (event) {
            case Event.JobSubmitted e -> JobBytes.of(e.spec());
            case PodEvent.JobReshaped e -> JobBytes.of(e.spec());
            case Event.ScheduleChanged e ->
                    e.schedule().jobs().stream().mapToLong(JobBytes::of).sum();
            case ServiceEvent.ServiceChanged e when !e.by().isEmpty() ->
                    JobBytes.of(e.service().spec().template().job());
            case Event.GangPlaced e -> (long) ENTRY_BYTES * e.workers().size();
            case Event.GangClaimed e -> (long) ENTRY_BYTES * e.workers().size();
            case Event.GangGrown e -> (long) ENTRY_BYTES * e.joining().size();
            case Event.DependenciesChanged e ->
                    (long) ENTRY_BYTES * e.dependencies().conditions().size();
            default -> 0;
        };
    }
}
