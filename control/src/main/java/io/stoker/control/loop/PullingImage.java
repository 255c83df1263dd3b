package io.stoker.control.loop;

import io.stoker.model.PendingReason;

/// The nodes that a job would start on pull its image.
public record PullingImage(String image, int nodes) implements PendingReason.Further {
    @Override
    public String code() {
        return "PullingImage";
    }

    @Override
    public String message() {
        return "image %s is being pulled on %d %s; the job holds no GPUs meanwhile"
                .formatted(image, nodes, nodes == 1 ? "node" : "nodes");
    }
}
