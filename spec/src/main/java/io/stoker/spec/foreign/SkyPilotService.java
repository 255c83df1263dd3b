package io.stoker.spec.foreign;

import io.stoker.model.interactive.Interactive;
import io.stoker.spec.document.Tree;
import io.stoker.spec.json.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// The `service` and the ports of a SkyPilot task.
final class SkyPilotService {

    private SkyPilotService() {}

    static void put(Keys service, JobDraft job) {
        replicas(service, job);
        if (service.tree("readiness_probe").orElse(null) instanceof Tree.Entries) {
            probe(service.at("readiness_probe"), job);
        } else {
            service.text("readiness_probe")
                    .ifPresent(path -> job.putIn("readiness", "http", Json.of(path)));
        }
        String balance = service.text("load_balancing_policy").orElse("");
        if (balance.matches("round_robin|least_load")) {
            job.putIn("route", "balance", Json.of(balance.replace('_', '-')));
        } else {
            service.leftOut("load_balancing_policy", "choose one in `route.balance`");
        }
        service.leftOut("tls", "the gateway has the certificate");
    }

    private static void replicas(Keys service, JobDraft job) {
        Keys policy = service.at("replica_policy");
        long min = policy.whole("min_replicas", service.whole("replicas", 1));
        long max = policy.whole("max_replicas", min);
        if (max == min) {
            job.put("replicas", Json.of(min));
            return;
        }
        job.putIn("replicas", "min", Json.of(min)).putIn("replicas", "max", Json.of(max));
        // A map with a rate for each GPU type is reported as left out.
        policy.text("target_qps_per_replica")
                .flatMap(_ -> policy.number("target_qps_per_replica"))
                .ifPresent(rate ->
                        job.putIn("replicas", "target", new JobDraft().put("rate", rate).build()));
        job.putSeconds("replicas", "cooldown", policy.whole("downscale_delay_seconds", 0));
        policy.leftOut("upscale_delay_seconds", "load is averaged over `replicas.window`");
    }

    private static void probe(Keys probe, JobDraft job) {
        // A plain GET of a path that needs a body or a token would never succeed.
        if (probe.has("post_data") || probe.has("headers")) {
            for (String key : List.of("path", "post_data", "headers")) {
                probe.leftOut(
                        key,
                        "a replica is ready when its port is open; name a path for a plain GET in `readiness.http`");
            }
        } else {
            job.putIn(
                    "readiness", "http", Json.of(probe.required("path", "a path such as /health")));
        }
        job.putSeconds("readiness", "timeout", probe.whole("timeout_seconds", 0));
        job.putSeconds("rollout", "timeout", probe.whole("initial_delay_seconds", 0));
    }

    /// {@return the commands, with the node's choice in place of the task's ports}
    static String withPorts(Keys task, String run, Map<String, String> variables, JobDraft job) {
        Keys resources = task.at("resources");
        List<String> numbers = resources.texts("ports");
        if (task.has("service")) {
            String number =
                    task.at("service")
                            .text("ports")
                            .orElse(numbers.isEmpty() ? "none" : numbers.getFirst());
            String changed = withPort(run, variables, number, "${PORT}");
            if (changed.equals(run)) {
                task.toDo("run", FixedPort.NOT_FOUND);
            }
            resources.approximated(
                    "ports", "`$PORT` replaces " + number + "; callers use the gateway");
            // The task's own value would replace the node's.
            variables.remove("PORT", number);
            return changed;
        }
        // Workers on several nodes need to know each other's ports.
        String changed = run;
        List<String> names = new ArrayList<>();
        if (task.whole("num_nodes", 1) == 1 && numbers.size() <= Interactive.MAX_PORTS) {
            for (String number :
                    numbers.stream().filter(one -> one.matches("\\d{1,5}")).distinct().toList()) {
                String before = changed;
                changed =
                        withPort(
                                before,
                                variables,
                                number,
                                "${STOKER_PORT_P%s:-%1$s}".formatted(number));
                if (!changed.equals(before)) {
                    names.add("p" + number);
                }
            }
        }
        if (names.isEmpty()) {
            resources.approximated("ports", FixedPort.KEPT);
        } else {
            job.putTexts("ports", names);
            resources.approximated(
                    "ports",
                    "`ports`: the node chooses the number of %s; use `stoker port-forward`"
                            .formatted(String.join(", ", names)));
        }
        return changed;
    }

    private static String withPort(
            String run, Map<String, String> variables, String number, String value) {
        var port = new FixedPort(number);
        if (!port.expandsIn(run)) {
            return run;
        }
        var exports = new StringBuilder();
        variables.forEach((name, text) -> {
            if (text.equals(number) && name.matches("([A-Za-z_]\\w*)?PORT")) {
                exports.append("export %s=%s\n".formatted(name, value));
            }
        });
        return exports + port.replace("", run, value);
    }
}
