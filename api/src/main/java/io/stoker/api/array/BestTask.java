package io.stoker.api.array;

import io.stoker.api.schema.Doc;
import java.util.Map;
import org.jspecify.annotations.Nullable;

@Doc("The completed task of a sweep with the best last value of `search.metric`.")
public record BestTask(
        long id,
        @Doc("such as `12_7`") String name,
        @Doc("null for other users") @Nullable Double value,
        @Doc("of `matrix`; empty for other users") Map<String, String> values) {}
