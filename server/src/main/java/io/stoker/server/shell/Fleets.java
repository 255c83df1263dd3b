package io.stoker.server.shell;

import io.stoker.control.Fleet;
import io.stoker.model.worker.Order;
import io.stoker.server.pool.SavedLogs;
import io.stoker.server.port.Controller.LogPiece;
import io.stoker.server.port.JobSignals;
import io.stoker.server.port.NodeLogs;
import io.stoker.server.port.WorkerLines;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Finds the fleet of a node, for orders, signals and logs. Safe for any thread.
final class Fleets {
    private static final Logger LOG = LoggerFactory.getLogger(Fleets.class);

    private final List<Fleet> fleets = new CopyOnWriteArrayList<>();
    private volatile NodeLogs logs = NodeLogs.NONE;
    private volatile Optional<SavedLogs> saved = Optional.empty();

    void add(Fleet fleet) {
        fleets.add(fleet);
    }

    void defaultLogs(NodeLogs reader) {
        logs = reader;
    }

    void send(Order order) {
        for (Fleet fleet : fleets) {
            if (fleet.owns(order.nodeId())) {
                fleet.carryOut(order);
                return;
            }
        }
        LOG.debug("node {} is not connected; its order waits until it is", order.nodeId());
    }

    boolean tell(long jobId, JobSignals.Notice notice) {
        return fleets.stream()
                .anyMatch(fleet -> fleet instanceof JobSignals nodes && nodes.tell(jobId, notice));
    }

    void saveLogsWith(SavedLogs copies) {
        saved = Optional.of(copies);
    }

    boolean mayRemove(int nodeId) {
        return saved.map(copies -> copies.mayRemove(nodeId)).orElse(true);
    }

    CompletableFuture<LogPiece> piece(int nodeId, WorkerLines.Worker of, long offset, int bytes) {
        Supplier<CompletableFuture<LogPiece>> live =
                () ->
                        logsOf(nodeId)
                                .piece(nodeId, of.jobId(), of.epoch(), of.rank(), offset, bytes);
        return saved.map(copies -> copies.piece(live, nodeId, of, offset, bytes)).orElseGet(live);
    }

    CompletableFuture<WorkerLines> lines(WorkerLines.Question question) {
        Supplier<CompletableFuture<WorkerLines>> live =
                () -> logsOf(question.nodeId()).lines(question);
        return saved.map(copies -> copies.lines(live, question)).orElseGet(live);
    }

    NodeLogs logsOf(int nodeId) {
        for (Fleet fleet : fleets) {
            if (fleet instanceof NodeLogs own && fleet.owns(nodeId)) {
                return own;
            }
        }
        return logs;
    }

    void close() {
        fleets.forEach(Fleet::close);
    }
}
