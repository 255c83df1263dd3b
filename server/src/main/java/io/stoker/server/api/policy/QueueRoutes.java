package io.stoker.server.api.policy;

import static io.stoker.api.ApiVersion.V1;

import io.stoker.api.NamedMetadata;
import io.stoker.api.policy.InheritedValue;
import io.stoker.api.policy.LimitUse;
import io.stoker.api.policy.Queue;
import io.stoker.api.policy.QueueChange;
import io.stoker.model.JobState;
import io.stoker.model.access.AccessRole;
import io.stoker.model.command.ChangeSettings;
import io.stoker.model.command.Command;
import io.stoker.model.command.Rejection;
import io.stoker.model.event.Event;
import io.stoker.model.image.AttemptImage;
import io.stoker.model.image.JobImage;
import io.stoker.model.image.WorkerImage;
import io.stoker.model.queue.InheritedSetting;
import io.stoker.model.queue.QueuePath;
import io.stoker.model.queue.QueueSettings;
import io.stoker.model.queue.QueueSpec;
import io.stoker.model.setting.SettingRow;
import io.stoker.model.text.HostList;
import io.stoker.scheduler.running.QueueUse;
import io.stoker.server.access.IssuerConfig;
import io.stoker.server.api.job.JobShape;
import io.stoker.server.api.resource.EventFamily;
import io.stoker.server.api.resource.EventText;
import io.stoker.server.api.resource.ResourceApi;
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
import io.stoker.server.http.SettingFields;
import io.stoker.server.port.Controller;
import io.stoker.server.view.Views;
import io.stoker.spec.document.SettingText;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/// `/api/v1/queues`.
public final class QueueRoutes implements ResourceApi {

    private static final String TAG = "queues";

    private final Asking asking;
    private final Controller controller;
    private final Views views;
    private final AdmissionFields admission;

    public QueueRoutes(Asking asking, Optional<IssuerConfig> issuer) {
        this.asking = asking;
        this.controller = asking.controller();
        this.views = controller.views();
        this.admission = new AdmissionFields(views, issuer);
    }

    @Override
    public List<Route> routes() {
        return List.of(
                Route.get("/api/v1/queues", TAG, "Queues, by name", this::list)
                        .needs(AccessRole.VIEWER)
                        .paged()
                        .lists(Queue.class),
                Route.get(
                                "/api/v1/queues/{name}",
                                TAG,
                                "One queue; write / in its name as %2F",
                                request -> reply(queue(request)))
                        .needs(AccessRole.VIEWER)
                        .replies(Queue.class),
                Route.put("/api/v1/queues/{name}", TAG, "Creates or changes a queue", this::put)
                        .needsClusterWide(AccessRole.OPERATOR)
                        .query("onlyNew", "boolean", "refuses to change a queue that exists")
                        .takes(QueueChange.class)
                        .replies(Queue.class),
                Route.delete(
                                "/api/v1/queues/{name}",
                                TAG,
                                "Deletes a queue that no job, schedule or service uses",
                                this::delete)
                        .needsClusterWide(AccessRole.OPERATOR)
                        .replies(Queue.class),
                Route.post(
                                "/api/v1/queues/{name}/pause",
                                TAG,
                                "Keeps a queue's jobs from starting",
                                request -> pause(request, true))
                        .needs(AccessRole.OPERATOR)
                        .replies(Queue.class),
                Route.post(
                                "/api/v1/queues/{name}/resume",
                                TAG,
                                "Lets a queue's jobs start again",
                                request -> pause(request, false))
                        .needs(AccessRole.OPERATOR)
                        .replies(Queue.class));
    }

    @Override
    public List<EventFamily<?>> events() {
        return List.of(
                new EventFamily<>(
                        Event.QueueEvent.class,
                        event -> describe(event).about("Queue", null, event.name())));
    }

    private static EventText describe(Event.QueueEvent event) {
        return switch (event) {
            case Event.QueueChanged e ->
                    EventText.of("%s", QueueWords.changed(e))
                            .with("paused", e.queue().paused())
                            .by(e.by());
            case Event.QueueDeleted e ->
                    EventText.of("queue %s was deleted by %s", e.name(), e.by()).by(e.by());
        };
    }

    private QueueSpec queue(Request request) {
        return queue(request.pathValue("name"));
    }

    private QueueSpec queue(String name) {
        return views.queues().stream()
                .filter(queue -> queue.name().equals(name))
                .findFirst()
                .orElseThrow(
                        () -> new ProblemException(Problem.of(new Rejection.UnknownQueue(name))));
    }

    private Reply reply(QueueSpec queue) {
        return Reply.json(shape(queue, Load.byQueue(views)));
    }

    private Reply list(Request request) {
        Map<String, Load> loads = Load.byQueue(views);
        List<QueueSpec> wanted = Listing.search(request, views.queues(), QueueSpec::name);
        return Listing.of(request.query())
                .page("QueueList", views.index(), wanted, queue -> shape(queue, loads));
    }

