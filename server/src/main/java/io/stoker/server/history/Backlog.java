package io.stoker.server.history;

import io.stoker.model.image.JobImage;
import io.stoker.model.image.StateImage;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/// What waits to be written: the entries of every command after [Batch#after], in order. The
/// brain's thread adds, and the writer takes.
final class Backlog {

    /// About 50,000 jobs. Beyond it the history gets a gap instead of the controller's memory.
    static final int MAX_ENTRIES = 200_000;

    private static final int BATCH_ENTRIES = 10_000;

    private static final int BATCH_BYTES = 8 << 20;

    private final int maxEntries;
    private final long heapBytes;
    private final ArrayDeque<Entry.At> entries = new ArrayDeque<>();
    private final ArrayDeque<Task<?>> tasks = new ArrayDeque<>();
    private final Map<Long, JobImage> unwritten = new ConcurrentHashMap<>();

    /// The unwritten jobs that have left the state.
    private final Set<Long> forgotten = new HashSet<>();

    private long bytes;
    private boolean failing;
    private long after;
    private Tables.Position last = new Tables.Position(0, 0);

    /// Commands were left out, so only a whole state can follow.
    private boolean broken;

    Backlog(int maxEntries, long heapBytes) {
        this.heapBytes = heapBytes;
        this.maxEntries = maxEntries;
    }

    /// Whole commands, for one transaction.
    ///
    /// @param after the index that the database must have reached before
    record Batch(long after, List<Entry.At> entries, Tables.Position until) {}

    /// Work for the moment at which the database has reached `position`.
    record Task<T>(Tables.Position position, History.Work<T> work, CompletableFuture<T> done) {}

    synchronized void add(Tables.Position position, List<Entry> ofCommand) {
        // Unfinished jobs may fill half of the heap, and may all be cancelled at once.
        broken |= entries.size() >= maxEntries || bytes >= heapBytes / (failing ? 4 : 2);
        if (broken) {
            return;
        }
        last = position;
        for (Entry entry : ofCommand) {
            entries.add(new Entry.At(position.index(), entry, entry.bytes()));
            bytes += entries.getLast().bytes();
            if (entry instanceof Entry.JobOver(JobImage job)) {
                unwritten.put(job.id(), job);
            }
        }
    }

    synchronized void forgotten(long jobId) {
        if (unwritten.containsKey(jobId)) {
            forgotten.add(jobId);
        }
    }

    /// {@return whether some job is neither in the state nor in the database}
    synchronized boolean hasForgottenJobs() {
        return !forgotten.isEmpty();
    }

    /// Goes on from a snapshot.
    synchronized void restart(Tables.Position position) {
        entries.clear();
        unwritten.clear();
        forgotten.clear();
        bytes = 0;
        broken = false;
        after = position.index();
        last = position;
    }

    /// The database lacks commands before [Batch#after], so these entries cannot be written.
    synchronized void discard() {
        restart(last);
        broken = true;
    }

    synchronized boolean needsState() {
        return broken && entries.isEmpty();
    }

    synchronized void addState(StateImage image) {
        broken = false;
        after = 0;
        add(
                new Tables.Position(image.appliedIndex(), image.lastAt()),
                List.of(new Entry.WholeState(image)));
    }

    synchronized <T> CompletableFuture<T> submit(Tables.Position position, History.Work<T> work) {
        Task<T> task = new Task<>(position, work, new CompletableFuture<>());
        tasks.add(task);
        notifyAll();
        return task.done();
    }

    /// {@return the next commands, up to the first task; none while a whole state is awaited}
    synchronized Optional<Batch> peek() {
        if (needsState()) {
            return Optional.empty();
        }
        Tables.Position until =
                tasks.isEmpty() || tasks.element().position().index() > last.index()
                        ? last
                        : tasks.element().position();
        List<Entry.At> taken = new ArrayList<>();
        long takenBytes = 0;
        for (Entry.At next : entries) {
            if (next.index() > until.index()) {
                break;
            }
            if ((taken.size() >= BATCH_ENTRIES || takenBytes >= BATCH_BYTES)
                    && next.index() > taken.getLast().index()) {
                // The time stays that of the batch before, which can only widen a later gap.
                until = new Tables.Position(taken.getLast().index(), 0);
                break;
            }
            taken.add(next);
            takenBytes += next.bytes();
        }
        return Optional.of(new Batch(after, taken, until));
    }

    /// The database has everything up to this index.
    ///
    /// @return the tasks that are due
    synchronized List<Task<?>> written(long index) {
        failing = false;
        while (!entries.isEmpty() && entries.element().index() <= index) {
            bytes -= entries.element().bytes();
            if (entries.remove().entry() instanceof Entry.JobOver(JobImage job)
                    && unwritten.remove(job.id(), job)) {
                forgotten.remove(job.id());
            }
        }
        after = Math.max(after, Math.min(index, last.index()));
        List<Task<?>> due = new ArrayList<>();
        while (!tasks.isEmpty() && tasks.element().position().index() <= index) {
            due.add(tasks.remove());
        }
        return due;
    }

    synchronized void fail(RuntimeException why) {
        failing = true;
        tasks.forEach(task -> task.done().completeExceptionally(why));
        tasks.clear();
    }

    /// Waits, so that many commands share a transaction. A task or a full batch ends the wait if
    /// `eager`.
    synchronized void await(long millis, boolean eager) throws InterruptedException {
        if (!eager || tasks.isEmpty() && entries.size() < BATCH_ENTRIES && bytes < BATCH_BYTES) {
            wait(millis);
        }
    }

    /// {@return the index that the database is known to have, or after which it needs commands}
    synchronized long after() {
        return after;
    }

    synchronized Tables.Position last() {
        return last;
    }

    synchronized int size() {
        return entries.size();
    }

    /// {@return ended jobs that the database does not have yet, by id}
    Map<Long, JobImage> unwritten() {
        return unwritten;
    }
}
