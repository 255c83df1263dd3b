package io.stoker.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ManagedChannel;
import io.stoker.model.JobSpec;
import io.stoker.model.LaunchRules;
import io.stoker.model.Workload;
import io.stoker.model.gang.MpiJob;
import io.stoker.protocol.net.FreePorts;
import io.stoker.protocol.proto.FromAgent;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Steps of a batch job on one node, as real processes.
class BatchStepsTest {
    @TempDir Path directory;

    private final FakeController controller = new FakeController(60_000, 100);
    private ManagedChannel channel;
    private Agent agent;

    @BeforeEach
    void startAgent() {
        channel = controller.channel();
        agent = Agent.start(AgentConfig.of("localhost", directory).withVirtualGpus(2), channel);
        controller.awaitRegistration(1);
    }

    @AfterEach
    void stopAgent() {
        agent.closeAndStopWorkers(100);
        channel.shutdownNow();
        controller.close();
    }

    private void start(String script) {
        start(script, 0b11);
    }

    private void start(String script, long gpus) {
        start(1, script, gpus);
    }

    private void start(long job, String script, long gpus) {
        JobSpec spec =
                AgentProcessTest.script("#!/bin/bash\n" + script)
                        .withLaunch(new LaunchRules(LaunchRules.Launcher.BATCH, 1));
        controller.start(
                FakeController.order(job, 1, 0, spec, List.of("localhost"), gpus, FreePorts.next())
                        .build());
    }

    /// Starts two ranks with `launcher: mpi`.
    private void startRanks(String rank) {
        JobSpec spec =
                AgentProcessTest.script("true")
                        .withWorkload(new Workload.Exec(List.of("bash", "-c", rank)))
                        .withLaunch(new LaunchRules(LaunchRules.Launcher.BATCH, 0));
        controller.start(
                FakeController.order(
                                1,
                                1,
                                0,
                                MpiJob.mark(spec),
                                List.of("localhost"),
                                0b11,
                                FreePorts.next())
                        .build());
    }

    private List<String> linesAtItsEnd() {
        controller.awaitExited(1, 1, 0);
        return controller.log(1, 1, 0).lines().toList();
    }

    @Test
    void aStepOutlivesItsAgentAndTheNextOneAnswersTheScript() throws Exception {
        Path go = directory.resolve("go");
        start(
                "srun sh -c 'echo begun; while [ ! -e %s ]; do sleep 0.02; done; exit 4'; echo \"code $?\""
                        .formatted(go));
        TestWaits.await()
                .untilAsserted(() -> assertThat(controller.log(1, 1, 0)).contains("begun"));

        agent.close();
        channel.shutdownNow();
        Files.createFile(go);
        startAgent();

        assertThat(linesAtItsEnd())
                .containsExactly(
                        "begun", "srun: error: localhost: Exited with exit code 4", "code 4");
    }

    @Test
    void stepsSideBySideGetGpusOfTheirOwnAndWaitForThem() {
        start(
                """
                for i in 1 2 3; do
                  srun --gpus=1 sh -c 'echo "on $CUDA_VISIBLE_DEVICES"; mkdir lock$CUDA_VISIBLE_DEVICES || echo shared; until [ -e both ]; do [ -d lock0 ] && [ -d lock1 ] && : > both; sleep 0.02; done; rmdir lock$CUDA_VISIBLE_DEVICES' &
                done
                wait
                srun --gpus=3 true
                """);

        assertThat(linesAtItsEnd())
                .contains("on 0", "on 1")
                .doesNotContain("shared")
                .filteredOn(line -> line.startsWith("on "))
                .hasSize(3);
        assertThat(controller.log(1, 1, 0))
                .contains("the step asks for 3 GPUs on a worker that has 2");
    }

