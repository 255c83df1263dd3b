package io.stoker.server.port;

import io.stoker.model.edge.Duplex;
import io.stoker.server.port.Controller.LogPiece;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;

/// Reads workers' logs from their nodes.
public interface NodeLogs {

    /// A cluster without nodes.
    NodeLogs NONE =
            new NodeLogs() {
                @Override
                public CompletableFuture<LogPiece> piece(
                        int nodeId, long jobId, long epoch, int rank, long offset, int mostBytes) {
                    return CompletableFuture.completedFuture(
                            new LogPiece(false, 0, 0, new byte[0]));
                }

                @Override
                public CompletableFuture<WorkerLines> lines(WorkerLines.Question question) {
                    return CompletableFuture.completedFuture(
                            WorkerLines.missing(question, "there are no nodes"));
                }
            };

    /// Reads bytes, as [Controller#readLog] says.
    CompletableFuture<LogPiece> piece(
            int nodeId, long jobId, long epoch, int rank, long offset, int mostBytes);

    /// Reads lines.
    CompletableFuture<WorkerLines> lines(WorkerLines.Question question);

    /// {@return a connection to a worker's agent} Fails with an `IOException` that says why.
    default CompletableFuture<Duplex> tunnel(TunnelRequest request) {
        return CompletableFuture.failedFuture(
                new IOException("its node is simulated or not connected"));
    }
}
