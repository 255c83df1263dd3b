package io.stoker.dist.cluster;

import io.stoker.dist.Shell;
import io.stoker.protocol.net.FreePorts;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/// A `stoker` process of its own, on loopback and free ports, with the test's class path.
public final class LiveProcess implements AutoCloseable {
    private static final long PATIENCE_SECONDS = 40;
    private final List<String> command;
    private final Path folder;
    private final int httpPort;
    private Process process;
    private BlockingQueue<String> lines;

    private LiveProcess(List<String> command, Path folder, int httpPort) throws IOException {
        this.command = command;
        this.folder = folder;
        this.httpPort = httpPort;
        this.lines = new LinkedBlockingQueue<>();
        this.process = launch();
    }

    /// Starts a verb and waits until it says where it is.
    public static LiveProcess start(String verb, Path folder, String... more) throws Exception {
        return start(List.of(), verb, folder, more);
    }

    /// @param variables each `NAME=VALUE`
    static LiveProcess start(List<String> variables, String verb, Path folder, String... more)
            throws Exception {
        int http = FreePorts.next();
        List<String> words = new ArrayList<>(List.of(verb, "--http", "127.0.0.1:" + http));
        words.addAll(
                List.of("--raft", FreePorts.nextAddress(), "--agents", FreePorts.nextAddress()));
        words.addAll(List.of(more));
        List<String> command = new ArrayList<>(List.of("env"));
        command.addAll(variables);
        command.addAll(java(words));
        LiveProcess live = new LiveProcess(command, folder, http);
        live.awaitUp();
        return live;
    }

    /// {@return a command line that runs `stoker` with these words}
    public static List<String> java(List<String> words) {
        return java("512m", words);
    }

    /// The same with another size of the heap.
    public static List<String> java(String heap, List<String> words) {
        // A build that runs in the background or under nohup ignores INT or HUP, and a child
        // inherits that.
        List<String> command = new ArrayList<>(List.of("env", "--default-signal"));
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(
                List.of(
                        "--enable-native-access=ALL-UNNAMED",
                        "--sun-misc-unsafe-memory-access=allow",
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1",
                        "-Xmx" + heap));
        // The file names the class path and an ahead-of-time cache, which shortens the start.
        String arguments = System.getProperty("stoker.test.java");
        command.addAll(
                arguments == null
                        ? List.of("-cp", System.getProperty("java.class.path"))
                        : List.of("@" + arguments));
        command.add("io.stoker.cli.Main");
        command.addAll(words);
        return command;
    }

    private Process launch() throws IOException {
        ProcessBuilder builder =
                new ProcessBuilder(command).directory(folder.toFile()).redirectErrorStream(true);
        Map<String, String> environment = builder.environment();
        environment.put("HOME", folder.toString());
        environment.remove("STOKER_SERVER");
        environment.remove("XDG_STATE_HOME");
        Process started = builder.start();
        BlockingQueue<String> heard = lines;
        Thread.ofPlatform()
                .daemon()
                .start(() -> {
                    try (InputStream in = started.getInputStream();
                            BufferedReader reader =
                                    new BufferedReader(
                                            new java.io.InputStreamReader(
                                                    in, StandardCharsets.UTF_8))) {
                        reader.lines().forEach(heard::add);
                    } catch (IOException | java.io.UncheckedIOException ended) {
                        // the process is gone
                    }
                    heard.add("(end of output)");
                });
        return started;
    }

    /// Kills the process without warning and starts it again.
    void killAndRestart() throws Exception {
        kill();
        restart();
    }

    /// Kills the process without warning.
    void kill() throws InterruptedException {
        process.destroyForcibly().waitFor();
    }

    /// Sends it a signal, such as `STOP`.
    void signal(String name) throws Exception {
        new ProcessBuilder("kill", "-" + name, Long.toString(process.pid())).start().waitFor();
    }

    /// Starts it again after its death.
    void restart() throws Exception {
        lines = new LinkedBlockingQueue<>();
        process = launch();
        awaitUp();
    }

    /// Asks it to stop, as Ctrl-C does.
    ///
    /// @return its exit code
    int stop() throws InterruptedException {
        process.destroy();
        if (!process.waitFor(PATIENCE_SECONDS, TimeUnit.SECONDS)) {
            throw new AssertionError("it does not stop");
        }
        return process.exitValue();
    }

    /// {@return command lines of the user who started it, which find its token by themselves}
    public Shell shell() {
        return new Shell(folder)
                .set("STOKER_SERVER", url())
                .set("XDG_STATE_HOME", folder.resolve(".local/state").toString());
    }

    /// {@return the address of its port for agents}
    String agentsAddress() {
        return command.get(command.lastIndexOf("--agents") + 1);
    }

    /// Starts the agent of another node, which the caller ends.
    Process agent(String name, int gpus) throws IOException {
        var builder =
                new ProcessBuilder(
                                java(
                                        List.of(
                                                "agent",
                                                "--agents",
                                                agentsAddress(),
                                                "--server",
                                                url(),
                                                "--node-name",
                                                name,
                                                "--gpus",
                                                Integer.toString(gpus),
                                                "--data-dir",
                                                folder + "/" + name)))
                        .redirectErrorStream(true)
                        .redirectOutput(folder.resolve(name + ".log").toFile());
        builder.environment().put("HOME", folder.toString());
        builder.environment().remove("XDG_STATE_HOME");
        return builder.start();
    }

    public String url() {
        return "http://127.0.0.1:" + httpPort;
    }

    /// {@return the first line with this text, from now on} Only the test's timeout limits the
    /// wait: a start takes seconds of CPU, which a busy machine stretches without bound.
    String awaitLine(String text) {
        List<String> seen = new ArrayList<>();
        try {
            for (String line = lines.take(); !line.equals("(end of output)"); line = lines.take()) {
                if (line.contains(text)) {
                    return line;
                }
                seen.add(line);
            }
        } catch (InterruptedException timeout) {
            Thread.currentThread().interrupt();
        }
        throw new AssertionError("expected a line with '" + text + "', found " + seen);
    }

    /// Ends the process if it does not come up, because then no test has it to close.
    private void awaitUp() throws IOException {
        try {
            awaitLine("Stoker is up at ");
            new Socket(InetAddress.getLoopbackAddress(), httpPort).close();
        } catch (IOException | AssertionError failed) {
            close();
            throw failed;
        }
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().orTimeout(PATIENCE_SECONDS, TimeUnit.SECONDS).join();
    }
}
