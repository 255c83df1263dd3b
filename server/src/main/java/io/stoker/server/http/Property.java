package io.stoker.server.http;

import io.stoker.api.schema.Omitted;
import java.lang.reflect.Array;
import java.lang.reflect.Constructor;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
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

    /// {@return what makes a record that has only the components with a getter} The others are null
    /// or zero.
    ///
    /// @param prefix the path to this record, with its dot
    /// @param getters by path, such as `spec.queue`
    public static <T, R> Function<T, R> partial(
            Class<R> type, String prefix, Map<String, Function<T, @Nullable Object>> getters) {
        Class<?>[] types =
                all(type).stream().map(one -> one.component().getType()).toArray(Class<?>[]::new);
        List<Function<T, ? extends @Nullable Object>> values = new ArrayList<>();
        for (Property property : all(type)) {
            String path = prefix + property.name();
            Class<?> own = property.component().getType();
            Object zero = Array.get(Array.newInstance(own, 1), 0);
            values.add(
                    getters.keySet().stream().anyMatch(other -> other.startsWith(path + "."))
                            ? partial(own, path + ".", getters)
                            : getters.getOrDefault(path, _ -> zero));
        }
        try {
            Constructor<R> constructor = type.getConstructor(types);
            return item -> create(constructor, values, item);
        } catch (NoSuchMethodException notPublic) {
            throw new IllegalStateException("cannot create a " + type, notPublic);
        }
    }

    private static <T, R> R create(
            Constructor<R> constructor,
            List<Function<T, ? extends @Nullable Object>> getters,
            T item) {
        @Nullable Object[] values = new Object[getters.size()];
        for (int at = 0; at < values.length; at++) {
            values[at] = getters.get(at).apply(item);
        }
        try {
            return constructor.newInstance(values);
        } catch (ReflectiveOperationException failed) {
            throw new IllegalStateException("cannot call " + constructor, failed);
        }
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
