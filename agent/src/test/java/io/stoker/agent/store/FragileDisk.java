package io.stoker.agent.store;

import io.stoker.agent.store.disk.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// A disk of a machine that loses its power after some number of bytes, or of operations that are
/// no writing. From then on nothing works, until [#restart] has made it what such a disk may look
/// like afterwards: only what was forced is sure to be there.
final class FragileDisk implements Disk {

    /// What becomes of what was not forced.
    enum Loss {
        /// It is all gone: bytes, new names, deletions.
        EVERYTHING,
        /// Names are as they were last, but files lack the bytes that were not forced.
        BYTES,
        /// The first new name or deletion is gone, though later ones are not.
        FIRST,
        /// It was all on the disk already.
        NOTHING
    }

    /// An operation on names that can still be undone.
    private record Step(Path directory, Undo undo) {}

    private interface Undo {
        void run() throws IOException;
    }

    private final Path trash;
    private final Map<Path, Long> forcedLengths = new LinkedHashMap<>();
    private final List<Step> steps = new ArrayList<>();
    private long bytesLeft;
    private long operationsLeft;
    private boolean off;
    private int deleted;

    /// @param trash where deleted files wait until their deletion is sure
    FragileDisk(Path trash, long bytesLeft, long operationsLeft) throws IOException {
        this.trash = Files.createDirectories(trash);
        this.bytesLeft = bytesLeft;
        this.operationsLeft = operationsLeft;
    }

    boolean isOff() {
        return off;
    }

    private void spend() throws IOException {
        if (off || operationsLeft == 0) {
            off = true;
            throw new IOException("no power");
        }
        operationsLeft--;
    }

    @Override
    public NewFile create(Path file) throws IOException {
        spend();
        FileChannel channel =
                FileChannel.open(file, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
        forcedLengths.put(file, 0L);
        steps.add(new Step(file.getParent(), () -> Files.deleteIfExists(file)));
        return new NewFile() {
            @Override
            public void write(ByteBuffer bytes) throws IOException {
                boolean all = !off && bytes.remaining() <= bytesLeft;
                int some = off ? 0 : (int) Math.min(bytesLeft, bytes.remaining());
                channel.write(bytes.slice(bytes.position(), some));
                bytesLeft -= some;
                if (!all) {
                    off = true;
                    throw new IOException("no power");
                }
                bytes.position(bytes.limit());
            }

            @Override
            public void force() throws IOException {
                spend();
                forcedLengths.put(file, channel.size());
            }

            @Override
            public void close() throws IOException {
                channel.close();
            }
        };
    }

    @Override
    public void rename(Path from, Path to) throws IOException {
        spend();
        Optional<Path> replaced = Files.exists(to) ? Optional.of(throwAway(to)) : Optional.empty();
        Files.move(from, to);
        forcedLengths.put(to, Optional.ofNullable(forcedLengths.remove(from)).orElseThrow());
        steps.add(
                new Step(
                        to.getParent(),
                        () -> {
                            if (Files.exists(to)) {
                                Files.move(to, from);
                            }
                            if (replaced.isPresent()) {
                                Files.move(replaced.get(), to);
                            }
                        }));
    }

    @Override
    public void delete(Path file) throws IOException {
        spend();
        if (Files.exists(file)) {
            Path thrown = throwAway(file);
            steps.add(new Step(file.getParent(), () -> Files.move(thrown, file)));
        }
    }

    private Path throwAway(Path file) throws IOException {
        return Files.move(
                file, trash.resolve("deleted-" + deleted++), StandardCopyOption.REPLACE_EXISTING);
    }

    @Override
    public void deleteDirectory(Path directory) throws IOException {
        spend();
        Files.deleteIfExists(directory);
        steps.add(new Step(directory.getParent(), () -> Files.createDirectories(directory)));
    }

    @Override
    public void forceDirectory(Path directory) throws IOException {
        spend();
        steps.removeIf(step -> step.directory().equals(directory));
    }

    /// The power is back.
    void restart(Loss loss) throws IOException {
        if (loss == Loss.NOTHING) {
            return;
        }
        for (Map.Entry<Path, Long> file : forcedLengths.entrySet()) {
            if (Files.exists(file.getKey())) {
                try (FileChannel channel =
                        FileChannel.open(file.getKey(), StandardOpenOption.WRITE)) {
                    channel.truncate(file.getValue());
                }
            }
        }
        if (loss == Loss.FIRST && !steps.isEmpty()) {
            steps.getFirst().undo().run();
        }
        if (loss == Loss.EVERYTHING) {
            for (Step step : steps.reversed()) {
                step.undo().run();
            }
        }
    }
}
