package io.stoker.client;

import io.stoker.spec.json.Json;
import java.lang.reflect.Constructor;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.math.BigDecimal;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Converts between JSON and records, by the names of their components. Jackson's data binding does
/// the same, but loading it doubles the start-up time of a command.
///
/// Reading is lenient, so that a client works with older and newer servers: unknown fields are
/// ignored, and a missing one is null, 0, false or an empty collection.
public final class RecordJson {
    private static final ClassValue<Layout> LAYOUTS =
            new ClassValue<>() {
                @Override
                protected Layout computeValue(Class<?> type) {
                    return Layout.of(type);
                }
            };

    private RecordJson() {}

    private record Layout(
            Constructor<?> constructor,
            RecordComponent[] components,
            Map<String, Integer> places,
            Type[] types,
            @Nullable Object[] missing) {
        static Layout of(Class<?> type) {
            RecordComponent[] components = type.getRecordComponents();
            Class<?>[] types = new Class<?>[components.length];
            Arrays.setAll(types, i -> components[i].getType());
            Map<String, Integer> places = new HashMap<>();
            for (RecordComponent component : components) {
                places.put(name(component), places.size());
            }
            Type[] generic = new Type[components.length];
            Arrays.setAll(generic, i -> components[i].getGenericType());
            // Most fields of a list's items are missing, so their values are made once.
            @Nullable Object[] missing = new Object[components.length];
            Arrays.setAll(missing, i -> value(Json.NULL, generic[i], false));
            try {
                return new Layout(
                        type.getDeclaredConstructor(types), components, places, generic, missing);
            } catch (NoSuchMethodException impossible) {
                throw new IllegalStateException(impossible);
            }
        }
    }

    /// {@return the public record that a JSON object describes}
    public static <T> T read(Json json, Class<T> type) {
        return read(json, type, false);
    }

    /// {@return a record for a request} A missing collection is null here, because an empty one
    /// would ask the server to empty a setting.
    public static <T> T readRequest(Json json, Class<T> type) {
        return read(json, type, true);
    }

    private static <T> T read(Json json, Class<T> type, boolean request) {
        Layout layout = LAYOUTS.get(type);
        @Nullable Object[] values = layout.missing().clone();
        if (request) {
            Arrays.setAll(values, i -> value(Json.NULL, layout.types()[i], true));
        }
        // A list's item has few of its record's components.
        for (Map.Entry<String, Json> member : json.fields().entrySet()) {
            if (layout.places().get(member.getKey()) instanceof Integer place) {
                values[place] = value(member.getValue(), layout.types()[place], request);
            }
        }
        try {
            return type.cast(layout.constructor().newInstance(values));
        } catch (ReflectiveOperationException failed) {
            throw new IllegalArgumentException("cannot create a " + type.getName(), failed);
        }
    }

    /// {@return a record, collection or plain value as JSON, without the components that are null}
    public static Json write(@Nullable Object value) {
        return switch (value) {
            case null -> Json.NULL;
            case Json json -> json;
            case Boolean flag -> Json.of(flag);
            case Number number ->
                    new Json.Num(
                            new BigDecimal(number.toString()).stripTrailingZeros().toPlainString());
            case List<?> list -> new Json.Arr(list.stream().map(RecordJson::write).toList());
            case Map<?, ?> map -> {
                Map<String, Json> members = new LinkedHashMap<>();
                map.forEach((key, each) -> members.put(String.valueOf(key), write(each)));
                yield new Json.Obj(members);
            }
            case Record record -> components(record);
            default -> Json.of(value.toString());
        };
    }

    private static Json components(Record record) {
        Map<String, Json> members = new LinkedHashMap<>();
        for (RecordComponent component : LAYOUTS.get(record.getClass()).components()) {
            try {
                Object value = component.getAccessor().invoke(record);
                if (value != null) {
                    members.put(name(component), write(value));
                }
            } catch (ReflectiveOperationException failed) {
                throw new IllegalArgumentException("cannot read " + component, failed);
            }
        }
        return new Json.Obj(members);
    }

    /// A name that is a Java keyword has a trailing `_`.
    private static String name(RecordComponent component) {
        String name = component.getName();
        return name.endsWith("_") ? name.substring(0, name.length() - 1) : name;
    }

    private static @Nullable Object value(Json json, Type type, boolean request) {
        if (type == String.class) {
            return json.absent() ? null : json.text();
        }
        if (type instanceof ParameterizedType generic) {
            if (request && json.absent()) {
                return null;
            }
            Type[] arguments = generic.getActualTypeArguments();
            return collection(
                    json,
                    generic.getRawType() == List.class,
                    arguments[arguments.length - 1],
                    request);
        }
        Class<?> plain = (Class<?>) type;
        if (json.absent() && !plain.isPrimitive()) {
            return null;
        }
        return plain.isRecord() ? read(json, plain, request) : scalar(json, plain);
    }

    private static Object collection(Json json, boolean list, Type element, boolean request) {
        if (list) {
            return json.items().isEmpty()
                    ? List.of()
                    : json.items().stream().map(item -> value(item, element, request)).toList();
        }
        Map<String, @Nullable Object> map = new LinkedHashMap<>();
        json.fields().forEach((key, each) -> map.put(key, value(each, element, request)));
        return Collections.unmodifiableMap(map);
    }

    private static Object scalar(Json json, Class<?> type) {
        return switch (type.getName()) {
            case "boolean", "java.lang.Boolean" -> json.truth();
            case "int", "java.lang.Integer" -> (int) json.whole();
            case "long", "java.lang.Long" -> json.whole();
            case "double", "java.lang.Double" -> json.number();
            default -> untyped(json);
        };
    }

    private static Object untyped(Json json) {
        return switch (json) {
            case Json.Obj _ -> collection(json, false, Object.class, false);
            case Json.Arr _ -> collection(json, true, Object.class, false);
            case Json.Num(String literal) -> new BigDecimal(literal);
            case Json.Bool(boolean flag) -> flag;
            default -> json.text();
        };
    }
}
