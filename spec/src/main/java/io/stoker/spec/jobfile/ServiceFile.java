package io.stoker.spec.jobfile;

import io.stoker.model.JobSpec;
import io.stoker.model.ReplicaTemplate;
import io.stoker.model.ReplicaTemplate.Probe;
import io.stoker.model.capacity.Realm;
import io.stoker.model.policy.PriorityClass;
import io.stoker.model.route.Adapters;
import io.stoker.model.route.EngineKey;
import io.stoker.model.route.RouteOptions;
import io.stoker.model.route.RouteRules;
import io.stoker.model.service.ScalingRules;
import io.stoker.model.service.ServiceSpec;
import io.stoker.spec.document.Fields;
import io.stoker.spec.document.FileProblem;
import io.stoker.spec.document.Quantities;
import io.stoker.spec.document.Tree;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Reads files with `kind: Service`: the keys of a job, and those that make it a service.
public final class ServiceFile {
    public static final String KIND = "Service";

    private static final long MAX_MILLIS = 7 * 86_400_000L;
    private static final int MAX_BODY_MIB = 256;
    private static final Pattern RATE =
            Pattern.compile("(.+?)\\s*(?:/\\s*(s|sec|second|m|min|minute|h|hour))?");
    public static final List<String> JOBS_ONLY =
            List.of(
                    "array",
                    "map",
                    "schedule",
                    "dependencies",
                    "task_id",
                    "held",
                    "begin",
                    "retries",
                    "faultTolerance",
                    "elastic");

    private record Target(
            ScalingRules.Metric metric, double value, Optional<ScalingRules.EngineMetric> engine) {}

    private ServiceFile() {}

    /// {@return whether the file describes a service; `kind: service` is a plain job}
    public static boolean isService(Tree tree) {
        return tree instanceof Tree.Entries map
                && map.values().stream()
                        .anyMatch(entry ->
                                entry.key().equals("kind")
                                        && entry.value() instanceof Tree.Scalar kind
                                        && kind.text().equals(KIND));
    }

    /// {@return the service; it means nothing if problems were added}
    public static ServiceSpec parse(
            Tree tree, JobFile.Defaults defaults, List<FileProblem> problems) {
        return read(Fields.ofFile(tree, problems), defaults);
    }

    /// {@return the same of a map, such as one in an experiment} Keys that the caller has read from
    /// it count as known.
    public static ServiceSpec read(Fields top, JobFile.Defaults defaults) {
        Optional<Fields> spec = top.map("spec");
        Fields fields = spec.orElse(top);
        if (!fields.has("name") && top.map("metadata").filter(map -> map.has("name")).isEmpty()) {
            fields.missing("name", "expected a name for the service");
        }
        ScalingRules scaling = scaling(fields);
        Probe readiness = probe(fields, "readiness", Probe.READINESS).orElse(Probe.READINESS);
        Optional<Probe> liveness = probe(fields, "liveness", Probe.LIVENESS);
        var labels = new TreeMap<String, String>();
        RouteRules route =
                section(
                        fields,
                        "route",
                        RouteRules.DEFAULT,
                        inner -> {
                            engineKey(inner).ifPresent(name -> labels.put(EngineKey.LABEL, name));
                            List<String> adapters = adapters(inner);
                            if (!adapters.isEmpty()) {
                                labels.put(Adapters.LABEL, String.join(",", adapters));
                            }
                            return route(inner, adapters);
                        });
        ServiceSpec.Rollout rollout =
                section(fields, "rollout", ServiceSpec.Rollout.DEFAULT, ServiceFile::rollout);
        long drainMillis =
                fields.quantity(
                                "drain",
                                "a duration from 0 to 1h",
                                text ->
                                        Quantities.durationMillis(
                                                text, ReplicaTemplate.MAX_DRAIN_MILLIS))
                        .orElse(ReplicaTemplate.DEFAULT_DRAIN_MILLIS);
        boolean spread = fields.truth("spread").orElse(true);
        JobSpec read = template(top, spec, defaults);
        JobSpec job =
                fields.has("priority")
                        ? read
                        : defaults.queued(fields, read.withPriority(PriorityClass.HIGH.priority()));
        job.labels().forEach(labels::putIfAbsent);
        var template =
                new ReplicaTemplate(
                        fields.made("labels", job, () -> job.withLabels(labels)),
                        readiness,
                        liveness,
                        drainMillis);
        return fields.made(
                "name",
                ServiceSpec.of(JobSpec.named("service")),
                () -> new ServiceSpec(job.name(), template, scaling, route, rollout, spread));
    }

    /// {@return the job of the replicas, from a tree without the keys of the service itself}
    public static JobSpec template(
            Tree tree, JobFile.Defaults defaults, List<FileProblem> problems) {
        Fields top = Fields.ofFile(tree, problems);
        return template(top, top.map("spec"), defaults);
    }

