package io.stoker.server.api.node;

import static io.stoker.api.ApiVersion.V1;

import io.stoker.api.node.Fault;
import io.stoker.api.node.FaultInjection;
import io.stoker.api.node.FaultSummary;
import io.stoker.api.node.NewFault;
import io.stoker.api.stream.FaultChanges;
import io.stoker.model.access.AccessRole;
import io.stoker.model.capacity.Realm;
import io.stoker.model.command.Command;
import io.stoker.model.command.Rejection;
import io.stoker.model.event.Event;
import io.stoker.model.health.FaultKind;
import io.stoker.model.health.FaultReport;
import io.stoker.model.image.FaultImage;
import io.stoker.model.image.NodeImage;
import io.stoker.server.api.resource.EventFamily;
import io.stoker.server.api.resource.EventText;
import io.stoker.server.api.resource.Names;
import io.stoker.server.api.resource.ResourceApi;
import io.stoker.server.api.resource.Topic;
import io.stoker.server.change.ChangeScope;
import io.stoker.server.http.Asking;
import io.stoker.server.http.Bodies;
import io.stoker.server.http.Callers;
import io.stoker.server.http.Json;
import io.stoker.server.http.Listing;
import io.stoker.server.http.Problem;
import io.stoker.server.http.ProblemCode;
import io.stoker.server.http.ProblemException;
import io.stoker.server.http.Reply;
import io.stoker.server.http.Request;
import io.stoker.server.http.Route;
import io.stoker.server.http.TimeRange;
import io.stoker.server.port.Controller;
import io.stoker.server.view.Views;
import io.stoker.spec.document.Fields;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/// `/api/v1/faults`.
public final class FaultRoutes implements ResourceApi {

    private static final String TAG = "faults";
    private static final int MAX_OLD_FAULTS = 10_000;
    private static final Map<String, FaultKind> KINDS = kinds();

    private final Asking asking;
    private final Controller controller;
    private final Views views;
    private final Optional<FaultInjector> injector;

    public FaultRoutes(Asking asking, Optional<FaultInjector> injector) {
        this.asking = asking;
        this.controller = asking.controller();
        this.views = controller.views();
        this.injector = injector;
    }

    @Override
    public List<Route> routes() {
        return List.of(
                Route.get(
                                "/api/v1/faults",
                                TAG,
                                "Open faults and the newest closed ones, newest first",
                                this::list)
                        .needs(AccessRole.VIEWER)
                        .paged()
                        .query("state", "string", "open or closed")
                        .query("node", "string", "a node's number or name")
                        .query(
                                "since",
                                "string",
                                "also from the history: the newest 10,000 that were open since this time")
                        .query("until", "string", "only those that were opened by this time")
                        .query("zone", "string", "time zone for times that have none; default UTC")
                        .lists(Fault.class),
                Route.get(
                                "/api/v1/fault-summary",
                                TAG,
                                "Counts all faults, also those of the history",
                                this::summary)
                        .needs(AccessRole.VIEWER)
                        .query("since", "string", "only those that were open since this time")
                        .query("until", "string", "only those that were opened by this time")
                        .query("zone", "string", "time zone for times that have none; default UTC")
                        .replies(FaultSummary.class),
                Route.post(
                                "/api/v1/faults",
                                TAG,
                                "Injects a fault into a simulated node",
                                this::inject)
                        .needsClusterWide(AccessRole.OPERATOR)
                        .forGuests()
                        .takes(NewFault.class)
                        .replies(FaultInjection.class),
                Route.get(
                                "/api/v1/faults/{id}",
                                TAG,
                                "One fault",
                                request -> Reply.json(shape(fault(request))))
                        .needs(AccessRole.VIEWER)
                        .replies(Fault.class),
                Route.post("/api/v1/faults/{id}/clear", TAG, "Clears a fault", this::clear)
                        .needsClusterWide(AccessRole.OPERATOR)
                        .replies(Fault.class));
    }

    @Override
    public List<EventFamily<?>> events() {
        return List.of(new EventFamily<>(Event.FaultEvent.class, this::describe));
    }

