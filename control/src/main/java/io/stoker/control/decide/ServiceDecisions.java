package io.stoker.control.decide;

import io.stoker.control.state.ClusterState;
import io.stoker.model.ReplicaTemplate;
import io.stoker.model.command.Rejection;
import io.stoker.model.command.RightSizeCommand;
import io.stoker.model.command.ServiceCommand;
import io.stoker.model.event.Event;
import io.stoker.model.event.ServiceEvent;
import io.stoker.model.feature.OperatorSetting;
import io.stoker.model.gang.WorkerSize;
import io.stoker.model.service.HeldName;
import io.stoker.model.service.ScalingRules;
import io.stoker.model.service.Service;
import io.stoker.model.service.ServiceBuilder;
import io.stoker.model.service.ServiceSpec;
import io.stoker.model.service.ServiceStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Decisions about what users and autoscalers ask of services.
final class ServiceDecisions {

    private ServiceDecisions() {}

    static Decision decide(ClusterState state, ServiceCommand command) {
        Service service = state.services().get(command.name());
        if (service == null) {
            return command instanceof ServiceCommand.PutService c
                    ? put(state, c)
                    : Decision.refused(new Rejection.UnknownService(command.name()));
        }
        return switch (command) {
            case ServiceCommand.PutService c -> put(state, c);
            case ServiceCommand.ScaleService c -> scale(state, service, c);
            case ServiceCommand.RollbackService c ->
                    new RevisionDecisions(state, service, c.at(), c.by()).rollback(c.revision());
            case ServiceCommand.RestartService c ->
                    new RevisionDecisions(state, service, c.at(), c.by()).restart();
            case ServiceCommand.SetCanary c ->
                    new RevisionDecisions(state, service, c.at(), c.by()).canary(c.percent());
            case ServiceCommand.DeleteService c -> ReplicaDecisions.delete(state, service, c.by());
            case ServiceCommand.UpdateReplicas c -> ReplicaDecisions.update(state, service, c);
            case ServiceCommand.RecordLoad c ->
                    Decision.done(new ServiceEvent.LoadRecorded(service, c.bin()));
            case ServiceCommand.SetDesiredReplicas c -> {
                Service scaled = service.scaled(c.at(), c.replicas(), c.trigger(), c.reason());
                yield scaled.desired() == service.desired()
                        ? Decision.nothing("service %s has this size".formatted(c.name()))
                        : changed(
                                scaled,
                                "scales from %d to %d: %s"
                                        .formatted(service.desired(), scaled.desired(), c.reason()),
                                "");
            }
        };
    }

    /// Answers with 1 when a service of this name existed, with 0 when it is new.
    private static Decision put(ClusterState state, ServiceCommand.PutService c) {
        Optional<Decision> replayed = Keys.replayed(state, c.at(), c.idempotencyKey());
        if (replayed.isPresent()) {
            return replayed.get();
        }
        ServiceSpec spec = c.spec();
        Optional<Rejection> refusal =
                ReplicaDecisions.refuses(state, spec.template().job())
                        .or(() -> conflict(state, spec))
                        .or(() -> beyondShare(state, spec));
        if (refusal.isPresent()) {
            return Decision.refused(refusal.get());
        }
        Service before = state.services().get(spec.name());
        Service after =
                before == null
                        ? new Service(
                                spec,
                                1,
                                List.of(
                                        new Service.Revision(
                                                1, c.at(), spec.template(), Optional.empty())),
                                spec.scaling().min(),
                                List.of(),
                                ServiceStatus.NEW,
                                "",
                                "")
                        : new RevisionDecisions(state, before, c.at(), c.by()).submitted(spec);
        Optional<Rejection> held = held(state, spec, after.owner(), c.at());
        if (held.isPresent() && !c.takesHeldNames()) {
            return Decision.refused(held.get());
        }
        var events = new ArrayList<Event>();
        if (before != null) {
            new RevisionDecisions(state, before, c.at(), c.by()).stopAbandonedCanary(after, events);
            after = marked(state, before, after, c.by());
        }
        events.add(new ServiceEvent.ServiceChanged(after, summary(before, after), c.by()));
        Keys.remember(state, c.at(), c.idempotencyKey(), 0, events);
        return Decision.done(
                events,
                before == null
                        ? ServiceCommand.PutService.CREATED
                        : after.differsOnlyInVersion(before)
                                ? ServiceCommand.PutService.UNCHANGED
                                : ServiceCommand.PutService.CHANGED);
    }

