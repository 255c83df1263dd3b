package io.stoker.server.audit;

import io.stoker.model.edge.RetryLock;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Who did what, when, and what came of it: a line for each request that changed something or was
/// refused. Lines are only ever added, and each holds a hash over itself and the one before, so
/// that one which was changed, removed or moved is found ([AuditFiles#verify]).
///
/// A request writes its line before its reply, so later reads and backups have it. Lines are not
/// synced: a power loss can lose the newest. A failed write is reported in the process's log.
public final class AuditLog implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(AuditLog.class);

    /// Where a file ends and the next one begins.
    private static final long FILE_BYTES = 64L << 20;

    private final AuditFiles files;
    private final long fileBytes;
    private final Refusals refusals = new Refusals();
    private final RetryLock lock = new RetryLock();

    /// Not a channel, which one interrupted request would close for all.
    private RandomAccessFile file;

    private long number;
    private String last;
    private boolean closed;

    private AuditLog(AuditFiles files, long fileBytes) throws IOException {
        this.files = files;
        this.fileBytes = fileBytes;
        AuditFiles.Tail found = files.tail();
        // Going on from the lost end leaves a gap, which a later check finds.
        AuditFiles.Tail tail = files.lostEnd(found).orElse(found);
        if (!tail.equals(found)) {
            LOG.warn("{}; the audit log goes on after that gap", files.describeLoss(found, tail));
        }
        this.number = tail.number();
        this.last = tail.hash();
        this.file = openFile(files.newest());
    }

    /// Goes on with the log of a directory, or begins one.
    public static AuditLog open(Path directory) throws IOException {
        return open(directory, FILE_BYTES);
    }

    static AuditLog open(Path directory, long fileBytes) throws IOException {
        Files.createDirectories(directory);
        AuditFiles files = new AuditFiles(directory);
        files.cutTornLine();
        return new AuditLog(files, fileBytes);
    }

    private static RandomAccessFile openFile(Path path) throws IOException {
        if (!Files.exists(path)) {
            Files.createFile(
                    path,
                    PosixFilePermissions.asFileAttribute(
                            PosixFilePermissions.fromString("rw-------")));
        }
        return new RandomAccessFile(path.toFile(), "rw");
    }

    /// Adds an entry. Waits when the disk cannot follow.
    public void note(AuditEntry entry) {
        lock.lock();
        try {
            write(entry.line(number + 1, last));
        } catch (IOException fullOrBroken) {
            LOG.error("an entry of the audit log was not written: {}", fullOrBroken.toString());
        } finally {
            lock.unlock();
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
        lock.lock();
        try {
            return files.newest(most);
        } finally {
            lock.unlock();
        }
    }

    private void write(String line) throws IOException {
        if (!closed && !file.getFD().valid()) {
            file = openFile(files.newest());
        }
        byte[] bytes = (line + "\n").getBytes(StandardCharsets.UTF_8);
        long before = file.length();
        try {
            file.seek(before);
            file.write(bytes);
        } catch (IOException fullOrBroken) {
            // Half a line would break the chain for ever.
            file.setLength(before);
            throw fullOrBroken;
        }
        number++;
        last = AuditEntry.hashOf(line);
        if (before + bytes.length >= fileBytes) {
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
            file = openFile(files.newest());
        }
    }

    @Override
    public void close() {
        lock.lock();
        try {
            refusals.end().forEach(this::note);
            closed = true;
            try (RandomAccessFile open = file) {
                open.getFD().sync();
                files.noteEnd(new AuditFiles.Tail(number, last));
            } catch (IOException broken) {
                LOG.warn("the audit log did not close: {}", broken.toString());
            }
        } finally {
            lock.unlock();
        }
    }
}
