package io.stoker.protocol;

import io.stoker.model.reason.DrainSource;

/// Stores a code only if its message does not imply it, so that older data keeps its bytes.
final class ReasonCodes {
    private ReasonCodes() {}

    static <E extends Enum<E>> String encode(E code, E implied) {
        return code == implied ? "" : code.name();
    }

    static <E extends Enum<E>> E decode(String stored, E implied) {
        return stored.isEmpty() ? implied : Enum.valueOf(implied.getDeclaringClass(), stored);
    }

    static String encode(DrainSource code, DrainSource implied) {
        return code.equals(implied) ? "" : code.code();
    }

    static DrainSource decode(String stored, DrainSource implied) {
        return stored.isEmpty() ? implied : DrainSource.parse(stored);
    }
}
