package io.stoker.agent;

import io.grpc.netty.NettyChannelBuilder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;

/// An agent in a process of its own, so that a test can kill it.
final class AgentInAProcess {
    private AgentInAProcess() {}

    /// Runs until it is killed: arguments are the controller's port and the agent's directory.
    public static void main(String[] arguments) throws InterruptedException {
        var channel =
                NettyChannelBuilder.forAddress("127.0.0.1", Integer.parseInt(arguments[0]))
                        .usePlaintext()
                        .build();
        AgentConfig config = AgentConfig.of("node-1", Path.of(arguments[1])).withVirtualGpus(4);
        Agent.start(config, channel).guardLease();
        Thread.currentThread().join();
    }

    static Process launch(int port, Path directory, Path log) throws java.io.IOException {
        var command = new ArrayList<String>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        String classPath = System.getProperty("java.class.path");
        // The launcher's start-up cache needs its own jars first; they end the argument file.
        if (System.getProperty("stoker.test.java") instanceof String cached) {
            command.add("@" + cached);
            String jars = Files.readAllLines(Path.of(cached)).getLast();
            classPath = jars.replace("\"", "") + ":" + classPath;
        }
        Collections.addAll(
                command,
                "--enable-native-access=ALL-UNNAMED",
                "--sun-misc-unsafe-memory-access=allow",
                "-XX:+UseSerialGC",
                "-Xmx64m",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                classPath,
                AgentInAProcess.class.getName(),
                Integer.toString(port),
                directory.toString());
        return new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
                .start();
    }
}
