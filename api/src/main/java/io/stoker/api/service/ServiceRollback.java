package io.stoker.api.service;

import io.stoker.api.schema.Doc;
import io.stoker.api.schema.RequestBody;
import org.jspecify.annotations.Nullable;

@RequestBody
public record ServiceRollback(
        @Doc("default: the one before the present") @Nullable Integer revision) {}
