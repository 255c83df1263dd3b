package io.stoker.dist.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.dist.Shell;
import io.stoker.dist.TestWaits;
import io.stoker.testing.Large;
import io.stoker.testing.Slow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Runs `slurm-calls.txt` against a real cluster under TLS: through the launcher, and in a job.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Slow
class SlurmCallsIT {
    private static final String FUNCTIONS =
            """
            new() { sbatch --parsable job.sh; }
            json() { python3 -c 'import functools, json, sys
            top = json.load(sys.stdin)
            step = lambda at, key: at[int(key) if key.isdigit() else key]
            print(*(functools.reduce(step, path.split("."), top) for path in sys.argv[1:]))' "$@"; }
            """;

    private Map<String, String> variables;
    private Installation installed;
    private Path folder;
    private LiveProcess cluster;

    @BeforeAll
    void start(@TempDir Path temporary) throws Exception {
        folder = temporary;
        cluster = LiveProcess.start("up", folder, "--tls", "on", "--gpus", "2", "--name", "n1");
        String url = cluster.url().replace("http:", "https:");
        String user = System.getProperty("user.name");
        installed = new Installation(folder);
        variables = installed.variables;
        variables.put("STOKER_SERVER", url);
        variables.put("STOKER_TOKEN_FILE", folder + "/token");
        Files.writeString(
                folder.resolve("job.sh"), "#!/bin/sh\n#SBATCH -H --mail-type=END\ntrue\n");
        signIn("another", "submitter");
        variables.put(
                "OTHER",
                bash(
                        "cp job.sh private.sh; A=private PRIVATE_TOKEN=x sbatch --parsable -J of-another private.sh private"));
        signIn(user, "submitter");
        variables.put("RUN", bash("sbatch --parsable -J trainer-0 -G1 -t10 --wrap 'sleep 600'"));
        variables.put("HELD", bash("sbatch --parsable job.sh"));
        variables.put("ARRAY", bash("sbatch --parsable -a1-2 job.sh"));
        variables.put("DONE", bash("sbatch --parsable -W --wrap 'exit 3'"));
        TestWaits.await().until(() -> bash("squeue -ho %t -j $RUN"), "R"::equals);
    }

    @AfterAll
    void stop() throws Exception {
        try (LiveProcess running = cluster;
                Installation _ = installed) {
            bash("scancel --me");
            running.stop();
        }
    }

    private void signIn(String user, String role) throws IOException {
        Shell.Ran made =
                cluster.shell()
                        .set("STOKER_SERVER", cluster.url().replace("http:", "https:"))
                        .set("STOKER_DATA_DIR", folder + "/.local/share/stoker")
                        .run("token", "create", user, "--role", role);
        assertThat(made.code()).as(made.err()).isZero();
        Files.writeString(folder.resolve("token"), made.out());
    }

    private String bash(String line) throws IOException {
        return installed.bash(line);
    }

    @ParameterizedTest
    @ValueSource(strings = {"bash", "sbatch -Q -W"})
    void everyCallGetsWhatItsParserNeeds(String runner) throws Exception {
        List<List<String>> calls =
                Stream.of(
                                Files.readString(Path.of("src/test/resources/slurm-calls.txt"))
                                        .split("\n\\$ "))
                        .skip(1)
                        .map(call -> call.lines().toList())
                        .toList();
        Path results = Files.createTempDirectory(folder, "results");
        StringBuilder script = new StringBuilder("#!/bin/bash\n" + FUNCTIONS);
        for (int i = 0; i < calls.size(); i++) {
            script.append(
                    "(%s) >%2$s.out 2>%2$s.err; echo $? >%2$s.code\n"
                            .formatted(calls.get(i).getFirst(), results.resolve("" + i)));
        }
        Files.writeString(results.resolve("calls.sh"), script);
        bash("sinfo; sinfo");
        long starts = installed.javaStarts();

        assertThat(bash("cp job.sh %1$s; cd %1$s; %2$s calls.sh".formatted(results, runner)))
                .isEmpty();

        List<String> wrong = new ArrayList<>();
        for (int i = 0; i < calls.size(); i++) {
            for (String stream : List.of("> out", "! err", "= code")) {
                String found = Files.readString(results.resolve(i + "." + stream.substring(2)));
                if (!found.matches(expected(calls.get(i), stream.substring(0, 2)))) {
                    wrong.add("\n" + calls.get(i).getFirst() + "\n" + stream + ": " + found);
                }
            }
        }
        assertThat(wrong).isEmpty();
        assertThat(installed.javaStarts()).isEqualTo(starts);
        assertThat(bash("grep -rlFf token stoker-resident")).isEmpty();
    }

    private String expected(List<String> call, String mark) {
        String lines =
                call.stream()
                        .filter(line -> line.startsWith(mark))
                        .map(line -> line.substring(2) + "\n")
                        .collect(Collectors.joining());
        for (var variable : variables.entrySet()) {
            lines = lines.replace("$" + variable.getKey(), variable.getValue());
        }
        return lines.isEmpty() && mark.equals("= ") ? "0\n" : lines;
    }

    @Large
    @Test
    void changedSettingsAreReadAgain() throws Exception {
        assertThat(
                        bash(
                                "sinfo >/dev/null; mkdir -p .config/stoker; echo 'ca: gone.pem' >.config/stoker/config.yaml; sinfo; rm .config/stoker/config.yaml"))
                .contains("gone.pem");
    }

    @Large
    @Test
    void aViewerSubmitsNothing() throws Exception {
        signIn("guest", "viewer");
        String said = bash("sbatch job.sh");
        signIn(System.getProperty("user.name"), "submitter");
        assertThat(said).endsWith("Batch job submission failed: Access/permission denied");
    }

    @Large
    @Test
    void waitingOutlastsTheController() throws Exception {
        bash("(sbatch --parsable -W job.sh >waited; echo $? >>ended) >ended 2>&1 &");
        TestWaits.await().until(() -> bash("cat waited"), id -> id.matches("\\d+"));
        cluster.kill();
        assertThat(bash("squeue")).startsWith("slurm_load_jobs error: Unable to contact");
        cluster.restart();
        bash("scancel $(cat waited)");
        TestWaits.await().until(() -> bash("cat ended"), "1"::equals);
    }
}
