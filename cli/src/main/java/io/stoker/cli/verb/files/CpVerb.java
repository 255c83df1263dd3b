package io.stoker.cli.verb.files;

import io.stoker.cli.core.Arguments;
import io.stoker.cli.core.CliFailure;
import io.stoker.cli.core.ExitCode;
import io.stoker.cli.core.NamedVerb;
import io.stoker.cli.core.Options;
import io.stoker.cli.core.Session;
import io.stoker.cli.verb.Servers;
import io.stoker.client.Query;
import io.stoker.model.edge.Frames;
import io.stoker.model.reason.Plural;
import io.stoker.protocol.files.ArchiveReader;
import io.stoker.protocol.files.ChunkSender;
import io.stoker.protocol.files.FileRights;
import io.stoker.protocol.files.PieceInput;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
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
                        "stoker cp 12: results   # all of its outputs",
                        "stoker cp 12:plots --rank 3 plots-3"));
    }

    @Override
    public void declare(CommandSpec spec) {
        Options.words(
                spec,
                "JOB:PATH LOCAL",
                "A path in the job's outputs, or else in its own working directory; and where to put it.");
        Options.text(spec, "N", "A rank, or a member such as m4; default the first.", "--rank");
        Options.text(
                spec,
                "N",
                "The attempt, as `stoker job` numbers it; default the newest.",
                "--attempt");
        Options.server(spec);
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
        Query query =
                Query.NONE
                        .with("path", source[1])
                        .with("rank", arguments.textOrNull("--rank"))
                        .with("attempt", arguments.textOrNull("--attempt"));
        try (Frames frames =
                Servers.client(arguments, session).jobs().tunnel(source[0], "files", query)) {
            Path target =
                    target(session.path(words.getLast()), words.getLast().endsWith("/"), source[1]);
            ArchiveReader.Totals totals =
                    new ArchiveReader(
                                    new PieceInput(() ->
                                            Optional.of(
                                                    ChunkSender.expect(frames, Frames.Type.DATA)
                                                            .bytes())),
                                    FileRights.OWN)
                            .unpack(target);
            ChunkSender.expect(frames, Frames.Type.EXIT).words().stream()
                    .filter(path -> !path.isEmpty())
                    .forEach(path -> session.say(skipped(path)));
            session.say(
                    "Copied %s (%s) to %s."
                            .formatted(
                                    Plural.of(totals.files(), "file"),
                                    size(totals.bytes()),
                                    target));
            return ExitCode.OK;
        } catch (IOException failed) {
            throw new CliFailure(
                    ExitCode.FAILURE,
                    "job %s: %s".formatted(source[0], ArchiveReader.describe(failed)));
        }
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
        Path name = Path.of(path).normalize().getFileName();
        return name == null || name.endsWith("..")
                ? local.toRealPath()
                : local.toRealPath().resolve(name);
    }

    static String skipped(String path) {
        return "Skipped %s: it is a pipe, socket or device.".formatted(path);
    }

    static String size(long bytes) {
        return bytes < 1 << 10
                ? bytes + " B"
                : bytes < 1 << 20
                        ? String.format(Locale.ROOT, "%.1f KiB", bytes / 1024.0)
                        : String.format(Locale.ROOT, "%.1f MiB", bytes / 1048576.0);
    }
}
