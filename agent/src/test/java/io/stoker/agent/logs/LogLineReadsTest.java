package io.stoker.agent.logs;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.agent.core.WorkerKey;
import io.stoker.protocol.proto.LogLines;
import io.stoker.protocol.proto.ReadLines;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What of a worker's log is given, and with which times.
class LogLineReadsTest {
    private static final WorkerKey WORKER = new WorkerKey(7, 3, 1);

    @TempDir Path workers;

    private LogFile log;
    private LogKeeper.Kept kept;
    private LogLineReads reads;

    @BeforeEach
    void startAWorker() throws IOException {
        log = LogFile.of(workers, WORKER);
        Files.createDirectory(log.directory());
        kept = new LogKeeper.Kept(log, new LogLimit(1 << 20, (_, _, _) -> true));
        reads = new LogLineReads(workers, WORKER::equals);
    }

    private void print(long at, String text) throws IOException {
        Files.writeString(log.text(), text, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        Files.setLastModifiedTime(log.text(), FileTime.fromMillis(at));
        kept.look();
    }

    private static ReadLines.Builder asked() {
        return ReadLines.newBuilder().setJobId(7).setEpoch(3).setRank(1).setMostBytes(1 << 20);
    }

    private static List<String> texts(LogLines lines) {
        return lines.getLinesList().stream()
                .map(line -> line.getAt() + " " + line.getText().toStringUtf8())
                .toList();
    }

    @Test
    void tellsWhenEachLineWasPrinted() throws IOException {
        print(1_000, "one\ntwo\n");
        print(2_000, "thr");
        print(3_000, "ee\nfour");

        LogLines all = reads.read(asked().build());
        LogLines whole = reads.read(asked().setWhole(true).build());

        assertThat(texts(all)).containsExactly("1000 one", "1000 two", "3000 three", "3000 four");
        assertThat(all.getLines(3).getOpen()).isTrue();
        assertThat(texts(whole)).containsExactly("1000 one", "1000 two", "3000 three");
        assertThat(whole.getMore()).isFalse();
        assertThat(texts(reads.read(asked().setOffset(whole.getNextOffset()).build())))
                .containsExactly("3000 four");
    }

    @Test
    void givesOnlyWhatIsAskedFor() throws IOException {
        print(1_000, "loss 3\nsaved\n");
        print(2_000, "loss 2\nloss nan\n");

        assertThat(texts(reads.read(asked().setSinceAt(1_500).build())))
                .containsExactly("2000 loss 2", "2000 loss nan");
        assertThat(texts(reads.read(asked().setPattern("loss \\d").build())))
                .containsExactly("1000 loss 3", "2000 loss 2");
        assertThat(texts(reads.read(asked().setTail(1).setPattern("\\d").build())))
                .containsExactly("2000 loss 2");
    }

    @Test
    void aReaderOfWholeLinesSeesAProgressBarEveryTenSeconds() throws IOException {
        print(1_000, "\r1/9\r2/9");
        assertThat(texts(reads.read(asked().setWhole(true).build()))).isEmpty();

        print(12_000, "\r3/9\r4/9");
        LogLines later = reads.read(asked().setWhole(true).build());

        assertThat(texts(later)).containsExactly("12000 \r1/9\r2/9\r3/9");
        assertThat(
                        texts(
                                reads.read(
                                        asked().setWhole(true)
                                                .setOffset(later.getNextOffset())
                                                .build())))
                .isEmpty();
    }

    @Test
    void readsLongLogsPieceByPiece() throws IOException {
        print(1_000, "0123456789\n".repeat(50_000));

        long offset = 0;
        int lines = 0;
        boolean more = true;
        while (more) {
            LogLines piece = reads.read(asked().setOffset(offset).setMostBytes(200_000).build());
            assertThat(piece.getLinesList()).allMatch(line -> line.getText().size() == 10);
            lines += piece.getLinesCount();
            offset = piece.getNextOffset();
            more = piece.getMore();
        }

        assertThat(lines).isEqualTo(50_000);
    }

    @Test
    void joinsTheWholeLinesOfOneTime() throws IOException {
        print(1_000, "one\n\ntwo\nthr");
        print(2_000, "ee\nfour\nfi");

        assertThat(texts(reads.read(asked().setJoined(true).build())))
                .containsExactly("1000 one\n\ntwo", "2000 three\nfour", "2000 fi");
        assertThat(texts(reads.read(asked().setJoined(true).setTail(2).build())))
                .containsExactly("2000 four", "2000 fi");
        assertThat(texts(reads.read(asked().setJoined(true).setPattern("o$").build())))
                .containsExactly("1000 two");
    }

    @Test
    void aLongLogTakesOneMessageForEach64KiB() throws IOException {
        String text = "0123456789\n".repeat(50_000) + "x".repeat(100_000) + "\nend\n";
        print(1_000, text);

        LogLines all = reads.read(asked().setJoined(true).build());

        var read = new StringBuilder();
        for (LogLines.Line line : all.getLinesList()) {
            assertThat(line.getOffset()).isEqualTo(read.length());
            read.append(line.getText().toStringUtf8()).append(line.getOpen() ? "" : "\n");
        }
        assertThat(read.toString()).isEqualTo(text);
        assertThat(all.getLinesCount()).isLessThan(15);
    }

    @Test
    void breaksALineThatNeverEnds() throws IOException {
        print(1_000, "x".repeat(LogLineReads.LONGEST_LINE + 5) + "\nnext\n");

        LogLines lines = reads.read(asked().build());

        assertThat(lines.getLinesList().stream().map(line -> line.getText().size()))
                .containsExactly(LogLineReads.LONGEST_LINE, 5, 4);
        assertThat(lines.getLinesList().stream().map(LogLines.Line::getOpen))
                .containsExactly(true, false, false);
    }

    @Test
    void refusesAPatternThatWouldSearchForEver() throws IOException {
        print(1_000, "a".repeat(40) + "!\n");

        LogLines lines = reads.read(asked().setPattern("(a+)+\\1b").build());

        assertThat(lines.getProblem()).contains("without back references");
    }

    @Test
    void knowsASilentWorkerAndNoStranger() {
        assertThat(reads.read(asked().build()).getKnown()).isTrue();
        assertThat(reads.read(asked().setJobId(8).build()).getKnown()).isFalse();
    }

    @Test
    void cutsALongLineBetweenCharacters() throws IOException {
        String line = "語".repeat(70_000);
        print(1_000, "a\n" + line + "\n");

        assertThat(String.join("", texts(reads.read(asked().build()))).replace("1000 ", ""))
                .isEqualTo("a" + line);
    }
}
