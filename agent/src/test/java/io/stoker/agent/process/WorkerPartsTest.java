package io.stoker.agent.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.stoker.agent.cgroup.Cell;
import io.stoker.agent.core.AgentAction;
import io.stoker.agent.os.ProcessStat;
import io.stoker.agent.os.Signals;
import io.stoker.agent.sandbox.Program;
import io.stoker.agent.sandbox.Shim;
import io.stoker.agent.workdir.WorkerDirectory;
import io.stoker.agent.workdir.WorkerDirectory.StopStage;
import io.stoker.model.Cause;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The small parts that processes are made of.
class WorkerPartsTest {
    @TempDir Path directory;

    @Test
    void readsAProcessWhoseNameHasBracketsAndSpaces() {
        ProcessStat stat =
                ProcessStat.parse(
                                "42 (a) b (c)) S 1 40 40 0 -1 4194304 1 0 2 0 0 0 0 0 20 0 1 0 184485 26 365")
                        .orElseThrow();

        assertThat(stat).isEqualTo(new ProcessStat(42, 1, 'S', 40, 184_485));
        assertThat(ProcessStat.parse("abandoned\n")).isEmpty();
    }

    @Test
    void knowsItsOwnProcessFromAnotherWithTheSameNumber() {
        ProcessStat me = ProcessStat.of(ProcessHandle.current().pid()).orElseThrow();

        assertThat(me.alive()).isTrue();
        assertThat(
                        new ProcessStat(me.pid(), me.parent(), 'S', me.group(), me.startTicks() - 1)
                                .alive())
                .isFalse();
    }

    @Test
    void neverSignalsEverybody() {
        Signals signals = new Signals();

        assertThatThrownBy(() -> signals.toGroup(1, Signals.TERM)).hasMessageContaining("above 1");
        assertThatThrownBy(() -> signals.toGroup(0, Signals.TERM)).hasMessageContaining("above 1");
        assertThatThrownBy(() -> signals.toProcess(-1, Signals.TERM))
                .hasMessageContaining("above 1");
    }

    @Test
    void aShimThatStartsAfterItsDeadlineRunsNoProgram() throws Exception {
        var worker = new WorkerDirectory(directory);
        Path ran = directory.resolve("ran");
        List<String> command =
                Shim.command(directory, 0, 0, List.of(), List.of("touch", ran.toString()));

        new ProcessBuilder(Shim.startingBy(1_000, command)).start().waitFor();

        assertThat(worker.exitCode()).hasValue(126);
        assertThat(ran).doesNotExist();
    }

    @Test
    void givesAWorkerToOnlyOneOfAgentAndShim() throws Exception {
        WorkerDirectory worker = new WorkerDirectory(directory.resolve("1.1.0"));
        worker.create(new WorkerDirectory.Spec("boot", 5, "USR1", "", 0, 0, "", 0, "", ""));
        boolean first = worker.claim();
        Process shim =
                new ProcessBuilder(
                                Shim.command(worker.path(), 0, 0, List.of(), List.of("/bin/true")))
                        .start();

        assertThat(first).isTrue();
        assertThat(shim.waitFor()).isEqualTo(125);
        assertThat(worker.exitCode()).isEmpty();
        assertThat(worker.claim()).isFalse();
    }

    @Test
    void takesAnExitCodeOnlyWhenAllOfItIsWritten() throws Exception {
        WorkerDirectory worker = new WorkerDirectory(directory.resolve("1.1.0"));
        worker.create(new WorkerDirectory.Spec("boot", 5, "", "", 0, 0, "", 0, "", ""));
        Files.writeString(worker.path().resolve("exit"), "1");
        boolean half = worker.exitCode().isPresent();
        Files.writeString(worker.path().resolve("exit"), "13\n");
        worker.stopped(Cause.PREEMPTED);

        assertThat(half).isFalse();
        assertThat(worker.exitCode()).contains(13);
        assertThat(worker.stopped()).contains(Cause.PREEMPTED);
        assertThat(worker.spec())
                .contains(new WorkerDirectory.Spec("boot", 5, "", "", 0, 0, "", 0, "", ""));
    }

    @Test
    void exitCodeZeroAfterAnEarlierAgentsStopIsNoSuccess() throws Exception {
        var worker = new WorkerDirectory(directory.resolve("1.1.0"));
        var spec = new WorkerDirectory.Spec("boot", 5, "", "", 0, 0, "", 0, "", "");
        worker.create(spec);
        worker.stopped(Cause.NODE);
        worker.stopStage(new StopStage(AgentAction.Stage.TERM, 1));
        Files.writeString(worker.path().resolve("exit"), "0\n");

        assertThat(Ends.of(worker, spec, Cell.NONE, Optional.empty(), _ -> {}).cause())
                .isEqualTo(Cause.NODE);
    }

    @Test
    void saysWhatIsWrongWithAProgram() throws Exception {
        Path plain = Files.writeString(directory.resolve("plain"), "text");

        assertThatThrownBy(() -> Program.resolve(List.of(plain.toString()), directory, ""))
                .hasMessageContaining("not an executable file")
                .hasMessageContaining("chmod +x");
        assertThatThrownBy(() -> Program.resolve(List.of("./absent"), directory, ""))
                .hasMessageContaining("no file './absent'");
        assertThat(Program.resolve(List.of("sh", "-c", "x"), directory, "/nowhere:/bin"))
                .containsExactly("/bin/sh", "-c", "x");
    }

    @Test
    void explainsEnds() {
        assertThat(Ends.explain(0, true, 5).cause()).isEqualTo(Cause.SUCCESS);
        assertThat(Ends.explain(137, true, 5).cause()).isEqualTo(Cause.OUT_OF_MEMORY);
        assertThat(Ends.explain(137, false, 5).message())
                .isEqualTo("ended by signal KILL (exit code 137)");
        assertThat(MemoryWords.in("Traceback:\n  x = [0]\nMemoryError\n")).contains("MemoryError");
        assertThat(MemoryWords.in("[rank3]: torch.OutOfMemoryError: CUDA out of memory.\nbye"))
                .contains("torch.OutOfMemoryError");
        assertThat(MemoryWords.in("except MemoryError: pass\nValueError: x\n")).isEmpty();
        assertThat(MemoryWords.in("MemoryError\nhalving the batch\nKeyError: 'lr'\n")).isEmpty();
        assertThat(
                        MemoryWords.in(
                                "MemoryError\nDuring handling of the above exception\nTypeError: x"))
                .isPresent();
        assertThat(Ends.explain(127, false, 5).message()).contains("not found");
        assertThat(Ends.explain(255, false, 0).message()).isEqualTo("exit code 255");
    }

    @Test
    void findsAProcessWhoseNameIsCutInsideACharacter() throws Exception {
        Process shell =
                new ProcessBuilder(
                                "sh",
                                "-c",
                                "trap : TERM; printf 'a\\303' >/proc/$$/comm; echo; read x")
                        .start();
        try {
            assertThat(shell.inputReader().readLine()).isEmpty();

            assertThat(ProcessStat.of(shell.pid())).isPresent();
            assertThat(ProcessStat.catches(shell.pid(), Signals.TERM)).isTrue();
        } finally {
            shell.destroyForcibly();
        }
    }
}