    @Test
    void nodeListsThatAreTooLongForLinuxReachStepsAsFiles() {
        List<String> nodes =
                IntStream.range(0, 2_400)
                        .mapToObj(i -> i == 0 ? "localhost" : "n" + i + "x".repeat(55))
                        .toList();
        String script =
                """
                scontrol show hostnames | wc -l
                scontrol show hostnames "$SLURM_JOB_NODELIST" | head -n 1
                export SLURM_JOB_NODELIST_FILE=/as/on/another/node
                srun -N1 -n1 sh -c 'echo $SLURM_STEP_NODELIST $(tr , " " <$SLURM_JOB_NODELIST_FILE | wc -w)'
                srun -N2399 -n2399 sh -c 'echo $(tr , " " <$SLURM_STEP_NODELIST_FILE | wc -w) in the step'
                """;
        JobSpec spec =
                AgentProcessTest.script(script)
                        .withLaunch(new LaunchRules(LaunchRules.Launcher.BATCH, 1));
        controller.start(FakeController.order(1, 1, 0, spec, nodes, 1, FreePorts.next()).build());

        // The other nodes do not exist, so the last step never ends.
        TestWaits.await()
                .untilAsserted(() -> assertThat(controller.log(1, 1, 0)).contains("in the step"));
        assertThat(controller.log(1, 1, 0).lines())
                .endsWith("2400", "localhost", "localhost 2400", "2399 in the step");
    }

    @Test
    void aJobWithoutGpusStartsStepsToo() {
        start("srun sh -c 'exit 3'; echo \"code $?\"", 0);

        assertThat(linesAtItsEnd()).contains("code 3");
    }

    @Test
    void whoeverEndsTheCommandEndsItsStep() {
        start(
                """
                srun sh -c 'echo $$ > task; exec sleep 1000' & command=$!
                while [ ! -s task ]; do sleep 0.02; done
                kill $command; wait $command; echo "code $?"
                kill -0 $(cat task) 2>/dev/null || echo gone
                """);

        assertThat(linesAtItsEnd()).contains("code 143", "gone");
    }

    @Test
    void writesIntoAFileWhereTheScriptIs() {
        start("{ echo a; srun echo b; echo c; } > file; cat file; srun nothing-like-this");

        assertThat(linesAtItsEnd()).startsWith("a", "b", "c");
        assertThat(controller.awaitExited(1, 1, 0).getCode()).isEqualTo(127);
        assertThat(controller.log(1, 1, 0)).contains("no program 'nothing-like-this'");
    }

    @Test
    void itsMessagesOverwriteNoOtherOutputInTheSameFile() {
        start(
                """
                {
                  { n=0; until [ -e done ]; do echo other; n=$((n + 1)); done; echo $n > count; } &
                  for _ in $(seq 30); do srun false; done
                  : > done; wait
                } > file 2>&1
                echo "messages $(grep -cx 'srun: error: localhost: Exited with exit code 1' file)"
                echo "lost $(($(cat count) - $(grep -cx other file)))"
                """);

        assertThat(linesAtItsEnd()).containsExactly("messages 30", "lost 0");
    }

    @Test
    void launcherMpiStartsARankForEachGpuAndEndsThemWhenOneAborts() {
        String rank =
                """
                ask() { echo "cmd=$*" >&$PMI_FD; read -r answer <&$PMI_FD; }
                ask init pmi_version=1
                ask put key=k$PMI_RANK value=from $PMI_RANK
                ask barrier_in
                ask get key=k$((1 - PMI_RANK))
                echo "$PMI_RANK read ${answer##*=} on $(cat "$STOKER_HOSTFILE")" >&2
                ask barrier_in
                [ $PMI_RANK = 0 ] || ask abort exitcode=7
                sleep 1000
                """;
        startRanks(rank);

        assertThat(linesAtItsEnd())
                .contains(
                        "0 read from 1 on localhost slots=2",
                        "1 read from 0 on localhost slots=2",
                        "srun: error: rank 1 on localhost aborted with code 7");
        assertThat(controller.awaitExited(1, 1, 0).getCode()).isEqualTo(7);
    }

