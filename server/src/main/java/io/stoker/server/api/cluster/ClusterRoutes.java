package io.stoker.server.api.cluster;

import static io.stoker.api.ApiVersion.V1;

import io.stoker.api.cluster.Cluster;
import io.stoker.api.cluster.EventList;
import io.stoker.api.cluster.Health;
import io.stoker.api.cluster.Readiness;
import io.stoker.api.cluster.ServerVersion;
import io.stoker.api.stream.EventBatch;
import io.stoker.model.access.AccessRole;
import io.stoker.model.event.Event;
import io.stoker.model.event.JobNumbersSkipped;
import io.stoker.model.policy.PolicySpec;
import io.stoker.server.api.resource.EventFamily;
import io.stoker.server.api.resource.EventShape;
import io.stoker.server.api.resource.EventText;
import io.stoker.server.api.resource.ResourceApi;
import io.stoker.server.api.resource.Topic;
import io.stoker.server.http.Listing;
import io.stoker.server.http.Reply;
import io.stoker.server.http.Request;
import io.stoker.server.http.Route;
import io.stoker.server.port.Controller;
import io.stoker.server.port.LeaderLookout;
import io.stoker.server.view.Views;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/// `/api/v1/cluster`, `/api/v1/events`, and whether the server is well.
public final class ClusterRoutes implements ResourceApi {
    private static final DateTimeFormatter HTTP_DATE =
            DateTimeFormatter.ofPattern("EEE, dd MMM yyyy HH:mm:ss 'GMT'", Locale.US)
                    .withZone(ZoneOffset.UTC);

    private static final int MAX_EVENTS_PER_TICK = 200;

    private final Controller controller;
    private final EventShape events;
    private final Views views;
    private final ClusterShape cluster;
    private final String version;

    public ClusterRoutes(
            Controller controller, ClusterShape cluster, EventShape events, String version) {
        this.controller = controller;
        this.events = events;
        this.views = controller.views();
        this.cluster = cluster;
        this.version = version;
    }

    @Override
    public List<Route> routes() {
        return List.of(
                Route.get(
                                "/api/v1/cluster",
                                "cluster",
                                "Summary statistics of the cluster",
                                request -> Listing.one(request, cluster.cluster(request.caller())))
                        .needs(AccessRole.VIEWER)
                        .fields()
                        .replies(Cluster.class),
                Route.get(
                                "/api/v1/events",
                                "cluster",
                                "Recent events, oldest first: the newest `limit`, or those that follow `after`",
                                this::events)
                        .needs(AccessRole.VIEWER)
                        .query(EventShape.PARAMETERS)
                        .fields()
                        .replies(EventList.class),
                Route.get(
                                "/healthz",
                                "health",
                                "200 while the process is running",
                                // `stoker doctor` compares clocks by this header.
                                request ->
                                        Reply.json(new Health("ok"))
                                                .with("Date", HTTP_DATE.format(Instant.now())))
                        .replies(Health.class)
                        .open(),
                Route.get(
                                "/readyz",
                                "health",
                                "200 when this controller is the leader, or knows the leader and has applied its journal",
                                request -> ready())
                        .replies(Readiness.class)
                        .open(),
                Route.get("/version", "health", "Version of the program", request -> version())
                        .replies(ServerVersion.class)
                        .open());
    }

    @Override
    public List<EventFamily<?>> events() {
        return List.of(
                new EventFamily<>(Event.ClusterEvent.class, ClusterRoutes::describe),
                new EventFamily<>(
                        JobNumbersSkipped.class,
                        e ->
                                EventText.of(
                                        "job numbers go on at %d, because node %s has run lower ones",
                                        e.nextJobId(), e.node())));
    }

    private static EventText describe(Event.ClusterEvent event) {
        return switch (event) {
            case Event.NotificationsRemoved _ -> EventText.of("notifications were sent");
            case Event.TimelineStarted e ->
                    EventText.of("the journal is in timeline %d", e.timeline().number());
            case Event.FeatureLevelRaised e ->
                    EventText.of("all controllers support feature level %d", e.level())
                            .with("level", e.level());
            case Event.PolicyChanged(PolicySpec policy, _) ->
                    EventText.of(
                                    "the scheduler orders by %s and places by %s",
                                    policy.order(), policy.place())
                            .with("order", policy.order())
                            .with("place", policy.place());
            case Event.GeneratorChanged e -> {
                double rate = e.generator().milliJobsPerMinute() / 1000.0;
                yield EventText.of("the generator submits %s jobs a minute", rate)
                        .with("jobsPerMinute", rate)
                        .by(e.by());
            }
        };
    }

    @Override
    public List<Topic> topics() {
        return List.of(
                Topic.of("cluster", _ -> Optional.of(cluster.cluster())),
                Topic.of("events", this::batch));
    }

    private Optional<Record> batch(Topic.Changes changes) {
        if (changes.events().isEmpty() && !changes.gap()) {
            return Optional.empty();
        }
        int skipped = Math.max(0, changes.events().size() - MAX_EVENTS_PER_TICK);
        return Optional.of(
                new EventBatch(
                        changes.events().stream().skip(skipped).map(events::event).toList(),
                        skipped + changes.lost()));
    }

    private Reply events(Request request) {
        return events.page(request.query(), _ -> true);
    }

    private Reply ready() {
        boolean leads = views.ready();
        boolean led = !(controller.lookout().now() instanceof LeaderLookout.Nobody);
        boolean ready = leads || led && !controller.members().replaying();
        Readiness node =
                new Readiness(
                        ready ? "ready" : "not ready",
                        leads ? "leader" : "follower",
                        views.index());
        Reply.Full reply = Reply.json(ready ? 200 : 503, node);
        return ready ? reply : reply.with("Retry-After", "1");
    }

    private Reply version() {
        return Reply.json(new ServerVersion("stoker", version, V1, Runtime.version().toString()));
    }
}
