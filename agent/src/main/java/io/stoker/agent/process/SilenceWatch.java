package io.stoker.agent.process;

import io.stoker.agent.core.WorkerKey;
import io.stoker.agent.workdir.WorkerDirectory;
import io.stoker.protocol.proto.RankState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Notices workers that show no sign of life, where their jobs set a time for it.
///
/// A sign of life is something new in the log, among the notifications or in the progress file. For
/// a worker that never reported anything the use of a processor counts, too: more than a fiftieth
/// of a core. One that does report is not believed because it is busy: a rank that waits for a
/// collective operation that will never end often spins. Safe for use by several threads.
public final class SilenceWatch {

    SilenceWatch() {}

    /// Looks a worker gets within the time that it may be silent.
    private static final int LOOKS = 20;

    private static final long LEAST_PAUSE_MILLIS = 500;

    /// Ranks publish twice a second.
    private static final long MIN_FROZEN_MILLIS = 1_500;

    /// A fiftieth of a core: clock ticks are hundredths of a second.
    private static final long IDLE_TICKS_A_SECOND = 2;

    /// A worker that shows no sign of life.
    ///
    /// @param silentMillis for how long
    public record Silence(WorkerKey key, long silentMillis, List<RankState> ranks) {}

    private static final class Signs {
        long lookedAt;
        long aliveAt;
        long written;
        long ticks;
        long allowedMillis;
        final RankStates states = new RankStates();
        List<RankState> ranks = List.of();
    }

    private final Map<WorkerKey, Signs> workers = new LinkedHashMap<>();

    /// Heartbeats read this without the lock, which is held during I/O.
    private volatile List<Silence> silent = List.of();

    /// Looks at the workers whose turn it is.
    ///
    /// @param now milliseconds of a clock that never goes back
    synchronized void look(long now, Map<WorkerKey, LiveWorker> live) {
        workers.keySet().retainAll(live.keySet());
        live.forEach((key, worker) -> {
            long allowedMillis = worker.spec().hangMillis();
            if (allowedMillis > 0) {
                Signs signs = workers.computeIfAbsent(key, _ -> new Signs());
                signs.allowedMillis = allowedMillis;
                long pause = Math.max(LEAST_PAUSE_MILLIS, allowedMillis / LOOKS);
                if (signs.lookedAt == 0 || now - signs.lookedAt >= pause) {
                    look(now, worker, signs);
                }
            }
        });
        silent = findSilent();
    }

    private static void look(long now, LiveWorker worker, Signs signs) {
        WorkerDirectory directory = worker.directory();
        long reported = stamp(directory.notifications()) + stamp(directory.progress());
        long written = stamp(directory.log()) + reported;
        boolean alive = signs.lookedAt == 0 || written != signs.written;
        if (reported == 0) {
            long ticks = WorkerProcesses.of(worker).cpuTicks();
            long idleTicks = IDLE_TICKS_A_SECOND * (now - signs.lookedAt) / 1_000;
            alive |= Math.abs(ticks - signs.ticks) > idleTicks;
            signs.ticks = ticks;
        }
        signs.written = written;
        signs.aliveAt = alive ? now : signs.aliveAt;
        signs.lookedAt = now;
        signs.ranks =
                now - signs.aliveAt < signs.allowedMillis / 4
                        ? List.of()
                        : signs.states.read(
                                directory,
                                now,
                                Math.max(MIN_FROZEN_MILLIS, signs.allowedMillis / 2));
    }

    /// {@return a number that changes when the file does; 0 while nothing is in it}
    private static long stamp(Path file) {
        try {
            long size = Files.size(file);
            return size == 0 ? 0 : size + Files.getLastModifiedTime(file).toMillis();
        } catch (IOException absent) {
            return 0;
        }
    }

    /// {@return the workers that were silent for half of what they may, or longer, when they were
    /// looked at last: a look that comes late makes nobody silent}
    List<Silence> silent() {
        return silent;
    }

    private List<Silence> findSilent() {
        List<Silence> all = new ArrayList<>();
        workers.forEach((key, signs) -> {
            long silentMillis = signs.lookedAt - signs.aliveAt;
            if (signs.lookedAt != 0 && silentMillis >= signs.allowedMillis / 2) {
                all.add(new Silence(key, silentMillis, signs.ranks));
            }
        });
        return all;
    }
}
