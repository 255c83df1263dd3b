package io.stoker.server.admit;

import io.stoker.model.LaunchRules;
import io.stoker.model.feature.JobFeature;
import io.stoker.model.route.RouteRules;
import io.stoker.spec.document.Tree;
import io.stoker.spec.document.Trees;
import java.math.BigDecimal;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Gives the fields of a printed `spec` the names that they have in a job or service file. Any
/// other key stays, so that the reader of those files takes or refuses it, and wins over a field.
final class PrintedKeys {
    private static final String SECONDS = "Seconds";

    /// Their keys change one by one. Those of other maps depend on each other.
    private static final Set<String> INDEPENDENT = Set.of("env", "labels", "secrets", "time");

    private final Map<String, Tree> keys = new LinkedHashMap<>();
    private final Tree source;

    /// Null fields are left out.
    PrintedKeys(Tree source) {
        this.source = source;
        if (source instanceof Tree.Entries map) {
            map.values().stream()
                    .filter(one -> !ChangedKeys.isNull(one.value()))
                    .forEach(one -> keys.put(one.key(), one.value()));
        }
    }

    Tree.Entries tree() {
        return new Tree.Entries(
                keys.entrySet().stream()
                        .map(one ->
                                new Tree.Entry(one.getKey(), one.getValue().mark(), one.getValue()))
                        .toList(),
                source.mark());
    }

    Optional<Tree> take(String key) {
        return Optional.ofNullable(keys.remove(key));
    }

    String text(String key) {
        return keys.get(key) instanceof Tree.Scalar value ? value.text() : "";
    }

    /// Sets a key, such as `time.limit`, unless it is set.
    PrintedKeys put(String path, Tree value) {
        String[] parts = path.split("\\.", 2);
        if (parts.length == 1) {
            keys.putIfAbsent(path, value);
            return this;
        }
        keys.putIfAbsent(parts[0], new Tree.Entries(List.of(), value.mark()));
        return in(parts[0], inner -> inner.put(parts[1], value));
    }

    PrintedKeys putAll(PrintedKeys more) {
        keys.putAll(more.keys);
        return this;
    }

    PrintedKeys move(String from, String to) {
        return move(from, to, value -> value);
    }

    private PrintedKeys move(String from, String to, UnaryOperator<Tree> change) {
        take(from).ifPresent(value -> put(to, change.apply(value)));
        return this;
    }

    PrintedKeys drop(String... names) {
        keys.keySet().removeAll(List.of(names));
        return this;
    }

    /// Leaves out the fields whose 0 or empty list means that they are not set.
    private PrintedKeys dropEmpty(String... names) {
        for (String name : names) {
            if (text(name).matches("0(\\.0)?")
                    || keys.get(name) instanceof Tree.Items list && list.values().isEmpty()
                    || keys.get(name) instanceof Tree.Entries map && map.values().isEmpty()) {
                keys.remove(name);
            }
        }
        return this;
    }

    private PrintedKeys withoutUnits() {
        List.copyOf(keys.keySet()).stream()
                .filter(key -> key.endsWith(SECONDS))
                .forEach(key ->
                        move(
                                key,
                                key.substring(0, key.length() - SECONDS.length()),
                                PrintedKeys::seconds));
        return this;
    }

    private PrintedKeys in(String key, Consumer<PrintedKeys> change) {
        if (keys.get(key) instanceof Tree.Entries map) {
            keys.put(key, changed(map, change));
        }
        return this;
    }

    private PrintedKeys inEach(String key, Consumer<PrintedKeys> change) {
        return move(
                key,
                key,
                value ->
                        value instanceof Tree.Items list
                                ? new Tree.Items(
                                        list.values().stream()
                                                .map(one -> changed(one, change))
                                                .toList(),
                                        list.mark())
                                : value);
    }

    private static Tree changed(Tree value, Consumer<PrintedKeys> change) {
        var inner = new PrintedKeys(value);
        change.accept(inner);
        return value instanceof Tree.Entries ? inner.tree() : value;
    }

    /// Moves the keys of an inner map up.
    private PrintedKeys lift(String key) {
        if (keys.get(key) instanceof Tree.Entries map) {
            drop(key);
            new PrintedKeys(map).keys.forEach(keys::putIfAbsent);
        }
        return this;
    }