    @Test
    void launcherMpiStartsRanksWhateverItsCommandSays() {
        startRanks("echo no mpirun for rank $PMI_RANK");

        assertThat(linesAtItsEnd())
                .containsExactlyInAnyOrder("no mpirun for rank 0", "no mpirun for rank 1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"mpirun", "mpiexec", "srun", "horovodrun", "deepspeed"})
    void aLauncherFailsInARankOfLauncherMpi(String launcher) {
        startRanks(launcher + " echo started");

        assertThat(linesAtItsEnd())
                .doesNotContain("started")
                .anyMatch(line -> line.matches(".*" + launcher + ": .*set launcher: batch"));
        assertThat(controller.awaitExited(1, 1, 0).getCode()).isNotZero();
    }

    @Test
    void onlySeveralTasksWithoutAnMpiTypeGetVariablesThatStopMpi() {
        start(
                """
                names() { srun "$@" env | grep -o '^PMI[A-Z_]*' | sort -u | xargs echo "$*:"; }
                names -n2; names -n1; names -n2 --mpi=none
                srun -n2 sh -c 'exit 14'
                """);

        assertThat(linesAtItsEnd())
                .containsExactly(
                        "-n2: PMIX_NAMESPACE PMI_PORT",
                        "-n1:",
                        "-n2 --mpi=none:",
                        "srun: error: localhost: Exited with exit code 14; an MPI program needs --mpi=auto");
    }

    @ParameterizedTest
    @CsvSource({
        "-o out, a b c d e, ''",
        "-o out -e out, a b c d e, ''",
        "-o out -e err, a c e, b d",
        "-l -e err, '', b d",
        "-n2 -i none -o out.%t -e err.%t, a c e, b d"
    })
    void aTaskThatOpensItsOutputByNameKeepsItsFile(String options, String out, String err) {
        start(
                """
                mkdir 'a b'; cd 'a b'
                srun -n1 %s sh -c 'echo a; echo b >&2; echo c >/dev/stdout; echo d >/dev/stderr; echo e'
                for name in out err; do echo $name= $(cat $name $name.1 2>/dev/null); done
                """
                        .formatted(options));

        assertThat(linesAtItsEnd()).contains(("out= " + out).strip(), ("err= " + err).strip());
    }

    @Test
    void neitherADaemonOfMpirunNorANestedStepInheritsARank() {
        start(
                """
                SLURM_GPUS_PER_TASK=1 srun $OMPI_MCA_plm_slurm_args sh -c 'echo $RANK$WORLD_SIZE$LOCAL_RANK on $CUDA_VISIBLE_DEVICES'
                srun srun -n2 sh -c 'echo $RANK of $WORLD_SIZE'
                """);

        assertThat(linesAtItsEnd()).containsExactlyInAnyOrder("on 0,1", "0 of 2", "1 of 2");
    }

    @Test
    void runsAScriptAsItsFirstLineSays() {
        start("#!/bin/bash\necho ${BASH_VERSION:+bash} $(basename $0)\n");

        assertThat(linesAtItsEnd()).containsExactly("bash script");
    }

    @Test
    void whatOneJobLeavesAmongItsCommandsHoldsUpNoOther() {
        start(
                2,
                """
                cd "$STOKER_ASKS"
                mkdir x1 99999999999999999999 empty pipe
                for one in empty pipe; do : > $one/environment; pwd > $one/directory; done
                : > empty/words; mv empty 1
                mkfifo pipe/words; mv pipe 2
                echo littered; sleep 1000
                """,
                0);
        TestWaits.await()
                .untilAsserted(() -> assertThat(controller.log(2, 1, 0)).contains("littered"));

        start("srun echo step; squeue");

        controller.await("the question of squeue", FromAgent::hasSlurmAsk);
        assertThat(controller.log(1, 1, 0)).contains("step");
    }
}
