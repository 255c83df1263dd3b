package io.stoker.protocol.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.stoker.testing.Seeded;
import io.stoker.testing.Seeds;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ArchiveTest {
    @TempDir private Path folder;

    private static byte[] pack(Path root, String path) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        new ArchiveWriter(bytes, FileRights.OWN, (_, _) -> true, _ -> {}).write(root, path);
        return bytes.toByteArray();
    }

    private static void unpack(byte[] archive, Path target) throws IOException {
        new ArchiveReader(new ByteArrayInputStream(archive), FileRights.OWN).unpack(target);
    }

    @Test
    void aFolderArrivesWithItsModesAndLinks() throws IOException {
        Path source =
                Files.createDirectories(folder.resolve("source/a b/empty"))
                        .resolve("../..")
                        .normalize();
        Files.setPosixFilePermissions(
                Files.writeString(source.resolve("a b/run"), "x".repeat(600_000)),
                PosixFilePermissions.fromString("rwx------"));
        Files.createSymbolicLink(source.resolve("link"), Path.of("a b"));
        Path copy = folder.resolve("copy");
        unpack(pack(source, ""), copy);
        unpack(pack(source, ""), copy);
        assertThat(copy.resolve("link/run")).hasSize(600_000).isExecutable();
        assertThat(copy.resolve("link")).isSymbolicLink();
        assertThat(copy.resolve("a b/empty")).isEmptyDirectory();
    }

    @ParameterizedTest
    @ValueSource(strings = {"link", "link/secret", "../secret", "/etc/passwd", "a\0"})
    void nothingIsReadThroughALinkOrAboveTheRoot(String path) throws IOException {
        Files.writeString(folder.resolve("secret"), "hidden");
        Path root = Files.createDirectory(folder.resolve("root"));
        Files.createSymbolicLink(root.resolve("link"), folder);
        assertThatThrownBy(() -> pack(root, path)).hasMessageContaining("expected");
        assertThat(new String(pack(root, ""), StandardCharsets.ISO_8859_1))
                .doesNotContain("hidden");
    }

    @Seeded
    @Test
    void noStreamWritesOutsideItsTarget() throws IOException {
        Path outside = Files.createDirectory(folder.resolve("outside"));
        Path kept = Files.writeString(outside.resolve("x"), "kept");
        List<String> paths =
                List.of(
                        "",
                        "a",
                        "a/x",
                        "a/y",
                        "b",
                        "b/x",
                        "old",
                        "old/x",
                        "old/y",
                        "file",
                        "..",
                        "../outside",
                        "../outside/x",
                        kept.toString(),
                        "a/../../outside/x");
        Random random = new Random(Seeds.of(1));
        int accepted = 0;
        for (int run = 0; run < 1_500; run++) {
            Path target = Files.createDirectory(folder.resolve("t" + run));
            Files.createSymbolicLink(target.resolve("old"), outside);
            Files.createSymbolicLink(target.resolve("file"), kept);
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            DataOutputStream out = new DataOutputStream(bytes);
            for (int entry = 0; entry < 3; entry++) {
                int kind = entry == 0 ? ArchiveWriter.FOLDER : 1 + random.nextInt(3);
                out.write(kind);
                out.writeUTF(entry == 0 ? "" : paths.get(random.nextInt(paths.size())));
                out.writeShort(0777);
                if (kind == ArchiveWriter.FILE) {
                    out.writeLong(0);
                } else if (kind == ArchiveWriter.LINK) {
                    out.writeUTF(outside.toString());
                }
            }
            out.write(ArchiveWriter.END);
            try {
                unpack(bytes.toByteArray(), target);
                accepted++;
            } catch (IOException refused) {
                assertThat(ArchiveReader.describe(refused))
                        .containsAnyOf("expected", "is a folder");
            }
            assertThat(outside.toFile().list()).containsExactly("x");
            assertThat(kept).hasContent("kept");
        }
        if (Seeds.areFixed()) {
            assertThat(accepted).isPositive();
        }
    }

    @Test
    void aBrokenTransferLeavesTheOldFile() throws IOException {
        Files.writeString(folder.resolve("new"), "the new content");
        Path old = Files.writeString(folder.resolve("old"), "old");
        byte[] archive = pack(folder, "new");
        assertThatThrownBy(() -> unpack(Arrays.copyOf(archive, archive.length - 5), old))
                .hasMessageContaining("too early");
        assertThat(old).hasContent("old");
        assertThat(folder.toFile().list()).hasSize(2);
    }
}
