package io.stoker.scheduler.reservation;

import io.stoker.model.JobSpec;
import io.stoker.model.NodeSelector;
import io.stoker.model.PendingReason;
import io.stoker.model.ReservationImage;
import io.stoker.scheduler.capacity.FreeIndex;
import io.stoker.scheduler.job.PendingJob;
import java.util.BitSet;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// The free index as one job may see it: nodes that are kept for others while it would run take no
/// work, and a job that names a reservation sees no other nodes. One view serves one cycle;
/// [#clear] shows all nodes again.
///
/// Costs nothing while there are no reservations; else one step for each node that the next job
/// sees differently.
public final class WindowView {

    private final Windows windows;
    private final FreeIndex free;
    private BitSet shut = new BitSet();

    /// Of nodes whose reserved GPUs are left out: those that are really faulty.
    private final SortedMap<Integer, Long> faulty = new TreeMap<>();

    public WindowView(Windows windows, FreeIndex free) {
        this.windows = windows;
        this.free = free;
    }

    /// {@return whether nothing is reserved}
    public boolean isPlain() {
        return windows.isEmpty();
    }

    /// {@return why the job may not start at this time wherever there is room}
    public Optional<PendingReason> refuses(PendingJob job, long at) {
        return Windows.refuses(windows, job.spec(), at);
    }

    /// Shows what the job may use if it starts at this time.
    ///
    /// @return whether it may not use some nodes
    public boolean show(PendingJob job, long at) {
        return show(job.spec(), at, end(job, at));
    }

    /// Shows what a job may use that runs from one time to the other.
    ///
    /// @return whether it may not use some nodes
    public boolean show(JobSpec job, long from, long until) {
        if (windows.isEmpty() && NodeSelector.of(job).isEmpty()) {
            return false;
        }
        BitSet next = windows.shut(job, from, until);
        Optional<ReservationImage> own = job.reservation().flatMap(windows::find);
        if (own.isPresent()) {
            BitSet others = new BitSet();
            others.set(0, free.nodeLimit());
            own.get().nodes().forEach(others::clear);
            next.or(others);
        }
        change(next);
        showGpus();
        windows.shutGpus(job, from, until)
                .forEach((node, mask) -> {
                    long before = free.table().faulty()[node];
                    faulty.put(node, before);
                    free.listing().exclude(node, before | mask);
                });
        return !next.isEmpty() || !faulty.isEmpty();
    }

    /// {@return what keeps nodes from the job, if it starts at this time}
    public Optional<PendingReason> reason(PendingJob job, long at) {
        return windows.reason(job.spec(), at, end(job, at));
    }

    /// {@return when the job is gone if it starts at a time; far in the future when nobody said how
    /// long it runs}
    public static long end(PendingJob job, long at) {
        long remaining = job.remainingMillis();
        return remaining == 0 ? Long.MAX_VALUE : at + remaining;
    }

    /// {@return when windows begin or end after a time, the soonest first}
    public long[] turnsAfter(long at) {
        return windows.all().stream()
                .mapToLong(ReservationImage::endAt)
                .filter(end -> end > at && end != Long.MAX_VALUE)
                .sorted()
                .toArray();
    }

    /// Shows all nodes.
    public void clear() {
        showGpus();
        if (!shut.isEmpty()) {
            change(new BitSet());
        }
    }

    private void change(BitSet next) {
        BitSet differs = (BitSet) shut.clone();
        differs.xor(next);
        for (int node = differs.nextSetBit(0); node >= 0; node = differs.nextSetBit(node + 1)) {
            free.listing().shut(node, next.get(node));
        }
        shut = next;
    }

    private void showGpus() {
        if (!faulty.isEmpty()) {
            faulty.forEach(free.listing()::exclude);
            faulty.clear();
        }
    }
}
