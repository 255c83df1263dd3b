package io.stoker.kubernetes.edge;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.server.port.WorkerLines;
import java.nio.charset.StandardCharsets;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/// A pod's log is all that a piped `stoker run` gets of it.
class PodLogsTest {
    private static final String AT = "2026-01-01T00:00:00Z ";

    private static WorkerLines read(String log, long offset) {
        var question =
                new WorkerLines.Question(
                        1, new WorkerLines.Worker(1, 1, 0), offset, 0, "", 0, 1 << 20, false);
        return new PodLogs(log.getBytes(StandardCharsets.UTF_8)).lines(question, 0);
    }

    private static String text(WorkerLines read) {
        return read.lines().stream()
                .map(line -> line.text() + (line.open() ? "" : "\n"))
                .collect(Collectors.joining());
    }

    @Test
    void aLineWithoutAnEndGetsNoneAndGoesOnLater() {
        String log = AT + "a\n" + AT + "\n" + AT + "b";
        WorkerLines first = read(log, 0);

        assertThat(text(first)).isEqualTo("a\n\nb");
        assertThat(first.dropped()).isFalse();
        assertThat(text(read(log + "c\n" + AT + "d\n", first.nextOffset()))).isEqualTo("c\nd\n");
        assertThat(text(read(log + "\n", first.nextOffset()))).isEqualTo("\n");
    }

    @Test
    void aLogThatIsCutOrRotatedSaysSo() {
        assertThat(read(AT + "x".repeat(16 << 20), 0).dropped()).isTrue();
        assertThat(read(AT + "new\n", 100).dropped()).isTrue();
    }
}
