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
import org.jspecify.annotations.Nullable;

/// The fields that a caller asked for with `fields=metadata.name,status.state`.
public final class Projection {

    private final Map<String, Projection> children = new LinkedHashMap<>();

    /// A list's items have the same class, so its properties are looked up once.
    private final Map<Class<?>, List<Field>> fieldsByClass = new HashMap<>();

    private record Field(SerializedString name, Property property, Projection below) {}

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
        return new JsonSerializable.Base() {
            @Override
            public void serialize(JsonGenerator out, SerializerProvider serializers)
                    throws IOException {
                write(value, out, serializers);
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
        if (children.isEmpty() || value == null) {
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
