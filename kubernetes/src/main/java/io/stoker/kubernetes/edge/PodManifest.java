package io.stoker.kubernetes.edge;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.stoker.agent.sandbox.WorkerEnvironment;
import io.stoker.kubernetes.OwnJobs;
import io.stoker.kubernetes.object.Amounts;
import io.stoker.kubernetes.object.Call;
import io.stoker.kubernetes.object.Pod;
import io.stoker.kubernetes.object.Taint;
import io.stoker.model.GpuRequest;
import io.stoker.model.GpuSpec;
import io.stoker.model.JobKind;
import io.stoker.model.JobSpec;
import io.stoker.model.Order;
import io.stoker.model.ReplicaTemplate;
import io.stoker.model.ReplicaTemplate.Probe;
import io.stoker.model.Workload;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;

/// The pod for one worker of Stoker's own job.
final class PodManifest {
    /// Stands for the pod's address until the variables are escaped.
    private static final String ADDRESS = "\0address";

    private static final String ADDRESS_VARIABLE = "STOKER_POD_IP";

    private PodManifest() {}

    static ObjectNode of(Call.Create call) {
        Pod pod = call.pod();
        JobSpec job = call.order().spec();
        ObjectNode manifest =
                ApiServer.JSON.createObjectNode().put("apiVersion", "v1").put("kind", "Pod");
        ObjectNode metadata = manifest.putObject("metadata").put("name", pod.name());
        metadata.putObject("labels")
                .put("app.kubernetes.io/managed-by", "stoker")
                .put(PodReader.JOB, "" + call.order().jobId());
        Requests.annotate(metadata, pod);
        ObjectNode spec =
                manifest.putObject("spec")
                        .put("schedulerName", PodReader.SCHEDULER)
                        .put("nodeName", pod.node())
                        .put("restartPolicy", "Never")
                        .put("automountServiceAccountToken", false)
                        .put("enableServiceLinks", false)
                        .put(
                                "terminationGracePeriodSeconds",
                                Math.ceilDiv(job.stop().graceMillis(), 1_000));
        Taint.OWN.forEach(one ->
                spec.withArrayProperty("tolerations")
                        .addObject()
                        .put("key", one.key())
                        .put("operator", "Exists"));
        spec.putObject("securityContext").putObject("seccompProfile").put("type", "RuntimeDefault");
        // The default of 64 MiB is too little for NCCL and for data loaders.
        spec.putArray("volumes")
                .addObject()
                .put("name", "shm")
                .putObject("emptyDir")
                .put("medium", "Memory");
        container(call, spec);
        return manifest;
    }

    /// A kubelet would replace `$(NAME)` and `$$`.
    private static String literal(String text) {
        return text.replace("$", "$$");
    }

    private static void resources(ObjectNode resources, Amounts wanted) {
        ObjectNode requests =
                resources
                        .putObject("requests")
                        .put(Amounts.CPU, wanted.get(Amounts.CPU) + "m")
                        .put(Amounts.MEMORY, wanted.get(Amounts.MEMORY) + "Mi");
        ObjectNode limits = resources.putObject("limits");
        if (wanted.get(Amounts.MEMORY) > 0) {
            limits.set(Amounts.MEMORY, requests.get(Amounts.MEMORY));
        }
        if (wanted.get(Amounts.GPU) > 0) {
            limits.put(Amounts.GPU, wanted.get(Amounts.GPU));
        }
    }

