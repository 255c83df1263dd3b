package io.stoker.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ManagedChannel;
import io.stoker.agent.os.Signals;
import io.stoker.model.Cause;
import io.stoker.model.JobSpec;
import io.stoker.protocol.net.FreePorts;
import io.stoker.protocol.proto.GangWord;
import io.stoker.protocol.proto.StepSignal;
import io.stoker.protocol.proto.ToAgent;
import io.stoker.spec.jobfile.JobFile;
import io.stoker.spec.sbatch.SlurmScript;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Scripts for `sbatch`, from their text to real processes on a node with two GPUs.
class SlurmBehaviourIT {

    /// A script and a task that note each USR1, until the file `end` exists.
    private static final String LISTENERS =
            """
            trap 'echo script >> heard' USR1
            srun bash -c 'trap "echo task >> heard" USR1; touch ready; until [ -e end ]; do sleep 0.05; done' &
            step=$!
            until [ -e ready ]; do sleep 0.05; done
            echo $step > command; echo listening
            while kill -0 $step 2>/dev/null; do wait $step; done
            """;

    @TempDir Path directory;
    @TempDir Path work;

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

    private void start(String options, String body) {
        var submission =
                new SlurmScript.Submission(
                        "#!/bin/bash\n#SBATCH --gres=gpu:2 " + options + "\n" + body,
                        "a.sh",
                        List.of(),
                        List.of(),
                        "",
                        Map.of("dir", "d", "log", "l"),
                        work.toString(),
                        0,
                        () -> ZoneOffset.UTC,
                        false);
        var script = (SlurmScript.Job) SlurmScript.read(submission);
        var defaults = new JobFile.Defaults(0, "ana");
        JobSpec spec = ((JobFile.Accepted) JobFile.parse(script.file(), defaults)).spec();
        controller.start(
                FakeController.order(1, 1, 0, spec, List.of("localhost"), 0b11, FreePorts.next())
                        .build());
    }

    private List<String> run(String options, String body) {
        start(options, body);
        controller.awaitExited(1, 1, 0);
        return controller.log(1, 1, 0).lines().toList();
    }

    private void listen(String options) {
        start(options, LISTENERS);
        controller.awaitRunning(1, "listening");
    }

    private void send(GangWord.Builder word) {
        controller.send(ToAgent.newBuilder().setGangWord(word.setJobId(1).setEpoch(1)).build());
    }

    private List<String> heard(int atLeast) throws IOException {
        Path heard = work.resolve("heard");
        TestWaits.await().until(heard.toFile()::length, length -> length >= atLeast);
        Files.createFile(work.resolve("end"));
        controller.awaitExited(1, 1, 0);
        return Files.readAllLines(heard);
    }

    @Test
    void tasksReadTheInputOfSrun() {
        List<String> lines =
                run(
                        "",
                        """
                        echo one | srun cat
                        srun cat < /dev/null
                        srun -n2 cat <<< both
                        echo second | srun -n2 --input=1 sh -c 'sed "s/^/$SLURM_PROCID /"'
                        echo lost | srun --input=none cat
                        echo file > 'in 0'; srun -i 'in %t' cat
                        yes | srun head -n 1
                        head -c 3000000 /dev/zero | srun -n2 wc -c | sort | xargs
                        """);

        assertThat(lines)
                .containsExactly("one", "both", "both", "1 second", "file", "y", "3000000 3000000");
    }

    @Test
    void everythingThatIsExportedReachesTheTasks() {
        List<String> lines =
                run(
                        "",
                        """
                        export name=n output=o count=c i=i STOKER_MINE=m TMPDIR=$PWD/tmp
                        f() { echo "$dir $log $name $output $count $i $STOKER_MINE ${TMPDIR##*/}"; }; export -f f
                        srun bash -c f
                        srun --export=none,A=1 sh -c 'echo "[$dir] $A"'
                        unset log; srun --export=all sh -c 'echo "$dir [$log]"'
                        """);

        assertThat(lines).containsExactly("d l n o c i m tmp", "[] 1", "d []");
    }

