package io.stoker.protocol;

import io.stoker.model.ReplicaTemplate;
import io.stoker.model.route.RouteOptions;
import io.stoker.model.route.RouteRules;
import io.stoker.model.service.ScalingRules;
import io.stoker.model.service.ServiceSpec;
import io.stoker.protocol.proto.ServiceSpecRecord;
import java.util.Optional;

/// The bytes of [ServiceSpec].
final class ServiceSpecCodec {
    private ServiceSpecCodec() {}

    static ServiceSpecRecord.Builder encode(ServiceSpec spec) {
        var record =
                ServiceSpecRecord.newBuilder()
                        .setName(spec.name())
                        .setTemplate(encode(spec.template()))
                        .setSpread(spec.spread());
        ScalingRules scaling = spec.scaling();
        record.getScalingBuilder()
                .setMin(scaling.min())
                .setMax(scaling.max())
                .setMetric(scaling.metric().name())
                .setTarget(scaling.target())
                .setTolerance(scaling.tolerance())
                .setWindowMillis(scaling.windowMillis())
                .setCooldownMillis(scaling.cooldownMillis())
                .setIdleMillis(scaling.idleMillis())
                .setForecast(scaling.forecast())
                .setSeasonMillis(scaling.seasonMillis());
        record.setRoute(encode(spec.route()));
        scaling.engine()
                .ifPresent(one ->
                        record.getScalingBuilder()
                                .setEngineMetric(one.selector())
                                .setEnginePath(one.path()));

        ServiceSpec.Rollout rollout = spec.rollout();
        record.getRolloutBuilder()
                .setSurge(rollout.surge())
                .setUnavailable(rollout.unavailable())
                .setMinReadyMillis(rollout.minReadyMillis())
                .setTimeoutMillis(rollout.timeoutMillis())
                .setCanaryPercent(rollout.canaryPercent());
        return record;
    }

    static ServiceSpec decode(ServiceSpecRecord record) throws MalformedException {
        var scaling = record.getScaling();
        var rollout = record.getRollout();
        return new ServiceSpec(
                record.getName(),
                decode(record.getTemplate()),
                new ScalingRules(
                        scaling.getMin(),
                        scaling.getMax(),
                        ScalingRules.Metric.valueOf(scaling.getMetric()),
                        scaling.getTarget(),
                        scaling.getTolerance(),
                        scaling.getWindowMillis(),
                        scaling.getCooldownMillis(),
                        scaling.getIdleMillis(),
                        scaling.getForecast(),
                        scaling.getSeasonMillis(),
                        Optional.of(scaling.getEngineMetric())
                                .filter(name -> !name.isEmpty())
                                .map(name ->
                                        new ScalingRules.EngineMetric(
                                                name, scaling.getEnginePath()))),
                decode(record.getRoute()),
                new ServiceSpec.Rollout(
                        rollout.getSurge(),
                        rollout.getUnavailable(),
                        rollout.getMinReadyMillis(),
                        rollout.getTimeoutMillis(),
                        rollout.getCanaryPercent()),
                record.getSpread());
    }

    static ServiceSpecRecord.Route.Builder encode(RouteRules route) {
        var record =
                ServiceSpecRecord.Route.newBuilder()
                        .setBalance(route.balance().name())
                        .setRetries(route.retries())
                        .setRateLimit(route.rateLimit())
                        .setTokenRateLimit(route.tokenRateLimit())
                        .setMaxConcurrency(route.maxConcurrency())
                        .setQueueSize(route.queueSize())
                        .setQueueTimeoutMillis(route.queueTimeoutMillis())
                        .setFirstByteTimeoutMillis(route.firstByteTimeoutMillis())
                        .setIdleTimeoutMillis(route.idleTimeoutMillis())
                        .setMaxBodyBytes(route.maxBodyBytes())
                        .addAllModels(route.models());
        if (!route.options().equals(RouteOptions.DEFAULT)) {
            record.setOptions(encode(route.options()));
        }
        return record;
    }

    static RouteRules decode(ServiceSpecRecord.Route route) {
        return new RouteRules(
                RouteRules.Balance.valueOf(route.getBalance()),
                route.getRetries(),
                route.getRateLimit(),
                route.getTokenRateLimit(),
                route.getMaxConcurrency(),
                route.getQueueSize(),
                route.getQueueTimeoutMillis(),
                route.getFirstByteTimeoutMillis(),
                route.getIdleTimeoutMillis(),
                route.getMaxBodyBytes(),
                route.getModelsList(),
                route.hasOptions() ? decode(route.getOptions()) : RouteOptions.DEFAULT);
    }

    static ServiceSpecRecord.Template.Builder encode(ReplicaTemplate template) {
        var record =
                ServiceSpecRecord.Template.newBuilder()
                        .setJob(WordsCodec.encode(template.job()))
                        .setReadiness(encode(template.readiness()))
                        .setDrainMillis(template.drainMillis());
        template.liveness().ifPresent(probe -> record.setLiveness(encode(probe)));
        return record;
    }

    static ReplicaTemplate decode(ServiceSpecRecord.Template record) throws MalformedException {
        return new ReplicaTemplate(
                WordsCodec.decode(record.getJob()),
                decode(record.getReadiness()),
                record.hasLiveness() ? Optional.of(decode(record.getLiveness())) : Optional.empty(),
                record.getDrainMillis());
    }

    private static ServiceSpecRecord.RouteOptions.Builder encode(RouteOptions options) {
        return ServiceSpecRecord.RouteOptions.newBuilder()
                .setBurst(options.burst())
                .addAllPaths(options.paths())
                .addAllOrigins(options.origins())
                .setSessionHeader(options.sessionHeader())
                .setDiscoverModels(options.discoverModels())
                .setNoStreamUsage(!options.streamUsage())
                .setRepeatsAll(options.repeatsAll());
    }

    private static RouteOptions decode(ServiceSpecRecord.RouteOptions record) {
        return new RouteOptions(
                record.getBurst(),
                record.getPathsList(),
                record.getOriginsList(),
                record.getSessionHeader(),
                record.getDiscoverModels(),
                !record.getNoStreamUsage(),
                record.getRepeatsAll());
    }

    private static ServiceSpecRecord.Probe.Builder encode(ReplicaTemplate.Probe probe) {
        return ServiceSpecRecord.Probe.newBuilder()
                .setPath(probe.path())
                .setPeriodMillis(probe.periodMillis())
                .setTimeoutMillis(probe.timeoutMillis())
                .setFailures(probe.failures());
    }

    private static ReplicaTemplate.Probe decode(ServiceSpecRecord.Probe record) {
        return new ReplicaTemplate.Probe(
                record.getPath(),
                record.getPeriodMillis(),
                record.getTimeoutMillis(),
                record.getFailures());
    }
}
