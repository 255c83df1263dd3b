package io.stoker.server.api.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.server.port.WorkerLines;
import io.stoker.server.port.WorkerLines.Line;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/// Lines of a gang in one order.
class MergedLinesTest {

    /// Lines named after the time at which they were written; each takes ten bytes.
    private static WorkerLines lines(boolean more, long... times) {
        List<Line> lines =
                Arrays.stream(times)
                        .mapToObj(at -> new Line(at * 10, at, "at " + at, false))
                        .toList();
        return new WorkerLines(
                true, lines, lines.getLast().offset() + 10, lines.getLast().at(), more, "");
    }

    private static List<String> texts(MergedLines merged) {
        return merged.lines().stream().map(one -> one.rank() + " " + one.line().text()).toList();
    }

    @Test
    void areInTheOrderOfTime() {
        MergedLines merged =
                MergedLines.of(
                        new TreeMap<>(Map.of(0, lines(false, 1, 4), 1, lines(false, 2, 4, 5))));

        assertThat(texts(merged)).containsExactly("0 at 1", "1 at 2", "0 at 4", "1 at 4", "1 at 5");
        assertThat(merged.more()).isFalse();
    }

    @Test
    void waitForARankThatIsBehind() {
        MergedLines merged =
                MergedLines.of(
                        new TreeMap<>(Map.of(0, lines(true, 1, 3), 1, lines(false, 2, 4, 5))));

        assertThat(texts(merged)).containsExactly("0 at 1", "1 at 2", "0 at 3");
        assertThat(merged.next()).isEqualTo(Map.of(0, 40L, 1, 40L));
        assertThat(merged.more()).isTrue();
    }
}
