package io.stoker.spec.document;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.re2j.Pattern;
import java.util.List;
import java.util.Map;
import java.util.Random;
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
    void aLineWithoutEitherWordCostsOnePassForEach() {
        String line = "iteration 7 of the run, loss: 3.1234";
        for (String expression :
                List.of(
                        "nan|error",
                        "(?i)NaN|error",
                        "\\b(nan|inf)\\b",
                        "CUDA.*error|\\[oom] \\d+")) {
            BoundedPattern pattern = BoundedPattern.of(expression);

            assertThat(pattern.foundIn(line)).isFalse();
            assertThat(pattern.steps()).as(expression).isEqualTo(2 * (line.length() + 1L));
        }
    }

    @Test
    void findsExactlyWhatTheEngineFinds() {
        String[] parts =
                ("a b s k K ab | | ( ( ) ) (?: (?i) (?i: (?<n> * + ? {0} {2} {0,1} { } . ^ $ \\b \\. \\| \\d"
                                + " [ ] [ab] [^]|] [[:alpha:]|] \\Q \\E \\x61 \\pL é 😀")
                        .split(" ");
        String[] letters = "a a b b s k A B S \u017f \u212a . | { } ] 1 é É 😀".split(" ");
        var random = new Random(1);
        int found = 0;
        for (int round = 0; round < 20_000; round++) {
            String expression = (round % 3 == 0 ? "(?i)" : "") + draw(random, parts);
            BoundedPattern pattern;
            try {
                pattern = BoundedPattern.of(expression);
            } catch (IllegalArgumentException malformed) {
                continue;
            }
            Pattern engine = Pattern.compile(expression);
            for (int line = 0; line < 20; line++) {
                String text = draw(random, letters);
                boolean expected = engine.matcher(text).find();
                assertThat(pattern.foundIn(text))
                        .as("%s in %s", expression, text)
                        .isEqualTo(expected);
                found += expected ? 1 : 0;
            }
        }
        assertThat(found).isGreaterThan(10_000);
    }

    private static String draw(Random random, String[] parts) {
        var text = new StringBuilder();
        random.ints(random.nextInt(1, 7), 0, parts.length).forEach(at -> text.append(parts[at]));
        return text.toString();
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
