package io.stoker.chaos.edge;

import java.util.function.Supplier;

/// The planted bug that acts in this thread. Public only because the changed classes call it.
public final class ActiveBug {

    private static final ScopedValue<String> NAME = ScopedValue.newInstance();

    private ActiveBug() {}

    /// {@return whether the [PlantedBug] of this name acts}
    public static boolean is(String name) {
        return name.equals(NAME.orElse(""));
    }

    static <T> T during(PlantedBug bug, Supplier<T> trial) {
        return ScopedValue.where(NAME, bug.name()).call(trial::get);
    }
}
