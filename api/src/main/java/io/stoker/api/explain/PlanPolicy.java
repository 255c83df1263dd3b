package io.stoker.api.explain;

import io.stoker.api.schema.Doc;

@Doc("The policies under which a plan was made.")
public record PlanPolicy(
        String order,
        String place,
        String backfill,
        String preemption,
        boolean elastic,
        boolean strict) {}
