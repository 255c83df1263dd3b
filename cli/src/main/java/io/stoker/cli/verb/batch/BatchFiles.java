package io.stoker.cli.verb.batch;

import io.stoker.cli.core.CliFailure;
import io.stoker.cli.core.Session;
import io.stoker.cli.verb.files.CpVerb;
import io.stoker.cli.verb.files.LocalFiles;
import io.stoker.client.StokerClient;
import io.stoker.client.wire.ClientException;
import io.stoker.model.edge.FileTree;
import io.stoker.protocol.files.FolderUpload;
import io.stoker.spec.json.Json;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Sends a batch's files to a node that may not share them, and fetches the results.
record BatchFiles(Path input, Path output, StokerClient client, Session session) {

    BatchFiles {
        if (List.of(output, errors(output)).contains(input)) {
            throw CliFailure.usage(
                    "--out: %s would overwrite the requests; choose another name"
                            .formatted(output));
        }
    }

    private static Path errors(Path results) {
        return results.resolveSibling(results.getFileName() + ".errors");
    }

    Map<String, Json> variables() throws IOException {
        Map<String, Json> variables = new TreeMap<>();
        variables.put("BATCH_INPUT", Json.of(input.toString()));
        variables.put("BATCH_OUTPUT", Json.of(output.toString()));
        variables.put("BATCH_OUTPUT_NAME", Json.of(String.valueOf(output.getFileName())));
        // A node may have other files under the same paths.
        if (output.getFileSystem().supportedFileAttributeViews().contains("unix")) {
            variables.put(
                    "BATCH_INODES",
                    Json.of(
                            Files.getAttribute(input, "unix:ino")
                                    + " "
                                    + Files.getAttribute(output, "unix:ino")));
        }
        return variables;
    }

    /// {@return the upload's hash; empty if it failed, as it does for very large files}
    Optional<String> upload() throws IOException {
        Path folder = Files.createTempDirectory("stoker-batch");
        try {
            if (Files.size(input) + Files.size(output) > FolderUpload.MAX_BYTES) {
                throw new IOException("they have over 4 GiB");
            }
            Files.copy(input, folder.resolve("requests"));
            Files.copy(output, folder.resolve("results"));
            return Optional.of(
                    new LocalFiles(session, Optional.of(client))
                            .send(folder.toString(), session.user(), _ -> {}));
        } catch (IOException | CliFailure failed) {
            session.say(
                    "warning: the files were not sent, so the node must share them: "
                            + failed.getMessage());
            return Optional.empty();
        } finally {
            FileTree.delete(folder);
        }
    }

    /// {@return whether the results are here} A node that shares the files has nothing to fetch.
    boolean fetch(String job, long bytesBefore) throws IOException {
        Path folder = Files.createTempDirectory("stoker-batch");
        try {
            CpVerb.fetch(client, job, folder, session);
            Path results = folder.resolve(output.getFileName());
            if (Files.isRegularFile(results, LinkOption.NOFOLLOW_LINKS)) {
                // Written in place, to keep its owner and permissions.
                try (var file = Files.newByteChannel(output, StandardOpenOption.WRITE)) {
                    file.truncate(Files.copy(results, Channels.newOutputStream(file)));
                }
                Files.deleteIfExists(errors(output));
                if (Files.isRegularFile(errors(results), LinkOption.NOFOLLOW_LINKS)) {
                    Files.move(errors(results), errors(output));
                }
                session.say("Copied the results to " + output + ".");
            }
            return Files.size(output) > 0;
        } catch (CliFailure | ClientException failed) {
            session.say(
                    "warning: %s; `stoker cp %s: .` fetches results that are still on the node"
                            .formatted(failed.getMessage(), job));
            return Files.size(output) != bytesBefore;
        } finally {
            FileTree.delete(folder);
        }
    }
}
