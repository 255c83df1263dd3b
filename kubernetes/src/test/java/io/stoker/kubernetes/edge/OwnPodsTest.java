package io.stoker.kubernetes.edge;

import static io.stoker.kubernetes.edge.ManifestCluster.yaml;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.stoker.control.Outcome;
import io.stoker.kubernetes.object.Binding;
import io.stoker.kubernetes.object.OwnJobs;
import io.stoker.kubernetes.object.Pod;
import io.stoker.model.JobSpec;
import io.stoker.model.ReplicaTemplate;
import io.stoker.model.ReplicaTemplateBuilder;
import io.stoker.model.Workload;
import io.stoker.model.capacity.GpuRequest;
import io.stoker.model.capacity.NamedResources;
import io.stoker.model.capacity.WorkerRequest;
import io.stoker.model.command.Command;
import io.stoker.model.command.ServiceCommand;
import io.stoker.model.queue.QueueSpec;
import io.stoker.model.service.ServiceSpec;
import io.stoker.model.service.ServiceSpecBuilder;
import io.stoker.server.view.AccessBook;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class OwnPodsTest {
    private static final String GPUS = "nvidia.com/gpu: 8";

    private final ManifestCluster cluster = new ManifestCluster(Binding.EXTENDER);

    private void template(String queue, String namespace, String spec) {
        cluster.reconciler
                .templates()
                .set(
                        List.of(
                                TemplateReader.read(
                                        yaml(
                                                """
                                                metadata: {name: t, annotations: {stoker.io/queue: '%s'}}
                                                template:
                                                  metadata: {namespace: %s}
                                                  spec: {containers: [{resources: {limits: {rdma/hca: 32}}}], %s}
                                                """
                                                        .formatted(queue, namespace, spec)))));
        cluster.settle();
    }

    private Outcome submit(String queue, WorkerRequest worker) {
        cluster.ask(at -> new Command.PutQueue(at, new QueueSpec(queue, false), "test"));
        JobSpec plain = JobSpec.named("j");
        JobSpec job =
                plain.toBuilder()
                        .queue(queue)
                        .worker(worker)
                        .workload(new Workload.Exec(List.of("true")))
                        .launch(plain.launch().withImage("image"))
                        .environment(new TreeMap<>(Map.of("NVIDIA_IMEX_CHANNELS", "0")))
                        .build();
        return cluster.ask(at -> new Command.SubmitJob(at, job, Optional.empty()));
    }

    @Test
    void aTemplateOpensAndClosesNodesForItsQueueAndThoseBelow() {
        cluster.node(
                "arm",
                GPUS + ", rdma/hca: 32",
                "arch: arm",
                "taints: [{key: arm, effect: NoSchedule}]");
        cluster.node("x86", GPUS);
        template("team", "team", "nodeSelector: {arch: arm}, tolerations: [{key: arm}]");
        submit("team", WorkerRequest.gpus(4));
        submit("team/sub", WorkerRequest.gpus(2));
        submit("teams", WorkerRequest.gpus(8));
        submit("teams", WorkerRequest.gpus(1));

        assertThat(cluster.nodesOf("")).containsExactly("arm", "arm", "x86");
        assertThat(cluster.created)
                .map(pod -> pod.at("/metadata/namespace").asText() + pod.findPath("rdma/hca"))
                .containsExactly("team16", "team8", "jobs");
    }

    @Test
    void aReplicasListGetsItsAddressAndPortAsUnderAnAgent() {
        cluster.node("a", GPUS);
        template("*", "team", "");
        JobSpec plain = JobSpec.named("chat");
        List<String> run = List.of("serve", "$STOKER_HOST", "--at=${STOKER_HOST}:$PORT", "$PORTAL");
        JobSpec job =
                plain.toBuilder()
                        .workload(new Workload.Exec(run))
                        .launch(plain.launch().withImage("image"))
                        .build();
        cluster.ask(at ->
                new ServiceCommand.PutService(at, ServiceSpec.of(job), "ada", Optional.empty()));
        cluster.settle();

        assertThat(cluster.created.getFirst().at("/spec/containers/0/command"))
                .map(JsonNode::asText)
                .containsExactly(
                        "serve",
                        "$(STOKER_POD_IP)",
                        "--at=$(STOKER_POD_IP):" + OwnJobs.PORT,
                        "$$PORTAL");
    }

    @Test
    void aPodsValuesMayBeginWithStokersVariables() {
        cluster.node("a", GPUS);
        template("*", "team", "");
        JobSpec plain = JobSpec.named("chat");
        JobSpec job =
                plain.toBuilder()
                        .workload(new Workload.Exec(List.of("serve", "${STOKER_JOB_NAME}.log")))
                        .launch(plain.launch().withImage("image"))
                        .build()
                        .withEnvironment(new TreeMap<>(Map.of("OUT", "$STOKER_QUEUE/out")));
        cluster.ask(at -> new Command.SubmitJob(at, job, Optional.empty()));
        cluster.settle();

        JsonNode container = cluster.created.getFirst().at("/spec/containers/0");
        assertThat(container.at("/command/1").asText()).isEqualTo("chat.log");
        assertThat(container.get("env").toString()).contains("default/out");
    }

    @Test
    void aReplicasEngineAndItsProbesGetTheKeyThatGatewaysSend() {
        cluster.node("a", GPUS);
        template("*", "team", "");
        JobSpec plain = JobSpec.named("chat");
        JobSpec job =
                plain.toBuilder()
                        .workload(new Workload.Exec(List.of("vllm", "serve")))
                        .launch(plain.launch().withImage("image"))
                        .build();
        ServiceSpec usual = ServiceSpec.of(job);
        ReplicaTemplate probed =
                ReplicaTemplateBuilder.builder(usual.template())
                        .readiness(new ReplicaTemplate.Probe("/health", 1_000, 1_000, 3))
                        .build();
        ServiceSpec spec = ServiceSpecBuilder.builder(usual).template(probed).build();
        cluster.ask(at -> new ServiceCommand.PutService(at, spec, "ada", Optional.empty()));
        cluster.settle();

        var replica = cluster.state().services().get("chat").status().replicas().getFirst();
        long epoch = cluster.state().image().jobs().getFirst().liveAttempt().orElseThrow().epoch();
        String key =
                new AccessBook(Map.of(), Map.of(), cluster.state().signingKey())
                        .engineKey(replica.jobId(), epoch)
                        .orElseThrow();
        JsonNode container = cluster.created.getFirst().at("/spec/containers/0");
        assertThat(container.get("env").toString())
                .contains("{\"name\":\"VLLM_API_KEY\",\"value\":\"" + key + "\"}");
        assertThat(container.at("/readinessProbe/httpGet/httpHeaders/0/value").asText())
                .isEqualTo("Bearer " + key);
    }

    @Test
    void aPodPreemptsAJobForTheResourcesOfItsTemplate() {
        cluster.node("a", GPUS + ", rdma/hca: 32");
        template("*", "team", "");
        submit("default", WorkerRequest.gpus(8));
        cluster.pods("high", 1, GPUS + ", rdma/hca: 32", "priority: 9");

        assertThat(cluster.created).hasSize(1);
        assertThat(cluster.nodesOf("high")).containsExactly("a");
    }

    @Test
    void aNewLeaderFindsItsPodsAndWaitsForTheTemplates() {
        cluster.node("a", GPUS);
        template("*", "before", "");
        submit("default", WorkerRequest.gpus(1));
        ObjectNode forged = cluster.created.getFirst().deepCopy();
        forged.withObjectProperty("metadata").put("namespace", "another");
        forged.putObject("status").put("phase", "Succeeded");
        cluster.put(PodReader.read(forged));

        cluster.newLeader();
        cluster.reconciler.templates().expect();
        submit("default", WorkerRequest.gpus(1));
        assertThat(cluster.created).hasSize(1);
        template("*", "later", "");
        assertThat(cluster.pods.values())
                .map(Pod::namespace)
                .containsExactly("another", "before", "later");

        cluster.ask(at -> new Command.CancelJob(at, 1, "test", ""));
        assertThat(cluster.pods.values()).map(Pod::namespace).containsExactly("another", "later");
    }

    @Test
    void aRefusedTemplateIsNotReplacedByTheDefault() {
        cluster.node("a", GPUS);
        template("default", "team", "resourceClaims: [{name: x}]");
        assertThat(submit("default", WorkerRequest.gpus(1))).isInstanceOf(Outcome.Refused.class);
        assertThat(cluster.warnings).anyMatch(text -> text.contains("spec.resourceClaims"));
    }

    @Test
    void aPodRequestsWhatItsWorkerHoldsAndNoSlices() {
        cluster.node(
                "a", "amd.com/gpu: 8, hugepages-2Mi: 1Gi", "amd.com/gpu.product-name: MI300X", "");
        cluster.node("b", "nvidia.com/mig-1g.10gb: 7", "nvidia.com/gpu.product: H100", "");
        for (List<String> types : List.of(List.<String>of(), List.of("H100"), List.of("k8s/mig"))) {
            submit("default", new WorkerRequest(GpuRequest.whole(1).withTypes(types), 0, 0));
        }
        submit(
                "default",
                WorkerRequest.gpus(0)
                        .withNamed(NamedResources.parse("k8s/nvidia.com/mig-1g.10gb=1")));
        submit(
                "default",
                new WorkerRequest(GpuRequest.whole(2).withTypes(List.of("MI300X")), 0, 0)
                        .withNamed(NamedResources.parse("hugepages-2Mi=2")));

        assertThat(cluster.created)
                .singleElement()
                .asString()
                .contains("\"limits\":{\"amd.com/gpu\":2,\"hugepages-2Mi\":2097152}")
                .doesNotContain("IMEX");
    }

    @Test
    void aJobWaitsForACordonedNode() {
        cluster.node("a", GPUS, "", "unschedulable: true");
        submit("default", WorkerRequest.gpus(1));
        assertThat(cluster.reason(1).code()).isEqualTo("NodesCordoned");
        cluster.node("a", GPUS);
        assertThat(cluster.created).hasSize(1);
    }

    @Test
    void aJobLeavesANodeThatLacksSomeBytesAndIsPreemptedForOne() {
        cluster.node("a", GPUS + ", memory: 4Gi");
        cluster.pods("p", 3, "nvidia.com/gpu: 1, memory: 1G", "priority: 9");
        submit("default", WorkerRequest.gpus(1).withHost(1, 4_096 - 3 * 953));
        assertThat(cluster.created).isEmpty();
        cluster.node("b", GPUS + ", memory: 4G");
        assertThat(cluster.nodesOf("stoker")).containsExactly("b");

        cluster.pods("high", 1, "memory: " + (4_000_000_001L - (1_237L << 20)), "priority: 9");
        assertThat(cluster.nodesOf("high")).containsExactly("b");
        assertThat(cluster.nodesOf("stoker")).isEmpty();
    }
}
