package io.stoker.dist.verb.admin;

import io.stoker.chaos.journal.Group;
import io.stoker.cli.core.Arguments;
import io.stoker.cli.core.CliFailure;
import io.stoker.cli.core.ExitCode;
import io.stoker.cli.core.NamedVerb;
import io.stoker.cli.core.Options;
import io.stoker.cli.core.Session;
import io.stoker.cli.verb.access.SuspendedTokens;
import io.stoker.model.image.AccessImage;
import io.stoker.model.image.StateImage;
import io.stoker.model.image.StateImageBuilder;
import io.stoker.model.text.Plural;
import io.stoker.raft.Backup;
import io.stoker.raft.api.JournalException;
import io.stoker.server.api.cluster.BackupParts;
import io.stoker.server.history.HistoryConfig;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Model.CommandSpec;

/// `stoker restore`: makes the data directory of a new cluster that begins with a backup.
public final class RestoreVerb extends NamedVerb {

    public RestoreVerb() {
        super(
                "restore",
                Group.CLUSTER,
                "Make a data directory from a backup, for the first controller of a new cluster.",
                List.of("stoker restore cluster.backup --data-dir /var/lib/stoker"));
    }

    @Override
    public void declare(CommandSpec spec) {
        Options.words(spec, "FILE", "A file of `stoker backup`.");
        Options.text(spec, "DIR", "An empty data directory; made when missing.", "--data-dir");
    }

    @Override
    public int run(Arguments arguments, Session session) throws IOException {
        Path file = session.path(arguments.only("file"));
        if (!Files.isRegularFile(file)) {
            throw CliFailure.usage("%s: there is no such file".formatted(file));
        }
        Path data =
                session.path(
                        arguments
                                .text("--data-dir")
                                .orElseThrow(() ->
                                        CliFailure.usage(
                                                "--data-dir: expected an empty directory for the new cluster, found none")));
        requireEmpty(data);

        try {
            StateImage image = Backup.read(file);
            Files.createDirectories(data);
            Backup.Contents contents = Backup.unpack(file, Optional.of(data));
            Backup.copyHistory(
                    file, contents, HistoryConfig.of("", data, Long.MAX_VALUE).restoreFile());
            long now = System.currentTimeMillis();
            int suspended = SuspendedTokens.suspend(data, image.access().tokens(), now);
            var noTokens = new AccessImage(List.of(), image.access().signingKey());
            Backup.restore(
                    StateImageBuilder.builder(image).access(noTokens).build(),
                    data.resolve("journal"),
                    now);
            session.out()
                    .printf(
                            "Restored %s, %s and %s, as of %s.%n%s%n"
                                    + "Stop what is left of the old cluster, then start the first controller:%n"
                                    + "  stoker controller --data-dir %s%n",
                            Plural.of(image.jobs().size(), "job"),
                            Plural.of(image.nodes().size(), "node"),
                            Plural.of(image.queues().size(), "queue"),
                            BackupVerb.time(image),
                            String.join("\n", BackupParts.describe(image, contents)),
                            data);
            if (suspended > 0) {
                session.out()
                        .printf(
                                "The backup's tokens and keys (%d) are suspended, because some may have been revoked since. Review and resume them, best before that start:%n"
                                        + "  stoker token resume --data-dir %s%n",
                                suspended, data);
            }
            BackupVerb.warn(contents, session);
            return ExitCode.OK;
        } catch (JournalException refused) {
            throw new CliFailure(ExitCode.FAILURE, String.valueOf(refused.getMessage()));
        }
    }

    private static void requireEmpty(Path data) throws IOException {
        if (!Files.exists(data)) {
            return;
        }
        if (!Files.isDirectory(data)) {
            throw CliFailure.usage("--data-dir: %s is not a directory".formatted(data));
        }
        // The directory may be the home of the controller's account, with its hidden files.
        try (DirectoryStream<Path> content = Files.newDirectoryStream(data, "[!.]*")) {
            if (content.iterator().hasNext()) {
                throw CliFailure.usage(
                        "--data-dir: expected an empty directory, found files in %s; nothing was changed"
                                .formatted(data));
            }
        }
    }
}
