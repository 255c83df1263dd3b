package io.stoker.api.job;

import io.soabase.recordbuilder.core.RecordBuilder;
import io.stoker.api.schema.Doc;
import io.stoker.api.schema.Omitted;
import io.stoker.api.schema.Timestamp;
import io.stoker.api.schema.Values;
import java.util.List;
import org.jspecify.annotations.Nullable;

@Doc(
        "Log lines of several ranks in the order of time. Ask again with `cursor` "
                + "while `more` is true, and with `Stoker-Wait-Millis` to follow. `Accept: "
                + "text/plain` gives text.")
@RecordBuilder
public record LogLines(
        String apiVersion,
        String kind,
        long job,
        @Nullable Integer attempt,
        List<Line> items,
        @Doc("ranks whose lines may be incomplete, and why") List<MissingRank> missing,
        int ranks,
        String cursor,
        boolean more,
        @Doc(
                        "with `Stoker-Wait-Millis`, and in `LogPages`: whether this page ends the attempt's log for good")
                @Omitted
                @Nullable Boolean complete,
        @Doc("with `Stoker-Wait-Millis`: the job's, once the log is complete") @Omitted
                @Nullable JobStatus status,
        @Doc(
                        "with `Stoker-Wait-Millis`, and in `LogPages` with `follow`: whether `log-changes` will report the next output")
                @Omitted
                @Nullable Boolean watched) {

    public record Line(
            int rank,
            @Doc(
                            "by the clock of the rank's node; up to 0.1 s late, and more on a busy node "
                                    + "or after hours of steady output")
                    @Timestamp
                    String at,
            String text,
            @Doc("whether the rank's next line continues it") boolean open,
            @Doc("under `retries.scope: worker`; unique in the attempt, while `rank` is reused")
                    @Omitted
                    @Nullable Integer memberNumber,
            @Doc("where roles have their own programs") @Omitted @Nullable String role) {}

    public record MissingRank(
            int rank,
            String node,
            String message,
            @Doc("only `unavailable` is temporary")
                    @Values({"unavailable", "no_log", "too_many_ranks", "omitted", "dropped"})
                    @Omitted
                    @Nullable String code) {}
}
