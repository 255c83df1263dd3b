package io.stoker.rules;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The verbs, flags, settings, routes, fields, metrics, variables and chart values of a release
/// stay: removals fail, additions pass. A release adds `tests/rules/target/released-names.txt` to
/// the resources, under a name of its own.
class ReleasedNamesTest {

    @ParameterizedTest
    @ValueSource(
            strings = {
                "released-names-0.4.0.txt",
                "released-names-0.5.0.txt",
                "released-names-0.6.0.txt"
            })
    void everyReleasedNameStays(String file) throws IOException {
        Files.write(
                Tidy.repository().resolve("tests/rules/target/released-names.txt"),
                ReleasedNames.ofToday(false).lines());
        List<String> released =
                Files.readAllLines(
                        Tidy.repository().resolve("tests/rules/src/test/resources/" + file));

        assertThat(released).hasSizeGreaterThan(100);
        assertThat(released.stream().flatMap(ReleasedNames.ofToday(true)::missing)).isEmpty();
    }

    @Test
    void aRemovedNameFails() throws IOException {
        Stream<String> released =
                Stream.of(
                        "stoker run: --pty --gone",
                        "stoker gone:",
                        "GET /api/v1/events: after gone",
                        "schema JobFile.time: limit gone");

        assertThat(released.flatMap(ReleasedNames.ofToday(true)::missing))
                .containsExactly(
                        "stoker run: --gone",
                        "stoker gone",
                        "GET /api/v1/events: gone",
                        "schema JobFile.time: gone");
    }
}
