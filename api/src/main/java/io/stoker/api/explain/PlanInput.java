package io.stoker.api.explain;

import io.stoker.api.schema.Doc;
import org.jspecify.annotations.Nullable;

@Doc("The cluster as a scheduling cycle saw it.")
public record PlanInput(
        int waiting, int running, @Nullable Capacity real, @Nullable Capacity simulated) {

    public record Capacity(double freeGpus, double gpus, int openNodes) {}
}
