package io.stoker.dist.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.cli.config.Setting;
import io.stoker.cli.config.Settings;
import io.stoker.cli.config.SettingsLoader;
import io.stoker.dist.Shell;
import io.stoker.dist.TestWaits;
import io.stoker.dist.assembly.AgentProcess;
import io.stoker.dist.assembly.ClusterPlan;
import io.stoker.dist.assembly.ClusterProcess;
import io.stoker.protocol.net.FreePorts;
import io.stoker.testing.Slow;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A real controller and real agents, of which one carries the heartbeats of the others.
@Timeout(240)
@Slow
class AggregatorIT {

    private static final String CARRIED = "stoker_heartbeats_total{way=\"aggregator\"}";

    @TempDir private Path folder;

    private final List<AgentProcess> agents = new ArrayList<>();

    @AfterEach
    void stop() {
        agents.forEach(AgentProcess::close);
    }

    @Test
    void anotherTakesOverWhenTheAggregatorEndsAndNobodyIsLost() throws Exception {
        Path data = folder.resolve("controller");
        Settings settings =
                SettingsLoader.builtIn(TwoNodes.session(folder))
                        .with(Setting.HTTP, FreePorts.nextAddress(), "test")
                        .with(Setting.RAFT, FreePorts.nextAddress(), "test")
                        .with(Setting.AGENTS, FreePorts.nextAddress(), "test")
                        .with(Setting.INSECURE_LOOPBACK, "true", "test")
                        .with(Setting.DATA_DIR, data.toString(), "test")
                        .with(Setting.GPUS, "1", "test")
                        .with(Setting.HEARTBEAT, "100ms", "test")
                        .with(Setting.AGGREGATE_FROM, "2", "test");
        try (ClusterProcess cluster =
                ClusterProcess.start(new ClusterPlan(settings, data, false, Optional.empty()))) {
            Settings node =
                    settings.with(Setting.AGENTS, "127.0.0.1:" + cluster.agentsPort(), "test")
                            .with(Setting.SERVER, cluster.url(), "test");
            join(node, "n1");
            join(node, "n2");
            awaitCarried(cluster);
            // The aggregator stays one of the first two, and both end.
            join(node, "n3");
            join(node, "n4");
            TestWaits.await()
                    .atMost(Duration.ofMinutes(2))
                    .until(cluster::nodes, nodes -> nodes >= 4);
            agents.removeFirst().close();
            agents.removeFirst().close();

            awaitCarried(cluster);

            // A pause of two heartbeats starts another handover, during which the gauge is 0.
            double aggregators =
                    TestWaits.await()
                            .until(() -> metric(cluster, "stoker_aggregators"), count -> count > 0);
            assertThat(aggregators).isEqualTo(1);
            Shell shell = new Shell(folder).set("STOKER_SERVER", cluster.url());
            assertThat(shell.run("nodes").out().lines())
                    .filteredOn(line -> line.contains("n3") || line.contains("n4"))
                    .hasSize(2)
                    .allMatch(line -> line.contains(" up "));
        }
    }

    private void join(Settings settings, String name) {
        agents.add(
                AgentProcess.start(
                        settings.with(Setting.DATA_DIR, folder.resolve(name).toString(), "test")
                                .with(Setting.NODE_NAME, name, "test"),
                        Optional.empty()));
    }

    /// Waits for more heartbeats than can have been under way.
    private static void awaitCarried(ClusterProcess cluster) throws Exception {
        double before = metric(cluster, CARRIED);
        TestWaits.await()
                .atMost(Duration.ofMinutes(2))
                .until(() -> metric(cluster, CARRIED), now -> now >= before + 20);
    }

    private static double metric(ClusterProcess cluster, String name) throws IOException {
        try (InputStream in = URI.create(cluster.url() + "/metrics").toURL().openStream()) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> line.startsWith(name + " "))
                    .mapToDouble(line -> Double.parseDouble(line.substring(name.length())))
                    .sum();
        }
    }
}
