package io.stoker.dist.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.cli.core.ExitCode;
import io.stoker.dist.Shell;
import io.stoker.dist.TestWaits;
import io.stoker.testing.Slow;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Commands that wait, while their controller is killed and restarted.
@Timeout(360)
@Slow
class ReconnectIT {
    @TempDir private Path folder;

    @Test
    void commandsContinueAfterARestartUnlessInputWasCutOff() throws Exception {
        // The job also ends when a failed test deletes the folder.
        Path gate = Files.createFile(folder.resolve("gate"));
        String script =
                "echo before; while [ -e '%s' ]; do sleep 0.1; done; echo after; exit 7"
                        .formatted(gate);
        Path lateGate = Files.createFile(folder.resolve("late"));
        String late = script.replace(gate.toString(), lateGate.toString());
        try (LiveProcess up =
                LiveProcess.start("up", folder, "--data-dir", "data", "--gpus", "4")) {
            Shell.Running run = up.shell().start("run", "--cpus", "0.1", "--", "sh", "-c", script);
            await(run, run.out(), "before");
            Shell.Running logs = up.shell().start("logs", "1", "-f");
            await(logs, logs.out(), "before");
            Shell.Running submit = startSubmit(up, script);
            // The job has read nothing yet, so most of this input is still unsent.
            Shell.Running piped =
                    up.shell()
                            .typing("x".repeat(32 << 20))
                            .start(
                                    "run",
                                    "--cpus",
                                    "0.1",
                                    "--",
                                    "sh",
                                    "-c",
                                    late.replace("echo after", "wc -c"));
            await(piped, piped.out(), "before");

            Shell.Running cut =
                    up.shell()
                            .typing("x\n".repeat(16 << 20))
                            .start("run", "--cpus", "0.1", "--", "sh", "-c", "read x; " + late);
            await(cut, cut.out(), "before");
            Shell.Running wait = startWait(up);
            up.kill();
            for (Shell.Running command : List.of(run, logs, submit, wait, piped, cut)) {
                await(command, command.err(), "retrying");
            }
            assertFirstCallsFailAtOnce(up);
            // The first job ends while there is no agent to read its last output.
            Files.delete(gate);
            TestWaits.await()
                    .until(() -> Files.exists(folder.resolve("data/agent/workers/1.1.0/exit")));
            up.restart();
            cut.end().get();
            Files.delete(lateGate);

            assertThat(run.end().get().code()).as(run.end().get().err()).isEqualTo(7);
            assertThat(run.end().get().out()).isEqualTo("before\nafter\n");
            assertThat(run.end().get().err()).containsOnlyOnce("reconnected");
            assertThat(wait.end().get().err()).contains("reconnected", "job 1 ended FAILED");
            assertThat(logs.end().get().code()).isZero();
            assertThat(logs.end().get().out()).isEqualTo("before\nafter\n");
            assertThat(submit.end().get().code()).isEqualTo(7);
            assertThat(piped.end().get().code()).as(piped.end().get().err()).isEqualTo(7);
            assertThat(piped.end().get().out()).isEqualTo("before\n" + (32 << 20) + "\n");
            assertThat(cut.end().get().code()).isNotZero();
            assertThat(cut.end().get().err()).contains("in the middle of its standard input");
        }
    }

    @Test
    void shellsContinueAfterARestartOfTheController() throws Exception {
        Path gate = Files.createFile(folder.resolve("gate"));
        Path printed = folder.resolve("printed");
        String script =
                "echo before; while [ -e '%s' ]; do sleep 0.1; done; seq 1000; echo >>'%s'; exit 7"
                        .formatted(gate, printed);
        try (LiveProcess controller =
                LiveProcess.start("controller", folder, "--data-dir", folder + "/c")) {
            Process agent = controller.agent("n1", 1);
            try {
                Shell.Running shell =
                        controller
                                .shell()
                                .start("run", "--cpus", "0.1", "--pty", "--", "sh", "-c", script);
                await(shell, shell.out(), "before");
                controller.shell().run("submit", "--cpus", "0.1", "--", "sleep", "300");
                TestWaits.await()
                        .until(() -> controller.shell().run("exec", "2", "--", "true").code() == 0);
                // The command has read nothing yet, so most of this input is still unsent.
                Shell.Running piped =
                        controller
                                .shell()
                                .typing("x".repeat(8 << 20))
                                .start(
                                        "exec",
                                        "2",
                                        "--",
                                        "sh",
                                        "-c",
                                        script.replace("exit 7", "wc -c"));
                await(piped, piped.out(), "before");

                controller.kill();
                // The shell prints and ends while nobody can hear it.
                Files.delete(gate);
                TestWaits.await().until(() -> Files.exists(printed) && Files.size(printed) == 2);
                controller.restart();

                String all =
                        IntStream.rangeClosed(1, 1000)
                                .mapToObj(n -> n + "\n")
                                .collect(Collectors.joining("", "before\n", ""));
                assertThat(shell.end().get().err()).contains("reconnected");
                assertThat(shell.end().get())
                        .returns(7, Shell.Ran::code)
                        .returns(all.replace("\n", "\r\n"), Shell.Ran::out);
                assertThat(controller.shell().run("wait", "1").code()).isEqualTo(7);
                assertThat(piped.end().get())
                        .returns(0, Shell.Ran::code)
                        .returns(all + (8 << 20) + "\n", Shell.Ran::out);
                controller.shell().run("cancel", "2");
                controller.shell().run("wait", "2");
            } finally {
                agent.destroyForcibly().onExit().join();
            }
        }
    }

    private static Shell.Running startSubmit(LiveProcess up, String script) {
        Shell.Running submit =
                up.shell()
                        .start(
                                "submit",
                                "--wait",
                                "--retries",
                                "0",
                                "--cpus",
                                "0.1",
                                "--",
                                "sh",
                                "-c",
                                script);
        await(submit, submit.out(), "Submitted");
        return submit;
    }

    private static void assertFirstCallsFailAtOnce(LiveProcess up) {
        for (String[] first : new String[][] {{"logs", "1", "-f"}, {"service", "wait", "web"}}) {
            Shell.Ran ran = up.shell().run(first);
            assertThat(ran.code()).isEqualTo(ExitCode.UNREACHABLE);
            assertThat(ran.err()).doesNotContain("retrying");
        }
    }

    /// The line about the cancelled job shows that the command has connected.
    private static Shell.Running startWait(LiveProcess up) {
        String ended =
                up.shell()
                        .run("submit", "--parsable", "--begin", "+1h", "--", "true")
                        .out()
                        .strip();
        up.shell().run("cancel", ended);
        Shell.Running wait = up.shell().start("wait", ended, "1");
        await(wait, wait.err(), "CANCELLED");
        return wait;
    }

    private static void await(Shell.Running command, ByteArrayOutputStream stream, String text) {
        TestWaits.await()
                .atMost(Duration.ofMinutes(3))
                .until(
                        () -> {
                            // Read first: a command may print the text and end at once.
                            Shell.Ran ended = command.end().getNow(null);
                            String printed = stream.toString(StandardCharsets.UTF_8);
                            if (!printed.contains(text)) {
                                assertThat(ended).as("ended before it printed '%s'", text).isNull();
                            }
                            return printed;
                        },
                        printed -> printed.contains(text));
    }
}
