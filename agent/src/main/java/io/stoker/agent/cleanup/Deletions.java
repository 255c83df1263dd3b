package io.stoker.agent.cleanup;

import io.stoker.agent.os.Trees;
import io.stoker.model.edge.AtomicFile;
import io.stoker.model.identity.Timeline.Fork;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Remembers for a year when and why a job's files were deleted. The folder `deleted` has a file
/// for each thousand jobs, with lines of a path, a tab and the explanation. Safe for any thread.
///
/// @param workers where the workers' directories are, or another folder beside that
public record Deletions(Path workers) {
    private static final Logger LOG = LoggerFactory.getLogger(Deletions.class);
    private static final long KEEP_MILLIS = 365 * 86_400_000L;
    private static final int JOBS_PER_FILE = 1_000;

    /// A folder of a job or of a worker, or a path in it.
    private static final Pattern OF_JOB =
            Pattern.compile(
                    "[a-z-]+/(\\d{1,18})(?:\\.(\\d{1,18})\\.\\d+|\\.[a-z][^/\\t]*)?(?:[/\\t].*)?");

    /// {@return the reason for a deletion at its time}
    public static String after(long keepMillis, String setting) {
        long seconds = keepMillis / 1_000;
        String time =
                seconds % 86_400 == 0
                        ? seconds / 86_400 + "d"
                        : seconds % 3_600 == 0 ? seconds / 3_600 + "h" : seconds + "s";
        return "because %s keeps such files for %s".formatted(setting, time);
    }

    /// Deletes a folder and then notes that, since a full disk has no room for the note before.
    ///
    /// @param what names it for its user
    /// @return whether it is gone
    public boolean delete(Path folder, String what, String why) {
        if (Files.notExists(folder, LinkOption.NOFOLLOW_LINKS)) {
            return true;
        }
        boolean gone = Trees.deleteIfPossible(folder);
        if (gone) {
            note(folder, what, why);
        }
        return gone;
    }

    public void note(Path folder, String what, String why) {
        Optional<Path> file = file(folder);
        if (file.isEmpty()) {
            return;
        }
        String line =
                "\n%s\tthe node deleted %s at %s, %s"
                        .formatted(
                                name(folder),
                                what,
                                Instant.now().truncatedTo(ChronoUnit.SECONDS),
                                why);
        try {
            Files.createDirectories(
                    top(),
                    PosixFilePermissions.asFileAttribute(
                            PosixFilePermissions.fromString("rwx------")));
            Files.writeString(
                    file.get(), line, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        } catch (IOException full) {
            LOG.warn("the deletion of {} could not be noted: {}", folder, full.toString());
        }
    }

    /// {@return when and why a path that is missing was deleted, alone or with a folder above it}
    public Optional<String> explain(Path path) {
        Optional<Path> file = file(path).filter(one -> Files.notExists(path) && Files.exists(one));
        if (file.isEmpty()) {
            return Optional.empty();
        }
        String name = name(path) + "/";
        try (Stream<String> lines = lines(file.get())) {
            return lines.map(line -> line.split("\t", 2))
                    .filter(parts -> parts.length == 2 && name.startsWith(parts[0] + "/"))
                    .reduce((one, later) -> later[0].length() >= one[0].length() ? later : one)
                    .map(parts -> parts[1]);
        } catch (IOException | UncheckedIOException unreadable) {
            return Optional.empty();
        }
    }

    /// {@return when and why the checkpoint store deleted a job's last checkpoint}
    public Optional<String> explainCheckpoints(long jobId) {
        return explain(workers.resolveSibling("checkpoint-store").resolve(Long.toString(jobId)));
    }

    /// Forgets the jobs whose numbers are given out again.
    public void forget(Fork fork) throws IOException {
        for (File file : fork.equals(Fork.NONE) ? List.<File>of() : files()) {
            try (Stream<String> lines = lines(file.toPath())) {
                AtomicFile.of(file.toPath())
                        .write(
                                lines.filter(line -> isBefore(line, fork))
                                        .collect(Collectors.joining("\n")));
            }
        }
    }

    private static boolean isBefore(String line, Fork fork) {
        Matcher name = OF_JOB.matcher(line);
        return name.matches()
                && !fork.excludes(
                        Long.parseLong(name.group(1)),
                        Long.parseLong(Objects.requireNonNullElse(name.group(2), "0")));
    }

    public void prune(long now) throws IOException {
        for (File file : files()) {
            if (Cleanup.expired(file.lastModified(), KEEP_MILLIS, now)) {
                Files.deleteIfExists(file.toPath());
            }
        }
    }

    /// This charset reads whatever a loss of power has left.
    private static Stream<String> lines(Path file) throws IOException {
        return Files.lines(file, StandardCharsets.ISO_8859_1);
    }

    private List<File> files() {
        return List.of(Objects.requireNonNullElse(top().toFile().listFiles(), new File[0]));
    }

    private Optional<Path> file(Path path) {
        Matcher name = OF_JOB.matcher(name(path));
        return name.matches()
                ? Optional.of(
                        top().resolve(Long.toString(Long.parseLong(name.group(1)) / JOBS_PER_FILE)))
                : Optional.empty();
    }

    /// A path outside the agent's directory is one of `nodeOutputs`, and has no notes.
    private String name(Path path) {
        Path data = workers.resolveSibling("");
        return path.startsWith(data)
                ? data.relativize(path).toString().replaceAll("[^ -~]", "?")
                : "";
    }

    private Path top() {
        return workers.resolveSibling("deleted");
    }
}
