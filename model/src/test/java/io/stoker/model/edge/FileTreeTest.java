package io.stoker.model.edge;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FileTreeTest {
    @TempDir private Path root;

    @BeforeEach
    void write() throws IOException {
        for (String folder : List.of("a", "b")) {
            Files.createDirectory(root.resolve(folder));
            Files.writeString(root.resolve(folder + "/1"), "x");
            Files.writeString(root.resolve(folder + "/2"), "xx");
        }
    }

    @Test
    void leavesOutWhatVanishesAfterItWasListed() throws IOException {
        List<Path> seen = new ArrayList<>();

        FileTree.forEachFile(
                root,
                (file, _) -> {
                    seen.add(file);
                    FileTree.delete(root.resolve("a"));
                    FileTree.delete(root.resolve("b"));
                    Files.readString(file);
                });

        assertThat(seen).hasSize(1);
        assertThat(root).isEmptyDirectory();
    }

    @Test
    void reportsOtherFailures() {
        assertThatThrownBy(() -> FileTree.forEachFile(root, (file, _) -> Files.createFile(file)))
                .isInstanceOf(IOException.class);
    }

    @Test
    void takesLinksToFilesButEntersNoLinkedFolder() throws IOException {
        Path file = Files.createSymbolicLink(root.resolve("a/3"), root.resolve("b/1"));
        Files.createSymbolicLink(root.resolve("a/4"), root.resolve("b"));

        assertThat(FileTree.files(root.resolve("a")))
                .containsExactly(root.resolve("a/1"), root.resolve("a/2"), file);
        FileTree.delete(root.resolve("a"));
        assertThat(FileTree.bytes(root)).isEqualTo(3);
    }
}
