package io.stoker.server.agents;

import io.stoker.protocol.proto.LogChunk;
import io.stoker.protocol.proto.LogLines;
import io.stoker.protocol.proto.ReadLines;
import io.stoker.protocol.proto.ReadLog;
import io.stoker.protocol.proto.ToAgent;
import io.stoker.server.port.Controller.LogPiece;
import io.stoker.server.port.NodeLogs;
import io.stoker.server.port.WorkerLines;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntPredicate;

/// Asks agents for what their workers printed, and finds the question to each answer. Safe for use
/// by several threads.
final class LogQuestions implements NodeLogs {

    private static final int TIMEOUT_SECONDS = 10;

    private final Reconnects sessions;
    private final Map<Long, CompletableFuture<LogPiece>> pieces = new ConcurrentHashMap<>();
    private final Map<Long, CompletableFuture<WorkerLines>> lines = new ConcurrentHashMap<>();
    private final IntPredicate suspended;
    private final AtomicLong next = new AtomicLong(1);

    LogQuestions(Reconnects sessions, IntPredicate suspended) {
        this.suspended = suspended;
        this.sessions = sessions;
    }

    private <T> CompletableFuture<T> ask(
            int nodeId,
            AgentSession session,
            Map<Long, CompletableFuture<T>> waiting,
            long request,
            ToAgent question) {
        var answer = new CompletableFuture<T>();
        waiting.put(request, answer);
        sessions.ask(nodeId, session, question, answer);
        return answer.orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .whenComplete((_, _) -> waiting.remove(request));
    }

    @Override
    public CompletableFuture<LogPiece> piece(
            int nodeId, long jobId, long epoch, int rank, long offset, int mostBytes) {
        AgentSession session = sessions.await(nodeId);
        if (session == null) {
            return CompletableFuture.completedFuture(new LogPiece(false, 0, 0, new byte[0]));
        }
        long request = next.getAndIncrement();
        ReadLog question =
                ReadLog.newBuilder()
                        .setRequest(request)
                        .setJobId(jobId)
                        .setEpoch(epoch)
                        .setRank(rank)
                        .setOffset(offset)
                        .setMostBytes(mostBytes)
                        .build();
        ToAgent message = ToAgent.newBuilder().setReadLog(question).build();
        return ask(nodeId, session, pieces, request, message);
    }

    @Override
    public CompletableFuture<WorkerLines> lines(WorkerLines.Question asked) {
        AgentSession session = sessions.await(asked.nodeId());
        if (session == null) {
            return CompletableFuture.completedFuture(
                    WorkerLines.missing(
                            asked,
                            suspended.test(asked.nodeId())
                                    ? "its node is suspended; the log can be read when its pool has resumed it"
                                    : "its node is not connected"));
        }
        long request = next.getAndIncrement();
        ReadLines question =
                ReadLines.newBuilder()
                        .setRequest(request)
                        .setJobId(asked.worker().jobId())
                        .setEpoch(asked.worker().epoch())
                        .setRank(asked.worker().rank())
                        .setOffset(asked.offset())
                        .setSinceAt(asked.sinceAt())
                        .setPattern(asked.pattern())
                        .setTail(asked.tail())
                        .setMostBytes(asked.mostBytes())
                        .setWhole(asked.whole())
                        .setWatch(asked.watch())
                        .setJoined(asked.joined())
                        .build();
        ToAgent message = ToAgent.newBuilder().setReadLines(question).build();
        return ask(asked.nodeId(), session, lines, request, message);
    }

    void answered(LogChunk m) {
        Optional.ofNullable(pieces.get(m.getRequest()))
                .ifPresent(waiting ->
                        waiting.complete(
                                new LogPiece(
                                        m.getKnown(),
                                        m.getOffset(),
                                        m.getSize(),
                                        m.getData().toByteArray(),
                                        m.getDeleted())));
    }

    void answered(LogLines m) {
        Optional.ofNullable(lines.get(m.getRequest()))
                .ifPresent(waiting ->
                        waiting.complete(
                                new WorkerLines(
                                        m.getKnown(),
                                        m.getLinesList().stream().map(LogQuestions::line).toList(),
                                        m.getNextOffset(),
                                        m.getReachedAt(),
                                        m.getMore(),
                                        m.getProblem(),
                                        m.getDeleted(),
                                        m.getWatched(),
                                        m.getDropped())));
    }

    private static WorkerLines.Line line(LogLines.Line m) {
        return new WorkerLines.Line(
                m.getOffset(), m.getAt(), m.getText().toByteArray(), m.getOpen());
    }

    /// Ends the open questions, because the agents have left for another leader.
    void abort() {
        pieces.values().forEach(one -> one.complete(new LogPiece(false, 0, 0, new byte[0])));
        lines.values()
                .forEach(one ->
                        one.completeExceptionally(new IOException("the leader has changed")));
    }
}
