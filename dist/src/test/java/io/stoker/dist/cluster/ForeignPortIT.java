package io.stoker.dist.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.stoker.api.cluster.NewController;
import io.stoker.cli.config.Address;
import io.stoker.client.StokerClient;
import io.stoker.client.wire.JdkTransport;
import io.stoker.client.wire.ServerClient;
import io.stoker.dist.Shell;
import io.stoker.dist.TestWaits;
import io.stoker.model.edge.SocketOwners;
import io.stoker.protocol.net.FreePorts;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Credentials on loopback without TLS, beside the programs of other accounts. The controller is
/// `nobody`'s, and the impostor is `daemon`.
class ForeignPortIT {

    /// Passes connections on, as an SSH port forward does, and writes down what goes in.
    private static final String FORWARD =
            """
            import socket, sys, threading
            def copy(source, target, log):
                try:
                    while data := source.recv(65536):
                        log and log.write(data)
                        target.sendall(data)
                    target.shutdown(socket.SHUT_WR)
                except OSError:
                    pass
            port = socket.create_server(("127.0.0.1", int(sys.argv[1])))
            log = open(1, "wb", buffering=0)
            while True:
                caller = port.accept()[0]
                other = socket.create_connection(("127.0.0.1", int(sys.argv[2])))
                threading.Thread(target=copy, args=(caller, other, log)).start()
                threading.Thread(target=copy, args=(other, caller, None)).start()
            """;

    private static Path folder;
    private static LiveProcess controller;
    private static String token;
    private static int agentsPort;
    private final List<Process> started = new ArrayList<>();

    /// The capability lets the account read this build's classes.
    private static List<String> as(String account) {
        return List.of(
                "setpriv",
                "--reuid=" + account,
                "--securebits=+no_setuid_fixup",
                "--inh-caps=+dac_override",
                "--ambient-caps=+dac_override");
    }

    @BeforeAll
    static void startController(@TempDir Path temporary) throws Exception {
        assumeTrue(SocketOwners.own() == SocketOwners.ROOT, "skipped: other accounts need root");
        folder = temporary;
        Path data = folder.resolve("data");
        controller = LiveProcess.start(as("nobody"), "controller", folder, "--data-dir", "" + data);
        String agents = controller.awaitLine("  agents ");
        agentsPort = Integer.parseInt(agents.substring(agents.lastIndexOf(':') + 1));
        token = Files.readString(data.resolve("token")).strip();
    }

    @AfterAll
    static void stopController() {
        if (controller != null) {
            controller.close();
        }
    }

    @AfterEach
    void stopOthers() {
        started.forEach(one -> one.destroyForcibly().onExit().join());
    }

    private Process start(List<String> before, List<String> words, Path log) throws IOException {
        var builder = new ProcessBuilder(new ArrayList<>(before));
        builder.command().addAll(words);
        builder.environment().put("PYTHONPATH", Path.of("../python").toAbsolutePath().toString());
        builder.environment().put("STOKER_TOKEN", token);
        started.add(builder.redirectErrorStream(true).redirectOutput(log.toFile()).start());
        return started.getLast();
    }

    private record Forward(int port, Path log) {
        String url() {
            return "http://127.0.0.1:" + port;
        }
    }

    private Forward forward(String account, int from, int to) throws IOException {
        Path log = Files.createTempFile(folder, "forward", ".log");
        start(as(account), List.of("/usr/bin/python3", "-c", FORWARD, "" + from, "" + to), log);
        var address = new InetSocketAddress("127.0.0.1", from);
        TestWaits.await().until(() -> SocketOwners.listener(address).isPresent());
        return new Forward(from, log);
    }

    private Forward forwardToApi(String account) throws IOException {
        return forward(account, FreePorts.next(), URI.create(controller.url()).getPort());
    }

    private static int command(String url) {
        return new Shell(folder).set("STOKER_TOKEN", token).run("jobs", "--server", url).code();
    }

    private static String library(String url) {
        try (HttpClient http = HttpClient.newHttpClient()) {
            var servers = Map.of(URI.create(url), Optional.of(token));
            return new StokerClient(new ServerClient(servers, new JdkTransport(http), _ -> {}))
                    .identity()
                    .value()
                    .role();
        }
    }

