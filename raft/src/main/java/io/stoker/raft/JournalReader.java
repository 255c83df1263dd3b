package io.stoker.raft;

import io.stoker.model.Command;
import io.stoker.model.StateImage;
import io.stoker.raft.api.JournalException;
import io.stoker.raft.storage.DirectoryLock;
import io.stoker.raft.storage.LogCheck;
import io.stoker.raft.storage.SegmentFile;
import io.stoker.raft.storage.SnapshotFiles;
import io.stoker.raft.storage.StateNote;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;

/// A journal as it lies on disk: that of a stopped controller, or a copy. Nothing is written into
/// it; while it is open, no controller starts on it.
public final class JournalReader implements AutoCloseable {

    private final Path directory;
    private final Path group;
    private final Optional<DirectoryLock> lock;

    private JournalReader(Path directory, Path group, Optional<DirectoryLock> lock) {
        this.directory = directory;
        this.group = group;
        this.lock = lock;
    }

    /// Is told what a journal holds, in the order in which it came about.
    public interface Visitor {

        /// The log begins here only: this is the state before its next command.
        void begins(StateImage image);

        /// One entry of the log.
        ///
        /// @param firstIndex index of its first command; the others follow without gaps
        void entry(long firstIndex, List<Command> commands);

        /// A snapshot holds the state after the commands so far.
        void snapshot(StateImage image);

        /// A controller stopped with this state after the commands so far.
        void stopped(String stateHash);
    }

    /// Opens a journal.
    ///
    /// @param data a data directory of `stoker up`, or the `journal` in it
    /// @throws JournalException when there is none, or a controller is at work in it; the message
    ///   says what to do
    public static JournalReader open(Path data) throws JournalException {
        if (!Files.isDirectory(data)) {
            throw new JournalException(
                    "data directory %s: there is no such directory".formatted(data));
        }
        Path below = data.resolve("journal");
        Path directory = Files.isDirectory(below) ? below : data;
        Path group = RatisSettings.groupDirectory(directory);
        if (!Files.isDirectory(group)) {
            throw new JournalException(
                    "data directory %s: expected a journal, found none; name what `stoker up` was given as --data-dir"
                            .formatted(data));
        }
        return new JournalReader(directory, group, DirectoryLock.forReading(directory));
    }

    /// {@return a reader for the controller that holds this journal's lock itself}
    static JournalReader ofOwn(Path directory) throws JournalException {
        return new JournalReader(
                directory, RatisSettings.groupDirectory(directory), Optional.empty());
    }

    /// Reads all of it: the log from its first command on, or, where old files are gone, from the
    /// oldest snapshot on.
    ///
    /// @throws JournalException when something is damaged or was written by a newer version
    public void read(Visitor visitor) throws JournalException {
        List<LogCheck.Segment> log = new LogCheck(group).look();
        try {
            List<SnapshotFiles.Saved> saved = SnapshotFiles.saved(group.resolve("sm"));
            new Reading(visitor, saved, StateNote.read(directory)).read(log);
        } catch (IOException unreadable) {
            throw new JournalException(
                    "journal in %s cannot be read: %s".formatted(directory, unreadable),
                    unreadable);
        }
    }

    @Override
    public void close() throws JournalException {
        if (lock.isPresent()) {
            try {
                lock.get().close();
            } catch (IOException broken) {
                throw new JournalException("journal in " + directory + " cannot be closed", broken);
            }
        }
    }

    /// One way through the journal.
    private static final class Reading {

        private final Visitor visitor;
        private final List<SnapshotFiles.Saved> saved;
        private final Optional<StateNote> note;
        private int nextSaved;
        private long lastEntry = -1;
        private long lastCommand;

        Reading(Visitor visitor, List<SnapshotFiles.Saved> saved, Optional<StateNote> note) {
            this.visitor = visitor;
            this.saved = saved;
            this.note = note;
        }

        void read(List<LogCheck.Segment> log) throws IOException, JournalException {
            long from = log.isEmpty() ? Long.MAX_VALUE : log.getFirst().start();
            if (from > 0 && !saved.isEmpty()) {
                while (nextSaved < saved.size() - 1 && saved.get(nextSaved).index() < from - 1) {
                    nextSaved++;
                }
                begin();
            }
            for (LogCheck.Segment segment : log) {
                long index = segment.start();
                long end = segment.end().orElse(Long.MAX_VALUE);
                SegmentFile file = SegmentFile.read(segment.file(), index);
                for (ByteBuffer entry : file.entries()) {
                    if (index > lastEntry && index <= end) {
                        entry(index, LogEntryProto.parseFrom(entry));
                    }
                    index++;
                }
            }
            // A snapshot may reach further than a log that lost its end.
            while (nextSaved < saved.size()) {
                begin();
            }
        }

        private void begin() throws JournalException {
            SnapshotFiles.Saved snapshot = saved.get(nextSaved++);
            StateImage image = SnapshotFiles.read(snapshot.file());
            lastEntry = snapshot.index();
            lastCommand = image.appliedIndex();
            visitor.begins(image);
        }

        private void entry(long index, LogEntryProto entry) throws JournalException {
            lastEntry = index;
            if (entry.hasStateMachineLogEntry()) {
                List<Command> batch = JournalMachine.commandsOf(entry);
                visitor.entry(lastCommand + 1, batch);
                lastCommand += batch.size();
                if (note.isPresent() && note.get().command() == lastCommand) {
                    visitor.stopped(note.get().stateHash());
                }
            }
            if (nextSaved < saved.size() && saved.get(nextSaved).index() == index) {
                visitor.snapshot(SnapshotFiles.read(saved.get(nextSaved++).file()));
            }
        }
    }
}
