package io.stoker.control.decide;

import io.stoker.control.state.ClusterState;
import io.stoker.control.state.Job;
import io.stoker.model.JobSpec;
import io.stoker.model.command.Command;
import io.stoker.model.command.Rejection;
import io.stoker.model.event.Event;
import io.stoker.model.level.ClusterFeature;
import io.stoker.model.queue.InheritedSetting;
import io.stoker.model.queue.JobQueues;
import io.stoker.model.queue.QueueSpec;
import io.stoker.model.result.NamedResult;
import io.stoker.model.schedule.ScheduleImage;
import io.stoker.model.service.Service;
import io.stoker.model.text.HostList;
import io.stoker.scheduler.state.Policies;
import java.util.ArrayList;
import java.util.Optional;

/// Decisions about queues. Whatever is set holds for starts from now on; nothing that runs is
/// stopped because a limit or quota fell below it.
final class QueueDecisions {

    private QueueDecisions() {}

    static Decision put(ClusterState state, Command.PutQueue c) {
        String order = c.queue().order();
        if (!order.isEmpty() && !Policies.ownOrderNames().contains(order)) {
            return Decision.refused(
                    Decider.unknownPolicy("queue.order", order, Policies.ownOrderNames()));
        }
        String place = c.queue().place();
        if (!place.isEmpty() && !Policies.placementNames().contains(place)) {
            return Decision.refused(
                    Decider.unknownPolicy("queue.place", place, Policies.placementNames()));
        }
        Optional<Rejection> taken = secondOwner(state, c.queue());
        if (taken.isPresent()) {
            return Decision.refused(taken.get());
        }
        Optional<QueueSpec> before = Optional.ofNullable(state.queues().get(c.queue().name()));
        return Decision.done(new Event.QueueChanged(c.queue(), before, c.by()));
    }

    private static Optional<Rejection> secondOwner(ClusterState state, QueueSpec queue) {
        for (String node : HostList.names(queue.owns())) {
            Optional<String> owner =
                    state.scheduling()
                            .owners()
                            .of(node)
                            .filter(other -> !other.equals(queue.name()));
            if (owner.isPresent()) {
                return Optional.of(
                        new Rejection.InvalidSetting(
                                "owns: expected nodes without an owner, found %s, which queue %s owns; remove it from that queue's --owns first"
                                        .formatted(node, owner.get()),
                                false));
            }
        }
        return Optional.empty();
    }

    static Decision delete(ClusterState state, Command.DeleteQueue c) {
        if (!state.queues().containsKey(c.name())) {
            return Decision.refused(new Rejection.UnknownQueue(c.name()));
        }
        if (c.name().equals(JobSpec.DEFAULT_QUEUE)) {
            return inUse(c.name(), "it is the default queue");
        }
        int[] jobs = {0};
        state.jobs().forEach(job -> jobs[0] += job.over() || !uses(job, c.name()) ? 0 : 1);
        if (jobs[0] > 0) {
            return inUse(
                    c.name(),
                    "%d of its jobs have not ended; cancel them, or pause the queue and wait"
                            .formatted(jobs[0]));
        }
        for (ScheduleImage schedule : state.schedules().values()) {
            if (schedule.spec().jobs().stream().anyMatch(job -> job.queue().equals(c.name()))) {
                return inUse(
                        c.name(),
                        "schedule %s submits to it; delete that, or change its queue"
                                .formatted(schedule.spec().name()));
            }
        }
        for (Service service : state.services().values()) {
            if (service.revisions().stream()
                    .anyMatch(one -> one.template().job().queue().equals(c.name()))) {
                return inUse(
                        c.name(),
                        "a revision of service %s submits to it; delete that service"
                                .formatted(service.name()));
            }
        }
        Optional<NamedResult> stored =
                state.namedResults().values().stream()
                        .filter(one ->
                                one.shown().stream()
                                        .anyMatch(
                                                version -> version.from().queue().equals(c.name())))
                        .findFirst();
        if (stored.isPresent()) {
            return inUse(
                    c.name(),
                    "result %s counts for its storage; delete that"
                            .formatted(stored.get().subject().id()));
        }
        var events =
                new ArrayList<>(
                        NamedResultDecisions.unshared(state, (NamedResult.QUEUE + c.name())::equals)
                                .toList());
        events.add(new Event.QueueDeleted(c.name(), c.by()));
        return openedBy(state, c.name())
                .map(below ->
                        inUse(
                                c.name(),
                                "queue %s inherits its members, and would be open to everyone; set --members or --no-inherit members on that queue first"
                                        .formatted(below)))
                .orElseGet(() -> Decision.done(events, 0));
    }

    /// {@return a queue that has no members without the deleted one}
    private static Optional<String> openedBy(ClusterState state, String deleted) {
        if (!state.has(ClusterFeature.INHERITED_MEMBERS_KEPT)) {
            return Optional.empty();
        }
        InheritedSetting members = InheritedSetting.MEMBERS;
        return state.queues().keySet().stream()
                .filter(name -> name.startsWith(deleted + "/"))
                .filter(name -> members.source(name, state.queues()::get).isPresent())
                .filter(name ->
                        members.source(
                                        name,
                                        one -> one.equals(deleted) ? null : state.queues().get(one))
                                .isEmpty())
                .findFirst();
    }

    private static boolean uses(Job job, String queue) {
        return JobQueues.of(job.spec()).contains(queue);
    }

    private static Decision inUse(String queue, String why) {
        return Decision.refused(new Rejection.QueueInUse(queue, why));
    }
}
