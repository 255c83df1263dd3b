package io.stoker.server.api.gateway;

import io.stoker.api.service.GatewayCaller;
import io.stoker.api.service.GatewayUpdate;
import io.stoker.api.service.GatewayUsage;
import io.stoker.api.service.KeyBudgets;
import io.stoker.api.service.LiveGateway;
import io.stoker.api.service.RoutingOptions;
import io.stoker.api.service.RoutingTable;
import io.stoker.control.route.Targets;
import io.stoker.control.service.GatewayReport;
import io.stoker.control.service.ServiceLoop;
import io.stoker.model.JobSpec;
import io.stoker.model.Workload;
import io.stoker.model.access.AccessToken;
import io.stoker.model.capacity.Realm;
import io.stoker.model.edge.Sha256;
import io.stoker.model.event.AccessEvent;
import io.stoker.model.event.ServiceEvent;
import io.stoker.model.event.UserEvent;
import io.stoker.model.key.TokenScope;
import io.stoker.model.route.Adapters;
import io.stoker.model.route.EngineKey;
import io.stoker.model.route.RouteOptions;
import io.stoker.model.route.RouteRules;
import io.stoker.model.service.HeldName;
import io.stoker.model.service.ScalingRules;
import io.stoker.model.service.Service;
import io.stoker.server.access.Identity;
import io.stoker.server.access.Sessions;
import io.stoker.server.access.Tokens;
import io.stoker.server.http.Json;
import io.stoker.server.http.Problem;
import io.stoker.server.http.ProblemCode;
import io.stoker.server.http.ProblemException;
import io.stoker.server.port.Controller;
import io.stoker.server.view.SpentTokens;
import io.stoker.server.view.Views;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/// What gateways ask of a controller, over the API or from within its process. Safe for any thread.
public final class GatewayHub implements AutoCloseable {
    /// A poll ends after this long without a change, so that a drain soon sees the newest index.
    private static final long POLL_MILLIS = 1_000;

    /// Events come in bursts.
    private static final long SETTLE_MILLIS = 2;

    private static final int MAX_GATEWAYS = 1_000;

    private record Seen(LiveGateway info, long at) {}

    private final Controller controller;
    private final Tokens tokens;
    private final boolean open;
    private final AutoCloseable subscription;
    private final Map<String, Seen> seen = new ConcurrentHashMap<>();
    private volatile CompletableFuture<Void> nextChange = new CompletableFuture<>();

    /// @param controller the whole one, not a guarded one
    /// @param open whether the API asks for no tokens
    public GatewayHub(Controller controller, Tokens tokens, boolean open) {
        this.controller = controller;
        this.tokens = tokens;
        this.open = open;
        this.subscription = controller.views().subscribe(this::heard);
    }

    private void heard(Views.Recorded recorded) {
        if (recorded.event() instanceof ServiceEvent
                || recorded.event() instanceof AccessEvent
                || recorded.event() instanceof UserEvent) {

            CompletableFuture<Void> waiters = nextChange;
            nextChange = new CompletableFuture<>();
            waiters.complete(null);
        }
    }

    /// {@return the table, as soon as its version is not the known one, or after a second}
    public RoutingTable poll(String knownVersion) throws InterruptedException {
        long untilNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(POLL_MILLIS);
        while (true) {
            CompletableFuture<Void> change = nextChange;

            RoutingTable table = table();
            long leftNanos = untilNanos - System.nanoTime();
            if (!table.version().equals(knownVersion)) {
                return table;
            }
            if (leftNanos <= 0) {
                return new RoutingTable(
                        knownVersion,
                        table.index(),
                        false,
                        open,
                        List.of(),
                        List.of(),
                        null,
                        null,
                        null);
            }
            try {
                change.get(leftNanos, TimeUnit.NANOSECONDS);
                Thread.sleep(SETTLE_MILLIS);
            } catch (ExecutionException | TimeoutException quiet) {
                // The next round reads the newest index.
            }
        }
    }

    /// {@return whether this controller still replays its journal, so that its table may be of any
    /// age}
    public boolean replaying() {
        return controller.members().replaying();
    }

