package io.stoker.agent.account;

import io.stoker.agent.os.EffectiveAccess;
import io.stoker.model.edge.SmallFile;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// A Unix account, as this node's name service described it when a worker started.
///
/// @param home its home folder, which may be missing
/// @param groups all of its groups
/// @param limits the account's limits where they differ from the agent's, such as
///   `nofile=1024:unlimited`
public record Account(
        String name, int uid, int gid, Path home, List<Integer> groups, List<String> limits) {
    private static final int MAX_FILE_BYTES = 1 << 20;

    /// {@return words in front of a program that make it run as this account}
    public List<String> become() {
        List<String> words = new ArrayList<>();
        if (!limits.isEmpty()) {
            words.add("/usr/bin/prlimit");
            limits.forEach(limit -> words.add("--" + limit));
            words.add("--");
        }
        words.addAll(
                List.of(
                        "/usr/bin/setpriv",
                        "--reuid=" + uid,
                        "--regid=" + gid,
                        "--groups=" + groupList(),
                        "--inh-caps=-all",
                        "--"));
        return words;
    }

    public Account withoutLimits() {
        return new Account(name, uid, gid, home, groups, List.of());
    }

    /// {@return a system program as this account} Its jobs can inspect it, so it has neither the
    /// agent's variables, folder nor terminal.
    public ProcessBuilder command(String... argv) {
        List<String> words = new ArrayList<>(List.of("setsid"));
        words.addAll(become());
        words.addAll(List.of(argv));
        ProcessBuilder builder =
                new ProcessBuilder(words)
                        .directory(new File("/"))
                        .redirectInput(new File("/dev/null"))
                        .redirectError(ProcessBuilder.Redirect.DISCARD);
        builder.environment().clear();
        builder.environment().put("PATH", NameService.SEARCH_PATH);
        return builder;
    }

    private String groupList() {
        return groups.stream().map(String::valueOf).collect(Collectors.joining(","));
    }

    /// Records the account in a file that only the agent can write.
    public void write(Path file) throws IOException {
        Files.write(
                file,
                List.of(
                        name,
                        String.valueOf(uid),
                        String.valueOf(gid),
                        home.toString(),
                        groupList(),
                        String.join(" ", limits)));
    }

    /// {@return the account that was recorded; empty when there is no such file}
    public static Optional<Account> read(Path file) throws IOException {
        if (EffectiveAccess.isMissing(file)) {
            return Optional.empty();
        }
        List<String> lines = SmallFile.regularText(file, MAX_FILE_BYTES).lines().toList();
        try {
            return Optional.of(
                    new Account(
                            lines.get(0),
                            Integer.parseInt(lines.get(1)),
                            Integer.parseInt(lines.get(2)),
                            Path.of(lines.get(3)),
                            Stream.of(lines.get(4).split(",")).map(Integer::valueOf).toList(),
                            lines.get(5).isEmpty() ? List.of() : List.of(lines.get(5).split(" "))));
        } catch (IllegalArgumentException | IndexOutOfBoundsException damaged) {
            throw new IOException(file + ": expected an account, found a damaged file", damaged);
        }
    }
}
