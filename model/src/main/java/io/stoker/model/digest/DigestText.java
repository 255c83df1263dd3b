package io.stoker.model.digest;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.SequencedMap;
import java.util.stream.Stream;

/// Prints a record that has gained components. The state's digest is made of records' texts, so a
/// state that does not use an added component must print as it did without it.
///
/// An added component is left out while it is 0, false or empty, and an added `Optional` shows its
/// value. An enum or a record has no such default, and needs [#hideIf].
public final class DigestText {

    private static final Object NAME_ONLY = new Object();

    private final String type;
    private final SequencedMap<String, Object> parts = new LinkedHashMap<>();

    /// @param components from `stream` of the record's generated builder
    /// @param firstAdded this component and all after it are left out while unset
    public DigestText(
            Record record, Stream<Map.Entry<String, Object>> components, String firstAdded) {
        type = record.getClass().getSimpleName();
        boolean added = false;
        for (Map.Entry<String, Object> component : components.toList()) {
            String name = component.getKey();
            added |= name.equals(firstAdded);
            Optional<?> shown =
                    added
                            ? ifSet(component.getValue())
                            : Optional.of(String.valueOf(component.getValue()));
            shown.ifPresent(value -> parts.put(name, value));
        }
        if (!added) {
            throw new IllegalArgumentException(type + " has no component " + firstAdded);
        }
    }

    private static Optional<?> ifSet(Object value) {
        if (value instanceof Optional<?> optional) {
            return optional;
        }
        boolean unset =
                switch (value) {
                    case null -> true;
                    case Number number -> number.doubleValue() == 0;
                    case Boolean flag -> !flag;
                    case Collection<?> items -> items.isEmpty();
                    case Map<?, ?> entries -> entries.isEmpty();
                    case OptionalInt number -> number.isEmpty();
                    case OptionalLong number -> number.isEmpty();
                    case OptionalDouble number -> number.isEmpty();
                    default -> value.toString().isEmpty();
                };
        return unset ? Optional.empty() : Optional.of(value);
    }

    public DigestText hideIf(String name, boolean unset) {
        if (unset) {
            parts.remove(name);
        }
        return this;
    }

    /// Prints a flag that is set without `=true`.
    public DigestText nameOnly(String name) {
        parts.replace(name, NAME_ONLY);
        return this;
    }

    /// Moves a component that is set to the end, with this text as its value.
    public DigestText last(String name, String text) {
        if (parts.containsKey(name)) {
            parts.putLast(name, text);
        }
        return this;
    }

    @Override
    public String toString() {
        var text = new StringBuilder(256).append(type).append('[');
        parts.forEach((name, value) -> {
            text.append(text.length() > type.length() + 1 ? ", " : "").append(name);
            if (value != NAME_ONLY) {
                text.append('=').append(value);
            }
        });
        return text.append(']').toString();
    }
}
