package io.stoker.api.access;

import io.stoker.api.schema.Doc;
import io.stoker.api.schema.RequestBody;
import org.jspecify.annotations.Nullable;

@Doc(
        "New limits of a key, written as at its creation. `none` removes one, and one that is left out stays.")
@RequestBody
public record ModelKeyChange(
        @Nullable String rate,
        @Nullable String maxOpen,
        @Doc("with another kind of period, the count starts again") @Nullable String tokens) {}
