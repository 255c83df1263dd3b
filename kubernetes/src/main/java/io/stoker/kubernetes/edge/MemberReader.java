package io.stoker.kubernetes.edge;

import com.fasterxml.jackson.databind.JsonNode;
import io.stoker.kubernetes.object.Needs;
import io.stoker.kubernetes.object.Related;
import io.stoker.kubernetes.object.Traits;
import io.stoker.model.JobSpec;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Reads which gang a pod belongs to.
final class MemberReader {
    static final String INDEX = "batch.kubernetes.io/job-completion-index";
    private static final String KUEUE_GROUP = "kueue.x-k8s.io/pod-group-name";
    private static final Pattern LEVEL = Pattern.compile("\"topology\"\\s*:\\s*\"([^\"]*)\"");
    private static final Pattern NAME = Pattern.compile("[a-z0-9][a-z0-9.-]{0,252}");

    private MemberReader() {}

    /// @throws IllegalArgumentException that names the wrong label or annotation
    static Needs.Member read(JsonNode pod) {
        JsonNode notes = pod.path("metadata").path("annotations");
        Needs.Member member = convention(pod);
        String word = notes.path(Traits.ON_FAILURE).asText(member.onFailure().name());
        Needs.OnFailure onFailure =
                Stream.of(
                                member.onFailure(),
                                Needs.OnFailure.RESTART,
                                Needs.OnFailure.REPLACE,
                                Needs.OnFailure.CONTINUE)
                        .filter(one -> one.name().equalsIgnoreCase(word))
                        .findFirst()
                        .orElseThrow(() ->
                                new IllegalArgumentException(
                                        "%s: expected restart, replace or continue, found %.40s"
                                                .formatted(Traits.ON_FAILURE, word)));
        boolean first =
                notes.has("alpha.jobset.sigs.k8s.io/exclusive-topology")
                                && !notes.has("alpha.jobset.sigs.k8s.io/node-selector")
                                && notes.path(INDEX).asText().equals("0")
                        || notes.has("leaderworkerset.sigs.k8s.io/exclusive-topology")
                                && pod.path("metadata")
                                        .path("labels")
                                        .path("leaderworkerset.sigs.k8s.io/worker-index")
                                        .asText()
                                        .equals("0");
        return new Needs.Member(member.gang(), member.size(), member.group(), onFailure, first);
    }

    private static Needs.Member convention(JsonNode pod) {
        JsonNode metadata = pod.path("metadata");
        JsonNode labels = metadata.path("labels");
        JsonNode notes = metadata.path("annotations");
        if (labels.has("stoker.io/gang")) {
            return sized(
                    labels.path("stoker.io/gang"),
                    labels.path("stoker.io/gang-size"),
                    Needs.OnFailure.RESTART);
        }
        if (labels.has(KUEUE_GROUP)) {
            return kueue(labels, notes);
        }
        if (labels.has("scheduling.x-k8s.io/pod-group")) {
            return grouped(
                    ObjectReader.POD_GROUP,
                    labels.path("scheduling.x-k8s.io/pod-group").asText(),
                    metadata);
        }
        if (notes.has("scheduling.k8s.io/group-name")) {
            return grouped(
                    ObjectReader.VOLCANO_GROUP,
                    notes.path("scheduling.k8s.io/group-name").asText(),
                    metadata);
        }
        String builtIn = pod.path("spec").path("schedulingGroup").path("podGroupName").asText();
        if (!builtIn.isEmpty()) {
            return grouped(ObjectReader.KUBERNETES_GROUP, builtIn, metadata);
        }
        if (notes.has(KUEUE_GROUP)) {
            return kueue(labels, notes);
        }
        Traits.Owner owner = owner(metadata);
        // Only a Job with backoffLimitPerIndex counts the failures of each index.
        return owner.isJob()
                        && notes.has(INDEX)
                        && !notes.has("batch.kubernetes.io/job-index-failure-count")
                ? grouped(Related.JOB, owner.name(), metadata)
                : Needs.Member.ALONE;
    }

