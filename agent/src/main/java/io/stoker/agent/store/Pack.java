package io.stoker.agent.store;

import io.stoker.agent.store.chunk.ChunkIndex;
import io.stoker.agent.store.chunk.ContentId;
import io.stoker.agent.store.disk.PartFile;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.zip.CRC32C;

/// The format of a pack: chunks, one after the other, and at the end a table of them. All numbers
/// are big-endian.
///
///     8        "STOKPACK"
///     n        stored chunks
///     40 each  table: id, stored length, length
///     16       number of chunks, CRC-32C of the table, "PACKDONE"
final class Pack {
    static final String SUFFIX = ".pack";

    private static final long BEGIN = 0x53544f4b5041434bL;
    private static final long DONE = 0x5041434b444f4e45L;
    private static final int ROW_BYTES = ContentId.BYTES + 2 * Integer.BYTES;
    private static final int END_BYTES = 2 * Integer.BYTES + Long.BYTES;

    private Pack() {}

    /// Hears of each chunk in a pack.
    interface Reader {

        /// A chunk.
        void chunk(ContentId id, long offset, int storedLength, int length);
    }

    /// Reads the table of a pack.
    ///
    /// @throws IOException also when the pack is damaged
    static void read(Path file, Reader reader) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
            long endAt = channel.size() - END_BYTES;
            if (endAt < Long.BYTES) {
                throw damaged(file);
            }
            ByteBuffer end = readFully(channel, endAt, ByteBuffer.allocate(END_BYTES));
            int chunks = end.getInt();
            int sum = end.getInt();
            long tableAt = endAt - (long) chunks * ROW_BYTES;
            if (end.getLong() != DONE
                    || chunks < 0
                    || tableAt < Long.BYTES
                    || endAt - tableAt > Integer.MAX_VALUE) {
                throw damaged(file);
            }
            ByteBuffer table =
                    readFully(channel, tableAt, ByteBuffer.allocate((int) (endAt - tableAt)));
            if (sum(table) != sum) {
                throw damaged(file);
            }
            long offset = Long.BYTES;
            while (table.hasRemaining()) {
                ContentId id = ContentId.read(table);
                int storedLength = table.getInt();
                reader.chunk(id, offset, storedLength, table.getInt());
                offset += storedLength;
            }
        }
    }

    static ByteBuffer readFully(FileChannel channel, long at, ByteBuffer into) throws IOException {
        int start = into.position();
        while (into.hasRemaining()) {
            if (channel.read(into, at + into.position() - start) < 0) {
                throw new IOException("a file became shorter while it was read");
            }
        }
        return into.position(start);
    }

    private static IOException damaged(Path file) {
        return new IOException(file + " is damaged");
    }

    private static int sum(ByteBuffer table) {
        CRC32C sum = new CRC32C();
        sum.update(table.duplicate());
        return (int) sum.getValue();
    }

    /// Writes a pack. For one thread.
    static final class Writer implements AutoCloseable {
        private final PartFile file;
        private final int number;
        private final ByteArrayOutputStream table = new ByteArrayOutputStream();
        private final ByteBuffer row = ByteBuffer.allocate(ROW_BYTES);
        private int chunks;
        private long chunkBytes;

        /// @param number what the [ChunkIndex] calls this pack
        Writer(PartFile file, int number) throws IOException {
            this.file = file;
            this.number = number;
            file.write(ByteBuffer.allocate(Long.BYTES).putLong(BEGIN).flip());
        }

        /// Adds a chunk.
        ///
        /// @return where it lies
        ChunkIndex.Place add(ContentId id, ByteBuffer stored, int length) throws IOException {
            var place = new ChunkIndex.Place(number, file.bytes(), stored.remaining(), length);
            file.write(stored);
            row.clear();
            id.write(row);
            row.putInt(place.storedLength()).putInt(length);
            table.writeBytes(row.array());
            chunks++;
            chunkBytes += place.storedLength();
            return place;
        }

        /// {@return how long the chunks in it are as they are stored}
        long chunkBytes() {
            return chunkBytes;
        }

        /// Ends the pack, and returns when it will outlast a loss of power.
        ///
        /// @return its length in bytes
        long publish() throws IOException {
            ByteBuffer rows = ByteBuffer.wrap(table.toByteArray());
            int sum = sum(rows);
            file.write(rows);
            file.write(
                    ByteBuffer.allocate(END_BYTES).putInt(chunks).putInt(sum).putLong(DONE).flip());
            file.publish();
            return file.bytes();
        }

        @Override
        public void close() throws IOException {
            file.close();
        }
    }
}