    private static JobSpec template(Fields top, Optional<Fields> spec, JobFile.Defaults defaults) {
        Fields fields = spec.orElse(top);
        JobSpec read = JobDecoder.decode(top, spec, defaults).spec();
        JOBS_ONLY.stream()
                .filter(fields::has)
                .forEach(key ->
                        fields.wrong(
                                key,
                                "a service starts and replaces its replicas itself; leave it out"));
        if (fields.has("result")) {
            fields.wrong("result", "a service never completes; leave it out");
        }
        if (read.realm() == Realm.REAL && fields.has("workload")) {
            fields.wrong("workload", "expected `run` with a program that listens on $PORT");
        }
        return read;
    }

    private static <T> T section(
            Fields fields, String name, T otherwise, Function<Fields, T> reader) {
        return fields.map(name)
                .map(inner -> {
                    T value = fields.made(name, otherwise, () -> reader.apply(inner));
                    inner.finish();
                    return value;
                })
                .orElse(otherwise);
    }

    private static ScalingRules scaling(Fields fields) {
        if (fields.tree("replicas").filter(Tree.Entries.class::isInstance).isPresent()) {
            return section(fields, "replicas", ScalingRules.fixed(1), ServiceFile::autoscaling);
        }
        return ScalingRules.fixed(count(fields, "replicas", ScalingRules.MAX_REPLICAS, 1));
    }

    private static ScalingRules autoscaling(Fields fields) {
        ScalingRules usual = ScalingRules.fixed(1);
        if (!fields.has("max")) {
            fields.missing("max", "expected the maximum number of replicas");
        }
        int max = count(fields, "max", ScalingRules.MAX_REPLICAS, ScalingRules.MAX_REPLICAS);
        Target target =
                section(
                        fields,
                        "target",
                        new Target(usual.metric(), usual.target(), usual.engine()),
                        ServiceFile::target);
        long cooldownMillis = millis(fields, "cooldown", usual.cooldownMillis());
        return new ScalingRules(
                count(fields, "min", ScalingRules.MAX_REPLICAS, Math.min(1, max)),
                max,
                target.metric(),
                target.value(),
                fields.thousandths("tolerance", 0, 900).stream()
                        .mapToDouble(milli -> milli / 1_000.0)
                        .findFirst()
                        .orElse(usual.tolerance()),
                millis(fields, "window", usual.windowMillis()),
                cooldownMillis,
                millis(fields, "idle", cooldownMillis),
                fields.truth("forecast").orElse(usual.forecast()),
                millis(fields, "season", usual.seasonMillis()),
                target.engine());
    }

    private static Target target(Fields fields) {
        List<Target> given = new ArrayList<>();
        for (ScalingRules.Metric metric : ScalingRules.Metric.values()) {
            String key = metric.name().toLowerCase(Locale.ROOT);
            if (metric != ScalingRules.Metric.ENGINE && fields.has(key)) {
                double value =
                        metric == ScalingRules.Metric.RATE
                                ? rate(fields, key).orElse(1.0)
                                : amount(fields, key);
                given.add(new Target(metric, value, Optional.empty()));
            }
        }
        fields.text("metric")
                .ifPresent(name -> {
                    if (!fields.has("value")) {
                        fields.missing(
                                "value", "expected the metric's value for each replica, such as 4");
                    }
                    double value = amount(fields, "value");
                    var engine =
                            new ScalingRules.EngineMetric(
                                    name, fields.text("path").orElse("/metrics"));
                    given.add(new Target(ScalingRules.Metric.ENGINE, value, Optional.of(engine)));
                });
        if (given.size() != 1) {
            throw new IllegalArgumentException(
                    "target: expected one of concurrency, queue, rate and metric, such as {concurrency: 4}, found "
                            + given.size());
        }
        return given.getFirst();
    }

    private static double amount(Fields fields, String name) {
        return fields.thousandths(name, 1, 1_000_000_000).orElse(1) / 1_000.0;
    }

    private static Optional<Probe> probe(Fields fields, String name, Probe usual) {
        return section(
                fields,
                name,
                Optional.empty(),
                inner ->
                        Optional.of(
                                new Probe(
                                        inner.text("http").orElse(""),
                                        millis(inner, "period", usual.periodMillis()),
                                        millis(inner, "timeout", usual.timeoutMillis()),
                                        (int)
                                                inner.whole("failures", 1, 1_000)
                                                        .orElse(usual.failures()))));
    }

