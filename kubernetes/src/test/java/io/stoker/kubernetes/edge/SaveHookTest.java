package io.stoker.kubernetes.edge;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.stoker.model.StopRules;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The hook runs against real processes, and sees only those of the test.
@Timeout(30)
class SaveHookTest {
    private static final String IDLE = "while :; do sleep 0.1; done";

    private final List<ProcessHandle> started = new ArrayList<>();

    @TempDir Path folder;

    @AfterEach
    void end() {
        started.forEach(ProcessHandle::destroyForcibly);
    }

    /// {@return the names of the scripts that got the signal}
    private List<String> stop(long graceMillis, String main) throws Exception {
        Path got = Files.createFile(folder.resolve("got"));
        Process job = new ProcessBuilder("/bin/sh", "-c", main).directory(folder.toFile()).start();
        started.add(job.toHandle());
        BufferedReader out = job.inputReader();
        assertThat(out.readLine()).isEqualTo("ready");
        job.descendants().forEach(started::add);
        Path processes = Files.createDirectory(folder.resolve("proc"));
        for (ProcessHandle one : started) {
            Files.createSymbolicLink(
                    processes.resolve("" + one.pid()), Path.of("/proc/" + one.pid()));
        }
        Process hook =
                new ProcessBuilder(SaveHook.command(graceMillis, processes.toString())).start();
        started.add(hook.toHandle());
        assertThat(hook.waitFor()).isZero();
        return Files.readAllLines(got);
    }

    private void script(String name, String onSignal, String rest) throws IOException {
        Files.writeString(
                folder.resolve(name),
                "trap 'echo %s >> got; %s' USR1; %s\n%s".formatted(name, onSignal, rest, IDLE));
    }

    @Test
    void onlyTheRankGetsTheSignalAndTheHookWaitsForItsSave() throws Exception {
        script("launcher", ":", "LOCAL_RANK=7 sh rank &");
        script("rank", "sleep 1; echo saved >> got; exit", "sh loader &");
        script("loader", ":", "echo ready");

        assertThat(stop(600_000, "exec sh launcher")).containsExactly("rank", "saved");
    }

    @Test
    void aProgramThatGoesOnIsLeftToTerm() throws Exception {
        script("rank", ":", "echo ready");

        assertThat(stop(4_000, "sh rank; true")).containsExactly("rank");
    }

    @Test
    void aProgramWithoutAHandlerGetsNoSignalAndNoWait() throws Exception {
        assertThat(stop(600_000, "echo ready; " + IDLE)).isEmpty();
        assertThat(started.getFirst().isAlive()).isTrue();
    }

    @Test
    void onlyAJobWithThatSignalGetsTheHook() {
        ObjectNode container = ApiServer.JSON.createObjectNode();
        SaveHook.add(container, new StopRules("TERM", 60_000));
        assertThat(container.isEmpty()).isTrue();

        SaveHook.add(container, new StopRules("USR1", 60_000));
        assertThat(container.at("/lifecycle/preStop/exec/command/4").asText()).isEqualTo("55");
    }
}
