package io.stoker.scheduler.running;

import io.stoker.scheduler.job.RunningGang;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/// The gangs that were told to stop, by epoch; few at any time.
final class StoppingGangs {

    private final List<RunningGang> gangs = new ArrayList<>();

    /// {@return whether the gang was not stopping yet}
    boolean add(RunningGang gang) {
        int index = indexOf(gang.epoch());
        if (index < 0) {
            gangs.add(-1 - index, gang);
        }
        return index < 0;
    }

    /// {@return whether the gang was stopping}
    boolean remove(RunningGang gang) {
        int index = indexOf(gang.epoch());
        if (index >= 0) {
            gangs.remove(index);
        }
        return index >= 0;
    }

    boolean contains(RunningGang gang) {
        return indexOf(gang.epoch()) >= 0;
    }

    Collection<RunningGang> all() {
        return gangs;
    }

    /// {@return the place of an attempt among those that stop, or -1 less the place where it would
    /// stand}
    private int indexOf(long epoch) {
        int low = 0;
        int high = gangs.size() - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            long found = gangs.get(middle).epoch();
            if (found == epoch) {
                return middle;
            }
            if (found < epoch) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return -1 - low;
    }
}