    private static RouteRules route(Fields fields, List<String> adapters) {
        RouteRules usual = RouteRules.DEFAULT;
        Map<String, RouteRules.Balance> balances = new LinkedHashMap<>();
        for (RouteRules.Balance balance : RouteRules.Balance.values()) {
            balances.put(balance.name().toLowerCase(Locale.ROOT).replace('_', '-'), balance);
        }
        long maxBodyMib =
                fields.quantity(
                                "maxBody",
                                "a size from 1MiB to %dMiB".formatted(MAX_BODY_MIB),
                                text ->
                                        Quantities.memoryMib(text).stream()
                                                .filter(mib -> mib >= 1 && mib <= MAX_BODY_MIB)
                                                .findFirst())
                        .orElse(usual.maxBodyBytes() >> 20);
        var models = new ArrayList<>(fields.texts("models").orElse(List.of()));
        adapters.stream().distinct().filter(name -> !models.contains(name)).forEach(models::add);
        int retries = count(fields, "retries", 10, usual.retries());
        return new RouteRules(
                fields.choice("balance", balances).orElse(usual.balance()),
                retries,
                rate(fields, "rateLimit").orElse(0.0),
                rate(fields, "tokenRateLimit").orElse(0.0),
                count(fields, "maxConcurrency", 100_000, 0),
                count(fields, "queueSize", 100_000, usual.queueSize()),
                millis(fields, "queueTimeout", usual.queueTimeoutMillis()),
                millis(fields, "firstByteTimeout", usual.firstByteTimeoutMillis()),
                millis(fields, "idleTimeout", usual.idleTimeoutMillis()),
                maxBodyMib << 20,
                models,
                options(fields, retries));
    }

    private static List<String> adapters(Fields fields) {
        List<String> names = fields.texts("adapters").orElse(List.of());
        for (String name : names) {
            if (name.contains(",")) {
                fields.wrong("adapters", "expected a list of names without commas, found " + name);
            }
        }
        return names;
    }

    private static RouteOptions options(Fields fields, int retries) {
        RouteOptions usual = RouteOptions.DEFAULT;
        Optional<List<String>> paths = fields.texts("paths");
        if (paths.filter(List::isEmpty).isPresent()) {
            fields.wrong(
                    "paths", "expected at least one path, found none; leave it out to allow all");
        }
        return new RouteOptions(
                count(fields, "burst", 1_000_000, usual.burst()),
                paths.orElse(usual.paths()),
                fields.texts("origins").orElse(usual.origins()),
                fields.text("sessionHeader")
                        .map(name -> name.equals("none") ? "" : name)
                        .orElse(usual.sessionHeader()),
                fields.truth("discoverModels").orElse(usual.discoverModels()),
                fields.truth("streamUsage").orElse(usual.streamUsage()),
                fields.has("retries") && retries == RouteRules.DEFAULT.retries());
    }

    private static Optional<String> engineKey(Fields fields) {
        return fields.parsed(
                "engineKey",
                "the upper-case name of the variable from which the engine reads its key, such as ENGINE_KEY, or none",
                text ->
                        Optional.of(text)
                                .filter(
                                        EngineKey.VARIABLE
                                                .asMatchPredicate()
                                                .or(EngineKey.NONE::equals)));
    }

    private static ServiceSpec.Rollout rollout(Fields fields) {
        ServiceSpec.Rollout usual = ServiceSpec.Rollout.DEFAULT;
        int surge = count(fields, "surge", ScalingRules.MAX_REPLICAS, usual.surge());
        return new ServiceSpec.Rollout(
                surge,
                count(
                        fields,
                        "unavailable",
                        ScalingRules.MAX_REPLICAS,
                        surge == 0 ? 1 : usual.unavailable()),
                millis(fields, "minReady", usual.minReadyMillis()),
                millis(fields, "timeout", usual.timeoutMillis()),
                fields.parsed(
                                "canary",
                                "a whole percentage from 1 to 99, such as 10 or 10%; leave it out for no canary",
                                text ->
                                        Optional.of(text)
                                                .filter(one -> one.matches("[1-9]\\d?%?"))
                                                .map(one -> Integer.valueOf(one.replace("%", ""))))
                        .orElse(0));
    }

    /// {@return requests a second}
    private static Optional<Double> rate(Fields fields, String name) {
        return fields.parsed(
                name,
                "a rate above 0 such as 100/s, 600/m or 1000/h",
                text -> {
                    Matcher parts = RATE.matcher(text.strip().toLowerCase(Locale.ROOT));
                    if (!parts.matches()) {
                        return Optional.empty();
                    }
                    String unit = Objects.requireNonNullElse(parts.group(2), "s");
                    int seconds = unit.startsWith("h") ? 3_600 : unit.startsWith("m") ? 60 : 1;
                    return Quantities.number(parts.group(1))
                            .map(number -> number.doubleValue() / seconds)
                            .filter(rate -> rate > 0 && rate <= 1e9);
                });
    }

    private static int count(Fields fields, String name, int max, int otherwise) {
        return (int) fields.whole(name, 0, max).orElse(otherwise);
    }

    private static long millis(Fields fields, String name, long otherwise) {
        return fields.quantity(
                        name,
                        "a duration such as 30s or 5m, at most 7d",
                        text -> Quantities.durationMillis(text, MAX_MILLIS))
                .orElse(otherwise);
    }
}
