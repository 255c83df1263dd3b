package io.stoker.agent;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.grpc.ManagedChannel;
import io.stoker.agent.gpu.StandIn;
import io.stoker.agent.health.HealthConfig;
import io.stoker.agent.health.SiteChecks;
import io.stoker.model.Cause;
import io.stoker.model.feature.NodeHardware;
import io.stoker.protocol.WordsCodec;
import io.stoker.protocol.health.TelemetryCodec;
import io.stoker.protocol.proto.FaultSeen;
import io.stoker.protocol.proto.FromAgent;
import io.stoker.protocol.proto.GpuTelemetry;
import io.stoker.protocol.proto.NodeVerdict;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/// A real agent with the site's commands, and with a stand-in for NVML.
class AgentHealthTest {
    @TempDir Path directory;
    private final FakeController controller = new FakeController(60_000, 50);
    private final ManagedChannel channel = controller.channel();
    private Optional<Agent> agent = Optional.empty();

    private AgentConfig config(String check, String prolog, String epilog, long timeoutMillis) {
        String cd = "cd " + directory + "; ";
        var health =
                new HealthConfig(
                        Optional.of(directory.resolve("kern.log")),
                        cd + check,
                        cd + prolog,
                        cd + epilog,
                        50,
                        timeoutMillis,
                        "",
                        timeoutMillis);
        return AgentConfig.of("node-1", directory.resolve("agent"))
                .withVirtualGpus(1)
                .withHeartbeat(50, 60_000)
                .withHealth(health);
    }

    private void start(AgentConfig config) {
        agent = Optional.of(Agent.start(config, channel));
        controller.awaitRegistration(1);
    }

    @AfterEach
    void stop() {
        agent.ifPresent(one -> one.closeAndStopWorkers(0));
        channel.shutdownNow();
        controller.close();
    }

    private Map<String, String> labels(int registration) throws Exception {
        return WordsCodec.decode(controller.awaitRegistration(registration).getNode()).labels();
    }

    private NodeVerdict verdict(Predicate<NodeVerdict> wanted) {
        return controller
                .await(
                        "a verdict",
                        m ->
                                m.getHeartbeat().hasVerdict()
                                        && wanted.test(m.getHeartbeat().getVerdict()))
                .getHeartbeat()
                .getVerdict();
    }

    private FaultSeen fault() {
        return controller.await("a fault", FromAgent::hasFault).getFault();
    }

    @Test
    void aFailingCheckIsAProblemUntilItPassesAndOnlyTheAgentsLogHasItsOutput() throws Exception {
        var said = new ConcurrentLinkedQueue<String>();
        var appender =
                new AppenderBase<ILoggingEvent>() {
                    @Override
                    protected void append(ILoggingEvent event) {
                        said.add(event.getFormattedMessage());
                    }
                };
        appender.start();
        Logger log = (Logger) LoggerFactory.getLogger(SiteChecks.class);
        log.addAppender(appender);
        start(
                config(
                        "test -e ok || { seq 100000; echo $STOKER_NODE has no /data >&2; exit 3; }",
                        "true",
                        "true",
                        30_000));
        assertThat(verdict(one -> !one.getProblem().isEmpty()).getProblem())
                .isEqualTo(
                        "health check failed with exit code 3; its output is in the agent's log");
        log.detachAppender(appender);
        assertThat(said)
                .filteredOn(line -> line.endsWith("100000 node-1 has no /data"))
                .singleElement()
                .asString()
                .hasSizeLessThan(500);
        Files.createFile(directory.resolve("ok"));
        assertThat(verdict(NodeVerdict::getChecked).getProblem()).isEmpty();
    }

    @Test
    void aCheckThatHangsIsKilledWithItsChildren() throws Exception {
        start(
                config(
                        "test -s pid || { sleep 600 & echo $! > pid; }; sleep 600",
                        "true",
                        "true",
                        500));
        assertThat(verdict(one -> !one.getProblem().isEmpty()).getProblem())
                .isEqualTo("health check was killed after its time limit of 500 ms");
        TestWaits.await()
                .untilAsserted(() -> assertThat(directory.resolve("pid")).isNotEmptyFile());
        Processes.awaitGone(Long.parseLong(Files.readString(directory.resolve("pid")).strip()));
    }

