package io.stoker.agent.process;

import io.stoker.agent.cleanup.DiskUse;
import io.stoker.agent.core.AgentAction.Stage;
import io.stoker.agent.core.WorkerKey;
import io.stoker.agent.os.DiskSpace;
import io.stoker.agent.os.Inode;
import io.stoker.agent.workdir.DiskNote;
import io.stoker.agent.workdir.ResultSync;
import io.stoker.model.Cause;
import io.stoker.model.edge.ProcessTimeout;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Ends workers whose folders outgrow the scratch space they asked for, and, when the disk is
/// nearly full, the one whose folders grew most while it filled. It deletes nothing: their files
/// are then those of any ended worker.
///
/// Looking costs one question to the file system. Folders are measured, in the background and with
/// the lowest priority, only when the disk has filled by as much as the worker nearest to its limit
/// has left or by a [DiskBlame#stepBytes], and once a minute for a new worker, under a limit, or on
/// a disk that lacks room.
final class DiskWatch {
    private static final Duration DU_TIMEOUT = Duration.ofMinutes(30);
    private static final Logger LOG = LoggerFactory.getLogger(DiskWatch.class);
    private static final long LOOK_MILLIS = 1_000;
    private static final long MEASURE_MILLIS = 60_000;
    private static final long MEASURE_FULL_MILLIS = 5_000;

    /// The clean-up gets this long to begin, and then that long to make room.
    private static final long CLEAN_UP_MILLIS = 3_000;

    private static final long MAX_CLEAN_UP_MILLIS = 60_000;

    private final Path workers;
    private final StopSignals stops;
    private final AtomicBoolean measuring = new AtomicBoolean();
    private final Map<WorkerKey, Long> limits = new HashMap<>();
    private volatile Map<WorkerKey, Long> sizes = Map.of();
    private volatile Map<Path, Long> folderSizes = Map.of();
    private volatile boolean cleaning;
    private long lookedAt = Long.MIN_VALUE / 2;
    private long measuredAt = Long.MIN_VALUE / 2;
    private long freeThen;
    private long fullSince = Long.MAX_VALUE;
    private DiskBlame blame = new DiskBlame(System.currentTimeMillis());

    /// @param workers the folder that holds the workers' folders
    DiskWatch(Path workers, StopSignals stops) {
        this.workers = workers;
        this.stops = stops;
    }

    /// One thread at a time.
    void cleanUp(Runnable cleanUp) {
        cleaning = true;
        try {
            cleanUp.run();
        } finally {
            cleaning = false;
        }
    }

    /// Looks at the disk, when it is time to. One thread at a time.
    void look(long nowMillis, Map<WorkerKey, LiveWorker> live) {
        if (nowMillis - lookedAt < LOOK_MILLIS || measuring.get()) {
            return;
        }
        lookedAt = nowMillis;
        limits.keySet().retainAll(live.keySet());
        live.forEach((key, worker) ->
                limits.computeIfAbsent(key, _ -> DiskNote.of(worker.directory()).limitMib() << 20));
        DiskSpace disk = DiskSpace.of(workers);
        long free = disk.freeBytes();
        blame = blame.after(disk, System.currentTimeMillis(), folderSizes);
        freeThen = Math.max(freeThen, free);
        fullSince = disk.nearlyFull() ? Math.min(fullSince, nowMillis) : Long.MAX_VALUE;
        boolean full = fullSince <= nowMillis - (cleaning ? MAX_CLEAN_UP_MILLIS : CLEAN_UP_MILLIS);
        if (!live.isEmpty() && isDue(nowMillis, full, disk)) {
            measuredAt = nowMillis;
            freeThen = free;
            measuring.set(true);
            long toBlame = full ? DiskBlame.minBytes(disk) : Long.MAX_VALUE;
            DiskBlame rule = blame;
            Map<WorkerKey, LiveWorker> now = Map.copyOf(live);
            Map<WorkerKey, Long> may = Map.copyOf(limits);
            Thread.startVirtualThread(() -> measure(now, may, toBlame, rule));
        }
    }

    private boolean isDue(long nowMillis, boolean full, DiskSpace disk) {
        long pause = full ? MEASURE_FULL_MILLIS : MEASURE_MILLIS;
        boolean limited = limits.values().stream().anyMatch(limit -> limit > 0);
        boolean unmeasured = !sizes.keySet().containsAll(limits.keySet());
        long filled = freeThen - disk.freeBytes();
        return nowMillis - measuredAt >= pause
                        && (limited || unmeasured || disk.shortOfAFifth() > 0)
                || limited && filled >= leastLeft()
                || !disk.nearlyFull() && filled > DiskBlame.stepBytes(disk);
    }

    private long leastLeft() {
        return limits.entrySet().stream()
                .filter(one -> one.getValue() > 0)
                .mapToLong(one -> one.getValue() - sizes.getOrDefault(one.getKey(), 0L))
                .min()
                .orElse(Long.MAX_VALUE);
    }

