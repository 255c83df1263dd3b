package io.stoker.scheduler;

import io.stoker.model.capacity.Allocation;
import io.stoker.scheduler.capacity.FreeIndex;
import io.stoker.scheduler.job.RunningGang;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/// Finds the guests to stop so that an owner's gang fits: the lowest priority first, then the
/// newest, and none without which it still fits. It leaves the free index as it was.
final class GuestSearch {

    /// @param victims none where what others are about to leave is enough
    record Found(List<RunningGang> victims, List<Allocation> place) {}

    private final FreeIndex free;
    private final Supplier<List<Allocation>> placement;
    private int steps;

    /// @param placement takes a place in the free index, or returns none
    GuestSearch(FreeIndex free, Supplier<List<Allocation>> placement) {
        this.free = free;
        this.placement = placement;
    }

    int steps() {
        return steps;
    }

    /// @param guests in the order in which they are stopped
    Optional<Found> among(List<RunningGang> guests) {
        List<Allocation> place = without(List.of());
        int count = 0;
        while (place.isEmpty() && count < guests.size()) {
            count = Math.min(guests.size(), 2 * count + 1);
            place = without(guests.subList(0, count));
        }
        if (place.isEmpty()) {
            return Optional.empty();
        }
        for (int tooFew = Math.max(0, (count - 1) / 2); count - tooFew > 1; ) {
            int middle = (tooFew + count) >>> 1;
            List<Allocation> fewer = without(guests.subList(0, middle));
            if (fewer.isEmpty()) {
                tooFew = middle;
            } else {
                count = middle;
                place = fewer;
            }
        }
        return Optional.of(thinned(guests.subList(0, count), place));
    }

    private Found thinned(List<RunningGang> enough, List<Allocation> first) {
        var nodes = new BitSet();
        first.forEach(worker -> nodes.set(worker.nodeId()));
        List<RunningGang> victims =
                enough.stream()
                        .filter(gang ->
                                gang.held().stream().anyMatch(held -> nodes.get(held.nodeId())))
                        .toList();
        List<Allocation> place = without(victims);
        // Guests elsewhere can be in the way too, by their power or by an exclusive domain.
        if (place.isEmpty()) {
            victims = enough;
            place = first;
        }
        for (RunningGang spared : victims.reversed()) {
            List<RunningGang> fewer = victims.stream().filter(gang -> gang != spared).toList();
            List<Allocation> still = steps > CycleBudget.STEPS / 4 ? List.of() : without(fewer);
            if (!still.isEmpty()) {
                victims = fewer;
                place = still;
            }
        }
        return new Found(victims, place);
    }

    private List<Allocation> without(List<RunningGang> gangs) {
        steps += 1 + gangs.size();
        int mark = free.mark();
        gangs.forEach(free::vacate);
        List<Allocation> place = placement.get();
        free.rollback(mark);
        return place;
    }
}
