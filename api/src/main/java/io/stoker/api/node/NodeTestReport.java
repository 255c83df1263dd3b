package io.stoker.api.node;

import io.stoker.api.schema.Doc;
import io.stoker.api.schema.Timestamp;
import io.stoker.api.schema.Values;
import java.util.List;
import org.jspecify.annotations.Nullable;

@Doc("The newest test of a node.")
public record NodeTestReport(
        String apiVersion,
        String kind,
        String node,
        @Values({"waiting", "running", "passed", "failed", "skipped"}) String state,
        @Values({"join", "reboot", "repair", "request"}) String trigger,
        boolean pairs,
        @Timestamp @Nullable String since,
        @Doc("whether the node is lost or suspended") boolean nodeDown,
        @Doc("what the test waits for, or why it failed") String message,
        List<Run> runs) {
    public record Run(
            @Nullable String peer,
            @Doc("as the command printed it") @Nullable Double bandwidth,
            @Doc("why the command failed") @Nullable String problem) {}
}
