package io.stoker.kubernetes.edge;

import com.fasterxml.jackson.databind.JsonNode;
import io.stoker.kubernetes.object.GroupRules;
import io.stoker.kubernetes.object.Related;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// Reads the objects that pods refer to.
final class ObjectReader {
    static final String KUBERNETES_GROUP = "Kubernetes PodGroup";
    static final String BUDGET = "PodDisruptionBudget";
    static final String POD_GROUP = "PodGroup";
    static final String VOLCANO_GROUP = "Volcano PodGroup";
    static final String CLAIM = "PersistentVolumeClaim";
    static final String VOLUME = "PersistentVolume";

    /// Where each kind is listed.
    static final Map<String, String> PATHS =
            Map.of(
                    Related.JOB,
                    "/apis/batch/v1/jobs",
                    Related.PRIORITY_CLASS,
                    "/apis/scheduling.k8s.io/v1/priorityclasses",
                    Related.NAMESPACE,
                    "/api/v1/namespaces",
                    Related.CSI_NODE,
                    "/apis/storage.k8s.io/v1/csinodes",
                    BUDGET,
                    "/apis/policy/v1/poddisruptionbudgets",
                    KUBERNETES_GROUP,
                    "/apis/scheduling.k8s.io/{v1,v1beta1,v1alpha3,v1alpha2}/podgroups",
                    POD_GROUP,
                    "/apis/scheduling.x-k8s.io/v1alpha1/podgroups",
                    CLAIM,
                    "/api/v1/persistentvolumeclaims",
                    VOLUME,
                    "/api/v1/persistentvolumes");

    private ObjectReader() {}

    static Related related(String kind, JsonNode object) {
        JsonNode metadata = object.path("metadata");
        JsonNode spec = object.path("spec");
        String key =
                Related.key(
                        kind, metadata.path("namespace").asText(), metadata.path("name").asText());
        return switch (kind) {
            case Related.JOB -> job(key, spec, object.path("status"));
            case KUBERNETES_GROUP -> GroupReader.builtIn(key, object);
            case POD_GROUP, VOLCANO_GROUP -> GroupReader.read(key, object);
            case Related.PRIORITY_CLASS -> Related.sized(key, object.path("value").asInt(), false);
            case Related.CSI_NODE ->
                    Related.sized(
                            key,
                            spec.path("drivers")
                                    .valueStream()
                                    .mapToInt(one ->
                                            one.at("/allocatable/count").asInt(Integer.MAX_VALUE))
                                    .min()
                                    .orElse(Integer.MAX_VALUE),
                            false);
            case BUDGET ->
                    new Related(
                            key,
                            object.at("/status/disruptionsAllowed").asInt(),
                            "",
                            List.of(),
                            "",
                            false,
                            Optional.of(
                                    FilterReader.selector(
                                            spec.path("selector"),
                                            List.of(metadata.path("namespace").asText()),
                                            "")),
                            GroupRules.NONE);
            case CLAIM ->
                    new Related(
                            key,
                            0,
                            Related.key(VOLUME, "", spec.path("volumeName").asText()),
                            List.of(),
                            !object.path("status").path("phase").asText().equals("Bound")
                                    ? "it is not bound; only an extender supports WaitForFirstConsumer"
                                    : spec.path("accessModes")
                                                    .toString()
                                                    .contains("ReadWriteOncePod")
                                            ? "ReadWriteOncePod is not supported"
                                            : "");
            case VOLUME -> volume(key, spec.path("nodeAffinity").path("required"));
            default -> Related.sized(key, 1, false);
        };
    }

    /// Indexes that cannot all run at once do not depend on each other.
    private static Related job(String key, JsonNode spec, JsonNode status) {
        int parallelism = spec.path("parallelism").asInt(1);
        int completions = spec.path("completions").asInt(parallelism);
        boolean ended =
                status.path("conditions")
                        .valueStream()
                        .anyMatch(one ->
                                List.of("Failed", "Complete").contains(one.path("type").asText())
                                        && one.path("status").asText().equals("True"));
        int left =
                completions
                        - status.path("succeeded").asInt()
                        - count(status.path("failedIndexes").asText());
        return Related.sized(
                key, ended ? 0 : Math.min(parallelism, left), completions > parallelism);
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
}
