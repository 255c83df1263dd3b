package io.stoker.agent.logs;

import io.stoker.agent.core.WorkerKey;
import io.stoker.model.edge.Periodic;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Looks after the logs of running workers: notes when they grow, and keeps them within their
/// limit. One thread for all. Safe for use by several threads.
public final class LogKeeper implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LogKeeper.class);
    private static final long PAUSE_MILLIS = 100;

    private final Path workers;
    private final LogLimit limit;
    private final Map<WorkerKey, Kept> logs = new ConcurrentHashMap<>();
    private final ScheduledExecutorService timer;

    /// @param workers where the workers' directories are
    /// @param mostBytes what each log may take on the disk
    public LogKeeper(Path workers, long mostBytes) {
        this(workers, new LogLimit(mostBytes, new HolePunch()::punch));
    }

    LogKeeper(Path workers, LogLimit limit) {
        this.workers = workers;
        this.limit = limit;
        ScheduledThreadPoolExecutor one =
                new ScheduledThreadPoolExecutor(
                        1, Thread.ofPlatform().daemon().name("stoker-logs").factory());
        Periodic.schedule(
                one,
                () -> logs.values().forEach(Kept::look),
                PAUSE_MILLIS,
                PAUSE_MILLIS,
                TimeUnit.MILLISECONDS);
        this.timer = one;
    }

    /// Looks after a worker's log from now on.
    public void add(WorkerKey key) {
        logs.put(key, new Kept(LogFile.of(workers, key), limit));
    }

    /// Runs an action once, when a log's size changes. One action stands for all that watch a log.
    ///
    /// @return false when the worker does not run here
    public boolean watch(WorkerKey key, Runnable grown) {
        Optional<Kept> log = Optional.ofNullable(logs.get(key));
        log.ifPresent(one -> one.watch(grown));
        return log.isPresent();
    }

    /// The worker is gone: looks at its log for the last time.
    public void end(WorkerKey key) {
        Optional.ofNullable(logs.remove(key)).ifPresent(Kept::look);
    }

    @Override
    public void close() {
        timer.shutdownNow();
    }

    /// One log.
    static final class Kept {
        private final LogFile log;
        private final LogLimit limit;
        private long noted = -1;
        private long notedAt;
        private long everyMillis;
        private Gap gap = Gap.NONE;
        private @Nullable Runnable watcher;
        private long watchedSize;

        Kept(LogFile log, LogLimit limit) {
            this.log = log;
            this.limit = limit;
        }

        synchronized void watch(Runnable grown) {
            if (watcher == null) {
                watcher = grown;
                watchedSize = log.text().toFile().length();
            }
        }

        synchronized void look() {
            try {
                BasicFileAttributes now =
                        Files.readAttributes(log.text(), BasicFileAttributes.class);
                if (watcher != null && now.size() != watchedSize) {
                    watcher.run();
                    watcher = null;
                }
                if (noted < 0 && now.size() == 0) {
                    return;
                }
                if (noted < 0) {
                    begin();
                }
                long at = now.lastModifiedTime().toMillis();
                if (now.size() < noted) {
                    Files.deleteIfExists(log.times());
                    Files.deleteIfExists(log.gap());
                    gap = Gap.NONE;
                    noted = 0;
                }
                if (now.size() > noted && at - notedAt >= everyMillis) {
                    note(new WriteTimes.Entry(now.size(), Math.max(at, notedAt)));
                }
                if (limit.exceeded(now.size(), gap)) {
                    gap = limit.cut(log, now.size(), gap);
                }
            } catch (NoSuchFileException nothingSaid) {
                // Its first word makes the file.
            } catch (IOException diskFull) {
                LOG.warn("{}: {}", log.text(), diskFull.toString());
            } catch (RuntimeException unexpected) {
                LOG.warn("{} could not be checked against its size limit", log.text(), unexpected);
            }
        }

        /// An agent before this one may have looked after it.
        private void begin() throws IOException {
            gap = Gap.of(log);
            noted = 0;
            try (WriteTimes times = WriteTimes.open(log)) {
                if (times.count() > 0) {
                    WriteTimes.Entry last = times.entry(times.count() - 1);
                    noted = last.size();
                    notedAt = last.at();
                }
            }
        }

        private void note(WriteTimes.Entry entry) throws IOException {
            noted = entry.size();
            notedAt = entry.at();
            if (WriteTimes.add(log, entry) >= WriteTimes.MOST_ENTRIES) {
                WriteTimes.thin(log);
                everyMillis = Math.max(2 * PAUSE_MILLIS, 2 * everyMillis);
            }
        }
    }
}
