package io.stoker.spec.document;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class TreesTest {

    @Test
    void halfOfACharacterIsRefusedInNamesAndValues() {
        for (Format format : Format.values()) {
            // In names of JSON, the parser notices first and has words of its own.
            assertThatThrownBy(() -> Trees.read("{\"a\\ud800\": 1}", format))
                    .isInstanceOf(MalformedException.class)
                    .hasMessageContaining("surrogate pair");
            assertThatThrownBy(() -> Trees.read("{\"a\": [\"\\ud800b\"]}", format))
                    .isInstanceOf(MalformedException.class)
                    .hasMessageContaining("found U+D800, half of a surrogate pair");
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
