package io.stoker.server.api;

import io.stoker.model.access.AccessRole;
import io.stoker.protocol.files.UploadStore;
import io.stoker.server.access.Caller;
import io.stoker.server.access.GuardedController;
import io.stoker.server.access.Identity;
import io.stoker.server.access.SignInCodes;
import io.stoker.server.access.Tokens;
import io.stoker.server.access.UserGroups;
import io.stoker.server.api.access.AuditRoutes;
import io.stoker.server.api.access.KeyRoutes;
import io.stoker.server.api.access.OidcRoutes;
import io.stoker.server.api.access.OidcUserRoutes;
import io.stoker.server.api.access.SecretRoutes;
import io.stoker.server.api.access.SessionRoutes;
import io.stoker.server.api.access.TokenRoutes;
import io.stoker.server.api.access.UserRoutes;
import io.stoker.server.api.cluster.ClusterRoutes;
import io.stoker.server.api.cluster.ClusterShape;
import io.stoker.server.api.cluster.ControllerRoutes;
import io.stoker.server.api.cluster.Generator;
import io.stoker.server.api.cluster.MetricsRoutes;
import io.stoker.server.api.cluster.Pulse;
import io.stoker.server.api.cluster.SeriesRoutes;
import io.stoker.server.api.cluster.StateRoutes;
import io.stoker.server.api.compat.ShortRoutes;
import io.stoker.server.api.compat.SlurmRoutes;
import io.stoker.server.api.cost.PriceRoutes;
import io.stoker.server.api.docs.DocsRoutes;
import io.stoker.server.api.docs.StaticFiles;
import io.stoker.server.api.explain.DecisionRoutes;
import io.stoker.server.api.explain.EstimateRoutes;
import io.stoker.server.api.explain.WhatIfRoutes;
import io.stoker.server.api.explain.WhatIfRunner;
import io.stoker.server.api.gateway.GatewayHub;
import io.stoker.server.api.gateway.GatewayRoutes;
import io.stoker.server.api.gateway.TokenUsageRoutes;
import io.stoker.server.api.health.HealthRoutes;
import io.stoker.server.api.history.HistoryRoutes;
import io.stoker.server.api.job.JobRoutes;
import io.stoker.server.api.job.JobSetRoutes;
import io.stoker.server.api.job.ScheduleRoutes;
import io.stoker.server.api.job.ServiceRoutes;
import io.stoker.server.api.job.TaskRoutes;
import io.stoker.server.api.job.WorkflowRoutes;
import io.stoker.server.api.lab.LabRoutes;
import io.stoker.server.api.log.LogRoutes;
import io.stoker.server.api.node.FaultInjector;
import io.stoker.server.api.node.FaultRoutes;
import io.stoker.server.api.node.NodeRoutes;
import io.stoker.server.api.node.NodeTestRoutes;
import io.stoker.server.api.node.PoolRoutes;
import io.stoker.server.api.node.TopologyRoutes;
import io.stoker.server.api.policy.PolicyRoutes;
import io.stoker.server.api.policy.PowerRoutes;
import io.stoker.server.api.policy.QueueRoutes;
import io.stoker.server.api.policy.ReservationRoutes;
import io.stoker.server.api.resource.EventShape;
import io.stoker.server.api.resource.ResourceApi;
import io.stoker.server.api.stream.Stream;
import io.stoker.server.api.tunnel.TunnelRoutes;
import io.stoker.server.api.tunnel.UploadRoutes;
import io.stoker.server.audit.AuditLog;
import io.stoker.server.http.Asking;
import io.stoker.server.http.ForkTurns;
import io.stoker.server.http.Route;
import io.stoker.server.http.RouteTable;
import io.stoker.server.http.pipeline.Front;
import io.stoker.server.http.pipeline.HttpConfig;
import io.stoker.server.http.pipeline.HttpEdge;
import io.stoker.server.http.pipeline.OtherControllers;
import io.stoker.server.listener.HttpListener;
import io.stoker.server.metrics.Metrics;
import io.stoker.server.port.Controller;
import io.stoker.trust.EncryptionKeys;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Everything that people and programs reach over HTTP, assembled. Start it last, close it first.
public final class HttpFaces implements AutoCloseable {
    private final Controller whole;
    private final Caller caller = new Caller();
    private final SignInCodes codes = new SignInCodes();
    private final Pulse pulse = new Pulse();
    private final Tokens tokens;
    private final UploadRoutes uploads;
    private final Optional<UploadStore> uploadStore;
    private final Optional<Path> data;
    private final GatewayHub gateways;
    private final Optional<AuditLog> audit;
    private final Stream stream;
    private final SeriesRoutes series;
    private final Thread groupWatch;
    private final RouteTable table;
    private final HttpListener edge;
    private final AutoCloseable subscription;

