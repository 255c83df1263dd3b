package io.stoker.bench.rig;

import io.stoker.dist.recovery.ProcessWords;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// A real `stoker agent` beside a live cluster, in a throw-away directory, which may be killed or
/// frozen. Closing it stops it and its workers, and deletes the directory.
public final class LiveAgent implements AutoCloseable {

    private static final long STOP_SECONDS = 20;

    private final List<String> command;
    private final Path folder;
    private final String name;
    private Process process;

    /// @param stoker path of the `stoker` command
    /// @param slots virtual GPU slots of its node
    public LiveAgent(String stoker, LiveCluster cluster, String name, int slots)
            throws IOException {
        this(stoker, cluster.agents(), cluster.url(), name, slots);
    }

    /// @param agents where controllers listen for agents, with commas between
    /// @param url of the API
    LiveAgent(String stoker, String agents, String url, String name, int slots) throws IOException {
        this(List.of(stoker, "agent", "--agents", agents, "--server", url), name, slots);
    }

    /// @param begin the command line up to what concerns the node itself
    LiveAgent(List<String> begin, String name, int slots) throws IOException {
        this.name = name;
        this.folder = Files.createTempDirectory("stoker-bench-" + name + "-");
        this.command = new ArrayList<>(begin);
        command.addAll(List.of("--data-dir", folder.toString(), "--node-name", name));
        command.addAll(List.of("--gpus", Integer.toString(slots)));
        this.process = launch();
    }

    public String name() {
        return name;
    }

    private Process launch() throws IOException {
        return new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(
                        ProcessBuilder.Redirect.appendTo(folder.resolve("out.txt").toFile()))
                .start();
    }

    /// Kills the agent with SIGKILL and starts it again. Its workers go on.
    public void killAndRestart() throws IOException, InterruptedException {
        process.destroyForcibly().waitFor();
        process = launch();
    }

    /// Stops the agent from running, and not its workers.
    public void freeze() throws IOException, InterruptedException {
        signal("-STOP", process.pid());
    }

    /// Lets a frozen agent go on.
    public void thaw() throws IOException, InterruptedException {
        signal("-CONT", process.pid());
    }

    /// Sends a signal such as `-STOP` to an agent or one of its workers.
    public static void signal(String signal, long processId)
            throws IOException, InterruptedException {
        String pid = Long.toString(processId);
        int code = new ProcessBuilder("kill", signal, pid).start().waitFor();
        if (code != 0) {
            throw new IOException("kill %s %s: exit code %d".formatted(signal, pid, code));
        }
    }

    @Override
    public void close() throws IOException {
        try {
            if (process.isAlive()) {
                thaw();
            }
            process.destroy();
            if (!process.waitFor(STOP_SECONDS, TimeUnit.SECONDS)) {
                process.destroyForcibly().waitFor();
            }
        } catch (InterruptedException e) {
            process.destroyForcibly();
            Thread.currentThread().interrupt();
        }
        ProcessWords.endWorkersBelow(folder);
        LiveCluster.delete(folder);
    }
}
