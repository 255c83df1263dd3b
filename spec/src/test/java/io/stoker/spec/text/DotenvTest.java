package io.stoker.spec.text;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class DotenvTest {
    @ParameterizedTest
    @ValueSource(strings = {"\n", "\r\n", "\r"})
    void readsQuotesCommentsAndReferences(String lineEnd) {
        String text =
                """
                # Training
                export RATE = 0.1  # per step

                URL=http://host/?a=b#top
                EMPTY= # none
                LITERAL='${RATE} # \\n'
                QUOTED="a \\"b\\"\\n${RATE}
                \\${c}"
                DATA=${ROOT}/my ${SET:-data}\s
                ROOT
                FOLDER=C:\\new\
                """;

        assertThat(Dotenv.read(text.replace("\n", lineEnd), Map.of("ROOT", "/r")))
                .isEqualTo(
                        Map.of(
                                "RATE",
                                "0.1",
                                "URL",
                                "http://host/?a=b#top",
                                "EMPTY",
                                "",
                                "LITERAL",
                                "${RATE} # \\n",
                                "QUOTED",
                                "a \"b\"\n0.1\n${c}",
                                "DATA",
                                "/r/my data",
                                "ROOT",
                                "/r",
                                "FOLDER",
                                "C:\\new"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "hidden",
                "B=pa$hidden",
                "B=${hidden",
                "B=${A/hidden}",
                "B=${C:?hidden}",
                "B=\"$C hidden\"",
                "1B=hidden",
                "B=\"hidden",
                "B='a'hidden",
                "B=“hidden”",
                "B=hidden${C}"
            })
    void anErrorNamesTheLineButNoValue(String line) {
        assertThatThrownBy(() -> Dotenv.read("A=1\n\n" + line, Map.of()))
                .hasMessageStartingWith("line 3: ")
                .hasMessageNotContaining("hidden");
    }

    @Test
    void longValuesAreReadAndReferencesAreLimited() {
        assertThat(Dotenv.read("A=\"" + "a\\n".repeat(50_000) + "\"", Map.of()).get("A"))
                .hasSize(100_000);
        assertThatThrownBy(() -> Dotenv.read("A=a\n" + "A=${A}${A}\n".repeat(40), Map.of()))
                .hasMessageContaining("1 MiB");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    A=$SET/x:$SET          | s/x:s
                    A="$SET \\$SET $$SET"  | s $SET $SET
                    A='$SET it\\'s'        | $SET it's
                    A=5$ $1 $(date)        | 5$ $1 $(date)
                    A: ${NONE-d}${EMPTY-d} | d
                    A=${EMPTY:-${NONE:-$SET}}x | sx
                    A=${SET:-$NONE}        | s
                    A=${SET:+a}${EMPTY:+b}${EMPTY+c}${NONE+d} | ac
                    A=${SET:?set it}${EMPTY?} | s
                    A=${NONE:-{"a":1}}     | {"a":1}
                    A="\\0101\\d"          | A\\d
                    """)
    void replacesAsDockerComposeDoes(String line, String value) {
        assertThat(Dotenv.read(line, Map.of("SET", "s", "EMPTY", ""))).containsEntry("A", value);
    }
}