    private String python(String url) throws Exception {
        Path log = Files.createTempFile(folder, "python", ".log");
        String text =
                "import stoker, sys; print(stoker.Client(sys.argv[1]).request('GET', '/api/v1/identity')['role'])";
        start(List.of(), List.of("/usr/bin/python3", "-B", "-c", text, url), log).waitFor();
        return Files.readString(log).strip();
    }

    @Test
    void anotherAccountsControllerAndOnesOwnForwardGetTheToken() throws Exception {
        for (String url : List.of(controller.url(), forwardToApi("root").url())) {
            assertThat(command(url)).isZero();
            assertThat(library(url)).isEqualTo("admin");
            assertThat(python(url)).isEqualTo("admin");
        }
    }

    @Test
    void anImpostorGetsNoTokenEvenIfItAsksTheController() throws Exception {
        Forward impostor = forwardToApi("daemon");

        assertThat(command(impostor.url())).isNotZero();
        assertThatThrownBy(() -> library(impostor.url())).hasMessageContaining("was not sent");
        assertThat(python(impostor.url())).contains("was not sent");
        assertThat(Files.readString(impostor.log()))
                .contains("/identity/proof")
                .doesNotContain(token.substring(token.length() - 64));
    }

    @Test
    void rootsAgentStaysWithTheAccountOfItsFirstController() throws Exception {
        Path log = folder.resolve("agent.log");
        start(List.of(), agent(agentsPort), log);
        Shell shell = new Shell(folder).set("STOKER_TOKEN", token);
        TestWaits.await()
                .until(() ->
                        shell.run("nodes", "--server", controller.url())
                                .out()
                                .contains("node-one"));
        stopOthers();

        Forward impostor = forward("daemon", FreePorts.next(), agentsPort);
        start(List.of(), agent(impostor.port()), log);

        TestWaits.await().until(() -> Files.readString(log).contains("user 1 listens there"));
        assertThat(Files.readString(impostor.log(), StandardCharsets.ISO_8859_1))
                .doesNotContain("node-one");
    }

    @Test
    void theRaftPortSpeaksWithNoImpostorInEitherDirection() throws Exception {
        var client =
                new StokerClient(
                        new ServerClient(URI.create(controller.url()), Optional.of(token)));
        String raft =
                client.connection()
                        .get("/api/v1/controllers")
                        .at("items")
                        .items()
                        .getFirst()
                        .at("spec.raft")
                        .text();
        int raftPort = Address.parse(raft).port();
        Forward caller = forward("daemon", FreePorts.next(), raftPort);
        try (Socket socket = new Socket("127.0.0.1", caller.port())) {
            // HTTP/2's preface and empty settings; the reply ends when the port hangs up.
            socket.getOutputStream()
                    .write(
                            "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\4\0\0\0\0\0"
                                    .getBytes(StandardCharsets.US_ASCII));
            socket.setSoTimeout(20_000);
            socket.getInputStream().readAllBytes();
        }
        controller.awaitLine("raft: refused a program of user 1 ");

        Forward member = forward("daemon", FreePorts.next(), raftPort);
        client.controllers()
                .join(
                        new NewController(
                                "second",
                                "127.0.0.1:" + member.port(),
                                FreePorts.nextAddress(),
                                FreePorts.nextAddress(),
                                null),
                        System.currentTimeMillis());
        // The leader connects again and again, and sends no call.
        TestWaits.await()
                .until(() ->
                        Files.readString(member.log(), StandardCharsets.ISO_8859_1)
                                        .split("PRI ")
                                        .length
                                > 2);
        assertThat(Files.readString(member.log(), StandardCharsets.ISO_8859_1))
                .doesNotContain("second");
    }

    private static List<String> agent(int port) {
        String data = folder.resolve("agent").toString();
        return LiveProcess.java(
                List.of(
                        "agent",
                        "--agents",
                        "127.0.0.1:" + port,
                        "--node-name",
                        "node-one",
                        "--data-dir",
                        data,
                        "--kernel-log",
                        "off",
                        "--gpus",
                        "0"));
    }
}
