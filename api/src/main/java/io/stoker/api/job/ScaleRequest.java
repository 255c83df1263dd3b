package io.stoker.api.job;

import io.stoker.api.schema.Doc;
import io.stoker.api.schema.Range;
import io.stoker.api.schema.RequestBody;
import io.stoker.api.schema.SchemaName;

@Doc("The size of an elastic job.")
@RequestBody
@SchemaName("Size")
public record ScaleRequest(
        @Doc("0 leaves the size to the scheduler again") @Range(min = 0, max = 100_000)
                int workers) {}
