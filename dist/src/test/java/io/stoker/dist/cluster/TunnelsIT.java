package io.stoker.dist.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.stoker.agent.os.ProcessStat;
import io.stoker.api.job.Job;
import io.stoker.cli.verb.JobStates;
import io.stoker.cli.verb.Reconnect;
import io.stoker.cli.verb.attach.JobInput;
import io.stoker.client.Query;
import io.stoker.client.StokerClient;
import io.stoker.client.Submission;
import io.stoker.client.wire.ServerClient;
import io.stoker.dist.TestWaits;
import io.stoker.model.edge.Frames;
import io.stoker.model.edge.Frames.Type;
import io.stoker.model.edge.ResumableStream;
import io.stoker.model.interactive.Interactive;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Commands, input and ports of real workers, through a real controller.
@Timeout(240)
class TunnelsIT {

    @TempDir private static Path folder;
    private static TwoNodes cluster;

    @BeforeAll
    static void start() {
        cluster = TwoNodes.start(folder);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private final StokerClient client =
            new StokerClient(new ServerClient(URI.create(cluster.url()), Optional.empty()));
    private final List<String> jobs = new ArrayList<>();

    @AfterEach
    void cancel() {
        for (String job : jobs) {
            if (!JobStates.ended(client.jobs().get(job).value())) {
                client.jobs().cancel(job, null);
            }
        }
    }

    private String running(String file) {
        String id =
                Long.toString(
                        ((Job)
                                        client.jobs()
                                                .submit(
                                                        new Submission(
                                                                file,
                                                                "ada",
                                                                false,
                                                                ServerClient.newKey()))
                                                .value())
                                .metadata()
                                .id());
        jobs.add(id);
        JobInput.awaitStart(new Reconnect(client, _ -> {}, () -> Duration.ZERO), id, _ -> {});
        return id;
    }

    private Frames exec(String job, String rank, String terminal, String holds, String script)
            throws IOException {
        Frames frames = client.jobs().tunnel(job, "exec", Query.NONE.with("rank", rank));
        frames.write(Type.START, terminal, "33", "99", holds, "sh", "-c", script);
        return frames;
    }

    private static String until(Frames frames, String end) throws IOException {
        StringBuilder all = new StringBuilder();
        while (!all.toString().contains(end)) {
            Frames.Frame frame = frames.read();
            all.append(
                    frame.type() == Type.DATA
                            ? frame.text()
                            : "<" + frame.type() + " " + frame.text() + ">");
        }
        return all.toString();
    }

    private Job ended(String job) throws InterruptedException {
        return client.jobs().monitor(job, _ -> {});
    }

    @Test
    void aCommandHasTheVariablesOfItsRank() throws IOException {
        String job = running("{workers: 2, gpus: 2, env: {OWN: a b}, run: sleep 100}");
        try (Frames frames = exec(job, "1", "", "", "read line; echo $line $RANK $OWN; exit 3")) {
            frames.write(Type.DATA, "got\n");
            assertThat(until(frames, "<EXIT")).isEqualTo("got 1 a b\n<EXIT 3>");
        }
        assertThatThrownBy(() -> exec(job, "2", "", "", "true"))
                .hasMessageContaining("expected 0 to 1, found 2");
    }

    @Test
    void aCommandHasTheVariablesThatASpareGotAtItsTakeover() throws IOException {
        String job = running("{env: {OWN: kept}, run: sleep 100}");
        try (Frames frames = exec(job, "0", "", "", "echo $STOKER_NOTIFY")) {
            Path file = Path.of(until(frames, "\n").strip()).resolveSibling("promoted");
            Files.writeString(file, String.join("\0", ":STOKER_RANK=3", "1:STOKER_RANK=4", ""));
        }
        try (Frames frames = exec(job, "0", "", "", "echo $STOKER_RANK $OWN")) {
            assertThat(until(frames, "\n")).isEqualTo("3 kept\n");
        }
    }

    @Test
    void aTerminalHasItsSizeAndPassesCtrlCAndTheExitCodeToTheJob()
            throws IOException, InterruptedException {
        String job =
                running(
                        "{retries: 0, labels: {stoker/stdin: client}, run: '"
                                + Interactive.HOLD
                                + "'}");
        try (Frames frames =
                exec(
                        job,
                        "0",
                        "vt100",
                        "holds",
                        "trap 'stty size; exit 9' INT; echo $TERM $(stty size); while :; do sleep 0.1; done")) {
            assertThat(until(frames, "\n")).isEqualTo("vt100 33 99\r\n");
            frames.write(Type.RESIZE, "40", "120");
            frames.write(Type.DATA, "\3");
            assertThat(until(frames, "<EXIT")).endsWith("40 120\r\n<EXIT 9>");
        }
        assertThat(ended(job).status().exitCode()).isEqualTo(9);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "xterm"})
    void aLostConnectionLeavesNoProcess(String terminal) throws IOException {
        String job = running("{run: sleep 100}");
        List<String> pids;
        try (Frames frames =
                exec(
                        job,
                        "0",
                        terminal,
                        "",
                        "trap '' HUP TERM; setsid sleep 999 & echo $$ $!; wait")) {
            pids = List.of(until(frames, "\n").strip().split(" "));
        }
        // The end of the job would end them too.
        TestWaits.await()
                .atMost(Duration.ofMinutes(2))
                .until(
                        () -> {
                            List<String> alive =
                                    pids.stream()
                                            .filter(pid ->
                                                    ProcessStat.of(Long.parseLong(pid))
                                                            .filter(ProcessStat::alive)
                                                            .isPresent())
                                            .toList();
                            assertThat(client.jobs().get(job).value().status().state())
                                    .isEqualTo("RUNNING");
                            return alive;
                        },
                        List::isEmpty);
    }

