package io.stoker.api;

import io.stoker.api.schema.Doc;
import io.stoker.api.schema.Omitted;
import org.jspecify.annotations.Nullable;

@Doc("The position of a page in its list.")
public record ListMetadata(
        @Doc("token of the next page; null on the last one") @Nullable String continue_,
        long remainingItemCount,
        @Doc("items that pass the filters") long total,
        String resourceVersion,
        @Doc("what the list lacks, such as a gap in the history") @Omitted
                @Nullable String warning) {}
