package io.stoker.raft.storage;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.stoker.model.edge.AtomicFile;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.server.storage.RaftStorageMetadataFile;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps a member's [Progress] up to date, with one write in place for each entry. A failed write
/// stops nothing, because an older record is still true.
public final class ProgressWriter implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(ProgressWriter.class);

    private final Path journal;
    private final Path file;

    @GuardedBy("this")
    private Progress progress;

    @GuardedBy("this")
    private @Nullable RandomAccessFile out;

    @GuardedBy("this")
    private @Nullable RaftStorageMetadataFile votes;

    public ProgressWriter(Path journal, Seat seat) {
        this.journal = journal;
        file = Progress.file(journal);
        Progress found = Progress.read(journal, seat).orElse(Progress.none(seat));
        progress =
                new Progress(
                        seat,
                        found.entry(),
                        found.at(),
                        found.term(),
                        found.vote(),
                        found.members());
    }

    /// Starts to write. Until then the file stays as it was.
    public synchronized void open(RaftStorageMetadataFile source) {
        votes = source;
        if (!Progress.read(journal).equals(Optional.of(progress))) {
            renew();
            return;
        }
        try {
            out = new RandomAccessFile(file.toFile(), "rw");
        } catch (IOException broken) {
            warn(broken);
        }
    }

    public synchronized Progress current() {
        return progress;
    }

    /// An entry was committed. Its sender must not be answered before this returns.
    public synchronized void committed(long entry) {
        if (entry > progress.entry()) {
            write(entry, System.currentTimeMillis(), progress.members());
        }
    }

    public synchronized void membersChanged(LogEntryProto members) {
        if (!progress.members().hasConfigurationEntry()
                || members.getIndex() > progress.members().getIndex()) {
            write(progress.entry(), progress.at(), members);
        }
    }

    /// Writes a new file, in case the open one was deleted, replaced or damaged.
    synchronized void renew() {
        if (votes == null) {
            return;
        }
        try {
            closeFile();
            byte[] bytes = progress.encode();
            AtomicFile.of(file).writeDurably(next -> Files.write(next, bytes));
            out = new RandomAccessFile(file.toFile(), "rw");
        } catch (IOException broken) {
            warn(broken);
        }
    }

    @GuardedBy("this")
    private void write(long entry, long at, LogEntryProto members) {
        if (votes == null) {
            return;
        }
        try {
            RaftStorageMetadata stored = votes.getMetadata();
            String vote = Objects.toString(stored.getVotedFor(), "");
            progress = new Progress(progress.seat(), entry, at, stored.getTerm(), vote, members);
            if (out != null) {
                out.seek(0);
                out.write(progress.encode());
            }
        } catch (IOException broken) {
            warn(broken);
            closeFile();
        }
    }

    private void warn(IOException broken) {
        LOG.warn("Journal file {} was not written: {}", file, broken.toString());
    }

    @GuardedBy("this")
    private void closeFile() {
        try {
            if (out != null) {
                out.close();
            }
        } catch (IOException broken) {
            warn(broken);
        }
        out = null;
    }

    /// Also records a vote after the last entry.
    @Override
    public synchronized void close() {
        write(progress.entry(), progress.at(), progress.members());
        votes = null;
        closeFile();
    }
}
