package io.stoker.cli.verb.files;

import io.stoker.model.edge.NodePaths;
import io.stoker.model.edge.SmallFile;
import io.stoker.protocol.files.ArchiveWriter;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;

/// The files below a folder that Git would not ignore, by the `.gitignore` files in it and above it
/// in its repository, and by `.git/info/exclude`.
final class GitIgnore implements ArchiveWriter.Filter {
    private static final int MAX_BYTES = 1 << 20;

    private final Path root;

    /// Those of outer folders first: the last rule that matches decides.
    private final List<Rule> rules = new ArrayList<>();

    private record Rule(Path folder, Pattern pattern, boolean includes, boolean foldersOnly) {}

    GitIgnore(Path root) throws IOException {
        this.root = root;
        List<Path> above = new ArrayList<>();
        for (Path folder = root; folder != null; folder = folder.getParent()) {
            above.addFirst(folder);
            if (Files.exists(folder.resolve(".git"))) {
                read(folder, ".git/info/exclude");
                for (Path one : above) {
                    read(one, ".gitignore");
                }
                return;
            }
        }
        read(root, ".gitignore");
    }

    @Override
    public boolean includes(String path, boolean folder) throws IOException {
        Path file = root.resolve(path);
        while (!rules.isEmpty() && !file.startsWith(rules.getLast().folder())) {
            rules.removeLast();
        }
        boolean included = !file.endsWith(".git") && decide(NodePaths.of(file), folder);
        if (included && folder) {
            read(file, ".gitignore");
        }
        return included;
    }

    private boolean decide(String file, boolean folder) {
        for (Rule rule : rules.reversed()) {
            String base = NodePaths.of(rule.folder());
            int from = base.length() + (base.endsWith("/") ? 0 : 1);
            if ((folder || !rule.foldersOnly())
                    && rule.pattern().matcher(file).region(from, file.length()).matches()) {
                return rule.includes();
            }
        }
        return true;
    }

    private void read(Path folder, String name) throws IOException {
        Path file = folder.resolve(name);
        if (!Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)) {
            return;
        }
        for (String line :
                new String(SmallFile.bytes(file, MAX_BYTES), StandardCharsets.UTF_8)
                        .replace("\ufeff", "")
                        .split("\r?\n")) {
            String text = line.replaceFirst("(?<!\\\\) +$", "");
            boolean includes = text.startsWith("!");
            boolean foldersOnly = text.endsWith("/");
            String glob = text.substring(includes ? 1 : 0, text.length() - (foldersOnly ? 1 : 0));
            if (!glob.isEmpty() && !text.startsWith("#")) {
                try {
                    String regex =
                            (glob.contains("/") ? "" : "(?:.*/)?")
                                    + regex(glob.replaceFirst("^/", ""));
                    rules.add(
                            new Rule(
                                    folder,
                                    Pattern.compile(regex, Pattern.DOTALL),
                                    includes,
                                    foldersOnly));
                } catch (PatternSyntaxException malformed) {
                    // In Git too, a malformed pattern matches nothing.
                }
            }
        }
    }

    private static String regex(String glob) {
        return Pattern.compile(
                        "(?<![^/])\\*{2,}(/|$)|\\*+|\\[[!^]?+\\]?+(?:\\[:\\w+:\\]|[^\\]])*\\]|\\\\?.")
                .matcher(glob)
                .replaceAll(found -> {
                    String part = found.group();
                    return Matcher.quoteReplacement(
                            switch (part.charAt(0)) {
                                case '*' ->
                                        found.group(1) == null
                                                ? "[^/]*"
                                                : part.endsWith("/") ? "(?:.*/)?" : ".+";
                                case '?' -> "[^/]";
                                case '[' ->
                                        part.length() == 1 ? "(?!)" : "(?!/)" + characters(part);
                                default ->
                                        Pattern.quote(
                                                part.startsWith("\\") ? part.substring(1) : part);
                            });
                });
    }

    private static String characters(String set) {
        String inner =
                Pattern.compile("\\[:(\\w)(\\w+):\\]|[\\[&]")
                        .matcher(set.substring(1).replaceFirst("^!", "^"))
                        .replaceAll(found ->
                                Matcher.quoteReplacement(
                                        found.group(1) == null
                                                ? "\\" + found.group()
                                                : "\\p{"
                                                        + found.group(1).toUpperCase(Locale.ROOT)
                                                        + found.group(2)
                                                        + "}"));
        return "[" + inner;
    }
}
