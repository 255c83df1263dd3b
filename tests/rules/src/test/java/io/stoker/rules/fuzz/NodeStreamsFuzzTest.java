package io.stoker.rules.fuzz;

import static io.stoker.rules.fuzz.DecodersFuzzTest.INPUTS;
import static io.stoker.rules.fuzz.DecodersFuzzTest.holds;
import static io.stoker.rules.fuzz.DecodersFuzzTest.texts;
import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.agent.mpi.MpiReaders;
import io.stoker.model.edge.Duplex;
import io.stoker.model.edge.FileTree;
import io.stoker.model.edge.Frames;
import io.stoker.protocol.files.ArchiveReader;
import io.stoker.protocol.files.ArchiveWriter;
import io.stoker.protocol.files.FileRights;
import io.stoker.protocol.files.UploadStore;
import io.stoker.testing.Seeded;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// As [DecodersFuzzTest], for MPI's connections, tunnels and the files that go through them.
@Seeded
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class NodeStreamsFuzzTest {

    @TempDir Path directory;

    @Test
    void requestsOfRanks() throws IOException {
        String version1 =
                "0\ncmd=init pmi_version=1\ncmd=put key=a value=b c\ncmd=barrier_in\ncmd=get key=a\ncmd=abort exitcode=3 message=x\ncmd=finalize\n";
        String version2 =
                Stream.of(
                                "cmd=fullinit;thrid=1;",
                                "cmd=kvs-put;key=a;value=b;;c;",
                                "cmd=kvs-fence;",
                                "cmd=ring;ring-left=l;",
                                "cmd=info-getnodeattr;key=a;",
                                "cmd=abort;msg=x;")
                        .map(frame -> "%-6d%s".formatted(frame.length(), frame))
                        .collect(Collectors.joining("", "0\ncmd=init pmi_version=2\n", ""));
        MpiReaders readers = new MpiReaders();
        Trial trial =
                Trial.text(
                        "PMI",
                        text -> readers.pmi(text.getBytes(StandardCharsets.UTF_8)),
                        IOException.class);
        holds(texts(version1, version2), INPUTS * 2, trial);
        String longWord = "a".repeat(60_000);
        holds(texts("0\n" + longWord + "\n", "0\n60000 " + longWord), 20, trial);
    }

    @Test
    void messagesToTheCoordinatorOfAStep() throws IOException {
        holds(
                List.of(MpiReaders.honestMessages(0), MpiReaders.honestMessages(1)),
                INPUTS * 5,
                Trial.bytes("MPI messages", MpiReaders::messages, IOException.class));
    }

    private static Frames frames(byte[] in, OutputStream out) {
        return Frames.over(new Duplex(new ByteArrayInputStream(in), out, out));
    }

    @Test
    void framesOfAnUpload() throws Exception {
        byte[] chunk = {1, 2, 3};
        var honest = new ByteArrayOutputStream();
        try (Frames out = frames(new byte[0], honest)) {
            out.write(Frames.Type.START, MessageDigest.getInstance("SHA-256").digest(chunk), 32);
            out.write(Frames.Type.PING);
            out.write(Frames.Type.DATA, chunk, chunk.length);
            out.write(Frames.Type.END);
        }
        Path root = directory.resolve("uploads");
        holds(
                List.of(honest.toByteArray()),
                INPUTS / 4,
                Trial.bytes(
                        "upload",
                        bytes -> {
                            FileTree.delete(root);
                            try (Frames in = frames(bytes, OutputStream.nullOutputStream())) {
                                return new UploadStore(
                                                root, UploadStore.Limits.DEFAULT, Optional::empty)
                                        .receive("ana", in);
                            }
                        },
                        IOException.class));
    }

    @Test
    void archivesStayInTheirFolder() throws IOException {
        Path source = Files.createDirectories(directory.resolve("source/a")).getParent();
        Files.writeString(source.resolve("a/b"), "text");
        Files.createSymbolicLink(source.resolve("c"), Path.of(".."));
        var honest = new ByteArrayOutputStream();
        new ArchiveWriter(honest, FileRights.OWN, (_, _) -> true, _ -> {}).write(source, "");
        FileTree.delete(source);
        Path target = directory.resolve("target");
        holds(
                List.of(honest.toByteArray()),
                INPUTS,
                Trial.bytes(
                        "archive",
                        bytes -> {
                            FileTree.delete(target);
                            return new ArchiveReader(
                                            new ByteArrayInputStream(bytes), FileRights.OWN)
                                    .unpack(target);
                        },
                        IOException.class));
        FileTree.delete(target);
        assertThat(directory).isEmptyDirectory();
    }
}
