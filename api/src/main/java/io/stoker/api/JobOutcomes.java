package io.stoker.api;

import io.stoker.api.schema.Doc;
import io.stoker.api.schema.Omitted;
import java.util.List;
import org.jspecify.annotations.Nullable;

@Doc("What came of a change to many jobs, in the order of the request.")
public record JobOutcomes(String apiVersion, String kind, List<JobOutcome> items) {

    public record JobOutcome(
            @Doc("as the request names it") String job,
            @Doc("null for an unknown job, as are `name` and `state`") @Nullable Long id,
            @Nullable String name,
            @Doc("after the change") @Nullable String state,
            @Doc("why this job was not changed") @Omitted @Nullable ProblemDetails problem,
            @Doc("of a requeue: what it leaves behind") @Omitted @Nullable List<String> warnings) {}
}