    /// Opens the port.
    ///
    /// @param whole the controller; callers get to see and do what they may
    /// @param injector breaks simulated nodes on purpose, where a simulated fleet runs
    /// @param metrics what `/metrics` shows; stays open when the faces close
    /// @throws IOException when the port cannot be bound, naming the setting that moves it
    public static HttpFaces start(
            HttpConfig config, Controller whole, Optional<FaultInjector> injector, Metrics metrics)
            throws IOException {
        return start(
                config, whole, injector, metrics, WhatIfRunner.NONE, Optional.empty(), List.of());
    }

    /// Opens the port, with a simulator behind `/api/v1/what-if` and a store for uploads.
    ///
    /// @param more the routes of other modules
    public static HttpFaces start(
            HttpConfig config,
            Controller whole,
            Optional<FaultInjector> injector,
            Metrics metrics,
            WhatIfRunner whatIf,
            Optional<UploadStore> uploads,
            List<Route> more)
            throws IOException {
        return new HttpFaces(config, whole, injector, metrics, whatIf, uploads, more);
    }

    private HttpFaces(
            HttpConfig config,
            Controller whole,
            Optional<FaultInjector> injector,
            Metrics metrics,
            WhatIfRunner whatIf,
            Optional<UploadStore> uploads,
            List<Route> more)
            throws IOException {
        this.whole = whole;
        this.data = uploads.map(store -> store.root().resolveSibling(""));
        this.uploadStore = uploads;
        this.uploads = new UploadRoutes(uploads, whole, new OtherControllers(config.others()));
        this.tokens = new Tokens(whole, config.access().issuer());
        this.gateways = new GatewayHub(whole, tokens, config.access().open());
        Optional<Path> folder = config.access().audit();
        this.audit =
                folder.isPresent() ? Optional.of(AuditLog.open(folder.get())) : Optional.empty();
        Controller guarded = new GuardedController(whole, caller);
        Generator generator = new Generator(new Asking(guarded), injector.isPresent());
        ClusterShape cluster = new ClusterShape(guarded, pulse, generator, config.version());
        this.series =
                new SeriesRoutes(
                        whole,
                        () -> caller.as(Identity.ANYBODY, cluster::cluster),
                        data,
                        new OtherControllers(config.others()));
        List<ResourceApi> kinds =
                kinds(config, guarded, injector, metrics, generator, cluster, whatIf);
        this.stream =
                new Stream(
                        guarded, whole.views(), kinds, metrics.http(), caller, tokens::stillLetsIn);
        StaticFiles files = new StaticFiles();
        DocsRoutes docs = new DocsRoutes(config.version(), files);
        List<Route> all = new ArrayList<>();
        kinds.forEach(kind -> all.addAll(kind.routes()));
        all.addAll(more);
        List.of(stream, docs, files).forEach(part -> all.addAll(part.routes()));
        this.table = new RouteTable(all);
        docs.describe(table);
        Front front = new Front(config, table, whole, tokens, caller, audit, metrics.http());
        this.subscription = whole.views().subscribe(pulse);
        try {
            this.edge = HttpEdge.open(config, front);
        } catch (IOException | RuntimeException cannotOpen) {
            end(subscription);
            gateways.close();
            front.close();
            throw cannotOpen;
        }
        stream.start();
        series.start();
        this.groupWatch = Thread.startVirtualThread(new UserGroups(whole)::watchOwners);
    }

