package io.stoker.spec.document;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/// Reads texts into [Tree]s.
public final class Trees {

    private static final Mark START = new Mark(1, 1);
    private static final Pattern JSON_START = Pattern.compile("\\s*+\\{\\s*+[\"}]");

    /// What Jackson's messages say of its own settings and classes.
    private static final Pattern LIBRARY_ADVICE =
            Pattern.compile(
                    ": enable `.*|, from `[^`]*`| \\(not recognized as one since.*| \\((?:start marker|for \\w+ starting) at .*");

    private static final JsonFactory JSON =
            JsonFactory.builder()
                    .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
                    .enable(StreamReadFeature.INCLUDE_SOURCE_IN_LOCATION)
                    .streamReadConstraints(
                            StreamReadConstraints.builder()
                                    .maxNestingDepth(Tree.MAX_DEPTH)
                                    .maxStringLength(1 << 20)
                                    .build())
                    .build();

    private Trees() {}

    /// {@return the one value that the text holds}
    ///
    /// @throws MalformedException that says where the text breaks the format's rules
    public static Tree read(String text, Format format) throws MalformedException {
        return switch (format) {
            case JSON -> readJson("", text);
            case YAML ->
                    single(new YamlWalk("", Tree.MAX_VALUES).documents(text))
                            .orElseThrow(() ->
                                    malformed(
                                            "malformed_yaml",
                                            "expected a job file, found an empty one",
                                            START));
        };
    }

    /// {@return the YAML or JSON document in a local file or an option; empty when it has none}
    /// Only what aliases add counts against [Tree#MAX_VALUES].
    ///
    /// @param source the name that each [Mark] gets
    public static Optional<Tree> yaml(String source, String text) throws MalformedException {
        return single(documents(source, text));
    }

    /// {@return the same as [#yaml] for a file that may hold several documents, without empty ones}
    public static List<Tree> documents(String source, String text) throws MalformedException {
        return formatOf(text) == Format.JSON
                ? List.of(readJson(source, text))
                : new YamlWalk(source, (long) Tree.MAX_VALUES + text.length()).documents(text);
    }

    /// {@return JSON for a text that begins as JSON does, unless only YAML's flow style allows it}
    public static Format formatOf(String text) {
        boolean json =
                JSON_START.matcher(text).lookingAt()
                        && (reads(text, Format.JSON) || !reads(text, Format.YAML));
        return json ? Format.JSON : Format.YAML;
    }

    /// {@return the tree of maps, lists, numbers, truth values and texts}
    public static Tree of(Object value) {
        return switch (value) {
            case Map<?, ?> map ->
                    new Tree.Entries(
                            map.entrySet().stream()
                                    .map(one ->
                                            new Tree.Entry(
                                                    one.getKey().toString(),
                                                    START,
                                                    of(one.getValue())))
                                    .toList(),
                            START);
            case List<?> list -> new Tree.Items(list.stream().map(Trees::of).toList(), START);
            case Number _ -> new Tree.Scalar(Tree.Kind.NUMBER, value.toString(), START);
            case Boolean _ -> new Tree.Scalar(Tree.Kind.TRUTH, value.toString(), START);
            default -> new Tree.Scalar(Tree.Kind.TEXT, value.toString(), START);
        };
    }

    private static boolean reads(String text, Format format) {
        try {
            read(text, format);
            return true;
        } catch (MalformedException other) {
            return false;
        }
    }

    private static Optional<Tree> single(List<Tree> documents) throws MalformedException {
        if (documents.size() > 1) {
            throw malformed(
                    "malformed_yaml",
                    "expected one YAML document, found %d with --- between them; give each a file"
                            .formatted(documents.size()),
                    documents.get(1).mark());
        }
        return documents.stream().findFirst();
    }

