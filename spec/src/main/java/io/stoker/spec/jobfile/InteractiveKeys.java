package io.stoker.spec.jobfile;

import io.stoker.model.JobSpec;
import io.stoker.model.interactive.Interactive;
import io.stoker.spec.document.BareNumbers;
import io.stoker.spec.document.Fields;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// Reads `ports` and `idleTimeout`. Only agents act on them, so they travel as labels.
final class InteractiveKeys {

    private InteractiveKeys() {}

    static JobSpec read(Fields fields, JobSpec job) {
        SortedMap<String, String> labels = new TreeMap<>(job.labels());
        labels.putAll(labels(fields));
        return labels.equals(job.labels()) ? job : job.withLabels(labels);
    }

    static List<String> ports(Fields fields) {
        List<String> ports = fields.texts("ports").orElse(List.of());
        if (!Interactive.of(Map.of(Interactive.PORTS, String.join(",", ports)))
                .ports()
                .equals(ports)) {
            fields.wrong(
                    "ports",
                    "expected at most %d different names of up to 15 lower-case letters and digits, such as [jupyter], found %s; the node chooses the numbers"
                            .formatted(Interactive.MAX_PORTS, ports));
            return List.of();
        }
        return ports;
    }

    private static SortedMap<String, String> labels(Fields fields) {
        SortedMap<String, String> labels = new TreeMap<>();
        List<String> ports = ports(fields);
        if (!ports.isEmpty()) {
            labels.put(Interactive.PORTS, String.join(",", ports));
        }
        BareNumbers.requireTimeUnit(fields, "idleTimeout");
        fields.durationMillis("idleTimeout")
                .ifPresent(millis -> {
                    if (millis < 1_000) {
                        fields.wrong(
                                "idleTimeout",
                                "expected 1 second or more, such as 30m, found %d ms"
                                        .formatted(millis));
                    }
                    labels.put(Interactive.IDLE_SECONDS, Long.toString(millis / 1_000));
                });
        return labels;
    }
}