    /// Renames the fields of a job.
    PrintedKeys job() {
        dropEmpty(
                "roles",
                "split",
                "matrix",
                "namedInputs",
                "ports",
                "mounts",
                "outputs",
                "rightSize");
        if (keys.containsKey("roles")) {
            drop(
                    "workers",
                    "gpus",
                    "cpuMilli",
                    "memoryMib",
                    "scratchMib",
                    "bandwidthMbps",
                    "powerWatts",
                    "requests");
        }
        // The numbers follow from `dependencies`.
        if (keys.get("inputs") instanceof Tree.Items) {
            drop("inputs");
        }
        if (take("noInputs").filter(flag -> text(flag).equals("true")).isPresent()) {
            put("inputs", Trees.of("none"));
        }
        if (keys.get("output") instanceof Tree.Scalar) {
            move("output", "output.file");
        }
        if (!keys.containsKey("output") && text("outputAppend").equals("false")) {
            drop("outputAppend");
        }
        return worker().program()
                .withoutUnits()
                .move("taskId", "task_id")
                .move("namedInputs", "inputs")
                .move("outputAppend", "output.append")
                .inEach("roles", PrintedKeys::role)
                .in("time", PrintedKeys::time)
                .in("retries", PrintedKeys::retries)
                .checkpoint()
                .in("elastic", elastic -> elastic.drop("wanted").withoutUnits())
                .in("preemption", PrintedKeys::withoutUnits)
                .in("notify", _ -> {})
                .in("search", _ -> {})
                .in("topology", PrintedKeys::topology)
                .in(
                        "wholeNodes",
                        whole ->
                                whole.mib("memoryPerCpuMib", "memoryPerCpu")
                                        .mib("memoryPerGpuMib", "memoryPerGpu"));
    }

    private PrintedKeys worker() {
        return dropEmpty("bandwidthMbps", "powerWatts", "requests")
                .move("cpuMilli", "cpus", milli -> times(milli, new BigDecimal("0.001")))
                .mib("memoryMib", "memory")
                .mib("scratchMib", "scratch")
                .move("bandwidthMbps", "bandwidth")
                .move("powerWatts", "power")
                .in("gpus", PrintedKeys::gpus);
    }

    private void gpus() {
        number(keys.get("milliEach"))
                .filter(milli -> milli.signum() > 0 && !keys.containsKey("mig"))
                .ifPresent(milli ->
                        move("count", "count", count -> times(count, milli.movePointLeft(3))));
        if (text("typesInOrder").equals("false") && keys.get("types") instanceof Tree.Items types) {
            String any =
                    types.values().stream().map(PrintedKeys::text).collect(Collectors.joining("|"));
            drop("types").put("type", Trees.of(any));
        }
        if (text("isolation").equals("none") || keys.containsKey("mig")) {
            drop("isolation");
        }
        drop("milliEach", "typesInOrder")
                .dropEmpty("types")
                .move("types", "type")
                .mib("memoryMib", "memory");
    }

    private PrintedKeys program() {
        in(
                "workload",
                workload ->
                        workload.drop("type")
                                .move("argv", "run")
                                .move("text", "run")
                                .dropEmpty("arguments")
                                .move("arguments", "args"));
        if (!(keys.get("workload") instanceof Tree.Entries map)) {
            return this;
        }
        if (map.get("executor").isEmpty()) {
            return lift("workload");
        }
        // A built-in workload is printed with the default launcher, and its file may name none.
        return text("launcher").equals(LaunchRules.DEFAULT.launcher().word())
                ? drop("launcher")
                : this;
    }

    private void role() {
        drop("firstRank")
                .worker()
                .lift("program")
                .program()
                .dropEmpty("restartGroup", "ports", "env");
        String[] ofJax = JobFeature.JAX.reservedNames().toArray(String[]::new);
        if (keys.get("env") instanceof Tree.Entries variables
                && variables.get(ofJax[0]).isPresent()) {
            in("env", own -> own.drop(ofJax)).drop("launcher").put("launcher", Trees.of("jax"));
        }
        if (keys.containsKey("restartGroup")) {
            put("retries.scope", Trees.of("worker"));
        }
        move("maxRetries", "retries.max").move("restartGroup", "retries.group");
    }

    private void time() {
        if (keys.containsKey("admission") && keys.get("deadline") instanceof Tree.Scalar) {
            move("deadline", "deadline.at");
        }
        withoutUnits().move("admission", "deadline.admission");
    }

    private void retries() {
        dropEmpty("noProgressRestarts", "rules")
                .withoutUnits()
                .move("firstBackoff", "backoff.first")
                .move("maxBackoff", "backoff.max")
                .inEach(
                        "rules",
                        rule ->
                                rule.dropEmpty("causes", "exitCodes")
                                        .move(
                                                "causes",
                                                "cause",
                                                causes ->
                                                        causes instanceof Tree.Items list
                                                                ? Trees.of(
                                                                        list.values().stream()
                                                                                .map(one ->
                                                                                        text(one)
                                                                                                .toLowerCase(
                                                                                                        Locale
                                                                                                                .ROOT))
                                                                                .toList())
                                                                : causes)
                                        .move(
                                                "action",
                                                "action",
                                                action -> Trees.of(text(action).replace("_", ""))));
    }

    private PrintedKeys checkpoint() {
        // An absent signal would mean USR1.
        take("stop")
                .ifPresent(stop ->
                        new PrintedKeys(stop)
                                .move("checkpointSignal", "signal")
                                .put("signal", Trees.of(""))
                                .keys
                                .forEach((key, value) -> put("checkpoint." + key, value)));
        return in(
                "checkpoint",
                rules ->
                        rules.dropEmpty("leadSeconds", "everySeconds", "restartSeconds")
                                .withoutUnits());
    }

