package io.stoker.api.explain;

import io.stoker.api.schema.Doc;

@Doc("A change that would let a job start.")
public record Remedy(String change, String startsIn, @Doc("who can make the change") String who) {}
