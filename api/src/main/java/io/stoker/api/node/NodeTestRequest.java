package io.stoker.api.node;

import io.stoker.api.schema.Doc;
import io.stoker.api.schema.RequestBody;
import java.util.List;
import org.jspecify.annotations.Nullable;

@Doc("The nodes to test.")
@RequestBody
public record NodeTestRequest(
        @Doc(
                        "names or numbers, at most 4096; for pairs, the default is every node that is up and has a test")
                @Nullable List<String> nodes,
        @Doc("run the test on two nodes at a time, and compare bandwidths")
                @Nullable Boolean pairs) {}
