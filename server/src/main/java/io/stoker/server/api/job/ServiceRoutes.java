package io.stoker.server.api.job;

import io.stoker.api.service.CanaryWeight;
import io.stoker.api.service.EndpointChanges;
import io.stoker.api.service.InferenceService;
import io.stoker.api.service.ServiceEndpoint;
import io.stoker.api.service.ServiceOwner;
import io.stoker.api.service.ServiceRollback;
import io.stoker.api.service.ServiceScale;
import io.stoker.api.service.ServiceSubmission;
import io.stoker.model.access.AccessRole;
import io.stoker.model.capacity.Realm;
import io.stoker.model.command.ChangeSettings;
import io.stoker.model.command.Command;
import io.stoker.model.command.Rejection;
import io.stoker.model.command.ServiceCommand;
import io.stoker.model.event.ServiceEvent;
import io.stoker.model.route.RouteRules;
import io.stoker.model.service.ScalingRules;
import io.stoker.model.service.Service;
import io.stoker.model.service.ServiceSpec;
import io.stoker.model.service.ServiceStatus;
import io.stoker.protocol.files.UploadStore;
import io.stoker.server.admit.PrintedFile;
import io.stoker.server.api.resource.EventFamily;
import io.stoker.server.api.resource.EventText;
import io.stoker.server.api.resource.ResourceApi;
import io.stoker.server.api.resource.Topic;
import io.stoker.server.http.AdmittedCommand;
import io.stoker.server.http.Asking;
import io.stoker.server.http.Bodies;
import io.stoker.server.http.Callers;
import io.stoker.server.http.IdempotencyKeys;
import io.stoker.server.http.Listing;
import io.stoker.server.http.Problem;
import io.stoker.server.http.ProblemCode;
import io.stoker.server.http.ProblemException;
import io.stoker.server.http.Reply;
import io.stoker.server.http.Request;
import io.stoker.server.http.Route;
import io.stoker.server.view.Views;
import io.stoker.spec.document.Fields;
import io.stoker.spec.document.Tree;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.stream.Stream;

