package io.stoker.api.history;

import io.stoker.api.schema.Doc;
import io.stoker.api.schema.Timestamp;
import org.jspecify.annotations.Nullable;

@Doc("An ended attempt of a job.")
public record PastAttempt(
        int number,
        int workers,
        @Timestamp String placedAt,
        @Timestamp @Nullable String startedAt,
        @Timestamp String endedAt,
        String cause,
        String message) {}
