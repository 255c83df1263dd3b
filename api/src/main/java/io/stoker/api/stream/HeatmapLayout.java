package io.stoker.api.stream;

import io.stoker.api.schema.Doc;
import java.util.List;

@Doc("The order of the heatmap's cells.")
public record HeatmapLayout(
        @Doc("for each node: id, name, block, rack and number of GPUs") List<List<Object>> nodes) {}
