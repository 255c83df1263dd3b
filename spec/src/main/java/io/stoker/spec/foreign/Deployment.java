package io.stoker.spec.foreign;

import io.stoker.spec.json.Json;
import java.util.List;

/// A Kubernetes `Deployment` as a service.
final class Deployment {

    private Deployment() {}

    static void read(Keys object, JobDraft job) {
        Keys spec = object.at("spec");
        long replicas = spec.whole("replicas", 1);
        job.put("kind", "Service").put("replicas", Json.of(replicas));
        Keys pod = spec.at("template").at("spec");
        Keys container = PodTemplate.firstContainer(pod);
        probe(container, "readiness", job);
        probe(container, "liveness", job);
        container.leftOut("startupProbe", "`liveness` counts once the replica has been ready");
        rollout(spec, replicas, job);
        spec.meaningless("selector", "revisionHistoryLimit");

        List<Keys> ports = container.each("ports");
        String probed = container.at("readinessProbe").at("httpGet").text("port").orElse("");
        String number =
                ports.isEmpty() ? probed : ports.getFirst().text("containerPort").orElse("");
        container.approximated("ports", "`$PORT` replaces the first; callers use the gateway");
        PodCommand command =
                new PodCommand().listen(new FixedPort(number.isEmpty() ? "none" : number));
        PodTemplate.read(spec.at("template"), command, job).put(job);
        if (!command.listens()) {
            pod.toDo("containers", FixedPort.NOT_FOUND);
        }
    }

    private static void probe(Keys container, String name, JobDraft job) {
        Keys probe = container.at(name + "Probe");
        if (!probe.has("httpGet") && !probe.has("tcpSocket")) {
            container.leftOut(
                    name + "Probe", "`%s` opens a connection or sends a GET".formatted(name));
            return;
        }
        if (probe.has("httpGet")) {
            job.putIn(name, "http", Json.of(probe.at("httpGet").text("path").orElse("/")));
        }
        probe.at(probe.has("httpGet") ? "httpGet" : "tcpSocket")
                .approximated("port", "`$PORT` is probed");
        job.putSeconds(name, "period", probe.whole("periodSeconds", 0));
        job.putSeconds(name, "timeout", probe.whole("timeoutSeconds", 0));
        job.putIn(name, "failures", Json.of(probe.whole("failureThreshold", 3)));
        probe.meaningless("initialDelaySeconds");
    }

    private static void rollout(Keys spec, long replicas, JobDraft job) {
        Keys strategy = spec.at("strategy");
        if (strategy.text("type").orElse("").equals("Recreate")) {
            job.putIn("rollout", "surge", Json.of(0))
                    .putIn("rollout", "unavailable", Json.of(Math.max(1, replicas)));
        }
        Keys rolling = strategy.at("rollingUpdate");
        // Kubernetes rounds a percentage up for the surge, and down for what is unavailable.
        if (rolling.has("maxSurge")) {
            job.putIn(
                    "rollout",
                    "surge",
                    Json.of(Math.ceilDiv(hundredths(rolling, "maxSurge", replicas), 100)));
        }
        if (rolling.has("maxUnavailable")) {
            job.putIn(
                    "rollout",
                    "unavailable",
                    Json.of(hundredths(rolling, "maxUnavailable", replicas) / 100));
        }
        job.putSeconds("rollout", "minReady", spec.whole("minReadySeconds", 0));
        job.putSeconds("rollout", "timeout", spec.whole("progressDeadlineSeconds", 0));
    }

    private static long hundredths(Keys keys, String key, long replicas) {
        String text = keys.text(key).orElse("");
        return text.matches("\\d{1,3}%")
                ? replicas * Long.parseLong(text.replace("%", ""))
                : 100 * keys.whole(key, 0);
    }
}
