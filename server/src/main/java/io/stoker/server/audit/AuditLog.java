package io.stoker.server.audit;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Who did what, when, and what came of it: a line for each request that changed something or was
/// refused. Lines are only ever added, and each holds a hash over itself and the one before, so
/// that one which was changed, removed or moved is found ([AuditFiles#verify]).
///
/// A thread of its own writes. What is noted faster than it can be written waits. Lost is what was
/// noted in the second before a crash, and what a full or broken disk does not take; the process's
/// log says how much.
public final class AuditLog implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(AuditLog.class);
    private static final int MOST_WAITING = 10_000;
    private static final long LOOK_MILLIS = 200;

    /// Where a file ends and the next one begins.
    private static final long FILE_BYTES = 64L << 20;

    private final AuditFiles files;
    private final ArrayBlockingQueue<AuditEntry> waiting = new ArrayBlockingQueue<>(MOST_WAITING);
    private final Refusals refusals = new Refusals();
    private final Thread writer;
    private volatile boolean closed;

    // Owned by the writer's thread.
    private FileChannel file;
    private long number;
    private String last;

    private AuditLog(AuditFiles files) throws IOException {
        this.files = files;
        AuditFiles.Tail tail = files.tail();
        this.number = tail.number();
        this.last = tail.hash();
        this.file = append(files.newest());
        this.writer = Thread.ofPlatform().daemon().name("stoker-audit").unstarted(this::run);
    }

    /// Goes on with the log of a directory, or begins one.
    public static AuditLog open(Path directory) throws IOException {
        Files.createDirectories(directory);
        AuditFiles files = new AuditFiles(directory);
        files.cutTornLine();
        AuditLog log = new AuditLog(files);
        log.writer.start();
        return log;
    }

    private static FileChannel append(Path path) throws IOException {
        return FileChannel.open(
                path,
                Set.of(StandardOpenOption.CREATE, StandardOpenOption.APPEND),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
    }

    /// Adds an entry. Waits when the disk cannot follow.
    public void note(AuditEntry entry) {
        try {
            waiting.put(entry);
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
        }
    }

    /// Adds the entry of a request that came to nothing, or only counts it where its user has had
    /// many ([Refusals]).
    public void noteRefusal(AuditEntry entry) {
        refusals.take(entry).forEach(this::note);
    }

    /// Adds the counts of refusals that are due.
    ///
    /// @param now epoch ms
    public void noteCounts(long now) {
        refusals.due(now).forEach(this::note);
    }

    /// {@return the newest lines, oldest first}
    public List<String> newest(int most) throws IOException {
        return files.newest(most);
    }

    private void run() {
        List<AuditEntry> batch = new ArrayList<>();
        while (!closed || !waiting.isEmpty()) {
            try {
                AuditEntry first = waiting.poll(LOOK_MILLIS, TimeUnit.MILLISECONDS);
                if (first != null) {
                    batch.add(first);
                    waiting.drainTo(batch);
                    write(batch);
                }
            } catch (IOException fullOrBroken) {
                LOG.error(
                        "{} entries of the audit log were not written: {}",
                        batch.size(),
                        fullOrBroken.toString());
            } catch (InterruptedException stopping) {
                closed = true;
            }
            batch.clear();
        }
    }

    private void write(List<AuditEntry> batch) throws IOException {
        if (!file.isOpen()) {
            file = append(files.newest());
        }
        StringBuilder text = new StringBuilder();
        long next = number;
        String hash = last;
        for (AuditEntry entry : batch) {
            String line = entry.line(++next, hash);
            hash = AuditEntry.hashOf(line);
            text.append(line).append('\n');
        }
        ByteBuffer bytes = ByteBuffer.wrap(text.toString().getBytes(StandardCharsets.UTF_8));
        long before = file.size();
        try {
            while (bytes.hasRemaining()) {
                file.write(bytes);
            }
        } catch (IOException fullOrBroken) {
            // Half a line would break the chain for ever.
            file.truncate(before);
            throw fullOrBroken;
        }
        number = next;
        last = hash;
        if (file.size() >= FILE_BYTES) {
            beginNextFile();
        }
    }

    /// Where that fails, the log goes on in the file that is full: what was written is safe.
    private void beginNextFile() throws IOException {
        file.close();
        try {
            files.shelve(number);
        } catch (IOException later) {
            LOG.warn("the audit log did not begin a new file: {}", later.toString());
        } finally {
            file = append(files.newest());
        }
    }

    @Override
    public void close() {
        refusals.end().forEach(this::note);
        closed = true;
        try {
            writer.join(5_000);
            file.force(false);
            file.close();
        } catch (InterruptedException hurried) {
            Thread.currentThread().interrupt();
        } catch (IOException broken) {
            LOG.warn("the audit log did not close: {}", broken.toString());
        }
    }
}