    private void measure(
            Map<WorkerKey, LiveWorker> live,
            Map<WorkerKey, Long> may,
            long toBlame,
            DiskBlame rule) {
        try {
            Map<WorkerKey, Long> found = new HashMap<>();
            Map<WorkerKey, List<Path>> results = new HashMap<>();
            live.forEach((key, worker) -> results.put(key, resultFolders(worker)));
            Map<Path, Long> folders =
                    sizes(
                            Stream.concat(
                                    live.values().stream().map(one -> one.directory().path()),
                                    results.values().stream().flatMap(List::stream)));
            folderSizes = folders;
            live.forEach((key, worker) -> {
                Path folder = worker.directory().path();
                long bytes = folders.getOrDefault(folder, 0L);
                long limit = may.getOrDefault(key, 0L);
                // `du` also counts hard links into a package cache, which took no room.
                found.put(key, limit > 0 && bytes > limit ? DiskUse.bytes(folder) : bytes);
            });
            sizes = Map.copyOf(found);
            found.forEach((key, bytes) -> {
                long limit = may.getOrDefault(key, 0L);
                if (limit > 0 && bytes > limit) {
                    end(
                            live.get(key),
                            "it filled %d MiB of disk and had asked for %d MiB; ask for more with scratch"
                                    .formatted(bytes >> 20, limit >> 20));
                }
            });
            DiskSpace disk = DiskSpace.of(workers);
            Map<LiveWorker, Long> grown = new IdentityHashMap<>();
            live.forEach((key, worker) -> {
                Map<Path, Long> own = new HashMap<>();
                // The directory of one that asked for its space is judged by that alone.
                if (may.getOrDefault(key, 0L) == 0) {
                    own.put(worker.directory().path(), 0L);
                }
                results.getOrDefault(key, List.of()).forEach(folder -> own.put(folder, 0L));
                own.replaceAll((folder, _) -> folders.getOrDefault(folder, 0L));
                if (own.values().stream().mapToLong(Long::longValue).sum() >= toBlame) {
                    grown.put(worker, rule.grownBytes(own, disk));
                }
            });
            endFiller(grown);
        } catch (IOException unknown) {
            LOG.warn("workers' folders could not be measured: {}", unknown.toString());
        } finally {
            measuring.set(false);
        }
    }

    private void endFiller(Map<LiveWorker, Long> grown) {
        grown.entrySet().stream()
                .max(Map.Entry.comparingByValue())
                .filter(one -> one.getValue() > 0 && DiskSpace.of(workers).nearlyFull())
                .ifPresent(one ->
                        end(
                                one.getKey(),
                                "this node's disk was full, and it had written %d MiB while the disk filled, more than any other; save elsewhere, or less"
                                        .formatted(one.getValue() >> 20)));
    }

    /// {@return its folders for outputs and checkpoints, if they are on the agent's disk} One
    /// outside the agent's directory may hang, and is not asked.
    private List<Path> resultFolders(LiveWorker worker) {
        Path data = workers.toAbsolutePath().resolveSibling("");
        Optional<Long> device = Inode.of(workers).map(Inode::device);
        return new ResultSync(worker.directory())
                .folders().stream()
                        .filter(one -> one.normalize().startsWith(data))
                        .filter(one -> Inode.of(one).map(Inode::device).equals(device))
                        .toList();
    }

    private void end(@org.jspecify.annotations.Nullable LiveWorker worker, String why) {
        if (worker == null || !worker.alive() || worker.directory().stopped().isPresent()) {
            return;
        }
        try {
            DiskNote.of(worker.directory()).over(why);
        } catch (IOException broken) {
            LOG.warn("the end of a worker could not be explained: {}", broken.toString());
        }
        worker.directory().explain(why);
        stops.tell(worker, Stage.KILL, Cause.USER_ERROR, 0);
    }

    /// `du` counts what files take, not how long they say they are.
    private static Map<Path, Long> sizes(Stream<Path> folders) throws IOException {
        List<String> command =
                new ArrayList<>(List.of("nice", "-n", "19", "du", "-s", "-k", "-x", "--"));
        folders.distinct().forEach(folder -> command.add(folder.toString()));
        ProcessBuilder builder =
                new ProcessBuilder(command)
                        .redirectInput(Path.of("/dev/null").toFile())
                        .redirectError(ProcessBuilder.Redirect.DISCARD);
        Process du = ProcessTimeout.start(builder, DU_TIMEOUT);
        Map<Path, Long> sizes = new HashMap<>();
        String text = new String(du.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        text.lines()
                .map(line -> line.split("\t", 2))
                .filter(pair -> pair.length == 2)
                .forEach(pair -> sizes.put(Path.of(pair[1]), Long.parseLong(pair[0]) << 10));
        return sizes;
    }
}
