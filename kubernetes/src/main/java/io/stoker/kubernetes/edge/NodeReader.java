package io.stoker.kubernetes.edge;

import com.fasterxml.jackson.databind.JsonNode;
import io.stoker.kubernetes.object.Amounts;
import io.stoker.kubernetes.object.KubeNode;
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
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Reads a node.
final class NodeReader {
    private static final int MAX_NAME = 128;

    private NodeReader() {}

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
