package io.stoker.agent.result;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.agent.account.UserFiles;
import io.stoker.agent.container.Engine;
import io.stoker.agent.core.WorkerKey;
import io.stoker.agent.workdir.Directories;
import io.stoker.agent.workdir.WorkerDirectory;
import io.stoker.model.edge.FileModes;
import io.stoker.protocol.proto.ResultFolder;
import io.stoker.protocol.proto.ResultLayer;
import io.stoker.protocol.proto.ResultManifest;
import io.stoker.protocol.proto.ResultRequest;
import io.stoker.protocol.result.MergedResult;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Results with files and folders of mode 000. Root reads those anyway, so it gives them away.
class OwnerAccessTest {
    private static final int NOBODY = 65_534;
    private static final ResultFolder FOLDER =
            ResultFolder.newBuilder().setJobFolder("7").setRun(1).setAttempt(1).build();
    private static final List<String> CLOSED = List.of("a/b/inner", "a/b", "a", "holes", "file");

    @TempDir private Path directory;
    private NodeResults node;
    private PartFolder part;

    @BeforeEach
    void write() throws IOException {
        FileModes.set(directory, 0755);
        node = new NodeResults(Directories.below(directory.resolve("node"), ""));
        part = PartFolder.of(node.directories(), FOLDER);
        Files.writeString(
                Files.createDirectories(part.outputs().resolve("a/b")).resolve("inner"), "1");
        Files.writeString(part.outputs().resolve("file"), "2");
        try (var holes = new RandomAccessFile(part.outputs().resolve("holes").toFile(), "rw")) {
            holes.write(3);
            holes.setLength(8 << 20);
        }
        giveAway(part.outputs());
        for (String name : CLOSED) {
            FileModes.set(part.outputs().resolve(name), 0);
        }
    }

    private static Path giveAway(Path tree) throws IOException {
        try (Stream<Path> all = Files.walk(tree)) {
            for (Path one : all.filter(_ -> Engine.root()).toList()) {
                Files.setAttribute(one, "unix:uid", NOBODY);
            }
        }
        return tree;
    }

    /// Opens them, from the outside in.
    private static void assertClosed(Path root) throws IOException {
        for (String name : CLOSED.reversed()) {
            assertThat(Files.getPosixFilePermissions(root.resolve(name))).as(name).isEmpty();
            FileModes.set(root.resolve(name), 0700);
        }
        assertThat(root.resolve("a/b/inner")).hasContent("1");
        assertThat(root.resolve("file")).hasContent("2");
        assertThat(root.resolve("holes")).hasSize(8 << 20);
    }

    @Test
    void theyAreSealedCheckedAndCopiedWithTheirModes() throws IOException {
        ResultManifest sealed = node.list(FOLDER, ResultRequest.Listing.SEALED);
        Path copy = giveAway(Files.createDirectory(directory.resolve("copy")));
        var layers =
                new LinkedHashMap<>(
                        Map.of(ResultLayer.newBuilder().setFolder(FOLDER).build(), sealed));

        new TreeCopy(copy, UserFiles.ofOwner(copy), _ -> node, () -> {})
                .write(MergedResult.visible(layers).items(), Map.of());

        assertThat(sealed.getEntriesList()).hasSize(5).allMatch(one -> one.getMode() == 0);
        assertThat(NodeResults.verify(part, part.manifest(1), sealed)).isTrue();
        assertClosed(part.outputs());
        assertClosed(copy);
    }

    @Test
    void readersAtTheSameTimeSeeTheJobsModes() throws Exception {
        ResultManifest alone = node.list(FOLDER, ResultRequest.Listing.HASHED);
        Callable<ResultManifest> reader = () -> node.list(FOLDER, ResultRequest.Listing.HASHED);

        try (ExecutorService threads = Executors.newFixedThreadPool(4)) {
            for (Future<ResultManifest> one : threads.invokeAll(Collections.nCopies(200, reader))) {
                assertThat(one.get()).isEqualTo(alone);
            }
        }

        assertClosed(part.outputs());
    }

    @Test
    void aClosedOutputDirectoryIsSealedToo() throws IOException {
        FileModes.set(part.outputs(), 0);

        assertThat(node.list(FOLDER, ResultRequest.Listing.SEALED).getEntriesCount()).isEqualTo(5);

        assertThat(Files.getPosixFilePermissions(part.outputs())).isEmpty();
    }

    @Test
    void aClosedFolderBesideTheCodeJoinsTheResult() throws IOException {
        var worker = WorkerDirectory.of(node.directories().workers(), new WorkerKey(7, 1, 0));
        Path closed = Files.createDirectories(worker.work().resolve("closed"));
        Files.writeString(closed.resolve("log"), "4");
        giveAway(worker.work());
        FileModes.set(closed, 0);

        var beside = new BesideCode(worker);
        beside.note(part, 0, true);

        beside.collect();

        assertThat(part.beside(0).resolve("closed/log")).hasContent("4");
        assertThat(Files.getPosixFilePermissions(closed)).isEmpty();
    }
}
