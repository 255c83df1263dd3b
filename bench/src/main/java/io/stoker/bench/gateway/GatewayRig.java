package io.stoker.bench.gateway;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.stoker.bench.rig.HttpLink;
import io.stoker.bench.rig.LiveCluster;
import io.stoker.protocol.net.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/// A real cluster with stand-in replicas, a separate gateway before it, and nginx where it is
/// installed.
final class GatewayRig implements AutoCloseable {
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(120);

    private static final String NGINX =
            """
            daemon off; master_process off; pid %1$s/nginx.pid; error_log stderr;
            events {}
            http {
              access_log off; keepalive_requests 10000000;
              client_body_temp_path %1$s; proxy_temp_path %1$s; fastcgi_temp_path %1$s; uwsgi_temp_path %1$s; scgi_temp_path %1$s;
              upstream replica { server 127.0.0.1:%3$d; keepalive 64; keepalive_requests 10000000; }
              server {
                listen 127.0.0.1:%2$d;
                location / { proxy_pass http://replica; proxy_http_version 1.1; proxy_set_header Connection ""; proxy_buffering off; }
              }
            }
            """;

    /// Something that takes requests.
    ///
    /// @param process absent for a replica that is called directly
    record Target(String name, int port, String key, Optional<Process> process) {
        Target withKey(String other) {
            return new Target(name, port, other, process);
        }

        double cpuSeconds() {
            return process.flatMap(one -> one.info().totalCpuDuration())
                            .orElse(Duration.ZERO)
                            .toNanos()
                    / 1e9;
        }
    }

    private final LiveCluster cluster;
    private final Path folder;
    private final List<Process> processes = new ArrayList<>();

    GatewayRig(LiveCluster cluster) throws IOException {
        this.cluster = cluster;
        this.folder = Files.createTempDirectory("stoker-bench-");
    }

    /// Creates or changes a service.
    ///
    /// @return the ports of its replicas, once they are ready
    List<Integer> serve(String name, int replicas, Map<String, Integer> route)
            throws IOException, InterruptedException {
        List<String> run =
                List.of(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx256m",
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        StandInReplica.class.getName(),
                        "$PORT");
        Map<String, Object> file =
                Map.of(
                        "kind",
                        "Service",
                        "name",
                        name,
                        "gpus",
                        1,
                        "run",
                        run,
                        "replicas",
                        replicas,
                        "readiness",
                        Map.of("http", "/"),
                        "route",
                        route);
        try (HttpLink api = cluster.connect()) {
            LiveCluster.json(
                    api.post("/api/v1/services", new ObjectMapper().writeValueAsString(file)));
            List<Integer> ports = new ArrayList<>();
            for (long start = System.nanoTime(); ports.size() != replicas; ) {
                pause(start, "the replicas of " + name);
                ports.clear();
                for (JsonNode one :
                        LiveCluster.json(api.get("/api/v1/services/" + name + "/endpoints"))
                                .get("items")) {
                    ports.add(URI.create("http://" + one.get("address").asText()).getPort());
                }
            }
            return ports;
        }
    }

    /// {@return a key with every limit on, and none of them reached}
    String key(String user, String model) throws IOException {
        return secret(
                "keys",
                Map.of(
                        "user",
                        user,
                        "models",
                        List.of(model),
                        "rate",
                        "1M/s",
                        "maxOpen",
                        100_000,
                        "tokens",
                        "1000B/day"));
    }

    private String secret(String collection, Map<String, Object> body) throws IOException {
        try (HttpLink api = cluster.connect()) {
            return LiveCluster.json(
                            api.post(
                                    "/api/v1/" + collection,
                                    new ObjectMapper().writeValueAsString(body)))
                    .get("secret")
                    .asText();
        }
    }

    /// {@return the completion tokens that the controller has for a user}
    long completionTokens(String user) throws IOException {
        try (HttpLink api = cluster.connect()) {
            return LiveCluster.json(api.get("/api/v1/usage/tokens?user=" + user))
                    .at("/total/completionTokens")
                    .asLong();
        }
    }

    Target gateway(String stoker, String service) throws IOException, InterruptedException {
        int port = FreePorts.next();
        return start(
                "gateway",
                port,
                key("bench", service),
                stoker,
                "gateway",
                "--server",
                cluster.url(),
                "--gateway",
                "127.0.0.1:" + port,
                "--data-dir",
                folder.toString());
    }

    Target nginx(String program, int replicaPort) throws IOException, InterruptedException {
        int port = FreePorts.next();
        Path config =
                Files.writeString(
                        folder.resolve("nginx.conf"), NGINX.formatted(folder, port, replicaPort));
        return start("nginx", port, "", program, "-e", "stderr", "-c", config.toString());
    }

    private Target start(String name, int port, String key, String... command)
            throws IOException, InterruptedException {
        Path log = folder.resolve(name + ".txt");
        var builder = new ProcessBuilder(command);
        if (!key.isEmpty()) {
            builder.environment()
                    .put(
                            "STOKER_TOKEN",
                            secret("tokens", Map.of("user", "gateway", "role", "gateway")));
        }
        Process process = builder.redirectErrorStream(true).redirectOutput(log.toFile()).start();
        processes.add(process);
        for (long start = System.nanoTime(); !answers(port, "/healthz"); pause(start, name)) {
            if (!process.isAlive()) {
                throw new IOException(name + " ended: " + Files.readString(log));
            }
        }
        return new Target(name, port, key, Optional.of(process));
    }

    private static boolean answers(int port, String path) {
        try (HttpLink link = new HttpLink(port)) {
            return link.get(path).status() == 200;
        } catch (IOException notYet) {
            return false;
        }
    }

    private static void pause(long startNanos, String what)
            throws IOException, InterruptedException {
        if (System.nanoTime() - startNanos > TIMEOUT_NANOS) {
            throw new IOException("timeout waiting for " + what);
        }
        Thread.sleep(100);
    }

    @Override
    public void close() throws IOException {
        processes.forEach(process -> process.destroyForcibly().onExit().join());
        LiveCluster.delete(folder);
    }
}
