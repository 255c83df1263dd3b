package io.stoker.api.job;

import io.stoker.api.schema.Doc;
import io.stoker.api.schema.Timestamp;
import io.stoker.api.schema.Values;
import org.jspecify.annotations.Nullable;

@Doc("Whether a job's deadline is guaranteed.")
public record DeadlineStatus(
        @Timestamp @Nullable String at,
        @Values({"guaranteed", "best effort"}) String answer,
        boolean atRisk,
        @Timestamp @Nullable String startsBy,
        @Timestamp @Nullable String endsBy) {}
