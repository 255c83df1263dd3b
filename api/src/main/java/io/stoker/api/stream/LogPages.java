package io.stoker.api.stream;

import io.stoker.api.job.LogLines;
import io.stoker.api.schema.Doc;
import io.stoker.api.schema.Omitted;
import java.util.List;
import org.jspecify.annotations.Nullable;

@Doc(
        "One page of the log of each job that has run, job after job. The page's own `cursor` "
                + "leads to the rest of that log.")
public record LogPages(
        String apiVersion,
        String kind,
        List<JobPage> items,
        @Doc("leads to the next jobs; null after the last") @Nullable String cursor,
        @Doc("with `ended`, after the last page: the first job that has not ended") @Omitted
                @Nullable Long unfinished) {

    public record JobPage(
            @Doc("the job, or the array of this task") long job,
            @Doc("such as `12_7`") @Nullable String task,
            LogLines page) {}
}