    private RoutingTable table() {
        Views views = controller.views();
        // First: what is read after it is at least as new.
        long index = views.index();
        List<RoutingTable.Entry> services =
                views.services().stream()
                        // No process stands behind a simulated replica.
                        .filter(one -> one.spec().template().job().realm() != Realm.SIMULATED)
                        .map(one -> entry(views, one))
                        .toList();
        List<String> tokenIds =
                views.access().tokens().values().stream()
                        .filter(token ->
                                !Sessions.isNote(token.note()) && !views.isDisabled(token.user()))
                        .map(AccessToken::id)
                        .sorted()
                        .toList();
        Map<String, String> owners = nameOwners(views);
        Map<String, String> keyLimits = new TreeMap<>();
        views.access().tokens().values().stream()
                .filter(token -> token.scope().isKey())
                .forEach(key -> keyLimits.put(key.id(), key.scope().limitsText()));
        Optional<String> responseKey = views.access().responseKey();
        return new RoutingTable(
                digest(List.of(services, tokenIds, responseKey.isPresent(), owners, keyLimits)),
                index,
                true,
                open,
                services,
                tokenIds,
                responseKey.orElse(null),
                owners,
                keyLimits);
    }

    private Map<String, String> nameOwners(Views views) {
        Map<String, String> owners = new TreeMap<>();
        views.services()
                .forEach(one -> one.claimedModels().forEach(name -> owners.put(name, one.owner())));
        for (HeldName held : views.resources(HeldName.KIND, HeldName.class)) {
            if (held.untilAt() > controller.now()) {
                owners.putIfAbsent(held.name(), held.user());
            }
        }
        return owners;
    }

    private static RoutingTable.Entry entry(Views views, Service service) {
        RouteRules rules = service.settings(service.routed().number()).route();
        int percent = service.status().canary().percent();
        RouteOptions options = rules.options();
        return new RoutingTable.Entry(
                service.name(),
                service.routed().template().job().queue(),
                service.revisions().getLast().createdAt(),
                new RoutingTable.Rules(
                        rules.balance().name(),
                        rules.retries(),
                        rules.rateLimit(),
                        rules.tokenRateLimit(),
                        rules.maxConcurrency(),
                        rules.queueSize(),
                        rules.queueTimeoutMillis(),
                        rules.firstByteTimeoutMillis(),
                        rules.idleTimeoutMillis(),
                        rules.maxBodyBytes(),
                        service.models(),
                        new RoutingOptions(
                                options.burst(),
                                options.paths(),
                                options.origins(),
                                options.sessionHeader(),
                                options.discoverModels(),
                                options.streamUsage(),
                                rules.repeatsAll())),
                views.endpoints(service).stream()
                        .map(one ->
                                new RoutingTable.Target(
                                        one.epoch(),
                                        one.jobId(),
                                        one.address(),
                                        one.revision(),
                                        service.settings(one.revision()).route().models(),
                                        engineKey(views, one.jobId(), one.epoch()),
                                        adapters(service, one.revision())))
                        .toList(),
                percent == 0 ? null : new RoutingTable.Traffic(service.status().target(), percent),
                scaling(service),
                service.owner(),
                ServiceLoop.running(service, views::job),
                loadsAdapters(service.routed()) || loadsAdapters(service.target()));
    }

    private static boolean loadsAdapters(Service.Revision revision) {
        JobSpec job = revision.template().job();
        String command =
                switch (job.workload()) {
                    case Workload.Exec exec -> String.join(" ", exec.argv());
                    case Workload.Script script -> script.text();
                    default -> "";
                };
        return Adapters.areEnabled(command, job.environment().keySet())
                || Adapters.areEnabled("", job.privateVariables().names());
    }

    private static RoutingTable.Scaling scaling(Service service) {
        Targets.Growth growth = Targets.Growth.of(service);
        Optional<ScalingRules.EngineMetric> engine = service.spec().scaling().engine();
        return new RoutingTable.Scaling(
                growth.starting(),
                growth.max(),
                growth.concurrency(),
                engine.map(ScalingRules.EngineMetric::selector).orElse(""),
                engine.map(ScalingRules.EngineMetric::path).orElse(""),
                engine.isPresent() ? service.spec().scaling().target() : 0);
    }

    private static List<String> adapters(Service service, int revision) {
        return service.revision(revision)
                .map(found -> Adapters.of(found.template().job().labels()))
                .orElse(List.of());
    }

