package io.stoker.server.jobfile;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;

class TreesTest {

    @Test
    void halfOfACharacterIsRefusedInNamesAndValues() {
        for (Format format : Format.values()) {
            for (String text : List.of("{\"a\\ud800\": 1}", "{\"a\": [\"\\ud800b\"]}")) {
                assertThatThrownBy(() -> Trees.read(text, format))
                        .isInstanceOf(MalformedException.class)
                        .hasMessageContaining("found U+D800, half of a surrogate pair");
            }
        }
    }

    @Test
    void bothHalvesAreACharacter() throws MalformedException {
        assertThat(Trees.read("\"\\ud83d\\udd25\"", Format.JSON))
                .isEqualTo(
                        new Tree.Scalar(
                                Tree.Kind.TEXT, Character.toString(0x1F525), new Mark(1, 1)));
    }
}
