package io.stoker.cli.verb.files;

import io.stoker.cli.core.Arguments;
import io.stoker.cli.core.CliFailure;
import io.stoker.cli.core.ExitCode;
import io.stoker.cli.core.NamedVerb;
import io.stoker.cli.core.Options;
import io.stoker.cli.core.Session;
import io.stoker.cli.output.Listing;
import io.stoker.cli.verb.JobNames;
import io.stoker.cli.verb.Servers;
import io.stoker.client.Jobs;
import io.stoker.client.Query;
import io.stoker.client.StokerClient;
import io.stoker.model.VersionName;
import io.stoker.model.edge.Frames;
import io.stoker.model.edge.NodePaths;
import io.stoker.model.text.Plural;
import io.stoker.protocol.files.ArchiveReader;
import io.stoker.protocol.files.ChunkSender;
import io.stoker.protocol.files.FileRights;
import io.stoker.protocol.files.FolderEntry;
import io.stoker.protocol.files.PieceInput;
import io.stoker.spec.json.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import picocli.CommandLine.Model.CommandSpec;

/// `stoker cp`: fetches a file or folder of a running or ended job.
public final class CpVerb extends NamedVerb {
    public CpVerb() {
        super(
                "cp",
                Group.JOBS,
                "Copy a file or directory of a running or ended job to this machine.",
                List.of(
                        "stoker cp 12:model.pt .",
                        "stoker cp 12: results   # all of its outputs; of an array, into results/INDEX",
                        "stoker cp 12:plots --rank 3 plots-3",
                        "stoker cp --checkpoint 12: saved",
                        "stoker cp result:model:2 model   # a named result"));
    }

    @Override
    public void declare(CommandSpec spec) {
        Options.words(
                spec,
                "JOB:PATH LOCAL",
                "A path in the job's outputs, or else in its own working directory; or result:NAME[:VERSION]; and where to put it.");
        Options.text(
                spec, "N", "Only the folders of this rank, or of a member such as m4.", "--rank");
        Options.text(
                spec,
                "N",
                "The attempt, as `stoker job` numbers it; default the newest.",
                "--attempt");
        Options.flag(spec, "Copy what can be read of a partial result.", "--partial");
        Options.flag(spec, "Copy its newest checkpoint in place of its result.", "--checkpoint");
        Options.outputAndServer(spec);
    }

    @Override
    public int run(Arguments arguments, Session session) {
        List<String> words = arguments.positionals();
        if (words.size() != 2 || words.getFirst().indexOf(':') < 1) {
            throw CliFailure.usage(
                    "expected JOB:PATH and LOCAL, such as `stoker cp 12:model.pt .`, found '%s'; `upload` sends files to a job"
                            .formatted(String.join(" ", words)));
        }
        String[] source = words.getFirst().split(":", 2);
        if (source[0].equals("result")) {
            return copyVersion(
                    ResultVerb.parse(source[1]), session.path(words.getLast()), arguments, session);
        }
        Query query =
                Query.NONE
                        .with("path", source[1])
                        .with("exact", "true")
                        .with("checkpoint", arguments.has("--checkpoint") ? "true" : null)
                        .with("partial", arguments.has("--partial") ? "true" : null)
                        .with("rank", arguments.textOrNull("--rank"))
                        .with("attempt", arguments.textOrNull("--attempt"));
        StokerClient client = Servers.client(arguments, session);
        source[0] = new JobNames(client, session).one(source[0], JobNames.Match.NEWEST);
        Path local = session.path(words.getLast());
        if (client.jobs().get(source[0]).value().status().tasks() != null) {
            return copyTasks(client, source, query, local, arguments, session);
        }
        Copied copied =
                copy(
                        client,
                        source,
                        query,
                        local,
                        session.withSlashes(words.getLast()).endsWith("/"),
                        session);
        if (copied.files() == 0 && source[1].isEmpty() && !arguments.has("--checkpoint")) {
            throw new CliFailure(
                    ExitCode.FAILURE,
                    copied.deleted()
                            ? "no file of job %s is left".formatted(source[0])
                            : "job %s has written no file to $STOKER_OUTPUT_DIR or its own directory; what it wrote to a `workdir` of the node stays there"
                                    .formatted(source[0]));
        }
        return report(copied, arguments, session);
    }

    private static int copyVersion(
            VersionName name, Path local, Arguments arguments, Session session) {
        for (String option : List.of("--rank", "--attempt", "--partial", "--checkpoint")) {
            if (arguments.has(option)) {
                throw CliFailure.usage(option + ": a named result is copied whole; leave it out");
            }
        }
        Jobs.Results results = Servers.client(arguments, session).results();
        ResultVerb.awaitSaved(results, name, session);
        Query query = ResultVerb.query(name, session).with("exact", "true");
        return report(
                copy(
                        () -> results.files(name.name(), query),
                        name.text(),
                        "",
                        local,
                        true,
                        session),
                arguments,
                session);
    }

    private static void printTotals(
            List<Copied> copied, Path target, Arguments arguments, Session session) {
        Map<String, Json> fields = new LinkedHashMap<>();
        fields.put("kind", Json.of("Copy"));
        fields.put("path", Json.of(target.toString()));
        fields.put("files", Json.of(copied.stream().mapToLong(Copied::files).sum()));
        fields.put("bytes", Json.of(copied.stream().mapToLong(Copied::bytes).sum()));
        Listing.printFinal(arguments, session, new Json.Obj(fields));
    }

