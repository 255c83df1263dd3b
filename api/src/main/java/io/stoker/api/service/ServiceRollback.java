package io.stoker.api.service;

import io.stoker.api.schema.Doc;
import io.stoker.api.schema.RequestBody;
import org.jspecify.annotations.Nullable;

@Doc("The revision to roll out again.")
@RequestBody
public record ServiceRollback(
        @Doc("default: the one before the present") @Nullable Integer revision) {}
