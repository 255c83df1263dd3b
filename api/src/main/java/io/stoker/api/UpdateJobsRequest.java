package io.stoker.api;

import io.stoker.api.schema.AnyOf;
import io.stoker.api.schema.Doc;
import io.stoker.api.schema.RequestBody;
import java.util.List;
import org.jspecify.annotations.Nullable;

@Doc("Jobs that are updated together. The other fields are those of `JobUpdate`.")
@RequestBody
public record UpdateJobsRequest(
        @Doc("1 to 10,000 ids, or tasks such as `12_7`") List<String> jobs,
        @Nullable String time,
        @AnyOf({String.class, Integer.class}) @Nullable Object priority,
        @Nullable String queue) {}
