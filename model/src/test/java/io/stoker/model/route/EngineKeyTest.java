package io.stoker.model.route;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.model.JobKind;
import io.stoker.model.JobSpec;
import io.stoker.model.PrivateVariables;
import io.stoker.model.ReplicaTemplate;
import io.stoker.model.Workload;
import io.stoker.model.feature.JobFeature;
import io.stoker.model.level.FeatureLevel;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EngineKeyTest {
    private static final String TRITON =
            "--http-restricted-api=metadata,inference,shared-memory,model-config,model-repository,statistics,trace,logging:Authorization=Bearer";

    private static JobSpec replica(Workload workload, String... engineKey) {
        var labels = new TreeMap<>(Map.of(ReplicaTemplate.SERVICE, "chat"));
        List.of(engineKey).forEach(name -> labels.put(EngineKey.LABEL, name));
        return JobSpec.named("chat")
                .withKind(JobKind.SERVICE)
                .withLabels(labels)
                .withWorkload(workload);
    }

    private static JobSpec given(String text) {
        return EngineKey.give(replica(new Workload.Script(text)), "c0de");
    }

    private static Workload given(List<String> words) {
        return EngineKey.give(replica(new Workload.Exec(words)), "c0de").workload();
    }

    @Test
    void everyReplicaGetsAKeyOnceAllControllersKnowOfIt() {
        var script = new Workload.Script("./serve.sh");

        assertThat(EngineKey.isGiven(replica(script), FeatureLevel.NEWEST)).isTrue();
        assertThat(EngineKey.isGiven(replica(script), FeatureLevel.OLDEST_SERVED)).isFalse();
        assertThat(EngineKey.isGiven(replica(script, "KEY"), FeatureLevel.OLDEST_SERVED)).isTrue();
        assertThat(EngineKey.isGiven(replica(script, "none"), FeatureLevel.NEWEST)).isFalse();
        assertThat(JobFeature.malformed(replica(script, "none"))).isEmpty();
        assertThat(
                        EngineKey.isGiven(
                                JobSpec.named("job").withWorkload(script), FeatureLevel.NEWEST))
                .isFalse();
    }

    @Test
    void onlyTgiGetsTheGenericVariableAndAUsersOwnValueStays() {
        assertThat(given("./serve.sh").environment())
                .isEqualTo(Map.of("VLLM_API_KEY", "c0de", "LLAMA_API_KEY", "c0de"));
        assertThat(given("text-generation-launcher --port $PORT").environment())
                .containsEntry("API_KEY", "c0de");
        JobSpec own =
                replica(new Workload.Script("x"))
                        .withEnvironment(new TreeMap<>(Map.of("VLLM_API_KEY", "")));

        JobSpec kept = EngineKey.give(own, "c0de");

        assertThat(kept.environment()).containsEntry("VLLM_API_KEY", "");
        assertThat(EngineKey.variable(kept.labels()))
                .as("what probes send")
                .contains("LLAMA_API_KEY");
        JobSpec encrypted =
                replica(new Workload.Script("x"))
                        .withPrivateVariables(PrivateVariables.named(List.of("VLLM_API_KEY")));
        assertThat(EngineKey.give(encrypted, "c0de").environment())
                .containsOnlyKeys("LLAMA_API_KEY");
    }

    /// `^` marks where the key belongs.
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    python3 -m sglang.launch_server^ --port $PORT
                    python3 -m sglang.launch_server^
                    /venv/bin/sglang serve^ --model-path m
                    sglang serve org/m^ --port $PORT
                    pkill -f sglang.launch_server
                    python3 -m sglang.launch_server_of_mine
                    cd /opt/tritonserver && vllm serve m
                    tritonserver --http-restricted-api=trace:a=b
                    """)
    void sglangGetsAnOptionInAListAndInAShellsText(String marked) {
        String command = marked.replace("^", "");
        String keyed = marked.replace("^", " --api-key c0de");

        assertThat(given(command).workload()).isEqualTo(new Workload.Script(keyed));
        assertThat(given(List.of(command.split(" "))))
                .isEqualTo(new Workload.Exec(List.of(keyed.split(" "))));
        assertThat(given(List.of("sh", "-c", command)))
                .isEqualTo(new Workload.Exec(List.of("sh", "-c", keyed)));
    }

    private static Optional<List<String>> inFile(String... words) {
        JobSpec job = EngineKey.give(replica(new Workload.Exec(List.of(words))), "c0de");
        return EngineKey.inFile(job, ((Workload.Exec) job.workload()).argv(), "/a b/key.yaml")
                .map(EngineKey.InFile::words);
    }

    @Test
    void aNodeMovesTheKeyOfSglangIntoAFileUnlessTheCommandNamesOne() {
        assertThat(inFile("sglang", "serve", "m"))
                .contains(List.of("sglang", "serve", "m", "--config", "/a b/key.yaml"));
        assertThat(inFile("sh", "-c", "sglang serve m --api-key own"))
                .contains(
                        List.of(
                                "sh",
                                "-c",
                                "sglang serve m --config /a\\ b/key.yaml --api-key own"));
        assertThat(inFile("sglang", "serve", "--config", "own.yaml")).isEmpty();
        assertThat(inFile("vllm", "serve", "m")).isEmpty();
    }

    @Test
    void tritonGetsItsHeaderAsOneArgument() {
        assertThat(given(List.of("tritonserver", "--model-repository=/m")))
                .isEqualTo(
                        new Workload.Exec(
                                List.of(
                                        "tritonserver",
                                        TRITON + " c0de",
                                        "--model-repository=/m")));
        assertThat(given("exec tritonserver \\\n --model-repository=/m").workload())
                .isEqualTo(
                        new Workload.Script(
                                "exec tritonserver "
                                        + TRITON
                                        + "\\ c0de \\\n --model-repository=/m"));
    }
}
