package io.stoker.api.compat;

import io.stoker.api.schema.Doc;

@Doc("The reply to `POST /submit`.")
public record Submitted(long job_id, String status) {}
