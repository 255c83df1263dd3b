package io.stoker.kubernetes.edge;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.stoker.kubernetes.object.Call;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Moves Volcano's PodGroups from `Pending` to `Inqueue`, before which their controllers make no
/// pods. All are admitted, because the pods then wait in Stoker's queues and show the reason.
final class VolcanoAdmission implements AutoCloseable {
    static final String API = "/apis/scheduling.volcano.sh/v1beta1/";
    private static final Logger LOG = LoggerFactory.getLogger(VolcanoAdmission.class);
    private static final long RETRY_MILLIS = 1_000;

    private final BiFunction<String, JsonNode, Call.Reply> patch;

    /// The resource version of each pending group, by its path.
    private final Map<String, String> pending = new ConcurrentHashMap<>();

    private final Thread thread =
            Thread.ofVirtual().name("kubernetes-podgroups").unstarted(this::run);
    private int warnedStatus = -1;

    VolcanoAdmission(BiFunction<String, JsonNode, Call.Reply> patch) {
        this.patch = patch;
    }

    void start() {
        thread.start();
    }

    /// Takes a group from the watch.
    void see(JsonNode group) {
        JsonNode metadata = group.path("metadata");
        String path =
                API
                        + "namespaces/%s/podgroups/%s"
                                .formatted(
                                        metadata.path("namespace").asText(),
                                        metadata.path("name").asText());
        if (List.of("", "Pending").contains(group.at("/status/phase").asText(""))) {
            pending.put(path, metadata.path("resourceVersion").asText());
        } else {
            pending.remove(path);
        }
    }

    private void run() {
        try {
            while (true) {
                admitAll();
                Thread.sleep(RETRY_MILLIS);
            }
        } catch (InterruptedException closed) {
            LOG.debug("no more PodGroups are admitted");
        }
    }

    void admitAll() {
        for (var group : pending.entrySet()) {
            Call.Reply reply = admit(group.getKey(), group.getValue());
            // After a conflict the watch brings the newer version.
            if (reply.ok() || reply.status() == 404 || reply.status() == 409) {
                pending.remove(group.getKey(), group.getValue());
            } else if (warnedStatus != reply.status()) {
                warnedStatus = reply.status();
                LOG.warn(
                        "Kubernetes: {} stays Pending and gets no pods until Stoker can patch it: {}",
                        group.getKey(),
                        reply.message());
            }
            if (Thread.currentThread().isInterrupted() || reply.status() == 429) {
                return;
            }
        }
    }

    /// Volcano's own definition of the kind has no status subresource.
    private Call.Reply admit(String path, String version) {
        ObjectNode body = ApiServer.JSON.createObjectNode();
        body.putObject("metadata").put("resourceVersion", version);
        body.putObject("status").put("phase", "Inqueue");
        Call.Reply reply = patch.apply(path + "/status", body);
        return reply.status() == 404 ? patch.apply(path, body) : reply;
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
