package io.stoker.server.http;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.io.SerializedString;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.JsonSerializable;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.jsontype.TypeSerializer;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The fields that a caller asked for with `fields=metadata.name,status.state`.
public final class Projection {

    private final Map<String, Projection> children = new LinkedHashMap<>();

    /// A list's items have the same class, so its properties are looked up once.
    private final Map<Class<?>, List<Field>> fieldsByClass = new HashMap<>();

    private record Field(SerializedString name, Property property, Projection below) {
        <T> Optional<Direct<T>> direct(
                String path, Map<String, Function<T, @Nullable Object>> getters) {
            if (property.presentWith().isPresent()) {
                return Optional.empty();
            }
            Function<T, @Nullable Object> getter = getters.get(path);
            if (getter != null) {
                return Optional.of((item, out, serializers) -> {
                    out.writeFieldName(name);
                    below.write(getter.apply(item), out, serializers);
                });
            }
            return below.direct(property.component().getType(), path + ".", getters)
                    .map(inner ->
                            (item, out, serializers) -> {
                                out.writeFieldName(name);
                                inner.write(item, out, serializers);
                            });
        }
    }

    private Projection() {}

    /// {@return the projection that the query asks for, empty for everything}
    static Optional<Projection> of(Request.Query query) {
        return query.value("fields").map(Projection::parse);
    }

    private static Projection parse(String fields) {
        Projection root = new Projection();
        for (String path : fields.split(",")) {
            if (path.isBlank()) {
                continue;
            }
            Projection at = root;
            for (String name : path.strip().split("\\.")) {
                at = at.children.computeIfAbsent(name, ignored -> new Projection());
            }
        }
        return root;
    }

    /// {@return whether something at or below the path is asked for}
    public boolean names(String... path) {
        Projection at = this;
        for (String name : path) {
            Projection next = at.children.get(name);
            if (next == null) {
                return at != this && at.children.isEmpty();
            }
            at = next;
        }
        return true;
    }

    /// {@return a projection that keeps every component of a list, and these fields of its items}
    Projection ofItemsIn(Record list) {
        Projection outer = new Projection();
        for (Property property : Property.all(list.getClass())) {
            outer.children.put(
                    property.name(), property.name().equals("items") ? this : new Projection());
        }
        return outer;
    }

    /// {@return what is left of a value once it is written} No other field is read.
    JsonSerializable applyTo(Record value) {
        return written(value, this::write);
    }

    static <T> JsonSerializable written(T item, Direct<T> writer) {
        return new JsonSerializable.Base() {
            @Override
            public void serialize(JsonGenerator out, SerializerProvider serializers)
                    throws IOException {
                writer.write(item, out, serializers);
            }

            @Override
            public void serializeWithType(
                    JsonGenerator out, SerializerProvider serializers, TypeSerializer type)
                    throws IOException {
                serialize(out, serializers);
            }
        };
    }

    private void write(@Nullable Object value, JsonGenerator out, SerializerProvider serializers)
            throws IOException {
        if (value instanceof String text) {
            out.writeString(text);
        } else if (children.isEmpty() || value == null) {
            serializers.defaultSerializeValue(value, out);
        } else if (value instanceof Record owner) {
            out.writeStartObject();
            for (Field field : fieldsByClass.computeIfAbsent(owner.getClass(), this::fieldsOf)) {
                if (field.property().isPresentIn(owner)) {
                    out.writeFieldName(field.name());
                    field.below().write(field.property().valueIn(owner), out, serializers);
                }
            }
            out.writeEndObject();
        } else if (value instanceof Collection<?> items) {
            out.writeStartArray();
            for (Object item : items) {
                write(item, out, serializers);
            }
            out.writeEndArray();
        } else {
            serializers.defaultSerializeValue(of(Json.tree(value)), out);
        }
    }

    private List<Field> fieldsOf(Class<?> type) {
        List<Field> fields = new ArrayList<>();
        children.forEach((name, below) ->
                Property.all(type).stream()
                        .filter(property -> property.name().equals(name))
                        .forEach(property ->
                                fields.add(
                                        new Field(new SerializedString(name), property, below))));
        return fields;
    }

    /// Writes the named fields of an item's record without making that record.
    interface Direct<T> {
        void write(T item, JsonGenerator out, SerializerProvider serializers) throws IOException;
    }

    /// {@return empty unless `getters` cover all that is asked for}
    ///
    /// @param prefix the path to this part of the record, with its dot
    /// @param getters by path, such as `spec.queue`; each gives what the record would have there
    <T> Optional<Direct<T>> direct(
            Class<?> type, String prefix, Map<String, Function<T, @Nullable Object>> getters) {
        if (children.isEmpty() || !type.isRecord()) {
            return Optional.empty();
        }
        List<Direct<T>> fields = new ArrayList<>();
        for (Field field : fieldsOf(type)) {
            Optional<Direct<T>> value = field.direct(prefix + field.property().name(), getters);
            if (value.isEmpty()) {
                return Optional.empty();
            }
            fields.add(value.get());
        }
        return Optional.of((item, out, serializers) -> {
            out.writeStartObject();
            for (Direct<T> field : fields) {
                field.write(item, out, serializers);
            }
            out.writeEndObject();
        });
    }

    /// {@return what is left of the value}
    JsonNode of(JsonNode value) {
        if (children.isEmpty()) {
            return value;
        }
        return switch (value) {
            case ObjectNode object -> {
                ObjectNode rest = Json.object();
                children.forEach((name, child) -> {
                    JsonNode found = object.get(name);
                    if (found != null) {
                        rest.set(name, child.of(found));
                    }
                });
                yield rest;
            }
            case ArrayNode array -> {
                ArrayNode rest = array.arrayNode();
                array.forEach(item -> rest.add(of(item)));
                yield rest;
            }
            default -> value;
        };
    }
}
