package io.stoker.agent.setup;

import io.stoker.agent.account.UserFiles;
import io.stoker.agent.store.chunk.ContentHash;
import io.stoker.model.JobSpec;
import io.stoker.model.feature.JobFeature;
import io.stoker.model.files.JobFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

/// Hashes what decides the result of a `setup`: its user, image and command, and the variables and
/// files that the command names, directly or in a named file. The rest of an upload is left out, so
/// that an edit of the code does not install everything again.
final class SetupKey {
    private static final int MAX_FILE_BYTES = 1 << 20;
    private static final int MAX_WORDS = 20_000;
    private static final int MAX_FILES = 100;

    /// Targets of redirections, the shell's command `.`, and a spelling of the working directory.
    private static final Pattern NO_INPUT =
            Pattern.compile(">++\\s*+[^\\s;&|]++|(?m:^|[;&|(])[ \\t]*+\\.\\s|\\$\\{?PWD}?\"?/");

    private static final Pattern WORD = Pattern.compile("[\\p{L}\\w$./+-]{1,255}+");
    private static final Pattern NAME = Pattern.compile("\\w++");

    private final JobSpec job;
    private final UserFiles files;
    private final Path work;
    private final SortedMap<String, String> parts = new TreeMap<>();
    private final Queue<String> texts = new ArrayDeque<>();
    private final ContentHash hash = new ContentHash();
    private int words;

    SetupKey(JobSpec job, UserFiles files, Path work) {
        this.job = job;
        this.files = files;
        this.work = work;
    }

    /// @param image its root file system; empty for none
    String compute(String command, String image) {
        Map<String, String> variables = job.environment();
        parts.put("user", job.user() + " " + files.account().map(one -> one.uid()).orElse(-1));
        parts.put("command", command);
        parts.put("workdir", job.workingDirectory().orElse(""));
        parts.put("image", image);
        for (JobFeature feature : List.of(JobFeature.SCRIPT_CONTAINER, JobFeature.MOUNTS)) {
            parts.put(
                    feature.name(), variables.getOrDefault(feature.reservedNames().getFirst(), ""));
        }
        texts.add(command);
        for (int read = 0; read <= MAX_FILES && !texts.isEmpty(); read++) {
            String text = texts.remove();
            NAME.matcher(text)
                    .results()
                    .map(found -> found.group())
                    .filter(name -> variables.containsKey(name) && !name.startsWith("STOKER_"))
                    .forEach(name ->
                            parts.put("variable " + name, variables.getOrDefault(name, "")));
            WORD.matcher(NO_INPUT.matcher(text).replaceAll(" "))
                    .results()
                    .map(found -> found.group())
                    .distinct()
                    .takeWhile(_ -> words++ < MAX_WORDS && texts.size() < MAX_FILES)
                    .forEach(this::addFile);
        }
        var all = new StringBuilder();
        parts.forEach((name, value) -> all.append(name).append('\0').append(value).append('\0'));
        return hash.of(all.toString().getBytes(StandardCharsets.UTF_8)).toString().substring(0, 24);
    }

    private void addFile(String name) {
        Path file = work.resolve(name);
        if (name.startsWith("/") || parts.containsKey("file " + name) || !files.exists(file)) {
            return;
        }
        String upload = job.environment().getOrDefault(JobFiles.UPLOAD, "");
        try {
            byte[] bytes = files.read(file, MAX_FILE_BYTES);
            parts.put("file " + name, hash.of(bytes).toString());
            texts.add(new String(bytes, StandardCharsets.UTF_8));
        } catch (IOException notSmallOrNotOwn) {
            parts.put("file " + name, upload.isEmpty() ? changedAt(file) : upload);
        }
    }

    /// A folder that jobs share changes all the time, so it counts by its name only.
    private String changedAt(Path file) {
        try {
            return files.test(file, Files::isDirectory) ? "" : files.modifiedAt(file).toString();
        } catch (IOException gone) {
            return "";
        }
    }
}
