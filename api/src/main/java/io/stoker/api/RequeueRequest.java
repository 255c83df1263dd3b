package io.stoker.api;

import io.stoker.api.schema.Doc;
import io.stoker.api.schema.RequestBody;
import org.jspecify.annotations.Nullable;

@Doc(
        "How to requeue a job. By default it resumes if it runs, has failed or has reached its time limit, and else starts over.")
@RequestBody
public record RequeueRequest(
        @Doc("at most 1,000 characters") @Nullable String reason,
        @Doc("continue from the last checkpoint; refused if there is none")
                @Nullable Boolean resume,
        @Doc("start from the beginning") @Nullable Boolean restart,
        @Doc("leave a job or task alone that has ended") @Nullable Boolean ifRunning) {}
