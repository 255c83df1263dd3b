package io.stoker.api;

import io.stoker.api.schema.Doc;
import io.stoker.api.schema.RequestBody;
import org.jspecify.annotations.Nullable;

@Doc("How a job is cancelled.")
@RequestBody
public record CancelRequest(
        @Doc("at most 1,000 characters") @Nullable String reason,
        @Doc("kill its workers now, also those of a job that has ended") @Nullable Boolean force) {}
