package io.stoker.server.api.node;

import io.stoker.api.pool.AutoscalerStatus;
import io.stoker.api.pool.NodePool;
import io.stoker.api.pool.PoolChange;
import io.stoker.model.access.AccessRole;
import io.stoker.model.command.ChangeSettings;
import io.stoker.model.command.PoolCommand;
import io.stoker.model.command.Rejection;
import io.stoker.model.event.PoolEvent;
import io.stoker.model.pool.Pool;
import io.stoker.model.pool.PoolSettings;
import io.stoker.server.access.Caller;
import io.stoker.server.api.resource.EventFamily;
import io.stoker.server.api.resource.EventText;
import io.stoker.server.api.resource.ResourceApi;
import io.stoker.server.http.Asking;
import io.stoker.server.http.Bodies;
import io.stoker.server.http.Callers;
import io.stoker.server.http.Listing;
import io.stoker.server.http.Problem;
import io.stoker.server.http.ProblemException;
import io.stoker.server.http.Reply;
import io.stoker.server.http.Request;
import io.stoker.server.http.Route;
import io.stoker.server.http.SettingFields;
import io.stoker.server.view.Views;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/// `/api/v1/pools` and `/api/v1/autoscaler`.
public record PoolRoutes(Asking asking, Caller caller) implements ResourceApi {
    private static final String TAG = "pools";
    private static final String PATH = "/api/v1/pools";
    private static final String ONE = PATH + "/{name}";

    @Override
    public List<Route> routes() {
        return List.of(
                Route.get(PATH, TAG, "Node pools, by name", this::list)
                        .needs(AccessRole.VIEWER)
                        .paged()
                        .lists(NodePool.class),
                Route.post(PATH, TAG, "Creates a node pool", this::create)
                        .needsClusterWide(AccessRole.ADMIN)
                        .takes(PoolChange.class)
                        .replies(NodePool.class),
                Route.get(
                                ONE,
                                TAG,
                                "One pool with its nodes and decisions",
                                request ->
                                        Listing.one(
                                                request,
                                                shape().of(known(request.pathValue("name")))))
                        .needs(AccessRole.VIEWER)
                        .fields()
                        .replies(NodePool.class),
                Route.put(ONE, TAG, "Changes a pool and ends its backoff", this::update)
                        .needsClusterWide(AccessRole.ADMIN)
                        .takes(PoolChange.class)
                        .replies(NodePool.class),
                Route.delete(
                                ONE,
                                TAG,
                                "Deletes a pool; nodes that are up stay in the cluster",
                                this::delete)
                        .needsClusterWide(AccessRole.ADMIN)
                        .replies(NodePool.class),
                Route.get(
                                "/api/v1/autoscaler",
                                TAG,
                                "The newest decision of the node autoscaler",
                                _ -> Reply.json(shape().autoscaler(asking.controller().now())))
                        .needs(AccessRole.VIEWER)
                        .replies(AutoscalerStatus.class));
    }

    @Override
    public List<EventFamily<?>> events() {
        return List.of(new EventFamily<>(PoolEvent.class, PoolRoutes::describe));
    }

    private static EventText describe(PoolEvent event) {
        String name = event.pool().name();
        EventText text =
                switch (event) {
                    case PoolEvent.PoolChanged e ->
                            EventText.of("pool %s: %s", name, e.summary())
                                    .by(e.by())
                                    .error(e.failure());
                    case PoolEvent.PoolDeleted e ->
                            EventText.of("pool %s was deleted by %s", name, e.by()).by(e.by());
                };
        return text.with("targetNodes", event.pool().status().target())
                .about("NodePool", null, name);
    }

    private Views views() {
        return asking.controller().views();
    }

    private PoolShape shape() {
        return new PoolShape(views(), caller.identity().unlimited());
    }

    private Pool known(String name) {
        return views().pools().stream()
                .filter(one -> one.name().equals(name))
                .findFirst()
                .orElseThrow(
                        () -> new ProblemException(Problem.of(new Rejection.UnknownPool(name))));
    }

    private Reply list(Request request) {
        return Listing.of(request.query())
                .page(
                        "NodePoolList",
                        views().index(),
                        Listing.search(request, views().pools(), Pool::name),
                        shape()::of);
    }

    private Reply create(Request request) {
        var values = new TreeMap<String, String>();
        String name =
                Bodies.fields(
                        request,
                        fields -> {
                            for (String key :
                                    Stream.concat(Stream.of("name"), PoolSettings.REQUIRED.stream())
                                            .toList()) {
                                if (!fields.has(key)) {
                                    fields.missing(
                                            key, "a new pool needs name, max, resume and suspend");
                                }
                            }
                            values.putAll(SettingFields.read(PoolSettings.TABLE, "", fields));
                            return fields.text("name").orElse("");
                        });
        asking.change(
                request,
                key -> key,
                at ->
                        new ChangeSettings(
                                at,
                                ChangeSettings.Kind.POOL,
                                name,
                                values,
                                true,
                                false,
                                Callers.by(request)));
        return Reply.json(201, shape().of(known(name))).with("Location", PATH + "/" + name);
    }

    private Reply update(Request request) {
        String name = known(request.pathValue("name")).name();
        Map<String, String> values =
                Bodies.fields(
                        request,
                        fields -> {
                            String given = fields.text("name").orElse(name);
                            if (!given.equals(name)) {
                                fields.wrong(
                                        "name",
                                        "expected %s as in the path, found %s"
                                                .formatted(name, given));
                            }
                            return SettingFields.read(PoolSettings.TABLE, "", fields);
                        });
        asking.change(
                request,
                key -> key,
                at ->
                        new ChangeSettings(
                                at, ChangeSettings.Kind.POOL, name, values, Callers.by(request)));
        return Reply.json(shape().of(known(name)));
    }

    private Reply delete(Request request) {
        NodePool last = shape().of(known(request.pathValue("name")));
        asking.ask(
                at -> new PoolCommand.DeletePool(at, last.metadata().name(), Callers.by(request)));
        return Reply.json(last);
    }
}
