package io.stoker.api;

import io.stoker.api.schema.AnyOf;
import io.stoker.api.schema.Doc;
import io.stoker.api.schema.RequestBody;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

@Doc("Waiting jobs that get one selector. The other fields are those of `NodeSelectorRequest`.")
@RequestBody
public record NodeSelectorJobsRequest(
        @Doc("1 to 10,000 ids, or tasks such as `12_7`") List<String> jobs,
        @Doc("its length times the number of jobs is at most 4,194,304")
                @AnyOf({String.class, Map.class})
                Object nodeSelector,
        @Nullable String role) {}
