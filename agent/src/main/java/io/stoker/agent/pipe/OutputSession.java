package io.stoker.agent.pipe;

import io.stoker.agent.workdir.WorkerDirectory;
import io.stoker.model.edge.Frames;
import io.stoker.model.edge.Frames.Type;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// Sends a worker's output to one client.
///
/// The client's `START` frames have three words: how many bytes it has of `DATA`, of `ERRORS` and
/// of `NOTES`. The first says where to begin, and later ones confirm what has arrived. The agent
/// begins with `READY`, and ends with `EXIT` when the worker has ended and all is sent. While there
/// is nothing to send, empty `NOTES` show that the node and the way to it still work.
record OutputSession(OutputPipes pipes, WorkerDirectory directory, Frames frames) {

    private static final int MAX_NOTE_BYTES = 64 << 10;
    private static final long HEARTBEAT_NANOS = TimeUnit.SECONDS.toNanos(3);

    void run() throws IOException {
        long[] offsets = confirm();
        frames.write(Type.READY);
        var closed = new CompletableFuture<Void>();
        frames.onClose(() -> closed.complete(null));
        Thread confirmations = Thread.startVirtualThread(this::readConfirmations);
        pipes.countClients(1);
        try {
            try {
                send(offsets, closed);
            } catch (IOException lost) {
                frames.write(Type.FAILED, String.valueOf(lost.getMessage()));
            }
            confirmations.join();
        } catch (InterruptedException stopping) {
            throw new InterruptedIOException("the agent stops");
        } finally {
            pipes.countClients(-1);
        }
    }

    private void send(long[] offsets, CompletableFuture<Void> closed)
            throws IOException, InterruptedException {
        long heartbeatNanos = System.nanoTime();
        while (!closed.isDone()) {
            if (System.nanoTime() - heartbeatNanos >= HEARTBEAT_NANOS) {
                heartbeatNanos = System.nanoTime();
                frames.write(Type.NOTES);
            }
            OutputPipes.News news = pipes.read(offsets[0], offsets[1]);
            // Notes from before the start come first, and those about the end come last.
            byte[] notes = notes(offsets[2]);
            boolean quiet = news.output().length + news.errors().length == 0;
            if (quiet || offsets[0] + offsets[1] == 0) {
                offsets[2] += send(Type.NOTES, notes);
            }
            offsets[0] += send(Type.DATA, news.output());
            offsets[1] += send(Type.ERRORS, news.errors());
            if (news.last() && notes.length == 0) {
                if (!pipes.isWhole()) {
                    throw new IOException("its node has lost the end of its output");
                }
                frames.write(Type.EXIT, "0");
                return;
            }
        }
    }

    private byte[] notes(long offset) throws IOException {
        if (Files.size(directory.notes()) <= offset) {
            return new byte[0];
        }
        try (InputStream notes = Files.newInputStream(directory.notes())) {
            notes.skipNBytes(offset);
            return notes.readNBytes(MAX_NOTE_BYTES);
        }
    }

    private int send(Type type, byte[] bytes) throws IOException {
        if (bytes.length > 0) {
            frames.write(type, bytes, bytes.length);
        }
        return bytes.length;
    }

    private void readConfirmations() {
        try (frames) {
            while (true) {
                confirm();
            }
        } catch (IOException closed) {
            // The client closes the tunnel once it has the last frame.
        }
    }

    private long[] confirm() throws IOException {
        List<String> words = frames.read().words();
        if (words.size() != 3 || !words.stream().allMatch(word -> word.matches("\\d{1,18}"))) {
            throw new IOException("START: expected three numbers of bytes");
        }
        long[] offsets = words.stream().mapToLong(Long::parseLong).toArray();
        pipes.confirm(offsets[0], offsets[1]);
        return offsets;
    }
}