/// `/api/v1/services`.
public record ServiceRoutes(
        Asking asking,
        BooleanSupplier hasGateway,
        Optional<UploadStore> uploads,
        Consumer<String> requireUser)
        implements ResourceApi {
    private static final String TAG = "services";
    private static final String PATH = "/api/v1/services";
    private static final String ONE = PATH + "/{name}";

    @Override
    public List<Route> routes() {
        Route handOver =
                Route.post(
                                ONE + "/hand-over",
                                TAG,
                                "Gives a service to another user, with its upload and named inputs",
                                this::handOver)
                        .needsClusterWide(AccessRole.ADMIN)
                        .takes(ServiceOwner.class)
                        .replies(InferenceService.class);
        return Stream.of(basicRoutes().stream(), rolloutRoutes(), Stream.of(handOver))
                .flatMap(routes -> routes)
                .toList();
    }

    private Stream<Route> rolloutRoutes() {
        return Stream.of(
                        Route.post(
                                ONE + "/restart",
                                TAG,
                                "Replaces all replicas by the rules of a rollout",
                                this::restart),
                        Route.post(
                                        ONE + "/canary",
                                        TAG,
                                        "Sets the share of requests that the new revision gets",
                                        request -> canary(request, ServiceRoutes::percent))
                                .takes(CanaryWeight.class),
                        Route.post(
                                ONE + "/promote",
                                TAG,
                                "Rolls the canary's revision out to all replicas",
                                request -> canary(request, _ -> ServiceCommand.SetCanary.PROMOTE)),
                        Route.post(
                                ONE + "/abort",
                                TAG,
                                "Ends a canary or rollout, and returns to the stable revision",
                                request -> canary(request, _ -> ServiceCommand.SetCanary.ABORT)))
                .map(route -> route.needs(AccessRole.SUBMITTER).replies(InferenceService.class));
    }

    private List<Route> basicRoutes() {
        return List.of(
                Route.get(PATH, TAG, "Services, by name", this::list)
                        .needs(AccessRole.VIEWER)
                        .paged()
                        .lists(InferenceService.class),
                submission(
                        Route.post(
                                PATH,
                                TAG,
                                "Creates a service, or starts a rolling update of the one with its name",
                                request -> submit(request, Bodies.tree(request)))),
                Route.get(
                                ONE,
                                TAG,
                                "One service with its replicas and scaling decisions",
                                request -> Listing.one(request, shape().of(known(request))))
                        .needs(AccessRole.VIEWER)
                        .fields()
                        .replies(InferenceService.class),
                submission(
                        Route.put(
                                ONE,
                                TAG,
                                "Creates or updates the service of this name",
                                this::put)),
                Route.delete(
                                ONE,
                                TAG,
                                "Deletes a service; its replicas finish their requests and stop",
                                this::delete)
                        .needs(AccessRole.SUBMITTER)
                        .replies(InferenceService.class),
                Route.get(ONE + "/endpoints", TAG, "The replicas that are ready", this::endpoints)
                        .needs(AccessRole.VIEWER)
                        .lists(ServiceEndpoint.class),
                Route.post(
                                ONE + "/scale",
                                TAG,
                                "Sets the number of replicas, or its bounds",
                                this::scale)
                        .needs(AccessRole.SUBMITTER)
                        .takes(ServiceScale.class)
                        .replies(InferenceService.class),
                Route.post(
                                ONE + "/rollback",
                                TAG,
                                "Rolls an earlier revision out again",
                                this::rollback)
                        .needs(AccessRole.SUBMITTER)
                        .takes(ServiceRollback.class)
                        .replies(InferenceService.class));
    }

    private static Route submission(Route route) {
        return route.needs(AccessRole.SUBMITTER)
                .query("dryRun", "boolean", "answer as a submission would, and submit nothing")
                .query("user", "string", "the submitting user, if the file names none")
                .takesFile(ServiceSubmission.class)
                .idempotency(Route.Idempotency.BY_HANDLER)
                .replies(InferenceService.class);
    }

    @Override
    public List<EventFamily<?>> events() {
        return List.of(new EventFamily<>(ServiceEvent.class, ServiceRoutes::describe));
    }

    private static EventText describe(ServiceEvent event) {
        Service service = event.service();
        EventText text =
                switch (event) {
                    case ServiceEvent.ServiceChanged e ->
                            EventText.of("service %s: %s", service.name(), e.summary())
                                    .by(e.by())
                                    .warning(e.failure());
                    case ServiceEvent.ReplicasAdded e ->
                            EventText.of(
                                            "service %s: adds %s of revision %d",
                                            service.name(),
                                            e.jobIds().size() == 1
                                                    ? "replica " + e.jobIds().getFirst()
                                                    : e.jobIds().size() + " replicas",
                                            service.status().replicas().isEmpty()
                                                    ? service.status().target()
                                                    : service.status()
                                                            .replicas()
                                                            .getLast()
                                                            .revision())
                                    .with("jobIds", e.jobIds());
                    case ServiceEvent.LoadRecorded _ ->
                            EventText.of("service %s: load was recorded", service.name());
                    case ServiceEvent.ServiceDeleted e ->
                            EventText.of("service %s was deleted by %s", service.name(), e.by())
                                    .by(e.by());
                };
        return text.with("desired", service.desired())
                .with("ready", service.status().count(ServiceStatus.Phase.READY))
                .about("Service", null, service.name());
    }

    @Override
    public List<Topic> topics() {
        return List.of(Topic.of("endpoints", this::changed));
    }

    private Optional<Record> changed(Topic.Changes changes) {
        Set<String> names = new TreeSet<>();
        changes.events().stream()
                .filter(one -> one.event() instanceof ServiceEvent)
                .forEach(one -> names.add(one.event().subject().id()));
        if (names.isEmpty() && !changes.needsAll()) {
            return Optional.empty();
        }
        List<EndpointChanges.ServiceEndpoints> changed = new ArrayList<>();
        for (Service service : views().services()) {
            if (names.remove(service.name()) || changes.needsAll()) {
                changed.add(
                        new EndpointChanges.ServiceEndpoints(
                                service.name(), shape().endpoints(service)));
            }
        }
        return Optional.of(new EndpointChanges(changed, List.copyOf(names), changes.needsAll()));
    }

    private Views views() {
        return asking.controller().views();
    }

    private ServiceShape shape() {
        return new ServiceShape(views(), asking.controller().now());
    }

    private Service known(Request request) {
        return known(request.pathValue("name"));
    }

    private Service known(String name) {
        return views().service(name)
                .orElseThrow(
                        () -> new ProblemException(Problem.of(new Rejection.UnknownService(name))));
    }

    private Reply list(Request request) {
        return Listing.of(request.query())
                .page(
                        "ServiceList",
                        views().index(),
                        Listing.search(request, views().services(), Service::name),
                        shape()::of);
    }

    private Reply endpoints(Request request) {
        List<ServiceEndpoint> items = shape().endpoints(known(request));
        return Listing.of(Request.Query.parse("limit=" + ScalingRules.MAX_REPLICAS))
                .page("ServiceEndpointList", views().index(), items, one -> one);
    }

    private Reply put(Request request) {
        ServiceSpec spec = read(request, Bodies.tree(request));
        if (!spec.name().equals(request.pathValue("name"))) {
            throw new ProblemException(
                    Problem.of(
                            ProblemCode.INVALID_FIELD,
                            "name: expected %s as in the path, found %s"
                                    .formatted(request.pathValue("name"), spec.name())));
        }
        return submit(request, spec);
    }

    Reply submit(Request request, Tree body) {
        return submit(request, read(request, body));
    }

    private ServiceSpec read(Request request, Tree body) {
        if (PrintedFile.isService(body)) {
            return JobSpecShape.printed(body, request, asking.controller())
                    .service(ServiceShape::spec);
        }
        return new SubmittedService(request, views(), asking.controller().now()).read(body);
    }

    private Reply submit(Request request, ServiceSpec spec) {
        boolean takesHeldNames = request.caller().unlimited();
        LongFunction<Command> put =
                at ->
                        new ServiceCommand.PutService(
                                at,
                                spec,
                                Callers.by(request),
                                IdempotencyKeys.of(request),
                                takesHeldNames);
        var admitted = AdmittedCommand.of(asking.controller(), put);
        if (request.query().flag("dryRun")) {
            asking.dryRun(admitted.dryRun());
            ServiceSpec checked = ((ServiceCommand.PutService) admitted.at(0)).spec();
            Service planned =
                    new Service(
                            checked,
                            0,
                            List.of(),
                            spec.scaling().min(),
                            List.of(),
                            ServiceStatus.NEW,
                            "",
                            "");
            return Reply.json(
                    shape().of(planned, views().service(spec.name()).isPresent(), true)
                            .withWarnings(warnings(admitted, spec)));
        }
        Asking.Done done = asking.ask(admitted.proposal());
        boolean replaced = done.subject() != ServiceCommand.PutService.CREATED;
        Reply.Full reply =
                Reply.json(
                                replaced || done.replayed() ? 200 : 201,
                                shape().of(known(spec.name()), replaced, null)
                                        .withUnchanged(
                                                done.subject()
                                                        == ServiceCommand.PutService.UNCHANGED)
                                        .withWarnings(warnings(admitted, spec)))
                        .with("Location", PATH + "/" + spec.name());
        return done.replayed() ? reply.with("Idempotency-Replayed", "true") : reply;
    }

    private List<String> warnings(AdmittedCommand admitted, ServiceSpec spec) {
        var keys = new ArrayList<String>();
        if (spec.scaling().min() < spec.scaling().max()) {
            keys.add("replicas.max");
        }
        if (!spec.route().equals(RouteRules.DEFAULT)) {
            keys.add("route");
        }
        if (spec.rollout().canaryPercent() > 0) {
            keys.add("rollout.canary");
        }
        var warnings = new ArrayList<>(admitted.warnings());
        if (!keys.isEmpty()
                && spec.template().job().realm() == Realm.REAL
                && !hasGateway.getAsBoolean()) {
            warnings.add(
                    "%s: no effect while no gateway runs; ask an operator to set `gateway: on` on a controller"
                            .formatted(String.join(", ", keys)));
        }
        return warnings;
    }

    private Reply scale(Request request) {
        String name = known(request).name();
        Map<String, String> values = Bodies.fields(request, ServiceRoutes::bounds);
        asking.change(
                request,
                _ -> "min",
                at ->
                        new ChangeSettings(
                                at,
                                ChangeSettings.Kind.SERVICE,
                                name,
                                values,
                                Callers.by(request)));
        return Reply.json(shape().of(known(request)));
    }

    private static Map<String, String> bounds(Fields fields) {
        OptionalLong replicas = fields.whole("replicas", 0, ScalingRules.MAX_REPLICAS);
        var values = new TreeMap<String, String>();
        for (String key : List.of("min", "max")) {
            OptionalLong own = fields.whole(key, 0, ScalingRules.MAX_REPLICAS);
            (replicas.isPresent() ? replicas : own)
                    .ifPresent(count -> values.put(key, Long.toString(count)));
        }
        if (fields.has("replicas") == (fields.has("min") || fields.has("max"))) {
            fields.wrong("replicas", "expected either replicas, or min and max");
        }
        return values;
    }

    private Reply rollback(Request request) {
        String name = known(request).name();
        int previous = known(name).previous();
        int revision =
                Bodies.fields(
                        request,
                        fields ->
                                (int)
                                        fields.whole("revision", 1, Integer.MAX_VALUE)
                                                .orElse(previous));
        asking.ask(
                at -> new ServiceCommand.RollbackService(at, name, revision, Callers.by(request)));
        return Reply.json(shape().of(known(request)));
    }

    private Reply handOver(Request request) {
        String user =
                Bodies.fields(
                        request,
                        fields -> {
                            if (!fields.has("user")) {
                                fields.missing("user", "expected the name of the new owner");
                            }
                            return fields.text("user").orElse("");
                        });
        requireUser.accept(user);
        List<String> warnings =
                new ServiceHandover(asking, uploads).run(known(request), user, Callers.by(request));
        return Reply.json(shape().of(known(request)).withWarnings(warnings));
    }

    private Reply restart(Request request) {
        String name = known(request).name();
        asking.ask(at -> new ServiceCommand.RestartService(at, name, Callers.by(request)));
        return Reply.json(shape().of(known(request)));
    }

    private Reply canary(Request request, Function<Fields, Integer> reader) {
        String name = known(request).name();
        int percent = Bodies.fields(request, reader);
        asking.ask(at -> new ServiceCommand.SetCanary(at, name, percent, Callers.by(request)));
        return Reply.json(shape().of(known(request)));
    }

    private static int percent(Fields fields) {
        if (!fields.has("percent")) {
            fields.missing("percent", "expected the canary's share of requests, from 1 to 99");
        }
        return (int) fields.whole("percent", 1, 99).orElse(1);
    }

    private Reply delete(Request request) {
        InferenceService last = shape().of(known(request));
        asking.ask(at ->
                new ServiceCommand.DeleteService(at, last.metadata().name(), Callers.by(request)));
        return Reply.json(last);
    }
}
