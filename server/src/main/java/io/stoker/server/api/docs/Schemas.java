package io.stoker.server.api.docs;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.stoker.api.Page;
import io.stoker.api.schema.AlsoKeysOf;
import io.stoker.api.schema.AnyOf;
import io.stoker.api.schema.Doc;
import io.stoker.api.schema.Quantity;
import io.stoker.api.schema.Range;
import io.stoker.api.schema.RequestBody;
import io.stoker.api.schema.SchemaName;
import io.stoker.api.schema.Timestamp;
import io.stoker.api.schema.Values;
import io.stoker.server.http.Json;
import io.stoker.server.http.Property;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.AnnotatedParameterizedType;
import java.lang.reflect.AnnotatedType;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Makes JSON schemas of the records of the module `api`. A top-level record becomes a named
/// schema; a nested one is written where it is used.
///
/// Replies have no required fields, because `fields=` leaves out any of them, and allow unknown
/// ones, because a later version may add some.
final class Schemas {
    private static final Map<Class<?>, String> SCALARS =
            Map.of(
                    String.class,
                    "string",
                    int.class,
                    "integer",
                    Integer.class,
                    "integer",
                    long.class,
                    "integer",
                    Long.class,
                    "integer",
                    double.class,
                    "number",
                    Double.class,
                    "number",
                    boolean.class,
                    "boolean",
                    Boolean.class,
                    "boolean");

    private final Map<String, ObjectNode> named = new TreeMap<>();

    /// {@return every schema that was referred to, by name}
    Map<String, ObjectNode> named() {
        return named;
    }

    static String nameOf(Class<?> type) {
        SchemaName name = type.getAnnotation(SchemaName.class);
        return name == null ? type.getSimpleName() : name.value();
    }

    /// {@return a reference to the schema of a record}
    ObjectNode reference(Class<?> type) {
        return reference(nameOf(type), () -> object(type));
    }

    /// {@return a reference to the schema of a [Page] of records}
    ObjectNode pageOf(Class<?> item) {
        return reference(
                nameOf(item) + "List",
                () -> {
                    ObjectNode page = object(Page.class);
                    page.withObject("/properties/items").set("items", reference(item));
                    return page.put("description", "One page of a list.");
                });
    }

    private ObjectNode reference(String name, Supplier<ObjectNode> schema) {
        if (!named.containsKey(name)) {
            // Entered first, so that a record may refer to itself.
            ObjectNode entry = Json.object();
            named.put(name, entry);
            entry.setAll(schema.get());
        }
        return Json.object().put("$ref", "#/components/schemas/" + name);
    }

    private ObjectNode object(Class<?> type) {
        boolean request = type.getNestHost().isAnnotationPresent(RequestBody.class);
        ObjectNode schema = described(typed("object"), type);
        ObjectNode properties = schema.putObject("properties");
        for (Property property : Property.all(type)) {
            RecordComponent component = property.component();
            boolean nullable = component.getAnnotatedType().isAnnotationPresent(Nullable.class);
            // A request, and a reply with a plain @Omitted, leave the field out instead.
            boolean canBeNull =
                    nullable && !request && !property.presentWith().equals(Optional.of(component));
            ObjectNode value = annotated(component);
            properties.set(
                    property.name(), described(canBeNull ? orNull(value) : value, component));
            if (property.presentWith().isPresent()) {
                properties.withObjectProperty(property.name()).put("x-optional", true);
            }
            if (request && !nullable) {
                schema.withArray("required").add(property.name());
            }
        }
        if (type.getAnnotation(AlsoKeysOf.class) instanceof AlsoKeysOf other) {
            object(other.value())
                    .withObjectProperty("properties")
                    .forEachEntry(properties::putIfAbsent);
        }
        return request ? schema.put("additionalProperties", false) : schema;
    }

    private ObjectNode annotated(RecordComponent component) {
        AnyOf union = component.getAnnotation(AnyOf.class);
        if (union != null) {
            return anyOf(union.value());
        }
        if (component.isAnnotationPresent(Quantity.class)) {
            return anyOf(String.class, Double.class);
        }
        ObjectNode schema = of(component.getAnnotatedType());
        if (component.isAnnotationPresent(Timestamp.class)) {
            schema.put("format", "date-time");
        }
        Values values = component.getAnnotation(Values.class);
        if (values != null) {
            schema.set("enum", Json.tree(values.value()));
        }
        Range range = component.getAnnotation(Range.class);
        return range == null
                ? schema
                : schema.put("minimum", range.min()).put("maximum", range.max());
    }

    private ObjectNode of(AnnotatedType type) {
        if (!(type instanceof AnnotatedParameterizedType generic)) {
            return type.getType() instanceof Class<?> plain ? of(plain) : Json.object();
        }
        AnnotatedType element = List.of(generic.getAnnotatedActualTypeArguments()).getLast();
        ObjectNode each =
                element.isAnnotationPresent(Nullable.class) ? orNull(of(element)) : of(element);
        boolean list = ((ParameterizedType) type.getType()).getRawType() == List.class;
        return list
                ? typed("array").set("items", each)
                : typed("object")
                        .set(
                                "additionalProperties",
                                each.isEmpty() ? each.booleanNode(true) : each);
    }

    private ObjectNode of(Class<?> type) {
        if (type.isRecord()) {
            return type.isMemberClass() ? object(type) : reference(type);
        }
        if (type.isArray()) {
            return typed("array").set("items", of(type.getComponentType()));
        }
        if (type == Map.class) {
            return typed("object").put("additionalProperties", true);
        }
        if (type == Object.class) {
            return Json.object();
        }
        String name = SCALARS.get(type);
        if (name == null) {
            throw new IllegalArgumentException("the API has no JSON form for " + type);
        }
        // Generators take an integer without a format for 32 bits.
        return type == long.class || type == Long.class
                ? typed(name).put("format", "int64")
                : typed(name);
    }

    private ObjectNode anyOf(Class<?>... types) {
        return Json.object().set("anyOf", Json.tree(Arrays.stream(types).map(this::of).toList()));
    }

    private static ObjectNode orNull(ObjectNode schema) {
        if (schema.has("$ref")) {
            return Json.object().set("anyOf", Json.tree(List.of(schema, typed("null"))));
        }
        return schema.has("type")
                ? schema.set("type", Json.tree(List.of(schema.get("type"), "null")))
                : schema;
    }

    private static ObjectNode described(ObjectNode schema, AnnotatedElement element) {
        Doc doc = element.getAnnotation(Doc.class);
        return doc == null ? schema : schema.put("description", doc.value());
    }

    private static ObjectNode typed(String type) {
        return Json.object().put("type", type);
    }
}
