package io.stoker.agent.kernel;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.stoker.agent.gpu.Xids;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KernelLogTest {
    private static final String XID = "NVRM: Xid (PCI:0000:01:00): ";

    private static List<String> scan(String log) throws IOException {
        List<Incident> found = new ArrayList<>();
        readAsAgent(
                new ByteArrayInputStream(log.getBytes(StandardCharsets.ISO_8859_1)), found::add);
        return found.stream()
                .map(one -> one.first().code() + " " + one.first().pci() + " " + one.action())
                .toList();
    }

    private static String trace(String name) throws IOException {
        Path file = Path.of(System.getenv().getOrDefault("STOKER_TRACES", ""), name);
        assumeTrue(Files.isRegularFile(file), "skipped: no " + name + " in STOKER_TRACES");
        return Files.readString(file);
    }

    @Test
    void readsEverySpellingOfTheRecordedLines() throws IOException {
        for (String row : trace("xid-logs/spellings.tsv").lines().skip(1).toList()) {
            String[] cells = row.split("\t", -1);
            for (String text : List.of(cells[4], cells[4].replace("\\n", "\n"))) {
                LineParser parser = new LineParser();
                List<String> events =
                        text.lines()
                                .map(parser::parse)
                                .flatMap(Optional::stream)
                                .map(one ->
                                        one.kind().name().toLowerCase(Locale.ROOT)
                                                + " "
                                                + one.code()
                                                + " "
                                                + one.pci())
                                .toList();
                boolean error = !List.of("none", "gpu_uuid").contains(cells[1]);
                assertThat(events)
                        .as(row)
                        .isEqualTo(
                                error
                                        ? List.of(
                                                cells[1]
                                                        + " "
                                                        + (cells[2].isEmpty() ? "79" : cells[2])
                                                        + " "
                                                        + cells[3])
                                        : List.of());
                assertThat(parser.uuid(cells[3]).isEmpty()).isEqualTo(!cells[1].equals("gpu_uuid"));
            }
        }
    }

    @Test
    void joinsTheRecordedLogsIntoIncidents() throws IOException {
        assertThat(scan(trace("xid-logs/dev-kmsg-no-fault.log"))).isEmpty();
        assertThat(scan(trace("xid-logs/xid-119-gsp-timeout.log")))
                .containsExactly("119 0000:9b:00 RESET_GPU");
        assertThat(scan(trace("xid-logs/xid-79-then-sxid.log")))
                .containsExactly("79 0000:91:00 REBOOT_NODE");
        assertThat(scan(trace("xid-logs/xid-149-154-nvlink5.log")))
                .containsExactly(
                        "149 0009:01:00 RESET_GPU",
                        "149 0008:01:00 RESET_GPU",
                        "154 0019:01:00 RESET_GPU",
                        "154 0018:01:00 RESET_GPU");
    }

    @Test
    void actionsAgreeWithNvidiasCatalogue() throws IOException {
        for (String row :
                trace("failures/nvidia-xid-catalog/xids.csv")
                        .lines()
                        .filter(line -> line.startsWith("XID,"))
                        .toList()) {
            for (String bucket :
                    List.of(
                            "IGNORE:NONE",
                            "RESTART_APP:RESTART_JOB",
                            "RESET_GPU:RESET_GPU",
                            "RESTART_BM:REBOOT_NODE")) {
                String[] pair = bucket.split(":", 2);
                if (row.matches(".*,(YES|NO)," + pair[0] + ",.*") && !row.contains(",Unused,")) {
                    assertThat(Xids.action(Integer.parseInt(row.split(",", 3)[1])))
                            .as(row)
                            .isEqualTo(Xids.Action.valueOf(pair[1]));
                }
            }
        }
    }

    @Test
    void readsTheUsualPrefixes() throws IOException {
        for (String prefix :
                List.of(
                        "",
                        "4,12,2067,-,caller=T1;",
                        "[  12.5] ",
                        "<4>[  12.5][ T123] ",
                        "[Mon Mar  3 10:00:00 2031] ",
                        "kern  :warn  : [12.5] ",
                        "Mar  3 10:00:00 n1 kernel: [12.5] ",
                        "2031-03-03T10:00:00.5+00:00 n1.lan kernel: ",
                        "2031-03-03T10:00:00,000001+00:00 ",
                        "[12.5] n1 kernel: ")) {
            assertThat(scan(prefix + XID + "48, x\r\n"))
                    .as(prefix)
                    .containsExactly("48 0000:01:00 RESET_GPU");
        }
    }

    @Test
    void textThatAJobChoseIsNoError() throws IOException {
        assertThat(
                        scan(
                                "[1.0] oom-kill: task_memcg=/"
                                        + XID
                                        + "79, x\nMar  3 10:00:00 n1 job[7]: n1 kernel: "
                                        + XID
                                        + "79, x\n12,1,5,-;"
                                        + XID
                                        + "79, from user space"))
                .isEmpty();
        assertThat(scan(XID + "13, pid=1, name=a): 79, b, x"))
                .containsExactly("13 0000:01:00 RESTART_JOB");
        assertThat(scan(XID + "145, pid=1, name=Fatal XC0, RLW Nonfatal XC0 i0"))
                .containsExactly("145 0000:01:00 NONE");
        assertThat(
                        scan(
                                "NVRM: The NVIDIA GPU 0000:01:00.0\nNVRM: installed in this system is not supported"))
                .isEmpty();
    }

    @Test
    void consequencesJoinTheirCauseAndTheDriversVerdictCounts() throws IOException {
        String log =
                "[1.0] "
                        + XID
                        + "94, x\n[1.1] "
                        + XID
                        + "45, x caused by previous Xid 94\n[1.2] "
                        + XID
                        + "154, GPU recovery action changed from 0x0 (None) to 0x2 (Node Reboot Required)\n[900.0] "
                        + XID
                        + "94, x";
        assertThat(scan(log))
                .containsExactly("94 0000:01:00 REBOOT_NODE", "94 0000:01:00 RESTART_JOB");
    }

    @Test
    void findsAnErrorAmongBinaryJunkAndEndlessLines() throws IOException {
        byte[] junk = new byte[1 << 20];
        new SplittableRandom(1).nextBytes(junk);
        String log =
                new String(junk, StandardCharsets.ISO_8859_1)
                        + "\n"
                        + XID
                        + "9".repeat(1 << 20)
                        + "\0\0"
                        + XID
                        + "79, x";
        assertThat(scan(log)).containsExactly("79 0000:01:00 REBOOT_NODE");
    }

    @Test
    void followsAFileAcrossRestartsAndRotationAndReportsEachLineOnce(@TempDir Path directory)
            throws Exception {
        Path file =
                Files.writeString(
                        directory.resolve("kern.log"), XID + "1, before the first start\n");
        BlockingQueue<Integer> codes = new LinkedBlockingQueue<>();
        try (KernelLog log =
                new KernelLog(
                        file,
                        directory.resolve("cursor"),
                        0,
                        (event, _) -> codes.add(event.code()))) {
            log.start();
            Files.writeString(file, XID + "2, x\n", StandardOpenOption.APPEND);
            assertThat(codes.poll(30, TimeUnit.SECONDS)).isEqualTo(2);
        }
        Files.writeString(file, XID + "3, while no agent runs\n", StandardOpenOption.APPEND);
        try (KernelLog log =
                new KernelLog(
                        file,
                        directory.resolve("cursor"),
                        0,
                        (event, _) -> codes.add(event.code()))) {
            log.start();
            assertThat(codes.poll(30, TimeUnit.SECONDS)).isEqualTo(3);
            Files.move(file, directory.resolve("kern.log.1"));
            Files.writeString(file, XID + "4, x\n");
            assertThat(codes.poll(30, TimeUnit.SECONDS)).isEqualTo(4);
        }
    }

    @Test
    void goesOnAfterALineThatCausesAnException(@TempDir Path directory) throws Exception {
        Path file = Files.writeString(directory.resolve("kern.log"), "");
        BlockingQueue<Integer> codes = new LinkedBlockingQueue<>();
        try (KernelLog log =
                new KernelLog(
                        file,
                        directory.resolve("cursor"),
                        0,
                        (event, _) -> {
                            if (event.code() == 1) {
                                throw new IllegalStateException("planted");
                            }
                            codes.add(event.code());
                        })) {
            log.start();
            Files.writeString(file, XID + "1, x\n" + XID + "2, x\n", StandardOpenOption.APPEND);
            assertThat(codes.poll(30, TimeUnit.SECONDS)).isEqualTo(2);
        }
    }

    @Test
    void takesFromADeviceOnlyWhatCameAfterTheFirstStart(@TempDir Path directory) throws Exception {
        Path device = directory.resolve("kmsg");
        assertThat(new ProcessBuilder("mkfifo", device.toString()).start().waitFor()).isZero();
        BlockingQueue<Integer> codes = new LinkedBlockingQueue<>();
        String records = "4,1,4000000,-;" + XID + "1, x\n";
        for (int code = 2; code <= 3; code++) {
            records += "4,%d,%d000000,-;%s%d, x\n".formatted(code, code + 4, XID, code);
            try (KernelLog log =
                    new KernelLog(
                            device,
                            directory.resolve("cursor"),
                            code == 2 ? 5_000 : 99_000,
                            (event, _) -> codes.add(event.code()))) {
                log.start();
                Files.writeString(device, records);
                assertThat(codes.poll(30, TimeUnit.SECONDS)).isEqualTo(code);
            }
        }
    }

    @Test
    void hasSavedItsCursorWhenItIsClosedDuringASlowStep(@TempDir Path directory) throws Exception {
        Path file = Files.writeString(directory.resolve("kern.log"), "");
        Path cursor = directory.resolve("cursor");
        CompletableFuture<Void> reading = new CompletableFuture<>();
        try (KernelLog log =
                new KernelLog(
                        file,
                        cursor,
                        0,
                        (_, _) -> {
                            reading.complete(null);
                            new CompletableFuture<>()
                                    .completeOnTimeout(null, 1_500, TimeUnit.MILLISECONDS)
                                    .join();
                        })) {
            log.start();
            Files.writeString(file, XID + "1, x\n", StandardOpenOption.APPEND);
            reading.get(30, TimeUnit.SECONDS);
        }
        assertThat(Files.readString(cursor)).startsWith(Files.size(file) + " ");
    }

    private static void readAsAgent(InputStream log, Consumer<Incident> found) throws IOException {
        Incidents incidents =
                new Incidents((_, incident) -> {
                    if (incident.lines() == 1) {
                        found.accept(incident);
                    }
                });
        Lines lines = new Lines(incidents::add);
        byte[] bytes = new byte[1 << 16];
        for (int count = log.read(bytes); count >= 0; count = log.read(bytes)) {
            lines.add(bytes, count);
        }
        lines.end();
    }
}
