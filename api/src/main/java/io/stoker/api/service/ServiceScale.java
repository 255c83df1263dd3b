package io.stoker.api.service;

import io.stoker.api.schema.Doc;
import io.stoker.api.schema.RequestBody;
import org.jspecify.annotations.Nullable;

@Doc("A fixed number of replicas, or the bounds of autoscaling; a bound that is left out stays.")
@RequestBody
public record ServiceScale(
        @Nullable Integer replicas, @Nullable Integer min, @Nullable Integer max) {}
