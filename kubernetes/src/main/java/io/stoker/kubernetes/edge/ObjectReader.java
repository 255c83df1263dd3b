package io.stoker.kubernetes.edge;

import com.fasterxml.jackson.databind.JsonNode;
import io.stoker.kubernetes.object.Amounts;
import io.stoker.kubernetes.object.KubeNode;
import io.stoker.kubernetes.object.Related;
import io.stoker.kubernetes.object.Taint;
import io.stoker.model.GpuRequest;
import io.stoker.model.GpuSpec;
import io.stoker.model.NodeSpec;
import io.stoker.model.Realm;
import io.stoker.spec.document.GpuNames;
import java.math.RoundingMode;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Reads nodes, and the objects that pods refer to.
final class ObjectReader {
    static final String JOB = "Job";
    static final String POD_GROUP = "PodGroup";
    static final String VOLCANO_GROUP = "Volcano PodGroup";
    static final String CLAIM = "PersistentVolumeClaim";
    static final String VOLUME = "PersistentVolume";

    /// Where each kind is listed.
    static final Map<String, String> PATHS =
            Map.of(
                    JOB, "/apis/batch/v1/jobs",
                    POD_GROUP, "/apis/scheduling.x-k8s.io/v1alpha1/podgroups",
                    VOLCANO_GROUP, "/apis/scheduling.volcano.sh/v1beta1/podgroups",
                    CLAIM, "/api/v1/persistentvolumeclaims",
                    VOLUME, "/api/v1/persistentvolumes");

    private static final int MAX_NAME = 128;

    private ObjectReader() {}

    /// {@return the node; empty when its name is longer than a node's may be}
    static Optional<KubeNode> node(JsonNode node) {
        String name = node.path("metadata").path("name").asText();
        if (name.length() > MAX_NAME) {
            return Optional.empty();
        }
        JsonNode given = node.path("metadata").path("labels");
        SortedMap<String, String> labels = new TreeMap<>();
        given.properties()
                .forEach(one ->
                        labels.put(
                                Constraints.key(one.getKey()),
                                Constraints.value(one.getValue().asText())));
        JsonNode status = node.path("status");
        int gpus =
                Math.min(
                        GpuRequest.MAX_PER_NODE,
                        Constraints.amounts(status.path("capacity"), RoundingMode.DOWN)
                                .count(Amounts.GPU));
        List<Taint> taints = new ArrayList<>();
        String closed = "";
        for (JsonNode taint : node.path("spec").path("taints")) {
            String key = taint.path("key").asText();
            String effect = taint.path("effect").asText();
            // These come and go with a node's condition; a drain changes no waiting job.
            if (key.startsWith("node.kubernetes.io/") && !effect.equals("PreferNoSchedule")) {
                closed = "tainted " + key;
            } else if (!effect.equals("PreferNoSchedule")) {
                taints.add(new Taint(key, taint.path("value").asText(), effect));
            }
        }
        var spec =
                new NodeSpec(
                        name,
                        Realm.REAL,
                        address(status, name),
                        Collections.nCopies(gpus, gpu(given)),
                        0,
                        0,
                        first(given, "stoker.io/block", "topology.kubernetes.io/zone"),
                        first(
                                given,
                                "stoker.io/rack",
                                "topology.kubernetes.io/rack",
                                "nvidia.com/gpu.clique"),
                        0,
                        labels);
        return Optional.of(
                KubeNode.of(
                        spec,
                        Constraints.amounts(status.path("allocatable"), RoundingMode.DOWN),
                        taints,
                        !ready(status)
                                ? "not ready"
                                : node.path("spec").path("unschedulable").asBoolean()
                                        ? "cordoned"
                                        : closed));
    }

    private static String first(JsonNode labels, String... keys) {
        return Stream.of(keys)
                .map(key -> labels.path(key).asText())
                .filter(value -> !value.isEmpty())
                .findFirst()
                .orElse("");
    }

    static Related related(String kind, JsonNode object) {
        JsonNode metadata = object.path("metadata");
        JsonNode spec = object.path("spec");
        String key =
                Related.key(
                        kind, metadata.path("namespace").asText(), metadata.path("name").asText());
        return switch (kind) {
            case JOB ->
                    new Related(
                            key,
                            Math.min(
                                    spec.path("parallelism").asInt(1),
                                    spec.path("completions").asInt(1)
                                            - object.path("status").path("succeeded").asInt()
                                            - count(
                                                    object.path("status")
                                                            .path("failedIndexes")
                                                            .asText())),
                            "",
                            List.of(),
                            "");
            case CLAIM ->
                    new Related(
                            key,
                            0,
                            Related.key(VOLUME, "", spec.path("volumeName").asText()),
                            List.of(),
                            !object.path("status").path("phase").asText().equals("Bound")
                                    ? "it is not bound; Stoker does not support WaitForFirstConsumer"
                                    : spec.path("accessModes")
                                                    .toString()
                                                    .contains("ReadWriteOncePod")
                                            ? "ReadWriteOncePod is not supported"
                                            : "");
            case VOLUME -> volume(key, spec.path("nodeAffinity").path("required"));
            default -> new Related(key, spec.path("minMember").asInt(1), "", List.of(), "");
        };
    }

    /// {@return how many indexes a text such as `1,3-5` names}
    private static int count(String indexes) {
        return Stream.of(indexes.split(","))
                .filter(range -> range.matches("\\d{1,9}(-\\d{1,9})?"))
                .map(range -> range.split("-"))
                .mapToInt(ends ->
                        Integer.parseInt(ends[ends.length - 1]) - Integer.parseInt(ends[0]) + 1)
                .sum();
    }

    private static Related volume(String key, JsonNode affinity) {
        try {
            return new Related(key, 0, "", Constraints.of(affinity), "");
        } catch (IllegalArgumentException unsupported) {
            return new Related(key, 0, "", List.of(), String.valueOf(unsupported.getMessage()));
        }
    }

    private static String address(JsonNode status, String name) {
        return status.path("addresses")
                .valueStream()
                .filter(one -> one.path("type").asText().equals("InternalIP"))
                .map(one -> one.path("address").asText())
                .findFirst()
                .orElse(name);
    }

    private static GpuSpec gpu(JsonNode given) {
        String product = given.path("nvidia.com/gpu.product").asText();
        return new GpuSpec(
                        "",
                        GpuNames.shortName(product),
                        Math.max(0, given.path("nvidia.com/gpu.memory").asLong()),
                        false)
                .withVariant(GpuNames.variant(product));
    }

    private static boolean ready(JsonNode status) {
        return status.path("conditions")
                .valueStream()
                .anyMatch(one ->
                        one.path("type").asText().equals("Ready")
                                && one.path("status").asText().equals("True"));
    }
}
