package io.stoker.api.array;

import io.stoker.api.schema.Doc;
import java.util.Map;
import org.jspecify.annotations.Nullable;

@Doc("One task of an array, with its values and the last metrics that it reported.")
public record TaskSummary(
        long id,
        @Doc("such as `12_7`") String name,
        int index,
        @Doc(
                        "as of a job, or `STOPPED` by `search`; `UNKNOWN` for an unsuccessful task whose record has expired")
                String state,
        @Doc("the number of its newest attempt; 0 if it has not run or its record has expired")
                int attempt,
        @Nullable Integer exitCode,
        @Doc("of `matrix`; empty for other users") Map<String, String> values,
        @Nullable Long step,
        @Doc("null for NaN and infinity; other users see only step times")
                Map<String, @Nullable Double> metrics,
        @Doc("whether it is the best so far by `search.metric`") boolean best) {}
