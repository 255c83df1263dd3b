package io.stoker.api.job;

import io.stoker.api.schema.AnyOf;
import io.stoker.api.schema.Doc;
import io.stoker.api.schema.Quantity;
import io.stoker.api.schema.RequestBody;
import io.stoker.api.schema.Values;
import java.util.List;
import org.jspecify.annotations.Nullable;

@Doc("Dependencies as a list of conditions.")
@RequestBody
public record DependencyList(
        @Doc("whether one condition is enough") @Nullable Boolean any, List<Condition> on) {

    public record Condition(
            @Values({
                        "after",
                        "afterany",
                        "afterok",
                        "afternotok",
                        "aftercorr",
                        "best",
                        "singleton"
                    })
                    String kind,
            @Doc("a number or a `task_id`") @AnyOf({String.class, Long.class}) @Nullable Object job,
            @Quantity @Nullable Object delay) {}
}
