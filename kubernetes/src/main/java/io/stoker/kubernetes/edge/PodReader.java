package io.stoker.kubernetes.edge;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.stoker.kubernetes.object.Needs;
import io.stoker.kubernetes.object.Placement;
import io.stoker.kubernetes.object.Pod;
import io.stoker.kubernetes.object.Related;
import io.stoker.kubernetes.object.Taint;
import io.stoker.kubernetes.object.Traits;
import io.stoker.model.Cause;
import io.stoker.model.JobSpec;
import io.stoker.model.Level;
import io.stoker.model.TopologyRules;
import io.stoker.model.WorkerExit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Reads a pod. What is wrong with it becomes its [Needs#problem], never an exception.
final class PodReader {
    static final String SCHEDULER = "stoker";
    static final String JOB = "stoker.io/job";
    static final String EPOCH = "stoker.io/epoch";
    static final String RANK = "stoker.io/rank";

    private static final String INDEX = "batch.kubernetes.io/job-completion-index";
    private static final Pattern NUMBER = Pattern.compile("\\d{1,18}");
    private static final List<String> CANNOT_START =
            List.of(
                    "ImagePullBackOff",
                    "ErrImageNeverPull",
                    "InvalidImageName",
                    "CreateContainerConfigError",
                    "CreateContainerError");

    private PodReader() {}

    static Pod read(JsonNode pod) {
        JsonNode metadata = pod.path("metadata");
        JsonNode spec = pod.path("spec");
        String node = spec.path("nodeName").asText();
        boolean ours = spec.path("schedulerName").asText().equals(SCHEDULER);
        JsonNode notes = metadata.path("annotations");
        var as =
                new Placement(
                        number(notes.path(JOB)),
                        number(notes.path(EPOCH)),
                        (int) number(notes.path(RANK)));
        // A pod behind a scheduling gate is not to be scheduled yet.
        boolean waits = ours && node.isEmpty() && spec.path("schedulingGates").isEmpty();
        return new Pod(
                metadata.path("namespace").asText(),
                metadata.path("name").asText(),
                metadata.path("uid").asText(),
                RequestReader.requests(pod),
                node,
                metadata.has("deletionTimestamp"),
                waits ? Optional.of(needs(metadata, spec)) : Optional.empty(),
                ours && !node.isEmpty() && as.jobId() > 0 ? Optional.of(as) : Optional.empty(),
                status(pod.path("status")),
                new Traits(
                        Needs.Member.ALONE,
                        "",
                        spec.path("priority").asInt(),
                        Map.of(),
                        ours || !node.isEmpty() ? "" : pod.at("/status/nominatedNodeName").asText(),
                        List.of(),
                        List.of()));
    }

    private static long number(JsonNode text) {
        return NUMBER.matcher(text.asText()).matches() ? Long.parseLong(text.asText()) : -1;
    }

    private static Pod.Status status(JsonNode status) {
        Pod.Phase phase =
                switch (status.path("phase").asText()) {
                    case "Running", "Unknown" -> Pod.Phase.RUNNING;
                    case "Succeeded" -> Pod.Phase.SUCCEEDED;
                    case "Failed" -> Pod.Phase.FAILED;
                    default -> Pod.Phase.PENDING;
                };
        boolean ready =
                status.path("conditions")
                        .valueStream()
                        .anyMatch(one ->
                                one.path("type").asText().equals("Ready")
                                        && one.path("status").asText().equals("True"));
        Optional<WorkerExit> exit =
                switch (phase) {
                    case FAILED -> Optional.of(failure(status));
                    case PENDING ->
                            states(status, "waiting")
                                    .filter(one ->
                                            CANNOT_START.contains(one.path("reason").asText()))
                                    .findFirst()
                                    .map(one -> new WorkerExit(127, Cause.USER_ERROR, words(one)));
                    case RUNNING, SUCCEEDED -> Optional.empty();
                };
        return new Pod.Status(phase, exit, status.path("podIP").asText(), ready);
    }

    private static Stream<JsonNode> states(JsonNode status, String state) {
        return Stream.of("initContainerStatuses", "containerStatuses")
                .flatMap(list -> status.path(list).valueStream())
                .map(one -> one.path("state").path(state));
    }

    private static WorkerExit failure(JsonNode status) {
        String reason = status.path("reason").asText();
        // Only a kubelet gives a pod a reason: it refused or evicted the pod, or shut down.
        if (!reason.isEmpty()) {
            return new WorkerExit(
                    137,
                    reason.equals("DeadlineExceeded") ? Cause.TIMEOUT : Cause.NODE,
                    words(status));
        }
        JsonNode ended =
                states(status, "terminated")
                        .filter(one -> one.path("exitCode").asInt() != 0)
                        .findFirst()
                        .orElse(MissingNode.getInstance());
        int code = ended.path("exitCode").asInt(1);
        return switch (ended.path("reason").asText()) {
            case "OOMKilled" ->
                    new WorkerExit(code, Cause.OUT_OF_MEMORY, "killed for the memory it used");
            case "StartError" -> new WorkerExit(127, Cause.USER_ERROR, words(ended));
            default -> WorkerExit.ofCode(code);
        };
    }

    private static String words(JsonNode state) {
        String text = state.path("reason").asText() + ": " + state.path("message").asText();
        return text.substring(0, Math.min(text.length(), 500));
    }

    private static Needs needs(JsonNode metadata, JsonNode spec) {
        JsonNode notes = metadata.path("annotations");
        Needs.Member member = Needs.Member.ALONE;
        List<String> selector = new ArrayList<>();
        TopologyRules topology = TopologyRules.NONE;
        String problem = unsupported(spec);
        try {
            member = member(metadata);
            if (member.size() < 0
                    || member.size() > JobSpec.MAX_WORKERS
                    || member.size() == 0 && member.group().isEmpty()) {
                problem =
                        "expected its gang's size, 1 to %d, in the label stoker.io/gang-size or Kueue's annotation; found none or another"
                                .formatted(JobSpec.MAX_WORKERS);
            }
            spec.path("nodeSelector")
                    .properties()
                    .forEach(one ->
                            selector.add(
                                    Constraints.key(one.getKey())
                                            + "="
                                            + Constraints.value(one.getValue().asText())));
            selector.addAll(
                    Constraints.of(
                            spec.path("affinity")
                                    .path("nodeAffinity")
                                    .path("requiredDuringSchedulingIgnoredDuringExecution")));
            if (notes.has("stoker.io/topology")) {
                String word = notes.path("stoker.io/topology").asText();
                topology =
                        topology.withRequired(
                                Level.of(word)
                                        .filter(
                                                List.of(Level.NODE, Level.RACK, Level.BLOCK)
                                                        ::contains)
                                        .orElseThrow(() ->
                                                new IllegalArgumentException(
                                                        "stoker.io/topology: expected node, rack or block, found %.40s"
                                                                .formatted(word))));
            }
        } catch (IllegalArgumentException refused) {
            problem = String.valueOf(refused.getMessage());
        }
        return new Needs(
                member,
                (int) number(notes.path(INDEX)),
                metadata.path("labels").path("stoker.io/queue").asText(),
                spec.path("priority").asInt(),
                spec.path("preemptionPolicy").asText().equals("Never"),
                1_000 * spec.path("activeDeadlineSeconds").asLong(),
                topology,
                selector,
                tolerations(spec),
                claims(metadata, spec),
                problem);
    }

    private static Needs.Member member(JsonNode metadata) {
        JsonNode labels = metadata.path("labels");
        JsonNode notes = metadata.path("annotations");
        if (labels.has("stoker.io/gang")) {
            return sized(labels.path("stoker.io/gang"), labels.path("stoker.io/gang-size"));
        }
        if (labels.has("kueue.x-k8s.io/pod-group-name")) {
            return sized(
                    labels.path("kueue.x-k8s.io/pod-group-name"),
                    notes.path("kueue.x-k8s.io/pod-group-total-count"));
        }
        if (labels.has("scheduling.x-k8s.io/pod-group")) {
            return grouped(
                    ObjectReader.POD_GROUP, labels.path("scheduling.x-k8s.io/pod-group"), metadata);
        }
        if (notes.has("scheduling.k8s.io/group-name")) {
            return grouped(
                    ObjectReader.VOLCANO_GROUP,
                    notes.path("scheduling.k8s.io/group-name"),
                    metadata);
        }
        return metadata.path("ownerReferences")
                .valueStream()
                .filter(owner ->
                        notes.has(INDEX) && owner.path("kind").asText().equals(ObjectReader.JOB))
                .findFirst()
                .map(owner -> grouped(ObjectReader.JOB, owner.path("name"), metadata))
                .orElse(Needs.Member.ALONE);
    }

    private static Needs.Member sized(JsonNode name, JsonNode size) {
        return new Needs.Member(name.asText(), Math.clamp(number(size), -1, Integer.MAX_VALUE), "");
    }

    private static Needs.Member grouped(String kind, JsonNode name, JsonNode metadata) {
        if (!name.asText().matches("[a-z0-9.-]{1,253}")) {
            throw new IllegalArgumentException(
                    "expected the name of a %s, found something else".formatted(kind));
        }
        return new Needs.Member(
                (kind.equals(ObjectReader.JOB) ? "job/" : "podgroup/") + name.asText(),
                0,
                Related.key(kind, metadata.path("namespace").asText(), name.asText()));
    }

    private static String unsupported(JsonNode spec) {
        String required = "requiredDuringSchedulingIgnoredDuringExecution";
        String what = "";
        if (Stream.of("podAffinity", "podAntiAffinity")
                .anyMatch(kind -> !spec.path("affinity").path(kind).path(required).isEmpty())) {
            what = "required pod affinity or anti-affinity";
        } else if (spec.path("topologySpreadConstraints")
                .valueStream()
                .anyMatch(one -> one.path("whenUnsatisfiable").asText().equals("DoNotSchedule"))) {
            what = "a topology spread constraint with DoNotSchedule";
        } else if (Stream.of("containers", "initContainers")
                .flatMap(list -> spec.path(list).valueStream())
                .flatMap(one -> one.path("ports").valueStream())
                .anyMatch(port -> port.path("hostPort").asInt() != 0)) {
            what = "a host port";
        } else if (!spec.path("resourceClaims").isEmpty()) {
            what = "a resource claim (DRA)";
        }
        return what.isEmpty()
                ? ""
                : what + " is not supported; remove it, or use another scheduler";
    }

    static List<Taint> tolerations(JsonNode spec) {
        return spec.path("tolerations")
                .valueStream()
                .map(one ->
                        new Taint(
                                one.path("key").asText(),
                                one.path("operator").asText().equals("Exists")
                                        ? Taint.ANY
                                        : one.path("value").asText(),
                                one.path("effect").asText()))
                .toList();
    }

    private static List<String> claims(JsonNode metadata, JsonNode spec) {
        return spec.path("volumes")
                .valueStream()
                .filter(one -> one.has("persistentVolumeClaim") || one.has("ephemeral"))
                .map(one ->
                        one.path("persistentVolumeClaim")
                                .path("claimName")
                                .asText(
                                        metadata.path("name").asText()
                                                + "-"
                                                + one.path("name").asText()))
                .map(name ->
                        Related.key(ObjectReader.CLAIM, metadata.path("namespace").asText(), name))
                .toList();
    }
}
