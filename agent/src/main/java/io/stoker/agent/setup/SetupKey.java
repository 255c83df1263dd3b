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
import java.util.Optional;
import java.util.Queue;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

/// Hashes what decides the result of a `setup`: its user, image and command, the project's
/// manifests and lock files, and the variables and files that the command names, directly or in a
/// named file. The rest of an upload is left out, so that an edit of the code does not install
/// everything again.
final class SetupKey {
    private static final int MAX_FILE_BYTES = 1 << 20;
    private static final int MAX_WORDS = 20_000;
    private static final int MAX_FILES = 100;

    /// Targets of redirections, the shell's command `.`, and a spelling of the working directory.
    private static final Pattern NO_INPUT =
            Pattern.compile(">++\\s*+[^\\s;&|]++|(?m:^|[;&|(])[ \\t]*+\\.\\s|\\$\\{?PWD}?\"?/");

    private static final Pattern WORD = Pattern.compile("[\\p{L}\\w$./+-]{1,255}+");
    private static final Pattern NAME = Pattern.compile("\\w++");

    /// Package managers read these without being told.
    private static final List<String> MANIFESTS =
            List.of(
                    """
                    pyproject.toml setup.py setup.cfg requirements.txt requirements-dev.txt constraints.txt
                    .python-version pylock.toml uv.lock uv.toml poetry.lock pdm.lock Pipfile Pipfile.lock
                    environment.yml environment.yaml conda-lock.yml pixi.toml pixi.lock spack.yaml spack.lock
                    package.json package-lock.json yarn.lock pnpm-lock.yaml Cargo.toml Cargo.lock go.mod go.sum
                    Project.toml Manifest.toml renv.lock Gemfile Gemfile.lock Makefile CMakeLists.txt
                    """
                            .split("\\s+"));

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
        String ofCommand = hashOfParts().substring(0, 12);
        addManifests(work);
        // A member of a workspace has its lock file further up in the upload.
        Path inUpload = Path.of(job.workingDirectory().orElse("/"));
        for (int up = 1; !inUpload.isAbsolute() && up <= inUpload.getNameCount(); up++) {
            addManifests(work.resolve("../".repeat(up)));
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
        return ofCommand + "-" + hashOfParts();
    }

    /// {@return a glob for the keys that differ from this one only in files and variables}
    static String sameCommand(String key) {
        return key.substring(0, key.indexOf('-')) + "-*";
    }

    private String hashOfParts() {
        var all = new StringBuilder();
        parts.forEach((name, value) -> all.append(name).append('\0').append(value).append('\0'));
        return hash.of(all.toString().getBytes(StandardCharsets.UTF_8)).toString().substring(0, 24);
    }

    private void addFile(String name) {
        Path file = work.resolve(name);
        if (name.startsWith("/") || parts.containsKey("file " + name) || !files.exists(file)) {
            return;
        }
        addContent("file " + name, file).ifPresentOrElse(texts::add, () -> addManifests(file));
    }

    /// Their words are not followed: most name the project's own code.
    private void addManifests(Path folder) {
        for (String name : MANIFESTS) {
            Path file = folder.resolve(name);
            if (files.exists(file)) {
                addContent("manifest " + work.relativize(file), file);
            }
        }
    }

    /// {@return the text of a small file}
    private Optional<String> addContent(String part, Path file) {
        try {
            byte[] bytes = files.read(file, MAX_FILE_BYTES);
            parts.put(part, hash.of(bytes).toString());
            return Optional.of(new String(bytes, StandardCharsets.UTF_8));
        } catch (IOException notSmallOrNotOwn) {
            String upload = job.environment().getOrDefault(JobFiles.UPLOAD, "");
            parts.put(part, upload.isEmpty() ? changedAt(file) : upload);
            return Optional.empty();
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
