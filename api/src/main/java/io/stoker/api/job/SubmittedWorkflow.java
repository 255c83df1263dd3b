package io.stoker.api.job;

import io.soabase.recordbuilder.core.RecordBuilder;
import io.stoker.api.schema.Doc;
import io.stoker.api.schema.Omitted;
import io.stoker.api.schema.SchemaName;
import io.stoker.api.schema.Timestamp;
import io.stoker.api.schema.Values;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

@Doc("One run of a workflow.")
@SchemaName("Workflow")
@RecordBuilder
public record SubmittedWorkflow(
        String apiVersion,
        String kind,
        Metadata metadata,
        List<Step> jobs,
        @Doc("in the reply to a submission") @Omitted @Nullable Run workflow,
        @Doc("absent in a dry run") @Omitted @Nullable Status status,
        @Omitted @Nullable Boolean dryRun,
        @Doc("in the reply to a submission: what will not work as written") @Omitted
                @Nullable List<String> warnings) {
    public SubmittedWorkflow withWarnings(List<String> all) {
        return SubmittedWorkflowBuilder.builder(this).warnings(all.isEmpty() ? null : all).build();
    }

    public record Metadata(
            String name,
            @Doc("such as `w12`; absent in a dry run") @Omitted @Nullable String id,
            @Omitted @Nullable String user,
            @Omitted @Nullable String resourceVersion) {}

    public record Run(String id) {}

    public record Status(
            @Values({"PENDING", "RUNNING", "COMPLETED", "FAILED", "CANCELLED"}) String state,
            @Timestamp @Nullable String submittedAt,
            @Timestamp @Nullable String finishedAt) {}

    public record Step(
            String name,
            @Doc("null in a dry run") @Nullable Long id,
            Map<String, String> needs,
            @Doc("its job's, or `SKIPPED`; a rollout is `RUNNING`") @Omitted @Nullable String state,
            @Doc("why it waits, or how it ended") @Omitted @Nullable String message,
            @Doc("the service that it rolls out") @Omitted @Nullable String service) {}
}
