package io.stoker.dist.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.cli.core.ExitCode;
import io.stoker.dist.Shell;
import io.stoker.dist.TestWaits;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A piped `stoker run` whose node dies. `STOP` stands for a loss of power, which closes no
/// connection.
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("system")
class LostPipesIT {
    @TempDir private Path folder;
    private final List<Process> agents = new ArrayList<>();
    private LiveProcess controller;

    @BeforeEach
    void start() throws Exception {
        controller = LiveProcess.start("controller", folder, "--data-dir", folder + "/c");
    }

    @AfterEach
    void stop() {
        agents.forEach(agent -> agent.destroyForcibly().onExit().join());
        controller.close();
    }

    private Process agent(String name) throws IOException {
        agents.add(controller.agent(name, 1));
        return agents.getLast();
    }

    /// @param first what the job prints before its node dies
    private Shell.Running run(String first) {
        // The first attempt ends with this test's folder, whatever becomes of its node.
        String script =
                "%s; while [ $STOKER_NODE = n1 ] && [ -e %s/c ]; do sleep 0.2; done; echo end"
                        .formatted(first, folder);
        Shell.Running run =
                controller
                        .shell()
                        .typing("input\n")
                        .start("run", "--cpus", "0.1", "--", "sh", "-c", script);
        TestWaits.await().until(() -> run.out().size() > 0 || run.end().isDone());
        return run;
    }

    @ParameterizedTest
    @ValueSource(strings = {"KILL", "STOP"})
    void theReaderGetsTheBytesOfOneRunOrTheCommandFails(String signal) throws Exception {
        Process dying = agent("n1");
        TestWaits.await().until(() -> controller.shell().run("nodes").out().contains("n1"));
        Shell.Running same = run("cat");
        Shell.Running other = run("echo $STOKER_NODE");
        agent("n2");

        new ProcessBuilder("kill", "-" + signal, Long.toString(dying.pid())).start().waitFor();
        // No witness can confirm the death of a node that was the only one.
        TestWaits.await().until(() -> controller.shell().run("mark-lost", "n1").code() == 0);

        assertThat(same.end().get())
                .as(same.err().toString())
                .returns(0, Shell.Ran::code)
                .returns("input\nend\n", Shell.Ran::out);
        assertThat(other.end().get().code()).isEqualTo(ExitCode.FAILURE);
        assertThat(other.end().get().err()).contains("is not whole: it started again");
    }
}
