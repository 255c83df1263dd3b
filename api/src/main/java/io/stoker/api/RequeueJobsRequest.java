package io.stoker.api;

import io.stoker.api.schema.Doc;
import io.stoker.api.schema.RequestBody;
import java.util.List;
import org.jspecify.annotations.Nullable;

@Doc("Jobs that are requeued together. The other fields are those of `RequeueRequest`.")
@RequestBody
public record RequeueJobsRequest(
        @Doc("1 to 10,000 ids, or tasks such as `12_7`") List<String> jobs,
        @Nullable String reason,
        @Nullable Boolean resume,
        @Nullable Boolean restart,
        @Nullable Boolean ifRunning) {}
