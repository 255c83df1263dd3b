package io.stoker.api.job;

import io.soabase.recordbuilder.core.RecordBuilder;
import io.stoker.api.NamedMetadata;
import io.stoker.api.schema.Doc;
import io.stoker.api.schema.Omitted;
import io.stoker.api.schema.Timestamp;
import io.stoker.api.schema.Values;
import java.util.List;
import org.jspecify.annotations.Nullable;

@Doc("A job or workflow that runs by a cron rule.")
@RecordBuilder
public record Schedule(
        String apiVersion,
        String kind,
        NamedMetadata metadata,
        Spec spec,
        Status status,
        @Doc("in the reply to a submission: whether a schedule of this name existed") @Omitted
                @Nullable Boolean replaced,
        @Omitted @Nullable Boolean dryRun,
        @Doc("in the reply to a submission: what will not work as written") @Omitted
                @Nullable List<String> warnings) {

    public Schedule withWarnings(List<String> all) {
        return ScheduleBuilder.builder(this).warnings(all.isEmpty() ? null : all).build();
    }

    public record Spec(
            String cron,
            String zone,
            @Values({"skip", "queue"}) String overlap,
            boolean paused,
            @Doc("of a workflow, its first") JobSpecification job,
            @Doc("of a workflow") @Omitted @Nullable List<SubmittedWorkflow.Step> steps) {}

    public record Status(
            List<String> nextTimes,
            @Timestamp @Nullable String waitingDueAt,
            @Doc("newest first") List<Run> runs) {}

    public record Run(
            @Timestamp @Nullable String dueAt,
            long jobId,
            @Nullable String state,
            @Doc("the id of a workflow's run") @Omitted @Nullable String workflow) {}
}
