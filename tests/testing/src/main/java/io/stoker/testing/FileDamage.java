package io.stoker.testing;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Arrays;
import java.util.Random;
import java.util.stream.Stream;

/// What disks and operators do to a file.
public enum FileDamage {
    FLIP,
    TRUNCATE,
    ZERO_BLOCK,
    DELETE,
    OLDER_COPY;

    private static final int BLOCK_BYTES = 512;

    /// Changes the file in place, as a process that has it open would see.
    ///
    /// @param older the same file at an earlier time; it need not exist
    /// @return whether the file differs now
    public boolean apply(Path file, Path older, Random random) throws IOException {
        if (this == DELETE) {
            return Files.deleteIfExists(file);
        }
        byte[] before = Files.readAllBytes(file);
        byte[] after = before.clone();
        // Zeros at the end of a file are room that was made ahead of time.
        int used = before.length;
        while (used > 0 && before[used - 1] == 0) {
            used--;
        }
        if (this == OLDER_COPY) {
            after = Files.isRegularFile(older) ? Files.readAllBytes(older) : before;
        } else if (used > 0) {
            int at = random.nextInt(used);
            int block = at - at % BLOCK_BYTES;
            switch (this) {
                case FLIP -> after[at] ^= (byte) (1 << random.nextInt(Byte.SIZE));
                case TRUNCATE -> after = Arrays.copyOf(before, at);
                default ->
                        Arrays.fill(
                                after,
                                block,
                                Math.min(after.length, block + BLOCK_BYTES),
                                (byte) 0);
            }
        }
        if (Arrays.equals(before, after)) {
            return false;
        }
        Files.write(file, after);
        return true;
    }

    /// Copies a directory of a stopped process, with its permissions.
    public static Path copy(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                // Java would wait for a writer to a worker's pipe.
                if (Files.readAttributes(file, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS)
                        .isOther()) {
                    continue;
                }
                Files.copy(
                        file,
                        to.resolve(from.relativize(file).toString()),
                        StandardCopyOption.COPY_ATTRIBUTES,
                        LinkOption.NOFOLLOW_LINKS);
            }
        }
        return to;
    }
}
