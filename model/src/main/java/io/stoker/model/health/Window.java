package io.stoker.model.health;

import java.util.Arrays;

/// The newest values of a series, oldest first.
final class Window {
    private final int capacity;
    private double[] values = new double[0];

    Window(int capacity) {
        this.capacity = capacity;
    }

    void add(double value) {
        if (values.length < capacity) {
            values = Arrays.copyOf(values, values.length + 1);
        } else {
            System.arraycopy(values, 1, values, 0, capacity - 1);
        }
        values[values.length - 1] = value;
    }

    int size() {
        return values.length;
    }

    double get(int index) {
        return values[index];
    }

    double last() {
        return values[values.length - 1];
    }

    /// {@return the median of one third of the values}
    ///
    /// @param third 0 for the oldest, 2 for the newest
    double median(int third) {
        return Medians.of(Arrays.copyOfRange(values, third * size() / 3, (third + 1) * size() / 3));
    }
}
