package io.stoker.raft.storage;

import io.stoker.raft.api.JournalException;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reads a running member's files again and again. Where one is bad, the state in memory is still
/// right, so a new snapshot makes the file unnecessary before a start needs it.
public final class Scrubber implements AutoCloseable {

    private static final long MIN_PAUSE_MILLIS = 30_000;

    /// The pause grows with the journal, so that reads average about 128 KiB/s at most.
    private static final long BYTES_PER_MILLI = 128;

    /// Files are renamed, written and deleted during a pass, so only what two passes find counts.
    private static final long CONFIRM_MILLIS = 500;

    private static final Logger LOG = LoggerFactory.getLogger(Scrubber.class);

    /// What the running journal does about damage. Both calls return when it is done, and throw if
    /// the snapshot could not be written.
    public interface Journal {
        /// Writes a snapshot of the present state.
        ///
        /// @param purge whether to delete all closed files of the log before it
        void replace(boolean purge);

        /// The log's open file is gone, so new entries would be lost.
        void stop(String problem);
    }

    private final Path directory;
    private final Path group;
    private final ProgressWriter progress;
    private final Journal journal;
    private final DamagedFiles kept;
    private final UncachedDisk disk = new UncachedDisk();
    private final CountDownLatch closed = new CountDownLatch(1);

    /// Damaged files that are set aside, and those of them that a snapshot has made unnecessary.
    private final Set<Path> reported = new HashSet<>();

    private final Set<Path> replaced = new HashSet<>();
    private volatile int count;

    /// @param loss entries that no file holds any more
    /// @param repair replaces a snapshot's files
    private record Finding(
            String problem, Optional<Survey.Loss> loss, Optional<Damage.Repair> repair) {
        Finding(String problem) {
            this(problem, Optional.empty(), Optional.empty());
        }

        boolean atEnd() {
            return loss.filter(Survey.Loss::atEnd).isPresent();
        }
    }

    public Scrubber(Path directory, ProgressWriter progress, Journal journal) {
        this.directory = directory;
        this.group = progress.current().seat().group(directory);
        this.progress = progress;
        this.journal = journal;
        this.kept = new DamagedFiles(group);
        this.count = kept.count();
    }

    /// @param repaired whether the start set files aside, so that the state is stored only once
    public void start(boolean repaired) {
        Thread.ofPlatform().daemon().name("journal-scrub").start(() -> run(repaired));
    }

    /// {@return how many damaged files were found, and not yet deleted by an operator}
    public int damagedFiles() {
        return count;
    }

    private void run(boolean repaired) {
        boolean replace = repaired;
        for (long waited = 0, pause = 0; sleep(MIN_PAUSE_MILLIS); ) {
            waited += MIN_PAUSE_MILLIS;
            count = kept.count();
            if (waited < pause) {
                continue;
            }
            try {
                if (replace) {
                    journal.replace(false);
                    replace = false;
                }
                scrub();
            } catch (IOException | RuntimeException failed) {
                if (sleep(0)) {
                    LOG.warn(
                            "Journal in {} was not checked or repaired: {}. Check its disk; the controller tries again",
                            directory,
                            failed.toString());
                }
            }
            waited = 0;
            pause = disk.takeBytes() / BYTES_PER_MILLI;
        }
    }

    /// One pass over all files.
    public synchronized void scrub() throws IOException {
        Map<Path, Finding> first = look();
        reported.retainAll(first.keySet());
        replaced.retainAll(first.keySet());
        // A file that was replaced once can go bad again behind that snapshot.
        first.entrySet()
                .removeIf(each ->
                        replaced.contains(each.getKey()) && each.getValue().loss().isEmpty());
        if (first.isEmpty() || !sleep(CONFIRM_MILLIS)) {
            return;
        }
        Map<Path, Finding> found = look();
        found.keySet().retainAll(first.keySet());
        if (!found.isEmpty() && sleep(0)) {
            handle(found);
        }
    }

    private void handle(Map<Path, Finding> found) throws IOException {
        boolean inLog = false;
        for (Map.Entry<Path, Finding> each : found.entrySet()) {
            Finding finding = each.getValue();
            if (!reported.contains(each.getKey())) {
                kept.keep(each.getKey(), finding.problem(), "The controller stores its state anew");
                count = kept.count();
            }
            if (finding.repair().isPresent()) {
                finding.repair().get().run();
            } else {
                reported.add(each.getKey());
            }
            inLog |= String.valueOf(each.getKey().getFileName()).startsWith("log_");
        }
        Optional<Map.Entry<Path, Finding>> end =
                found.entrySet().stream().filter(each -> each.getValue().atEnd()).findFirst();
        if (end.isPresent()) {
            journal.stop(
                    "journal file %s: %s"
                            .formatted(end.get().getKey(), end.get().getValue().problem()));
        } else {
            journal.replace(inLog);
        }
        found.keySet().stream().filter(reported::contains).forEach(replaced::add);
    }

    private Map<Path, Finding> look() throws IOException {
        Map<Path, Finding> found = new LinkedHashMap<>();
        Progress known = progress.current();
        if (Progress.read(directory).filter(read -> read.entry() >= known.entry()).isEmpty()) {
            progress.renew();
        }
        known.seat().damage(directory).ifPresent(seat -> found.put(seat.file(), live(seat)));
        try {
            Survey survey = new Survey(group, Optional.of(known), disk);
            for (Damage damage : survey.damage()) {
                // Ratis keeps a list of the log's files, so only Ratis may delete one.
                boolean snapshot = damage.file().startsWith(group.resolve("sm"));
                found.put(damage.file(), snapshot ? live(damage) : new Finding(damage.problem()));
            }
            survey.loss()
                    .ifPresent(loss ->
                            found.put(
                                    loss.file(),
                                    new Finding(
                                            loss.problem(), Optional.of(loss), Optional.empty())));
            for (Damage damage : new MetaCheck(group, Optional.of(known), survey).run()) {
                found.put(damage.file(), new Finding(damage.problem()));
            }
        } catch (JournalException forgottenVote) {
            found.put(
                    group.resolve("current").resolve("raft-meta"),
                    new Finding("it is damaged; the next election writes it again"));
        } catch (NoSuchFileException renamedMeanwhile) {
            // The next pass reads it under its new name.
        }
        return found;
    }

    private static Finding live(Damage damage) {
        return new Finding(damage.problem(), Optional.empty(), Optional.of(damage.repair()));
    }

    /// {@return false once the journal is closed}
    private boolean sleep(long millis) {
        try {
            return !closed.await(millis, TimeUnit.MILLISECONDS);
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    @Override
    public void close() {
        closed.countDown();
    }
}
