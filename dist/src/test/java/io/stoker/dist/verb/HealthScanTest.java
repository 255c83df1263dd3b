package io.stoker.dist.verb;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.dist.Shell;
import io.stoker.spec.json.Json;
import io.stoker.spec.json.JsonReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HealthScanTest {
    @TempDir private Path folder;

    @Test
    void listsIncidentsWithoutACluster() throws IOException {
        Files.writeString(
                folder.resolve("kern.log"),
                "[5.0] NVRM: Xid (PCI:0000:9B:00): 79, x\n[5.1] NVRM: GPU 0000:9b:00.0: GPU has fallen off the bus.\n");
        Files.writeString(folder.resolve("clean.log"), "[1.0] eth0: link up\n");
        Shell shell = new Shell(folder);

        Json json = JsonReader.read(shell.run("health", "scan", "kern.log", "-o", "json").out());
        assertThat(json.at("items").items())
                .singleElement()
                .satisfies(one -> {
                    assertThat(one.at("kind").text()).isEqualTo("xid");
                    assertThat(one.at("code").whole()).isEqualTo(79);
                    assertThat(one.at("pci").text()).isEqualTo("0000:9b:00");
                    assertThat(one.at("action").text()).isEqualTo("reboot_node");
                    assertThat(one.at("lines").whole()).isEqualTo(2);
                });
        assertThat(shell.run("health", "scan", "kern.log").out()).contains("fallen off the bus");
        assertThat(shell.run("health", "scan", "clean.log").out()).contains("No GPU incident");
        assertThat(shell.run("health", "scan", "gone.log").err())
                .contains("gone.log is not a regular file");
    }
}
