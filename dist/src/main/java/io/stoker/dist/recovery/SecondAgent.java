package io.stoker.dist.recovery;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/// An agent in a process of its own on this machine, which may be killed and started again. In a
/// session of its own, so that Ctrl-C in a terminal reaches only who started it. It ends when that
/// process is gone, however it ended.
final class SecondAgent implements AutoCloseable {
    private static final long STOP_SECONDS = 10;

    /// Becomes a program, beside which a reader waits for the end of a pipe that nobody writes to:
    /// the kernel closes it when who made it is gone. By then the program's number may belong to
    /// another one, unless it is still the reader's parent.
    private static final String TIED =
            """
            exec 3<&0 < /dev/null
            {
              read -r _ <&3
              read -r _ _ _ parent _ < /proc/self/stat
              [ "$parent" = $$ ] && kill $$
            } > /dev/null 2>&1 &
            exec "$@" 3<&-
            """;

    private final String nodeName;
    private final List<String> command;
    private final Path output;
    private Optional<Process> process = Optional.empty();

    /// @param agents where the controller listens for agents, `HOST:PORT`
    /// @param server the API's address as workers reach it
    /// @param data the agent's own directory
    SecondAgent(String nodeName, int gpus, String agents, String server, Path data)
            throws IOException {
        this.nodeName = nodeName;
        this.output = Files.createDirectories(data).resolve("output.txt");
        this.command =
                new ArrayList<>(
                        List.of(
                                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                                "--enable-native-access=ALL-UNNAMED",
                                "--sun-misc-unsafe-memory-access=allow",
                                "-XX:+UseSerialGC",
                                "-XX:TieredStopAtLevel=1",
                                "-Xmx256m",
                                "-cp",
                                System.getProperty("java.class.path"),
                                "io.stoker.cli.Main",
                                "agent"));
        command.addAll(List.of("--agents", agents, "--server", server, "--node-name", nodeName));
        command.addAll(List.of("--gpus", Integer.toString(gpus), "--data-dir", data.toString()));
    }

    String nodeName() {
        return nodeName;
    }

    /// Starts it.
    ///
    /// @return its process number
    long start() throws IOException {
        Process started =
                new ProcessBuilder(tied(command))
                        .redirectErrorStream(true)
                        .redirectOutput(ProcessBuilder.Redirect.appendTo(output.toFile()))
                        .start();
        process = Optional.of(started);
        return started.pid();
    }

    /// {@return a command that runs `argv` until this process is gone}
    static List<String> tied(List<String> argv) {
        List<String> all = new ArrayList<>(List.of("setsid", "/bin/sh", "-c", TIED, "stoker-tied"));
        all.addAll(argv);
        return all;
    }

    /// {@return whether it runs}
    boolean alive() {
        return process.filter(Process::isAlive).isPresent();
    }

    /// Kills it with SIGKILL.
    ///
    /// @return its process number
    long kill() {
        return process.orElseThrow().destroyForcibly().pid();
    }

    @Override
    public void close() {
        process.ifPresent(running -> {
            running.destroy();
            try {
                if (!running.waitFor(STOP_SECONDS, TimeUnit.SECONDS)) {
                    running.destroyForcibly().waitFor();
                }
            } catch (InterruptedException hurry) {
                running.destroyForcibly();
                Thread.currentThread().interrupt();
            }
        });
    }
}