    @ParameterizedTest
    @CsvSource({"-N1, - - - -", "-n2, 2 - - -", "--ntasks-per-node=2 -c1, 2 2 1 -"})
    void variablesOfOptionsAreSetOnlyWhenTheyWereGiven(String options, String values) {
        assertThat(
                        run(
                                options,
                                "echo ${SLURM_NTASKS--} ${SLURM_NTASKS_PER_NODE--} ${SLURM_CPUS_PER_TASK--} ${SLURM_RESTART_COUNT--}"))
                .containsExactly(values);
    }

    @Test
    void tasksHaveTheirOwnGpusAndFilesOfAnyName() {
        List<String> lines =
                run(
                        "-n2 --gpus-per-task=1 -J 'a/b c'",
                        """
                        echo old > 'a_b c.00'
                        srun --open-mode=truncate -o %x.%2t sh -c 'echo $CUDA_VISIBLE_DEVICES'
                        cat 'a_b c.00' 'a_b c.01'
                        """);

        assertThat(lines).containsExactly("0", "1");
    }

    @ParameterizedTest
    @CsvSource({
        "-o out -e %j.err, a 0:c, b 0:d",
        "-o out -e 1.err --open-mode=append, old a 0:c, old b 0:d",
        "-o out -e ./out, a b 0:c 0:d, old",
        "-o out -e /dev/null, a 0:c, old",
        "-o /dev/null -e 1.err, old, b 0:d"
    })
    void errorsHaveTheirOwnFileAndTheLogHasAll(String options, String output, String errors)
            throws IOException {
        Path out = Files.writeString(work.resolve("out"), "old\n");
        Path err = Files.writeString(work.resolve("1.err"), "old\n");

        assertThat(run(options, "echo a; echo b > /dev/stderr; srun -l sh -c 'echo c; echo d >&2'"))
                .containsExactlyInAnyOrder("a", "b", "0: c", "0: d");
        assertThat(Files.readString(out).replace(" ", "").lines())
                .containsExactlyInAnyOrder(output.split(" "));
        assertThat(Files.readString(err).replace(" ", "").lines())
                .containsExactly(errors.split(" "));
    }

    @Test
    void aStepEndsAtItsOwnTimeLimit() {
        assertThat(run("", "srun -t 0:01 sleep 1000 2>/dev/null; echo $?")).containsExactly("143");
    }

    @ParameterizedTest
    @CsvSource({"B:USR1, script", "USR1, task"})
    void theWarningGoesToTheScriptOrToTheTasks(String signal, String who) throws IOException {
        listen("--signal=" + signal);
        controller.stop(1, 1, 0, Cause.PREEMPTED, 600_000);

        assertThat(heard(1)).containsExactly(who);
    }

    @ParameterizedTest
    @CsvSource({"BATCH, script", "ALL_STEPS, task", "STEP, task", "FULL, script task"})
    void scancelSignalsWhomItNames(StepSignal.Target target, String who) throws IOException {
        listen("");
        send(
                GangWord.newBuilder()
                        .setSignal(StepSignal.newBuilder().setNumber(10).setTarget(target)));

        assertThat(heard(who.length())).containsExactlyInAnyOrder(who.split(" "));
    }

    @Test
    void srunPassesASignalOnToItsTasks() throws IOException {
        listen("");
        new Signals()
                .toProcess(Long.parseLong(Files.readString(work.resolve("command")).strip()), 10);

        assertThat(heard(1)).containsExactly("task");
    }

    @Test
    void aRequeueByScontrolSendsTermAndNoWarning() {
        listen("--signal=USR1");
        send(GangWord.newBuilder().setRequeues(true));
        controller.stop(1, 1, 0, Cause.REQUEUED, 600_000);
        controller.awaitExited(1, 1, 0);

        assertThat(work.resolve("heard")).doesNotExist();
        assertThat(controller.log(1, 1, 0)).contains("exit code 143");
    }

    @Test
    void aScriptWithATrapGetsTermBesideItsSteps() throws IOException {
        start("", "trap 'echo script >> heard' TERM\n" + LISTENERS);
        controller.awaitRunning(1, "listening");
        controller.stop(1, 1, 0, Cause.CANCELLED, 600_000);

        assertThat(heard(1)).containsExactly("script");
    }
}
