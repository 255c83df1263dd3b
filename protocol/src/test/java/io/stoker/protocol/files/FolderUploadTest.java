package io.stoker.protocol.files;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.model.edge.FileModes;
import io.stoker.model.edge.FileTree;
import io.stoker.model.edge.Frames;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class FolderUploadTest {
    @TempDir private Path home;
    private Path folder;
    private Path cache;
    private UploadStore store;
    private String user = "ada";
    private FileRights.Call<?> beforeTransfer = () -> "";
    private final Set<String> ignored = new HashSet<>();
    private final List<String> skipped = new ArrayList<>();

    @BeforeEach
    void create() throws IOException {
        folder = Files.createDirectory(home.resolve("code"));
        cache = home.resolve("cache");
        store =
                new UploadStore(
                        home.resolve("uploads"), UploadStore.Limits.DEFAULT, Optional::empty);
        grow(FolderUpload.MIN_CACHED_BYTES);
    }

    private void grow(long bytes) throws IOException {
        try (var file = new RandomAccessFile(folder.resolve("weights").toFile(), "rw")) {
            file.setLength(bytes);
        }
    }

    private Frames connect() {
        try {
            beforeTransfer.run();
            return UploadStoreTest.connect(store, user);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    private boolean includes(String path, boolean isFolder) {
        return !ignored.contains(path);
    }

    private FolderUpload.Result upload() throws IOException {
        return new FolderUpload(this::connect, cache, skipped::add).send(folder, this::includes);
    }

    private String freshId() throws IOException {
        try (Frames frames = connect()) {
            var chunks = new ChunkOutput(new ChunkSender(frames));
            new ArchiveWriter(chunks, FileRights.OWN, this::includes, _ -> {}).write(folder, "");
            return chunks.finish();
        }
    }

    @Test
    void theIdIsAlwaysThatOfAFreshRead() throws IOException {
        var random = new Random(1);
        for (int step = 0; step < 50; step++) {
            edit(random, step < 5 ? 0 : random.nextInt(9));
            FolderUpload.Result edited = upload();
            assertThat(edited.id()).as("step %d", step).isEqualTo(freshId());
            FolderUpload.Result again = upload();
            assertThat(List.of(again.id(), again.bytes(), again.read()))
                    .as("step %d", step)
                    .containsExactly(edited.id(), edited.bytes(), false);
        }
    }

    /// All files have one size and one modification time.
    private void edit(Random random, int kind) throws IOException {
        Path inner = Files.createDirectories(folder.resolve("d" + random.nextInt(2)));
        Path file = inner.resolve("f" + random.nextInt(2));
        if (kind <= 2 || Files.notExists(file)) {
            Files.writeString(file, "%09d".formatted(random.nextInt(1_000_000)));
            Files.setLastModifiedTime(file, FileTime.fromMillis(0));
            return;
        }
        switch (kind) {
            case 3 -> Files.delete(file);
            case 4 -> Files.move(file, folder.resolve("moved"), StandardCopyOption.ATOMIC_MOVE);
            case 5 -> FileModes.set(random.nextBoolean() ? file : inner, 0700 + random.nextInt(64));
            case 6 -> {
                Files.deleteIfExists(inner.resolve("link"));
                Files.createSymbolicLink(inner.resolve("link"), Path.of("f" + random.nextInt(9)));
            }
            case 7 -> Files.createDirectories(inner.resolve("empty" + random.nextInt(9)));
            default -> {
                ignored.clear();
                ignored.add(folder.relativize(random.nextBoolean() ? file : inner).toString());
            }
        }
    }

    @Test
    void anIgnoredFileCausesNoReadingAndNotesAreRepeated() throws Exception {
        new ProcessBuilder("mkfifo", folder + "/pipe").start().waitFor();
        upload();
        ignored.add("log");
        Files.writeString(folder.resolve("log"), "new");
        assertThat(upload().read()).isFalse();
        assertThat(skipped).containsExactly("pipe", "pipe");
    }

    @Test
    void aFolderThatWasAwayDuringTheReadingIsNotRemembered() throws IOException {
        Path inner = Files.createDirectory(folder.resolve("inner"));
        Files.writeString(inner.resolve("train.py"), "pass");
        Files.createDirectory(folder.resolve("last"));
        beforeTransfer = () -> Files.move(inner, home.resolve("away"));
        new ProcessBuilder("mkfifo", folder + "/last/pipe").start().onExit().join();
        new FolderUpload(
                        this::connect,
                        cache,
                        _ -> home.resolve("away").toFile().renameTo(inner.toFile()))
                .send(folder, this::includes);
        beforeTransfer = () -> "";
        assertThat(upload().id()).isEqualTo(freshId());
    }

    @Test
    void theReceiverRenewsWhatItHasAndGetsWhatItLacks() throws IOException {
        grow(40 << 20);
        var key = new UploadStore.Key(user, upload().id());
        Files.setLastModifiedTime(store.list(key), FileTime.fromMillis(0));
        assertThat(upload().read()).isFalse();
        assertThat(Files.getLastModifiedTime(store.list(key)).toMillis()).isPositive();

        Files.delete(store.filesOf(key).getFirst());
        assertThat(upload().read()).isTrue();
        assertThat(store.filesOf(key)).isNotEmpty();

        user = "bob";
        assertThat(upload().read()).isTrue();
        assertThat(store.filesOf(new UploadStore.Key(user, key.id()))).isNotEmpty();
    }

    @Test
    void aDamagedOrUnwritableCacheCostsOnlyTheReading() throws IOException {
        String id = upload().id();
        Path file = FileTree.files(cache).getFirst();
        byte[] whole = Files.readAllBytes(file);
        for (int length : List.of(0, 41, whole.length - 32, whole.length + 32, 2 << 20)) {
            Files.write(file, Arrays.copyOf(whole, length));
            assertThat(upload()).extracting("id", "read").containsExactly(id, true);
        }
        cache = file.resolve("below-a-file");
        assertThat(upload()).extracting("id", "read").containsExactly(id, true);
    }

    @Test
    void theOldestEntriesMakeRoom() throws IOException {
        Files.createDirectory(cache);
        for (int i = 0; i < UploadCache.MAX_FOLDERS; i++) {
            Path old = Files.createFile(cache.resolve("old" + i));
            Files.setLastModifiedTime(old, FileTime.fromMillis(1_000L * i));
        }
        upload();
        assertThat(FileTree.files(cache))
                .hasSize(UploadCache.MAX_FOLDERS)
                .doesNotContain(cache.resolve("old0"));
        assertThat(upload().read()).isFalse();
    }

    @Test
    void nothingIsRememberedOfASmallFolder() throws IOException {
        grow(1);
        upload();
        assertThat(cache).doesNotExist();
    }
}
