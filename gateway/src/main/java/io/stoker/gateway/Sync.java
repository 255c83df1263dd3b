package io.stoker.gateway;

import io.stoker.api.service.GatewayUpdate;
import io.stoker.api.service.RoutingTable;
import io.stoker.client.wire.ServerClient;
import io.stoker.control.service.GatewayReport;
import io.stoker.gateway.usage.UsageSender;
import io.vertx.core.net.SocketAddress;
import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Polls for the routing table and sends reports, each on a thread of its own. While no controller
/// answers, the gateway keeps its last table.
final class Sync implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Sync.class);
    private static final long REPORT_MILLIS = 1_000;
    private static final long MIN_REPORT_GAP_MILLIS = 50;
    private static final long RETRY_MILLIS = 250;

    private final ControlPlane controllers;
    private final Dispatcher dispatcher;
    private final UsageSender usage;
    private final String url;
    private final boolean builtIn;
    private final String name = "gateway-" + ServerClient.newKey().substring(0, 12);
    private final CompletableFuture<Void> connected = new CompletableFuture<>();
    private final Thread poller =
            Thread.ofPlatform().daemon().name("gateway-poll").unstarted(this::poll);
    private final Thread reporter =
            Thread.ofPlatform().daemon().name("gateway-report").unstarted(this::report);
    private volatile Throwable lastFailure = new IOException("no answer yet");
    private volatile boolean closed;

    Sync(ControlPlane controllers, Dispatcher dispatcher, String url, GatewayConfig config) {
        this.controllers = controllers;
        this.dispatcher = dispatcher;
        this.usage = new UsageSender(dispatcher.ledger(), name, controllers::count);
        config.usageFolder().ifPresent(usage::keepIn);
        this.url = url;
        this.builtIn = config.builtIn();
    }

    void start() {
        poller.start();
        usage.start();
    }

    Optional<Throwable> awaitConnected(Duration timeout) {
        try {
            connected.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
            return Optional.empty();
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
            return Optional.of(stopping);
        } catch (ExecutionException | TimeoutException late) {
            return Optional.of(lastFailure);
        }
    }

    private void poll() {
        String version = "";
        boolean away = false;
        try {
            while (!closed) {
                try {
                    RoutingTable table = controllers.poll(version);
                    Map<Long, SocketAddress> addresses = resolve(table);
                    dispatcher.loop().execute(() -> dispatcher.update(table, addresses));
                    // The whole table comes again until every name in it resolves.
                    boolean whole =
                            table.services().stream().mapToInt(one -> one.targets().size()).sum()
                                    == addresses.size();
                    version = whole ? table.version() : "";
                    if (reporter.getState() == Thread.State.NEW) {
                        reporter.start();
                    }
                    if (away) {
                        LOG.info("a controller answers again");
                    }
                    away = false;
                    Thread.sleep(whole ? 0 : REPORT_MILLIS);
                } catch (RejectedExecutionException loopClosed) {
                    return;
                } catch (IOException | RuntimeException failure) {
                    failed(failure, away);
                    away = true;
                    Thread.sleep(RETRY_MILLIS);
                }
            }
        } catch (InterruptedException | RejectedExecutionException stopping) {
            LOG.debug("stopped polling");
        }
    }

    private void failed(Exception failure, boolean known) {
        lastFailure = failure;
        if (failure instanceof GatewayError) {
            connected.completeExceptionally(failure);
        }
        if (!known && !closed) {
            LOG.warn(
                    "no routing table from a controller, so the last one stays in use: {}",
                    failure.getMessage());
            dispatcher.loop().execute(dispatcher::disconnected);
        }
    }

    /// Here, because a lookup would block the event loop.
    private static Map<Long, SocketAddress> resolve(RoutingTable table) {
        Map<Long, SocketAddress> addresses = new HashMap<>();
        for (RoutingTable.Entry service : table.services()) {
            for (RoutingTable.Target target : service.targets()) {
                int colon = target.address().lastIndexOf(':');
                try {
                    InetAddress host = InetAddress.getByName(target.address().substring(0, colon));
                    int port = Integer.parseInt(target.address().substring(colon + 1));
                    addresses.put(
                            target.epoch(),
                            SocketAddress.inetSocketAddress(port, host.getHostAddress()));
                } catch (IOException
                        | IllegalArgumentException
                        | IndexOutOfBoundsException unknown) {
                    LOG.warn(
                            "replica {} of {} gets no requests: cannot resolve {}",
                            target.job(),
                            service.name(),
                            target.address());
                }
            }
        }
        return addresses;
    }

    private void report() {
        Semaphore urgent = dispatcher.services().urgent();
        boolean failing = false;
        try {
            while (!closed) {
                urgent.drainPermits();
                try {
                    GatewayReport report =
                            CompletableFuture.supplyAsync(
                                            () -> dispatcher.services().report(name),
                                            dispatcher.loop())
                                    .get();
                    controllers.report(name, update(report));
                    connected.complete(null);
                    failing = false;
                } catch (IOException | ExecutionException | RuntimeException failure) {
                    lastFailure = failure;
                    if (!failing && !closed) {
                        LOG.warn(
                                "the leader gets no reports, so drains do not wait for this gateway: {}",
                                failure.getMessage());
                    }
                    failing = true;
                }
                Thread.sleep(MIN_REPORT_GAP_MILLIS);
                var _ =
                        urgent.tryAcquire(
                                failing ? RETRY_MILLIS : REPORT_MILLIS - MIN_REPORT_GAP_MILLIS,
                                TimeUnit.MILLISECONDS);
            }
        } catch (InterruptedException stopping) {
            LOG.debug("stopped reporting");
        }
    }

    private GatewayUpdate update(GatewayReport report) {
        return new GatewayUpdate(
                url,
                builtIn,
                report.index(),
                report.draining(),
                report.healthy(),
                report.ejected(),
                report.failing(),
                report.loads().stream().map(this::load).toList());
    }

    private GatewayUpdate.Load load(GatewayReport.Load load) {
        List<GatewayUpdate.Answers> answers =
                load.answers().stream()
                        .map(one ->
                                new GatewayUpdate.Answers(
                                        one.revision(), one.requests(), one.errors()))
                        .toList();
        return new GatewayUpdate.Load(
                load.service(),
                load.millis(),
                load.requests(),
                load.concurrency(),
                load.queued(),
                load.waiting(),
                answers.isEmpty() ? null : answers,
                load.engineMetric() < 0 ? null : load.engineMetric(),
                load.background() == 0 ? null : load.background());
    }

    @Override
    public void close() {
        closed = true;
        poller.interrupt();
        reporter.interrupt();
        usage.close(Duration.ofSeconds(builtIn ? 3 : 10));
    }
}
