package io.stoker.agent.setup;

import io.stoker.agent.account.UserFiles;
import io.stoker.agent.store.chunk.ContentHash;
import io.stoker.model.JobSpec;
import io.stoker.model.edge.FileTree;
import io.stoker.model.feature.JobFeature;
import io.stoker.model.files.JobFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Hashes what decides the result of a `setup`: its user, image and command, the project's
/// manifests and lock files, and the variables and files that the command names, directly or in a
/// named file. The rest of an upload is left out, so that an edit of the code does not install
/// everything again. It also finds out whether the result may be shared at all.
final class SetupKey {
    /// Ends the key of a `setup` that runs in each worker. Its entry stays empty.
    static final String UNSHARED = "-unshared";

    private static final int MAX_FILE_BYTES = 1 << 20;
    private static final int MAX_WORDS = 20_000;
    private static final int MAX_FILES = 100;
    private static final int MAX_COPIED_FILES = 10_000;

    /// Targets of redirections, the shell's command `.`, and a spelling of the working directory.
    private static final Pattern NO_INPUT =
            Pattern.compile(">++\\s*+[^\\s;&|]++|(?m:^|[;&|(])[ \\t]*+\\.\\s|\\$\\{?PWD}?\"?/");

    private static final Pattern WORD = Pattern.compile("[\\p{L}\\w$./+-]{1,255}+");
    private static final Pattern NAME = Pattern.compile("\\w++");

    private static final Pattern VARIABLE = Pattern.compile("^~(?=/)|\\$\\{(\\w++)}|\\$(\\w++)");

    /// Variables and files that belong to one worker, task or job.
    private static final Pattern OF_WORKER =
            Pattern.compile(
                    "\\b(?!STOKER_(SETUP_DIR|TMPDIR)\\b)((STOKER|SLURM|SKYPILOT|PET|TORCHELASTIC)_\\w*+"
                            + "|((LOCAL|GROUP|ROLE|NODE)_)?(RANK|WORLD_SIZE)|MASTER_(ADDR|PORT)"
                            + "|(CUDA|ROCR|HIP|NVIDIA)_VISIBLE_DEVICES)\\b|/dev/shm|/proc/(self|\\$)");

    /// `setup.sh` judges what a `setup` does with these.
    private static final Set<String> FOLDERS =
            Set.of("STOKER_TMPDIR", "TMPDIR", SetupCache.DIRECTORY);

    /// Installers and compilers read these variables without being told.
    private static final Pattern OF_INSTALLERS =
            Pattern.compile(
                    "(?i)(PIP|PIPX|PIPENV|UV|CONDA|MAMBA|POETRY|PDM|PIXI|SPACK|NPM|YARN|CARGO|RUSTUP|CMAKE|GIT|HF|AWS|USE|WITH)_.*"
                            + "|.*(PATH|HOME|FLAGS|BUILD|ARCH_LIST|_ENV).*|PYENV_VERSION|CC|CXX");

    /// What `stoker import skypilot` puts before a `setup` that uses none of these variables.
    private static final Pattern SKYPILOT_PREAMBLE =
            Pattern.compile(
                    "(export SKYPILOT_.*\\n){1,10}if \\[ \\. -ef \"\\$\\{STOKER_NOTIFY%/\\*}/work\" ].*; fi\\n");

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
    private final Map<String, String> variables;
    private final Set<String> names = new HashSet<>();
    private Optional<String> unshared = Optional.empty();
    private int words;

    /// @param variables those of the worker, with its secrets
    SetupKey(JobSpec job, UserFiles files, Path work, Map<String, String> variables) {
        this.variables = variables;
        this.job = job;
        this.files = files;
        this.work = work;
    }

    /// @param image its root file system; empty for none
    /// @param ofRank the variables that tell the worker's ranks apart
    String compute(String command, String image, Set<String> ofRank) {
        parts.put("user", job.user() + " " + files.account().map(one -> one.uid()).orElse(-1));
        parts.put("command", command);
        parts.put("workdir", job.workingDirectory().orElse(""));
        parts.put("image", image);
        for (JobFeature feature : List.of(JobFeature.SCRIPT_CONTAINER, JobFeature.MOUNTS)) {
            parts.put(
                    feature.name(),
                    job.environment().getOrDefault(feature.reservedNames().getFirst(), ""));
        }
        String ofCommand = hashOfParts().substring(0, 12);
        addManifests(work);
        // A member of a workspace has its lock file further up in the upload.
        Path inUpload = Path.of(job.workingDirectory().orElse("/"));
        for (int up = 1; !inUpload.isAbsolute() && up <= inUpload.getNameCount(); up++) {
            addManifests(work.resolve("../".repeat(up)));
        }
        String own = SKYPILOT_PREAMBLE.matcher(command).replaceFirst("");
        var programs = new SetupPrograms(own, path -> script(path, !image.isEmpty()), this::expand);
        programs.texts().forEach(this::addVariables);
        addFiles(command);
        try {
            programs.inputs().stream().limit(MAX_WORDS).forEach(this::addInput);
            programs.copied().stream().limit(MAX_FILES).forEach(this::addCopied);
        } catch (InvalidPathException unencodable) {
            unshare("it names a file that Stoker cannot read");
        }
        for (int read = 0; read < MAX_FILES && !texts.isEmpty(); read++) {
            addVariables(texts.element());
            addFiles(texts.remove());
        }
        job.environment().keySet().stream()
                .map(name -> name.replace(JobSpec.SECRET, ""))
                .filter(name ->
                        OF_INSTALLERS.matcher(name).matches() && !OF_WORKER.matcher(name).find())
                .forEach(name -> parts.put("variable " + name, variables.getOrDefault(name, "")));
        if (namesAny(ofRank)) {
            unshare("it uses a variable of its rank");
        }
        programs.doubt().ifPresent(this::unshare);
        if (!texts.isEmpty() || words > MAX_WORDS) {
            unshare("it names more files than Stoker follows");
        }
        return ofCommand + (unshared.isPresent() ? UNSHARED : "-" + hashOfParts());
    }