    private static Tree readJson(String source, String text) throws MalformedException {
        try (JsonParser parser = JSON.createParser(text)) {
            JsonToken first = parser.nextToken();
            if (first == null) {
                throw malformed(
                        "malformed_json", "expected a JSON object, found an empty body", START);
            }
            Tree tree = jsonValue(source, parser, first);
            if (parser.nextToken() != null) {
                throw malformed(
                        "malformed_json",
                        "expected the end after the first value, found more",
                        markOf(source, parser));
            }
            return tree;
        } catch (JsonProcessingException broken) {
            JsonLocation at = broken.getLocation();
            Mark mark =
                    at == null
                            ? new Mark(source, 1, 1)
                            : new Mark(source, at.getLineNr(), at.getColumnNr());
            throw malformed(
                    "malformed_json",
                    "not valid JSON: "
                            + LIBRARY_ADVICE
                                    .matcher(oneLine(broken.getOriginalMessage()))
                                    .replaceAll(""),
                    mark);
        } catch (IOException impossible) {
            throw new IllegalStateException("reading a text cannot fail", impossible);
        }
    }

    private static Tree jsonValue(String source, JsonParser parser, JsonToken token)
            throws IOException, MalformedException {
        Mark mark = markOf(source, parser);
        return switch (token) {
            case START_OBJECT -> {
                List<Tree.Entry> entries = new ArrayList<>();
                while (parser.nextToken() == JsonToken.FIELD_NAME) {
                    Mark keyMark = markOf(source, parser);
                    String key = unicode(parser.currentName(), "malformed_json", keyMark);
                    entries.add(
                            new Tree.Entry(
                                    key, keyMark, jsonValue(source, parser, parser.nextToken())));
                }
                yield new Tree.Entries(entries, mark);
            }
            case START_ARRAY -> {
                List<Tree> values = new ArrayList<>();
                for (JsonToken next = parser.nextToken();
                        next != JsonToken.END_ARRAY;
                        next = parser.nextToken()) {
                    values.add(jsonValue(source, parser, next));
                }
                yield new Tree.Items(values, mark);
            }
            case VALUE_STRING ->
                    new Tree.Scalar(
                            Tree.Kind.TEXT,
                            unicode(parser.getText(), "malformed_json", mark),
                            mark);
            case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT ->
                    new Tree.Scalar(Tree.Kind.NUMBER, parser.getText(), mark);
            case VALUE_TRUE, VALUE_FALSE ->
                    new Tree.Scalar(Tree.Kind.TRUTH, parser.getText(), mark);
            case VALUE_NULL -> new Tree.Scalar(Tree.Kind.NOTHING, "", mark);
            case NOT_AVAILABLE, END_OBJECT, END_ARRAY, FIELD_NAME, VALUE_EMBEDDED_OBJECT ->
                    throw new IllegalStateException("the parser cannot give " + token + " here");
        };
    }

    private static Mark markOf(String source, JsonParser parser) {
        JsonLocation at = parser.currentTokenLocation();
        return new Mark(source, at.getLineNr(), at.getColumnNr());
    }

    /// Escapes can spell half of a surrogate pair, which UTF-8, and so the journal, cannot hold.
    static String unicode(String text, String code, Mark mark) throws MalformedException {
        for (int at = 0; at < text.length(); ) {
            int point = text.codePointAt(at);
            if (point >= Character.MIN_SURROGATE && point <= Character.MAX_SURROGATE) {
                throw malformed(
                        code,
                        "expected whole characters, found U+%04X, half of a surrogate pair"
                                .formatted(point),
                        mark);
            }
            at += Character.charCount(point);
        }
        return text;
    }

    static MalformedException malformed(String code, String message, Mark mark) {
        return new MalformedException(new FileProblem(code, "", message, mark, List.of()));
    }

    static String oneLine(@org.jspecify.annotations.Nullable String message) {
        if (message == null) {
            return "no reason given";
        }
        String line = message.replaceAll("\\s*\\R\\s*", " ").strip();
        return line.length() <= 300 ? line : line.substring(0, 297) + "...";
    }
}
