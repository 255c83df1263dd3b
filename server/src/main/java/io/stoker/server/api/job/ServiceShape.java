package io.stoker.server.api.job;

import static io.stoker.api.ApiVersion.V1;

import io.stoker.api.NamedMetadata;
import io.stoker.api.service.InferenceService;
import io.stoker.api.service.RoutingOptions;
import io.stoker.api.service.ServiceEndpoint;
import io.stoker.control.scale.ScalingStatus;
import io.stoker.model.ReplicaTemplate;
import io.stoker.model.reason.ReplicaProblem;
import io.stoker.model.route.Adapters;
import io.stoker.model.route.EngineKey;
import io.stoker.model.route.RouteOptions;
import io.stoker.model.route.RouteRules;
import io.stoker.model.service.ScalingRules;
import io.stoker.model.service.Service;
import io.stoker.model.service.ServiceSpec;
import io.stoker.model.service.ServiceStatus;
import io.stoker.model.service.ServiceStatus.Phase;
import io.stoker.model.service.ServiceStatus.Replica;
import io.stoker.server.api.cost.RightSizing;
import io.stoker.server.api.resource.Names;
import io.stoker.server.change.ChangeScope;
import io.stoker.server.http.Json;
import io.stoker.server.view.Views;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A service as the API shows it.
record ServiceShape(Views views, long now) {

    InferenceService of(Service service) {
        return of(service, null, null);
    }

    InferenceService of(Service service, @Nullable Boolean replaced, @Nullable Boolean dryRun) {
        return new InferenceService(
                V1,
                "Service",
                new NamedMetadata(service.name(), ChangeScope.version(views)),
                spec(service.spec()),
                status(service),
                replaced,
                null,
                dryRun,
                null);
    }

    List<ServiceEndpoint> endpoints(Service service) {
        return views.endpoints(service).stream()
                .map(one ->
                        new ServiceEndpoint(
                                one.address(), one.jobId(), Names.node(views, one.nodeId())))
                .toList();
    }

    static InferenceService.Spec spec(ServiceSpec spec) {
        ScalingRules scaling = spec.scaling();
        ServiceSpec.Rollout rollout = spec.rollout();
        ReplicaTemplate template = spec.template();
        return new InferenceService.Spec(
                new InferenceService.Scaling(
                        scaling.min(),
                        scaling.max(),
                        Json.lower(scaling.metric()),
                        scaling.target(),
                        scaling.tolerance(),
                        seconds(scaling.windowMillis()),
                        seconds(scaling.cooldownMillis()),
                        seconds(scaling.idleMillis()),
                        scaling.forecast(),
                        seconds(scaling.seasonMillis()),
                        scaling.engine().map(ScalingRules.EngineMetric::selector).orElse(null),
                        scaling.engine().map(ScalingRules.EngineMetric::path).orElse(null)),
                probe(template.readiness()),
                template.liveness().map(ServiceShape::probe).orElse(null),
                routing(spec),
                new InferenceService.Rollout(
                        rollout.surge(),
                        rollout.unavailable() < 0 ? null : rollout.unavailable(),
                        seconds(rollout.minReadyMillis()),
                        seconds(rollout.timeoutMillis()),
                        rollout.canaryPercent() == 0 ? null : rollout.canaryPercent()),
                seconds(template.drainMillis()),
                spec.spread(),
                JobSpecShape.ofTemplate(template.job()));
    }

    private static InferenceService.Routing routing(ServiceSpec spec) {
        RouteRules route = spec.route();
        RouteOptions options = route.options();
        Map<String, String> labels = spec.template().job().labels();
        return new InferenceService.Routing(
                Json.lower(route.balance()).replace('_', '-'),
                route.retries(),
                route.rateLimit(),
                route.tokenRateLimit(),
                route.maxConcurrency(),
                route.queueSize(),
                seconds(route.queueTimeoutMillis()),
                seconds(route.firstByteTimeoutMillis()),
                seconds(route.idleTimeoutMillis()),
                route.maxBodyBytes(),
                spec.models(),
                new RoutingOptions(
                        options.burst(),
                        options.paths(),
                        options.origins(),
                        options.sessionHeader(),
                        options.discoverModels(),
                        options.streamUsage(),
                        route.repeatsAll()),
                labels.get(EngineKey.LABEL),
                labels.containsKey(Adapters.LABEL) ? Adapters.of(labels) : null);
    }

    private static InferenceService.Probe probe(ReplicaTemplate.Probe probe) {
        return new InferenceService.Probe(
                Json.orNull(probe.path()),
                seconds(probe.periodMillis()),
                seconds(probe.timeoutMillis()),
                probe.failures());
    }

