package io.stoker.agent.slurm;

import io.stoker.agent.account.UserFiles;
import io.stoker.agent.launch.RankGuard;
import io.stoker.agent.os.TmpLink;
import io.stoker.spec.sbatch.Misuse;
import io.stoker.spec.text.Umask;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// One command that a script waits for.
///
/// @param folder where it was written down, named after the command's process
/// @param words the command's name and its arguments
/// @param environment what the script exports
/// @param directory where the script is
/// @param files access with the rights of the script
record Ask(
        Path folder,
        List<String> words,
        SortedMap<String, String> environment,
        Path directory,
        UserFiles files) {
    static final int MAX_NOTE_BYTES = 1 << 20;

    /// More than Linux lets a program be started with.
    private static final int MOST_BYTES = 8 << 20;

    // Of sys/stat.h.
    private static final int FILE_TYPE = 0170000;
    private static final int PIPE = 0010000;

    Ask {
        words = List.copyOf(words);
        environment = Collections.unmodifiableSortedMap(new TreeMap<>(environment));
    }

    /// {@return the command that was written down there}
    ///
    /// @throws Misuse when no command wrote that
    static Ask read(Path folder, UserFiles files) throws IOException, Misuse {
        SortedMap<String, String> environment = new TreeMap<>();
        for (String one : parts(files, folder.resolve("environment"))) {
            int equals = one.indexOf('=');
            if (equals > 0) {
                environment.put(one.substring(0, equals), one.substring(equals + 1));
            }
        }
        RankGuard.removeFrom(environment);
        environment.computeIfPresent(Umask.VARIABLE, (_, line) -> line.strip());
        List<String> words = parts(files, folder.resolve("words"));
        if (words.isEmpty()) {
            throw new Misuse("words: expected the name of a command, found nothing");
        }
        String directory = text(files, folder.resolve("directory")).stripTrailing();
        try {
            return new Ask(folder, words, environment, Path.of("/").resolve(directory), files);
        } catch (InvalidPathException noPath) {
            throw new Misuse("directory: expected a path: " + noPath.getReason());
        }
    }

    /// Ends the command of a folder that cannot be read or carried out, so that it is not looked at
    /// again.
    static void refuse(Path folder, UserFiles files, String errors) throws IOException {
        try {
            new Ask(folder, List.of(), new TreeMap<>(), folder, files).end(1, "", errors);
        } catch (IOException nobodyWaits) {
            files.replace(folder.resolve("ended"), "1\n");
        }
    }

    /// Reading a pipe would hold up the commands of all jobs.
    private static String text(UserFiles files, Path file) throws IOException, Misuse {
        try {
            return files.text(file, MOST_BYTES);
        } catch (UserFiles.UnexpectedFile unexpected) {
            throw new Misuse(String.valueOf(unexpected.getMessage()));
        }
    }

    private static List<String> parts(UserFiles files, Path file) throws IOException, Misuse {
        String text = text(files, file);
        List<String> parts = new ArrayList<>();
        int from = 0;
        for (int end = text.indexOf('\0'); end >= 0; end = text.indexOf('\0', from)) {
            parts.add(text.substring(from, end));
            from = end + 1;
        }
        return parts;
    }

    /// {@return a file that the command names, as the agent finds it}
    Path file(String name) {
        return new TmpLink(folder.resolve("../..").normalize()).outside(directory.resolve(name));
    }

    /// {@return the command's process}
    long pid() {
        return Long.parseLong(folder.getFileName().toString());
    }

    /// {@return a name that no other command of the same script has, also when process numbers come
    /// round}
    String identity() throws IOException {
        return pid() + "." + files.modifiedAt(folder.resolve("words")).toMillis();
    }

    /// Writes numbers down for an agent after this one.
    void note(String name, List<Long> numbers) throws IOException {
        files.replace(
                folder.resolve(name),
                numbers.stream().map(number -> number + "\n").collect(Collectors.joining()));
    }

    /// {@return the numbers under this name; none when nothing was written}
    List<Long> noted(String name) throws IOException {
        Path file = folder.resolve(name);
        return files.exists(file)
                ? files.text(file, MAX_NOTE_BYTES).lines().map(Long::valueOf).toList()
                : List.of();
    }

    /// {@return whether the command's process is gone}
    boolean abandoned() {
        return !ProcessHandle.of(pid()).map(ProcessHandle::isAlive).orElse(false);
    }

    /// {@return what the command itself may read}
    Path input() {
        return Path.of("/proc", Long.toString(pid()), "fd", "9");
    }

    /// {@return whether what the command prints goes into this file}
    boolean printsInto(Path file) {
        try {
            // The job's user may be unable to reach the file by its name.
            Object wanted = Files.getAttribute(file, "fileKey");
            Path output = Path.of("/proc", Long.toString(pid()), "fd", "1");
            return files.access(() -> wanted.equals(Files.getAttribute(output, "fileKey")));
        } catch (IOException closed) {
            return false;
        }
    }

    /// {@return whether the command's output is a pipe, as in `srun ... | sort`}
    boolean printsIntoPipe() {
        Path output = Path.of("/proc", Long.toString(pid()), "fd", "1");
        try {
            return files.access(
                    () -> ((int) Files.getAttribute(output, "unix:mode") & FILE_TYPE) == PIPE);
        } catch (IOException closed) {
            return false;
        }
    }

    /// {@return the pipe whose end is the command's own output}
    Path output() {
        return folder.resolve("out");
    }

    /// {@return the pipe whose end is the command's own error output}
    Path errors() {
        return folder.resolve("err");
    }

    /// {@return the names of the signals that the command has got for its tasks, in order}
    List<String> signals() throws IOException {
        Path file = folder.resolve("signals");
        return files.test(file, Files::isRegularFile)
                ? files.text(file, MAX_NOTE_BYTES).lines().toList()
                : List.of();
    }

    /// Has the command copy its standard input, once: `stream` or `spool`.
    void feed(String how) throws IOException {
        Path fed = folder.resolve("fed");
        if (!files.exists(fed)) {
            files.replace(fed, "");
            say(how + "\n");
        }
    }

    /// {@return whether somebody interrupted the command}
    boolean cancelled() {
        return files.exists(folder.resolve("cancel"));
    }

    /// Lets the command print something, and go on waiting.
    void show(String output, String errors) throws IOException {
        show(bytes(output), bytes(errors));
    }

    /// Lets the command print something, and go on waiting.
    void show(byte[] output, byte[] errors) throws IOException {
        append("output", output);
        append("errors", errors);
        // One word at a time in the pipe: a script that does not read must not stop the agent.
        Path shown = folder.resolve("shown");
        if (!files.exists(shown)) {
            files.replace(shown, "");
            say("show\n");
        }
    }

    /// Lets the command print something, and end.
    void end(int code, String output, String errors) throws IOException {
        append("output", bytes(output));
        append("errors", bytes(errors));
        files.replace(folder.resolve("ended"), code + "\n");
        say("end " + code + "\n");
    }

    /// {@return whether what was asked there was answered; its process may not have noticed yet}
    static boolean ended(Path folder, UserFiles files) {
        return files.exists(folder.resolve("ended"));
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private void append(String name, byte[] text) throws IOException {
        if (text.length > 0) {
            files.write(folder.resolve(name), text, StandardOpenOption.APPEND);
        }
    }

    private void say(String line) throws IOException {
        files.send(folder.resolve("answer"), line);
    }
}
