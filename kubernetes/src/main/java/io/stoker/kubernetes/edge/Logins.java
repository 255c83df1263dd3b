package io.stoker.kubernetes.edge;

import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.http.HttpClient;
import io.fabric8.kubernetes.client.http.HttpRequest;
import io.fabric8.kubernetes.client.jdkhttp.JdkHttpClientFactory;
import io.fabric8.kubernetes.client.utils.TokenRefreshInterceptor;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps the credentials of a kubeconfig current. The file is read again each minute and after a
/// 401; a plugin runs again when its credential has expired or was refused. Without the credentials
/// that the file names, no request is sent.
final class Logins implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Logins.class);
    private static final Duration REREAD_AFTER = Duration.ofMinutes(1);

    /// Keeps a failing plugin from running for each request.
    private static final Duration MIN_PAUSE = Duration.ofSeconds(1);

    /// Longer than any request or watch.
    private static final int OLD_CLIENT_MINUTES = 2;

    /// All that a request needs.
    record Login(HttpClient http, String base, Map<String, List<String>> headers) {
        HttpRequest.Builder request(String path) {
            HttpRequest.Builder request = http.newHttpRequestBuilder().uri(base + path);
            headers.forEach((name, values) -> values.forEach(value -> request.header(name, value)));
            return request;
        }
    }

    private final Path file;
    private final Config first;
    private final ReentrantLock lock = new ReentrantLock();

    // Guarded by the lock.
    private CompletableFuture<Login> current =
            CompletableFuture.failedFuture(new IOException("not logged in"));
    private Instant refusedAt = Instant.MIN;
    private @Nullable Thread renewal;

    // Written by one renewal at a time.
    private volatile Instant renewAt = Instant.MIN;
    private volatile HttpClient http;
    private List<String> certificates = List.of();
    private ExecPlugin.@Nullable Credential credential;

    /// Null inside a pod, where the library rotates the service account's token.
    private volatile @Nullable Kubeconfig kubeconfig;

    /// Runs no plugin, so a controller starts while its identity provider is away.
    Logins(String source) throws IOException, GeneralSecurityException {
        file = Path.of(source);
        if (source.equals(ApiServer.IN_CLUSTER)) {
            first = Config.autoConfigure(null);
            http = builder(first).build();
            current = CompletableFuture.completedFuture(new Login(http, server(), Map.of()));
        } else {
            Kubeconfig read = Kubeconfig.read(file, null);
            kubeconfig = read;
            first = read.config();
            certificates = certificates(first);
            http = client(first);
        }
    }

    String server() {
        return first.getMasterUrl().replaceFirst("/$", "");
    }

    String namespace() {
        return Kubeconfig.isSet(first.getNamespace()) ? first.getNamespace() : "default";
    }

    /// Never blocks. Requests that come during a renewal share it.
    ///
    /// @param refused a login that got a 401
    CompletableFuture<Login> get(@Nullable Login refused) {
        lock.lock();
        try {
            Instant now = Instant.now();
            boolean replace =
                    current.state() == Future.State.SUCCESS
                            && current.resultNow() == refused
                            && now.isAfter(refusedAt.plus(MIN_PAUSE));
            if (kubeconfig instanceof Kubeconfig known
                    && current.isDone()
                    && (replace || now.isAfter(renewAt))) {
                refusedAt = replace ? now : refusedAt;
                var next = new CompletableFuture<Login>();
                current = next;
                renewal =
                        Thread.ofVirtual()
                                .name("kubernetes-login")
                                .start(() -> renew(known, replace, next));
            }
            return current;
        } finally {
            lock.unlock();
        }
    }

    private void renew(Kubeconfig known, boolean refused, CompletableFuture<Login> result) {
        try {
            Kubeconfig read = reread(known);
            kubeconfig = read;
            if (refused || !read.plugin().equals(known.plugin())) {
                credential = null;
            }
            result.complete(logIn(read));
        } catch (IOException
                | GeneralSecurityException
                | InterruptedException
                | RuntimeException failed) {
            credential = null;
            renewAt = Instant.now().plus(MIN_PAUSE);
            result.completeExceptionally(unusable(file.toString(), failed));
        }
    }

    /// Stays with the first context and server: `kubectl config use-context` must not point a
    /// running controller at another cluster.
    private Kubeconfig reread(Kubeconfig known) {
        try {
            Kubeconfig read =
                    Files.isRegularFile(file) ? Kubeconfig.read(file, known.context()) : known;
            if (read.config().getMasterUrl().equals(first.getMasterUrl())) {
                return read;
            }
            LOG.warn("Kubernetes: {} names another server now; restart to use it", file);
        } catch (IOException | RuntimeException failed) {
            LOG.warn(
                    "Kubernetes: keeping the earlier {}",
                    unusable(file.toString(), failed).getMessage());
        }
        return known;
    }

    private Login logIn(Kubeconfig read)
            throws IOException, GeneralSecurityException, InterruptedException {
        Config config = read.config();
        renewAt = Instant.now().plus(REREAD_AFTER);
        String authorization =
                read.plugin().isPresent()
                        ? usePlugin(read.plugin().get(), config)
                        : read.authorization();
        Map<String, List<String>> headers = read.impersonation();
        if (!authorization.isEmpty()) {
            headers.put("Authorization", List.of(authorization));
        }
        List<String> wanted = certificates(config);
        // Open connections keep the certificate of their handshake.
        if (!wanted.equals(certificates)) {
            HttpClient old = http;
            http = client(config);
            certificates = wanted;
            CompletableFuture.delayedExecutor(OLD_CLIENT_MINUTES, TimeUnit.MINUTES)
                    .execute(old::close);
        }
        return new Login(
                http,
                Kubeconfig.isSet(config.getTlsServerName())
                        ? ServerNameClients.byAddress(config).replaceFirst("/$", "")
                        : server(),
                headers);
    }

    /// {@return the plugin's authorization} Its certificate goes into `config`.
    private String usePlugin(ExecPlugin plugin, Config config)
            throws IOException, InterruptedException {
        ExecPlugin.Credential valid =
                credential != null && Instant.now().isBefore(credential.expiresAt())
                        ? credential
                        : plugin.run();
        credential = valid;
        if (valid.expiresAt().isBefore(renewAt)) {
            renewAt = Collections.max(List.of(valid.expiresAt(), Instant.now().plus(MIN_PAUSE)));
        }
        if (!valid.keyPem().isEmpty()) {
            config.setClientCertData(base64(valid.certificatePem()));
            config.setClientKeyData(base64(valid.keyPem()));
            config.setClientKeyAlgo(valid.keyPem().contains("BEGIN EC ") ? "EC" : "RSA");
        }
        return valid.authorization();
    }

    private static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }

    private static List<String> certificates(Config config) throws IOException {
        return List.of(
                content(config.getClientCertData(), config.getClientCertFile()),
                content(config.getCaCertData(), config.getCaCertFile()));
    }

    private static String content(@Nullable String data, @Nullable String path) throws IOException {
        if (data != null) {
            return data;
        }
        return path == null || path.isEmpty() ? "" : Kubeconfig.base64(Path.of(path));
    }

    private static HttpClient client(Config config) throws IOException, GeneralSecurityException {
        return builder(config).addOrReplaceInterceptor(TokenRefreshInterceptor.NAME, null).build();
    }

    private static HttpClient.Builder builder(Config config)
            throws IOException, GeneralSecurityException {
        ClientKey.convertEllipticCurveKey(config);
        config.setRequestRetryBackoffLimit(0);
        config.setUserAgent("stoker");
        JdkHttpClientFactory factory =
                Kubeconfig.isSet(config.getTlsServerName())
                        ? new ServerNameClients(config)
                        : new JdkHttpClientFactory();
        return factory.newBuilder(config).tlsServerName("");
    }

    /// Takes only a message's first line: a parser quotes the file, with its secrets, below it.
    static IOException unusable(String source, Exception failure) {
        String why =
                switch (Objects.<Throwable>requireNonNullElse(failure.getCause(), failure)) {
                    case NullPointerException _ -> "it is empty or incomplete";
                    case NoSuchFileException missing -> missing.getFile() + " does not exist";
                    case Throwable other ->
                            Objects.requireNonNullElse(other.getMessage(), other.toString())
                                    .lines()
                                    .findFirst()
                                    .orElse("");
                };
        return new IOException(
                "kubeconfig: %s cannot be used (%s); try it with `kubectl --kubeconfig FILE get nodes`"
                        .formatted(source, why),
                failure);
    }

    @Override
    public void close() {
        lock.lock();
        try {
            renewAt = Instant.MAX;
            if (renewal != null) {
                renewal.interrupt();
            }
        } finally {
            lock.unlock();
        }
        http.close();
    }
}