    private InferenceService.Status status(Service service) {
        ServiceStatus status = service.status();
        int ready = (int) views.endpoints(service).stream().filter(Replica::answers).count();
        List<InferenceService.Replica> replicas =
                status.replicas().stream().map(this::replica).toList();
        return new InferenceService.Status(
                state(service, ready),
                message(service, ready, replicas),
                service.desired(),
                ready,
                status.target(),
                Json.orNull(status.rolloutError()),
                Json.time(status.retryAt() > now ? status.retryAt() : 0),
                status.startMillis() == 0 ? null : seconds(status.startMillis()),
                replicas,
                service.revisions().reversed().stream()
                        .map(one ->
                                new InferenceService.Revision(
                                        one.number(),
                                        Json.time(one.createdAt()),
                                        one.number() == status.stable()))
                        .toList(),
                service.decisions().reversed().stream()
                        .map(one ->
                                new InferenceService.ScaleDecision(
                                        Json.time(one.at()),
                                        one.from(),
                                        one.to(),
                                        Json.lower(one.trigger()),
                                        one.reason()))
                        .toList(),
                RightSizing.shown(views, service.subject(), service.spec().template().job()),
                views.scaling(service)
                        .filter(one -> one.fresh(now))
                        .map(ServiceShape::autoscaling)
                        .orElse(null),
                status.canary().active() ? canary(status) : null,
                service.owner(),
                Stream.concat(Stream.of(service.name()), service.models().stream())
                        .distinct()
                        .toList());
    }

    private static InferenceService.Canary canary(ServiceStatus status) {
        ServiceStatus.Canary canary = status.canary();
        return new InferenceService.Canary(
                status.target(),
                canary.percent(),
                canary.answers().requests(),
                canary.answers().errors(),
                status.stable(),
                canary.stableAnswers().requests(),
                canary.stableAnswers().errors());
    }

    private static boolean complete(Service service, int revision) {
        return service.status().replicas().stream()
                        .filter(one -> one.revision() == revision && one.answers())
                        .count()
                >= service.desired(revision);
    }

    private static InferenceService.Autoscaling autoscaling(ScalingStatus status) {
        return new InferenceService.Autoscaling(
                Math.round(status.load() * 100) / 100.0,
                Math.round(status.efficiency() * 100) / 100.0,
                status.forecastOn(),
                status.floor(),
                status.forecastReason());
    }

    private static String state(Service service, int ready) {
        ServiceStatus status = service.status();
        boolean troubled =
                status.failures() > 0
                        || !status.rolloutError().isEmpty()
                        || status.count(Phase.UNREADY) > 0
                        || status.replicas().stream()
                                .anyMatch(one -> one.phase() == Phase.READY && !one.answers());
        if (service.desired() == 0) {
            return "IDLE";
        }
        if (ready == 0) {
            return troubled ? "FAILING" : "STARTING";
        }
        if (status.canary().active()
                && status.wanted().stream().allMatch(one -> complete(service, one))) {
            return "CANARY";
        }
        if (status.target() != status.stable()
                || status.replicas().stream()
                        .anyMatch(one ->
                                one.revision() != status.target()
                                        && one.phase() != Phase.DRAINING)) {
            return "UPDATING";
        }
        return ready >= service.desired() ? "READY" : troubled ? "DEGRADED" : "STARTING";
    }

    private static String message(
            Service service, int ready, List<InferenceService.Replica> replicas) {
        ServiceStatus status = service.status();
        if (!status.rolloutError().isEmpty()) {
            return status.rolloutError();
        }
        if (status.failures() > 0
                && (ready < service.desired() || status.target() != status.stable())) {
            return status.lastError();
        }
        boolean blocked = ready >= service.desired() && service.spec().rollout().unavailable() <= 0;
        return replicas.stream()
                .filter(one -> !one.message().isEmpty() && !one.phase().equals("DRAINING"))
                .findFirst()
                .map(one ->
                        "replica %d is %s: %s%s"
                                .formatted(
                                        one.job(),
                                        one.phase().equals("READY")
                                                ? "failing"
                                                : one.phase().toLowerCase(Locale.ROOT),
                                        one.message(),
                                        blocked && one.phase().equals("PENDING")
                                                ? "; with `rollout: {unavailable: 1}` an old replica stops first"
                                                : ""))
                .orElse("");
    }

    private InferenceService.Replica replica(Replica replica) {
        String message =
                replica.phase() == Phase.PENDING
                        ? views.job(replica.jobId())
                                .map(job -> Reasons.of(views, job).message())
                                .orElse("")
                        : replica.message();
        return new InferenceService.Replica(
                replica.jobId(),
                replica.revision(),
                replica.phase().name(),
                replica.nodeId() < 0 ? null : Names.node(views, replica.nodeId()),
                Json.orNull(replica.address()),
                Json.time(replica.sinceAt()),
                message,
                replica.problem() == ReplicaProblem.NONE ? null : replica.problem().name());
    }

    private static double seconds(long millis) {
        return millis / 1_000.0;
    }
}
