package io.stoker.server.admit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.stoker.model.JobSpec;
import io.stoker.server.http.Json;
import io.stoker.spec.document.Format;
import io.stoker.spec.jobfile.JobFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class JobFileEditTest {
    private static final long NOW = 1_800_000_000_000L;
    private static final JobFile.Defaults DEFAULTS = new JobFile.Defaults(NOW, "ana");

    /// `job-keys.txt` has a row for every key of the job file.
    static Stream<String> files() throws IOException {
        Stream<String> rows =
                Files.readAllLines(Path.of("src/test/resources/job-keys.txt")).stream()
                        .filter(line ->
                                !line.startsWith("#") && !line.contains("; wwwww; www")
                                        || line.startsWith("secrets"))
                        .map(line -> line.split("; "))
                        .filter(cells ->
                                !cells[0].matches("user|schedule|privateEnv")
                                        && !cells[1].matches("\\[(data)?]"))
                        .map(cells -> cells[0] + ": " + cells[1]);
        return Stream.concat(
                        rows,
                        Stream.of(
                                "gpus: {type: [H100, A100], count: 2, memory: 40GiB}, cpus: 0.5",
                                "time: {limit: 90m, expected: 1500ms, deadline: {in: 2d, admission: best-effort}}",
                                "retries: {window: 1h, rules: [{cause: outOfMemory, action: avoidnode}]}",
                                "workers: 4, topology: {segment: 2, preferred: rack, apart: {key: a}}",
                                "checkpoint: {resumes: true, every: 5m, path: /c, lead: 1m}",
                                "launcher: mpi, workers: 2",
                                "launcher: jax",
                                "launcher: batch, image: debian"))
                .map(keys -> keys.startsWith("mounts") ? keys + ", image: debian" : keys)
                .map(keys -> keys.matches("(run|workload):.*") ? keys : keys + ", run: work");
    }

    private static JobSpec job(String keys) {
        JobFile.Result read = JobFile.parse("{" + keys + "}", Format.YAML, DEFAULTS);
        assertThat(read).as(keys).isInstanceOf(JobFile.Accepted.class);
        return ((JobFile.Accepted) read).spec();
    }

    private static String text(JobSpec job) {
        return new String(
                Json.bytes(new JobFileEdit(job, false, NOW).file()), StandardCharsets.UTF_8);
    }

    @ParameterizedTest
    @MethodSource("files")
    void theProgramSeesAndSetsEveryKey(String keys) {
        JobSpec job = job(keys);
        JobSpec plain = job("run: work");

        assertThat(JobFile.parse(text(job), Format.JSON, DEFAULTS))
                .as(text(job))
                .isEqualTo(new JobFile.Accepted(job, Optional.empty()));
        assertThat(new JobFileEdit(plain, false, NOW).edited(text(job), DEFAULTS)).isEqualTo(job);
        assertThat(new JobFileEdit(job, false, NOW).edited(text(plain), DEFAULTS)).isEqualTo(plain);
    }

    @Test
    void whatNoFileCanSayIsKept() {
        JobSpec job =
                job("run: work, gpus: 'A100|H100:2', launcher: batch")
                        .withEnvironment(new TreeMap<>(Map.of("BASH_FUNC_module%%", "() { :; }")));

        JobSpec edited =
                new JobFileEdit(job, false, NOW)
                        .edited(text(job).replace("\"count\":2", "\"count\":4"), DEFAULTS);

        assertThat(edited)
                .isEqualTo(job.withWorker(job.worker().withGpus(job.worker().gpus().withCount(4))));
        assertThat(edited.worker().gpus().anyOrder()).isTrue();
    }

    @Test
    void aServiceGetsNoKeyOfSingleJobs() {
        var edit = new JobFileEdit(job("run: work"), true, NOW);

        assertThatThrownBy(() -> edit.edited("{\"run\": \"work\", \"array\": \"0-3\"}", DEFAULTS))
                .hasMessageStartingWith("array: a service");
    }
}
