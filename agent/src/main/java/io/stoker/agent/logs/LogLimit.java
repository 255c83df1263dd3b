package io.stoker.agent.logs;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Locale;

/// Keeps a log within its size: what stands between its beginning, where programs say how they were
/// set up, and its newest half is dropped, with a line that says so. The worker goes on writing
/// meanwhile, and loses nothing else.
///
/// @param mostBytes what a log may take on the disk
/// @param puncher gives parts of files back
record LogLimit(long mostBytes, Puncher puncher) {

    private static final int LONGEST_LINE = 16 << 10;
    private static final int PIECE_BYTES = 1 << 20;

    /// Gives the disk space between two offsets of a file back.
    @FunctionalInterface
    interface Puncher {
        /// {@return whether that could be done}
        boolean punch(Path file, long from, long to);
    }

    /// {@return whether a log takes more than it may}
    boolean exceeded(long size, Gap gap) {
        return size - gap.length() > mostBytes;
    }

    /// Drops what is too much.
    ///
    /// @param size of the log, dropped parts included
    /// @return the gap now; none where the disk cannot have one
    Gap cut(LogFile log, long size, Gap gap) throws IOException {
        try (FileChannel file =
                FileChannel.open(log.text(), StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            long from = gap.length() > 0 ? gap.from() : lineEnd(file, mostBytes / 8);
            long to = lineEnd(file, size - mostBytes / 2);
            boolean atLineStart = from == 0 || byteAt(file, from - 1) == '\n';
            byte[] note = note(to - from, atLineStart);
            Gap wider = new Gap(from, to - note.length);
            write(file, ByteBuffer.wrap(note), wider.to());
            wider.keep(log);
            if (puncher.punch(log.text(), wider.from(), wider.to())) {
                return wider;
            }
            // Programs append, so they go on at the new end.
            closeGap(file, wider, size + mostBytes / 4);
            Gap.NONE.keep(log);
            return Gap.NONE;
        }
    }

    /// Moves what follows the gap to its beginning, with what the worker appends meanwhile.
    ///
    /// @param limit the offset at which it stops following a worker that writes faster
    private void closeGap(FileChannel file, Gap gap, long limit) throws IOException {
        ByteBuffer piece = ByteBuffer.allocate(PIECE_BYTES);
        long at = gap.to();
        long end = gap.from();
        while (at < limit && file.read(piece.clear(), at) > 0) {
            at += piece.position();
            end = write(file, piece.flip(), end);
        }
        long restBytes = file.size() - at;
        if (restBytes > 0) {
            end = write(file, ByteBuffer.wrap(note(restBytes, byteAt(file, end - 1) == '\n')), end);
        }
        file.truncate(end);
    }

    /// {@return the offset behind the bytes}
    private static long write(FileChannel file, ByteBuffer bytes, long offset) throws IOException {
        while (bytes.hasRemaining()) {
            file.write(bytes, offset + bytes.position());
        }
        return offset + bytes.position();
    }

    private byte[] note(long dropped, boolean atLineStart) {
        String line =
                "stoker: %s of output were dropped here: a worker's log keeps %s on this node\n"
                        .formatted(mib(dropped), mib(mostBytes));
        return ((atLineStart ? "" : "\n") + line).getBytes(StandardCharsets.UTF_8);
    }

    static String mib(long bytes) {
        return String.format(Locale.ROOT, "%.1f MiB", bytes / (double) (1 << 20));
    }

    private static int byteAt(FileChannel file, long offset) throws IOException {
        ByteBuffer one = ByteBuffer.allocate(1);
        return file.read(one, offset) == 1 ? one.get(0) : -1;
    }

    /// {@return where the next line begins; the offset itself when none does soon}
    private static long lineEnd(FileChannel file, long offset) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(LONGEST_LINE);
        int read = file.read(bytes, offset);
        for (int i = 0; i < read; i++) {
            if (bytes.get(i) == '\n') {
                return offset + i + 1;
            }
        }
        return offset;
    }
}
