package io.stoker.api;

import io.stoker.api.job.DependencyList;
import io.stoker.api.schema.AnyOf;
import io.stoker.api.schema.Doc;
import io.stoker.api.schema.RequestBody;
import java.util.List;

@Doc("Pending jobs that wait for the same jobs. The other field is that of `Dependencies`.")
@RequestBody
public record DependenciesJobsRequest(
        @Doc("1 to 10,000 ids, or tasks such as `12_7`") List<String> jobs,
        @AnyOf({String.class, DependencyList.class}) Object dependencies) {}
