package io.stoker.api.compat;

import io.stoker.api.schema.Doc;

@Doc("The reply to `POST /scheduler/run`.")
public record Planned(String status, int pending, int running) {}
