package io.stoker.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.agent.health.HealthConfig;
import io.stoker.agent.health.SiteChecks;
import io.stoker.agent.health.Uptime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// What node tests print, and the example scripts against stand-ins for NVIDIA's tools.
class NodeTestScriptsTest {
    @TempDir Path bin;
    private final StringBuilder output = new StringBuilder();

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            value = {
                "'# Avg bus bandwidth    : 312.81 OK\n#\nnranks 16';312.81",
                "'# Avg bus bandwidth    : 1.5e-05 ';0.000015",
                "'1\n42\n\n';42",
                "busbw=7.5 GB/s;7.5",
                "paired with n12;-1",
                "peer gpu-12;-1",
                "peer 10.0.0.2;-1",
                "12,5;-1",
                "'# Avg bus bandwidth    : -nan';-1"
            })
    void readsTheBandwidth(String printed, double expected) {
        assertThat(PrintedBandwidth.in(printed).orElse(-1)).isEqualTo(expected);
    }

    private void standIn(String name, String script) throws IOException {
        Files.writeString(bin.resolve(name), "#!/bin/sh\n" + script).toFile().setExecutable(true);
    }

    private Optional<String> run(String command, String peer) throws Exception {
        standIn(
                "all_reduce_perf",
                "echo \"$*\"; printf '# Out of bounds values : 0 OK\\n# Avg bus bandwidth    : 312.81 \\n#\\n'");
        var config = new HealthConfig(Optional.empty(), "", "", "", 1, 1, command, 300_000);
        try (var checks = new SiteChecks(config, "n1", new Uptime(), _ -> {})) {
            return checks.nodeTest(
                    Map.of(
                            "PATH",
                            bin + ":/usr/bin:/bin",
                            "STOKER_GPU_UUIDS",
                            "a,b",
                            "STOKER_PEER",
                            peer,
                            "STOKER_RANK",
                            "0",
                            "MASTER_ADDR",
                            "n1",
                            "STOKER_PEER_ADDRESS",
                            peer),
                    output::append);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "| PCIe | Pass - All |, 0, true",
        "'| Denylist | Pass |\n| PCIe | Fail - GPU: 3 |', 0, false",
        "'| software | Pass |\n| | GPU0: Fail |', 0, false",
        "| PCIe | Skip - All |, 0, false",
        "| Denylist | Pass |, 226, false"
    })
    void dcgmMustPassATestAndFailNone(String rows, int code, boolean passes) throws Exception {
        standIn(
                "dcgmi",
                "echo 'Successfully ran diagnostic for group.'; echo '%s'; exit %d"
                        .formatted(rows, code));
        assertThat(run("../examples/cluster-check/node-test.sh", "").isEmpty()).isEqualTo(passes);
    }

    @Test
    void aPairRunsNcclTestsOnBothNodes() throws Exception {
        standIn("mpirun", "echo \"$*\"; shift 7; exec \"$@\"");
        assertThat(run("../examples/cluster-check/node-test.sh", "n2")).isEmpty();
        assertThat(output).contains("-H n1,n2", "-g 2");
        assertThat(PrintedBandwidth.in(output.toString())).hasValue(312.81);
    }
}
