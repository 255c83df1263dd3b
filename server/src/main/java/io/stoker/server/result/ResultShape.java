package io.stoker.server.result;

import io.stoker.api.result.ResultStatus;
import io.stoker.model.image.JobImage;
import io.stoker.model.result.JobResult;
import io.stoker.model.result.Part;
import io.stoker.model.result.RunResult;
import io.stoker.server.view.Views;
import java.util.List;
import java.util.Optional;

/// A job's result in the API.
public final class ResultShape {

    /// Of a job without files.
    public static final ResultStatus EMPTY = new ResultStatus("sealed", 0, 0, List.of(), List.of());

    private static final int MAX_LISTED = 20;

    private ResultShape() {}

    /// {@return nothing if the job has written no file}
    public static Optional<ResultStatus> of(JobImage job, Views views) {
        var results = new ResultViews(views);
        return results.record(job.id())
                .map(JobResult::current)
                .filter(run -> !run.parts().isEmpty())
                .map(run -> of(run, results));
    }

    private static ResultStatus of(RunResult run, ResultViews results) {
        List<String> missing =
                results.missing(run, id -> results.isUp(id) || results.isResumable(id));
        boolean whole = run.missing(id -> results.isUp(id) || results.isSuspended(id)).isEmpty();
        boolean sealed =
                run.outcome() != RunResult.Outcome.OPEN && run.needed().allMatch(Part::isSealed);
        return new ResultStatus(
                run.gone().isPresent()
                        ? "deleted"
                        : !whole ? "partial" : sealed ? "sealed" : "open",
                run.needed().mapToLong(part -> part.seal().files()).sum(),
                run.needed().mapToLong(part -> part.seal().bytes()).sum(),
                run.needed()
                        .flatMap(part -> part.places().stream())
                        .map(results::name)
                        .distinct()
                        .limit(MAX_LISTED)
                        .toList(),
                missing.stream().limit(MAX_LISTED).toList());
    }
}
