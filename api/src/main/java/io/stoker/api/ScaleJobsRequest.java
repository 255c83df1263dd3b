package io.stoker.api;

import io.stoker.api.schema.Doc;
import io.stoker.api.schema.Range;
import io.stoker.api.schema.RequestBody;
import java.util.List;

@Doc("Elastic jobs that get one size. The other field is that of `Size`.")
@RequestBody
public record ScaleJobsRequest(
        @Doc("1 to 10,000 ids, or tasks such as `12_7`") List<String> jobs,
        @Range(min = 0, max = 100_000) int workers) {}
