package io.stoker.dist.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.stoker.agent.os.Descriptor;
import io.stoker.agent.tunnel.TunnelDesk;
import io.stoker.dist.Shell;
import io.stoker.dist.TestWaits;
import io.stoker.model.edge.Frames;
import io.stoker.protocol.proto.ResultFolder;
import io.stoker.protocol.proto.ResultPlan;
import io.stoker.protocol.proto.ResultRequest;
import io.stoker.protocol.result.Exchange;
import io.stoker.protocol.result.Manifests;
import io.stoker.spec.json.JsonReader;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Jobs on `n2` whose input is on `n1`, which sends nothing for a while.
@Timeout(value = 240, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("system")
class StalledInputsIT {
    /// Those of a leader with the 512 MiB of a [LiveProcess].
    private static final int TURNS = 5;

    private static final Duration GIVE_UP_TIME = Duration.ofSeconds(40);

    @TempDir private Path folder;
    private final List<Process> agents = new ArrayList<>();
    private LiveProcess controller;

    @BeforeEach
    void start() throws Exception {

        controller =
                LiveProcess.start(
                        "controller",
                        folder,
                        "--data-dir",
                        folder + "/c",
                        "--insecure-loopback",
                        "--result-store",
                        Files.createDirectory(folder.resolve("store")).toString());
        for (String name : List.of("n1", "n2")) {
            agents.add(controller.agent(name, 3));
        }
    }

    @AfterEach
    void stop() {
        agents.forEach(agent -> agent.destroyForcibly().onExit().join());
        controller.close();
    }

    private String stoker(String... words) {
        Shell.Ran ran = controller.shell().run(words);
        assertThat(ran.code()).as(ran.err()).isZero();
        return ran.out().strip();
    }

    private String submit(String keys, String node, String run) throws IOException {
        Files.writeString(
                folder.resolve("job.yaml"),
                "{retries: 0, cpus: 0.1, %s, nodeSelector: {hostname: %s}, run: '%s'}"
                        .formatted(keys, node, run));
        return stoker("submit", "job.yaml", "--parsable");
    }

    private String produce(String run) throws IOException {
        String job = submit("gpus: 0", "n1", "cd $STOKER_OUTPUT_DIR; " + run);
        TestWaits.await().until(() -> stoker("job", job).contains("sealed: 1 file"));
        return job;
    }

    private String consume(String producer) throws IOException {
        return submit(
                "gpus: 1, dependencies: 'afterok:%s'".formatted(producer),
                "n2",
                "grep -q weights $STOKER_INPUT_DIR/model");
    }

    private void awaitGivenUp(List<String> jobs) {
        TestWaits.await()
                .atMost(GIVE_UP_TIME)
                .until(() -> {
                    for (String one : jobs) {
                        if (!stoker("job", one).contains("cannot be read")) {
                            return false;
                        }
                    }
                    return true;
                });
    }

    private void assertCompletes(List<String> jobs) {
        jobs.forEach(one -> stoker("wait", one));
    }

    private void signal(String name) throws Exception {
        new ProcessBuilder("kill", "-" + name, Long.toString(agents.getFirst().pid()))
                .start()
                .waitFor();
    }

    @Test
    void aFrozenNode() throws Exception {
        String producer = produce("echo weights > model");
        signal("STOP");

        List<String> jobs = List.of(consume(producer));

        awaitGivenUp(jobs);
        signal("CONT");
        assertCompletes(jobs);
    }

    /// A pipe in place of the manifest stands for a disk that hangs. The jobs share one copy, so
    /// two of them wait for the first.
    @Test
    void aNodeThatAcceptsAndNeverAnswers() throws Exception {
        String producer = produce("echo weights > model");
        Path manifest;
        try (Stream<Path> notes =
                Files.list(folder.resolve("n1/agent/outputs/%s.meta".formatted(producer)))) {
            manifest =
                    notes.filter(one -> one.toString().endsWith(".manifest"))
                            .findAny()
                            .orElseThrow();
        }
        Path aside = Files.move(manifest, folder.resolve("manifest"));
        Descriptor.createPipe(manifest);

        List<String> jobs = List.of(consume(producer), consume(producer), consume(producer));

        awaitGivenUp(jobs);
        try (var _ = Descriptor.nonBlocking(manifest)) {
            Files.move(aside, manifest, StandardCopyOption.ATOMIC_MOVE);
        }
        assertCompletes(jobs);
    }

    /// What is in the store passes through the leader. The test takes all turns, with slow reads
    /// for a job that runs.
    @Test
    void aLeaderWithoutAFreeTurn() throws Exception {
        String large = produce("head -c 200M /dev/urandom > large");
        String producer = produce("echo weights > model");
        String running =
                submit(
                        "gpus: 0, dependencies: 'afterok:%s'".formatted(large),
                        "n2",
                        "echo started; while [ -e %s/c ]; do sleep 1; done".formatted(folder));
        TestWaits.await()
                .until(() -> controller.shell().run("logs", running).out().contains("started"));
        stoker("decommission", "--no-wait", "n1");
        for (String job : List.of(large, producer)) {
            TestWaits.await().until(() -> stoker("job", job).contains("on resultStore"));
        }
        long epoch =
                JsonReader.read(stoker("job", running, "-o", "json"))
                        .at("status.attempts")
                        .items()
                        .getLast()
                        .at("epoch")
                        .whole();
        var input =
                ResultRequest.Input.newBuilder()
                        .setJobId(Long.parseLong(large))
                        .setWorker(ResultRequest.Worker.newBuilder().setEpoch(epoch));

        List<String> jobs;
        ManagedChannel channel =
                NettyChannelBuilder.forTarget(controller.agentsAddress())
                        .flowControlWindow(1 << 20)
                        .usePlaintext()
                        .build();
        try {
            for (int i = 0; i < TURNS; i++) {
                Frames frames = TunnelDesk.upload(channel);
                frames.write(Frames.Type.START, running, Exchange.KIND);
                InputStream bytes = read(new Exchange(frames), input);
                Thread.startVirtualThread(() -> readSlowly(bytes));
            }

            jobs = List.of(consume(producer));

            awaitGivenUp(jobs);
        } finally {
            channel.shutdownNow();
        }
        assertCompletes(jobs);
        stoker("cancel", running);
    }

    private static InputStream read(Exchange leader, ResultRequest.Input.Builder input)
            throws IOException {
        ResultFolder part =
                leader.ask(ResultRequest.newBuilder().setInput(input), ResultPlan.parser())
                        .getLayers(0)
                        .getFolder();
        InputStream bytes =
                leader.read(part, Manifests.files(leader.list(part, ResultRequest.Listing.SEALED)));
        bytes.skipNBytes(1);
        return bytes;
    }

    /// Ends when the test closes the channel.
    private static void readSlowly(InputStream bytes) {
        TestWaits.await()
                .pollInSameThread()
                .pollInterval(Duration.ofMillis(200))
                .forever()
                .until(() -> {
                    try {
                        bytes.skipNBytes(256 << 10);
                        return false;
                    } catch (IOException closed) {
                        return true;
                    }
                });
    }
}
