package io.stoker.dist.verb.tool;

import io.stoker.api.WaitHeaders;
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
import io.stoker.cli.config.LocalSignIn;
import io.stoker.cli.core.ExitCode;
import io.stoker.cli.core.Session;
import io.stoker.dist.assembly.DataDirectory;
import io.stoker.model.edge.Duplex;
import io.stoker.model.edge.Frames;
import io.stoker.spec.json.Json;
import io.stoker.spec.json.JsonWriter;
import io.stoker.trust.Authority;
import io.stoker.trust.Credentials;
import io.stoker.trust.Holder;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import javax.net.ServerSocketFactory;

/// `train answers`: answers the verbs of a training, over HTTP, HTTPS and a sign-in socket. It is
/// another process, because every verb loads all recorded classes at its start.
final class CannedController implements AutoCloseable {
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

    /// Fields that would lead a verb off its usual path.
    private static final Set<String> ABSENT = Set.of("array", "tasks", "missing", "warnings");

    private final ServerSocket server;
    private final ServerSocketChannel signIn;
    private final Path socket;
    private final String url;

    /// @param folder a new one, for the sign-in socket and the keys
    private CannedController(Path folder, boolean tls)
            throws IOException, GeneralSecurityException {
        socket = Files.createDirectory(folder).resolve("sign-in.sock");
        ServerSocketFactory sockets =
                tls ? withCertificate(socket) : ServerSocketFactory.getDefault();
        server = sockets.createServerSocket(0, 50, InetAddress.ofLiteral("127.0.0.1"));
        url = (tls ? "https" : "http") + "://127.0.0.1:" + server.getLocalPort();
        signIn = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
        signIn.bind(UnixDomainSocketAddress.of(socket));
        Thread.ofPlatform().daemon().start(() -> serve(server));
        Thread.ofPlatform().daemon().start(this::signIn);
    }

    /// Prints a folder, then a URL and a sign-in socket for HTTP and for HTTPS, and answers until
    /// nobody reads its output.
    static int run(Session session) throws IOException {
        Path home = Files.createTempDirectory("stoker-train-");
        try (var plain = new CannedController(home.resolve("http"), false);
                var secure = new CannedController(home.resolve("https"), true)) {
            PrintStream out = session.rawOut();
            List.of(home, plain.url, plain.socket, secure.url, secure.socket).forEach(out::println);
            while (!out.checkError()) {
                LockSupport.parkNanos(100_000_000);
                out.println();
            }
        } catch (GeneralSecurityException broken) {
            throw new IOException("training: " + broken, broken);
        } finally {
            DataDirectory.deleteAll(home);
        }
        return ExitCode.OK;
    }

    private static ServerSocketFactory withCertificate(Path socket)
            throws IOException, GeneralSecurityException {
        Path common = socket.resolveSibling("ca");
        Path own = Files.createDirectory(socket.resolveSibling("own"));
        Authority authority = Authority.open(common, InstantSource.system());
        Files.writeString(LocalSignIn.authority(socket), Authority.pem(authority.certificate()));
        KeyPair key = Credentials.newKey();
        Credentials.keep(
                own,
                key.getPrivate(),
                authority.issue(Holder.controller("c1"), key.getPublic(), List.of("127.0.0.1")));
        return Credentials.open(own, common, InstantSource.system(), _ -> {})
                .context(Optional.empty())
                .getServerSocketFactory();
    }

    @Override
    public void close() throws IOException {
        server.close();
        signIn.close();
    }

    private void signIn() {
        while (signIn.isOpen()) {
            try (SocketChannel caller = signIn.accept()) {
                caller.write(StandardCharsets.UTF_8.encode(url + "\ntraining\n"));
            } catch (IOException closed) {
                // the training is over
            }
        }
    }

    private static void serve(ServerSocket server) {
        while (!server.isClosed()) {
            try (Socket socket = server.accept()) {
                BufferedReader in =
                        new BufferedReader(
                                new InputStreamReader(
                                        socket.getInputStream(), StandardCharsets.ISO_8859_1));
                String first = in.readLine();
                String line = in.readLine();
                long length = 0;
                while (line != null && !line.isEmpty()) {
                    if (line.matches("Content-Length: \\d{1,9}")) {
                        length = Long.parseLong(line.substring(line.indexOf(' ') + 1));
                    }
                    line = in.readLine();
                }
                // Closing with unread input would reset the connection.
                in.skip(length);
                if (String.valueOf(first).contains("/stdout")) {
                    sendOutput(socket);
                    continue;
                }
                byte[] body =
                        JsonWriter.line(reply(String.valueOf(first)))
                                .getBytes(StandardCharsets.UTF_8);
                // Without `Connection: close`, so that verbs keep the connection as they usually
                // do.
                String head =
                        "HTTP/1.1 200 OK\r\n"
                                + WaitHeaders.WAITED
                                + ": 0\r\nContent-Length: "
                                + body.length
                                + "\r\n\r\n";
                socket.getOutputStream().write(head.getBytes(StandardCharsets.UTF_8));
                socket.getOutputStream().write(body);
            } catch (IOException closed) {
                // the client went away, or the training is over
            }
        }
    }

    private static void sendOutput(Socket socket) throws IOException {
        socket.getOutputStream()
                .write("HTTP/1.1 101 Switching Protocols\r\n\r\n".getBytes(StandardCharsets.UTF_8));
        try (Frames frames =
                Frames.over(
                        new Duplex(socket.getInputStream(), socket.getOutputStream(), socket))) {
            frames.write(Frames.Type.READY);
            frames.write(Frames.Type.DATA, "\n");
            frames.write(Frames.Type.EXIT, "0");
            frames.drain();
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

    /// {@return a value with its fields set} Jobs have ended and logs are empty, so no verb waits.
    private static Json sample(String name, Type type) {
        if (ABSENT.contains(name)) {
            return Json.NULL;
        }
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
        if (name.equals("complete")) {
            return Json.of(true);
        }
        return type == String.class
                ? Json.of(name.equals("state") ? "COMPLETED" : "2026-01-01T00:00:00Z")
                : Json.of(1);
    }
}
