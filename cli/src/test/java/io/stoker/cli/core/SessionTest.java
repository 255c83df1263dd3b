package io.stoker.cli.core;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;

class SessionTest {
    private static String user(Map<String, String> variables) {
        PrintStream out = Session.printing(OutputStream.nullOutputStream(), false);
        return new Session(
                        InputStream.nullInputStream(),
                        out,
                        out,
                        Terminal.NONE,
                        variables,
                        Map.of(),
                        Path.of("/"))
                .user();
    }

    @Test
    void anEmptyUserCountsAsNone() {
        assertThat(user(Map.of("USER", "ada"))).isEqualTo("ada");
        assertThat(user(Map.of("USER", ""))).isEqualTo(user(Map.of())).isNotEmpty();
    }
}
