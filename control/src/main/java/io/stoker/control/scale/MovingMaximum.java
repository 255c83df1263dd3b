package io.stoker.control.scale;

import java.util.ArrayDeque;

/// The highest value of the last span. Values of one sixtieth of the span expire together.
final class MovingMaximum {
    private record Entry(long at, double value) {}

    private final long spanMillis;
    private final ArrayDeque<Entry> falling = new ArrayDeque<>();

    MovingMaximum(long spanMillis) {
        this.spanMillis = spanMillis;
    }

    /// {@return the maximum, this value included}
    double add(long now, double value) {
        while (!falling.isEmpty() && falling.getFirst().at() <= now - spanMillis) {
            falling.removeFirst();
        }
        while (!falling.isEmpty() && falling.getLast().value() <= value) {
            falling.removeLast();
        }
        long slotMillis = spanMillis / 60 + 1;
        boolean sameSlot =
                !falling.isEmpty() && falling.getLast().at() / slotMillis == now / slotMillis;
        falling.addLast(new Entry(now, sameSlot ? falling.removeLast().value() : value));
        return falling.getFirst().value();
    }
}
