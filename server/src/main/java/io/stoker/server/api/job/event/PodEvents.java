package io.stoker.server.api.job.event;

import io.stoker.model.event.PodEvent;
import io.stoker.model.feature.PodJob;
import io.stoker.model.gang.WarmStart;
import io.stoker.server.api.resource.EventText;
import io.stoker.server.api.resource.Names;
import io.stoker.server.view.Views;

/// The texts of [PodEvent]s.
public final class PodEvents {
    private PodEvents() {}

    public static EventText describe(String job, PodEvent event, Views views) {
        return switch (event) {
            case PodEvent.JobReshaped e ->
                    EventText.of(
                                    "%s changed with its pods%s",
                                    job,
                                    PodJob.waitReason(e.spec())
                                            .map(reason -> ", and waits: " + reason.message())
                                            .orElse(""))
                            .with("workers", e.spec().workers())
                            .with("queue", e.spec().queue());
            case PodEvent.WorkerLeft e ->
                    EventText.of("%s goes on without rank %d", job, e.rank())
                            .with("epoch", e.epoch())
                            .with("rank", e.rank());
            case PodEvent.WorkerMoved e
                    when views.job(e.jobId())
                            .filter(one -> WarmStart.hasWarmSpares(one.spec()))
                            .isPresent() ->
                    EventText.of(
                                    "%s keeps the failed worker's GPUs on node %s as its spare",
                                    job, Names.node(views, e.to().nodeId()))
                            .with("epoch", e.epoch())
                            .with("rank", e.to().rank());
            case PodEvent.WorkerMoved e when e.fromNodeId() == e.to().nodeId() ->
                    EventText.of("rank %d of %s was resized with its pod", e.to().rank(), job)
                            .with("epoch", e.epoch())
                            .with("rank", e.to().rank());
            case PodEvent.WorkerMoved e ->
                    EventText.of(
                                    "rank %d of %s moved from node %s to %s before its start",
                                    e.to().rank(),
                                    job,
                                    Names.node(views, e.fromNodeId()),
                                    Names.node(views, e.to().nodeId()))
                            .with("epoch", e.epoch())
                            .with("rank", e.to().rank());
            case PodEvent.ProtectionChanged e ->
                    EventText.of(
                            "%s is %s by a disruption budget",
                            job, e.value() ? "protected" : "no longer protected");
        };
    }
}
