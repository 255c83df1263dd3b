package io.stoker.api.compat;

import io.stoker.api.schema.Doc;
import io.stoker.api.schema.Timestamp;
import java.util.List;
import org.jspecify.annotations.Nullable;

@Doc("A summary of a task.")
public record TaskStatus(
        String task_id,
        long job_id,
        String status,
        @Nullable Double duration,
        double memory_required,
        int priority,
        int attempt,
        int retries,
        List<String> nodes,
        boolean virtual,
        @Nullable String reason,
        @Timestamp @Nullable String submitted_at,
        @Timestamp @Nullable String started_at,
        @Timestamp @Nullable String finished_at,
        @Nullable Integer exit_code,
        String message) {}
