package io.stoker.dist.verb.admin;

import io.stoker.cli.core.Arguments;
import io.stoker.cli.core.CliFailure;
import io.stoker.cli.core.ExitCode;
import io.stoker.cli.core.NamedVerb;
import io.stoker.cli.core.Options;
import io.stoker.cli.core.Session;
import io.stoker.cli.output.Spans;
import io.stoker.cli.verb.Servers;
import io.stoker.client.wire.ClientException;
import io.stoker.model.edge.AtomicFile;
import io.stoker.model.image.StateImage;
import io.stoker.model.text.Plural;
import io.stoker.raft.Backup;
import io.stoker.raft.JournalReplay;
import io.stoker.raft.api.JournalException;
import io.stoker.server.api.cluster.BackupParts;
import io.stoker.server.history.HistoryConfig;
import io.stoker.server.history.HistoryDump;
import io.stoker.server.history.HistoryUnavailableException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import picocli.CommandLine.Model.CommandSpec;

/// `stoker backup`: the state of a cluster, running or stopped, in one file.
public final class BackupVerb extends NamedVerb {

    public BackupVerb() {
        super(
                "backup",
                Group.CLUSTER,
                "Back up the cluster's state, history, uploads and audit log to a file.",
                List.of(
                        "stoker backup cluster.backup",
                        "stoker backup cluster.backup --data-dir ~/.local/share/stoker   # of a stopped controller"));
    }

    @Override
    public void declare(CommandSpec spec) {
        Options.words(spec, "FILE", "File to write; only its owner can read it.");
        Options.text(
                spec,
                "DIR",
                "Data directory of a stopped controller, instead of a running one.",
                "--data-dir");
        Options.text(
                spec,
                "URL",
                "off leaves the history out. With --data-dir: its database, if that is not SQLite in the directory.",
                "--history");
        Options.flag(
                spec,
                "Add the certificate authority with its private key, and the first administrator's token.",
                "--authority");
        Options.server(spec);
    }

    @Override
    public int run(Arguments arguments, Session session) throws IOException {
        Path file = session.path(arguments.only("file"));
        if (Files.exists(file)) {
            throw CliFailure.usage(
                    "%s: the file already exists; choose another name or remove it"
                            .formatted(file));
        }
        Path folder = file.toAbsolutePath().getParent();
        if (folder == null || !Files.isDirectory(folder)) {
            throw CliFailure.usage("%s: there is no such directory".formatted(folder));
        }
        Optional<String> data = arguments.text("--data-dir");
        String history = arguments.text("--history").orElse("");
        boolean authority = arguments.has("--authority");
        AtomicReference<StateImage> checked = new AtomicReference<>();
        try {
            // Secret, because a backup holds hashes of tokens.
            AtomicFile.secret(file)
                    .writeDurably(unfinished -> {
                        if (data.isPresent()) {
                            fromJournal(
                                    intact(session.path(data.get()), session),
                                    session.path(data.get()),
                                    history,
                                    authority,
                                    unfinished);
                        } else {
                            Servers.client(arguments, session)
                                    .backup(
                                            !history.equals("off"),
                                            authority,
                                            body -> fill(unfinished, body));
                        }
                        checked.set(Backup.read(unfinished));
                    });
            StateImage image = Objects.requireNonNull(checked.get());
            session.out()
                    .printf(
                            "Saved %s, %s and %s, as of %s, in %s.%n",
                            Plural.of(image.jobs().size(), "job"),
                            Plural.of(image.nodes().size(), "node"),
                            Plural.of(image.queues().size(), "queue"),
                            time(image),
                            file);
            Backup.Contents contents = Backup.unpack(file, Optional.empty());
            BackupParts.describe(image, contents).forEach(session.out()::println);
            warn(contents, session);
            return contents.lacks().isEmpty() ? ExitCode.OK : ExitCode.FAILURE;
        } catch (JournalException refused) {
            reportFailure(arguments, session);
            throw new CliFailure(ExitCode.FAILURE, String.valueOf(refused.getMessage()));
        } catch (IOException | CliFailure notStored) {
            reportFailure(arguments, session);
            throw notStored;
        }
    }

