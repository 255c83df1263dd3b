package io.stoker.agent.workdir;

import com.google.re2j.Pattern;
import io.stoker.agent.os.BlockingCall;
import io.stoker.agent.os.EffectiveAccess;
import io.stoker.model.Cause;
import io.stoker.model.ResultRules;
import io.stoker.model.WorkerExit;
import io.stoker.model.edge.SmallFile;
import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/// What must lie in a job's output directory when a worker of it has succeeded. Written down at the
/// start, so that an agent after this one knows it too.
///
/// Names that hold [ResultRules#RANK] are looked for where each worker ran, the others where the
/// first did.
///
/// @param folder the job's output directory, as this node sees it
/// @param paths below it, as [ResultRules] says; ranks are filled in
public record OutputPromise(Path folder, List<String> paths) {

    /// How long the result of a finished program waits for its output folder to answer.
    public static final long TIMEOUT_MILLIS = 120_000;

    private static final long POLL_MILLIS = 1_000;

    /// `EX_CANTCREAT` of `sysexits.h`: an output file could not be made.
    static final int EXIT_CODE = 73;

    /// Holds all the text that a job file can expand to.
    private static final int MAX_FILE_BYTES = 16 << 20;

    private static final String FILE = "promised";

    /// {@return what one worker has to see to}
    ///
    /// @param rank its place in its gang
    /// @param first the rank that sees to the names without a rank
    public static OutputPromise of(ResultRules rules, Path folder, int rank, int first) {
        List<String> paths = new ArrayList<>();
        for (String path : rules.promised()) {
            if (rank == first || path.contains(ResultRules.RANK)) {
                paths.add(path.replace(ResultRules.RANK, Integer.toString(rank)));
            }
        }
        return new OutputPromise(folder, paths);
    }

    /// {@return what was written down for a worker; nothing to see to when nothing was}
    public static OutputPromise of(WorkerDirectory directory) {
        try {
            List<String> lines =
                    SmallFile.regularText(directory.path().resolve(FILE), MAX_FILE_BYTES)
                            .lines()
                            .toList();
            // After a loss of power the file may be empty.
            if (!lines.isEmpty()) {
                return new OutputPromise(Path.of(lines.getFirst()), lines.subList(1, lines.size()));
            }
        } catch (IOException none) {
            // Then nothing was promised.
        }
        return new OutputPromise(directory.path(), List.of());
    }

    public void write(WorkerDirectory directory) throws IOException {
        if (!paths.isEmpty()) {
            List<String> lines = new ArrayList<>(List.of(folder.toString()));
            lines.addAll(paths);
            Files.write(directory.path().resolve(FILE), lines);
        } else {
            Files.deleteIfExists(directory.path().resolve(FILE)); // A spare was started as rank 0.
        }
    }

    /// {@return the result of [#check()] for a worker, with its rights}
    ///
    /// @param slow hears the folder, if that does not answer at once
    public static WorkerExit check(WorkerDirectory directory, Consumer<Path> slow) {
        OutputPromise promise = of(directory);
        if (promise.paths().isEmpty()) {
            return WorkerExit.SUCCESS;
        }
        var call = new BlockingCall<>(() -> promise.checkAsUser(directory));
        Optional<WorkerExit> exit = call.await(POLL_MILLIS);
        if (exit.isEmpty()) {
            slow.accept(promise.folder());
        }
        for (long waited = POLL_MILLIS;
                exit.isEmpty() && waited < TIMEOUT_MILLIS && directory.stopped().isEmpty();
                waited += POLL_MILLIS) {
            exit = call.await(POLL_MILLIS);
        }
        return exit.orElseGet(() ->
                new WorkerExit(
                        EXIT_CODE,
                        Cause.NODE,
                        "its outputs cannot be checked: %s does not answer"
                                .formatted(promise.folder())));
    }

    private WorkerExit checkAsUser(WorkerDirectory directory) {
        try {
            return directory.files().access(this::check);
        } catch (IOException noRights) {
            return new WorkerExit(
                    EXIT_CODE,
                    Cause.NODE,
                    "its outputs cannot be checked: " + noRights.getMessage());
        }
    }

    /// {@return how a worker ended that says that it succeeded: a failure when something is
    /// missing}
    public WorkerExit check() {
        return paths.stream()
                .filter(path -> !isThere(path))
                .findFirst()
                .map(missing ->
                        new WorkerExit(
                                EXIT_CODE,
                                Cause.MISSING_OUTPUT,
                                "it ended with exit code 0, but without its output '%s': there is none in %s (STOKER_OUTPUT_DIR)"
                                        .formatted(missing, folder)))
                .orElse(WorkerExit.SUCCESS);
    }

    private boolean isThere(String path) {
        if (path.indexOf('*') < 0 && path.indexOf('?') < 0) {
            return EffectiveAccess.exists(folder.resolve(path));
        }
        // Not the JDK's patterns: with many stars they try for years.
        Pattern pattern = Pattern.compile(expression(path));
        boolean[] found = {false};
        try {
            Files.walkFileTree(
                    folder,
                    new SimpleFileVisitor<>() {
                        @Override
                        public FileVisitResult preVisitDirectory(Path at, BasicFileAttributes now) {
                            return look(at);
                        }

                        @Override
                        public FileVisitResult visitFile(Path at, BasicFileAttributes now) {
                            return look(at);
                        }

                        @Override
                        public FileVisitResult visitFileFailed(Path at, IOException unreadable) {
                            return FileVisitResult.CONTINUE;
                        }

                        private FileVisitResult look(Path at) {
                            found[0] |= pattern.matcher(folder.relativize(at).toString()).matches();
                            return found[0] ? FileVisitResult.TERMINATE : FileVisitResult.CONTINUE;
                        }
                    });
        } catch (IOException unreadable) {
            return found[0];
        }
        return found[0];
    }

    /// {@return the path as a regular expression}
    static String expression(String path) {
        StringBuilder text = new StringBuilder();
        int at = 0;
        String rest = path.endsWith("/") ? path.substring(0, path.length() - 1) : path;
        while (at < rest.length()) {
            if (rest.startsWith("**/", at)) {
                text.append("(.*/)?");
                at += 3;
            } else if (rest.startsWith("**", at)) {
                text.append(".*");
                at += 2;
            } else {
                char c = rest.charAt(at++);
                text.append(
                        switch (c) {
                            case '*' -> "[^/]*";
                            case '?' -> "[^/]";
                            default -> Pattern.quote(Character.toString(c));
                        });
            }
        }
        return text.toString();
    }
}
