package io.stoker.cli.core;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

class SafeOutputTest {
    private static String shown(String text, boolean colour) {
        var bytes = new ByteArrayOutputStream();
        new SafeOutput(new PrintStream(bytes, true, StandardCharsets.UTF_8), colour).print(text);
        return bytes.toString(StandardCharsets.UTF_8);
    }

    @Test
    void controlCharactersAreShownAsEscapes() {
        assertThat(shown("a\033]0;x\007\rb\2332J", true))
                .isEqualTo("a\\u001b]0;x\\u0007\\u000db\\u009b2J");
        assertThat(shown("é£語\t\r\n", false)).isEqualTo("é£語\t\r\n");
    }

    @Test
    void coloursPassOnlyWhereColourIsOn() {
        String dim = new Ink(true).dim("a");

        assertThat(shown(dim, true)).isEqualTo(dim);
        assertThat(shown(dim, false)).doesNotContain("\033");
    }
}
