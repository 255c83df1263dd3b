package io.stoker.chaos;

import io.stoker.chaos.history.Watched;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/// Somebody who follows the changes of the cluster, at one controller after the other, and goes on
/// where the last one stopped.
final class Watcher {

    private final Supplier<Optional<Replica>> anybody;
    private final List<Watched> shown = new ArrayList<>();
    private Optional<Replica> at = Optional.empty();
    private long next = 1;

    /// @param anybody gives a controller to turn to, empty when none is there
    Watcher(Supplier<Optional<Replica>> anybody) {
        this.anybody = anybody;
    }

    /// Looks for what is new. A controller keeps only the newest changes, and none from before its
    /// start.
    void look() {
        if (at.isEmpty() || !at.get().program.alive()) {
            at = anybody.get();
        }
        at.filter(one -> one.program.running()).ifPresent(this::read);
    }

    private void read(Replica replica) {
        long applied = replica.state().appliedIndex();
        if (applied < next) {
            return;
        }
        List<Watched.Entry> newest = replica.newest();
        if (newest.isEmpty()) {
            drop(applied + 1);
            return;
        }
        if (newest.getFirst().index() > next) {
            drop(newest.getFirst().index());
        }
        for (Watched.Entry entry : newest) {
            if (entry.index() >= next) {
                shown.add(entry);
                next = entry.index() + 1;
            }
        }
    }

    private void drop(long to) {
        shown.add(new Watched.Dropped(to));
        next = to;
    }

    /// {@return all that was seen}
    List<Watched> shown() {
        return shown;
    }
}
