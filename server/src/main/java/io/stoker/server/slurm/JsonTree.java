package io.stoker.server.slurm;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.json.JsonWriteFeature;
import com.fasterxml.jackson.core.util.DefaultPrettyPrinter;
import com.fasterxml.jackson.core.util.Separators;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.stoker.server.http.Json;
import io.stoker.server.port.ScriptCommands.Question;
import io.stoker.spec.slurm.SlurmText;
import java.util.List;
import java.util.stream.Stream;

/// An object of `--json`, in the conventions of Slurm's data parser v0.0.41. Names with dots are
/// paths.
final class JsonTree {
    private static final ObjectWriter WRITER =
            JsonMapper.builder()
                    .enable(JsonWriteFeature.ESCAPE_NON_ASCII)
                    .build()
                    .writer(
                            new DefaultPrettyPrinter(
                                    Separators.createDefaultInstance()
                                            .withObjectFieldValueSpacing(
                                                    Separators.Spacing.AFTER)));

    private final ObjectNode root = Json.object();

    /// @param value a text, number or truth value, a tree, or a list of them
    JsonTree put(String path, Object value) {
        String[] names = path.split("\\.");
        ObjectNode parent = root;
        for (int i = 0; i < names.length - 1; i++) {
            parent = parent.withObjectProperty(names[i]);
        }
        parent.putPOJO(names[names.length - 1], plain(value));
        return this;
    }

    private static Object plain(Object value) {
        return switch (value) {
            case JsonTree tree -> tree.root;
            case List<?> items -> items.stream().map(JsonTree::plain).toList();
            default -> value;
        };
    }

    /// Gives the same value to paths with spaces between them.
    JsonTree all(String paths, Object value) {
        Stream.of(paths.split(" ")).forEach(path -> put(path, value));
        return this;
    }

    /// Puts a text that the tables print as `(null)` or `N/A` when it is not set.
    JsonTree text(String path, String value) {
        return put(path, value.equals("(null)") || value.equals("N/A") ? "" : value);
    }

    /// Puts a number of the kind that can be unset, which a negative one is.
    JsonTree number(String paths, long value) {
        return all(paths, wrapped(value, false));
    }

    /// Puts a time limit in minutes; 0 is none.
    JsonTree limit(String path, long millis) {
        return put(path, wrapped(millis == 0 ? -1 : Math.ceilDiv(millis, 60_000), millis == 0));
    }

    private static JsonTree wrapped(long value, boolean infinite) {
        return new JsonTree()
                .put("set", value >= 0)
                .put("infinite", infinite)
                .put("number", Math.max(0, value));
    }

    /// {@return a command's whole output} One item is in memory as a tree at a time.
    static String document(Question question, long now, String key, Stream<JsonTree> items) {
        String parser = question.options().getOrDefault("json", "");
        if (!parser.matches("|latest|v0\\.0\\.41")) {
            throw new IllegalArgumentException(
                    "--json: expected v0.0.41 or no value, found " + parser);
        }
        StringBuilder text = new StringBuilder("{\n  \"" + key + "\": [");
        int empty = text.length();
        items.forEach(item ->
                ColumnTable.withRoom(text)
                        .append(text.length() == empty ? "\n" : ",\n")
                        .append(item.written().indent(4).stripTrailing()));
        String[] version = SlurmText.RELEASE.split("\\.");
        JsonTree rest =
                new JsonTree()
                        .number("last_update", now / 1_000)
                        .all(
                                "meta.plugin.type meta.plugin.name meta.client.source meta.client.group",
                                "")
                        .put("meta.plugin.data_parser", "data_parser/v0.0.41")
                        .put("meta.plugin.accounting_storage", "accounting_storage/slurmdbd")
                        .put("meta.client.user", question.user())
                        .put("meta.command", List.of(question.command()))
                        .put("meta.slurm.version.major", version[0])
                        .put("meta.slurm.version.minor", version[1])
                        .put("meta.slurm.version.micro", version[2])
                        .put("meta.slurm.release", SlurmText.RELEASE)
                        .put("meta.slurm.cluster", "stoker")
                        .all("errors warnings", List.of());
        return text.append("\n  ],").append(rest.written().substring(1)).append('\n').toString();
    }

    private String written() {
        try {
            return WRITER.writeValueAsString(root);
        } catch (JsonProcessingException bug) {
            throw new IllegalStateException(bug);
        }
    }
}