    private static SortedMap<String, String> variables(Call.Create call, boolean replica) {
        Order.Gang gang = call.order().gang();
        int gpus = call.order().allocation().gpuCount();
        // Each pod sees its own GPUs only, as a worker on real devices does.
        var environment =
                new WorkerEnvironment(
                        call.pod().node(),
                        ADDRESS,
                        "",
                        "",
                        "",
                        Collections.nCopies(
                                GpuRequest.MAX_PER_NODE, new GpuSpec("", "GPU", 0, false)),
                        Map.of());
        SortedMap<String, String> variables =
                environment.portable(
                        call.order()
                                .withGang(
                                        new Order.Gang(
                                                gang.nodes(),
                                                call.master().isEmpty() ? ADDRESS : call.master(),
                                                gang.masterPort(),
                                                gang.ranks())),
                        System.currentTimeMillis());
        variables.keySet().removeIf(name -> name.startsWith("STOKER_TOPOLOGY_"));
        if (gpus == 0) {
            // CUDA images ask for all GPUs of the node unless they are told otherwise.
            variables.put("NVIDIA_VISIBLE_DEVICES", "void");
        } else {
            variables.remove("NVIDIA_VISIBLE_DEVICES");
        }
        if (replica) {
            Map<String, String> labels = call.order().spec().labels();
            variables.put("PORT", "" + OwnJobs.PORT);
            variables.put("STOKER_HOST", ADDRESS);
            variables.put("STOKER_SERVICE", labels.getOrDefault(ReplicaTemplate.SERVICE, ""));
            variables.put("STOKER_REVISION", labels.getOrDefault(ReplicaTemplate.REVISION, ""));
        }
        return variables;
    }

    private static ObjectNode probe(ObjectNode to, Probe probe) {
        if (probe.path().isEmpty()) {
            to.putObject("tcpSocket").put("port", OwnJobs.PORT);
        } else {
            to.putObject("httpGet").put("port", OwnJobs.PORT).put("path", probe.path());
        }
        return to.put("periodSeconds", Math.ceilDiv(probe.periodMillis(), 1_000))
                .put("timeoutSeconds", Math.ceilDiv(probe.timeoutMillis(), 1_000))
                .put("failureThreshold", probe.failures());
    }

    private static void container(Call.Create call, ObjectNode spec) {
        Pod pod = call.pod();
        JobSpec job = call.order().spec();
        ObjectNode container =
                spec.putArray("containers")
                        .addObject()
                        .put("name", "worker")
                        .put("image", job.launch().image().replaceFirst("^docker://", ""));
        container
                .putArray("volumeMounts")
                .addObject()
                .put("name", "shm")
                .put("mountPath", "/dev/shm");
        container.putObject("securityContext").put("allowPrivilegeEscalation", false);
        job.workingDirectory().ifPresent(directory -> container.put("workingDir", directory));
        resources(container.putObject("resources"), pod.requests());
        Optional<Probe> readiness =
                Probe.parse(job.labels().getOrDefault(ReplicaTemplate.READINESS, ""))
                        .filter(_ -> job.kind() == JobKind.SERVICE);
        for (String word : WorkerEnvironment.argv(job.workload())) {
            boolean shell = job.workload() instanceof Workload.Script;
            container
                    .withArrayProperty("command")
                    .add(
                            literal(
                                    readiness.isEmpty() || shell
                                            ? word
                                            : word.replace("${PORT}", "" + OwnJobs.PORT)
                                                    .replace("$PORT", "" + OwnJobs.PORT)));
        }
        ArrayNode env = container.putArray("env");
        env.addObject()
                .put("name", ADDRESS_VARIABLE)
                .putObject("valueFrom")
                .putObject("fieldRef")
                .put("fieldPath", "status.podIP");
        variables(call, readiness.isPresent())
                .forEach((name, value) ->
                        env.addObject()
                                .put("name", name)
                                .put(
                                        "value",
                                        literal(value)
                                                .replace(ADDRESS, "$(" + ADDRESS_VARIABLE + ")")));
        if (readiness.isPresent() && call.order().allocation().rank() == 0) {
            probe(container.putObject("readinessProbe"), readiness.get());
            Probe.parse(job.labels().getOrDefault(ReplicaTemplate.LIVENESS, ""))
                    .ifPresent(liveness -> {
                        probe(container.putObject("livenessProbe"), liveness);
                        // As under an agent, liveness counts only once the replica has been ready.
                        probe(container.putObject("startupProbe"), readiness.get())
                                .put("failureThreshold", 1_000_000);
                    });
        }
    }
}