    @Test
    void hooksSurroundTheWorkerAndAFailedEpilogKeepsItsResult() throws Exception {
        start(
                config(
                        "true",
                        "echo prolog $STOKER_JOB_ID >> order",
                        "echo epilog >> order; echo dirty; false",
                        30_000));
        controller.start(
                7, 1, 0, AgentProcessTest.script("echo job >> " + directory.resolve("order")));
        assertThat(controller.awaitExited(7, 1, 0).getCode()).isZero();
        assertThat(Files.readAllLines(directory.resolve("order")))
                .containsExactly("prolog 7", "job", "epilog");
        assertThat(fault().getMessage())
                .isEqualTo("epilog failed with exit code 1; its output is in the agent's log");
        assertThat(fault().getGpu()).isEqualTo(-1);
    }

    @Test
    void aFailedPrologIsTheNodesFaultAndIsReportedBeforeTheWorkersEnd() {
        start(config("true", "echo no mount; exit 2", "true", 30_000));
        controller.start(1, 1, 0, AgentProcessTest.script("true"));
        assertThat(controller.awaitExited(1, 1, 0).getCause()).isEqualTo("NODE");
        assertThat(
                        controller.said().stream()
                                .filter(m -> m.hasFault() || m.hasExited() || m.hasStarted())
                                .findFirst()
                                .orElseThrow()
                                .getFault()
                                .getMessage())
                .isEqualTo("prolog failed with exit code 2; its output is in the agent's log");
    }

    @Test
    void aWorkerThatIsStoppedDuringItsPrologEndsAfterIt() throws Exception {
        start(
                config(
                        "true",
                        "while test $STOKER_JOB_ID = 1 -a ! -e go; do sleep 0.05; done",
                        "true",
                        30_000));
        controller.start(1, 1, 0, AgentProcessTest.script("sleep 600"));
        controller.stop(1, 1, 0, Cause.CANCELLED, 0);
        // Orders are carried out in order, so this one's end shows that the stop has arrived.
        controller.start(2, 1, 0, AgentProcessTest.script("true"));
        controller.awaitExited(2, 1, 0);
        Files.createFile(directory.resolve("go"));
        assertThat(controller.awaitExited(1, 1, 0).getCause()).isEqualTo("CANCELLED");
    }

    @Test
    void aLostGpuIsAFaultWithUnknownReadingsAndTheOthersAreNamedByUuid() throws Exception {
        // The agent also registers again, and repeats its fault only to a controller after 0.1.0.
        StandIn driver = new StandIn(directory);
        start(
                config("true", "true", "true", 30_000).toBuilder()
                        .nvmlLibrary(driver.library())
                        .build());
        driver.say("all 1 15 0");
        assertThat(fault().getMessage()).isEqualTo("the GPU is lost (NVML error 15)");
        GpuTelemetry lost =
                controller
                        .await(
                                "unknown readings",
                                m ->
                                        m.getHeartbeat().getGpusCount() == 2
                                                && m.getHeartbeat().getGpus(1).getUnknown() != 0)
                        .getHeartbeat()
                        .getGpus(1);
        assertThat(TelemetryCodec.restoreUnknown(lost).getPowerWatts()).isNaN();
        // An agent also registers again when its controller is late.
        int number = 2;
        while (!labels(number).containsKey(NodeHardware.NOT_READY)) {
            number++;
        }
        assertThat(labels(number)).containsEntry(NodeHardware.NOT_READY, "fault:1");
        controller.start(
                FakeController.order(
                                1,
                                1,
                                0,
                                AgentProcessTest.script("echo sees $CUDA_VISIBLE_DEVICES"),
                                List.of("node-1"),
                                1,
                                0)
                        .build());
        controller.awaitExited(1, 1, 0);
        assertThat(controller.log(1, 1, 0)).contains("sees GPU-0");
        Files.writeString(directory.resolve("kern.log"), "NVRM: Xid (PCI:0000:9a:00): 63, x\n");
        assertThat(
                        controller
                                .await(
                                        "a finding",
                                        m ->
                                                m
                                                        .getHeartbeat()
                                                        .getHealth()
                                                        .getFindingsList()
                                                        .stream()
                                                        .anyMatch(
                                                                one -> one.getKind().equals("XID")))
                                .getHeartbeat()
                                .getHealth()
                                .getFindings(0)
                                .getUuid())
                .isEqualTo("GPU-0");
    }
}
