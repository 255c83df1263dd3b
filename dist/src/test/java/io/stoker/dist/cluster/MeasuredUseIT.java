package io.stoker.dist.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import io.stoker.dist.Shell;
import io.stoker.dist.TestWaits;
import io.stoker.spec.json.Json;
import io.stoker.spec.json.JsonReader;
import io.stoker.testing.machine.TestMachine;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// What an agent measures on the stand-in driver, while a controller or the agent itself fails.
@Timeout(480)
@Tag("system")
class MeasuredUseIT {
    private static final int GPUS = 8;
    private static final int COUNTER_WATTS = 200;

    @TempDir private Path folder;
    private final List<LiveProcess> controllers = new ArrayList<>();
    private final List<Process> agents = new ArrayList<>();
    private TestMachine machine;
    private Shell shell;

    @BeforeEach
    void makeMachine() throws Exception {
        machine = TestMachine.hgxH100(folder.resolve("machine"));
        machine.driver().say("used -1 0 0", "power -1 0 0", "energy -1 0 1");
    }

    @AfterEach
    void stop() throws Exception {
        Files.deleteIfExists(folder.resolve("runs"));
        for (Process agent : agents) {
            agent.destroyForcibly().waitFor();
        }
        controllers.forEach(LiveProcess::close);
    }

    private void startControllers(int count) throws Exception {
        for (int i = 0; i < count; i++) {
            List<String> words =
                    new ArrayList<>(
                            List.of(
                                    "--name=c" + i,
                                    "--data-dir=" + folder + "/c" + i,
                                    "--lease=10m",
                                    "--suspect=5m"));
            words.addAll(i == 0 ? List.of() : List.of("--join", controllers.getFirst().url()));
            controllers.add(LiveProcess.start("controller", folder, words.toArray(String[]::new)));
        }
        ask(controllers.getFirst());
    }

    private void ask(LiveProcess controller) throws Exception {
        shell =
                controller
                        .shell()
                        .set("STOKER_TOKEN", Files.readString(folder.resolve("c0/token")).strip());
    }

    private Process startAgent() throws Exception {
        List<String> words =
                List.of(
                        "agent",
                        "--agents="
                                + json("controllers")
                                        .at("items")
                                        .items()
                                        .getFirst()
                                        .at("spec.agents")
                                        .text(),
                        "--server=" + controllers.getFirst().url(),
                        "--node-name=n1",
                        "--data-dir=" + folder.resolve("n1"),
                        "--host-root=" + machine.root(),
                        "--heartbeat=200ms",
                        "--lease=10m",
                        "--power-caps=true",
                        "--kernel-log=off",
                        "--pin-cores=false");
        var builder =
                new ProcessBuilder(LiveProcess.java(words)).directory(folder.toFile()).inheritIO();
        builder.environment().put("HOME", folder.toString());
        builder.environment().remove("XDG_STATE_HOME");
        builder.environment().put("LD_LIBRARY_PATH", machine.libraries().toString());
        agents.add(builder.start());
        shows("nodes", "n1 +up +8 ");
        return agents.getLast();
    }

    /// The job runs while the file `runs` exists.
    private void startJob() throws Exception {
        Files.writeString(
                folder.resolve("job.yaml"),
                "{gpus: %d, power: 250, run: 'echo began; while test -e %s; do sleep 0.2; done'}"
                        .formatted(GPUS, Files.createFile(folder.resolve("runs"))));
        assertThat(shell.run("submit", "job.yaml").code()).isZero();
        shows("logs 1", "began");
    }

    private Json json(String command) {
        return JsonReader.read(shell.run((command + " -o json").split(" ")).out());
    }

    private void shows(String command, String pattern) {
        TestWaits.await()
                .atMost(Duration.ofMinutes(2))
                .untilAsserted(() ->
                        assertThat(shell.run(command.split(" ")).out()).containsPattern(pattern));
    }

    /// {@return the seconds for which two GPUs were idle and all drew power} The first leader dies
    /// meanwhile, and the counters are reset. The power alone would give a quarter less.
    private double idleThroughAFailover() throws Exception {
        long began = System.nanoTime();
        machine.driver().say("busy 0 0 0", "busy 1 0 0", "power -1 0 150000");
        long millis = 0;
        long resetMillis = 0;
        for (int tick = 1; tick <= 60; tick++) {
            TestWaits.pause(Duration.ofMillis(500));
            resetMillis = tick == 40 ? millis : resetMillis;
            millis = (System.nanoTime() - began) / 1_000_000;
            machine.driver().say("energy -1 0 " + COUNTER_WATTS * (millis - resetMillis));
            if (tick == 25) {
                controllers.getFirst().kill();
            }
        }
        machine.driver().say("busy -1 0 75", "power -1 0 0");
        return millis / 1e3;
    }

    @Test
    void energyAndIdleTimeAreWithinFivePercentThroughAFailover() throws Exception {
        startControllers(3);
        startAgent();
        startJob();
        double seconds = idleThroughAFailover();
        ask(controllers.getLast());
        shows("job 1", "(?s)RUNNING.*GPU-hours idle");
        Files.delete(folder.resolve("runs"));
        shows("job 1", "COMPLETED");

        for (Json use :
                List.of(
                        json("job 1").at("status.gpuUse"),
                        json("usage --by user").at("items").items().getFirst(),
                        json("usage --by queue").at("items").items().getFirst())) {
            double idleSeconds = 3_600 * use.at("idleGpuHours").number() / 2;
            double watts = 3.6e6 * use.at("measuredEnergyKwh").number() / GPUS / seconds;
            System.out.printf(
                    "idle %.2f of %.2f s, %.1f of %d W%n",
                    idleSeconds, seconds, watts, COUNTER_WATTS);
            assertThat(idleSeconds).isCloseTo(seconds, withinPercentage(5));
            assertThat(watts).isCloseTo(COUNTER_WATTS, withinPercentage(5));
        }
    }

    @Test
    void aFrozenAgentsJobIsNotIdleAndItsSuccessorKeepsTheTotals() throws Exception {
        startControllers(1);
        Process agent = startAgent();
        shell.run("queue", "set", "default", "--idle-gpus", "10s");
        startJob();
        machine.driver().say("busy -1 0 0");
        shows("logs 1", "use them, or end the job");
        shell.run("queue", "set", "default", "--idle-action", "cancel");
        shows("logs 1", "will cancel it");

        new ProcessBuilder("kill", "-STOP", Long.toString(agent.pid())).start().waitFor();
        shows("job 1 -o json", "\"idleWarning\": ?null");
        shows("nodes", "n1 +up ");

        agent.destroyForcibly().waitFor();
        Files.delete(folder.resolve("runs"));
        startAgent();
        shows("job 1", "COMPLETED");
        assertThat(3_600 * json("job 1").at("status.gpuUse.idleGpuHours").number() / GPUS)
                .isGreaterThan(9);
    }
}
