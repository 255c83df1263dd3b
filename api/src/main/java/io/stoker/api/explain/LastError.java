package io.stoker.api.explain;

import io.stoker.api.schema.Doc;
import java.util.List;
import org.jspecify.annotations.Nullable;

@Doc(
        "The end of the log of the worker that failed first, in a job's newest failed attempt. "
                + "An array gives that of its first failed task.")
public record LastError(
        String apiVersion,
        String kind,
        @Doc("the job or task whose log was read") long job,
        @Doc("null if no attempt has failed") @Nullable Integer attempt,
        @Nullable Integer rank,
        @Doc("the last of its final 200 lines that looks like an error; null if none does")
                @Nullable String line,
        @Doc("its last 10 lines, without colours and overwritten progress bars")
                List<String> lastLines,
        @Doc("why the log could not be read; empty if it was") String problem) {}
