package io.stoker.kubernetes.edge;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.stoker.agent.probe.ReplicaProbes;
import io.stoker.agent.sandbox.WorkerEnvironment;
import io.stoker.kubernetes.object.Amounts;
import io.stoker.kubernetes.object.Call;
import io.stoker.kubernetes.object.OwnJobs;
import io.stoker.kubernetes.object.Pod;
import io.stoker.kubernetes.object.Taint;
import io.stoker.model.JobKind;
import io.stoker.model.JobSpec;
import io.stoker.model.ReplicaTemplate;
import io.stoker.model.ReplicaTemplate.Probe;
import io.stoker.model.Workload;
import io.stoker.model.capacity.GpuRequest;
import io.stoker.model.capacity.GpuSpec;
import io.stoker.model.feature.VariablePrefix;
import io.stoker.model.route.EngineKey;
import io.stoker.model.worker.Order;
import io.stoker.model.worker.OrderGangBuilder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.regex.Pattern;

/// The pod for one worker of Stoker's own job.
final class PodManifest {
    /// Stands for the pod's address until the variables are escaped.
    private static final String ADDRESS = "\0address";

    private static final String ADDRESS_VARIABLE = "STOKER_POD_IP";

    /// A container runtime gives a container the devices that these name.
    private static final Pattern DEVICE_VARIABLE =
            Pattern.compile(
                    "(NVIDIA|AMD|HABANA|ASCEND|MELLANOX|AWS_NEURON)_VISIBLE_DEVICES|DOCKER_RESOURCE_.*"
                            + "|NVIDIA_(IMEX_CHANNELS|MIG_(CONFIG|MONITOR)_DEVICES|GDS|GDRCOPY|MOFED|NVSWITCH)");

    static final String CONTAINER = "worker";

    private PodManifest() {}

    static ObjectNode of(Call.Create call) {
        Pod pod = call.pod();
        JobSpec job = call.order().spec();
        ObjectNode manifest = template(call).put("apiVersion", "v1").put("kind", "Pod");
        ObjectNode metadata =
                manifest.withObjectProperty("metadata")
                        .retain("labels", "annotations")
                        .put("name", pod.name());
        metadata.withObjectProperty("labels")
                .put("app.kubernetes.io/managed-by", "stoker")
                .put(PodReader.JOB, "" + call.order().jobId())
                .put(OwnJobs.SIGNATURE, call.signature());
        ObjectNode given = metadata.withObjectProperty("annotations");
        Requests.annotate(metadata, pod);
        given.properties()
                .forEach(one ->
                        metadata.withObjectProperty("annotations")
                                .putIfAbsent(one.getKey(), one.getValue()));
        ObjectNode spec =
                manifest.withObjectProperty("spec")
                        .put("schedulerName", PodReader.SCHEDULER)
                        .put("nodeName", pod.node())
                        .put("restartPolicy", "Never")
                        .put(
                                "terminationGracePeriodSeconds",
                                Math.ceilDiv(job.stop().graceMillis(), 1_000));
        spec.putIfAbsent("automountServiceAccountToken", spec.booleanNode(false));
        spec.putIfAbsent("enableServiceLinks", spec.booleanNode(false));
        Taint.OWN.forEach(one ->
                spec.withArrayProperty("tolerations")
                        .addObject()
                        .put("key", one.key())
                        .put("operator", "Exists"));
        spec.withObject("/securityContext/seccompProfile")
                .putIfAbsent("type", spec.textNode("RuntimeDefault"));
        ObjectNode container = spec.withObject("/containers/0");
        sharedMemory(spec, container);
        container(call, container);
        SaveHook.add(container, job.stop());
        return manifest;
    }

