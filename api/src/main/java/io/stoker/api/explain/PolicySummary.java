package io.stoker.api.explain;

import io.stoker.api.schema.Doc;

@Doc("The main scheduling policies.")
public record PolicySummary(String order, String place, boolean strict) {}
