package io.stoker.dist.assembly;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.cli.Main;
import io.stoker.cli.core.ExitCode;
import io.stoker.dist.TestWaits;
import io.stoker.dist.cluster.LiveProcess;
import io.stoker.protocol.net.FreePorts;
import io.stoker.testing.Slow;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;

@Slow
class LifetimeIT {

    /// Runs a verb, and asks for more than the heap once the daemon is up.
    public static void main(String[] words) throws Exception {
        Thread.ofPlatform()
                .daemon()
                .start(() -> {
                    // Ratis sets a handler of its own while the journal opens.
                    // Not Awaitility: at its end it restores the handler that it found at first.
                    while (!String.valueOf(Thread.getDefaultUncaughtExceptionHandler())
                            .contains(Lifetime.class.getName())) {
                        TestWaits.pause(Duration.ofMillis(50));
                    }
                    try {
                        Arrays.fill(new long[1 << 30], 1);
                    } catch (OutOfMemoryError full) {
                        if (System.getenv("LOGGED_BY").equals("none")) {
                            throw full;
                        }
                        LoggerFactory.getLogger(System.getenv("LOGGED_BY"))
                                .debug("channel {} failed", 1, new IllegalStateException(full));
                    }
                });
        Main.main(words);
    }

    @ParameterizedTest
    @CsvSource({"controller,none", "agent,none", "agent,io.netty"})
    void aDaemonWithoutMemoryExitsWithACodeThatItsUnitRestarts(
            String verb, String loggedBy, @TempDir Path folder) throws Exception {
        List<String> command =
                LiveProcess.java(
                        List.of(verb, "--data-dir", "data", "--agents", FreePorts.nextAddress()));
        command.addAll(
                verb.equals("agent")
                        ? List.of("--gpus", "1")
                        : List.of(
                                "--http", FreePorts.nextAddress(),
                                "--raft", FreePorts.nextAddress(),
                                "--gateway", "off"));
        command.set(command.indexOf(Main.class.getName()), LifetimeIT.class.getName());
        // An argument file need not name the classes of the tests.
        String classPath = "--class-path=" + System.getProperty("java.class.path");
        command.replaceAll(word -> word.startsWith("@") ? classPath : word);
        Path log = folder.resolve("log");
        var builder = new ProcessBuilder(command).directory(folder.toFile());
        builder.environment().put("HOME", folder.toString());
        builder.environment().put("LOGGED_BY", loggedBy);
        Process daemon = builder.redirectErrorStream(true).redirectOutput(log.toFile()).start();
        try {
            assertThat(daemon.waitFor(2, TimeUnit.MINUTES)).isTrue();
        } finally {
            daemon.destroyForcibly();
        }

        assertThat(Files.readString(log)).contains("fatal error: Java heap space");
        assertThat(daemon.exitValue()).isEqualTo(ExitCode.FAILURE);
        assertThat(Files.readAllLines(Path.of("../deploy/systemd/stoker-" + verb + ".service")))
                .contains("Restart=always")
                .noneMatch(line -> line.matches("RestartPreventExitStatus=.*\\b1\\b.*"));
    }
}
