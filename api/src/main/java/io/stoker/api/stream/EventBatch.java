package io.stoker.api.stream;

import io.stoker.api.cluster.ClusterEvent;
import io.stoker.api.schema.Doc;
import java.util.List;

@Doc("The events of one tick, at most 200.")
public record EventBatch(List<ClusterEvent> items, long skipped) {}
