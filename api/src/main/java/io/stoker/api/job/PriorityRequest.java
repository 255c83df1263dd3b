package io.stoker.api.job;

import io.stoker.api.schema.AnyOf;
import io.stoker.api.schema.Doc;
import io.stoker.api.schema.RequestBody;
import io.stoker.api.schema.SchemaName;

@Doc("A job's new priority.")
@RequestBody
@SchemaName("Priority")
public record PriorityRequest(
        @Doc(
                        "a number, or `critical`, `high`, `production`, `normal`, `batch`, `low` or "
                                + "`best_effort`")
                @AnyOf({String.class, Integer.class})
                Object priority) {}