    private static ObjectNode template(Call.Create call) {
        try {
            return (ObjectNode) ApiServer.JSON.readTree(call.template());
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
    }

    /// The default of 64 MiB is too little for NCCL and for data loaders.
    private static void sharedMemory(ObjectNode spec, ObjectNode container) {
        ArrayNode mounts = container.withArrayProperty("volumeMounts");
        ArrayNode volumes = spec.withArrayProperty("volumes");
        if (!mounts.findValuesAsText("mountPath").contains("/dev/shm")) {
            String name = volumes.findValuesAsText("name").contains("shm") ? "stoker-shm" : "shm";
            mounts.addObject().put("name", name).put("mountPath", "/dev/shm");
            volumes.addObject().put("name", name).putObject("emptyDir").put("medium", "Memory");
        }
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
                        .put(Amounts.MEMORY, wanted.memoryMib() + "Mi");
        ObjectNode limits = resources.putObject("limits");
        if (wanted.get(Amounts.MEMORY) > 0) {
            limits.set(Amounts.MEMORY, requests.get(Amounts.MEMORY));
        }
        if (wanted.get(Amounts.GPU) > 0) {
            limits.put(Amounts.GPU, wanted.get(Amounts.GPU));
        }
        wanted.others()
                .forEach(name ->
                        (name.equals(Amounts.DISK) ? requests : limits)
                                .put(name, wanted.get(name)));
    }

    private static SortedMap<String, String> variables(Call.Create call, boolean replica) {
        Order.Gang gang = call.order().gang();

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
                                        OrderGangBuilder.builder(gang)
                                                .masterAddress(
                                                        call.master().isEmpty()
                                                                ? ADDRESS
                                                                : call.master())
                                                .build()),
                        System.currentTimeMillis());
        variables.keySet().removeIf(name -> name.startsWith("STOKER_TOPOLOGY_"));
        variables.keySet().removeIf(DEVICE_VARIABLE.asMatchPredicate());
        if (call.pod().requests().get(Amounts.GPU) == 0) {
            // CUDA images ask for all GPUs of the node unless they are told otherwise.
            variables.put("NVIDIA_VISIBLE_DEVICES", "void");
        }
        if (replica) {
            Map<String, String> labels = call.order().spec().labels();
            variables.put("PORT", "" + OwnJobs.PORT);
            variables.put("STOKER_HOST", ADDRESS);
            variables.put("STOKER_SERVICE", labels.getOrDefault(ReplicaTemplate.SERVICE, ""));
            variables.put("STOKER_REVISION", labels.getOrDefault(ReplicaTemplate.REVISION, ""));
        }
        VariablePrefix.users(call.order().spec())
                .forEach((name, text) ->
                        variables.replace(
                                name,
                                text,
                                VariablePrefix.replaced("env." + name, text, variables)));
        return variables;
    }

    private static String withAddress(String value) {
        return literal(value).replace(ADDRESS, "$(" + ADDRESS_VARIABLE + ")");
    }

    private static ObjectNode probe(ObjectNode to, Probe probe, JobSpec job) {
        if (probe.path().isEmpty()) {
            to.putObject("tcpSocket").put("port", OwnJobs.PORT);
        } else {
            ObjectNode get =
                    to.putObject("httpGet").put("port", OwnJobs.PORT).put("path", probe.path());
            EngineKey.variable(job.labels())
                    .map(job.environment()::get)
                    .ifPresent(key ->
                            get.putArray("httpHeaders")
                                    .addObject()
                                    .put("name", "Authorization")
                                    .put("value", "Bearer " + key));
        }
        return to.put("periodSeconds", Math.ceilDiv(probe.periodMillis(), 1_000))
                .put("timeoutSeconds", Math.ceilDiv(probe.timeoutMillis(), 1_000))
                .put("failureThreshold", probe.failures());
    }

    private static void container(Call.Create call, ObjectNode container) {
        Pod pod = call.pod();
        JobSpec job = call.order().spec();
        container
                .remove(
                        List.of(
                                "command",
                                "args",
                                "readinessProbe",
                                "livenessProbe",
                                "startupProbe"))
                .put("name", CONTAINER)
                .put("image", job.launch().image().replaceFirst("^docker://", ""));
        ObjectNode security = container.withObjectProperty("securityContext");
        security.putIfAbsent(
                "allowPrivilegeEscalation",
                security.booleanNode(security.path("privileged").asBoolean()));
        job.workingDirectory().ifPresent(directory -> container.put("workingDir", directory));
        resources(container.putObject("resources"), pod.requests());
        Optional<Probe> readiness =
                Probe.parse(job.labels().getOrDefault(ReplicaTemplate.READINESS, ""))
                        .filter(_ -> job.kind() == JobKind.SERVICE);
        SortedMap<String, String> variables = variables(call, readiness.isPresent());
        String text = job.workload() instanceof Workload.Script script ? script.text() : "";
        for (String written : WorkerEnvironment.argv(job.workload())) {
            String word =
                    written.equals(text)
                            ? text
                            : VariablePrefix.replaced("run", written, variables);
            container
                    .withArrayProperty("command")
                    .add(
                            withAddress(
                                    readiness.isEmpty() || !text.isEmpty()
                                            ? word
                                            : ReplicaProbes.withEndpoint(
                                                    word, ADDRESS, "" + OwnJobs.PORT)));
        }
        // Of two variables with one name the later counts, so the template gives defaults.
        ArrayNode env = container.withArrayProperty("env");
        env.addObject()
                .put("name", ADDRESS_VARIABLE)
                .putObject("valueFrom")
                .putObject("fieldRef")
                .put("fieldPath", "status.podIP");
        variables.forEach((name, value) ->
                env.addObject().put("name", name).put("value", withAddress(value)));
        if (readiness.isPresent() && call.order().allocation().rank() == 0) {
            probe(container.putObject("readinessProbe"), readiness.get(), job);
            Probe.parse(job.labels().getOrDefault(ReplicaTemplate.LIVENESS, ""))
                    .ifPresent(liveness -> {
                        probe(container.putObject("livenessProbe"), liveness, job);
                        // As under an agent, liveness counts only once the replica has been ready.
                        probe(container.putObject("startupProbe"), readiness.get(), job)
                                .put("failureThreshold", 1_000_000);
                    });
        }
    }
}