    private static int report(Copied copied, Arguments arguments, Session session) {
        printTotals(List.of(copied), copied.target(), arguments, session);
        session.say(
                "Copied %s (%s) to %s."
                        .formatted(
                                Plural.of(copied.files(), "file"),
                                size(copied.bytes()),
                                copied.target()));
        return ExitCode.OK;
    }

    /// Copies the result of a job into a folder.
    public static void fetch(StokerClient client, String job, Path folder, Session session) {
        copy(client, new String[] {job, ""}, Query.NONE.with("path", ""), folder, true, session);
    }

    private record Copied(long files, long bytes, Path target, boolean deleted) {}

    /// Each task that has run gets the folder of its index. One that fails does not end the others.
    private static int copyTasks(
            StokerClient client,
            String[] source,
            Query query,
            Path local,
            Arguments arguments,
            Session session) {
        List<Copied> copied = new ArrayList<>();
        int ran = 0;
        int all;
        try (Frames frames = client.jobs().tunnel(source[0], "task-files", query)) {
            Frames.Frame next = nextTask(frames);
            for (; next.type() == Frames.Type.START; next = nextTask(frames)) {
                ran++;
                String index = Integer.toString(number(next));
                try {
                    copied.add(unpack(frames, source[1], local.resolve(index), true, session));
                } catch (IOException failed) {
                    session.fail(
                            new CliFailure(
                                    ExitCode.FAILURE,
                                    "task %s_%s: %s"
                                            .formatted(
                                                    source[0],
                                                    index,
                                                    ArchiveReader.describe(failed))));
                }
            }
            all = number(next);
        } catch (IOException broken) {
            throw new CliFailure(
                    ExitCode.FAILURE,
                    "job %s: the copy broke off after %s; try again"
                            .formatted(source[0], Plural.of(copied.size(), "task")));
        }
        session.say(
                "Copied %s (%s) of %d of %s to %s.%s"
                        .formatted(
                                Plural.of(copied.stream().mapToLong(Copied::files).sum(), "file"),
                                size(copied.stream().mapToLong(Copied::bytes).sum()),
                                copied.size(),
                                Plural.of(all, "task"),
                                local,
                                ran < all
                                        ? " Not run, or no longer recorded: %d."
                                                .formatted(all - ran)
                                        : ""));
        printTotals(copied, local, arguments, session);
        boolean nothing = copied.stream().allMatch(one -> one.files() == 0 && source[1].isEmpty());
        return nothing || copied.size() < ran ? ExitCode.FAILURE : ExitCode.OK;
    }

    /// {@return the start of the next task, or the end of all} It skips the rest of a failed one.
    private static Frames.Frame nextTask(Frames frames) throws IOException {
        Frames.Frame frame;
        do {
            frame = frames.read();
        } while (frame.type() != Frames.Type.START && frame.type() != Frames.Type.END);
        return frame;
    }

    private static int number(Frames.Frame frame) throws IOException {
        try {
            return Integer.parseInt(frame.text());
        } catch (NumberFormatException malformed) {
            throw new IOException(malformed);
        }
    }

    private static Copied copy(
            StokerClient client,
            String[] source,
            Query query,
            Path local,
            boolean folder,
            Session session) {
        return copy(
                () -> client.jobs().tunnel(source[0], "files", query),
                "job " + source[0],
                source[1],
                local,
                folder,
                session);
    }

    private static Copied copy(
            Supplier<Frames> tunnel,
            String owner,
            String path,
            Path local,
            boolean folder,
            Session session) {
        try (Frames frames = tunnel.get()) {
            return unpack(frames, path, local, folder, session);
        } catch (IOException failed) {
            throw new CliFailure(
                    ExitCode.FAILURE, "%s: %s".formatted(owner, ArchiveReader.describe(failed)));
        }
    }

    private static Copied unpack(
            Frames frames, String path, Path local, boolean folder, Session session)
            throws IOException {
        Path target = target(local, folder, path);
        ArchiveReader.Totals totals =
                new ArchiveReader(
                                new PieceInput(() ->
                                        Optional.of(
                                                ChunkSender.expect(frames, Frames.Type.DATA)
                                                        .bytes())),
                                FileRights.OWN)
                        .unpack(target);
        totals.notes().forEach(session::say);
        List<String> missing = ChunkSender.expect(frames, Frames.Type.EXIT).words();
        missing.stream()
                .filter(word -> !word.isEmpty())
                .forEach(word ->
                        session.say(
                                FolderEntry.deletionIn(word)
                                        .map(why -> "note: " + why)
                                        .orElseGet(() -> skipped(word))));
        return new Copied(
                totals.files(),
                totals.bytes(),
                target,
                missing.stream().anyMatch(one -> FolderEntry.deletionIn(one).isPresent()));
    }

    /// As with `cp`, an existing folder gets the source under its name: the one that was asked for,
    /// never one from the node.
    private static Path target(Path local, boolean folder, String path) throws IOException {
        if (folder) {
            Files.createDirectories(local);
        }
        if (!Files.isDirectory(local)) {
            return local;
        }
        String name = NodePaths.fileName(path);
        return name.equals("..")
                ? local.toRealPath()
                : local.toRealPath().resolve(NodePaths.localName(local, name));
    }

    static String skipped(String path) {
        return "Skipped %s: it is a pipe, socket or device.".formatted(path);
    }

    public static String size(long bytes) {
        return bytes < 1 << 10
                ? bytes + " B"
                : bytes < 1 << 20
                        ? String.format(Locale.ROOT, "%.1f KiB", bytes / 1024.0)
                        : String.format(Locale.ROOT, "%.1f MiB", bytes / 1048576.0);
    }
}
