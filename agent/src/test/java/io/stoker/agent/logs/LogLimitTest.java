package io.stoker.agent.logs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.stoker.agent.core.WorkerKey;
import io.stoker.agent.os.Inode;
import io.stoker.protocol.proto.LogLines;
import io.stoker.protocol.proto.ReadLines;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A worker prints more than its log may keep.
class LogLimitTest {
    private static final int MOST_BYTES = 1 << 20;

    @TempDir Path workers;

    private LogFile log;

    @BeforeEach
    void startAWorker() throws IOException {
        log = LogFile.of(workers, new WorkerKey(7, 3, 0));
        Files.createDirectory(log.directory());
    }

    /// Prints lines `from` to `to` through a stream that stays open, as a worker's does.
    private static void print(OutputStream worker, int from, int to) throws IOException {
        StringBuilder text = new StringBuilder();
        for (int line = from; line < to; line++) {
            text.append("line %07d\n".formatted(line));
        }
        worker.write(text.toString().getBytes(java.nio.charset.StandardCharsets.UTF_8));
    }

    private List<String> everything() {
        LogLineReads reads = new LogLineReads(workers, _ -> true);
        List<String> all = new ArrayList<>();
        ReadLines.Builder asked =
                ReadLines.newBuilder().setJobId(7).setEpoch(3).setMostBytes(1 << 20);
        boolean more = true;
        while (more) {
            LogLines piece = reads.read(asked.build());
            piece.getLinesList().forEach(line -> all.add(line.getText().toStringUtf8()));
            asked.setOffset(piece.getNextOffset());
            more = piece.getMore();
        }
        return all;
    }

    @Test
    void keepsTheBeginningAndTheNewestLinesAndSaysWhatIsGone() throws IOException {
        HolePunch punch = new HolePunch();
        var kept = new LogKeeper.Kept(log, new LogLimit(MOST_BYTES, punch::punch));
        try (OutputStream worker =
                Files.newOutputStream(
                        log.text(), StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
            for (int part = 0; part < 8; part++) {
                print(worker, part * 50_000, (part + 1) * 50_000);
                kept.look();
            }
            assumeThat(Gap.of(log).length()).as("holes in files of this disk").isPositive();
            print(worker, 400_000, 400_001);
        }

        List<String> lines = everything();
        List<String> notes = lines.stream().filter(line -> line.startsWith("stoker:")).toList();
        assertThat(lines.getFirst()).isEqualTo("line 0000000");
        assertThat(lines.getLast()).isEqualTo("line 0400000");
        assertThat(notes).hasSize(1);
        assertThat(notes.getFirst()).contains("MiB of output were dropped here");
        assertThat(lines).allMatch(line -> line.matches("line \\d{7}|stoker: .*"));
        assertThat(Inode.of(log.text()).orElseThrow().bytes()).isLessThan(2 * MOST_BYTES);
        assertThat(blocksOnDisk()).isLessThan(3 * MOST_BYTES);
    }

    private long blocksOnDisk() throws IOException {
        Process du = new ProcessBuilder("du", "--block-size=1", log.text().toString()).start();
        String words =
                new String(
                        du.getInputStream().readAllBytes(),
                        java.nio.charset.StandardCharsets.UTF_8);
        return Long.parseLong(words.split("\\s")[0]);
    }

    @Test
    void keepsBothEndsWhereTheDiskKnowsNoHoles() throws IOException {
        var kept = new LogKeeper.Kept(log, new LogLimit(MOST_BYTES, (_, _, _) -> false));
        try (OutputStream worker =
                Files.newOutputStream(
                        log.text(), StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
            for (int part = 0; part < 8; part++) {
                print(worker, part * 50_000, (part + 1) * 50_000);
                kept.look();
            }
            print(worker, 400_000, 400_001);
        }

        List<String> lines = everything();
        assertThat(lines).filteredOn(line -> !line.matches("line \\d{7}")).hasSize(1);
        assertThat(lines.getFirst()).isEqualTo("line 0000000");
        assertThat(lines.get(lines.size() - 40_001)).isEqualTo("line 0360000");
        assertThat(lines.getLast()).isEqualTo("line 0400000");
        assertThat(Files.size(log.text())).isLessThan(MOST_BYTES);
    }

    @Test
    void remembersTimesOfALongLifeInLittleSpace() throws IOException {
        for (int i = 1; i <= 9; i++) {
            WriteTimes.add(log, new WriteTimes.Entry(i * 10L, i * 1_000L));
        }
        WriteTimes.thin(log);

        try (WriteTimes times = WriteTimes.open(log)) {
            assertThat(times.count()).isEqualTo(5);
            assertThat(times.at(90, 0)).isEqualTo(9_000);
            assertThat(times.at(15, 0)).isEqualTo(3_000);
            assertThat(times.at(91, 77)).isEqualTo(77);
            assertThat(times.offsetAt(5_000)).isEqualTo(30);
        }
    }
}
