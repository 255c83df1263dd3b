package io.stoker.spec.document;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;
import org.snakeyaml.engine.v2.nodes.Tag;

/// Turns composed nodes into trees, counting values so that aliases cannot blow a file up.
final class YamlWalk {
    private static final int MAX_CHARACTERS = 4 << 20;
    private static final Set<String> NULLS = Set.of("~", "Null", "NULL");
    private static final Pattern NO_BREAK_SPACE = Pattern.compile("(?m)(?:^ *+-?|:)\\u00A0");

    private final String source;
    private final long maxValues;
    private long values;
    private long characters;

    YamlWalk(String source, long maxValues) {
        this.source = source;
        this.maxValues = maxValues;
    }

    /// {@return the documents that hold something}
    List<Tree> documents(String text) throws MalformedException {
        LoadSettings settings =
                LoadSettings.builder()
                        .setMaxAliasesForCollections(Integer.MAX_VALUE)
                        .setCodePointLimit(MAX_CHARACTERS)
                        .build();
        try {
            List<Tree> documents = new ArrayList<>();
            for (Node root : YamlNodes.compose(text, settings)) {
                if (root instanceof MappingNode map) {
                    map.getValue().removeIf(YamlWalk::onlyDefinesAnAnchor);
                }
                if (!(root instanceof ScalarNode one
                        && one.isPlain()
                        && one.getValue().isEmpty())) {
                    documents.add(value(root, 0));
                }
            }
            return documents;
        } catch (MarkedYamlEngineException broken) {
            throw malformed(
                    "not valid YAML: " + Trees.oneLine(broken.getProblem()) + advice(broken, text),
                    markOf(broken.getProblemMark()));
        } catch (YamlEngineException broken) {
            throw malformed(
                    "not valid YAML: " + Trees.oneLine(broken.getMessage()),
                    markOf(Optional.empty()));
        }
    }

    /// Compose files call such a key `x-name`, GitLab's `.name`.
    private static boolean onlyDefinesAnAnchor(NodeTuple tuple) {
        return tuple.getKeyNode() instanceof ScalarNode key
                && (key.getValue().startsWith("x-") || key.getValue().startsWith("."))
                && tuple.getValueNode().getAnchor().isPresent();
    }

    private static String advice(MarkedYamlEngineException broken, String text) {
        Matcher pasted = NO_BREAK_SPACE.matcher(text);
        if (pasted.find()) {
            return "; line %d has a no-break space (U+00A0) where YAML needs a plain one"
                    .formatted(text.substring(0, pasted.end()).lines().count());
        }
        if (text.stripLeading().startsWith("```")) {
            return "; remove the lines of Markdown's code fence";
        }
        String problem = String.valueOf(broken.getProblem());
        if (problem.startsWith("mapping values are not allowed")) {
            return "; check the indentation, and put a text that holds \": \" in quotes";
        }
        return problem.contains("alias") || String.valueOf(broken.getContext()).contains("alias")
                ? "; put a text that begins with * in quotes"
                : "";
    }

    private static MalformedException malformed(String message, Mark mark) {
        return Trees.malformed("malformed_yaml", message, mark);
    }

    private String text(ScalarNode scalar) throws MalformedException {
        characters += scalar.getValue().length();
        if (characters > MAX_CHARACTERS) {
            throw malformed(
                    "more than %d characters once its aliases are written out"
                            .formatted(MAX_CHARACTERS),
                    markOf(scalar));
        }
        return Trees.unicode(scalar.getValue(), "malformed_yaml", markOf(scalar));
    }

    Tree value(Node node, int depth) throws MalformedException {
        Mark mark = markOf(node);
        if (depth > Tree.MAX_DEPTH) {
            throw malformed("nested deeper than " + Tree.MAX_DEPTH + " levels", mark);
        }
        if (++values > maxValues) {
            throw malformed(
                    "more than " + Tree.MAX_VALUES + " values, counting those of aliases", mark);
        }
        if (node instanceof ScalarNode scalar) {
            return new Tree.Scalar(kindOf(scalar), text(scalar), mark);
        }
        if (node instanceof SequenceNode sequence) {
            List<Tree> items = new ArrayList<>();
            for (Node item : sequence.getValue()) {
                items.add(value(item, depth + 1));
            }
            return new Tree.Items(items, mark);
        }
        if (node instanceof MappingNode mapping) {
            return entries(mapping, mark, depth);
        }
        throw malformed("an alias that refers to itself", mark);
    }

    private Tree entries(MappingNode mapping, Mark mark, int depth) throws MalformedException {
        List<Tree.Entry> entries = new ArrayList<>();
        List<Tree.Entry> merged = new ArrayList<>();
        Set<String> seen = new HashSet<>();
        for (NodeTuple tuple : mapping.getValue()) {
            if (!(tuple.getKeyNode() instanceof ScalarNode key)) {
                throw malformed(
                        "expected a plain key, found a list or map", markOf(tuple.getKeyNode()));
            }
            if (key.isPlain() && key.getValue().equals("<<")) {
                merge(value(tuple.getValueNode(), depth + 1), merged);
                continue;
            }
            if (!seen.add(text(key))) {
                throw malformed("the key " + key.getValue() + " appears twice", markOf(key));
            }
            entries.add(
                    new Tree.Entry(
                            key.getValue(), markOf(key), value(tuple.getValueNode(), depth + 1)));
        }
        // A map's own keys win over merged ones, and of those the first.
        merged.stream().filter(entry -> seen.add(entry.key())).forEach(entries::add);
        return new Tree.Entries(entries, mark);
    }

    private static void merge(Tree value, List<Tree.Entry> merged) throws MalformedException {
        for (Tree one : value instanceof Tree.Items items ? items.values() : List.of(value)) {
            if (!(one instanceof Tree.Entries map)) {
                throw malformed(
                        "expected a map or a list of maps after <<, found " + one.described(),
                        one.mark());
            }
            merged.addAll(map.values());
        }
    }

    private static Tree.Kind kindOf(ScalarNode scalar) {
        Tag tag = scalar.getTag();
        if (tag.equals(Tag.INT) || tag.equals(Tag.FLOAT)) {
            return Tree.Kind.NUMBER;
        }
        if (tag.equals(Tag.BOOL)) {
            return Tree.Kind.TRUTH;
        }
        boolean nothing = scalar.isPlain() && NULLS.contains(scalar.getValue());
        return nothing || tag.equals(Tag.NULL) ? Tree.Kind.NOTHING : Tree.Kind.TEXT;
    }

    private Mark markOf(Node node) {
        return markOf(node.getStartMark());
    }

    private Mark markOf(Optional<org.snakeyaml.engine.v2.exceptions.Mark> mark) {
        return mark.map(at -> new Mark(source, at.getLine() + 1, at.getColumn() + 1))
                .orElseGet(() -> new Mark(source, 1, 1));
    }
}
