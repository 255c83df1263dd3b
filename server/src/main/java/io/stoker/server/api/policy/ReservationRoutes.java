package io.stoker.server.api.policy;

import static io.stoker.api.ApiVersion.V1;

import io.stoker.api.NamedMetadata;
import io.stoker.api.policy.NewReservation;
import io.stoker.api.policy.Reservation;
import io.stoker.model.access.AccessRole;
import io.stoker.model.command.Command;
import io.stoker.model.command.Rejection;
import io.stoker.model.event.Event;
import io.stoker.model.reservation.ReservationImage;
import io.stoker.model.reservation.ReservationSpec;
import io.stoker.model.schedule.CronRule;
import io.stoker.model.text.Plural;
import io.stoker.server.api.node.PoolNodes;
import io.stoker.server.api.resource.EventFamily;
import io.stoker.server.api.resource.EventText;
import io.stoker.server.api.resource.Names;
import io.stoker.server.api.resource.ResourceApi;
import io.stoker.server.change.ChangeScope;
import io.stoker.server.http.Asking;
import io.stoker.server.http.Bodies;
import io.stoker.server.http.Callers;
import io.stoker.server.http.Json;
import io.stoker.server.http.Listing;
import io.stoker.server.http.Problem;
import io.stoker.server.http.ProblemException;
import io.stoker.server.http.Reply;
import io.stoker.server.http.Request;
import io.stoker.server.http.Route;
import io.stoker.server.port.Controller;
import io.stoker.server.view.Views;
import io.stoker.spec.document.SubmitterClock;
import io.stoker.spec.jobfile.ReservationFields;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/// `/api/v1/reservations`.
public final class ReservationRoutes implements ResourceApi {

    private static final String TAG = "reservations";
    private static final String PATH = "/api/v1/reservations";

    private final Asking asking;
    private final Controller controller;
    private final Views views;

    public ReservationRoutes(Asking asking) {
        this.asking = asking;
        this.controller = asking.controller();
        this.views = controller.views();
    }

    @Override
    public List<Route> routes() {
        return List.of(
                Route.get(PATH, TAG, "Reservations and maintenance windows, by name", this::list)
                        .needs(AccessRole.VIEWER)
                        .paged()
                        .lists(Reservation.class),
                Route.post(PATH, TAG, "Reserves nodes for a period", this::create)
                        .needsClusterWide(AccessRole.OPERATOR)
                        .takes(NewReservation.class)
                        .replies(Reservation.class),
                Route.get(
                                PATH + "/{name}",
                                TAG,
                                "One reservation",
                                request -> Reply.json(200, shape(known(request))))
                        .needs(AccessRole.VIEWER)
                        .replies(Reservation.class),
                Route.delete(
                                PATH + "/{name}",
                                TAG,
                                "Deletes a reservation; jobs on its nodes run on",
                                this::delete)
                        .needsClusterWide(AccessRole.OPERATOR)
                        .replies(Reservation.class));
    }

    @Override
    public List<EventFamily<?>> events() {
        return List.of(
                new EventFamily<>(
                        Event.ReservationEvent.class,
                        event -> describe(event).about("Reservation", null, event.name())));
    }

    private static EventText describe(Event.ReservationEvent event) {
        return switch (event) {
            case Event.ReservationChanged e ->
                    changed(e.reservation())
                            .by(e.by())
                            .with("startAt", Json.time(e.reservation().startAt()));
            case Event.ReservationEnded e ->
                    EventText.of(
                                    "reservation %s has ended%s",
                                    e.name(), e.by().isEmpty() ? "" : ", deleted by " + e.by())
                            .by(e.by());
        };
    }

    private static EventText changed(ReservationImage one) {
        return EventText.of(
                        "%s %s %s %s, on %s%s",
                        kind(one.spec()),
                        one.spec().name(),
                        one.open() ? "is active since" : "begins at",
                        Instant.ofEpochMilli(one.startAt()),
                        Plural.of(one.nodes().size(), "node"),
                        one.spec().durationMillis() == 0
                                ? ""
                                : ", until " + Instant.ofEpochMilli(one.endAt()))
                .with("open", one.open())
                .with("nodes", one.nodes().size());
    }

    private Reply list(Request request) {
        List<ReservationImage> wanted =
                Listing.search(request, views.reservations(), one -> one.spec().name());
        return Listing.of(request.query())
                .page("ReservationList", views.index(), wanted, this::shape);
    }

    private ReservationImage known(Request request) {
        return known(request.pathValue("name"));
    }

    private ReservationImage known(String name) {
        return views.reservations().stream()
                .filter(one -> one.spec().name().equals(name))
                .findFirst()
                .orElseThrow(() ->
                        new ProblemException(Problem.of(new Rejection.UnknownReservation(name))));
    }

    private Reply create(Request request) {
        ReservationFields.Read read =
                Bodies.fields(
                                request,
                                fields ->
                                        ReservationFields.read(
                                                fields,
                                                new SubmitterClock(
                                                        controller.now(),
                                                        () -> Bodies.zone(request))))
                        .orElseThrow(() ->
                                new IllegalStateException("a body without problems was not read"));
        String name = read.spec().name();
        PoolNodes.assignNumbers(
                asking,
                read.spec().place().nodes().stream().map(node -> node.split(":", 2)[0]).toList());
        asking.ask(at ->
                new Command.CreateReservation(
                        at, read.spec(), read.firstAt(), Callers.by(request)));
        return Reply.json(201, shape(known(name)))
                .with(
                        "Location",
                        PATH
                                + "/"
                                + URLEncoder.encode(name, StandardCharsets.UTF_8)
                                        .replace("+", "%20"));
    }

    private Reply delete(Request request) {
        ReservationImage last = known(request);
        String name = last.spec().name();
        asking.ask(at -> new Command.DeleteReservation(at, name, Callers.by(request)));
        return Reply.json(200, shape(last));
    }

    private Reservation shape(ReservationImage image) {
        ReservationSpec spec = image.spec();
        ReservationSpec.Place place = spec.place();
        Map<String, Long> single = place.singleGpus();
        return new Reservation(
                V1,
                "Reservation",
                new NamedMetadata(spec.name(), ChangeScope.version(views)),
                new Reservation.Spec(
                        kind(spec),
                        Json.time(spec.startAt()),
                        Json.secondsOrNull(spec.durationMillis()),
                        spec.cron().map(CronRule::expression).orElse(null),
                        spec.cron().map(CronRule::zone).orElse(null),
                        place.nodes(),
                        Json.orNull(place.block()),
                        Json.orNull(place.rack()),
                        place.gpus(),
                        spec.queues(),
                        spec.users(),
                        spec.note()),
                new Reservation.Status(
                        image.open(),
                        Json.time(image.startAt()),
                        Json.time(image.endAt() == Long.MAX_VALUE ? 0 : image.endAt()),
                        image.nodes().stream().map(id -> Names.node(views, id)).toList(),
                        image.nodes().stream()
                                .flatMap(id -> views.knownNode(id).stream())
                                .mapToInt(node ->
                                        Math.min(
                                                node.spec().gpus().size(),
                                                Long.bitCount(
                                                        single.getOrDefault(
                                                                node.spec().name(), -1L))))
                                .sum()));
    }

    private static String kind(ReservationSpec spec) {
        return spec.maintenance() ? "maintenance" : "reservation";
    }
}
