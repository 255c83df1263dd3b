package io.stoker.cli.verb.batch;

import io.stoker.api.job.Job;
import io.stoker.cli.core.CliFailure;
import io.stoker.cli.core.ExitCode;
import io.stoker.cli.core.Session;
import io.stoker.client.StokerClient;
import io.stoker.client.wire.ClientException;
import io.stoker.protocol.files.ArchiveReader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Lets one batch at a time use an output, since fetched results replace the file.
///
/// The command locks a file beside the output, because the job locks the output itself. That file
/// names the job, which may outlive the command.
final class OutputLock implements AutoCloseable {
    private final Path output;
    private final Path path;
    private @Nullable FileChannel file;
    private boolean deleteOnClose;

    OutputLock(Path output) {
        this.output = output;
        this.path = output.resolveSibling("." + output.getFileName() + ".stoker-lock");
    }

    /// @throws CliFailure if another command or its job uses the output
    void acquire(StokerClient client, Session session) throws IOException {
        try {
            file =
                    FileChannel.open(
                            path,
                            StandardOpenOption.CREATE,
                            StandardOpenOption.READ,
                            StandardOpenOption.WRITE,
                            LinkOption.NOFOLLOW_LINKS);
            // A holder deletes the file before it unlocks it.
            if (file.tryLock() == null || !Files.exists(path)) {
                throw inUse("another `stoker batch`");
            }
            String job =
                    new String(
                            Channels.newInputStream(file).readNBytes(18), StandardCharsets.UTF_8);
            if (job.matches("\\d+") && writesOutput(client, job)) {
                throw inUse("job " + job);
            }
            deleteOnClose = true;
        } catch (IOException failed) {
            session.say(
                    "warning: --out cannot be locked, so start no second batch with it: "
                            + ArchiveReader.describe(failed));
            close();
        }
    }

    private boolean writesOutput(StokerClient client, String id) {
        try {
            Job job = client.jobs().get(id).value();
            // The id may be from another cluster.
            return List.of("PENDING", "SCHEDULED", "RUNNING").contains(job.status().state())
                    && output.toString().equals(job.spec().env().get("BATCH_OUTPUT"));
        } catch (ClientException failed) {
            if (failed.kind().unanswered()) {
                throw failed;
            }
            return false;
        }
    }

    private CliFailure inUse(String writer) {
        return new CliFailure(
                ExitCode.CONFLICT,
                "--out: %s still writes %s; wait for it, cancel it, or choose another file"
                        .formatted(writer, output));
    }

    void jobSubmitted(String id) throws IOException {
        if (file != null) {
            file.truncate(0).write(ByteBuffer.wrap(id.getBytes(StandardCharsets.UTF_8)));
            deleteOnClose = false;
        }
    }

    void jobEnded() {
        deleteOnClose = file != null;
    }

    @Override
    public void close() throws IOException {
        try (FileChannel _ = file) {
            file = null;
            if (deleteOnClose) {
                Files.deleteIfExists(path);
            }
        }
    }
}
