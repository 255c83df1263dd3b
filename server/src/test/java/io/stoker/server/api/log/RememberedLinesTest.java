package io.stoker.server.api.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.server.port.WorkerLines;
import io.stoker.server.port.WorkerLines.Line;
import io.stoker.server.port.WorkerLines.Question;
import io.stoker.server.port.WorkerLines.Worker;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/// What is left of a log when its node is gone.
class RememberedLinesTest {

    private static final Question ALL =
            new Question(1, new Worker(7, 1, 0), 0, 0, "", 0, 1_000, false);

    private final RememberedLines remembered = new RememberedLines();

    /// Takes lines of ten bytes that begin at these offsets.
    private void read(long... offsets) {
        List<Line> lines =
                Arrays.stream(offsets).mapToObj(at -> new Line(at, at, "x", false)).toList();
        long next = lines.getLast().offset() + 10;
        remembered.keep(ALL, new WorkerLines(true, lines, next, 0, false, ""));
    }

    private List<Long> known() {
        WorkerLines left = remembered.answer(ALL, "gone").orElseThrow();
        return left.lines().stream().map(Line::offset).toList();
    }

    @Test
    void joinedLinesAreRememberedOneByOne() {
        var first = new Line(0, 5, "é\n\nab", false);
        var longer = new Line(0, 5, "é\n\nab\nc", false);
        remembered.keep(ALL, new WorkerLines(true, List.of(first), 7, 5, false, ""));
        remembered.keep(ALL, new WorkerLines(true, List.of(longer), 9, 5, false, ""));

        assertThat(known()).containsExactly(0L, 3L, 4L, 7L);
    }

    @Test
    void theNewestLinesStayWhenSomebodyReadsTheBeginning() {
        read(100, 110);
        read(0, 10);
        assertThat(known()).containsExactly(100L, 110L);

        read(90, 100, 110);
        assertThat(known()).containsExactly(90L, 100L, 110L);
    }
}
