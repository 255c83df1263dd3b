package io.stoker.rules;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.testing.Slow;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TestIsolationTest {

    private static final Path TEST = Path.of("raft/src/test/java/SomeTest.java");

    @Test
    @Slow
    void everyTestUsesTheAllocatorAndDefaultSignals() {
        Path repository = Tidy.repository();
        List<Tidy.Finding> findings =
                Tidy.files(repository).stream()
                        .flatMap(file ->
                                TestIsolation.check(file, Tidy.read(repository.resolve(file)))
                                        .stream())
                        .toList();

        assertThat(findings).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "new ServerSocket(0, 1, here)",
                "new ServerSocket(\n31_000)",
                "new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)",
                "HttpConfig.loopback(0, version)",
                "settings.with(port, \"127.0.0.1:0\")"
            })
    void findsAPortThatATestChoosesItself(String line) {
        assertThat(TestIsolation.check(TEST, "class SomeTest {\n" + line))
                .containsExactly(new Tidy.Finding(TEST, 2, "take the port from FreePorts"));
        assertThat(TestIsolation.check(Path.of("raft/src/main/java/Some.java"), line)).isEmpty();
    }

    @Test
    void findsASignalThatItsReceiverMayIgnore() {
        String sends = "new ProcessBuilder(\"kill\", \"-INT\", pid)";

        assertThat(TestIsolation.check(TEST, sends)).hasSize(1);
        assertThat(TestIsolation.check(TEST, "\"env\", \"--default-signal\";" + sends)).isEmpty();
    }
}
