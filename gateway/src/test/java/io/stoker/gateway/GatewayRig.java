package io.stoker.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.stoker.api.service.GatewayCaller;
import io.stoker.api.service.GatewayUpdate;
import io.stoker.api.service.GatewayUsage;
import io.stoker.api.service.KeyBudgets;
import io.stoker.api.service.RoutingOptions;
import io.stoker.api.service.RoutingTable;
import io.stoker.gateway.http.TrustedProxies;
import io.stoker.protocol.net.FreePorts;
import io.stoker.server.access.AccessConfig;
import io.stoker.server.http.pipeline.HttpConfig;
import io.stoker.server.listener.HttpLimits;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/// A real gateway whose routing table the test writes. `GatewayIT` in `dist` has the real
/// controller.
final class GatewayRig implements ControlPlane, AutoCloseable {
    static final long MEMORY_BYTES = 8 << 20;

    /// The rules of one service.
    static final class Rules {
        String balance = "ROUND_ROBIN";
        int retries = 2;
        double rateLimit;
        double tokenRateLimit;
        int maxConcurrency;
        int queueSize = 1_000;
        long queueTimeoutMillis = 60_000;
        long firstByteMillis = 60_000;
        long idleMillis = 60_000;
        long maxBodyBytes = 2 << 20;
        List<String> models = List.of();
        String owner;
        List<Long> running;
        boolean loadsAdapters;
        RoutingOptions options = new RoutingOptions(0, List.of(), List.of(), "", false, true, true);
        UnaryOperator<RoutingTable.Target> target = one -> one;
    }

    final BlockingQueue<GatewayUpdate> reports = new LinkedBlockingQueue<>();
    final Map<String, GatewayCaller> tokens = new ConcurrentHashMap<>();

    final Gateway gateway;
    volatile boolean away;

    /// Whether the next check of a token times out.
    volatile boolean paused;

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final List<ScriptedReplica> replicas = new ArrayList<>();
    private final Map<String, RoutingTable.Entry> services = new TreeMap<>();
    private long index;

    GatewayRig(boolean open, Duration callerTimeout) throws IOException {
        HttpConfig port =
                HttpConfig.loopback(FreePorts.next(), "test")
                        .withAccess(AccessConfig.TOKENS.withOpen(open));
        var limits =
                new HttpLimits(
                        1_000,
                        Duration.ofMinutes(1),
                        Duration.ofMinutes(1),
                        callerTimeout,
                        callerTimeout);
        gateway =
                Gateway.start(
                        new GatewayConfig(
                                port,
                                "127.0.0.1",
                                false,
                                limits,
                                MEMORY_BYTES,
                                TrustedProxies.parse("::1, 127.0.1.0/24"),
                                Optional.empty()),
                        this,
                        new PrometheusRegistry());
        assertThat(gateway.awaitConnected(Duration.ofSeconds(30))).isEmpty();
    }

    static GatewayRig open() throws IOException {
        return new GatewayRig(true, Duration.ofMinutes(1));
    }

    ScriptedReplica replica(ScriptedReplica.Script script) throws IOException {
        replicas.add(new ScriptedReplica(script));
        return replicas.getLast();
    }

    ScriptedReplica answering(int status, String text) throws IOException {
        return replica(request -> request.answer(status, text));
    }

    ScriptedReplica silent() throws IOException {
        return replica(_ -> {});
    }

    long epoch(ScriptedReplica replica) {
        return replicas.indexOf(replica) + 1;
    }

    /// Sets a service in a queue of the same name.
    ///
    /// @return the first report after the gateway has it
    GatewayUpdate serve(String name, Consumer<Rules> change, ScriptedReplica... ready)
            throws InterruptedException {
        Rules rules = new Rules();
        change.accept(rules);
        var entry =
                new RoutingTable.Entry(
                        name,
                        name,
                        0,
                        new RoutingTable.Rules(
                                rules.balance,
                                rules.retries,
                                rules.rateLimit,
                                rules.tokenRateLimit,
                                rules.maxConcurrency,
                                rules.queueSize,
                                rules.queueTimeoutMillis,
                                rules.firstByteMillis,
                                rules.idleMillis,
                                rules.maxBodyBytes,
                                rules.models,
                                rules.options),
                        Stream.of(ready)
                                .map(one ->
                                        new RoutingTable.Target(
                                                epoch(one),
                                                epoch(one),
                                                one.address(),
                                                null,
                                                null,
                                                null,
                                                null))
                                .map(rules.target)
                                .toList(),
                        null,
                        new RoutingTable.Scaling(0, 0, 0, "", "", null),
                        rules.owner,
                        rules.running,
                        rules.loadsAdapters);
        return change(() -> services.put(name, entry));
    }

