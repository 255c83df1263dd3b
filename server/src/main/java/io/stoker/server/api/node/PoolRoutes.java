package io.stoker.server.api.node;

import io.stoker.api.pool.AutoscalerStatus;
import io.stoker.api.pool.NodePool;
import io.stoker.api.pool.PoolChange;
import io.stoker.model.AccessRole;
import io.stoker.model.ClusterFeature;
import io.stoker.model.GpuRequest;
import io.stoker.model.HostList;
import io.stoker.model.Pool;
import io.stoker.model.PoolCommand;
import io.stoker.model.PoolEvent;
import io.stoker.model.PoolSpec;
import io.stoker.model.Realm;
import io.stoker.model.Rejection;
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
import io.stoker.server.view.Views;
import io.stoker.spec.document.FieldMessage;
import io.stoker.spec.document.Fields;
import io.stoker.spec.document.Quantities;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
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
        asking.require(ClusterFeature.NODE_POOLS);
        PoolSpec spec =
                Bodies.fields(
                        request,
                        fields -> {
                            for (String key : List.of("name", "max", "resume", "suspend")) {
                                if (!fields.has(key)) {
                                    fields.missing(
                                            key, "a new pool needs name, max, resume and suspend");
                                }
                            }
                            return read(
                                    fields,
                                    new PoolSpec(
                                            "new",
                                            Realm.REAL,
                                            0,
                                            PoolSpec.MAX_NODES,
                                            List.of(),
                                            "true",
                                            "true",
                                            Optional.empty(),
                                            PoolSpec.Times.DEFAULT));
                        });
        asking.ask(at -> new PoolCommand.PutPool(at, spec, true, Callers.by(request)));
        return Reply.json(201, shape().of(known(spec.name())))
                .with("Location", PATH + "/" + spec.name());
    }

    private Reply update(Request request) {
        PoolSpec before = known(request.pathValue("name")).spec();
        PoolSpec spec =
                Bodies.fields(
                        request,
                        fields -> {
                            PoolSpec changed = read(fields, before);
                            if (!changed.name().equals(before.name())) {
                                fields.wrong(
                                        "name",
                                        "expected %s as in the path, found %s"
                                                .formatted(before.name(), changed.name()));
                            }
                            return changed;
                        });
        asking.ask(at -> new PoolCommand.PutPool(at, spec, false, Callers.by(request)));
        return Reply.json(shape().of(known(spec.name())));
    }

    private static PoolSpec read(Fields fields, PoolSpec was) {
        String name = fields.text("name").orElse(was.name());
        int min = (int) fields.whole("min", 0, PoolSpec.MAX_NODES).orElse(was.min());
        int max = (int) fields.whole("max", 0, PoolSpec.MAX_NODES).orElse(was.max());
        String resume = fields.text("resume").orElse(was.resume());
        String suspend = fields.text("suspend").orElse(was.suspend());
        Optional<String> nodes = fields.text("nodes");
        List<String> names =
                fields.made(
                        "nodes", was.names(), () -> nodes.map(HostList::names).orElse(was.names()));
        Optional<PoolSpec.Shape> shape = shape(fields, was.shape());
        long idle = fields.durationMillis("idle").orElse(was.times().idleMillis());
        long cooldown = fields.durationMillis("cooldown").orElse(was.times().cooldownMillis());
        long boot = fields.durationMillis("bootTimeout").orElse(was.times().bootTimeoutMillis());
        long command =
                fields.durationMillis("commandTimeout").orElse(was.times().commandTimeoutMillis());
        return made(
                fields,
                was,
                () ->
                        new PoolSpec(
                                name,
                                was.realm(),
                                min,
                                max,
                                names,
                                resume,
                                suspend,
                                shape,
                                new PoolSpec.Times(idle, cooldown, boot, command)));
    }

    private static Optional<PoolSpec.Shape> shape(Fields fields, Optional<PoolSpec.Shape> before) {
        PoolSpec.Shape was = before.orElse(new PoolSpec.Shape(0, "", 0, 0));
        int gpus = (int) fields.whole("gpus", 0, GpuRequest.MAX_PER_NODE).orElse(was.gpus());
        String type = fields.text("gpuType").orElse(was.gpuType());
        long cpu =
                fields.quantity("cpus", "a number of cores such as 64", Quantities::cpuMilli)
                        .orElse(was.cpuMilli());
        long memory =
                fields.quantity("memory", "a size such as 512Gi", Quantities::memoryMib)
                        .orElse(was.memoryMib());
        if (Stream.of("gpus", "gpuType", "cpus", "memory").noneMatch(fields::has)) {
            return before;
        }
        if (before.isEmpty() && !fields.has("gpus")) {
            fields.missing("gpus", "a node's shape needs its number of GPUs; give 0 for none");
        }
        return made(
                fields,
                before,
                () ->
                        Optional.of(
                                new PoolSpec.Shape(
                                        gpus,
                                        type,
                                        Math.clamp(cpu, 0, Integer.MAX_VALUE),
                                        memory)));
    }

    private static <T> T made(Fields fields, T otherwise, Supplier<T> maker) {
        try {
            return maker.get();
        } catch (IllegalArgumentException refused) {
            FieldMessage wrong = FieldMessage.of(refused);
            fields.wrong(wrong.field(), wrong.text());
            return otherwise;
        }
    }

    private Reply delete(Request request) {
        NodePool last = shape().of(known(request.pathValue("name")));
        asking.ask(
                at -> new PoolCommand.DeletePool(at, last.metadata().name(), Callers.by(request)));
        return Reply.json(last);
    }
}