    private static @Nullable String engineKey(Views views, long jobId, long epoch) {
        return views.job(jobId)
                .filter(job -> EngineKey.isGiven(job.spec(), views.featureLevel()))
                .flatMap(_ -> views.access().engineKey(jobId, epoch))
                .orElse(null);
    }

    private static String digest(Object value) {
        return HexFormat.of().formatHex(Sha256.of(Json.bytes(value)), 0, 16);
    }

    /// Takes a gateway's report.
    ///
    /// @return false if this controller does not lead
    public boolean report(String name, GatewayUpdate update) {
        if (!controller.views().ready()) {
            return false;
        }
        controller.gatewayReported(
                new GatewayReport(
                        name,
                        update.index(),
                        update.draining(),
                        update.healthy(),
                        update.ejected(),
                        update.failing(),
                        update.loads().stream().map(GatewayHub::load).toList()));
        if (seen.containsKey(name) || gateways().size() < MAX_GATEWAYS) {
            // A gateway that has restarted replaces its former self.
            seen.values()
                    .removeIf(one ->
                            one.info().url().equals(update.url())
                                    && !one.info().name().equals(name));
            seen.put(
                    name,
                    new Seen(
                            new LiveGateway(name, update.url(), update.builtIn()),
                            controller.now()));
        }
        return true;
    }

    private static GatewayReport.Load load(GatewayUpdate.Load load) {
        List<GatewayUpdate.Answers> answers = Objects.requireNonNullElse(load.answers(), List.of());
        return new GatewayReport.Load(
                load.service(),
                load.millis(),
                load.requests(),
                load.concurrency(),
                load.queued(),
                load.waiting(),
                answers.stream()
                        .map(one ->
                                new GatewayReport.Answers(
                                        one.revision(), one.requests(), one.errors()))
                        .toList(),
                Objects.requireNonNullElse(load.engineMetric(), GatewayReport.Load.NO_METRIC),
                Objects.requireNonNullElse(load.background(), 0));
    }

    /// {@return the gateways that report to this controller, built-in ones first}
    List<LiveGateway> gateways() {
        long now = controller.now();
        seen.values().removeIf(one -> now - one.at() > GatewayReport.EXPIRY_MILLIS);
        return seen.values().stream()
                .map(Seen::info)
                .sorted(
                        Comparator.comparing((LiveGateway one) -> !one.builtIn())
                                .thenComparing(LiveGateway::name))
                .toList();
    }

    /// {@return who holds a token} May block.
    ///
    /// @throws ProblemException if it is not valid
    public GatewayCaller identify(String token) {
        Identity who =
                io.stoker.server.http.pipeline.Gate.known(
                        tokens.identify(token, TokenScope.Kind.KEY));
        if (tokens.isSession(who)) {
            throw new ProblemException(
                    Problem.of(
                            ProblemCode.INVALID_TOKEN,
                            "Authorization: expected a token from `stoker token create`, found a dashboard session"));
        }
        return caller(who);
    }

    GatewayCaller caller(Identity who) {
        return new GatewayCaller(
                who.user(),
                who.role().word(),
                who.queues(),
                who.tokenId(),
                who.expiresAt(),
                who.jobId(),
                who.scope().isKey() ? scope(who.tokenId(), who.scope()) : null);
    }

    private GatewayCaller.Scope scope(String key, TokenScope scope) {
        Map<String, String> owners = new TreeMap<>();
        scope.grants().forEach(grant -> owners.put(grant.model(), grant.owner()));
        return new GatewayCaller.Scope(
                owners,
                scope.requestsPerSecond(),
                scope.maxOpen(),
                scope.tokens(),
                scope.period().name(),
                new SpentTokens(controller.views(), controller.now()).of(key, scope));
    }

    /// Stores a gateway's token counts. May block.
    ///
    /// @return empty if this controller does not lead
    public Optional<KeyBudgets> count(String gateway, GatewayUsage batch) {
        return controller.views().ready()
                ? Optional.of(UsageBatches.store(controller, gateway, batch))
                : Optional.empty();
    }

    @Override
    public void close() {
        try {
            subscription.close();
        } catch (Exception never) {
            throw new IllegalStateException("ending a subscription cannot fail", never);
        }
    }

    /// {@return whether any gateway has reported lately}
    public boolean hasGateway() {
        return !gateways().isEmpty();
    }
}