    private void topology() {
        dropEmpty("segment", "spares", "preferredForSeconds").withoutUnits();
        if (!keys.containsKey("segment")) {
            drop("segmentLevel");
        }
    }

    /// Renames the fields of a service, which are those beside `job`.
    PrintedKeys service(String name) {
        return withoutUnits()
                .in("replicas", PrintedKeys::replicas)
                .in("readiness", PrintedKeys::withoutUnits)
                .in("liveness", PrintedKeys::withoutUnits)
                .in("rollout", PrintedKeys::withoutUnits)
                .in("route", route -> route.route(name));
    }

    private void replicas() {
        String metric = text("metric");
        if (keys.get("target") instanceof Tree.Scalar) {
            move("target", "target." + (metric.equals("engine") ? "value" : metric));
        }
        drop("metric")
                .withoutUnits()
                .move("engineMetric", "target.metric")
                .move("engineMetricPath", "target.path");
    }

    private void route(String service) {
        lift("options").withoutUnits().dropEmpty("rateLimit", "tokenRateLimit", "paths");
        // A file asks for `repeatsAll` by naming the number of retries.
        if (!text("repeatsAll").equals("true")
                && text("retries").equals("" + RouteRules.DEFAULT.retries())) {
            drop("retries");
        }
        drop("repeatsAll")
                .move(
                        "sessionHeader",
                        "sessionHeader",
                        header -> text(header).isEmpty() ? Trees.of("none") : header)
                .move(
                        "maxBodyBytes",
                        "maxBody",
                        bytes -> withUnit(times(bytes, BigDecimal.valueOf(1.0 / (1 << 20))), "MiB"))
                .move(
                        "models",
                        "models",
                        models ->
                                models instanceof Tree.Items list
                                        ? new Tree.Items(
                                                list.values().stream()
                                                        .filter(one -> !text(one).equals(service))
                                                        .toList(),
                                                list.mark())
                                        : models);
    }

    private PrintedKeys mib(String from, String to) {
        return dropEmpty(from).move(from, to, mib -> withUnit(mib, "MiB"));
    }

    private static Tree seconds(Tree value) {
        return withUnit(value, "s");
    }

    private static Tree withUnit(Tree value, String unit) {
        return number(value)
                .<Tree>map(number ->
                        new Tree.Scalar(
                                Tree.Kind.TEXT, number.toPlainString() + unit, value.mark()))
                .orElse(value);
    }

    private static Tree times(Tree value, BigDecimal factor) {
        return number(value)
                .<Tree>map(number ->
                        new Tree.Scalar(
                                Tree.Kind.NUMBER,
                                number.multiply(factor).stripTrailingZeros().toPlainString(),
                                value.mark()))
                .orElse(value);
    }

    private static Optional<BigDecimal> number(@Nullable Tree value) {
        return value instanceof Tree.Scalar scalar
                        && scalar.kind() == Tree.Kind.NUMBER
                        && scalar.text().matches("-?\\d{1,20}(\\.\\d{1,20})?([eE][-+]?\\d{1,2})?")
                ? Optional.of(new BigDecimal(scalar.text()).stripTrailingZeros())
                : Optional.empty();
    }

    private static String text(Tree value) {
        return value instanceof Tree.Scalar scalar ? scalar.text() : value.described();
    }

    /// {@return what [ChangedKeys] needs to make these keys of the earlier ones}
    PrintedKeys changedFrom(PrintedKeys earlier) {
        return difference(earlier, true);
    }

    private PrintedKeys difference(PrintedKeys earlier, boolean onlyChanged) {
        var changes = new PrintedKeys(new Tree.Entries(List.of(), source.mark()));
        earlier.keys.keySet().stream()
                .filter(key -> !keys.containsKey(key))
                .forEach(key ->
                        changes.keys.put(
                                key, new Tree.Scalar(Tree.Kind.NOTHING, "null", source.mark())));
        keys.forEach((key, value) -> {
            Tree before = earlier.keys.get(key);
            if (!onlyChanged || before == null || !plain(before).equals(plain(value))) {
                changes.keys.put(
                        key,
                        before instanceof Tree.Entries && value instanceof Tree.Entries
                                ? new PrintedKeys(value)
                                        .difference(
                                                new PrintedKeys(before), INDEPENDENT.contains(key))
                                        .tree()
                                : value);
            }
        });
        return changes;
    }

    /// {@return a value that is equal wherever it stands, and however its numbers are written}
    static Object plain(Tree value) {
        return switch (value) {
            case Tree.Scalar scalar when ChangedKeys.isNull(scalar) -> Tree.Kind.NOTHING;
            case Tree.Scalar scalar ->
                    number(scalar).map(BigDecimal::toPlainString).orElse(scalar.text());
            case Tree.Items list -> list.values().stream().map(PrintedKeys::plain).toList();
            case Tree.Entries map ->
                    map.values().stream()
                            .collect(Collectors.toMap(Tree.Entry::key, one -> plain(one.value())));
        };
    }
}
