package io.stoker.agent.result;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.agent.workdir.Directories;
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

        WriteProtection.apply(part, node.locks());
        WriteProtection.apply(part, node.locks());

        assertThat(mode(inner.resolve("program"))).isEqualTo("r-xr-xr-x");
        assertThat(List.of(mode(inner), mode(part.outputs())))
                .allMatch(one -> one.startsWith("r-x"));
        assertThat(mode(outside)).startsWith("rw");
        assertThat(node.list(folder, ResultRequest.Listing.SEALED)).isEqualTo(before);
        assertThat(NodeResults.verify(part, part.manifest(1), before)).isTrue();
    }
}