    private Reply put(Request request) {
        String name = named(request.pathValue("name")).name();
        // The request runs again if the queue appears before the command is decided.
        if (request.query().flag("onlyNew")
                && views.queues().stream().anyMatch(one -> one.name().equals(name))) {
            throw new ProblemException(
                    Problem.of(
                            ProblemCode.UPDATE_REFUSED,
                            "queue %s exists already; choose another name".formatted(name)));
        }
        LongFunction<Command> change =
                Bodies.fields(
                        request,
                        fields -> {
                            var values = SettingFields.read(QueueSettings.TABLE, "", fields);
                            fields.map("admission")
                                    .ifPresent(inner -> values.putAll(admission.read(name, inner)));
                            boolean belowUse = fields.truth("belowUse").orElse(false);
                            return at ->
                                    new ChangeSettings(
                                            at,
                                            ChangeSettings.Kind.QUEUE,
                                            name,
                                            values,
                                            true,
                                            belowUse,
                                            Callers.by(request));
                        });
        asking.change(request, key -> key, change);
        return reply(queue(name));
    }

    private static QueueSpec named(String name) {
        try {
            return new QueueSpec(name, false);
        } catch (IllegalArgumentException badName) {
            throw new ProblemException(
                    Problem.of(
                            ProblemCode.INVALID_PARAMETER, String.valueOf(badName.getMessage())));
        }
    }

    private Reply pause(Request request, boolean paused) {
        String name = queue(request).name();
        var values = Map.of("paused", Boolean.toString(paused));
        asking.change(
                request,
                key -> key,
                at ->
                        new ChangeSettings(
                                at, ChangeSettings.Kind.QUEUE, name, values, Callers.by(request)));
        return reply(queue(name));
    }

    private Reply delete(Request request) {
        QueueSpec queue = queue(request);
        Reply last = reply(queue);
        asking.ask(at -> new Command.DeleteQueue(at, queue.name(), Callers.by(request)));
        return last;
    }

    private Queue shape(QueueSpec queue, Map<String, Load> loads) {
        var rules = new TreeMap<String, Object>();
        if (!queue.admission().isOpen()) {
            rules.put("admission", AdmissionFields.shown(queue));
        }
        // Without its mode, a soft budget would become a hard one when the reply is applied.
        if (QueueSettings.hasBudget(queue)) {
            rules.put("hardBudget", queue.limits().hardBudget());
        }
        return new Queue(
                V1,
                "Queue",
                new NamedMetadata(queue.name(), ChangeScope.version(views)),
                SettingFields.show(QueueSettings.TABLE, "", queue, rules, Queue.Spec.class),
                status(queue, loads));
    }

    private Queue.Status status(QueueSpec queue, Map<String, Load> loads) {
        long now = controller.now();
        Load load = loads.getOrDefault(queue.name(), new Load());
        Optional<QueueUse> use = views.queueUse(queue.name());
        List<LimitUse> limits =
                views.bindingUses(queue.name()).stream()
                        .flatMap(one -> LimitUses.of(one, now).stream())
                        .toList();
        var spentPerUser = new TreeMap<String, Double>();
        use.ifPresent(one ->
                one.spentByUser(now)
                        .forEach((user, millis) -> spentPerUser.put(user, millis / 1e3)));
        return new Queue.Status(
                load.pending,
                load.scheduled,
                load.running,
                load.finished,
                load.held,
                load.heldGpuMilli,
                borrowed(queue, loads),
                load.pendingGpuMilli,
                use.map(each -> each.recentGpuMilli(now)).orElse(0L),
                use.map(each -> each.spentGpuMillis(now)).orElse(0L) / 1000.0,
                Json.time(queue.hasBudget() ? queue.windowEnd(now) : 0),
                load.oldestQueuedAt == Long.MAX_VALUE
                        ? null
                        : Math.max(0, now - load.oldestQueuedAt) / 1000.0,
                queue.limits().hasBudget()
                        ? use.map(each -> each.spentMicroDollars(now)).orElse(0L) / 1e6
                        : null,
                Json.time(queue.limits().hasBudget() ? queue.limits().windowEnd(now) : 0),
                use.map(QueueUse::memoryMib).orElse(0L),
                use.map(QueueUse::networkMbps).orElse(0L),
                use.map(QueueUse::storageMib).orElse(0L),
                AdmissionFields.shown(
                        queue.toBuilder().admission(views.admission(queue.name())).build()),
                inherited(queue),
                views.pausedBy(queue.name()).orElse(null),
                limits.isEmpty() ? null : limits,
                queue.limits().hasUserBudget() ? spentPerUser : null,
                subtree(queue.name(), loads),
                unknownOwnNodes(queue));
    }

