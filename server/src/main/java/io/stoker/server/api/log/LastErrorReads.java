package io.stoker.server.api.log;

import static io.stoker.api.ApiVersion.V1;

import io.stoker.api.explain.LastError;
import io.stoker.model.Cause;
import io.stoker.model.JobState;
import io.stoker.model.image.AttemptImage;
import io.stoker.model.image.JobImage;
import io.stoker.model.image.WorkerImage;
import io.stoker.server.api.job.JobNumbers;
import io.stoker.server.http.Reply;
import io.stoker.server.http.Request;
import io.stoker.server.port.Controller;
import io.stoker.server.port.WorkerLines;
import io.stoker.server.view.Ranks;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/// Reads the end of a failed worker's log from its node.
final class LastErrorReads {
    private static final int SEARCHED_LINES = 200;
    private static final int SHOWN_LINES = 10;
    private static final int MAX_BYTES = 512 << 10;

    private final Controller controller;
    private final LineQuestions lines;

    LastErrorReads(Controller controller, LineQuestions lines) {
        this.controller = controller;
        this.lines = lines;
    }

    Reply read(Request request) {
        JobImage named = JobNumbers.job(request, controller.views());
        JobImage job =
                controller
                        .views()
                        .tasksOf(named)
                        .filter(task -> task.state() != JobState.COMPLETED)
                        .filter(task -> failedAttempt(task).isPresent())
                        .findFirst()
                        .orElse(named);
        return Reply.json(
                failedAttempt(job)
                        .map(attempt -> read(job, attempt))
                        .orElseGet(() ->
                                new LastError(
                                        V1,
                                        "LastError",
                                        job.id(),
                                        null,
                                        null,
                                        null,
                                        List.of(),
                                        "")));
    }

    private static Optional<AttemptImage> failedAttempt(JobImage job) {
        return job.attempts().reversed().stream()
                .filter(one -> one.cause().filter(LastErrorReads::isFailure).isPresent())
                .filter(one -> !one.workers().isEmpty())
                .findFirst();
    }

    private static boolean isFailure(Cause cause) {
        return switch (cause) {
            case USER_ERROR, OUT_OF_MEMORY, MISSING_OUTPUT, NODE, GPU, NETWORK, HANG -> true;
            case SUCCESS,
                    TIMEOUT,
                    DEADLINE,
                    PREEMPTED,
                    CANCELLED,
                    REQUEUED,
                    UNSCHEDULABLE,
                    RESIZED,
                    MIGRATED ->
                    false;
        };
    }

    private LastError read(JobImage job, AttemptImage attempt) {
        Ranks ranks = Ranks.of(job, attempt);
        WorkerImage worker =
                Ranks.failed(attempt, attempt.cause().orElseThrow())
                        .or(() -> firstFailed(ranks))
                        .orElse(attempt.workers().getFirst());
        var which = new WorkerLines.Worker(job.id(), attempt.epoch(), worker.allocation().rank());
        int nodeId = worker.allocation().nodeId();
        WorkerLines answer =
                lines.ask(
                        new WorkerLines.Question(
                                nodeId, which, 0, 0, "", SEARCHED_LINES, MAX_BYTES, false));
        List<String> visible = ErrorLines.visible(answer.lines());
        return new LastError(
                V1,
                "LastError",
                job.id(),
                attempt.number(),
                ranks.rank(worker),
                ErrorLines.last(visible).orElse(null),
                visible.subList(Math.max(0, visible.size() - SHOWN_LINES), visible.size()),
                problem(answer));
    }

    private static Optional<WorkerImage> firstFailed(Ranks ranks) {
        // The other ranks usually fail because of the first one.
        return ranks.current().stream()
                .filter(one -> one.exit().filter(end -> isFailure(end.cause())).isPresent())
                .min(Comparator.comparingLong(WorkerImage::exitedAt));
    }

    private static String problem(WorkerLines answer) {
        if (answer.known() || !answer.problem().isEmpty()) {
            return answer.problem();
        }
        return answer.deleted().isEmpty() ? "its node has no log of it" : answer.deleted();
    }
}