    /// {@return why no other worker may use the result} Known after [#compute].
    Optional<String> unshared() {
        return unshared;
    }

    /// {@return whether it may read one of these variables} Known after [#compute].
    boolean namesAny(Set<String> others) {
        return others.stream().anyMatch(names::contains);
    }

    private void unshare(String why) {
        unshared = unshared.or(() -> Optional.of(why));
    }

    private void addVariables(String text) {
        OF_WORKER
                .matcher(text)
                .results()
                .findFirst()
                .ifPresent(one -> unshare("it uses " + one.group()));
        NAME.matcher(text)
                .results()
                .map(found -> found.group())
                .filter(name ->
                        names.add(name) && variables.containsKey(name) && !FOLDERS.contains(name))
                .forEach(name -> parts.put("variable " + name, variables.getOrDefault(name, "")));
    }

    private void addFiles(String text) {
        WORD.matcher(NO_INPUT.matcher(text).replaceAll(" "))
                .results()
                .map(found -> found.group())
                .distinct()
                .filter(name -> !name.startsWith("/"))
                .takeWhile(_ -> words++ < MAX_WORDS)
                .forEach(this::addFile);
    }

    private String expand(String word) {
        return VARIABLE.matcher(word.replaceFirst("^\\$\\{?PWD}?/", "./"))
                .replaceAll(found -> {
                    String name =
                            Stream.of(found.group(1), found.group(2))
                                    .filter(Objects::nonNull)
                                    .findFirst()
                                    .orElse("HOME");
                    return Matcher.quoteReplacement(variables.getOrDefault(name, found.group()));
                });
    }

    /// An image has other files under an absolute path than the node.
    private Optional<String> script(String path, boolean contained) {
        try {
            return contained && path.startsWith("/")
                    ? Optional.empty()
                    : Optional.of(files.text(work.resolve(path), MAX_FILE_BYTES));
        } catch (IOException | InvalidPathException unreadable) {
            return Optional.empty();
        }
    }

    /// Adds an argument that a program reads, with its variables filled in.
    private void addInput(String argument) {
        if (argument.matches("[^/=][^=]*[*?][^=]*|[*?][^=]*")) {
            parts.put("pattern", job.environment().getOrDefault(JobFiles.UPLOAD, ""));
        } else if (!argument.startsWith("/")) {
            addFile(argument);
        } else if (WORD.matcher(argument).matches() && !argument.matches("/(dev|proc|sys)/.*")) {
            // A folder may be the target of an installation, so its existence does not count.
            if (files.test(Path.of(argument), Files::isRegularFile)) {
                addFile(argument);
            } else {
                addManifests(Path.of(argument));
            }
        }
    }

    /// A copy of a folder outside the upload is stale when a file in it has changed.
    private void addCopied(String argument) {
        Path folder = Path.of(argument.replaceFirst("/[^/]*[*?].*", "")).normalize();
        boolean ofWorker =
                FOLDERS.stream()
                        .map(variables::get)
                        .filter(Objects::nonNull)
                        .anyMatch(folder::startsWith);
        if (!folder.isAbsolute()
                || ofWorker
                || folder.toString().matches("/(dev|proc|sys)(/.*)?")
                || !files.test(folder, Files::isDirectory)) {
            return;
        }
        try {
            parts.put("copy " + folder, files.access(() -> listing(folder)));
        } catch (IOException unreadable) {
            unshare(
                    "it copies a folder that is unreadable, or has over %d files"
                            .formatted(MAX_COPIED_FILES));
        }
    }

    private static String listing(Path folder) throws IOException {
        SortedSet<String> lines = new TreeSet<>();
        FileTree.forEachFile(
                folder.toRealPath(),
                (file, found) -> {
                    lines.add(
                            file + " " + found.size() + " " + found.lastModifiedTime().toMillis());
                    if (lines.size() > MAX_COPIED_FILES) {
                        throw new IOException("too many files");
                    }
                });
        return String.join("\n", lines);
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
        if (name.isEmpty() || parts.containsKey("file " + name) || !files.exists(file)) {
            return;
        }
        addContent("file " + name, file).ifPresentOrElse(texts::add, () -> addManifests(file));
    }

    /// Their words are not followed: most name the project's own code. Only `setup.py` is a
    /// program.
    private void addManifests(Path folder) {
        for (String name : MANIFESTS) {
            Path file = folder.resolve(name);
            if (files.exists(file)) {
                addContent(
                                "manifest "
                                        + (file.startsWith(work) ? work.relativize(file) : file),
                                file)
                        .filter(_ -> name.equals("setup.py"))
                        .ifPresent(this::addVariables);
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
            parts.put(part, upload.isEmpty() || !file.startsWith(work) ? changedAt(file) : upload);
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
