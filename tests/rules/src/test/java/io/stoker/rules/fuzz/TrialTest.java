package io.stoker.rules.fuzz;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.testing.Slow;
import java.util.List;
import org.junit.jupiter.api.Test;

/// A reader that breaks is found.
class TrialTest {

    private static final List<byte[]> HONEST = List.of("12,34".getBytes(UTF_8));

    @Test
    void findsReadersThatCrash() {
        Trial trial = Trial.text("numbers", text -> Integer.parseInt(text.split(",")[1]));
        assertThat(trial.run(1, 500, HONEST))
                .anyMatch(wrong -> wrong.contains("ArrayIndexOutOfBounds"))
                .anyMatch(wrong -> wrong.contains("NumberFormatException"));
    }

    @Test
    @Slow
    void findsReadersThatBelieveASize() {
        Trial trial =
                Trial.text(
                        "sized",
                        text -> new byte[Math.clamp(Long.parseLong(text), 0, 300 << 20)],
                        NumberFormatException.class);
        // With little free heap the allocation fails, which is a finding too.
        assertThat(trial.run(1, 500, HONEST))
                .anyMatch(wrong -> wrong.contains("memory") || wrong.contains("OutOfMemoryError"));
    }

    @Test
    void triesTheSameAgainWithTheSameSeed() {
        Trial trial = Trial.text("numbers", text -> Integer.parseInt(text.split(",")[1]));
        assertThat(trial.run(7, 300, HONEST)).isEqualTo(trial.run(7, 300, HONEST));
    }
}