    /// {@return the API of every kind of resource, in the order of the documentation}
    ///
    /// @param guarded the controller as each caller may use it
    private List<ResourceApi> kinds(
            HttpConfig config,
            Controller guarded,
            Optional<FaultInjector> injector,
            Metrics metrics,
            Generator generator,
            ClusterShape cluster,
            WhatIfRunner whatIf) {
        Asking asking = new Asking(guarded);
        EventShape events = new EventShape(guarded.views());
        var services =
                new ServiceRoutes(
                        asking,
                        gateways::hasGateway,
                        uploadStore,
                        user -> UserRoutes.requireKnown(asking, user));
        ForkTurns turns = new ForkTurns();
        JobRoutes jobs = new JobRoutes(asking, events, uploadStore, services, turns);
        var tunnels = new TunnelRoutes(guarded, whole, caller, tokens::stillLetsIn);

        List<ResourceApi> kinds =
                List.of(
                        jobs,
                        new JobSetRoutes(asking, uploadStore, tunnels::deleteOutputs),
                        new TaskRoutes(guarded.views()),
                        new LogRoutes(guarded),
                        tunnels,
                        uploads,
                        new EstimateRoutes(guarded, turns),
                        new WhatIfRoutes(guarded, whatIf),
                        new DecisionRoutes(guarded.views()),
                        new WorkflowRoutes(asking),
                        new ScheduleRoutes(asking),
                        services,
                        new GatewayRoutes(gateways, whole.views()),
                        new QueueRoutes(asking, config.access().issuer()),
                        new PolicyRoutes(asking),
                        new LabRoutes(asking, caller, config.access().issuer()),
                        new PowerRoutes(asking),
                        new PriceRoutes(asking),
                        new ReservationRoutes(asking),
                        new NodeRoutes(asking, events),
                        new NodeTestRoutes(asking),
                        new TopologyRoutes(asking),
                        new PoolRoutes(asking, caller),
                        new FaultRoutes(asking, injector),
                        new HistoryRoutes(guarded),
                        new HealthRoutes(guarded.views()),
                        new ClusterRoutes(guarded, cluster, events, config.version()),
                        series,
                        new StateRoutes(guarded, data, metrics.backups()),
                        new ControllerRoutes(whole, data.map(EncryptionKeys::new)),
                        new MetricsRoutes(whole, metrics),
                        generator,
                        new TokenRoutes(asking, tokens),
                        new KeyRoutes(asking),
                        new TokenUsageRoutes(whole),
                        new OidcUserRoutes(asking, config.access().issuer(), whole.views()),
                        new OidcRoutes(config.access().issuer(), tokens, whole::now),
                        new UserRoutes(asking, new UserGroups(whole)),
                        new SecretRoutes(asking, data.map(EncryptionKeys::new)),
                        new SessionRoutes(asking, caller, tokens, codes, config.secureCookies()),
                        new AuditRoutes(audit),
                        new SlurmRoutes(guarded),
                        new ShortRoutes(guarded, jobs, cluster));
        events.describeWith(kinds);
        return kinds;
    }

    /// {@return every route that is served}
    public List<Route> routes() {
        return table.routes();
    }

    /// {@return path of a link that signs who started this process in to the dashboard, once}
    public String signInPath() {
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

    /// {@return what a gateway in this process talks to}
    public GatewayHub gateways() {
        return gateways;
    }

    /// {@return the port that is open}
    public int port() {
        return edge.port();
    }

    private static void end(AutoCloseable subscription) {
        try {
            subscription.close();
        } catch (Exception never) {
            throw new IllegalStateException("ending a subscription cannot fail", never);
        }
    }

    @Override
    public void close() {
        stream.close();
        series.close();
        groupWatch.interrupt();
        end(subscription);
        gateways.close();
        edge.close();
        audit.ifPresent(AuditLog::close);
    }
}