    private EventText describe(Event.FaultEvent event) {
        return switch (event) {
            case Event.FaultOpened(long id, int node, FaultReport fault, _) ->
                    EventText.of(
                                    "%s on node %s%s%s%s",
                                    fault.kind(),
                                    Names.node(views, node),
                                    fault.gpu() < 0 ? "" : ", GPU " + fault.gpu(),
                                    EventText.tail(fault.message()),
                                    fault.injected() ? " (injected)" : "")
                            .with("faultId", id)
                            .with("faultKind", fault.kind().name())
                            .with("gpu", fault.gpu())
                            .with("injected", fault.injected())
                            .error(true);
            case Event.FaultClosed(long id, String by) ->
                    EventText.of("fault %d was cleared by %s", id, by)
                            .with("faultId", id)
                            .by(by)
                            .about("Fault", id, "");
        };
    }

    @Override
    public List<Topic> topics() {
        return List.of(Topic.of("faults", this::changed));
    }

    private Optional<Record> changed(Topic.Changes changes) {
        Set<Long> ids = new LinkedHashSet<>();
        for (Views.Recorded one : changes.events()) {
            if (one.event() instanceof Event.FaultEvent event) {
                ids.add(event.faultId());
            }
        }
        if (ids.isEmpty() && !changes.needsAll()) {
            return Optional.empty();
        }
        Predicate<FaultImage> wanted =
                fault -> changes.needsAll() ? fault.closedAt() == 0 : ids.contains(fault.id());
        return Optional.of(
                new FaultChanges(views.faults().stream().filter(wanted).map(this::shape).toList()));
    }

    private FaultImage fault(Request request) {
        return fault(request.pathNumber("id", "unknown_fault", "fault"));
    }

    private FaultImage fault(long id) {
        return views.faults().stream()
                .filter(fault -> fault.id() == id)
                .findFirst()
                .or(() -> views.history().flatMap(history -> history.fault(id)))
                .orElseThrow(
                        () -> new ProblemException(Problem.of(new Rejection.UnknownFault(id))));
    }

    private Reply list(Request request) {
        Request.Query query = request.query();
        Optional<String> state = query.value("state");
        if (state.isPresent() && !state.get().equals("open") && !state.get().equals("closed")) {
            throw Problem.parameter("state", "expected open or closed, found " + state.get());
        }
        Optional<NodeImage> node =
                query.value("node").map(text -> NodeRoutes.knownNode(views, text));
        Optional<String> text = query.value("q").map(one -> one.toLowerCase(Locale.ROOT));
        List<FaultImage> wanted =
                new ArrayList<>(
                        faults(TimeRange.of(query, controller.now()), node).stream()
                                .filter(fault ->
                                        state.isEmpty()
                                                || state.get().equals("open")
                                                        == (fault.closedAt() == 0))
                                .filter(fault ->
                                        node.isEmpty() || fault.nodeId() == node.get().id())
                                .filter(fault ->
                                        text.isEmpty()
                                                || fault.report()
                                                        .message()
                                                        .toLowerCase(Locale.ROOT)
                                                        .contains(text.get())
                                                || nodeName(fault)
                                                        .toLowerCase(Locale.ROOT)
                                                        .contains(text.get()))
                                .toList());
        Collections.reverse(wanted);
        return Listing.of(query).page("FaultList", views.index(), wanted, this::shape);
    }

    private Reply summary(Request request) {
        return Reply.json(FaultCounts.of(TimeRange.of(request.query(), controller.now()), views));
    }

    private List<FaultImage> faults(TimeRange time, Optional<NodeImage> node) {
        Map<Long, FaultImage> all = new TreeMap<>();
        if (time.since().isPresent() || time.until().isPresent()) {
            OptionalInt id =
                    node.map(one -> OptionalInt.of(one.id())).orElseGet(OptionalInt::empty);
            views.history()
                    .ifPresent(history ->
                            history.faults(time.sinceAt(), time.untilAt(), id, MAX_OLD_FAULTS)
                                    .forEach(fault -> all.put(fault.id(), fault)));
        }
        views.faults().forEach(fault -> all.put(fault.id(), fault));
        return all.values().stream()
                .filter(fault ->
                        fault.openedAt() <= time.untilAt()
                                && (fault.closedAt() == 0 || fault.closedAt() >= time.sinceAt()))
                .toList();
    }

