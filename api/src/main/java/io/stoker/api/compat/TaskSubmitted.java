package io.stoker.api.compat;

import io.stoker.api.schema.Doc;

@Doc("The reply to `POST /tasks`.")
public record TaskSubmitted(String task_id, long job_id, String status) {}
