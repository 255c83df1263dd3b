package io.stoker.api.stream;

import io.stoker.api.job.LogLines;
import io.stoker.api.schema.Doc;
import java.util.List;
import org.jspecify.annotations.Nullable;

@Doc(
        "The first page of the log of each job that has run, job after job. Read the rest of a "
                + "long log from the job's own `lines`.")
public record FirstLines(
        String apiVersion,
        String kind,
        List<FirstPage> items,
        @Doc("leads to the next jobs; null after the last") @Nullable String cursor) {

    public record FirstPage(
            @Doc("the job, or the array of this task") long job,
            @Doc("such as `12_7`") @Nullable String task,
            LogLines page) {}
}
