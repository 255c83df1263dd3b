package io.stoker.api;

import io.stoker.api.schema.Doc;
import io.stoker.api.schema.RequestBody;
import java.util.List;
import org.jspecify.annotations.Nullable;

@Doc("Jobs that are cancelled together, and how.")
@RequestBody
public record CancelJobsRequest(
        @Doc("1 to 10,000 ids, or tasks such as `12_7`") List<String> jobs,
        @Doc("at most 1,000 characters") @Nullable String reason,
        @Doc("kill their workers now, also those of a job that has ended")
                @Nullable Boolean force) {}
