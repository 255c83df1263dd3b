package io.stoker.scheduler.reservation;

import io.stoker.model.ReservationImage;
import io.stoker.scheduler.capacity.FreeIndex;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// Which nodes are kept when, and for whom: the scheduler's picture of reservations. Mutable, one
/// writer.
public final class Windows {

    private final TreeMap<String, ReservationImage> byName = new TreeMap<>();
    private final TreeMap<String, SortedMap<String, Long>> singleGpus = new TreeMap<>();
    private final TreeMap<String, List<Occurrences>> later = new TreeMap<>();
    private final FreeIndex free;
    private final Selections selections;
    private long version;
    private final Map<Boolean, WindowIndex> indexes = new TreeMap<>();
    private long indexedAt;

    public Windows(FreeIndex free) {
        this.free = free;
        this.selections = new Selections(free);
    }

    /// {@return the selectors of jobs, which keep them off nodes as reservations do}
    public Selections selections() {
        return selections;
    }

    /// A reservation was made or moved on.
    public void put(ReservationImage reservation) {
        version++;
        byName.put(reservation.spec().name(), reservation);
        later.remove(reservation.spec().name());
        singleGpus.put(reservation.spec().name(), reservation.spec().place().singleGpus());
    }

    /// A reservation is gone.
    public void remove(String name) {
        version++;
        byName.remove(name);
        later.remove(name);
        singleGpus.remove(name);
    }

    /// {@return whether nothing is kept at all, and no job selects nodes}
    public boolean isEmpty() {
        return byName.isEmpty() && selections.isEmpty();
    }

    /// {@return the reservation of this name}
    public Optional<ReservationImage> find(String name) {
        return Optional.ofNullable(byName.get(name));
    }

    /// {@return all reservations by name; read only}
    public Collection<ReservationImage> all() {
        return byName.values();
    }

    /// {@return the first time of a reservation that ends after `at`, on the same nodes; the
    /// present one if there is no later one}
    public ReservationImage endingAfter(ReservationImage window, long at) {
        if (window.endAt() > at || window.spec().cron().isEmpty()) {
            return window;
        }
        long next =
                later
                        .computeIfAbsent(
                                window.spec().name(), _ -> Occurrences.atFixedOffsets(window))
                        .stream()
                        .mapToLong(times -> times.firstEndingAfter(at))
                        .min()
                        .orElse(window.startAt());
        return new ReservationImage(window.spec(), next, false, window.nodes());
    }

    /// {@return the reserved GPUs of each node that a reservation does not keep whole}
    public SortedMap<Integer, Long> singleGpus(ReservationImage window) {
        var masks = new TreeMap<Integer, Long>();
        SortedMap<String, Long> single = singleGpus.get(window.spec().name());
        if (single != null && !single.isEmpty()) {
            for (int node : window.nodes()) {
                free.spec(node)
                        .map(spec -> single.get(spec.name()))
                        .filter(mask -> mask != -1)
                        .ifPresent(mask -> masks.put(node, mask));
            }
        }
        return masks;
    }

    /// {@return the maintenance windows, or the other reservations, by time}
    public WindowIndex index(boolean maintenance) {
        // Single GPUs are found by the names of nodes.
        if (indexedAt != version + free.roster()) {
            indexedAt = version + free.roster();
            indexes.clear();
        }
        return indexes.computeIfAbsent(maintenance, kind -> new WindowIndex(this, kind));
    }

    public boolean anyReserved() {
        return !byName.isEmpty();
    }

    /// {@return a number that grows with each change of a reservation}
    public long version() {
        return version;
    }
}
