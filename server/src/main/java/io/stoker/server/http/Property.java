package io.stoker.server.http;

import io.stoker.api.schema.Omitted;
import java.lang.reflect.RecordComponent;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// A component of an API record, as JSON has it.
///
/// @param presentWith the component that must be non-null for this one to be written, if any
public record Property(
        String name, RecordComponent component, Optional<RecordComponent> presentWith) {
    private static final ClassValue<List<Property>> OF_TYPE =
            new ClassValue<>() {
                @Override
                protected List<Property> computeValue(Class<?> type) {
                    return Arrays.stream(type.getRecordComponents()).map(Property::of).toList();
                }
            };

    /// {@return the properties of a record class, in the order of its components}
    public static List<Property> all(Class<?> type) {
        return OF_TYPE.get(type);
    }

    private static Property of(RecordComponent component) {
        Optional<RecordComponent> presentWith =
                Optional.ofNullable(component.getAnnotation(Omitted.class))
                        .map(omitted ->
                                omitted.with().isEmpty()
                                        ? component
                                        : sibling(component, omitted.with()));
        return new Property(component.getName().replaceFirst("_$", ""), component, presentWith);
    }

    private static RecordComponent sibling(RecordComponent component, String name) {
        return Arrays.stream(component.getDeclaringRecord().getRecordComponents())
                .filter(other -> other.getName().equals(name))
                .findAny()
                .orElseThrow();
    }

    boolean isPresentIn(Record owner) {
        return presentWith.isEmpty() || read(presentWith.get(), owner) != null;
    }

    @Nullable Object valueIn(Record owner) {
        return read(component, owner);
    }

    private static @Nullable Object read(RecordComponent component, Record owner) {
        try {
            return component.getAccessor().invoke(owner);
        } catch (ReflectiveOperationException notPublic) {
            throw new IllegalStateException("cannot read " + component, notPublic);
        }
    }
}
