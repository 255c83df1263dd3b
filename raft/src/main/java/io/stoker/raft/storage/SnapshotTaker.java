package io.stoker.raft.storage;

import io.stoker.model.image.StateImage;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.ratis.server.protocol.TermIndex;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Writes snapshots beside the thread that applies entries, one at a time, and then lets go of the
/// log before the snapshot before it: from there on the journal can be replayed.
public final class SnapshotTaker implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(SnapshotTaker.class);

    private final SnapshotFiles files;
    private final LongConsumer purge;
    private final Semaphore idle = new Semaphore(1);
    private final ExecutorService writer =
            Executors.newSingleThreadExecutor(
                    Thread.ofPlatform().daemon().name("journal-snapshot").factory());

    /// @param purge lets go of the log up to an entry
    public SnapshotTaker(SnapshotFiles files, LongConsumer purge) {
        this.files = files;
        this.purge = purge;
    }

    /// A place in the log.
    ///
    /// @param commands how many there are up to it
    /// @param image the state there; empty when there is none yet
    /// @param wanted decides, once the state is there, whether it is written
    public record Moment(
            TermIndex at,
            long commands,
            Optional<CompletableFuture<StateImage>> image,
            Predicate<StateImage> wanted) {}

    /// Takes a snapshot of the moment at which it is called.
    ///
    /// @return completes when that is done; at once when one is being written already, or there is
    ///   nothing to write
    public CompletableFuture<Void> take(Supplier<Moment> now) {
        if (!idle.tryAcquire()) {
            return CompletableFuture.completedFuture(null);
        }
        return begin(now)
                .exceptionally(thrown -> {
                    LOG.warn(
                            "Journal snapshot was not taken; the log keeps growing until one is",
                            thrown);
                    return null;
                });
    }

    /// Waits until none is being written, and then takes one.
    ///
    /// @return fails if the snapshot was not written
    public CompletableFuture<Void> takeNext(Supplier<Moment> now) {
        idle.acquireUninterruptibly();
        return begin(now);
    }

    private CompletableFuture<Void> begin(Supplier<Moment> now) {
        Moment moment = now.get();
        if (moment.image().isEmpty()) {
            idle.release();
            return CompletableFuture.completedFuture(null);
        }
        return moment.image()
                .get()
                .thenAcceptAsync(image -> write(moment, image), writer)
                .whenComplete((done, thrown) -> idle.release());
    }

    private void write(Moment moment, StateImage image) {
        if (image.appliedIndex() != moment.commands()) {
            throw new IllegalStateException(
                    "snapshot: expected the state after command %d, found %d"
                            .formatted(moment.commands(), image.appliedIndex()));
        }
        if (!moment.wanted().test(image)) {
            LOG.info(
                    "Journal snapshot at command {} is left out: the history lacks its commands",
                    moment.commands());
            return;
        }
        try {
            long replayedFrom = files.write(moment.at(), image);
            if (replayedFrom < moment.at().getIndex()) {
                purge.accept(replayedFrom);
            }
            LOG.info(
                    "Journal snapshot taken at command {} (entry {})",
                    moment.commands(),
                    moment.at().getIndex());
        } catch (IOException broken) {
            throw new IllegalStateException(
                    "snapshot at command " + moment.commands() + " was not written", broken);
        }
    }

    /// Waits until the one that is being written is on the disk.
    public void awaitWritten() {
        CompletableFuture.runAsync(() -> {}, writer).join();
    }

    /// Keeps the files that are there now, before the next snapshot deletes any.
    public void keep(JournalBeforeUpgrade files) {
        writer.execute(files::keep);
    }

    /// Closes, and waits for the one that is being written.
    public void awaitClosed() {
        writer.close();
    }

    @Override
    public void close() {
        writer.shutdown();
    }
}
