package io.stoker.rules;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

class LibrariesTest {

    private static final List<Path> JARS = Libraries.onClassPath();

    @Test
    void everyLibraryHasALicenceThatSomebodyRead() {
        String table =
                Tidy.read(Tidy.repository().resolve("tests/rules/src/test/resources/licences.txt"));
        assertThat(JARS).hasSizeGreaterThan(50);
        assertThat(Libraries.unknown(JARS, Libraries.allowed(table)))
                .as("libraries without a line in tests/rules/src/test/resources/licences.txt")
                .isEmpty();
    }

    @Test
    void noLibraryIsThereTwice() throws IOException {
        assertThat(Libraries.twice(JARS)).isEmpty();
        assertThat(Libraries.sameClasses(JARS)).isEmpty();
    }

    @Test
    void everyVersionIsPinned() throws IOException {
        assertThat(Libraries.openVersions(Tidy.repository())).isEmpty();
    }

    @Test
    void findsWhatItLooksFor() throws IOException {
        Path one = JARS.getFirst();
        Path other = Path.of("/r/org/example/one/1.0/one-1.0.jar");
        Path newer = Path.of("/r/org/example/one/1.1/one-1.1.jar");
        assertThat(Libraries.unknown(List.of(one, other), List.of("org.examples"))).contains(other);
        assertThat(Libraries.twice(List.of(other, newer))).containsExactly("one 1.0 and 1.1");
        assertThat(Libraries.sameClasses(List.of(one, one))).isNotEmpty();
        assertThat(
                        Libraries.openVersions(
                                "<artifactId>a</artifactId><version>[1.0,2)</version>"
                                        + "<artifactId>b</artifactId><version>3.1</version>"))
                .containsExactly("a [1.0,2)");
    }
}
