package io.stoker.rules;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The Python API of every release stays: removals and changes fail, additions pass. A release adds
/// `tests/rules/target/released-python-api.txt` to the resources, under a name of its own.
class ReleasedPythonApiTest {

    private static final Path RULES = Tidy.repository().resolve("tests/rules");
    private static final Path RESOURCES = RULES.resolve("src/test/resources");

    private static final String SAMPLE =
            """
            LIMIT = 3
            def wait(job, timeout=5, *, check=False): ...
            def gone(): ...
            def _internal(): ...
            @dataclass
            class Peer:
                member: int
                rank: int = 0
                port: int = 0
            class Job:
                def __init__(self):
                    self.name = ""
            """;

    @TempDir private Path folder;

    @BeforeAll
    static void skipWithoutPythonExceptInCi() {
        boolean installed =
                Stream.of(System.getenv("PATH").split(":"))
                        .anyMatch(bin -> Files.isExecutable(Path.of(bin, "python3")));
        assumeTrue(installed || System.getenv("CI") != null, "skipped: no python3");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "released-python-api-0.2.0.txt",
                "released-python-api-0.3.0.txt",
                "released-python-api-0.4.0.txt",
                "released-python-api-0.6.0.txt"
            })
    void theReleasedApiIsUnchanged(String file) throws Exception {
        List<String> today = describe(Tidy.repository().resolve("python/stoker"));
        Files.write(RULES.resolve("target/released-python-api.txt"), today);
        List<String> released = Files.readAllLines(RESOURCES.resolve(file));

        assertThat(released).hasSizeGreaterThan(100);
        assertThat(breaks(released, today)).isEmpty();
    }

    @Test
    void additionsPass() throws Exception {
        String extended =
                SAMPLE.replace("timeout=5, *,", "timeout=5, poll=1, *, quiet=True,")
                        .replace("_internal()", "added(needed)")
                        .replace("port: int = 0", "port: int = 0\n    rack: str = ''");

        assertThat(breaks(describeSample(SAMPLE), describeSample(extended))).isEmpty();
    }

    @Test
    void eachKindOfChangeFails() throws Exception {
        String changed =
                SAMPLE.replace("LIMIT = 3", "LIMIT = 4")
                        .replace("job, timeout=5, *, check=False", "id, timeout=6, *, queue")
                        .replace("gone", "_gone")
                        .replace("rank: int = 0\n    port", "port: int = 0\n    rank")
                        .replace("self.name", "self.title");

        assertThat(breaks(describeSample(SAMPLE), describeSample(changed)))
                .containsExactlyInAnyOrder(
                        "removed or changed: sample.LIMIT: value = 3",
                        "removed or changed: sample.wait: position 0 is job",
                        "removed or changed: sample.wait: position 1 is timeout = 5",
                        "removed or changed: sample.wait: keyword check = False",
                        "removed or changed: sample.gone: FunctionDef",
                        "removed or changed: sample.Peer: position 1 is rank = 0",
                        "removed or changed: sample.Peer: position 2 is port = 0",
                        "removed or changed: sample.Job.name: attribute",
                        "callers lack: sample.wait: requires keyword queue");
    }

    private static List<String> breaks(List<String> released, List<String> today) {
        Set<String> names =
                released.stream().map(ReleasedPythonApiTest::name).collect(Collectors.toSet());
        return Stream.concat(
                        released.stream()
                                .filter(fact -> !today.contains(fact))
                                .map(fact -> "removed or changed: " + fact),
                        today.stream()
                                .filter(fact -> fact.contains(": requires "))
                                .filter(fact -> names.contains(name(fact)))
                                .filter(fact -> !released.contains(fact))
                                .map(fact -> "callers lack: " + fact))
                .toList();
    }

    private static String name(String fact) {
        return fact.substring(0, fact.indexOf(':'));
    }

    private List<String> describeSample(String source) throws Exception {
        Path sample = Files.createDirectories(folder.resolve("sample"));
        Files.writeString(sample.resolve("__init__.py"), source);
        return describe(sample);
    }

    private static List<String> describe(Path sources) throws IOException, InterruptedException {
        String script = RESOURCES.resolve("python_api.py").toString();
        Process python =
                new ProcessBuilder("python3", script, sources.toString())
                        .redirectErrorStream(true)
                        .start();
        List<String> lines = python.inputReader().readAllLines();
        assertThat(python.waitFor()).as(String.join("\n", lines)).isZero();
        return lines;
    }
}
