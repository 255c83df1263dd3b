package io.stoker.agent.result;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.agent.core.WorkerKey;
import io.stoker.agent.workdir.Directories;
import io.stoker.agent.workdir.WorkerDirectory;
import io.stoker.model.edge.FileModes;
import io.stoker.protocol.proto.ResultFolder;
import io.stoker.protocol.proto.ResultManifest;
import io.stoker.protocol.proto.ResultRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class WriteProtectionTest {
    @TempDir private Path directory;

    private static String mode(Path path) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(path));
    }

    @Test
    void theOwnerCannotWriteAndTheManifestKeepsTheModes() throws IOException {
        var folder = ResultFolder.newBuilder().setJobFolder("7").setRun(1).setAttempt(1).build();
        var node = new NodeResults(Directories.below(directory.resolve("node"), ""));
        PartFolder part = PartFolder.of(node.directories(), folder);
        Path inner = Files.createDirectories(part.outputs().resolve("inner"));
        Path outside = Files.writeString(directory.resolve("outside"), "not the result's");
        Files.createSymbolicLink(inner.resolve("link"), outside);
        FileModes.set(Files.writeString(inner.resolve("program"), "1"), 0755);
        FileModes.set(Files.writeString(inner.resolve("fixed"), "2"), 0444);
        ResultManifest before = node.list(folder, ResultRequest.Listing.HASHED);

        WriteProtection.apply(node, folder);
        WriteProtection.apply(node, folder);

        assertThat(mode(inner.resolve("program"))).isEqualTo("r-xr-xr-x");
        assertThat(List.of(mode(inner), mode(part.outputs())))
                .allMatch(one -> one.startsWith("r-x"));
        assertThat(mode(outside)).startsWith("rw");
        assertThat(node.list(folder, ResultRequest.Listing.SEALED)).isEqualTo(before);
        assertThat(NodeResults.verify(part, part.manifest(1), before)).isTrue();
    }

    @Test
    void aFileWithANameOutsideTheResultKeepsItsMode() throws IOException {
        var folder =
                ResultFolder.newBuilder()
                        .setJobId(7)
                        .setJobFolder("7")
                        .setRun(1)
                        .setAttempt(1)
                        .build();
        var node = new NodeResults(Directories.below(directory.resolve("node"), ""));
        PartFolder part = PartFolder.of(node.directories(), folder);
        Path outputs = Files.createDirectories(part.outputs());
        Path beside = Files.createDirectories(part.beside(0));
        Path work =
                Files.createDirectories(
                        WorkerDirectory.of(node.directories().workers(), new WorkerKey(7, 1, 0))
                                .work());
        Path cached = Files.writeString(directory.resolve("cached"), "1");
        Path cachedToo = Files.writeString(directory.resolve("cached-too"), "2");
        Files.createLink(outputs.resolve("model"), cached);
        Files.createLink(
                beside.resolve("model"), Files.createLink(work.resolve("model"), cachedToo));
        Files.createLink(outputs.resolve("best"), Files.writeString(outputs.resolve("last"), "3"));
        Files.createLink(beside.resolve("log"), Files.writeString(work.resolve("log"), "4"));

        WriteProtection.apply(node, folder);

        assertThat(List.of(mode(cached), mode(cachedToo))).allMatch(one -> one.startsWith("rw"));
        assertThat(List.of(mode(outputs.resolve("best")), mode(beside.resolve("log"))))
                .allMatch(one -> one.startsWith("r-"));
    }
}
