package io.stoker.cli.verb.files;

import io.stoker.model.edge.SmallFile;
import io.stoker.protocol.files.ArchiveWriter;
import io.stoker.spec.text.TextInput;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.TreeSet;
import org.eclipse.jgit.ignore.IgnoreNode;
import org.jspecify.annotations.Nullable;

/// The files below a folder that one repository's ignore files leave in, and those that it tracks.
/// JGit reads the rules; `git` names only the tracked files and the repository's settings.
final class GitIgnore implements ArchiveWriter.Filter {
    private static final int MAX_BYTES = 1 << 20;

    private record Rules(Path folder, IgnoreNode node) {}

    private final Path root;
    private final Git git;
    private final TreeSet<String> tracked = new TreeSet<>();

    /// Those of outer folders first: the last rule that matches decides.
    private final List<Rules> rules = new ArrayList<>();

    private boolean ignoresCase;

    /// The last ignored folder that was entered for its tracked files.
    private @Nullable Path ignoredFolder;

    GitIgnore(Path root, Git git) throws IOException {
        this.git = git;
        this.root = root;
        Path top = root;
        while (top != null && !Files.exists(top.resolve(".git"))) {
            top = top.getParent();
        }
        if (top == null) {
            enter(root);
            return;
        }
        readRepository(top);
        enter(top);
        for (int depth = top.getNameCount(); depth < root.getNameCount(); depth++) {
            top = top.resolve(root.getName(depth));
            // A folder that the user names is sent although Git ignores it whole.
            if (!tracked.isEmpty() && ignores(top, true)) {
                ignoredFolder = root;
            }
            enter(top);
        }
    }

    private void readRepository(Path top) throws IOException {
        git("ls-files", "-z")
                .filter(list -> !list.isEmpty())
                .ifPresent(list -> tracked.addAll(List.of(list.split("\0"))));
        ignoresCase = git("config", "--bool", "core.ignoreCase").equals(Optional.of("true"));
        String config = git.environment().getOrDefault("XDG_CONFIG_HOME", "");
        String usual = (config.isEmpty() ? "~/.config" : config) + "/git/ignore";
        Optional<String> excludes =
                git("config", "--path", "--default", usual, "core.excludesFile");
        if (excludes.isPresent()) {
            read(top, top.resolve(excludes.get()));
        }
        read(
                top,
                git("rev-parse", "--git-path", "info/exclude")
                        .map(root::resolve)
                        .orElse(top.resolve(".git/info/exclude")));
    }

    private Optional<String> git(String... words) {
        return git.run(root, words).map(String::stripTrailing);
    }

    @Override
    public boolean includes(String path, boolean folder) throws IOException {
        Path file = root.resolve(path);
        rules.removeIf(one -> !file.startsWith(one.folder()));
        if (ignoredFolder != null && file.startsWith(ignoredFolder)) {
            return isTracked(path);
        }
        if (ignores(file, folder)) {
            ignoredFolder = file;
            return isTracked(path);
        }
        if (folder) {
            enter(file);
        }
        return true;
    }

    /// A folder counts as tracked if a file in it is.
    boolean isTracked(String path) {
        return tracked.contains(path)
                || tracked.ceiling(path + "/") instanceof String next
                        && next.startsWith(path + "/");
    }

    private boolean ignores(Path file, boolean folder) {
        for (Rules one : rules.reversed()) {
            String path =
                    inCase(one.folder().relativize(file).toString())
                            .replace(file.getFileSystem().getSeparator(), "/");
            if (one.node().checkIgnored(path, folder) instanceof Boolean ignored) {
                return ignored;
            }
        }
        return false;
    }

    private void enter(Path folder) throws IOException {
        Path file = folder.resolve(".gitignore");
        // Git does not follow a link there either.
        if (!Files.isSymbolicLink(file)) {
            read(folder, file);
        }
    }

    private void read(Path folder, Path file) throws IOException {
        if (Files.isRegularFile(file)) {
            // Git accepts any bytes in these files.
            var bytes = new ByteArrayInputStream(SmallFile.bytes(file, MAX_BYTES));
            String text = inCase(TextInput.replacingReader(bytes).readAllAsString());
            var node = new IgnoreNode();
            node.parse(new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8)));
            rules.add(new Rules(folder, node));
        }
    }

    private String inCase(String text) {
        return ignoresCase ? text.toLowerCase(Locale.ROOT) : text;
    }
}
