package io.stoker.dist.verb;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.dist.Shell;
import io.stoker.spec.json.Json;
import io.stoker.spec.json.JsonReader;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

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

    private static final String XID = "NVRM: Xid (PCI:0000:9B:00): 79, x\n";

    private Shell.Ran scan(String text, Charset charset) throws IOException {
        try (OutputStream out =
                new GZIPOutputStream(Files.newOutputStream(folder.resolve("log")))) {
            out.write(text.getBytes(charset));
        }
        return new Shell(folder).run("health", "scan", "log");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "[Mon Mar  2 10:00:01 2026] ",
                "n7: [ 5.0] ",
                "kern.log.1:12:Mar  2 10:00:01 n7 kernel: ",
                "1772445601.25 n7 kernel: ",
                "[  5.0 <    0.1>] "
            })
    void anyPrefixEncodingAndCompressionIsRead(String prefix) throws IOException {
        assertThat(scan(prefix + XID, StandardCharsets.UTF_16).out()).contains("reboot_node");
    }

    @Test
    void aLogCopiedFromAWebPageIsRead() throws IOException {
        assertThat(scan(XID.replace(' ', '\u00a0'), StandardCharsets.UTF_8).out())
                .contains("reboot_node");
    }

    @Test
    void hostsAreToldApart() throws IOException {
        assertThat(scan("n1: [5.0] " + XID + "n2: [5.0] " + XID, StandardCharsets.UTF_8).out())
                .contains("n1", "n2");
    }

    @Test
    void journalJsonAndCarriageReturnsAreRead() throws IOException {
        String entry =
                "{\"_HOSTNAME\":\"%s\",\"__REALTIME_TIMESTAMP\":\"1772445601000000\",\"MESSAGE\":\"%s\"}\r";
        String log = entry.formatted("n1", XID.strip()) + entry.formatted("n2", XID.strip());
        assertThat(scan(log, StandardCharsets.UTF_8).out())
                .contains("n1", "n2", "2026-03-02T10:00:01Z", "reboot_node");
    }

    @ParameterizedTest
    @ValueSource(ints = {2_040, 9_000})
    void anErrorFarIntoALineIsNoAllClear(int column) throws IOException {
        whatIsNotUnderstoodIsNoAllClear("x".repeat(column) + XID.strip() + "x".repeat(column));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{\"MESSAGE\":\"" + XID,
                "{\"MESSAGE\":[88,105,100,32,40]}",
                "NVRM: Xid (new form)",
                "\1\2\3\4\5",
                "",
                "\0\0\0\0",
                "-- No entries --\n",
                "dmesg: read kernel buffer failed: Operation not permitted\n"
            })
    void whatIsNotUnderstoodIsNoAllClear(String text) throws IOException {
        Shell.Ran ran = scan(text, StandardCharsets.UTF_8);
        assertThat(ran.code()).isNotZero();
        assertThat(ran.out()).doesNotContain("No GPU incident");
    }
}
