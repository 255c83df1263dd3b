package io.stoker.cli.verb.ssh;

import io.stoker.cli.core.Platform;
import io.stoker.model.edge.AtomicFile;
import io.stoker.model.edge.FileModes;
import io.stoker.model.edge.SmallFile;
import io.stoker.spec.text.ShellText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// A job's `Host` entry, in a file of its own that OpenSSH's `config` includes.
///
/// @param folder the user's `.ssh`
record SshEntry(Path folder, String host, List<String> proxyCommand, Platform platform) {
    private static final int MAX_ENTRIES = 50;
    private static final int MAX_CONFIG_BYTES = 16 << 20;

    /// The host key is new for each connection, and the `ProxyCommand` verifies the controller.
    private static final String TEXT =
            """
            Host %s
                ProxyCommand %s
                StrictHostKeyChecking no
                UserKnownHostsFile /dev/null
                LogLevel ERROR
            """;

    /// {@return whether anything has changed}
    boolean write() throws IOException {
        Path entries = folder.resolve("stoker");
        // Relative to `.ssh`, because the OpenSSH of Git for Windows knows no drive letters.
        String included = platform == Platform.WINDOWS ? "stoker" : entries.toString();
        // OpenSSH has no way to quote these.
        if ((proxyCommand + included).matches("(?s).*\\p{Cntrl}.*")
                || included.matches(".*[\"\\\\*?\\[].*")) {
            throw new IOException("a path or setting has a character that OpenSSH cannot read");
        }
        Files.createDirectories(entries, FileModes.attributes(entries, 0700));
        String text = TEXT.formatted(host, commandLine().replace("%", "%%"));
        boolean changed = !read(entries.resolve(host)).equals(text);
        AtomicFile.secret(entries.resolve(host)).write(text);
        try (Stream<Path> all = Files.list(entries)) {
            all.filter(one -> one.getFileName().toString().startsWith("stoker-"))
                    .map(Path::toFile)
                    .sorted(Comparator.comparingLong(one -> -one.lastModified()))
                    .skip(MAX_ENTRIES)
                    .forEach(java.io.File::delete);
        }
        return include("Include \"%s/stoker-*\"".formatted(included)) || changed;
    }

    private String commandLine() {
        return platform == Platform.WINDOWS
                ? proxyCommand.stream()
                        .map(word -> word.replace('\\', '/').replace("\"", "\\\""))
                        .collect(Collectors.joining("\" \"", "\"", "\""))
                : ShellText.line(proxyCommand);
    }

    /// At the top, because after a `Host` line it would hold for that host only.
    private boolean include(String line) throws IOException {
        Path config = folder.resolve("config");
        String old = read(config);
        if (old.lines().anyMatch(one -> one.strip().equals(line))) {
            return false;
        }
        if (Files.exists(config) && !Files.isWritable(config)) {
            throw new IOException(
                    "%s is read-only; add this as its first line: %s".formatted(config, line));
        }
        // As bytes, so that text in another encoding stays as it is.
        byte[] rest = old.isEmpty() ? new byte[0] : SmallFile.bytes(config, MAX_CONFIG_BYTES);
        AtomicFile.secret(Files.exists(config) ? config.toRealPath() : config)
                .writeDurably(next ->
                        Files.write(
                                Files.writeString(next, line + "\n\n"),
                                rest,
                                java.nio.file.StandardOpenOption.APPEND));
        return true;
    }

    private static String read(Path file) throws IOException {
        return Files.exists(file)
                ? new String(
                        SmallFile.bytes(file, MAX_CONFIG_BYTES),
                        java.nio.charset.StandardCharsets.UTF_8)
                : "";
    }
}
