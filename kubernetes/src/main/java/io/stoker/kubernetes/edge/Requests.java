package io.stoker.kubernetes.edge;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.stoker.kubernetes.object.Call;
import io.stoker.kubernetes.object.Placement;
import io.stoker.kubernetes.object.Pod;
import io.stoker.kubernetes.object.Traits;
import io.stoker.model.JobSpec;
import io.stoker.server.secret.VariableCipher;
import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.BlockingDeque;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.LinkedBlockingDeque;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Carries out [Call]s, a limited number at a time. Explanations and events wait behind the calls
/// that start and stop pods.
final class Requests implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Requests.class);
    private static final int AT_ONCE = 16;
    private static final int MAX_WAITING_NOTES = 20_000;

    private final ApiServer api;
    private final Function<JobSpec, Optional<JobSpec>> decrypted;
    private final BlockingDeque<Runnable> waiting = new LinkedBlockingDeque<>();
    private final Queue<Runnable> urgent = new ConcurrentLinkedQueue<>();
    private final List<Thread> threads = new ArrayList<>();
    private final AtomicLong warnedAt = new AtomicLong();

    /// @param decrypted gives a job the values of its private variables
    Requests(ApiServer api, Function<JobSpec, Optional<JobSpec>> decrypted) {
        this.api = api;
        this.decrypted = decrypted;
        for (int i = 0; i < AT_ONCE; i++) {
            threads.add(Thread.ofVirtual().name("kubernetes-call").start(this::work));
        }
    }

    private void work() {
        try {
            while (!Thread.currentThread().isInterrupted()) {
                waiting.take().run();
            }
        } catch (InterruptedException closed) {
            LOG.debug("no more calls are sent");
        }
    }

    void submit(Call call, Consumer<Call.Reply> done) {
        Runnable work =
                () -> {
                    try {
                        done.accept(send(call));
                    } catch (RuntimeException bug) {
                        LOG.error("Kubernetes: a call for pod {} failed", call.pod().key(), bug);
                        done.accept(new Call.Reply(400, bug.toString()));
                    }
                };
        if (!(call instanceof Call.Explain || call instanceof Call.Warn)) {
            // Through a queue of their own, so that they keep their order.
            urgent.add(work);
            waiting.addFirst(() -> urgent.remove().run());
        } else if (!note(work)) {
            done.accept(new Call.Reply(429, "too many explanations wait"));
        }
    }

    private boolean note(Runnable work) {
        return waiting.size() < MAX_WAITING_NOTES && waiting.offerLast(work);
    }

    static String path(String namespace, String name) {
        return "/api/v1/namespaces/%s/pods/%s".formatted(namespace, name);
    }

    Call.Reply send(Call call) {
        Pod pod = call.pod();
        String path = path(pod.namespace(), pod.name());
        ObjectNode body = ApiServer.JSON.createObjectNode();
        switch (call) {
            case Call.Bind(_, boolean announced) -> {
                return bind(pod, path, announced);
            }
            case Call.Create create -> {
                return create(create);
            }
            case Call.Delete(_, String why, long grace) -> {
                if (!why.isEmpty() && !pod.uid().isEmpty()) {
                    request(
                            "PATCH",
                            path + "/status",
                            patch(pod, "DisruptionTarget", "True", "PreemptionByScheduler", why));
                }
                return delete(pod, path, grace == 0 ? body : body.put("gracePeriodSeconds", grace));
            }
            case Call.Kill _ -> {
                // With 0 the apiserver forgets the pod while it still uses its GPUs.
                return delete(pod, path, body.put("gracePeriodSeconds", 1));
            }
            case Call.Terminate _ -> {
                body.putObject("metadata").put("uid", pod.uid());
                body.putObject("spec").put("activeDeadlineSeconds", 1);
                return request("PATCH", path, body);
            }
            case Call.Explain(_, String message, boolean nodesHelp) -> {
                return explain(pod, path, nodesHelp ? "Unschedulable" : "Queued", message);
            }
            case Call.Warn(_, String reason, String message) -> {
                return event(pod, "Warning", reason, message);
            }
            case Call.Wake _ -> {
                return wake(pod, path);
            }
            case Call.Suspend _ -> {
                body.putObject("metadata").put("uid", pod.traits().owner().uid());
                body.putObject("spec").put("suspend", true);
                return request(
                        "PATCH",
                        "/apis/batch/v1/namespaces/%s/jobs/%s"
                                .formatted(pod.namespace(), pod.traits().owner().name()),
                        body);
            }
        }
    }

    private Call.Reply create(Call.Create call) {
        if (!(decrypted.apply(call.order().spec()).orElse(null) instanceof JobSpec job)) {
            return new Call.Reply(422, VariableCipher.KEY_LOST);
        }
        ObjectNode pod;
        try {
            pod =
                    PodManifest.of(
                            new Call.Create(
                                    call.pod(),
                                    call.order().withSpec(job),
                                    call.master(),
                                    call.template(),
                                    call.signature()));
        } catch (IllegalArgumentException unsetVariable) {
            return new Call.Reply(422, String.valueOf(unsetVariable.getMessage()));
        }
        return request("POST", "/api/v1/namespaces/%s/pods".formatted(call.pod().namespace()), pod);
    }

    /// Before 1.32, kube-scheduler ignores a change of the status alone.
    private Call.Reply wake(Pod pod, String path) {
        String time = Instant.now().toString();
        ObjectNode patch = patch(pod, "stoker.io/Planned", "True", "PlanChanged", "at " + time);
        patch.withObjectProperty("metadata")
                .putObject("annotations")
                .put("stoker.io/planned-at", time);
        return request("PATCH", path + "/status", patch);
    }

    private Call.Reply delete(Pod pod, String path, ObjectNode options) {
        if (!pod.uid().isEmpty()) {
            options.putObject("preconditions").put("uid", pod.uid());
        }
        return request("DELETE", path, options);
    }

    private Call.Reply bind(Pod pod, String path, boolean announced) {
        ObjectNode body = ApiServer.JSON.createObjectNode();
        // This subresource checks the UID; the older resource `bindings` does not.
        body.put("apiVersion", "v1")
                .put("kind", "Binding")
                .putObject("target")
                .put("name", pod.node());
        annotate(body.putObject("metadata").put("name", pod.name()).put("uid", pod.uid()), pod);
        Call.Reply reply = request("POST", path + "/binding", body);
        if (reply.ok() && announced) {
            note(() ->
                    event(
                            pod,
                            "Normal",
                            "Scheduled",
                            "job %d: assigned to %s"
                                    .formatted(pod.placement().orElseThrow().jobId(), pod.node())));
        }
        return reply;
    }

    /// The pod may have been bound while this call waited, so it is read first.
    private Call.Reply explain(Pod pod, String path, String reason, String message) {
        ApiServer.Response now = api.send("GET", path, null).join();
        try {
            if (now.status() != 200) {
                return now.reply();
            }
            JsonNode found = now.json();
            if (found.path("spec").has("nodeName")) {
                return now.reply();
            }
            event(pod, "Warning", "FailedScheduling", message);
            ObjectNode patch = patch(pod, "PodScheduled", "False", reason, message);
            patch.withObjectProperty("metadata")
                    .set("resourceVersion", found.path("metadata").path("resourceVersion"));
            return request("PATCH", path + "/status", patch);
        } catch (IOException damaged) {
            return new Call.Reply(0, damaged.toString());
        }
    }

    static void annotate(ObjectNode metadata, Pod pod) {
        Placement as = pod.placement().orElseThrow();
        metadata.putObject("annotations")
                .put(PodReader.JOB, "" + as.jobId())
                .put(PodReader.EPOCH, "" + as.epoch())
                .put(PodReader.RANK, "" + as.rank());
        if (pod.traits().annotations().get(Traits.TIMELINE) instanceof String mark) {
            metadata.withObjectProperty("annotations").put(Traits.TIMELINE, mark);
        }
    }

    private static ObjectNode patch(
            Pod pod, String type, String status, String reason, String message) {
        ObjectNode patch = ApiServer.JSON.createObjectNode();
        patch.putObject("metadata").put("uid", pod.uid());
        patch.putObject("status")
                .putArray("conditions")
                .addObject()
                .put("type", type)
                .put("status", status)
                .put("reason", reason)
                .put("message", message)
                .put("lastTransitionTime", now());
        return patch;
    }

    private static String now() {
        return Instant.now().truncatedTo(ChronoUnit.SECONDS).toString();
    }

    private Call.Reply event(Pod pod, String type, String reason, String message) {
        ObjectNode event =
                ApiServer.JSON
                        .createObjectNode()
                        .put("type", type)
                        .put("reason", reason)
                        .put("message", message)
                        .put("count", 1)
                        .put("firstTimestamp", now())
                        .put("lastTimestamp", now());
        event.putObject("metadata").put("generateName", pod.name() + "-");
        event.putObject("source").put("component", PodReader.SCHEDULER);
        event.putObject("involvedObject")
                .put("apiVersion", "v1")
                .put("kind", "Pod")
                .put("namespace", pod.namespace())
                .put("name", pod.name())
                .put("uid", pod.uid());
        return request("POST", "/api/v1/namespaces/%s/events".formatted(pod.namespace()), event);
    }

    private Call.Reply request(String method, String path, JsonNode body) {
        ApiServer.Response response = api.send(method, path, body).join();
        Call.Reply reply = response.reply();
        long now = System.currentTimeMillis();
        if (!reply.ok()
                && reply.status() != 404
                && reply.status() != 409
                && now - warnedAt.getAndUpdate(last -> now - last >= 10_000 ? now : last)
                        >= 10_000) {
            LOG.warn(
                    "Kubernetes: {} {} answered {}: {}",
                    method,
                    path,
                    reply.status(),
                    reply.message());
        }
        try {
            // All senders slow down, which is what 429 asks for.
            Thread.sleep(response.retryMillis());
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
        }
        return reply;
    }

    @Override
    public void close() {
        threads.forEach(Thread::interrupt);
    }
}
