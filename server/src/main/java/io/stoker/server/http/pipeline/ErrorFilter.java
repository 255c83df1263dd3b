package io.stoker.server.http.pipeline;

import io.stoker.server.access.NotAllowedException;
import io.stoker.server.change.ConflictException;
import io.stoker.server.history.HistoryUnavailableException;
import io.stoker.server.http.Problem;
import io.stoker.server.http.ProblemCode;
import io.stoker.server.http.ProblemException;
import io.stoker.server.http.Reply;
import io.stoker.server.http.Request;
import io.stoker.server.http.Route;
import io.stoker.server.metrics.HttpMetrics;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Turns every exception into a problem reply, and counts the refusals of access.
final class ErrorFilter implements Filter {
    private static final Logger LOG = LoggerFactory.getLogger(ErrorFilter.class);

    private final HttpMetrics metrics;

    ErrorFilter(HttpMetrics metrics) {
        this.metrics = metrics;
    }

    @Override
    public Reply apply(Request request, Route.Handler next) {
        try {
            return next.handle(request);
        } catch (RuntimeException failure) {
            Problem problem = expected(failure).orElseGet(() -> internal(request, failure));
            if (problem.status() == 401 || problem.status() == 403) {
                metrics.refused(problem.code().code());
            }
            Reply.Full reply = Reply.problem(problem, request.path(), request.id());
            if (problem.status() == 401
                    && request.client().certificate().isPresent()
                    && request.header("authorization").isEmpty()) {
                // Only a new connection can present a renewed certificate.
                reply = reply.with("Connection", "close");
            }
            return problem.status() == 401 ? reply.with("WWW-Authenticate", "Bearer") : reply;
        }
    }

    /// {@return the problem that an exception stands for; empty for a bug}
    static Optional<Problem> expected(RuntimeException failure) {
        return switch (failure) {
            case ProblemException e -> Optional.of(e.problem());
            case HistoryUnavailableException e ->
                    Optional.of(
                            Problem.of(
                                    ProblemCode.HISTORY_UNAVAILABLE,
                                    String.valueOf(e.getMessage())));
            case ConflictException e ->
                    Optional.of(
                            Problem.of(
                                    e.isPrecondition()
                                            ? ProblemCode.PRECONDITION_FAILED
                                            : ProblemCode.OVERLOADED,
                                    String.valueOf(e.getMessage())));
            case NotAllowedException e ->
                    Optional.of(Problem.of(ProblemCode.FORBIDDEN, String.valueOf(e.getMessage())));
            default -> Optional.empty();
        };
    }

    private static Problem internal(Request request, RuntimeException bug) {
        LOG.error("request {} {} {}: {}", request.id(), request.method(), request.path(), bug, bug);
        return Problem.of(
                ProblemCode.INTERNAL, "internal error; see the server's log for " + request.id());
    }
}
