package io.stoker.kubernetes.edge;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.stoker.kubernetes.object.Amounts;
import io.stoker.kubernetes.object.GroupRules;
import io.stoker.kubernetes.object.Related;
import java.math.RoundingMode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Reads a PodGroup of Volcano or scheduler-plugins. A field that Stoker does not know is refused,
/// because it may change the placement.
final class GroupReader {
    private static final String IGNORE = "stoker.io/ignore-fields";
    private static final List<String> KNOWN =
            List.of(
                    "minMember",
                    "minTaskMember",
                    "minResources",
                    "queue",
                    "priorityClassName",
                    "scheduleTimeoutSeconds");

    /// Volcano adds the names of a ResourceQuota, which no node has.
    private static final Pattern QUOTA_NAME = Pattern.compile("(count/|requests\\.|limits\\.).*");

    private static final List<String> WITHOUT_EFFECT =
            Stream.of(
                            "preemptable",
                            "cooldown-time",
                            "revocable-zone",
                            "jdb-min-available",
                            "jdb-max-unavailable",
                            "numa-topology-policy",
                            "task-topology-affinity",
                            "task-topology-anti-affinity",
                            "task-topology-task-order")
                    .map(name -> "volcano.sh/" + name)
                    .toList();

    /// These ask for what Stoker does anyway.
    private static final List<String> MET =
            List.of("volcano.sh/preemptable=true", "volcano.sh/numa-topology-policy=none");

    private GroupReader() {}

    /// {@return a warning about Volcano's annotations and labels on a pod or group; empty for none}
    static String ignoredAnnotations(JsonNode object) {
        JsonNode metadata = object.path("metadata");
        List<String> found = new ArrayList<>();
        for (String key : WITHOUT_EFFECT) {
            String value =
                    metadata.path("annotations")
                            .path(key)
                            .asText(metadata.path("labels").path(key).asText());
            if (!value.isEmpty()
                    && !MET.contains(key + "=" + value)
                    && !turnedOff(object).contains(key)) {
                found.add("%s=%.40s".formatted(key, value));
            }
        }
        return found.isEmpty()
                ? ""
                : "Stoker ignores %s; remove each, or name it in the annotation %s"
                        .formatted(String.join(", ", found), IGNORE);
    }

    private static List<String> turnedOff(JsonNode object) {
        return List.of(object.at("/metadata/annotations").path(IGNORE).asText().split("[,\\s]+"));
    }

    static Related read(String key, JsonNode group) {
        ObjectNode spec = copy(group.path("spec"));
        int size = spec.path("minMember").asInt(1);
        String unsupported = removeIgnored(key, group, spec);
        Amounts resources = Amounts.NONE;
        try {
            ObjectNode wanted = copy(spec.path("minResources"));
            wanted.properties().removeIf(one -> QUOTA_NAME.matcher(one.getKey()).matches());
            resources = Constraints.amounts(wanted, RoundingMode.UP);
        } catch (IllegalArgumentException | ArithmeticException malformed) {
            unsupported =
                    "%s: spec.minResources: expected quantities such as 2 or 4Gi, found %.200s"
                            .formatted(key, spec.path("minResources"));
        }
        // The apiserver fills in `default`, which must not take pods out of their namespace's
        // queue.
        String queue = spec.path("queue").asText("");
        var rules =
                new GroupRules(
                        queue.equals("default") ? "" : queue,
                        spec.path("priorityClassName").asText(""),
                        tasks(spec, size),
                        resources,
                        unsupported,
                        ignoredAnnotations(group));
        return new Related(key, size, "", List.of(), "", false, Optional.empty(), rules);
    }

    /// Reads Kubernetes' own PodGroup.
    static Related builtIn(String key, JsonNode group) {
        JsonNode policy = group.at("/spec/schedulingPolicy");
        String unsupported =
                removeIgnored(key, group, copy(group.path("spec")).retain("schedulingConstraints"));
        return new Related(
                key,
                policy.at("/gang/minCount").asInt(1),
                "",
                List.of(),
                "",
                !policy.has("gang"),
                Optional.empty(),
                new GroupRules("", "", Map.of(), Amounts.NONE, unsupported, ""));
    }

    /// {@return why one of the remaining fields is refused; empty for none}
    private static String removeIgnored(String key, JsonNode group, ObjectNode spec) {
        spec.remove(turnedOff(group));
        return spec.propertyStream()
                .filter(field -> !KNOWN.contains(field.getKey()) && constrains(field.getValue()))
                .findFirst()
                .map(field ->
                        "%s: spec.%.60s is not supported, found %.200s; remove it, or name it in the group's annotation %s"
                                .formatted(key, field.getKey(), field.getValue(), IGNORE))
                .orElse("");
    }

    private static ObjectNode copy(JsonNode value) {
        return value instanceof ObjectNode object
                ? object.deepCopy()
                : ApiServer.JSON.createObjectNode();
    }

    private static boolean constrains(JsonNode value) {
        return value.isContainerNode()
                ? !value.isEmpty() && !value.path("mode").asText().equals("soft")
                : !value.asText("").isEmpty();
    }

    /// As in Volcano, they count only if `minMember` covers their sum.
    private static Map<String, Integer> tasks(JsonNode spec, int size) {
        Map<String, Integer> tasks = new TreeMap<>();
        spec.path("minTaskMember")
                .forEachEntry((task, count) -> tasks.put(task, Math.max(0, count.asInt())));
        return tasks.values().stream().mapToLong(count -> count).sum() <= size ? tasks : Map.of();
    }
}
