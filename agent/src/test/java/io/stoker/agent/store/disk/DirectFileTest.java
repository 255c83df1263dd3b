package io.stoker.agent.store.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.stoker.testing.Seeded;
import io.stoker.testing.Seeds;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.AsynchronousFileChannel;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DirectFileTest {
    private static final int BLOCK = DirectFile.BLOCK_BYTES;
    @TempDir private Path directory;

    private static FileChannel create(Path file) throws IOException {
        return FileChannel.open(file, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
    }

    private static void assertEachForceLeavesAllBytes(Path file, Disk.NewFile out, long seed)
            throws IOException {
        Random random = new Random(seed);
        byte[] bytes = new byte[3 * BLOCK + (seed % 2 == 0 ? 0 : random.nextInt(BLOCK))];
        random.nextBytes(bytes);
        try (out) {
            for (int at = 0; at < bytes.length; ) {
                int length =
                        Math.min(
                                bytes.length - at,
                                random.nextInt(seed % 3 == 0 ? 3 * BLOCK : BLOCK / 3));
                out.write(ByteBuffer.wrap(bytes, at, length));
                at += length;
                if (at == bytes.length || random.nextInt(6) == 0) {
                    out.force();
                    assertThat(Arrays.mismatch(Files.readAllBytes(file), Arrays.copyOf(bytes, at)))
                            .as("first wrong byte with seed %d", seed)
                            .isEqualTo(-1);
                }
            }
        }
    }

    @Seeded
    @Test
    void aForceLeavesExactlyTheBytesWrittenSoFar() throws IOException {
        for (long seed = Seeds.of(0); seed < Seeds.of(Seeds.count(6)); seed++) {
            Path file = directory.resolve("file-" + seed);
            assertEachForceLeavesAllBytes(file, DirectFile.create(file), seed);
        }
    }

    @Test
    void worksWhereTheFileSystemHasNoDirectIo() throws IOException {
        Path file = directory.resolve("file");
        DirectFile.Opener unsupported =
                () -> {
                    throw new IOException("Invalid argument");
                };
        assertEachForceLeavesAllBytes(file, new DirectFile(create(file), unsupported), 1);
    }

    @Test
    void aBlockWhoseDirectWriteFailsIsWrittenThroughTheCache() throws IOException {
        Path file = directory.resolve("file");
        DirectFile.Opener failing =
                () -> {
                    var closed = AsynchronousFileChannel.open(file, StandardOpenOption.WRITE);
                    closed.close();
                    return closed;
                };
        assertEachForceLeavesAllBytes(file, new DirectFile(create(file), failing), 1);
    }

    @Test
    void aFullDiskIsReported() throws IOException {
        Path full = Path.of("/dev/full");
        try (var out =
                new DirectFile(
                        FileChannel.open(full, StandardOpenOption.WRITE),
                        () -> AsynchronousFileChannel.open(full, StandardOpenOption.WRITE))) {
            assertThatThrownBy(() -> out.write(ByteBuffer.allocate(2 * BLOCK)))
                    .isInstanceOf(IOException.class);
        }
    }

    @Test
    void canBeClosedTwiceWhileABlockIsBeingWritten() throws IOException {
        for (int i = 0; i < 20; i++) {
            Path file = directory.resolve("file-" + i);
            try (var out = DirectFile.create(file)) {
                out.write(ByteBuffer.allocate(BLOCK));
                Disk.NewFile same = out;
                same.close();
            }
            assertThat(Files.size(file)).isIn(0L, (long) BLOCK);
        }
    }

    @Test
    void fullBlocksStayOutOfThePageCache() throws IOException {
        assumeTrue(
                Set.of("ext4", "xfs").contains(Files.getFileStore(directory).type()),
                "needs ext4 or XFS");
        Path file = directory.resolve("file");
        try (var out = new LocalDisk().create(file)) {
            out.write(ByteBuffer.allocate(2 * BLOCK));
            out.force();
        }
        try (FileChannel in = FileChannel.open(file)) {
            assertThat(in.map(FileChannel.MapMode.READ_ONLY, 0, BLOCK).isLoaded()).isFalse();
        }
    }
}
