package io.stoker.dist.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.stoker.cli.core.ExitCode;
import io.stoker.dist.Shell;
import io.stoker.dist.TestWaits;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Programs that know nothing of Stoker find their gang, in the ways of several frameworks. Small
/// stand-ins read what the real ones read, and `torchrun` is also tried itself.
@Timeout(value = 120, unit = TimeUnit.SECONDS)
@Tag("system")
class LaunchersIT {
    private static final List<String> PROGRAMS =
            List.of(
                    "allreduce.py",
                    "conventions.py",
                    "lightning.sh",
                    "megatron.sh",
                    "torchrun.py",
                    "ddp.py");

    @TempDir private static Path folder;
    private static TwoNodes cluster;

    @BeforeAll
    static void start() throws Exception {
        for (String name : PROGRAMS) {
            try (InputStream in = LaunchersIT.class.getResourceAsStream("/launchers/" + name)) {
                Files.copy(Objects.requireNonNull(in), folder.resolve(name));
            }
        }
        cluster = TwoNodes.start(folder);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static Shell shell() {
        return new Shell(folder).set("STOKER_SERVER", cluster.url());
    }

    /// Runs a job of two workers with two GPUs each, which is one worker on each node.
    ///
    /// @return what the workers printed, each line with its worker's rank before it
    private static List<String> run(int expectedCode, String keys) throws Exception {
        String file = "workers: 2\ngpus: 2\nretries: 0\nworkdir: " + folder + "\n" + keys;
        Path job = Files.writeString(folder.resolve("job.yaml"), file);
        Shell.Ran ran = shell().run("submit", job.toString(), "--parsable", "--wait");
        List<String> lines = shell().run("logs", ran.out().strip()).out().lines().toList();
        assertThat(ran.code()).as("%s%n%s", ran.err(), lines).isEqualTo(expectedCode);
        return lines;
    }

    /// Two ranks on each node; which node comes first is the scheduler's choice.
    private static void assertAllReduced(List<String> lines) {
        String first =
                lines.stream().anyMatch(line -> line.contains("rank 0 of 4 on n1")) ? "n1" : "n2";
        String second = first.equals("n1") ? "n2" : "n1";
        assertThat(lines)
                .filteredOn(line -> line.contains("rank"))
                .map(line -> line.replaceFirst("^\\[.] ", ""))
                .containsExactlyInAnyOrder(
                        "rank 0 of 4 on %s, local 0: sum 6".formatted(first),
                        "rank 1 of 4 on %s, local 1: sum 6".formatted(first),
                        "rank 2 of 4 on %s, local 0: sum 6".formatted(second),
                        "rank 3 of 4 on %s, local 1: sum 6".formatted(second));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    gpus: 1 | $SHOW | ''
                    gpus: 2 | $SHOW | ''
                    gpus: 2, launcher: torchrun | $SHOW | LOCAL_RANK MASTER_ADDR MASTER_PORT RANK TORCHELASTIC_RUN_ID WORLD_SIZE
                    gpus: 1, launcher: ranks | $SHOW | LOCAL_RANK MASTER_ADDR MASTER_PORT RANK TORCHELASTIC_RUN_ID WORLD_SIZE
                    gpus: 2, launcher: batch | srun $SHOW | ''
                    gpus: 2, launcher: batch | MASTER_PORT=29500 srun $SHOW | MASTER_ADDR MASTER_PORT
                    gpus: 2, launcher: batch | srun -n2 $SHOW | LOCAL_RANK MASTER_ADDR MASTER_PORT RANK WORLD_SIZE
                    """)
    void aLoneProcessIsNoRankUnlessItsJobNamesALauncher(String keys, String run, String expected)
            throws Exception {
        Path show =
                Files.writeString(
                        folder.resolve("show"),
                        "env | grep -oE '^((LOCAL_)?RANK|WORLD_SIZE|MASTER_[A-Z]*|TORCHELASTIC_RUN_ID)=' | tr -d = || true");
        Path job =
                Files.writeString(
                        folder.resolve("lone.yaml"),
                        "{%s, retries: 0, run: '%s'}"
                                .formatted(keys, run.replace("$SHOW", "sh " + show)));

        Shell.Ran ran = shell().run("submit", job.toString(), "--follow");

        assertThat(ran.code()).as(ran.err()).isZero();
        assertThat(
                        ran.out()
                                .lines()
                                .filter(line -> line.matches("[A-Z_]+"))
                                .distinct()
                                .sorted()
                                .collect(Collectors.joining(" ")))
                .isEqualTo(expected);
    }

    @Test
    void ranksMeetOverBothNodes() throws Exception {
        assertAllReduced(run(0, "launcher: ranks\nrun: [python3, allreduce.py]"));
    }

    /// Each attempt gets the port after that of the one before it.
    @Test
    void aGangWhosePortIsTakenStartsAgainWithAnother() throws Exception {
        String keys = "launcher: ranks\nranksPerWorker: 1\nrun: echo $MASTER_PORT";
        int last = Integer.parseInt(run(0, keys).getFirst().substring(4));
        try (ServerSocket other = new ServerSocket(last + 1, 1, InetAddress.getLoopbackAddress())) {
            assertThat(run(0, keys))
                    .containsExactlyInAnyOrder("[0] " + (last + 2), "[1] " + (last + 2))
                    .doesNotContain("[0] " + other.getLocalPort());
        }
    }

    @Test
    void aTorchrunWithoutOptionsRunsOverBothNodes() throws Exception {
        assertAllReduced(run(0, "run: [python3, torchrun.py, allreduce.py]"));
    }

    @Test
    void theRealTorchrunTrainsOverBothNodes() throws Exception {
        boolean there = Files.exists(Path.of("/usr/lib/python3/dist-packages/torch/__init__.py"));
        assumeTrue(there, "needs torchrun (Debian package python3-torch)");
        // Debian's torchrun fails on Python 3.11 unless it redirects its ranks' output.
        String keys =
                """
                ranksPerWorker: 1
                run: [/usr/bin/torchrun, ddp.py]
                env: {PET_REDIRECTS: "1", PET_TEE: "1", PET_LOG_DIR: %s/logs}
                """;

        List<String> lines = run(0, keys.formatted(folder));

        assertThat(lines).anyMatch(line -> line.endsWith("rank 0 of 2: the same weights"));
        assertThat(lines).anyMatch(line -> line.endsWith("rank 1 of 2: the same weights"));
    }

    @Test
    void aScriptForSlurmRunsAsItIs() throws Exception {
        Files.writeString(
                folder.resolve("train.sh"),
                """
                #!/bin/bash
                #SBATCH --job-name=llama --nodes=2 --gpus-per-node=2
                #SBATCH --ntasks-per-node=2 --time=10 --signal=USR1@60
                echo "$SLURM_JOB_NAME in $PWD: $# arguments, the second is $2"
                srun sh -c 'echo task $SLURM_PROCID of $SLURM_NTASKS, rate $LR'
                """);
        Shell shell = new Shell(folder).set("STOKER_SERVER", cluster.url()).set("LR", "0.1");

        Shell.Ran ran = shell.run("submit", "train.sh", "--follow", "--", "--data", "a b");

        assertThat(ran.code()).as(ran.err()).isZero();
        assertThat(ran.out().lines())
                .contains("[0] llama in %s: 2 arguments, the second is a b".formatted(folder))
                .anyMatch(line -> line.endsWith("task 0 of 4, rate 0.1"))
                .anyMatch(line -> line.endsWith("task 3 of 4, rate 0.1"));
    }

    @Test
    void slurmsCommandsWorkOutsideJobs() {
        Shell shell = new Shell(folder).set("STOKER_SERVER", cluster.url());

        Shell.Ran ran =
                shell.run(
                        "compat",
                        "slurm",
                        "--",
                        "srun",
                        "-N2",
                        "sh",
                        "-c",
                        "echo task $SLURM_PROCID");
        Shell.Ran past =
                shell.run(
                        "compat", "slurm", "--", "sacct", "-nP", "--name=sh", "-o", "State,NNodes");

        assertThat(ran.code()).as(ran.err()).isZero();
        assertThat(ran.out().lines()).contains("task 0", "task 1");
        assertThat(past.out()).isEqualTo("COMPLETED|2\n");
    }

    @Test
    void aBatchScriptStartsStepsOnAllNodes() throws Exception {
        List<String> lines =
                run(
                        0,
                        """
                        name: bash
                        ranksPerNode: 2
                        launcher: batch
                        run: |
                          #!/bin/bash
                          nodes=($(scontrol show hostnames "$SLURM_JOB_NODELIST"))
                          echo "nodes ${#nodes[*]}: $(srun -N1 -n1 -w "${nodes[0]}" sh -c 'echo $STOKER_RANK')"
                          srun python3 conventions.py
                          echo "all: $(srun --ntasks-per-node=1 sh -c 'echo $STOKER_NODE; echo from $STOKER_NODE >&2' 2>&1 | sort | tr '\\n' ' ')"
                          srun seq 20000 | (sleep 1; sort -n) | uniq -c | sort -u -k1,1 | tr -s ' '
                          srun -n1 yes 2>/dev/null | head -n 1
                          srun yes all 2>/dev/null | head -n 1
                          srun -l -K -n 2 sh -c 'exit $SLURM_PROCID'
                          echo "code $?"
                        """);

        assertThat(lines)
                .contains(
                        "[0] nodes 2: 0",
                        "[0] y",
                        "[0] all",
                        "[0] all: from n1 from n2 n1 n2 ",
                        "[0]  4 1",
                        "[0] code 1");
        for (int task = 0; task < 4; task++) {
            String who = "4 %d %d".formatted(task, task % 2);
            assertThat(lines)
                    .as("task %d", task)
                    .anyMatch(line -> line.matches(".{4}lightning 127.0.0.1 2\\d{4} " + who + " ."))
                    .anyMatch(line -> line.matches(".{4}jax \\S+ 6\\d{4} " + who))
                    .anyMatch(line -> line.matches(".{4}torch 127.0.0.1 2\\d{4} " + who));
        }
    }

    @Test
    void slurmsVariablesAreAllAbsentElsewhere() throws Exception {
        String run = "\nrun: [python3, conventions.py]";

        assertThat(run(0, "launcher: exec" + run))
                .contains("[1] lightning absent", "[1] jax absent", "[1] torch absent");
        assertThat(run(0, "launcher: torchrun" + run))
                .contains("[1] lightning absent", "[1] jax absent")
                .anyMatch(line -> line.matches("\\[1] torch 127.0.0.1 2\\d{4} 2 1 0"));
    }

    /// The signal is for the task: the script around it would die of it.
    @ParameterizedTest(name = "{0}")
    @CsvSource({"Lightning, USR1", "submitit, USR2"})
    void aTaskIsToldBeforeItsTimeIsUpAndAsksForItsNextAttempt(String like, String signal)
            throws Exception {
        Files.deleteIfExists(folder.resolve("codes"));
        List<String> lines =
                run(
                        0,
                        """
                        launcher: batch
                        time: {limit: 20s}
                        checkpoint: {signal: %1$s, lead: 16s, grace: 2s}
                        run: |
                          set +e
                          srun -n1 sh lightning.sh %1$s
                          code=$?; echo "$code" >> codes; exit $code
                        """
                                .formatted(signal));

        assertThat(lines).containsExactly("[0] goes on from step 41");
        assertThat(folder.resolve("codes")).hasContent("143\n0\n");
    }

    @Test
    void ranksSaveOnTermAndGoOnInTheNextAttempt() throws Exception {
        Path job =
                Files.writeString(
                        folder.resolve("job.yaml"),
                        "gpus: 2\nlauncher: ranks\nrun: [sh, megatron.sh]\nworkdir: " + folder);
        String id = shell().run("submit", job.toString(), "--parsable").out().strip();
        TestWaits.await().untilAsserted(() -> assertThat(folder.resolve("ready0")).exists());
        TestWaits.await().untilAsserted(() -> assertThat(folder.resolve("ready1")).exists());

        assertThat(shell().run("requeue", id).code()).isZero();

        assertThat(shell().run("logs", id, "-f").out().lines())
                .contains("rank 0 goes on from step 10", "rank 1 goes on from step 11");
    }

    @Test
    void stepsAreToldToStopAndTheirScriptGoesOn() throws Exception {
        Path notes = folder.resolve("notes");
        run(
                ExitCode.ENDED_BADLY,
                """
                launcher: batch
                run: |
                  exec >notes
                  srun -n1 sh -c 'trap "echo saved; exit 0" TERM; scancel $SLURM_JOB_ID; while :; do sleep 0.05; done'
                  echo "after $?"
                  srun -n1 true || echo "no more steps"
                """);

        // A job is cancelled at once; its workers still have their grace.
        TestWaits.await().untilAsserted(() -> assertThat(notes).content().contains("no more"));
        assertThat(notes).hasContent("saved\nafter 0\nno more steps\n");
    }

    @Test
    void aScriptLooksAtJobsAndSubmitsOthers() throws Exception {
        Files.writeString(
                folder.resolve("next.sh"),
                """
                #!/bin/sh
                #SBATCH -J "second part" --ntasks-per-node=2   # of the same work
                #SBATCH --gpus-per-node=1 -t 5
                echo "$1 with $SLURM_NTASKS tasks in $SLURM_JOB_NAME"
                """);
        List<String> lines =
                run(
                        0,
                        """
                        name: first
                        launcher: batch
                        run: |
                          # The other node may not have told of its start yet.
                          while squeue -h -j $SLURM_JOB_ID -o %T | grep -q CONFIGURING; do sleep 0.1; done
                          squeue -h -j $SLURM_JOB_ID -o "%j %T %D"
                          scontrol -o show job $SLURM_JOB_ID | grep -o "JobState=[A-Z]*"
                          next=$(sbatch --parsable -d afterok:$SLURM_JOB_ID next.sh "it's on")
                          squeue -h -j $next -o "%j %t %r %l"
                          echo "next $next"
                          sbatch --cluster-constraint=a next.sh || true
                        """);

        assertThat(lines)
                .contains(
                        "[0] first RUNNING 2",
                        "[0] JobState=RUNNING",
                        "[0] second part PD Dependency 5:00")
                .anyMatch(line ->
                        line.startsWith("[0] sbatch: error: command line: --cluster-constraint"));
        String next =
                lines.stream().filter(line -> line.startsWith("[0] next")).findFirst().orElse("");
        assertThat(shell().run("logs", next.substring(9), "-f").out())
                .isEqualTo("it's on with 2 tasks in second part\n");
    }

    @Test
    void theExampleForSlurmRuns() {
        String script = Path.of("../examples/for-slurm.sh").toAbsolutePath().toString();

        Shell.Ran ran = shell().run("submit", script, "--follow", "--", "my data");

        assertThat(ran.code()).as(ran.err()).isZero();
        assertThat(ran.out()).contains("script my data on 2 nodes", "task 0 of 2", "task 1 of 2");
    }

    @Test
    void srunNamesAKillForMemoryOnAnotherNode() throws Exception {
        Files.writeString(
                folder.resolve("greedy.sh"),
                """
                #!/bin/bash
                #SBATCH --nodes=2 --gpus-per-node=2 --mem=64M --output=%s/greedy.out
                srun -N1 -n1 -r1 sh -c 'ulimit -v 500000; tail /dev/zero'
                srun -N1 -n1 -r1 false
                true
                """
                        .formatted(folder));

        shell().run("submit", "greedy.sh", "--wait");

        String output = Files.readString(folder.resolve("greedy.out"));
        assumeFalse(output.contains("memory exhausted"), "this machine limits no memory");
        assertThat(output).containsOnlyOnce("Out Of Memory").contains("during step 0");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "| cat"})
    void tasksOnAllNodesMayOpenTheirOutputAgain(String reader) throws Exception {
        Files.writeString(
                folder.resolve("again.sh"),
                """
                #!/bin/bash
                #SBATCH --nodes=2 --gpus-per-node=2
                srun sh -c 'n=$SLURM_PROCID; echo a$n; echo b$n >&2; echo c$n >/dev/stdout; echo d$n >/dev/stderr' %s
                """
                        .formatted(reader));

        Shell.Ran ran = shell().run("submit", "again.sh", "--follow");

        assertThat(ran.out().lines().map(line -> line.replaceFirst("^\\[\\d] ", "")))
                .as(ran.err())
                .contains("a0", "b0", "c0", "d0", "a1", "b1", "c1", "d1");
        // Without a reader, each worker's log keeps its own tasks.
        assertThat(ran.out()).contains(reader.isEmpty() ? "[1] a1" : "[0] a1");
    }

    @Test
    void stepsThatNameANodeUseEachOfItsWorkers() throws Exception {
        Files.writeString(
                folder.resolve("shared.sh"),
                """
                #!/bin/bash
                #SBATCH --nodes=2 --gpus-per-node=1 --nodelist=n1
                on() { srun -N1 -n1 --gpus=1 --immediate=1 -w "$STOKER_NODE" "$@"; }
                for step in first second; do
                  on sh -c "echo GPU \\$CUDA_VISIBLE_DEVICES >$step; sleep 600" &
                  until [ -s $step ]; do kill -0 $! || exit; sleep 0.05; done
                done
                cat first second
                on true || echo "no room for a third"
                """);

        Shell.Ran ran = shell().run("submit", "shared.sh", "--follow");

        assertThat(ran.out()).as(ran.err()).contains("GPU 0", "GPU 1", "no room for a third");
    }
}
