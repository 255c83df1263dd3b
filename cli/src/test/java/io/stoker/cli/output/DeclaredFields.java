package io.stoker.cli.output;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.cli.core.OutputFormat;
import io.stoker.client.Query;
import io.stoker.client.RecordJson;
import io.stoker.spec.json.Json;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Checks with random items that a list's columns read only the fields that they declare.
public final class DeclaredFields {
    private final Random random = new Random(1);
    private final List<String> texts;

    /// @param texts values of text fields, among them those on which a column depends
    public DeclaredFields(String... texts) {
        this.texts = List.of(texts);
    }

    public <T> void check(Listing<T> listing, Class<T> type) {
        for (int i = 0; i < 500; i++) {
            Json json = sample("", type);
            T whole = RecordJson.read(json, type);
            for (Listing.Column<T> column : listing.columns()) {
                assertThat(column.fields()).as(column.title()).isNotEmpty();
                same(column, whole, RecordJson.read(only(column.fields(), json), type));
            }
            T asked = RecordJson.read(only(asked(listing, OutputFormat.TABLE), json), type);
            assertThat(listing.name().apply(asked)).isEqualTo(listing.name().apply(whole));
            listing.columns().stream()
                    .filter(column -> column.inTable(false, List.of(whole)))
                    .forEach(column -> same(column, whole, asked));
        }
        List<String> all = listing.columns().stream().flatMap(c -> c.fields().stream()).toList();
        assertThat(asked(listing, OutputFormat.CSV)).hasSameElementsAs(all);
        assertThat(asked(listing, OutputFormat.WIDE)).hasSameElementsAs(all);
        // The server would cut `a` down to `a.b`.
        all.forEach(path -> assertThat(all).noneMatch(other -> other.startsWith(path + ".")));
        for (var format : List.of(OutputFormat.JSON, OutputFormat.JSONL, OutputFormat.YAML)) {
            assertThat(listing.narrow(Query.NONE, format)).isEqualTo(Query.NONE);
        }
    }

    private static <T> void same(Listing.Column<T> column, T whole, T part) {
        assertThat(column.text(part)).as(column.title()).isEqualTo(column.text(whole));
        assertThat(column.inTable(false, List.of(part)))
                .isEqualTo(column.inTable(false, List.of(whole)));
    }

    private static List<String> asked(Listing<?> listing, OutputFormat format) {
        String query = listing.narrow(Query.NONE, format).text().replace("fields=", "");
        return List.of(URLDecoder.decode(query, StandardCharsets.UTF_8).split(","));
    }

    /// What the server leaves of a value.
    private static Json only(List<String> paths, Json json) {
        if (paths.contains("") || json.absent()) {
            return json;
        }
        if (json instanceof Json.Arr(var items)) {
            return new Json.Arr(items.stream().map(item -> only(paths, item)).toList());
        }
        Map<String, Json> kept = new LinkedHashMap<>();
        json.fields()
                .forEach((name, value) -> {
                    List<String> below =
                            paths.stream()
                                    .filter(path -> (path + ".").startsWith(name + "."))
                                    .map(path ->
                                            path.substring(
                                                    Math.min(path.length(), name.length() + 1)))
                                    .toList();
                    if (!below.isEmpty()) {
                        kept.put(name, only(below, value));
                    }
                });
        return new Json.Obj(kept);
    }

    private Json sample(String name, Type type) {
        if (type instanceof ParameterizedType generic) {
            Type element = List.of(generic.getActualTypeArguments()).getLast();
            return generic.getRawType() == List.class
                    ? new Json.Arr(
                            Stream.generate(() -> sample("", element))
                                    .limit(random.nextInt(3))
                                    .toList())
                    : new Json.Obj(Map.of("key", sample("", element)));
        }
        if (type instanceof Class<?> plain && plain.isRecord()) {
            Map<String, Json> fields = new LinkedHashMap<>();
            for (RecordComponent each : plain.getRecordComponents()) {
                if (!each.getAnnotatedType().isAnnotationPresent(Nullable.class)
                        || random.nextBoolean()) {
                    fields.put(each.getName(), sample(each.getName(), each.getGenericType()));
                }
            }
            return new Json.Obj(fields);
        }
        if (type == String.class) {
            boolean time = name.endsWith("At") || name.endsWith("Since");
            return Json.of(time ? "2020-01-01T00:00:00Z" : texts.get(random.nextInt(texts.size())));
        }
        return type == boolean.class || type == Boolean.class
                ? Json.of(random.nextBoolean())
                : Json.of(random.nextInt(5_000));
    }
}