    GatewayUpdate serve(String name, ScriptedReplica... ready) throws InterruptedException {
        return serve(name, _ -> {}, ready);
    }

    void delete(String name) throws InterruptedException {
        change(() -> services.remove(name));
    }

    GatewayUpdate change(Runnable change) throws InterruptedException {
        long changed;
        synchronized (this) {
            change.run();
            changed = ++index;
            notifyAll();
        }
        return report(one -> one.index() >= changed);
    }

    GatewayUpdate report(Predicate<GatewayUpdate> wanted) throws InterruptedException {
        while (true) {
            GatewayUpdate next = reports.take();
            if (wanted.test(next)) {
                return next;
            }
        }
    }

    void awaitWaiting(int requests) throws InterruptedException {
        report(one -> one.loads().stream().mapToInt(GatewayUpdate.Load::waiting).sum() == requests);
    }

    CompletableFuture<HttpResponse<String>> send(String path, String body, String... headers) {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(gateway.url() + path));
        if (headers.length > 0) {
            request.headers(headers);
        }
        if (!body.isEmpty()) {
            request.POST(HttpRequest.BodyPublishers.ofString(body));
        }
        return http.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString());
    }

    HttpResponse<String> call(String path, String body, String... headers) {
        return send(path, body, headers).join();
    }

    /// {@return a connection on which these bytes have been sent}
    Socket raw(String bytes) throws IOException {
        Socket socket = new Socket("127.0.0.1", URI.create(gateway.url()).getPort());
        socket.setSoTimeout(30_000);
        socket.getOutputStream().write(bytes.getBytes(StandardCharsets.ISO_8859_1));
        return socket;
    }

    Socket get(String target) throws IOException {
        return raw("GET " + target + " HTTP/1.1\r\nHost: localhost\r\n\r\n");
    }

    @Override
    public synchronized RoutingTable poll(String known) throws IOException, InterruptedException {
        if (known.equals("v" + index)) {
            wait(200);
        }
        requirePresent();
        return new RoutingTable(
                "v" + index,
                index,
                !known.equals("v" + index),
                false,
                List.copyOf(services.values()),
                tokens.values().stream()
                        .map(GatewayCaller::tokenId)
                        .filter(id -> !id.isEmpty())
                        .toList(),
                "key of responses",
                Map.of("held", "former"),
                keyLimits());
    }

    @Override
    public void report(String name, GatewayUpdate update) throws IOException {
        requirePresent();
        reports.add(update);
    }

    @Override
    public GatewayCaller identify(String token) throws IOException {
        if (paused) {
            paused = false;
            new CompletableFuture<>().completeOnTimeout("", 1_100, TimeUnit.MILLISECONDS).join();
            throw new IOException("timed out");
        }
        requirePresent();
        return Optional.ofNullable(tokens.get(token))
                .orElseThrow(() -> new GatewayError(401, "invalid_token", "unknown"));
    }

    @Override
    public KeyBudgets count(String name, GatewayUsage batch) {
        return new KeyBudgets(List.of());
    }

    private Map<String, String> keyLimits() {
        Map<String, String> limits = new TreeMap<>();
        for (GatewayCaller caller : tokens.values()) {
            if (caller.key() != null) {
                limits.put(caller.tokenId(), TokenCache.scope(caller.key()).limitsText());
            }
        }
        return limits;
    }

    private void requirePresent() throws IOException {
        if (away) {
            throw new IOException("away");
        }
    }

    @Override
    public void close() throws IOException {
        http.shutdownNow();
        for (ScriptedReplica replica : replicas) {
            replica.close();
        }
        gateway.close();
    }
}
