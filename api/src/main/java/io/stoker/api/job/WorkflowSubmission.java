package io.stoker.api.job;

import io.stoker.api.schema.AlsoKeysOf;
import io.stoker.api.schema.AnyOf;
import io.stoker.api.schema.Doc;
import io.stoker.api.schema.RequestBody;
import io.stoker.api.schema.SchemaName;
import java.util.Map;
import org.jspecify.annotations.Nullable;

@Doc(
        "Several jobs that are submitted together, all or none. Keys of a job file at the top apply to all of them, and `schedule` to the workflow.")
@RequestBody
@AlsoKeysOf(JobSubmission.class)
@SchemaName("WorkflowFile")
public record WorkflowSubmission(
        @Nullable String apiVersion,
        @Doc("`Workflow`") @Nullable String kind,
        String name,
        @Doc(
                        "job files by name, or a list of job files. Each may have `needs`: names of "
                                + "jobs that must succeed first, or a map from names to `after`, `afterany`, "
                                + "`afterok`, `afternotok`, `aftercorr` or `best`")
                @AnyOf({Map.class, Map[].class})
                Object jobs) {}