    @Test
    void aCommandOutlivesItsTunnelOnlyUntilItsClientClosesTheStream() throws IOException {
        String job = running("{run: sleep 100}");
        var stream = new ResumableStream();
        Frames command = stream.frames();
        String id = connect(job, "", stream).words().getFirst();
        command.write(Type.START, "", "24", "80", "", "sh", "-c", "echo $$; cat; sleep 100");
        long pid = Long.parseLong(until(command, "\n").strip());

        assertThat(connect(job, id, stream).type()).isEqualTo(Type.READY);
        command.write(Type.DATA, "again\n");
        assertThat(until(command, "\n")).isEqualTo("again\n");
        String other = running("{run: sleep 100}");
        assertThat(connect(other, id, new ResumableStream()).type()).isEqualTo(Type.FAILED);

        command.close();
        TestWaits.await().until(() -> ProcessStat.of(pid).filter(ProcessStat::alive).isEmpty());
        assertThat(connect(job, id, new ResumableStream()).text()).contains("no longer has");
    }

    /// {@return the node's answer to the greeting}
    private Frames.Frame connect(String job, String id, ResumableStream stream) throws IOException {
        Frames tunnel = client.jobs().tunnel(job, "exec", Query.NONE);
        tunnel.write(Type.READY, id, Long.toString(stream.replaceTunnel(tunnel)));
        Frames.Frame answer = tunnel.read();
        if (answer.type() == Type.READY) {
            Thread.startVirtualThread(
                    () -> stream.carry(tunnel, Long.parseLong(answer.words().get(1))));
        } else {
            tunnel.close();
        }
        return answer;
    }

    @Test
    void inputReachesTheProgramWithItsEnd() throws IOException, InterruptedException {
        String job =
                running(
                        "{retries: 0, labels: {stoker/stdin: client}, run: 'exit $(( $(wc -c) / 100000 ))'}");
        try (Frames frames = client.jobs().tunnel(job, "stdin", Query.NONE)) {
            frames.copy(new java.io.ByteArrayInputStream(new byte[4_200_000]), Type.DATA, () -> {});
            frames.write(Type.END);
            assertThat(frames.read().type()).isEqualTo(Type.EXIT);
        }
        assertThat(ended(job).status().exitCode()).isEqualTo(42);
    }

    @Test
    void aProgramNeverSeesTheEndOfPartialInput() throws IOException, InterruptedException {
        Path copy = folder.resolve("partial");
        String job =
                running("{retries: 0, labels: {stoker/stdin: client}, run: 'cat > " + copy + "'}");
        try (Frames frames = client.jobs().tunnel(job, "stdin", Query.NONE)) {
            frames.write(Type.DATA, "half");
            TestWaits.await().untilAsserted(() -> assertThat(copy).hasContent("half"));
        }
        assertThat(ended(job).status().exitCode()).isEqualTo(137);
    }

    @Test
    void aPortOfAnotherProcessIsNotForwarded() throws IOException {
        String job = running("{ports: [web], run: sleep 100}");
        try (Frames frames =
                client.jobs()
                        .tunnel(
                                job,
                                "port",
                                Query.NONE.with(
                                        "port",
                                        Integer.toString(URI.create(cluster.url()).getPort())))) {
            assertThat(frames.read().text()).startsWith("no process of this worker listens");
        }
        try (Frames frames = client.jobs().tunnel(job, "port", Query.NONE.with("port", "debug"))) {
            assertThat(frames.read().text())
                    .isEqualTo("port: expected a number or one of web, found debug");
        }
        assertThatThrownBy(() -> running("{ports: [8888], run: 'true'}"))
                .hasMessageContaining("the node chooses the numbers");
    }

    @Test
    void anIdleJobEndsAndABusyOneDoesNot() throws InterruptedException {
        String busy = running("{idleTimeout: 2s, run: 'while :; do :; done'}");
        Job idle = ended(running("{idleTimeout: 3s, run: sleep 100}"));
        assertThat(idle.status().state()).isEqualTo("TIMED_OUT");
        assertThat(idle.status().message()).isEqualTo("was idle for its idleTimeout of 3 s");
        assertThat(client.jobs().get(busy).value().status().state()).isEqualTo("RUNNING");
    }
}
