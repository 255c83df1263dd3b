package io.stoker.gateway.engine;

import io.stoker.control.service.GatewayReport;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Reads one gauge from the Prometheus pages of a service's replicas. Belongs to the event loop.
public final class EngineGauge {
    private static final long PERIOD_MILLIS = 2_000;
    private static final int MAX_PAGE_BYTES = 4 << 20;

    /// The maximum that a controller accepts in a report.
    private static final double MAX_SUM = 1e9;

    /// What follows a series' name: labels, a finite value, and perhaps a timestamp.
    private static final Pattern SAMPLE =
            Pattern.compile("(\\{.*})?[ \\t]++([-+]?\\d++\\.?\\d*+(?:[eE][-+]?\\d++)?)(?:\\s|$)");

    private final Map<Long, Double> values = new HashMap<>();
    private final Set<Long> reading = new HashSet<>();
    private long dueAt = Long.MIN_VALUE;

    /// {@return the sum over the replicas, as last read} Starts the next reading when it is due.
    public double sum(long now, Map<Long, EngineClient> engines, String selector, String path) {
        values.keySet().retainAll(engines.keySet());
        if (now >= dueAt) {
            dueAt = now + PERIOD_MILLIS;
            engines.forEach((epoch, engine) -> read(epoch, engine, selector, path));
        }
        // A replica that is too busy to answer must not count as idle.
        OptionalDouble mean = values.values().stream().mapToDouble(one -> one).average();
        return mean.isEmpty()
                ? GatewayReport.Load.NO_METRIC
                : Math.min(MAX_SUM, mean.orElseThrow() * engines.size());
    }

    private void read(long epoch, EngineClient engine, String selector, String path) {
        if (reading.add(epoch)) {
            engine.get(path, MAX_PAGE_BYTES)
                    .onComplete(page -> {
                        reading.remove(epoch);
                        values.remove(epoch);
                        if (page.succeeded()) {
                            parse(page.result().toString(), selector)
                                    .ifPresent(sum -> values.put(epoch, sum));
                        }
                    });
        }
    }

    /// {@return the sum of the series that the selector names; empty if the page has none}
    static OptionalDouble parse(String page, String selector) {
        int brace = selector.indexOf('{');
        String name = brace < 0 ? selector : selector.substring(0, brace);
        List<String> labels =
                brace < 0
                        ? List.of()
                        : List.of(
                                selector.substring(brace + 1, selector.length() - 1).split(", ?"));
        List<Matcher> samples =
                page.lines()
                        .filter(line -> line.startsWith(name))
                        .map(line -> SAMPLE.matcher(line).region(name.length(), line.length()))
                        .filter(sample ->
                                sample.lookingAt()
                                        && labels.stream().allMatch(label -> has(sample, label)))
                        .toList();
        // SGLang writes a total with an empty priority, and its parts with theirs.
        List<Matcher> totals = samples.stream().filter(one -> has(one, "priority=\"\"")).toList();
        return (totals.isEmpty() ? samples : totals)
                .stream()
                        .mapToDouble(sample ->
                                Math.clamp(Double.parseDouble(sample.group(2)), 0, MAX_SUM))
                        .reduce(Double::sum);
    }

    private static boolean has(Matcher sample, String label) {
        return sample.group(1) instanceof String all
                && Stream.of("{", ",", " ").anyMatch(before -> all.contains(before + label));
    }
}