    private static String summary(@Nullable Service before, Service after) {
        if (before == null) {
            return "created";
        }
        if (after.status().target() != before.status().target()) {
            return "rolls out revision " + after.status().target();
        }
        return after.differsOnlyInVersion(before) ? "submitted unchanged" : "settings changed";
    }

    private static Optional<Rejection> beyondShare(ClusterState state, ServiceSpec spec) {

        return state.services().containsKey(spec.name())
                ? Optional.empty()
                : UserShare.refuses(
                        state,
                        spec.template().job().user(),
                        state.services().values(),
                        Service::owner,
                        Service.MAX_SERVICES,
                        "services");
    }

    /// A model name reaches one service only, or one tenant could take another's requests.
    static Optional<Rejection> conflict(ClusterState state, ServiceSpec spec) {
        if (!state.services().containsKey(spec.name())
                && state.services().size() >= Service.MAX_SERVICES) {
            return Optional.of(
                    new Rejection.ServiceRefused(
                            "the cluster has the maximum of %d services; delete one"
                                    .formatted(Service.MAX_SERVICES)));
        }
        return state.services().values().stream()
                .filter(other -> !other.name().equals(spec.name()))
                .flatMap(other -> other.claimedModels().stream())
                .filter(spec.models()::contains)
                .findFirst()
                .map(model ->
                        new Rejection.ServiceRefused(
                                "route.models: another service answers to the model %s; choose another name"
                                        .formatted(model)));
    }

    static Optional<Rejection> held(ClusterState state, ServiceSpec spec, String owner, long at) {
        for (String name : spec.models()) {
            if (state.services().heldNames().get(name) instanceof HeldName held
                    && held.untilAt() > at
                    && !held.user().equals(owner)) {
                return Optional.of(
                        new Rejection.ServiceRefused(
                                "%s: another user's service had the name %s, which stays reserved for %d h; choose another name, or ask an administrator to submit the file"
                                        .formatted(
                                                name.equals(spec.name()) ? "name" : "route.models",
                                                name,
                                                Math.ceilDiv(held.untilAt() - at, 3_600_000))));
            }
        }
        return Optional.empty();
    }

    static String bounds(ScalingRules rules, String by) {
        return "%s set replicas to %s"
                .formatted(
                        by,
                        rules.min() == rules.max()
                                ? "" + rules.min()
                                : rules.min() + " to " + rules.max());
    }

    private static Decision scale(
            ClusterState state, Service service, ServiceCommand.ScaleService c) {
        ScalingRules rules;
        try {
            rules = service.spec().scaling().withBounds(c.min(), c.max());
        } catch (IllegalArgumentException invalid) {
            return Decision.refused(
                    new Rejection.ServiceRefused(String.valueOf(invalid.getMessage())));
        }
        Service after =
                ServiceBuilder.builder(service)
                        .spec(service.spec().withScaling(rules))
                        .build()
                        .scaled(
                                c.at(),
                                service.desired(),
                                Service.Trigger.MANUAL,
                                bounds(rules, c.by()));
        return changed(marked(state, service, after, c.by()), bounds(rules, c.by()), c.by());
    }

    /// An operator's lower bounds hold against the owner until an operator raises them.
    private static Service marked(ClusterState state, Service before, Service after, String by) {
        ScalingRules old = before.spec().scaling();
        ScalingRules now = after.spec().scaling();
        if (!OperatorSetting.isOperator(by, after.owner(), state.featureLevel())) {
            return after;
        }
        if (now.max() < old.max() || now.min() < old.min()) {
            return after.withScaledDownBy(by);
        }
        return now.max() == old.max() && now.min() == old.min()
                ? after
                : after.withScaledDownBy("");
    }

    static Decision rightSize(ClusterState state, RightSizeCommand.RightSizeService c) {
        Service service = state.services().get(c.name());
        if (service == null
                || service.status().canary().active()
                || service.revisions().getLast().number() != c.revision()) {
            return Decision.nothing("service %s has changed since".formatted(c.name()));
        }
        ReplicaTemplate template = service.revisions().getLast().template();
        ServiceSpec spec =
                service.spec().withTemplate(template.withJob(c.size().applyTo(template.job())));
        String summary =
                "rolls out %s: %s"
                        .formatted(c.size().changesFrom(WorkerSize.of(template.job())), c.reason());
        return ReplicaDecisions.refuses(state, spec.template().job())
                .map(Decision::refused)
                .orElseGet(() ->
                        changed(
                                new RevisionDecisions(state, service, c.at(), "right-sizing")
                                        .revised(spec),
                                summary,
                                ""));
    }

    private static Decision changed(Service service, String summary, String by) {
        return Decision.done(new ServiceEvent.ServiceChanged(service, summary, by));
    }
}
