package io.stoker.api.explain;

import io.stoker.api.schema.Doc;

@Doc("One reason why a job cannot start.")
public record WaitReason(String reason, String message) {}
