package io.stoker.server.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.protocol.CommandCodec;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Asks for each kind of command in the journal's golden examples. The jobs, services and tokens
/// that they name do not exist here: [CommandRulesTest] covers owners.
class CommandKindsTest {
    private static final Path EXAMPLES =
            Path.of("../protocol/src/test/resources/golden/commands.txt");
    private static final Path CALLERS = Path.of("src/test/resources/golden/command-callers.txt");

    @Test
    void eachKindOfCommandKeepsItsCallers() throws Exception {
        List<String> found = new ArrayList<>();
        try (var cluster = new SharedCluster()) {
            for (String line : Files.readAllLines(EXAMPLES)) {
                if (!line.startsWith("#") && !line.isBlank()) {
                    String[] example = line.split(" = ");
                    String callers =
                            cluster.whoMay(
                                    CommandCodec.decodeOne(HexFormat.of().parseHex(example[1])));
                    found.add(example[0] + ": " + (callers.isEmpty() ? "nobody" : callers));
                }
            }
        }
        if (Boolean.getBoolean("stoker.golden.write")) {
            Files.write(CALLERS, found);
        }

        assertThat(found)
                .as("-Dstoker.golden.write=true accepts a change")
                .containsExactlyElementsOf(Files.readAllLines(CALLERS));
    }
}
