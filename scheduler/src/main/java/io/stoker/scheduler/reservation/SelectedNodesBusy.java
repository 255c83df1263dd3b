package io.stoker.scheduler.reservation;

import io.stoker.model.PendingReason;

/// There is room, but not on the nodes that a job's selector allows.
public record SelectedNodesBusy(String selector) implements PendingReason.Further {

    @Override
    public String code() {
        return "SelectedNodesBusy";
    }

    @Override
    public String message() {
        return "there is room only on nodes that its nodeSelector leaves out: " + selector;
    }
}
