package io.stoker.api.compat;

import io.stoker.api.schema.Doc;
import java.util.List;

@Doc("The newest jobs that have a `task_id`.")
public record TaskList(List<TaskStatus> tasks, int total) {}
