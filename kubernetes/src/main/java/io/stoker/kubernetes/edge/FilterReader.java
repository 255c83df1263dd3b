package io.stoker.kubernetes.edge;

import com.fasterxml.jackson.databind.JsonNode;
import io.stoker.kubernetes.object.Extender;
import io.stoker.kubernetes.object.Needs;
import io.stoker.kubernetes.object.PodSelector;
import io.stoker.kubernetes.object.Related;
import io.stoker.kubernetes.object.Traits;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Reads the constraints of a pod that depend on other pods or on volumes.
final class FilterReader {
    static final String REQUIRED = "requiredDuringSchedulingIgnoredDuringExecution";

    private FilterReader() {}

    static Traits traits(JsonNode pod, Needs.Member member) {
        JsonNode metadata = pod.path("metadata");
        JsonNode spec = pod.path("spec");
        Map<String, String> labels = new TreeMap<>();
        metadata.path("labels")
                .properties()
                .forEach(one -> labels.put(one.getKey(), one.getValue().asText()));
        Stream<String> ports =
                Stream.of("containers", "initContainers")
                        .flatMap(list -> spec.path(list).valueStream())
                        .flatMap(one -> one.path("ports").valueStream())
                        .filter(port -> port.path("hostPort").asInt() != 0)
                        .map(port ->
                                port.path("hostIP").asText().replaceFirst("^0\\.0\\.0\\.0$", "")
                                        + ":"
                                        + port.path("hostPort").asInt()
                                        + "/"
                                        + port.path("protocol").asText());
        return new Traits(
                member,
                MemberReader.owner(metadata),
                spec.path("priority").asInt(),
                Map.copyOf(labels),
                spec.has("nodeName") ? "" : pod.path("status").path("nominatedNodeName").asText(),
                terms(pod, "podAntiAffinity"),
                Stream.concat(
                                ports,
                                Stream.of(Traits.DEVICES)
                                        .filter(_ -> !spec.path("resourceClaims").isEmpty()))
                        .toList(),
                claims(metadata, spec),
                Traits.ANNOTATIONS.stream()
                        .filter(metadata.path("annotations")::has)
                        .collect(
                                Collectors.toUnmodifiableMap(
                                        key -> key,
                                        key -> metadata.path("annotations").path(key).asText())));
    }

    /// @param ofNodes what Stoker does not support of the pod's node affinity; empty for nothing
    static Needs.Filters filters(JsonNode pod, Traits traits, String ofNodes) {
        List<PodSelector> seeks = terms(pod, "podAffinity");
        List<PodSelector> spreads =
                pod.at("/spec/topologySpreadConstraints")
                        .valueStream()
                        .filter(one ->
                                one.path("whenUnsatisfiable").asText().equals("DoNotSchedule"))
                        .map(one ->
                                selector(
                                        one.path("labelSelector"),
                                        List.of(pod.at("/metadata/namespace").asText()),
                                        Constraints.key(one.path("topologyKey").asText())))
                        .toList();
        String what = "";
        if (!ofNodes.isEmpty()) {
            what = ofNodes;
        } else if (!seeks.isEmpty() || !traits.avoids().isEmpty()) {
            what = "required pod affinity or anti-affinity" + Needs.Filters.UNSUPPORTED;
        } else if (!spreads.isEmpty()) {
            what = "a topology spread constraint with DoNotSchedule" + Needs.Filters.UNSUPPORTED;
        } else if (traits.exclusive().contains(Traits.DEVICES)) {
            what = "a resource claim (DRA)" + Needs.Filters.UNSUPPORTED;
        } else if (!traits.exclusive().isEmpty()) {
            what = "a host port" + Needs.Filters.UNSUPPORTED;
        }
        // kube-scheduler's message begins "0/5 nodes are available"; Stoker writes this condition
        // too.
        String unschedulable =
                pod.path("status")
                        .path("conditions")
                        .valueStream()
                        .filter(one -> one.path("reason").asText().equals("Unschedulable"))
                        .map(one -> one.path("message").asText())
                        .filter(message ->
                                message.startsWith("0/") || message.startsWith("no nodes"))
                        .findFirst()
                        .orElse("");
        return new Needs.Filters(
                what,
                ofNodes.isEmpty(),
                seeks,
                spreads,
                unschedulable.contains(Extender.REASON) ? Extender.REASON : unschedulable);
    }

    /// A namespace selector counts as all namespaces.
    private static List<PodSelector> terms(JsonNode pod, String kind) {
        return pod.path("spec")
                .path("affinity")
                .path(kind)
                .path(REQUIRED)
                .valueStream()
                .map(term ->
                        selector(
                                term.path("labelSelector"),
                                term.has("namespaceSelector")
                                        ? List.of()
                                        : term.path("namespaces").isEmpty()
                                                ? List.of(
                                                        pod.path("metadata")
                                                                .path("namespace")
                                                                .asText())
                                                : texts(term.path("namespaces")),
                                Constraints.key(term.path("topologyKey").asText())))
                .toList();
    }

    /// An empty selector matches all pods, and a missing one none.
    static PodSelector selector(JsonNode selector, List<String> namespaces, String topologyKey) {
        List<PodSelector.Requirement> all = new ArrayList<>();
        if (!selector.isObject()) {
            all.add(new PodSelector.Requirement("", false, List.of()));
        }
        selector.path("matchLabels")
                .properties()
                .forEach(one ->
                        all.add(
                                new PodSelector.Requirement(
                                        one.getKey(), false, List.of(one.getValue().asText()))));
        selector.path("matchExpressions")
                .forEach(one ->
                        all.add(
                                new PodSelector.Requirement(
                                        one.path("key").asText(),
                                        one.path("operator").asText().contains("Not"),
                                        texts(one.path("values")))));
        return new PodSelector(namespaces, all, topologyKey);
    }

    private static List<String> texts(JsonNode list) {
        return list.valueStream().map(JsonNode::asText).toList();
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
