package io.stoker.server.http;

import io.stoker.api.ProblemDetails;
import io.stoker.model.capacity.GpuRequest;
import io.stoker.model.command.Rejection;
import io.stoker.model.gang.GangRequest;
import io.stoker.model.image.NodeImage;
import io.stoker.model.text.Plural;
import io.stoker.server.view.Views;
import io.stoker.spec.document.FileProblem;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// An error for the caller, in the words of RFC 9457.
///
/// @param detail what was expected, what was found
/// @param errors the fields that are wrong
/// @param jobId the job it is about, 0 for none
/// @param retryAfterSeconds when to come again, 0 when that would not help
/// @param feasibleEndAt the earliest deadline that could be promised, epoch ms; 0 where none was
///   asked for or none can
/// @param rule the queue's rule that refuses a job
public record Problem(
        ProblemCode code,
        String detail,
        List<FileProblem> errors,
        long jobId,
        int retryAfterSeconds,
        long feasibleEndAt,
        Optional<Rejection.NotAdmitted.Rule> rule) {

    public Problem {
        errors = List.copyOf(errors);
    }

    public Problem(
            ProblemCode code,
            String detail,
            List<FileProblem> errors,
            long jobId,
            int retryAfterSeconds) {
        this(code, detail, errors, jobId, retryAfterSeconds, 0, Optional.empty());
    }

    public static Problem of(ProblemCode code, String detail) {
        int retry =
                switch (code) {
                    case OVERLOADED, NO_LEADER, UNCERTAIN, NOT_LEADER, NOT_READY -> 1;
                    default -> 0;
                };
        return new Problem(code, detail, List.of(), 0, retry);
    }

    static Problem of(String code, String detail) {
        return of(ProblemCode.ofCode(code).orElse(ProblemCode.INTERNAL), detail);
    }

    /// {@return a wrong query parameter, to be thrown}
    public static ProblemException parameter(String name, String detail) {
        return new ProblemException(of(ProblemCode.INVALID_PARAMETER, name + ": " + detail));
    }

    /// {@return what a body's problems amount to; the first decides the code}
    public static Problem ofFields(List<FileProblem> all) {
        List<FileProblem> problems = FileProblem.brief(all);
        FileProblem first = problems.getFirst();
        StringBuilder detail = new StringBuilder();
        for (FileProblem problem : problems) {
            detail.append(detail.isEmpty() ? "" : "; ").append(problem.line());
        }
        ProblemCode code = ProblemCode.ofCode(first.code()).orElse(ProblemCode.INVALID_FIELD);
        return new Problem(code, detail.toString(), problems, 0, 0);
    }

    /// {@return the brain's refusal}
    public static Problem of(Rejection rejection) {
        long feasible =
                rejection instanceof Rejection.DeadlineInfeasible no ? no.earliestEndAt() : 0;
        return new Problem(
                ProblemCode.of(rejection),
                rejection.message(),
                List.of(),
                jobOf(rejection),
                0,
                feasible,
                cause(rejection) instanceof Rejection.NotAdmitted refused
                        ? Optional.of(refused.rule())
                        : Optional.empty());
    }

    private static Rejection cause(Rejection rejection) {
        return rejection instanceof Rejection.WorkflowRefused refused ? refused.why() : rejection;
    }

    /// {@return the brain's refusal, with the size of the largest node if a worker exceeds it}
    public static Problem of(Rejection rejection, Views views) {
        Problem plain = of(rejection);
        String detail = plain.detail;
        if (cause(rejection) instanceof Rejection.GangTooLarge tooLarge) {
            detail += tooLarge.request().map(request -> largestNode(request, views)).orElse("");
        }
        return new Problem(
                plain.code, detail, List.of(), plain.jobId, 0, plain.feasibleEndAt, plain.rule);
    }

    // Counts the nodes that a pool could start too.
    private static String largestNode(GangRequest request, Views views) {
        GpuRequest gpus = request.worker().gpus();
        int largest =
                Stream.concat(
                                Stream.concat(
                                                views.nodes().stream(),
                                                views.suspendedNodes().stream())
                                        .map(NodeImage::spec),
                                views.pools().stream()
                                        .flatMap(pool -> pool.shape(List.of()).stream()))
                        .filter(node -> node.realm() == request.realm())
                        .mapToInt(node -> node.gpus().size())
                        .max()
                        .orElse(0);
        if (gpus.wantsMig() || gpus.fractional() || largest >= gpus.count()) {
            return "";
        }
        return largest == 0
                ? "; no node has a GPU"
                : "; the largest node has " + Plural.of(largest, "GPU");
    }

    /// {@return the same without a job, because a dry run keeps none}
    static Problem ofDryRun(Rejection rejection, Views views) {
        Problem real = of(rejection, views);
        return new Problem(real.code, real.detail, List.of(), 0, 0, real.feasibleEndAt, real.rule);
    }

    private static long jobOf(Rejection rejection) {
        if (rejection instanceof Rejection.GangTooLarge tooLarge) {
            return tooLarge.jobId();
        }
        if (rejection instanceof Rejection.RolesTooLarge tooLarge) {
            return tooLarge.jobId();
        }
        if (rejection instanceof Rejection.NoSuchGpus noSuch) {
            return noSuch.jobId();
        }
        if (rejection instanceof Rejection.DeadlineImpossible impossible) {
            return impossible.jobId();
        }
        if (rejection instanceof Rejection.DeadlineInfeasible infeasible) {
            return infeasible.jobId();
        }
        if (rejection instanceof Rejection.DuplicateTaskId duplicate) {
            return duplicate.jobId();
        }
        return rejection instanceof Rejection.KeyReused reused ? reused.jobId() : 0;
    }

    public int status() {
        return code.status();
    }

    public ProblemDetails json(String instance, String requestId) {
        return new ProblemDetails(
                "/problems/" + code.code(),
                code.title(),
                code.status(),
                detail,
                instance,
                code.code(),
                requestId,
                code.wayOut(),
                jobId == 0 ? null : jobId,
                Json.time(feasibleEndAt),
                retryAfterSeconds > 0 ? retryAfterSeconds : null,
                errors.isEmpty() ? null : errors.stream().map(Problem::json).toList(),
                rule.map(Enum::name).orElse(null));
    }

    private static ProblemDetails.FieldError json(FileProblem error) {
        return new ProblemDetails.FieldError(
                error.pointer(),
                error.message(),
                error.code(),
                error.mark().line(),
                error.mark().column(),
                error.allowed().isEmpty() ? null : error.allowed());
    }
}
