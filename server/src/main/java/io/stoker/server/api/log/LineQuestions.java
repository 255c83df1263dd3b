package io.stoker.server.api.log;

import io.stoker.server.port.WorkerLines;
import io.stoker.server.port.WorkerLines.Question;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

/// Asks nodes for lines. For a node that does not answer, it gives those that were read before.
final class LineQuestions {
    static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(8);

    private final Function<Question, CompletableFuture<WorkerLines>> nodes;
    private final RememberedLines remembered = new RememberedLines();

    /// @param nodes refuses a caller who may not read the job
    LineQuestions(Function<Question, CompletableFuture<WorkerLines>> nodes) {
        this.nodes = nodes;
    }

    /// A question on its way to a node.
    record Asked(Question question, CompletableFuture<WorkerLines> answer) {}

    Asked send(Question question) {
        return new Asked(question, nodes.apply(question));
    }

    /// {@return one worker's lines, or why there are none}
    WorkerLines ask(Question question) {
        long untilNanos = System.nanoTime() + TIMEOUT_NANOS;
        return await(send(question), untilNanos);
    }

    WorkerLines await(Asked asked, long untilNanos) {
        Question question = asked.question();
        String problem;
        try {
            long left = Math.max(0, untilNanos - System.nanoTime());
            WorkerLines lines = asked.answer().get(left, TimeUnit.NANOSECONDS);
            if (lines.known()) {
                remembered.keep(question, lines);
                return lines;
            }
            if (!lines.deleted().isEmpty()) {
                return lines;
            }
            problem = lines.problem();
        } catch (ExecutionException | TimeoutException late) {
            problem = "its node does not answer";
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
            problem = "the server is shutting down";
        }
        WorkerLines nothing = WorkerLines.missing(question, problem);
        return problem.isEmpty()
                ? nothing
                : remembered
                        .answer(question, problem + "; this is what was read before")
                        .orElse(nothing);
    }
}
