package io.stoker.kubernetes.edge;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.stoker.kubernetes.object.Call;
import io.stoker.kubernetes.object.Pod;
import io.stoker.kubernetes.object.Related;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Writes the status of Volcano's PodGroups, as its scheduler would. Volcano's Job controller and
/// Kubeflow make no pods while a group is `Pending`, a Job's policies react to `Unknown`, and
/// queues count the phases. All groups are admitted: their pods wait in Stoker's queues and show
/// why.
final class VolcanoStatus implements AutoCloseable {
    static final String API = "/apis/scheduling.volcano.sh/v1beta1/";
    private static final Logger LOG = LoggerFactory.getLogger(VolcanoStatus.class);
    private static final long RETRY_MILLIS = 1_000;

    private final BiFunction<String, JsonNode, Call.Reply> patch;

    // By the group's key, and guarded by this.
    private final Map<String, PodGroup> groups = new LinkedHashMap<>();
    private final Map<String, Map<String, Pod>> members = new LinkedHashMap<>();
    private final Set<String> dirty = new LinkedHashSet<>();
    private boolean podsListed;

    private final Thread thread =
            Thread.ofVirtual().name("kubernetes-podgroups").unstarted(this::run);
    private int warnedStatus = -1;

    record Status(String phase, long running, long succeeded, long failed) {}

    record PodGroup(Related related, String path, String version, Status status) {
        static PodGroup read(JsonNode group) {
            JsonNode metadata = group.path("metadata");
            JsonNode status = group.path("status");
            return new PodGroup(
                    ObjectReader.related(ObjectReader.VOLCANO_GROUP, group),
                    API
                            + "namespaces/%s/podgroups/%s"
                                    .formatted(
                                            metadata.path("namespace").asText(),
                                            metadata.path("name").asText()),
                    metadata.path("resourceVersion").asText(),
                    new Status(
                            status.path("phase").asText(),
                            status.path("running").asLong(),
                            status.path("succeeded").asLong(),
                            status.path("failed").asLong()));
        }
    }

    private record Change(PodGroup group, Status to) {}

    VolcanoStatus(BiFunction<String, JsonNode, Call.Reply> patch) {
        this.patch = patch;
    }

    void start() {
        thread.start();
    }

    /// @param group null when it was deleted
    synchronized void group(String key, @Nullable PodGroup group) {
        groups.compute(key, (_, _) -> group);
        mark(key);
    }

    synchronized void pod(Pod pod, boolean deleted) {
        String key = pod.traits().member().group();
        if (key.startsWith(ObjectReader.VOLCANO_GROUP)) {
            members.computeIfAbsent(key, _ -> new LinkedHashMap<>())
                    .compute(pod.key(), (_, _) -> deleted || pod.deleting() ? null : pod);
            members.remove(key, Map.of());
            mark(key);
        }
    }

    synchronized void pods(List<Pod> all) {
        members.clear();
        all.forEach(pod -> pod(pod, false));
        dirty.addAll(groups.keySet());
        podsListed = true;
    }

    private synchronized void mark(String key) {
        if (groups.containsKey(key)) {
            dirty.add(key);
        } else {
            dirty.remove(key);
        }
    }

    private synchronized List<String> due() {
        return podsListed ? List.copyOf(dirty) : List.of();
    }

    private synchronized @Nullable Change take(String key) {
        dirty.remove(key);
        if (!(groups.get(key) instanceof PodGroup group)) {
            return null;
        }
        Collection<Pod> pods = members.getOrDefault(key, Map.of()).values();
        var status =
                new Status(
                        phase(group, pods),
                        count(pods, Pod.Phase.RUNNING),
                        count(pods, Pod.Phase.SUCCEEDED),
                        count(pods, Pod.Phase.FAILED));
        return status.equals(group.status()) ? null : new Change(group, status);
    }

    private static long count(Collection<Pod> pods, Pod.Phase phase) {
        return pods.stream().filter(pod -> pod.status().phase() == phase).count();
    }

    private static String phase(PodGroup group, Collection<Pod> pods) {
        String before = group.status().phase();
        if (pods.stream().filter(pod -> !pod.node().isEmpty()).count()
                >= Math.max(1, group.related().size())) {
            return pods.stream().allMatch(Pod::finished) ? "Completed" : "Running";
        }
        // A gang whose first binds are under way has lost nothing, and must not be restarted.
        if (count(pods, Pod.Phase.RUNNING) > 0 && List.of("Running", "Unknown").contains(before)) {
            boolean stuck =
                    pods.stream()
                            .flatMap(pod -> pod.needs().stream())
                            .anyMatch(needs -> !needs.filters().unschedulable().isEmpty());
            return stuck ? "Unknown" : before;
        }
        return before.equals("Completed") && pods.stream().allMatch(Pod::finished)
                ? before
                : "Inqueue";
    }

    private void run() {
        try {
            while (true) {
                writeAll();
                Thread.sleep(RETRY_MILLIS);
            }
        } catch (InterruptedException closed) {
            LOG.debug("no more PodGroups are updated");
        }
    }

    void writeAll() {
        for (String key : due()) {
            if (!(take(key) instanceof Change change)) {
                continue;
            }
            Call.Reply reply = write(change);
            // After a conflict the watch brings the newer version.
            if (!reply.ok() && reply.status() != 404 && reply.status() != 409) {
                mark(key);
                if (warnedStatus != reply.status()) {
                    warnedStatus = reply.status();
                    LOG.warn(
                            "Kubernetes: cannot write the status of {}; a Pending group gets no pods: {}",
                            key,
                            reply.message());
                }
            }
            if (Thread.currentThread().isInterrupted() || reply.status() == 429) {
                return;
            }
        }
    }

    /// Volcano's own definition of the kind has no status subresource.
    private Call.Reply write(Change change) {
        String path = change.group().path();
        ObjectNode body = ApiServer.JSON.createObjectNode();
        body.putObject("metadata").put("resourceVersion", change.group().version());
        body.set("status", ApiServer.JSON.valueToTree(change.to()));
        Call.Reply reply = patch.apply(path + "/status", body);
        return reply.status() == 404 ? patch.apply(path, body) : reply;
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
