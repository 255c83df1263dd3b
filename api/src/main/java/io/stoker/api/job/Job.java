package io.stoker.api.job;

import io.soabase.recordbuilder.core.RecordBuilder;
import io.stoker.api.schema.Doc;
import io.stoker.api.schema.Omitted;
import io.stoker.api.schema.Timestamp;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

@Doc(
        "A job. In lists and on the stream it has at most 16 names in `status.nodes`,"
                + " and no workers, attempts, checkpoints or progress, unless `fields` names "
                + "`status.workers` or `status.attempts`.")
@RecordBuilder
public record Job(
        String apiVersion,
        String kind,
        Metadata metadata,
        JobSpecification spec,
        JobStatus status,
        @Doc(
                        "in the reply to a submission or a requeue: what will not work as written, or is left behind")
                @Omitted
                @Nullable List<String> warnings) {

    public Job withWarnings(List<String> all) {
        return JobBuilder.builder(this).warnings(all.isEmpty() ? null : all).build();
    }

    public record Metadata(
            long id,
            String name,
            @Doc("which task of an array it is") @Nullable ArrayTask task,
            Map<String, String> labels,
            @Timestamp @Nullable String creationTimestamp,
            String resourceVersion) {}

    public record ArrayTask(
            long arrayId,
            int index,
            @Doc("such as `12_7`, which paths accept as well") String name,
            @Doc(
                            "under `waitingTasks=grouped`: the indices of the waiting tasks that it stands for")
                    @Omitted
                    @Nullable String waiting,
            @Doc("its values of `matrix`, if the caller may see them") @Omitted
                    @Nullable Map<String, String> values) {}
}
