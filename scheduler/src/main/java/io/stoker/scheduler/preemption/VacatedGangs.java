package io.stoker.scheduler.preemption;

import io.stoker.scheduler.capacity.FreeIndex;
import io.stoker.scheduler.job.RunningGang;
import java.util.Arrays;
import java.util.List;

/// The gangs whose ends a search tries out, each in a transaction inside that of the one before.
/// Going from one list of victims to the next costs only what follows their common beginning.
final class VacatedGangs {
    private final FreeIndex free;
    private int[] marks = {};
    private int size;

    VacatedGangs(FreeIndex free) {
        this.free = free;
    }

    void push(RunningGang gang) {
        if (size == marks.length) {
            marks = Arrays.copyOf(marks, 2 * size + 8);
        }
        marks[size++] = free.mark();
        free.vacate(gang);
    }

    /// Takes back all but the first `count`.
    void truncate(int count) {
        while (size > count) {
            free.rollback(marks[--size]);
        }
    }

    /// Has just the first `count` of these gone. Those that are gone now must be their beginning.
    void prefix(List<RunningGang> gangs, int count) {
        truncate(count);
        while (size < count) {
            push(gangs.get(size));
        }
    }

    int size() {
        return size;
    }
}
