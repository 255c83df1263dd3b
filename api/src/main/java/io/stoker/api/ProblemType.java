package io.stoker.api;

import io.stoker.api.schema.Doc;

@Doc("What an error code means.")
public record ProblemType(String code, String type, int status, String title, String help) {}
