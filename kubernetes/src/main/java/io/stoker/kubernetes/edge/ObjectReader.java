package io.stoker.kubernetes.edge;

import com.fasterxml.jackson.databind.JsonNode;
import io.stoker.kubernetes.object.Related;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// Reads the objects that pods refer to.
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

    private ObjectReader() {}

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
}
