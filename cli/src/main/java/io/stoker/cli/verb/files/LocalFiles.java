package io.stoker.cli.verb.files;

import io.stoker.cli.config.SettingsLoader;
import io.stoker.cli.core.CliFailure;
import io.stoker.cli.core.ExitCode;
import io.stoker.cli.core.Session;
import io.stoker.client.StokerClient;
import io.stoker.model.edge.NodePaths;
import io.stoker.model.files.JobFiles;
import io.stoker.protocol.files.ArchiveReader;
import io.stoker.protocol.files.FolderUpload;
import io.stoker.spec.document.MalformedException;
import io.stoker.spec.document.Tree;
import io.stoker.spec.document.Trees;
import io.stoker.spec.json.Json;
import io.stoker.spec.json.JsonWriter;
import io.stoker.spec.json.TreeJson;
import io.stoker.spec.text.PathText;
import io.stoker.spec.workflow.SharedKeys;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// The keys of a job file that mean something on the submitter's machine: `upload`, and a relative
/// `workdir`. Both begin at the directory of the submission.
public final class LocalFiles {
    private static final int MAX_NAMED = 5;

    private final Session session;
    private final Optional<StokerClient> client;
    private final Map<List<String>, String> sent = new HashMap<>();
    private final Map<Path, Map<String, String>> commits = new HashMap<>();

    private Runnable beforeLongRead = () -> {};
    private boolean checksFolders;

    /// @param client empty when nothing will be submitted, so that nothing is sent
    public LocalFiles(Session session, Optional<StokerClient> client) {
        this.session = session;
        this.client = client;
    }

    /// {@return files that are not sent, and are refused if they could not be}
    public static LocalFiles checked(Session session) {
        var files = new LocalFiles(session, Optional.empty());
        files.checksFolders = true;
        return files;
    }

    /// @param check runs once, before the first large folder is read
    public LocalFiles checking(Runnable check) {
        beforeLongRead =
                () -> {
                    beforeLongRead = () -> {};
                    check.run();
                };
        return this;
    }

    /// {@return a job, schedule, service or workflow as the server takes it} Malformed files are
    /// left to the server, whose messages name their lines.
    public String resolve(String file) {
        if (Stream.of("upload", "workdir", "~", "$").noneMatch(file::contains)) {
            return file;
        }
        try {
            Json written =
                    Trees.yaml("job", file)
                            .map(LocalFiles::withSharedKeys)
                            .map(TreeJson::of)
                            .orElse(Json.NULL);
            Json resolved = document(written);
            return resolved.equals(written) ? file : JsonWriter.line(resolved);
        } catch (MalformedException malformed) {
            return file;
        }
    }

    /// {@return a word of a command, with slashes if it is a relative path to a local file}
    /// PowerShell completes `train.py` with a dot and a backslash before it.
    public static String argument(String word, Session session) {
        String portable = session.withSlashes(word);
        try {
            boolean relative = !portable.equals(word) && !portable.matches("/.*|.:.*");
            return relative && Files.exists(session.path(word)) ? portable : word;
        } catch (InvalidPathException noPath) {
            return word;
        }
    }

    private static Tree withSharedKeys(Tree file) {
        return file instanceof Tree.Entries keys && keys.get("jobs").isPresent()
                ? SharedKeys.inSteps(keys)
                : file;
    }

    private Json document(Json file) {
        if (!(file instanceof Json.Obj(var members))) {
            return file;
        }
        Map<String, Json> top = new LinkedHashMap<>(members);
        if (top.get("jobs") instanceof Json.Arr(var jobs)) {
            top.put("jobs", new Json.Arr(jobs.stream().map(this::document).toList()));
        } else if (top.get("jobs") instanceof Json.Obj(var named)) {
            Map<String, Json> jobs = new LinkedHashMap<>(named);
            jobs.replaceAll((_, job) -> document(job));
            top.put("jobs", new Json.Obj(jobs));
        } else if (top.get("spec") instanceof Json.Obj(var spec)) {
            Map<String, Json> job = new LinkedHashMap<>(spec);
            job(job, file)
                    .ifPresent(label ->
                            top.put(
                                    "metadata",
                                    with(
                                            file.at("metadata"),
                                            "labels",
                                            with(
                                                    file.at("metadata.labels"),
                                                    JobFiles.RELATIVE_WORKDIR,
                                                    label))));
            top.put("spec", new Json.Obj(job));
        } else {
            job(top, file)
                    .ifPresent(label ->
                            top.put(
                                    "labels",
                                    with(file.at("labels"), JobFiles.RELATIVE_WORKDIR, label)));
        }
        return new Json.Obj(top);
    }