    /// The controller has seen only that its last byte was sent.
    private static void reportFailure(Arguments arguments, Session session) {
        if (arguments.text("--data-dir").isPresent()) {
            return;
        }
        try {
            Servers.client(arguments, session)
                    .connection()
                    .call("POST", "/api/v1/backup/failure", "application/json", "{}");
        } catch (ClientException | CliFailure away) {
            // The first failure is the one to show.
        }
    }

    static String time(StateImage image) {
        return Spans.time(Instant.ofEpochMilli(image.lastAt()));
    }

    /// {@return the newest state that the journal's files prove}
    private static StateImage intact(Path data, Session session) throws JournalException {
        JournalReplay replay = JournalReplay.ofIntact(data, (_, _, _) -> {});
        if (replay.loss().isPresent() && replay.state().appliedIndex() == 0) {
            throw new JournalException(
                    replay.loss().get() + ". Nothing can be saved; restore an earlier backup");
        }
        replay.damage().forEach(damage -> session.say(damage + "; other files hold its content"));
        replay.loss()
                .ifPresent(loss ->
                        session.say("warning: the backup lacks acknowledged changes: " + loss));
        if (!replay.same()) {
            throw new CliFailure(
                    ExitCode.FAILURE,
                    "the journal in %s does not replay to its recorded states; `stoker replay %s` shows where"
                            .formatted(data, data));
        }
        return replay.state().image();
    }

    private static void fromJournal(
            StateImage image, Path data, String history, boolean authority, Path file)
            throws IOException {
        List<String> lacks = new ArrayList<>();
        Optional<HistoryDump> dump = dump(image, data, history, lacks);
        try (OutputStream out = new java.io.BufferedOutputStream(Files.newOutputStream(file))) {
            BackupParts.write(
                    Optional.of(data),
                    image,
                    authority,
                    dump.isPresent() ? dump.get()::write : _ -> {},
                    lacks,
                    out);
        } finally {
            dump.ifPresent(HistoryDump::close);
        }
    }

    private static Optional<HistoryDump> dump(
            StateImage image, Path data, String history, List<String> lacks) {
        Path sqlite = data.resolve("history/history.db");
        if (history.equals("off")) {
            return Optional.empty();
        }
        if (history.isEmpty() && !Files.exists(sqlite)) {
            if (Files.exists(data.resolve("history"))) {
                lacks.add(
                        "the history: %s is missing; --history names another database"
                                .formatted(sqlite));
            }
            return Optional.empty();
        }
        try {
            return Optional.of(
                    HistoryDump.of(image, HistoryConfig.of(history, data, Long.MAX_VALUE)));
        } catch (HistoryUnavailableException down) {
            lacks.add("the history: " + down.reason());
            return Optional.empty();
        } catch (IllegalArgumentException refused) {
            throw new CliFailure(
                    ExitCode.FAILURE,
                    refused.getMessage() + "; --history off saves only the state");
        }
    }

    static void warn(Backup.Contents contents, Session session) {
        contents.lacks().forEach(part -> session.say("warning: the backup lacks " + part));
    }

    /// Keeps the file that is there: another would be readable by everybody.
    private static long fill(Path file, InputStream content) throws IOException {
        long bytes = 0;
        byte[] piece = new byte[1 << 16];
        try (OutputStream out = Files.newOutputStream(file)) {
            for (int count = content.read(piece); count >= 0; count = content.read(piece)) {
                write(out, piece, count);
                bytes += count;
            }
        }
        return bytes;
    }

    /// A full disk here must not look like a server that cannot be reached.
    private static void write(OutputStream out, byte[] piece, int count) {
        try {
            out.write(piece, 0, count);
        } catch (IOException full) {
            throw new CliFailure(
                    ExitCode.FAILURE, "the backup cannot be written: " + full.getMessage());
        }
    }
}
