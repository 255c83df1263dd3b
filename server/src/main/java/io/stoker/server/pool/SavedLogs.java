package io.stoker.server.pool;

import io.stoker.model.image.JobImage;
import io.stoker.model.image.NodeImage;
import io.stoker.model.node.NodeState;
import io.stoker.server.port.Controller.LogPiece;
import io.stoker.server.port.NodeLogs;
import io.stoker.server.port.WorkerLines;
import io.stoker.server.port.WorkerLines.Line;
import io.stoker.server.port.WorkerLines.Question;
import io.stoker.server.port.WorkerLines.Worker;
import io.stoker.server.view.Views;
import java.io.BufferedOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Copies the logs of a node that leaves to this controller's disk, and answers from the copies
/// when the node cannot. Safe for any thread.
public final class SavedLogs {
    private static final Logger LOG = LoggerFactory.getLogger(SavedLogs.class);
    private static final Executor THREADS = Thread::startVirtualThread;
    private static final long MAX_LOG_BYTES = 16 << 20;
    private static final int PAGE_BYTES = 1 << 20;
    private static final int MAX_NODES_AT_ONCE = 16;
    private static final int MAX_FAILURES_IN_A_ROW = 3;

    private final SavedLogFiles files;
    private final Views views;
    private final NodeLogs agents;
    private final Semaphore copying = new Semaphore(MAX_NODES_AT_ONCE);
    private final Map<Integer, CompletableFuture<Void>> removals = new ConcurrentHashMap<>();

    private record Ended(int nodeId, Worker worker, long at, String name) {}

    private interface Read<T> {
        T from(SavedLog log) throws IOException;
    }

    public SavedLogs(SavedLogFiles files, Views views, NodeLogs agents) {
        this.files = files;
        this.views = views;
        this.agents = agents;
    }

    /// {@return whether a node's logs are saved or given up} The first call starts the copy. None
    /// waits.
    public boolean mayRemove(int nodeId) {
        CompletableFuture<Void> saved = removals.get(nodeId);
        if (saved == null) {
            var started = CompletableFuture.runAsync(() -> save(List.of(nodeId)).join(), THREADS);
            removals.put(nodeId, started);
            // If the removal is cancelled, a later one must copy again.
            started.whenCompleteAsync(
                    (_, _) -> removals.remove(nodeId, started),
                    CompletableFuture.delayedExecutor(5, TimeUnit.SECONDS));
            return false;
        }
        return saved.isDone() && removals.remove(nodeId, saved);
    }

    /// {@return a future that ends when the logs of these nodes are saved, or cannot be}
    CompletableFuture<Void> save(Collection<Integer> nodeIds) {
        Map<Integer, List<Ended>> byNode = new HashMap<>();
        nodeIds.stream()
                .flatMap(id -> views.node(id).stream())
                .filter(node -> node.state() != NodeState.LOST)
                .map(NodeImage::id)
                .forEach(id -> byNode.put(id, new ArrayList<>()));
        views.jobs().forEach(job -> collect(job, byNode));
        return CompletableFuture.allOf(
                byNode.values().stream()
                        .map(logs -> CompletableFuture.runAsync(() -> saveNode(logs), THREADS))
                        .toArray(CompletableFuture<?>[]::new));
    }

    private void collect(JobImage job, Map<Integer, List<Ended>> byNode) {
        long oldest = System.currentTimeMillis() - SavedLogFiles.KEEP.toMillis();
        for (var attempt : job.attempts()) {
            for (var one : attempt.workers()) {
                int nodeId = one.allocation().nodeId();
                List<Ended> logs = byNode.get(nodeId);
                long at = Math.max(Math.max(one.exitedAt(), one.leftAt()), attempt.endedAt());
                if (logs != null && !one.holding() && at > oldest) {
                    var worker = new Worker(job.id(), attempt.epoch(), one.allocation().rank());
                    logs.add(new Ended(nodeId, worker, at, name(job, nodeId, worker)));
                }
            }
        }
    }

    /// The name has the job's time, because a restored cluster gives numbers out again.
    private static String name(JobImage job, int nodeId, Worker worker) {
        return "%d-%d-%d-%d-%d"
                .formatted(job.id(), worker.epoch(), worker.rank(), nodeId, job.submittedAt());
    }