    /// {@return the `workdir` as written, where it also names a folder of a new worker}
    private Optional<Json> job(Map<String, Json> job, Json file) {
        new JobPaths(session).expand(job);
        job.computeIfPresent(
                "workdir",
                (_, path) ->
                        path instanceof Json.Str
                                ? Json.of(session.withSlashes(path.text()))
                                : path);
        Optional<String> upload = text(job, "upload").map(path -> JobPaths.local("upload", path));
        if (upload.isPresent()) {
            if (JobFiles.id(upload.get()).isEmpty()) {
                List<String> what = List.of(upload.get(), text(job, "user").orElse(session.user()));
                job.put(
                        "upload",
                        Json.of(
                                sent.computeIfAbsent(
                                        what,
                                        _ ->
                                                "sha256:"
                                                        + send(
                                                                what.getFirst(),
                                                                what.getLast(),
                                                                session::say))));
                // A commit that changes none of its files must not restart a service's replicas.
                if (!file.at("kind").equals(Json.of("Service"))) {
                    commits.computeIfAbsent(
                                    session.path(upload.get()),
                                    folder ->
                                            GitSelection.commitVariables(
                                                    folder, new Git(session.environment())))
                            .forEach((name, value) ->
                                    job.put(
                                            "env",
                                            with(
                                                    job.getOrDefault("env", Json.NULL),
                                                    name,
                                                    Json.of(value))));
                }
            }
            return Optional.empty();
        }
        Optional<String> relative =
                text(job, "workdir")
                        .filter(path -> !path.startsWith("/"))
                        .map(path -> JobPaths.local("workdir", path));
        relative.ifPresent(path ->
                job.put(
                        "workdir",
                        Json.of(PathText.escaped(NodePaths.of(session.path(path).normalize())))));
        return relative.filter(path ->
                        NodePaths.of(
                                        session.workingDirectory()
                                                .getFileSystem()
                                                .getPath(path)
                                                .normalize())
                                .matches("\\.?|\\.\\.(/.*)?"))
                .map(Json::of);
    }

    private static Optional<String> text(Map<String, Json> job, String key) {
        return Optional.ofNullable(job.get(key))
                .filter(value -> value instanceof Json.Str || value instanceof Json.Num)
                .map(Json::text)
                .filter(text -> !text.isEmpty() && text.indexOf(0) < 0);
    }

    private static Json with(Json map, String key, Json value) {
        if (!map.absent() && !(map instanceof Json.Obj)) {
            return map;
        }
        Map<String, Json> members = new LinkedHashMap<>(map.fields());
        members.put(key, value);
        return new Json.Obj(members);
    }

    private FolderUpload.Listener listener(String name) {
        return new FolderUpload.Listener() {
            @Override
            public void skipped(String path) {
                session.say(CpVerb.skipped(path));
            }

            @Override
            public void linksWithoutTarget(List<String> links) {
                session.say(
                        "upload %s: left out the targets of links, which work only where the node has them: %s%s"
                                .formatted(
                                        name,
                                        String.join(
                                                ", ",
                                                links.subList(
                                                        0, Math.min(MAX_NAMED, links.size()))),
                                        links.size() > MAX_NAMED
                                                ? " and %d more".formatted(links.size() - MAX_NAMED)
                                                : ""));
            }

            @Override
            public void beforeLongRead() {
                beforeLongRead.run();
            }
        };
    }

    /// {@return the hash of a folder, once the controller has it}
    public String send(String name, String user, Consumer<String> report) {
        if (!Files.isDirectory(session.path(name))) {
            throw CliFailure.usage(
                    "upload: expected a folder, found none at " + session.path(name).normalize());
        }
        try {
            Path folder = session.path(name).toRealPath();
            if (client.isEmpty()) {
                if (checksFolders) {
                    FolderUpload.check(
                            folder, new GitSelection(folder, new Git(session.environment())));
                }
                return "0".repeat(64);
            }
            var selection = new GitSelection(folder, new Git(session.environment()));
            var upload =
                    new FolderUpload(
                            () -> client.get().upload(user),
                            SettingsLoader.directory(session, "XDG_CACHE_HOME", ".cache")
                                    .resolve("uploads"),
                            listener(name));
            FolderUpload.Result result = upload.send(folder, selection);
            selection.leftOut().forEach(note -> session.say("upload %s: %s".formatted(name, note)));
            String sent = CpVerb.size(Math.min(result.sentBytes(), result.bytes()));
            String line =
                    "upload %s: sent %s of %s".formatted(name, sent, CpVerb.size(result.bytes()));
            report.accept(session.errInk().dim(result.read() ? line : line + " (unchanged)"));
            return result.id();
        } catch (IOException failed) {
            throw new CliFailure(
                    ExitCode.FAILURE,
                    "upload: %s: %s".formatted(name, ArchiveReader.describe(failed)));
        } catch (InvalidPathException unmappable) {
            throw new CliFailure(
                    ExitCode.FAILURE,
                    "upload: a file's name cannot be read in this locale; set LC_ALL=C.UTF-8");
        }
    }
}
