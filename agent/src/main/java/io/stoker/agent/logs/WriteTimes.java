package io.stoker.agent.logs;

import io.stoker.model.edge.AtomicFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;

/// When a log grew: pairs of a size and the time at which the log had it, both rising. A worker
/// writes into its log itself, so that nothing stands in its way and nothing is lost when the agent
/// dies; the agent only notes down what the file system knows, a few times a second. A line's time
/// is that of the first size which holds it: exact for what was written last before a look, and
/// less than the time between two looks too late for the rest.
final class WriteTimes implements AutoCloseable {

    private static final int ENTRY_BYTES = 16;
    private static final int BLOCK_ENTRIES = 512;

    /// Entries after which every second one is dropped.
    static final int MOST_ENTRIES = 1 << 16;

    private final FileChannel file;
    private final long count;
    private final ByteBuffer block = ByteBuffer.allocate(BLOCK_ENTRIES * ENTRY_BYTES);
    private long blockStart = -1;
    private long place;
    private long sought = Long.MAX_VALUE;

    private WriteTimes(FileChannel file) throws IOException {
        this.file = file;
        this.count = file.size() / ENTRY_BYTES;
    }

    /// One size and its time, epoch milliseconds.
    record Entry(long size, long at) {}

    static WriteTimes open(LogFile log) throws IOException {
        return new WriteTimes(
                FileChannel.open(
                        log.times(),
                        StandardOpenOption.READ,
                        StandardOpenOption.WRITE,
                        StandardOpenOption.CREATE));
    }

    /// Adds an entry.
    ///
    /// @return how many there are now
    static long add(LogFile log, Entry entry) throws IOException {
        try (FileChannel file =
                FileChannel.open(
                        log.times(), StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
            ByteBuffer bytes = ByteBuffer.allocate(ENTRY_BYTES);
            file.write(bytes.putLong(entry.size()).putLong(entry.at()).flip());
            return file.size() / ENTRY_BYTES;
        }
    }

    /// Drops every second entry but the newest.
    static void thin(LogFile log) throws IOException {
        ByteBuffer all = ByteBuffer.wrap(Files.readAllBytes(log.times()));
        ByteBuffer kept = ByteBuffer.allocate(all.capacity());
        int entries = all.capacity() / ENTRY_BYTES;
        for (int i = (entries + 1) % 2; i < entries; i += 2) {
            kept.put(all.slice(i * ENTRY_BYTES, ENTRY_BYTES));
        }
        byte[] bytes = Arrays.copyOf(kept.array(), kept.position());
        AtomicFile.of(log.times()).write(next -> Files.write(next, bytes));
    }

    long count() {
        return count;
    }

    Entry entry(long index) throws IOException {
        if (blockStart < 0 || index < blockStart || index >= blockStart + BLOCK_ENTRIES) {
            blockStart = index;
            block.clear();
            while (block.hasRemaining()
                    && file.read(block, index * ENTRY_BYTES + block.position()) > 0) {
                // Until the block is full or the file read.
            }
        }
        int at = (int) (index - blockStart) * ENTRY_BYTES;
        return new Entry(block.getLong(at), block.getLong(at + 8));
    }

    /// {@return when the byte before this offset had been written, epoch milliseconds; fast for
    /// offsets that rise}
    ///
    /// @param otherwise for what nobody has noted yet
    long at(long offset, long otherwise) throws IOException {
        if (offset < sought) {
            place = first(entry -> entry.size() >= offset);
        }
        sought = offset;
        while (place < count && entry(place).size() < offset) {
            place++;
        }
        return place < count ? entry(place).at() : otherwise;
    }

    /// {@return the last offset that has the same time as this one}
    long sameTimeUntil(long offset) throws IOException {
        at(offset, 0);
        return place < count ? entry(place).size() : Long.MAX_VALUE;
    }

    /// {@return the offset before which everything had been written before this time}
    long offsetAt(long at) throws IOException {
        long first = first(entry -> entry.at() >= at);
        return first == 0 ? 0 : entry(first - 1).size();
    }

    private interface Test {
        boolean holds(Entry entry);
    }

    private long first(Test test) throws IOException {
        long low = 0;
        long high = count;
        while (low < high) {
            long middle = (low + high) >>> 1;
            if (test.holds(entry(middle))) {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        return low;
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
