package io.stoker.spec.document;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class BoundedPatternTest {

    @Test
    void namesWhatItsGroupsHold() {
        BoundedPattern pattern =
                BoundedPattern.of("(?i)\\d{4}-\\d{2} it (?<step>\\d{1,15})(/(?<of>\\d{1,15}))?");

        assertThat(pattern.groupsIn("2026-12 IT 7")).isEqualTo(Map.of("step", "7"));
        assertThat(pattern.groupsIn("nothing")).isEmpty();
    }

    @Test
    void endsWhereTryingEveryWayWouldNot() {
        assertThat(BoundedPattern.of("(a+)+b").foundIn("a".repeat(4_000))).isFalse();
        assertThat(BoundedPattern.of("(|)".repeat(60) + "\\b").foundIn("")).isFalse();
    }

    @Test
    void refusesWhatWouldNeverBeCompiled() {
        for (String expression :
                List.of(
                        "((a{1000}){1000}){1000}",
                        "a{999,}\\Q\\E{999}\\Q\\E{1,999}",
                        "(?i)\u1c80",
                        "(?i)[B-\u2000]",
                        "(?i:\\x{1c80})")) {
            assertThatThrownBy(() -> BoundedPattern.of(expression))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining(expression);
        }
    }
}
