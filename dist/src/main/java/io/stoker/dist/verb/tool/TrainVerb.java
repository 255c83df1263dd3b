package io.stoker.dist.verb.tool;

import io.stoker.api.cluster.Cluster;
import io.stoker.api.cluster.ClusterEvent;
import io.stoker.api.cluster.ServerVersion;
import io.stoker.api.cluster.Simulation;
import io.stoker.api.explain.Why;
import io.stoker.api.job.Job;
import io.stoker.api.job.LogLines;
import io.stoker.api.node.Fault;
import io.stoker.api.node.Gpu;
import io.stoker.api.node.Node;
import io.stoker.api.policy.Queue;
import io.stoker.cli.core.Arguments;
import io.stoker.cli.core.CommandTree;
import io.stoker.cli.core.ExitCode;
import io.stoker.cli.core.NamedVerb;
import io.stoker.cli.core.Options;
import io.stoker.cli.core.Session;
import io.stoker.cli.core.Terminal;
import io.stoker.cli.core.Verb;
import io.stoker.spec.json.Json;
import io.stoker.spec.json.JsonWriter;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.io.PrintStream;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import picocli.CommandLine.Model.CommandSpec;

/// `stoker train`: runs the client verbs once against canned answers, so that the launcher can
/// record which classes they load. Not shown to people.
public final class TrainVerb extends NamedVerb {
    /// The reply to a request: the first type whose path it contains.
    private static final List<Map.Entry<String, Class<?>>> REPLIES =
            List.of(
                    Map.entry("/lines", LogLines.class),
                    Map.entry("/why", Why.class),
                    Map.entry("/events", ClusterEvent.class),
                    Map.entry("/jobs", Job.class),
                    Map.entry("/nodes", Node.class),
                    Map.entry("/gpus", Gpu.class),
                    Map.entry("/queues", Queue.class),
                    Map.entry("/faults", Fault.class),
                    Map.entry("/cluster", Cluster.class),
                    Map.entry("/simulation", Simulation.class),
                    Map.entry("/", ServerVersion.class));

    private final Supplier<List<Verb>> verbs;

    /// @param verbs all verbs
    public TrainVerb(Supplier<List<Verb>> verbs) {
        super(
                "train",
                Group.TOOLS,
                "Record which classes verbs load (used by the launcher).",
                List.of("stoker train verbs", "stoker train server", "stoker train simulator"));
        this.verbs = verbs;
    }

    @Override
    public boolean hidden() {
        return true;
    }

    @Override
    public void declare(CommandSpec spec) {
        Options.words(spec, "WHAT", "verbs, server, simulator, or controller piped into agent.");
    }

    @Override
    public int run(Arguments arguments, Session session) throws IOException {
        if (arguments.positionals().contains("server")) {
            return ServerTraining.run(session);
        }
        if (arguments.positionals().contains("controller")) {
            return AgentTraining.controller(session);
        }
        if (arguments.positionals().contains("agent")) {
            return AgentTraining.agent(session);
        }
        if (arguments.positionals().contains("simulator")) {
            return SimulatorTraining.run();
        }
        try (ServerSocket server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            Thread.ofPlatform().daemon().start(() -> serve(server));
            Session quiet =
                    new Session(
                            InputStream.nullInputStream(),
                            new PrintStream(
                                    OutputStream.nullOutputStream(), true, StandardCharsets.UTF_8),
                            new PrintStream(
                                    OutputStream.nullOutputStream(), true, StandardCharsets.UTF_8),
                            new Terminal(true, true, true, true, 120),
                            Map.of("STOKER_SERVER", "http://127.0.0.1:" + server.getLocalPort()),
                            Map.of(),
                            session.workingDirectory());
            CommandTree tree = new CommandTree(verbs.get());
            for (String line :
                    List.of(
                            "jobs",
                            "jobs -o json",
                            "jobs -a -o yaml",
                            "job 1",
                            "why 1",
                            "logs 1",
                            "nodes",
                            "gpus",
                            "queues",
                            "status",
                            "events",
                            "fault list",
                            "sim status",
                            "submit -- true",
                            "submit - --dry-run",
                            "run -- true",
                            "cancel 1",
                            "drain n01",
                            "config show --origin",
                            "version",
                            "--help",
                            "jobs --help",
                            "jbos",
                            "jobs --wat")) {
                tree.run(List.of(line.split(" ")), quiet);
            }
        }
        return ExitCode.OK;
    }

    private static void serve(ServerSocket server) {
        while (!server.isClosed()) {
            try (Socket socket = server.accept()) {
                BufferedReader in =
                        new BufferedReader(
                                new InputStreamReader(
                                        socket.getInputStream(), StandardCharsets.UTF_8));
                String first = in.readLine();
                String line = in.readLine();
                while (line != null && !line.isEmpty()) {
                    line = in.readLine();
                }
                byte[] body =
                        JsonWriter.line(reply(String.valueOf(first)))
                                .getBytes(StandardCharsets.UTF_8);
                String head =
                        "HTTP/1.1 200 OK\r\nContent-Length: "
                                + body.length
                                + "\r\nConnection: close\r\n\r\n";
                socket.getOutputStream().write(head.getBytes(StandardCharsets.UTF_8));
                socket.getOutputStream().write(body);
            } catch (IOException closed) {
                // the client went away, or the training is over
            }
        }
    }

    private static Json reply(String request) {
        Class<?> type =
                REPLIES.stream()
                        .filter(each -> request.contains(each.getKey()))
                        .findFirst()
                        .<Class<?>>map(Map.Entry::getValue)
                        .orElse(Job.class);
        Json one = sample("", type);
        return request.contains("limit=")
                ? new Json.Obj(Map.of("items", new Json.Arr(List.of(one))))
                : one;
    }

    /// {@return a value with every field set} Jobs have ended and logs are empty, so no verb waits.
    private static Json sample(String name, Type type) {
        if (type instanceof ParameterizedType generic) {
            boolean filled = generic.getRawType() == List.class && !name.equals("items");
            return filled
                    ? new Json.Arr(List.of(sample("", generic.getActualTypeArguments()[0])))
                    : Json.NULL;
        }
        if (type instanceof Class<?> plain && plain.isRecord()) {
            Map<String, Json> fields = new LinkedHashMap<>();
            for (RecordComponent each : plain.getRecordComponents()) {
                fields.put(each.getName(), sample(each.getName(), each.getGenericType()));
            }
            return new Json.Obj(fields);
        }
        return type == String.class
                ? Json.of(name.equals("state") ? "COMPLETED" : "2026-01-01T00:00:00Z")
                : Json.of(1);
    }
}
