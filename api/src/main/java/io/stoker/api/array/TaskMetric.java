package io.stoker.api.array;

import io.stoker.api.schema.Doc;

@Doc("A metric that tasks of an array have reported.")
public record TaskMetric(
        String name,
        @Doc("how many have reported it") int tasks,
        @Doc("how many of them last reported NaN or infinity") int notFinite) {}