    private String nodeName(FaultImage fault) {
        return Names.node(views, fault.nodeId());
    }

    private Reply clear(Request request) {
        FaultImage fault = fault(request);
        asking.ask(at -> new Command.ClearFault(at, fault.id(), Callers.by(request)));
        return Reply.json(shape(fault(fault.id())));
    }

    private Reply inject(Request request) {
        FaultInjector.Injection injection = Bodies.fields(request, this::injection);
        NodeImage node = NodeRoutes.node(views, Integer.toString(injection.nodeId()));
        if (node.spec().realm() != Realm.SIMULATED) {
            throw new ProblemException(
                    Problem.of(
                            ProblemCode.NO_FAULT_INJECTION,
                            "node %s is real; faults can be injected only into simulated nodes"
                                    .formatted(node.spec().name())));
        }
        Optional<String> refusal =
                injector.map(port -> port.inject(injection))
                        .orElse(
                                Optional.of(
                                        "no simulated fleet runs here; `stoker demo` starts one"));
        if (refusal.isPresent()) {
            throw new ProblemException(Problem.of(ProblemCode.NO_FAULT_INJECTION, refusal.get()));
        }
        return Reply.json(
                202,
                new FaultInjection(
                        V1,
                        "FaultInjection",
                        true,
                        node.spec().name(),
                        node.id(),
                        injection.gpu() < 0 ? null : injection.gpu(),
                        injection.kind().name(),
                        Json.secondsOrNull(injection.durationMillis())));
    }

    private FaultInjector.Injection injection(Fields fields) {
        FaultKind kind = fields.choice("kind", KINDS).orElse(FaultKind.NODE_DOWN);
        Optional<String> name = fields.text("node");
        if (name.isEmpty()) {
            fields.missing("node", "expected a node's number or name");
        }
        Optional<NodeImage> node = name.map(text -> NodeRoutes.node(views, text));
        int gpus = node.map(one -> one.spec().gpus().size()).orElse(0);
        int gpu = (int) fields.whole("gpu", 0, Math.max(0, gpus - 1)).orElse(-1);
        boolean ofGpu = kind == FaultKind.GPU_ERROR || kind == FaultKind.GPU_SLOW;
        if (ofGpu && gpu < 0 && gpus > 0) {
            gpu = 0;
        }
        long duration = fields.thousandths("durationSeconds", 0, 86_400_000).orElse(0);
        String message = fields.remark("message").orElse("");
        return new FaultInjector.Injection(
                node.map(NodeImage::id).orElse(-1), kind, gpu, duration, message);
    }

    private Fault shape(FaultImage fault) {
        FaultReport report = fault.report();
        boolean open = fault.closedAt() == 0;
        long end = open ? controller.now() : fault.closedAt();
        return new Fault(
                V1,
                "Fault",
                new Fault.Metadata(
                        fault.id(), Json.time(fault.openedAt()), ChangeScope.version(views)),
                new Fault.Spec(
                        report.kind().name(),
                        nodeName(fault),
                        fault.nodeId(),
                        report.gpu() < 0 ? null : report.gpu(),
                        report.injected(),
                        report.message()),
                new Fault.Status(
                        open ? "open" : "closed",
                        fault.quarantined(),
                        Json.time(fault.openedAt()),
                        Json.time(fault.closedAt()),
                        Math.max(0, end - fault.openedAt()) / 1000.0));
    }

    private static Map<String, FaultKind> kinds() {
        Map<String, FaultKind> kinds = new LinkedHashMap<>();
        for (FaultKind kind : FaultKind.values()) {
            kinds.put(kind.name().toLowerCase(Locale.ROOT), kind);
        }
        return kinds;
    }
}