    /// Volcano's controller makes a PodGroup from the annotations of such a pod and of its owner.
    static Traits markIfAwaitsGroup(JsonNode pod, Traits traits) {
        boolean awaits =
                pod.at("/spec/schedulerName").asText().equals("volcano")
                        && traits.member().gang().isEmpty()
                        && (!traits.owner().equals(Traits.Owner.NONE)
                                || pod.at("/metadata/annotations")
                                        .has("scheduling.volcano.sh/queue-name"));
        return awaits ? traits.annotated(Map.of(Traits.AWAITS_GROUP, "")) : traits;
    }

    /// The apiserver does not check an owner's name, which becomes part of a request's path.
    static Traits.Owner owner(JsonNode metadata) {
        return metadata.path("ownerReferences")
                .valueStream()
                .filter(one ->
                        one.path("controller").asBoolean()
                                || one.path("kind").asText().equals(Related.JOB))
                .filter(one -> NAME.matcher(one.path("name").asText()).matches())
                .findFirst()
                // Volcano has a kind Job too.
                .map(one ->
                        new Traits.Owner(
                                (one.path("apiVersion").asText("batch/v1").equals("batch/v1")
                                                ? ""
                                                : one.path("apiVersion").asText() + " ")
                                        + one.path("kind").asText(),
                                one.path("name").asText(),
                                one.path("uid").asText()))
                .orElse(Traits.Owner.NONE);
    }

    private static Needs.Member kueue(JsonNode labels, JsonNode notes) {
        JsonNode name = (notes.has(KUEUE_GROUP) ? notes : labels).path(KUEUE_GROUP);
        if (notes.has(KUEUE_GROUP) && !NAME.matcher(name.asText()).matches()) {
            throw new IllegalArgumentException(
                    "%s: expected at most 253 lower-case letters, digits, dots and dashes, found %.40s"
                            .formatted(KUEUE_GROUP, name));
        }
        return sized(
                name,
                notes.path("kueue.x-k8s.io/pod-group-total-count"),
                notes.path(Traits.FAST_ADMISSION).asText().equals("true")
                        ? Needs.OnFailure.CONTINUE
                        : Needs.OnFailure.REPLACE);
    }

    /// Kueue meets a required topology by adding a `nodeSelector` before it removes its gate.
    ///
    /// @throws IllegalArgumentException if it has not done so
    static void requireKueueTopology(JsonNode pod) {
        JsonNode notes = pod.at("/metadata/annotations");
        JsonNode selector = pod.at("/spec/nodeSelector");
        for (String key :
                List.of(
                        "kueue.x-k8s.io/podset-required-topology",
                        "kueue.x-k8s.io/podset-slice-required-topology",
                        "kueue.x-k8s.io/podset-slice-required-topology-constraints")) {
            if (notes.has(key)
                    && !levels(notes.path(key).asText()).stream().allMatch(selector::has)
                    && !selector.has("kubernetes.io/hostname")) {
                throw new IllegalArgumentException(
                        "%s: Kueue has chosen no %.100s for the pod; use a Kueue queue with a topology, or add the annotation stoker.io/topology"
                                .formatted(key, notes.path(key).asText()));
            }
        }
    }

    /// {@return the node labels in a list of constraints, or else the value itself}
    private static List<String> levels(String value) {
        List<String> listed = LEVEL.matcher(value).results().map(one -> one.group(1)).toList();
        return listed.isEmpty() ? List.of(value) : listed;
    }

    private static Needs.Member sized(JsonNode name, JsonNode size, Needs.OnFailure onFailure) {
        long count = PodReader.number(size);
        if (count < 1 || count > JobSpec.MAX_WORKERS) {
            throw new IllegalArgumentException(
                    "expected its gang's size, 1 to %d, in the label stoker.io/gang-size or Kueue's annotation; found \"%.40s\""
                            .formatted(JobSpec.MAX_WORKERS, size.asText()));
        }
        return new Needs.Member(name.asText(), (int) count, "", onFailure, false);
    }

    private static Needs.Member grouped(String kind, String name, JsonNode metadata) {
        if (!NAME.matcher(name).matches()) {
            throw new IllegalArgumentException(
                    "expected the name of a %s, found something else".formatted(kind));
        }
        boolean job = kind.equals(Related.JOB);
        return new Needs.Member(
                (job ? Needs.Member.OF_JOB : Needs.Member.OF_POD_GROUP) + name,
                0,
                Related.key(kind, metadata.path("namespace").asText(), name),
                job ? Needs.OnFailure.AS_JOB : Needs.OnFailure.REPLACE,
                false);
    }
}
