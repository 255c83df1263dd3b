package io.stoker.agent.notify;

import io.stoker.agent.core.WorkerKey;
import io.stoker.model.checkpoint.CheckpointReport;
import io.stoker.model.edge.Periodic;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Hears all workers of a node: one thread looks at the sizes of their files, and reads those that
/// grew. A worker may save on a file system that does not answer any more. It keeps the thread that
/// looks at it, and another one goes on with the others. Safe for use by several threads.
public final class Voices implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Voices.class);
    private static final long PAUSE_MILLIS = 200;

    /// A round that is at one worker for longer than this is left to that worker.
    private static final long STUCK_NANOS = TimeUnit.SECONDS.toNanos(2);

    /// How long the end of a worker waits for its last words.
    private static final long LAST_WORDS_SECONDS = 5;

    /// Hears what becomes of checkpoints. Called from any thread; must not block.
    public interface Hearer {

        /// A worker's file was read up to here.
        ///
        /// @param readTo offset behind the last line that was read
        /// @param checkpoints what became of checkpoints, often none
        void heard(WorkerKey key, long readTo, List<CheckpointReport> checkpoints);
    }

    /// A voice, and the lock of whoever listens to it.
    private record Speaker(Voice voice, ReentrantLock listening) {}

    /// One look at all workers.
    private static final class Round {
        volatile long movedAt = System.nanoTime();
        volatile boolean over;

        boolean goesOn() {
            return !over && System.nanoTime() - movedAt < STUCK_NANOS;
        }
    }

    private final Map<WorkerKey, Speaker> speakers = new ConcurrentHashMap<>();
    private final Hearer hearer;
    private final ProgressBoard progress;
    private final ScheduledExecutorService timer;
    private final ExecutorService listeners =
            new ThreadPoolExecutor(
                    0,
                    Integer.MAX_VALUE,
                    2,
                    TimeUnit.SECONDS,
                    new SynchronousQueue<>(),
                    Thread.ofPlatform().daemon().name("stoker-voices-", 0).factory());
    private volatile Round newest = new Round();

    /// @param progress where the newest values go
    public Voices(Hearer hearer, ProgressBoard progress) {
        this.hearer = hearer;
        this.progress = progress;
        this.newest.over = true;
        ScheduledThreadPoolExecutor one =
                new ScheduledThreadPoolExecutor(
                        1, Thread.ofPlatform().daemon().name("stoker-voices").factory());
        Periodic.schedule(one, this::beginRound, PAUSE_MILLIS, PAUSE_MILLIS, TimeUnit.MILLISECONDS);
        this.timer = one;
    }

    /// Hears a worker from now on.
    ///
    /// @param readTo offset up to which its file was read before, 0 for a new worker
    public void add(WorkerKey key, Places places, long readTo) {
        Voice voice = new Voice(key, places, progress, readTo, System.currentTimeMillis());
        speakers.put(key, new Speaker(voice, new ReentrantLock()));
    }

    /// Hears a worker's last words; to be called before anybody learns that it ended.
    public void end(WorkerKey key) {
        Optional.ofNullable(speakers.remove(key))
                .ifPresent(speaker -> {
                    lastWords(key, speaker, hearer);
                    progress.forget(key);
                });
    }

    /// {@return what a worker that ended while nobody listened said beyond `readTo`}
    public List<CheckpointReport> lastWords(WorkerKey key, Places places, long readTo) {
        List<CheckpointReport> all = Collections.synchronizedList(new ArrayList<>());
        Voice voice = new Voice(key, places, progress, readTo, Long.MAX_VALUE);
        lastWords(
                key,
                new Speaker(voice, new ReentrantLock()),
                (_, _, checkpoints) -> all.addAll(checkpoints));
        progress.forget(key);
        return List.copyOf(all);
    }

    private void lastWords(WorkerKey key, Speaker speaker, Hearer hearer) {
        if (listeners.isShutdown()) {
            return; // The next agent reads them.
        }
        Future<?> heard =
                listeners.submit(() -> {
                    speaker.listening().lockInterruptibly();
                    try {
                        boolean more = true;
                        while (more && !Thread.currentThread().isInterrupted()) {
                            more = listen(key, speaker.voice(), hearer);
                        }
                        speaker.voice().end();
                    } finally {
                        speaker.listening().unlock();
                    }
                    return key;
                });
        try {
            heard.get(LAST_WORDS_SECONDS, TimeUnit.SECONDS);
        } catch (TimeoutException stuck) {
            heard.cancel(true);
            LOG.warn("{}: its last notifications are lost: reading its files timed out", key);
        } catch (ExecutionException unexpected) {
            LOG.warn("{}: its last notifications could not be read", key, unexpected);
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
        }
    }

    private void beginRound() {
        if (!speakers.isEmpty() && !newest.goesOn()) {
            Round next = new Round();
            newest = next;
            listeners.execute(() -> listenToAll(next));
        }
    }

    private void listenToAll(Round round) {
        for (Map.Entry<WorkerKey, Speaker> one : speakers.entrySet()) {
            Speaker speaker = one.getValue();
            if (newest != round) {
                return; // It was stuck, and others went on.
            }
            round.movedAt = System.nanoTime();
            if (speaker.listening().tryLock()) {
                try {
                    if (speakers.get(one.getKey()) == speaker) {
                        listen(one.getKey(), speaker.voice(), hearer);
                    }
                } finally {
                    speaker.listening().unlock();
                }
            }
        }
        round.over = true;
    }

    /// {@return whether there is more to hear at once}
    private static boolean listen(WorkerKey key, Voice voice, Hearer hearer) {
        try {
            Voice.Turn turn = voice.listen(System.currentTimeMillis());
            if (turn.moved() || !turn.checkpoints().isEmpty()) {
                hearer.heard(key, turn.readTo(), turn.checkpoints());
            }
            return turn.more();
        } catch (RuntimeException unexpected) {
            LOG.warn("{}: its notifications could not be read", key, unexpected);
            return false;
        }
    }

    @Override
    public void close() {
        timer.shutdownNow();
        listeners.shutdownNow();
    }
}
