package io.stoker.kubernetes.edge;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.kubernetes.api.model.Cluster;
import io.fabric8.kubernetes.api.model.ExecConfig;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The credential plugin of a kubeconfig's user. It runs without a shell or a terminal.
record ExecPlugin(List<String> command, Map<String, String> environment) {
    private static final Logger LOG = LoggerFactory.getLogger(ExecPlugin.class);
    private static final int TIMEOUT_SECONDS = 50;
    private static final int MAX_OUTPUT_BYTES = 1 << 20;

    /// What a plugin returned. Parts that it left out are empty.
    record Credential(
            String authorization, String certificatePem, String keyPem, Instant expiresAt) {}

    static ExecPlugin of(ExecConfig exec, Cluster cluster, Path folder) throws IOException {
        var command = new ArrayList<>(List.of(program(exec, folder)));
        command.addAll(Objects.requireNonNullElse(exec.getArgs(), List.of()));
        var environment = new TreeMap<String, String>();
        if (exec.getEnv() != null) {
            exec.getEnv()
                    .forEach(one ->
                            environment.put(
                                    one.getName(), Objects.requireNonNullElse(one.getValue(), "")));
        }
        ObjectNode info =
                ApiServer.JSON
                        .createObjectNode()
                        .put("kind", "ExecCredential")
                        .put("apiVersion", exec.getApiVersion());
        ObjectNode spec = info.putObject("spec").put("interactive", false);
        if (Boolean.TRUE.equals(exec.getProvideClusterInfo())) {
            spec.set("cluster", clusterInfo(cluster, folder));
        }
        environment.put("KUBERNETES_EXEC_INFO", info.toString());
        return new ExecPlugin(command, environment);
    }

    private static String program(ExecConfig exec, Path folder) throws IOException {
        String name = Objects.requireNonNullElse(exec.getCommand(), "");
        Stream<Path> folders =
                name.contains("/")
                        ? Stream.of(folder)
                        : Stream.of(System.getenv().getOrDefault("PATH", "").split(":"))
                                .map(Path::of)
                                .filter(Path::isAbsolute);
        return folders.map(one -> one.resolve(name))
                .filter(file -> Files.isRegularFile(file) && Files.isExecutable(file))
                .findFirst()
                .orElseThrow(() ->
                        new IOException(
                                "exec.command: expected an executable program, found \"%s\"; %s"
                                        .formatted(
                                                name,
                                                oneLine(
                                                        Objects.requireNonNullElse(
                                                                exec.getInstallHint(),
                                                                "install it")))))
                .toString();
    }

    private static JsonNode clusterInfo(Cluster cluster, Path folder) throws IOException {
        var info =
                (ObjectNode) ApiServer.JSON.readTree(new KubernetesSerialization().asJson(cluster));
        if (Kubeconfig.isSet(cluster.getCertificateAuthority())) {
            info.put(
                    "certificate-authority-data",
                    Kubeconfig.base64(folder.resolve(cluster.getCertificateAuthority())));
        }
        for (JsonNode one : info.path("extensions")) {
            if (one.path("name").asText().equals("client.authentication.k8s.io/exec")) {
                info.set("config", one.get("extension"));
            }
        }
        return info.remove(List.of("extensions", "certificate-authority"));
    }

    Credential run() throws IOException, InterruptedException {
        var builder = new ProcessBuilder(command);
        builder.environment().putAll(environment);
        Process process = builder.start();
        try {
            process.getOutputStream().close();
            Future<String> output = read(process.getInputStream());
            Future<String> errors = read(process.getErrorStream());
            if (!process.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
                throw failure(
                        "did not end within %d s; it cannot ask for input here"
                                .formatted(TIMEOUT_SECONDS));
            }
            String warnings = oneLine(rest(errors));
            if (process.exitValue() != 0) {
                throw failure(
                        "ended with exit code %d: %s".formatted(process.exitValue(), warnings));
            }
            if (!warnings.isEmpty()) {
                LOG.info("Kubernetes: the credential plugin says: {}", warnings);
            }
            return credential(rest(output));
        } finally {
            if (process.isAlive()) {
                process.descendants().forEach(ProcessHandle::destroyForcibly);
                process.destroyForcibly();
            }
        }
    }

    private static Future<String> read(InputStream stream) {
        var text =
                new FutureTask<>(() -> {
                    try (stream) {
                        return new String(
                                stream.readNBytes(MAX_OUTPUT_BYTES), StandardCharsets.UTF_8);
                    }
                });
        Thread.ofPlatform().daemon().name("kubernetes-plugin").start(text);
        return text;
    }

    /// A child of the plugin may keep the pipe open.
    private static String rest(Future<String> text) throws InterruptedException {
        try {
            return text.get(5, TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException unfinished) {
            return "";
        }
    }

    /// No message quotes the output, which may hold a secret.
    private Credential credential(String output) throws IOException {
        JsonNode status;
        Instant expiresAt;
        try {
            status =
                    ApiServer.JSON
                            .valueToTree(new KubernetesSerialization().unmarshal(output, Map.class))
                            .path("status");
            String expiry = status.path("expirationTimestamp").asText("");
            expiresAt = expiry.isEmpty() ? Instant.MAX : OffsetDateTime.parse(expiry).toInstant();
        } catch (RuntimeException malformed) {
            throw failure("printed no valid ExecCredential");
        }
        String token = status.path("token").asText("");
        String certificate = status.path("clientCertificateData").asText("");
        String key = status.path("clientKeyData").asText("");
        if (certificate.isEmpty() != key.isEmpty() || token.isEmpty() && key.isEmpty()) {
            throw failure("returned neither a token nor a certificate with its key");
        }
        return new Credential(
                token.isEmpty() ? "" : Kubeconfig.bearer("status.token", token),
                certificate,
                key,
                expiresAt);
    }

    private IOException failure(String what) {
        return new IOException("the credential plugin " + command.getFirst() + " " + what);
    }

    private static String oneLine(String text) {
        return "%.500s".formatted(text.replaceAll("[\\s\\p{Cntrl}]+", " ").strip());
    }
}