    /// A queue may own a node before it joins, so a typing error is accepted too.
    private @Nullable String unknownOwnNodes(QueueSpec queue) {
        if (queue.owns().isEmpty()) {
            return null;
        }
        Set<String> unknown = new LinkedHashSet<>(HostList.names(queue.owns()));
        unknown.removeIf(name -> views.nodeByName(name).isPresent());
        views.suspendedNodes().forEach(node -> unknown.remove(node.spec().name()));
        return unknown.isEmpty() ? null : HostList.of(List.copyOf(unknown));
    }

    private Queue.@Nullable Subtree subtree(String top, Map<String, Load> loads) {
        List<Load> within =
                views.queues().stream()
                        .filter(one -> QueuePath.isWithin(one.name(), top))
                        .map(one -> loads.getOrDefault(one.name(), new Load()))
                        .toList();
        return within.size() < 2
                ? null
                : new Queue.Subtree(
                        within.stream().mapToInt(one -> one.pending).sum(),
                        within.stream().mapToInt(one -> one.scheduled).sum(),
                        within.stream().mapToInt(one -> one.running).sum(),
                        heldWithin(top, loads));
    }

    private List<InheritedValue> inherited(QueueSpec queue) {
        List<InheritedValue> values = new ArrayList<>();
        for (InheritedSetting setting : InheritedSetting.values()) {
            if (views.sourceOf(setting, queue.name()).orElse(null) instanceof QueueSpec above
                    && !above.name().equals(queue.name())) {
                SettingRow row = QueueSettings.TABLE.row(setting.key());
                values.add(
                        new InheritedValue(
                                setting.word(),
                                SettingText.format(row, QueueSettings.TABLE.get(above, row)),
                                above.name()));
                if (setting == InheritedSetting.IDLE_GPUS) {
                    values.add(
                            new InheritedValue(
                                    "idle-action", above.idleAction().word(), above.name()));
                }
            }
        }
        return values;
    }

    /// {@return what a queue and those below it hold beyond their quotas} Nobody can reclaim what
    /// they hold on their own nodes.
    private long borrowed(QueueSpec queue, Map<String, Load> loads) {
        long own = 0;
        for (Map.Entry<String, Load> load : loads.entrySet()) {
            own +=
                    QueuePath.isWithin(load.getKey(), queue.name())
                            ? load.getValue().ownGpuMilli
                            : 0;
        }
        long entitled = Math.max(own, quotaWithin(queue.name()));
        return Math.max(0, heldWithin(queue.name(), loads) - entitled);
    }

    private static long heldWithin(String path, Map<String, Load> loads) {
        long held = 0;
        for (Map.Entry<String, Load> load : loads.entrySet()) {
            held += QueuePath.isWithin(load.getKey(), path) ? load.getValue().heldGpuMilli : 0;
        }
        return held;
    }

    private long quotaWithin(String path) {
        return views.queues().stream()
                .filter(other -> QueuePath.isWithin(other.name(), path))
                .mapToLong(QueueSpec::quotaGpuMilli)
                .sum();
    }

    /// A queue's jobs in numbers.
    private static final class Load {
        private int pending;
        private int scheduled;
        private int running;
        private int finished;
        private int held;
        private long heldGpuMilli;
        private long ownGpuMilli;
        private long pendingGpuMilli;
        private long oldestQueuedAt = Long.MAX_VALUE;

        static Map<String, Load> byQueue(Views views) {
            Map<String, Load> loads = new LinkedHashMap<>();
            Map<Integer, String> owners = new HashMap<>();
            views.nodeOwners()
                    .forEach((name, queue) ->
                            views.nodeByName(name).ifPresent(node -> owners.put(node.id(), queue)));
            for (JobImage job : views.jobs()) {
                loads.computeIfAbsent(job.spec().queue(), ignored -> new Load()).add(job, owners);
            }
            return loads;
        }

        private void add(JobImage job, Map<Integer, String> owners) {
            int waiting = job.waitingCount();
            if (waiting > 0) {
                pending += waiting;
                held += job.heldBy().isEmpty() ? 0 : waiting;
                pendingGpuMilli += waiting * job.spec().totalGpuMilli();
                if (!job.blocked()) {
                    oldestQueuedAt = Math.min(oldestQueuedAt, job.queuedAt());
                }
            } else if (job.tasks().isPresent() && !job.state().terminal()) {
                return; // Its tasks count themselves.
            } else if (job.state() == JobState.SCHEDULED) {
                scheduled++;
            } else if (job.state() == JobState.RUNNING) {
                running++;
            } else {
                finished++;
            }
            for (WorkerImage worker :
                    JobShape.newest(job).map(AttemptImage::workers).orElse(List.of())) {
                if (worker.holding()) {
                    int milli = worker.allocation().gpuMilli();
                    String owner = owners.get(worker.allocation().nodeId());
                    heldGpuMilli += milli;
                    ownGpuMilli +=
                            owner != null && QueuePath.isWithin(job.spec().queue(), owner)
                                    ? milli
                                    : 0;
                }
            }
        }
    }
}
