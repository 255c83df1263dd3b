package io.stoker.api.array;

import io.stoker.api.schema.Doc;
import io.stoker.api.schema.Values;
import org.jspecify.annotations.Nullable;

@Doc("How a sweep draws its tasks, stops the weak ones and chooses the best.")
public record Search(
        @Doc("a number that the tasks report; `hidden` for other users") @Nullable String metric,
        @Doc("only a metric with `loss` in its name needs none") @Values({"min", "max"})
                @Nullable String goal,
        @Values({"halving", "none"}) @Nullable String stop,
        @Doc("how many tasks are drawn from `matrix`") @Nullable Integer trials,
        @Nullable Long seed) {}
