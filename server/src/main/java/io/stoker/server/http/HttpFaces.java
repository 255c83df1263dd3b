package io.stoker.server.http;

import io.stoker.model.AccessRole;
import io.stoker.server.access.Allowances;
import io.stoker.server.access.AuditLog;
import io.stoker.server.access.Caller;
import io.stoker.server.access.GuardedController;
import io.stoker.server.access.Identity;
import io.stoker.server.access.SignInCodes;
import io.stoker.server.access.Tokens;
import io.stoker.server.listener.HttpListener;
import io.stoker.server.metrics.Metrics;
import io.stoker.server.port.Controller;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/// Everything that people and programs reach over HTTP, assembled. Start it last, close it first.
public final class HttpFaces implements AutoCloseable {

    private final HttpListener edge;
    private final Stream stream;
    private final Relay relay;
    private final AutoCloseable pulse;
    private final Optional<AuditLog> audit;
    private final Supplier<String> links;

    private HttpFaces(
            HttpListener edge,
            Stream stream,
            Relay relay,
            AutoCloseable pulse,
            Optional<AuditLog> audit,
            Supplier<String> links) {
        this.audit = audit;
        this.links = links;
        this.relay = relay;
        this.edge = edge;
        this.stream = stream;
        this.pulse = pulse;
    }

    /// Opens the port.
    ///
    /// @param whole the controller; callers get to see and do what they may
    /// @param injector breaks simulated nodes on purpose, where a simulated fleet runs
    /// @param metrics what `/metrics` shows; stays open when the faces close
    /// @throws IOException when the port cannot be bound, naming the setting that moves it
    public static HttpFaces start(
            HttpConfig config, Controller whole, Optional<FaultInjector> injector, Metrics metrics)
            throws IOException {
        Pulse pulse = new Pulse();
        AutoCloseable subscription = whole.views().subscribe(pulse);
        Caller caller = new Caller();
        Controller controller = new GuardedController(whole, caller);
        Tokens tokens = new Tokens(whole, config.access().issuer());
        Asking asking = new Asking(controller);
        Generator generator = new Generator(asking, injector.isPresent());
        ClusterShape cluster = new ClusterShape(controller, pulse, generator, config.version());
        Stream stream =
                new Stream(
                        controller,
                        whole.views(),
                        cluster,
                        metrics.http(),
                        caller,
                        tokens::stillLetsIn);
        ForkTurns turns = new ForkTurns();
        JobRoutes jobs = new JobRoutes(asking, turns);
        StaticFiles files = new StaticFiles();
        DocsRoutes docs = new DocsRoutes(config.version(), files);
        List<Route> routes = new ArrayList<>(jobs.routes());
        routes.addAll(new EstimateRoutes(asking, turns).routes());
        routes.addAll(new DecisionRoutes(asking).routes());
        routes.addAll(new StateRoutes(asking).routes());
        routes.addAll(new QueueRoutes(asking).routes());
        routes.addAll(new SlurmRoutes(controller).routes());
        routes.addAll(new ScheduleRoutes(asking).routes());
        routes.addAll(new WorkflowRoutes(asking).routes());
        routes.addAll(new PowerRoutes(asking).routes());
        routes.addAll(new ReservationRoutes(asking).routes());
        routes.addAll(new NodeRoutes(asking).routes());
        routes.addAll(new FaultRoutes(asking, injector).routes());
        routes.addAll(new ClusterRoutes(asking, cluster, config.version()).routes());
        routes.addAll(new TokenRoutes(asking, tokens).routes());
        Optional<Path> auditFolder = config.access().audit();
        Optional<AuditLog> audit =
                auditFolder.isPresent()
                        ? Optional.of(AuditLog.open(auditFolder.get()))
                        : Optional.empty();
        routes.addAll(new AuditRoutes(audit).routes());
        SignInCodes codes = new SignInCodes();
        routes.addAll(
                new SessionRoutes(asking, caller, tokens, codes, config.secureCookies()).routes());
        routes.addAll(generator.routes());
        routes.addAll(stream.routes());
        routes.addAll(new SeedRoutes(controller, jobs, cluster).routes());
        routes.addAll(new ControllerRoutes(whole).routes());
        routes.addAll(new MetricsRoutes(whole, metrics).routes());
        routes.addAll(docs.routes());
        routes.addAll(files.routes());
        Relay relay = new Relay(whole, config.others());
        RouteTable table = new RouteTable(routes);
        docs.describe(table);
        Gate gate = new Gate(config, tokens);
        Entrance entrance =
                new Entrance(
                        gate,
                        caller,
                        new Allowances(config.access().requestsPerSecond()),
                        audit,
                        metrics.http(),
                        whole::now);
        Front front = new Front(table, gate, entrance, relay, metrics.http());
        try {
            HttpListener edge = HttpEdge.open(config, front);
            stream.start();
            return new HttpFaces(
                    edge, stream, relay, subscription, audit, () -> link(whole, codes));
        } catch (IOException | RuntimeException cannotOpen) {
            end(subscription);
            relay.close();
            throw cannotOpen;
        }
    }

    private static String link(Controller whole, SignInCodes codes) {
        Identity starter =
                new Identity(
                        System.getProperty("user.name", "admin"),
                        AccessRole.ADMIN,
                        List.of(),
                        "",
                        0,
                        0);
        return SessionRoutes.path(codes.make(starter, whole.now()));
    }

    /// {@return path of a link that signs who started this process in to the dashboard, once}
    public String signInPath() {
        return links.get();
    }

    /// {@return the port that is open}
    public int port() {
        return edge.port();
    }

    @Override
    public void close() {
        stream.close();
        end(pulse);
        edge.close();
        audit.ifPresent(AuditLog::close);
    }

    private static void end(AutoCloseable subscription) {
        try {
            subscription.close();
        } catch (Exception never) {
            throw new IllegalStateException("ending a subscription cannot fail", never);
        }
    }
}
