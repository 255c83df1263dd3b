package io.stoker.api.node;

import io.stoker.api.schema.Doc;
import io.stoker.api.schema.Omitted;
import java.util.List;
import org.jspecify.annotations.Nullable;

@Doc(
        "The free GPUs of one type. A quota, or a node's other resources, can still keep a job from them.")
public record FreeGpus(
        String type,
        String realm,
        int total,
        @Doc("working GPUs of which no job holds a part, outside open reservations") int free,
        int allocated,
        @Doc("idle, in a reservation or maintenance window that has begun") int reserved,
        @Doc("of the free ones, those on nodes that a queue owns") int freeOnOwnedNodes,
        int mostOnOneNode,
        @Doc("nodes with a free GPU") int nodeCount,
        @Doc("the first of them: most free GPUs first, then by name") List<OnNode> nodes) {

    public record OnNode(
            String name,
            int free,
            @Doc("the queue that owns the node") @Omitted @Nullable String owner) {}
}
