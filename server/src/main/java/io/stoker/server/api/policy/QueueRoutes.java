package io.stoker.server.api.policy;

import static io.stoker.api.ApiVersion.V1;

import io.stoker.api.NamedMetadata;
import io.stoker.api.policy.Queue;
import io.stoker.api.policy.QueueChange;
import io.stoker.model.AccessRole;
import io.stoker.model.Command;
import io.stoker.model.Event;
import io.stoker.model.FeatureLevel;
import io.stoker.model.JobImage;
import io.stoker.model.JobState;
import io.stoker.model.QueueSpec;
import io.stoker.model.Rejection;
import io.stoker.model.cost.QueueLimits;
import io.stoker.scheduler.running.QueueUse;
import io.stoker.server.access.IssuerConfig;
import io.stoker.server.api.job.JobShape;
import io.stoker.server.api.resource.EventFamily;
import io.stoker.server.api.resource.EventText;
import io.stoker.server.api.resource.ResourceApi;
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
import io.stoker.server.port.Controller;
import io.stoker.server.view.Views;
import io.stoker.spec.document.FieldMessage;
import io.stoker.spec.document.Fields;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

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
                        .takes(QueueChange.class)
                        .replies(Queue.class),
                Route.delete(
                                "/api/v1/queues/{name}",
                                TAG,
                                "Deletes a queue that no job and no schedule uses",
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
        String name = request.pathValue("name");
        QueueSpec known =
                views.queues().stream()
                        .filter(queue -> queue.name().equals(name))
                        .findFirst()
                        .orElseGet(() -> named(name));
        return change(
                request,
                Bodies.fields(
                        request,
                        fields -> {
                            QueueSpec wanted =
                                    admission.changed(
                                            withBudgetMode(known, changed(known, fields), fields),
                                            fields);
                            requireAboveUse(fields, known, wanted);
                            return wanted;
                        }));
    }

    /// A queue's first budget is hard by default. One from an earlier release stays soft.
    private QueueSpec withBudgetMode(QueueSpec known, QueueSpec wanted, Fields fields) {
        boolean usual =
                hasAnyBudget(known)
                        ? known.limits().hardBudget()
                        : views.featureLevel() >= FeatureLevel.RELEASE_0_3;
        Optional<Boolean> given = fields.truth("hardBudget");
        if (given.isPresent() && !hasAnyBudget(wanted)) {
            fields.wrong(
                    "hardBudget", "expected a queue with a budget, found none; set both together");
        }
        boolean hard = hasAnyBudget(wanted) && given.orElse(usual);
        return wanted.toBuilder().limits(wanted.limits().withHardBudget(hard)).build();
    }

    private static boolean hasAnyBudget(QueueSpec queue) {
        return queue.hasBudget() || queue.limits().hasBudget();
    }

    private void requireAboveUse(Fields fields, QueueSpec known, QueueSpec wanted) {
        Map<String, Load> loads = Load.byQueue(views);
        Load own = loads.getOrDefault(known.name(), new Load());
        long below = quotaWithin(known.name()) - known.quotaGpuMilli();
        BelowUse.check(
                fields,
                known,
                wanted,
                own.heldGpuMilli,
                heldWithin(known.name(), loads) - below,
                own.scheduled + own.running);
    }

    /// Fields that the body leaves out stay as they are.
    private static QueueSpec changed(QueueSpec known, Fields fields) {
        QueueSpec.Builder wanted =
                known.toBuilder()
                        .paused(fields.truth("paused").orElse(known.paused()))
                        .weight(
                                (int)
                                        fields.whole("weight", 1, QueueSpec.MAX_WEIGHT)
                                                .orElse(known.weight()))
                        .quotaGpuMilli(gpus(fields, "quotaGpuMilli", known.quotaGpuMilli()))
                        .borrowGpuMilli(limit(fields, "borrowGpuMilli", known.borrowGpuMilli()))
                        .lendGpuMilli(limit(fields, "lendGpuMilli", known.lendGpuMilli()))
                        .maxGpuMilli(gpus(fields, "maxGpuMilli", known.maxGpuMilli()))
                        .maxJobsRunning(jobs(fields, "maxJobsRunning", known.maxJobsRunning()))
                        .maxGpuMilliPerUser(
                                gpus(fields, "maxGpuMilliPerUser", known.maxGpuMilliPerUser()))
                        .maxJobsPerUser(jobs(fields, "maxJobsPerUser", known.maxJobsPerUser()));
        wanted.budgetGpuMillis(
                        fields.thousandths("budgetGpuSeconds", 0, QueueSpec.MAX_BUDGET_GPU_MILLIS)
                                .orElse(known.budgetGpuMillis()))
                .budgetWindowMillis(
                        fields.thousandths("budgetWindowSeconds", 0, QueueSpec.MAX_WINDOW_MILLIS)
                                .orElse(known.budgetWindowMillis()))
                .order(fields.text("order").orElse(known.order()))
                .place(fields.text("place").orElse(known.place()));
        try {
            return wanted.limits(limits(known.limits(), fields)).build();
        } catch (IllegalArgumentException contradiction) {
            FieldMessage wrong = FieldMessage.of(contradiction);
            fields.wrong(wrong.field().substring("queue.".length()), wrong.text());
            return known;
        }
    }

    private static QueueLimits limits(QueueLimits known, Fields fields) {
        OptionalLong milliDollars =
                fields.thousandths("budgetDollars", 0, QueueLimits.MAX_MICRO_DOLLARS / 1_000);
        return new QueueLimits(
                milliDollars.isPresent()
                        ? milliDollars.getAsLong() * 1_000
                        : known.budgetMicroDollars(),
                fields.thousandths("dollarWindowSeconds", 0, QueueLimits.MAX_WINDOW_MILLIS)
                        .orElse(known.budgetWindowMillis()),
                fields.whole("maxMemoryMib", 0, QueueLimits.MAX_AMOUNT)
                        .orElse(known.maxMemoryMib()),
                fields.whole("maxNetworkMbps", 0, QueueLimits.MAX_AMOUNT)
                        .orElse(known.maxNetworkMbps()),
                fields.whole("maxStorageMib", 0, QueueLimits.MAX_AMOUNT)
                        .orElse(known.maxStorageMib()));
    }

    private static long limit(Fields fields, String name, long known) {
        return fields.whole(name, QueueSpec.UNLIMITED, QueueSpec.MAX_GPU_MILLI).orElse(known);
    }

    private static long gpus(Fields fields, String name, long known) {
        return fields.whole(name, 0, QueueSpec.MAX_GPU_MILLI).orElse(known);
    }

    private static int jobs(Fields fields, String name, int known) {
        return (int) fields.whole(name, 0, QueueSpec.MAX_JOBS).orElse(known);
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
        return change(request, queue(request).withPaused(paused));
    }

    private Reply delete(Request request) {
        QueueSpec queue = queue(request);
        Reply last = reply(queue);
        asking.ask(at -> new Command.DeleteQueue(at, queue.name(), Callers.by(request)));
        return last;
    }

    private Reply change(Request request, QueueSpec queue) {
        if (!queue.admission().isOpen()) {
            asking.requireFeatureLevel(
                    queue.admission().needsRelease03()
                            ? FeatureLevel.RELEASE_0_3
                            : FeatureLevel.TEAMS,
                    "admission rules of queues");
        }
        if (queue.limits().hardBudget()) {
            asking.requireFeatureLevel(FeatureLevel.RELEASE_0_3, "hard budgets");
        }
        if (queue.limits().any()) {
            asking.requireFeatureLevel(
                    FeatureLevel.SIXTH,
                    "budgets in dollars and limits on memory, network and storage");
        }
        asking.ask(at -> new Command.PutQueue(at, queue, Callers.by(request)));
        return reply(queue(queue.name()));
    }

    private Queue shape(QueueSpec queue, Map<String, Load> loads) {
        return new Queue(
                V1,
                "Queue",
                new NamedMetadata(queue.name(), Long.toString(views.index())),
                new Queue.Spec(
                        queue.paused(),
                        queue.weight(),
                        queue.quotaGpuMilli(),
                        queue.borrowGpuMilli(),
                        queue.lendGpuMilli(),
                        queue.maxGpuMilli(),
                        queue.maxJobsRunning(),
                        queue.maxGpuMilliPerUser(),
                        queue.maxJobsPerUser(),
                        queue.budgetGpuMillis() / 1000.0,
                        queue.budgetWindowMillis() / 1000.0,
                        queue.order(),
                        queue.place(),
                        queue.limits().budgetMicroDollars() / 1e6,
                        queue.limits().budgetWindowMillis() / 1000.0,
                        queue.limits().maxMemoryMib(),
                        queue.limits().maxNetworkMbps(),
                        queue.limits().maxStorageMib(),
                        queue.admission().isOpen()
                                ? null
                                : AdmissionFields.shown(queue.admission()),
                        queue.limits().hardBudget() ? Boolean.TRUE : null),
                status(queue, loads));
    }

    private Queue.Status status(QueueSpec queue, Map<String, Load> loads) {
        long now = controller.now();
        Load load = loads.getOrDefault(queue.name(), new Load());
        Optional<QueueUse> use = views.queueUse(queue.name());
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
                AdmissionFields.shown(views.admission(queue.name())));
    }

    /// {@return what a queue and those below it hold beyond their quotas}
    private long borrowed(QueueSpec queue, Map<String, Load> loads) {
        return Math.max(0, heldWithin(queue.name(), loads) - quotaWithin(queue.name()));
    }

    private static long heldWithin(String path, Map<String, Load> loads) {
        long held = 0;
        for (Map.Entry<String, Load> load : loads.entrySet()) {
            held += within(load.getKey(), path) ? load.getValue().heldGpuMilli : 0;
        }
        return held;
    }

    private long quotaWithin(String path) {
        return views.queues().stream()
                .filter(other -> within(other.name(), path))
                .mapToLong(QueueSpec::quotaGpuMilli)
                .sum();
    }

    private static boolean within(String name, String path) {
        return name.equals(path) || name.startsWith(path + "/");
    }

    /// A queue's jobs in numbers.
    private static final class Load {
        private int pending;
        private int scheduled;
        private int running;
        private int finished;
        private int held;
        private long heldGpuMilli;
        private long pendingGpuMilli;
        private long oldestQueuedAt = Long.MAX_VALUE;

        static Map<String, Load> byQueue(Views views) {
            Map<String, Load> loads = new LinkedHashMap<>();
            for (JobImage job : views.jobs()) {
                loads.computeIfAbsent(job.spec().queue(), ignored -> new Load()).add(job);
            }
            return loads;
        }

        private void add(JobImage job) {
            int waiting = job.waitingCount();
            if (waiting > 0) {
                pending += waiting;
                held += job.heldBy().isEmpty() ? 0 : waiting;
                pendingGpuMilli += waiting * job.spec().totalGpuMilli();
                oldestQueuedAt = Math.min(oldestQueuedAt, job.queuedAt());
            } else if (job.tasks().isPresent() && !job.state().terminal()) {
                return; // Its tasks count themselves.
            } else if (job.state() == JobState.SCHEDULED) {
                scheduled++;
            } else if (job.state() == JobState.RUNNING) {
                running++;
            } else {
                finished++;
            }
            JobShape.newest(job)
                    .ifPresent(attempt ->
                            attempt.workers()
                                    .forEach(worker -> {
                                        heldGpuMilli +=
                                                worker.holding()
                                                        ? worker.allocation().gpuMilli()
                                                        : 0;
                                    }));
        }
    }
}