    private void saveNode(List<Ended> logs) {
        logs.sort(Comparator.comparingLong(Ended::at).reversed());
        copying.acquireUninterruptibly();
        try {
            int failures = 0;
            for (Ended log : logs) {
                Path file = files.file(log.name());
                try {
                    // The size limit has deleted it at once, and the next ones are older.
                    if (!Files.exists(file) && copy(log) && !Files.exists(file)) {
                        return;
                    }
                    failures = 0;
                } catch (IOException | ExecutionException failed) {
                    LOG.warn(
                            "a log of job {} was not saved: {}", log.worker().jobId(), "" + failed);
                    if (++failures == MAX_FAILURES_IN_A_ROW) {
                        return;
                    }
                }
            }
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
        } finally {
            copying.release();
        }
    }

    /// {@return whether the node had the log}
    private boolean copy(Ended log) throws IOException, ExecutionException, InterruptedException {
        Worker of = log.worker();
        LogPiece head =
                agents.piece(log.nodeId(), of.jobId(), of.epoch(), of.rank(), -MAX_LOG_BYTES, 1)
                        .get();
        if (!head.known()) {
            return false;
        }
        files.add(
                log.name(),
                log.at(),
                part -> {
                    try (var out =
                            new DataOutputStream(
                                    new BufferedOutputStream(Files.newOutputStream(part)))) {
                        out.writeLong(head.size());
                        copyLines(log, head, out);
                    } catch (ExecutionException unanswered) {
                        throw new IOException(unanswered.getCause());
                    }
                });
        return true;
    }

    private void copyLines(Ended log, LogPiece head, DataOutputStream out)
            throws IOException, ExecutionException, InterruptedException {
        long offset = head.offset();
        while (offset < head.size()) {
            var question =
                    new Question(
                            log.nodeId(),
                            log.worker(),
                            offset,
                            0,
                            "",
                            0,
                            PAGE_BYTES,
                            false,
                            false,
                            true);
            WorkerLines page = agents.lines(question).get();
            if (!page.known() || page.nextOffset() <= offset || out.size() > 4 * MAX_LOG_BYTES) {
                throw new IOException("its node stopped sending it; " + page.problem());
            }
            for (Line block : page.lines()) {
                // A log that is cut begins with a whole line.
                boolean cut = block.offset() > 0 && block.offset() == head.offset();
                for (Line line : cut ? block.split().stream().skip(1).toList() : List.of(block)) {
                    SavedLog.write(out, line);
                }
            }
            offset = page.nextOffset();
        }
    }

    void expire() {
        files.expire();
    }

    /// {@return the node's answer, or the copy's}
    public CompletableFuture<LogPiece> piece(
            Supplier<CompletableFuture<LogPiece>> node,
            int nodeId,
            Worker worker,
            long offset,
            int maxBytes) {
        return orSaved(node, LogPiece::known, nodeId, worker, log -> log.piece(offset, maxBytes));
    }

    /// {@return the node's answer, or the copy's}
    public CompletableFuture<WorkerLines> lines(
            Supplier<CompletableFuture<WorkerLines>> node, Question asked) {
        return orSaved(
                node, WorkerLines::known, asked.nodeId(), asked.worker(), log -> log.lines(asked));
    }

    private <T> CompletableFuture<T> orSaved(
            Supplier<CompletableFuture<T>> node,
            Predicate<T> known,
            int nodeId,
            Worker worker,
            Read<T> read) {
        Optional<Path> file =
                files.isEmpty()
                        ? Optional.empty()
                        : views.anyJob(worker.jobId())
                                .map(job -> files.file(name(job, nodeId, worker)))
                                .filter(Files::exists);
        if (file.isEmpty()) {
            return node.get();
        }
        // A request on the closing stream of a node that has left would only time out.
        if (views.node(nodeId).filter(one -> one.state() == NodeState.UP).isEmpty()) {
            return read(file.get(), read);
        }
        CompletableFuture<T> live = node.get();
        return live.handle((answer, failed) -> failed == null && known.test(answer))
                .thenCompose(answered -> answered ? live : read(file.get(), read));
    }

    private static <T> CompletableFuture<T> read(Path file, Read<T> read) {
        return CompletableFuture.supplyAsync(
                () -> {
                    try (var log = new SavedLog(file)) {
                        return read.from(log);
                    } catch (IOException unreadable) {
                        LOG.warn("{} cannot be read: {}", file, unreadable.toString());
                        throw new UncheckedIOException(unreadable);
                    }
                },
                THREADS);
    }
}
