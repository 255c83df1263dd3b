package io.stoker.api.result;

import io.stoker.api.schema.AnyOf;
import io.stoker.api.schema.Doc;
import io.stoker.api.schema.RequestBody;
import io.stoker.api.schema.SchemaName;
import org.jspecify.annotations.Nullable;

@Doc("What becomes the next version of a name.")
@RequestBody
@SchemaName("ResultSaveRequest")
public record SaveRequest(
        @Doc("a number, or a task such as 12_7") @AnyOf({String.class, Long.class}) Object job,
        @Doc("its newest checkpoint in place of its result") @Nullable Boolean checkpoint) {}
