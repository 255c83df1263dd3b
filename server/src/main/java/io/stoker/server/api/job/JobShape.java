package io.stoker.server.api.job;

import static io.stoker.api.ApiVersion.V1;

import io.stoker.api.array.BestTask;
import io.stoker.api.job.DeadlineStatus;
import io.stoker.api.job.EstimatedStart;
import io.stoker.api.job.GpuSeconds;
import io.stoker.api.job.Job;
import io.stoker.api.job.JobStatus;
import io.stoker.control.forecast.StartEstimate;
import io.stoker.model.ArrayRules;
import io.stoker.model.ArrayTask;
import io.stoker.model.Cause;
import io.stoker.model.JobSpec;
import io.stoker.model.JobState;
import io.stoker.model.WorkerExit;
import io.stoker.model.array.ArrayImage;
import io.stoker.model.capacity.Allocation;
import io.stoker.model.capacity.GpuSpec;
import io.stoker.model.capacity.GpuTime;
import io.stoker.model.feature.Matrix;
import io.stoker.model.image.AttemptImage;
import io.stoker.model.image.JobImage;
import io.stoker.model.image.NodeImage;
import io.stoker.model.image.Roster;
import io.stoker.model.image.WorkerImage;
import io.stoker.model.pending.PendingReason;
import io.stoker.model.plan.Promise;
import io.stoker.model.search.SearchProgress;
import io.stoker.server.api.resource.Names;
import io.stoker.server.change.ChangeScope;
import io.stoker.server.cost.Costs;
import io.stoker.server.cost.MeasuredTotals;
import io.stoker.server.history.JobTimes;
import io.stoker.server.http.Json;
import io.stoker.server.progress.JobEnd;
import io.stoker.server.result.ResultShape;
import io.stoker.server.view.DecisionId;
import io.stoker.server.view.MemoryKills;
import io.stoker.server.view.Ranks;
import io.stoker.server.view.Views;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Jobs as JSON. One instance serves one reply.
public final class JobShape {

    /// Most node names in a list's entries.
    private static final int MOST_NAMES = 16;

    private static final long NEW_JOB_MILLIS = 1_000;

    private final Views views;
    private final long now;
    private final String version;
    private final Costs costs;

    public JobShape(Views views, long now) {
        this.views = views;
        this.now = now;
        this.costs = new Costs(views, now);
        this.version = ChangeScope.version(views);
    }

    /// {@return the whole job}
    public Job full(JobImage job) {
        return shape(job, true);
    }

    /// {@return the job as in lists: without workers and attempts}
    Job brief(JobImage job) {
        return shape(job, false);
    }

    private Job shape(JobImage whole, boolean full) {
        JobImage job = views.shown(whole);
        JobSpec spec = job.spec();
        Job.Metadata metadata =
                new Job.Metadata(
                        job.id(),
                        spec.name(),
                        task(spec),
                        spec.labels(),
                        Json.time(job.submittedAt()),
                        version);
        return new Job(V1, "Job", metadata, JobSpecShape.of(spec), status(job, full), null);
    }

    private static Job.@Nullable ArrayTask task(JobSpec spec) {
        return spec.task()
                .map(one ->
                        new Job.ArrayTask(
                                one.arrayId(),
                                one.index(),
                                one.text(),
                                null,
                                Matrix.of(spec)
                                        .map(matrix -> matrix.values(one.index()))
                                        .orElse(null)))
                .orElse(null);
    }

    /// {@return what tables show of [#brief], by path} Each takes a job from [Views#shown].
    ///
    /// @param message whether a waiting job's reason has its message
    Map<String, Function<JobImage, @Nullable Object>> columns(boolean message) {
        Map<String, Function<JobImage, @Nullable Object>> all = new HashMap<>();
        all.put("metadata.id", JobImage::id);
        all.put("metadata.name", job -> job.spec().name());
        all.put("metadata.task", job -> task(job.spec()));
        all.put("spec.array", job -> job.spec().array().map(ArrayRules::text).orElse(null));
        all.put("spec.priority", job -> job.spec().priority());
        all.put("spec.queue", job -> job.spec().queue());
        all.put("spec.realm", job -> Json.lower(job.spec().realm()));
        all.put(
                "spec.time.limitSeconds",
                job -> Json.secondsOrNull(job.spec().time().limitMillis()));
        all.put("spec.user", job -> job.spec().user());
        all.put("status.attempt", JobImage::attemptCount);
        all.put("status.cause", job -> job.cause().map(Cause::name).orElse(null));
        all.put("status.cost", costs::job);
        all.put("status.exitCode", JobShape::exitCode);
        all.put("status.flags", JobShape::flags);
        all.put("status.message", job -> MemoryKills.after(message(job), job));
        all.put("status.nodeCount", job -> nodeNames(job).size());
        all.put("status.nodes", job -> first(nodeNames(job), MOST_NAMES));
        all.put("status.reason", job -> waits(job) ? reason(job, message) : null);
        all.put("status.request", job -> JobSpecShape.request(job.spec()));
        all.put("status.requeues", JobImage::requeues);
        all.put("status.retries", JobImage::retries);
        all.put("status.runSeconds", job -> JobTimes.runMillis(job, now) / 1000.0);
        all.put("status.startedAt", JobShape::startedAt);
        all.put("status.state", job -> job.state().name());
        all.put("status.submittedAt", job -> Json.time(job.submittedAt()));
        all.put("status.tasks", job -> job.tasks().map(tasks -> tasks(job, tasks)).orElse(null));
        all.put("status.virtual", this::onVirtualGpu);
        all.put("status.waitSeconds", job -> JobTimes.waitMillis(job, now) / 1000.0);
        return all;
    }

    private static List<String> first(Set<String> names, int max) {
        return List.copyOf(names).subList(0, Math.min(max, names.size()));
    }

    private static @Nullable String startedAt(JobImage job) {
        return Json.time(newest(job).map(AttemptImage::startedAt).orElse(0L));
    }

    private JobStatus status(JobImage job, boolean full) {
        boolean waits = waits(job);
        // The reply to a submission is no reader: it cannot have an estimate yet.
        if (waits && now - job.submittedAt() > NEW_JOB_MILLIS) {
            views.wantEstimates();
        }
        Set<String> nodes = nodeNames(job);
        return new JobStatus(
                job.state().name(),
                display(job),
                flags(job),
                waits
                        ? views.estimate(job.id())
                                .filter(one ->
                                        !one.isMissed(now) && Reasons.foreseeable(views, job))
                                .map(start -> estimate(start, now))
                                .orElse(null)
                        : null,
                waits ? reason(job, true) : null,
                Json.orNull(job.heldBy()),
                views.decision(job.id()).map(DecisionId::toString).orElse(null),
                deadline(job),
                JobSpecShape.request(job.spec()),
                size(job),
                job.attemptCount(),
                job.retries(),
                job.requeues(),
                Json.time(job.submittedAt()),
                Json.time(job.queuedAt()),
                Json.time(job.state() == JobState.PENDING ? job.pausedUntil() : 0),
                Json.time(job.firstStartedAt()),
                startedAt(job),
                Json.time(job.finishedAt()),
                JobTimes.waitMillis(job, now) / 1000.0,
                JobTimes.runMillis(job, now) / 1000.0,
                first(nodes, full ? Integer.MAX_VALUE : MOST_NAMES),
                nodes.size(),
                onVirtualGpu(job),
                job.cause().map(Cause::name).orElse(null),
                exitCode(job),
                MemoryKills.after(message(job), job),
                job.avoidNodes().stream().map(id -> Names.node(views, id)).toList(),
                gpuSeconds(job.tasks().map(ArrayImage::account).orElse(job.account())),
                costs.job(job),
                job.tasks().map(tasks -> tasks(job, tasks)).orElse(null),
                full ? workers(job) : null,
                full ? job.attempts().stream().map(one -> attempt(job, one)).toList() : null,
                full ? CheckpointShape.newest(job, views) : null,
                full ? CheckpointShape.awaited(job) : null,
                full ? CheckpointShape.outcomes(job) : null,
                full
                        ? CheckpointShape.progress(
                                views.progress(job.id()), JobEnd.lastStepAt(job, views, now))
                        : null,
                Json.time(job.releasedAt()),
                full ? TrainingProtection.of(job, views.progress(job.id()), now) : null,
                MeasuredTotals.of(job, views),
                full ? ResultShape.of(job, views).orElse(null) : null);
    }

    /// A list has no attempts, so a job that waits for a retry says how the last one ended.
    private static String message(JobImage job) {
        return job.message().isEmpty() && job.state() == JobState.PENDING && job.retries() > 0
                ? newest(job).map(AttemptImage::message).orElse("")
                : job.message();
    }

    private static List<String> flags(JobImage job) {
        List<String> flags = new ArrayList<>();
        Roster roster = job.liveAttempt().map(AttemptImage::roster).orElse(Roster.NONE);
        if (!roster.open().isEmpty()) {
            flags.add("REPLACING");
        } else if (job.spec().elastic().active()
                && newest(job).filter(JobShape::scales).isPresent()) {
            flags.add("SCALING");
        }
        if (roster.isWaiting()) {
            flags.add("WAITING");
        }
        if (job.stopping()) {
            flags.add("STOPPING");
        }
        if (job.checkpoints().asked().isPresent()) {
            flags.add("CHECKPOINTING");
        }
        return flags;
    }

    private JobStatus.Reason reason(JobImage job, boolean withMessage) {
        PendingReason reason = Reasons.of(views, job);
        return new JobStatus.Reason(reason.code(), withMessage ? reason.message() : "");
    }

    static @Nullable Integer exitCode(JobImage job) {
        boolean ran = !job.attempts().isEmpty() || job.tasks().isPresent();
        // Zero beside a time limit or a cancellation is nobody's exit code.
        boolean told = job.exitCode() != 0 || job.state() == JobState.COMPLETED;
        return job.state().terminal() && job.finishedAt() != 0 && ran && told
                ? job.exitCode()
                : null;
    }

    private static JobStatus.Tasks tasks(JobImage job, ArrayImage tasks) {
        int count = job.spec().array().orElseThrow().count();
        int stopped = tasks.search().stoppedCount();
        return new JobStatus.Tasks(
                count,
                tasks.pending(count),
                tasks.running(),
                tasks.ended(JobState.COMPLETED),
                tasks.ended(JobState.FAILED),
                tasks.ended(JobState.CANCELLED) - stopped,
                tasks.ended(JobState.TIMED_OUT),
                tasks.ended(JobState.DEADLINE_MISSED),
                tasks.ended(JobState.REJECTED),
                stopped,
                best(job, tasks.search()));
    }

    private static @Nullable BestTask best(JobImage sweep, SearchProgress search) {
        if (search.best() < 0) {
            return null;
        }
        int index = sweep.spec().array().orElseThrow().indexAt(search.best());
        double value = search.reportOf(search.best()).value();
        return new BestTask(
                ArrayTask.numberOf(sweep.id(), search.best()),
                sweep.id() + "_" + index,
                Double.isNaN(value) ? null : value,
                Matrix.of(sweep.spec()).map(matrix -> matrix.values(index)).orElse(Map.of()));
    }

    public static @Nullable DeadlineStatus deadline(JobImage job) {
        long at = job.spec().time().deadlineAt();
        if (at == 0) {
            return null;
        }
        Optional<Promise> promise = job.promise();
        return new DeadlineStatus(
                Json.time(at),
                promise.isPresent() ? "guaranteed" : "best effort",
                promise.filter(one -> !one.kept()).isPresent(),
                Json.time(promise.map(Promise::startAt).orElse(0L)),
                Json.time(promise.map(Promise::endAt).orElse(0L)));
    }

    public static EstimatedStart estimate(StartEstimate estimate, long now) {
        return new EstimatedStart(
                Json.time(StartEstimate.notBefore(estimate.p10At(), now)),
                Json.time(StartEstimate.notBefore(estimate.p50At(), now)),
                Json.time(StartEstimate.notBefore(estimate.p90At(), now)),
                estimate.basisWords(),
                estimate.samples(),
                estimate.expired().orElse(null),
                Math.max(0, now - estimate.madeAt()) / 1000.0);
    }

    /// {@return how many workers its live gang has now; 0 while it has none}
    static int size(JobImage job) {
        return newest(job)
                .filter(attempt -> attempt.endedAt() == 0)
                .map(AttemptImage::size)
                .orElse(0);
    }

    /// {@return whether workers that joined are not up yet, or workers that left are not gone}
    private static boolean scales(AttemptImage attempt) {
        return attempt.endedAt() == 0
                && attempt.workers().stream()
                        .anyMatch(worker ->
                                worker.member()
                                        ? worker.joinedAt() != 0 && worker.startedAt() == 0
                                        : worker.holding());
    }

    /// {@return whether it, or a task of it, waits}
    public static boolean waits(JobImage job) {
        return job.tasks()
                .map(tasks -> tasks.left().size() < job.spec().array().orElseThrow().count())
                .orElse(job.state() == JobState.PENDING);
    }

    private List<JobStatus.Worker> workers(JobImage job) {
        return newest(job).map(attempt -> Ranks.of(job, attempt)).stream()
                .flatMap(ranks -> ranks.workers().stream().map(one -> worker(ranks, one)))
                .toList();
    }

    private JobStatus.Worker worker(Ranks ranks, WorkerImage worker) {
        Allocation allocation = worker.allocation();
        List<Integer> gpus = new ArrayList<>();
        for (long mask = allocation.gpuMask(); mask != 0; mask &= mask - 1) {
            gpus.add(Long.numberOfTrailingZeros(mask));
        }
        Optional<WorkerExit> exit = worker.exit();
        return new JobStatus.Worker(
                ranks.rank(worker),
                Names.node(views, allocation.nodeId()),
                allocation.nodeId(),
                gpus,
                allocation.milliEach(),
                worker.state().name(),
                worker.holding(),
                worker.member(),
                Json.time(worker.startedAt()),
                Json.time(worker.exitedAt()),
                exit.map(WorkerExit::code).orElse(null),
                exit.map(one -> one.cause().name()).orElse(null),
                exit.map(WorkerExit::message).orElse(""),
                ranks.member(allocation.rank()),
                ranks.role(allocation.rank()));
    }

    private JobStatus.Attempt attempt(JobImage job, AttemptImage attempt) {
        return new JobStatus.Attempt(
                attempt.number(),
                attempt.epoch(),
                Json.time(attempt.placedAt()),
                Json.time(attempt.startedAt()),
                Json.time(attempt.endedAt()),
                attempt.cause().map(Cause::name).orElse(null),
                attempt.message(),
                List.copyOf(nodeNames(attempt.workers())),
                Ranks.of(job, attempt).replaceable()
                        ? new ReplacementShape(attempt, views, now).all()
                        : null);
    }

    private Set<String> nodeNames(List<WorkerImage> workers) {
        Set<String> names = new LinkedHashSet<>();
        workers.forEach(worker -> names.add(Names.node(views, worker.allocation().nodeId())));
        return names;
    }

    /// {@return names of the nodes of its newest attempt}
    public Set<String> nodeNames(JobImage job) {
        return nodeNames(newest(job).map(one -> Ranks.of(job, one).placed()).orElse(List.of()));
    }

    /// {@return whether a GPU of its newest attempt has no hardware behind it}
    public boolean onVirtualGpu(JobImage job) {
        for (WorkerImage worker : newest(job).map(AttemptImage::workers).orElse(List.of())) {
            Optional<NodeImage> node = views.node(worker.allocation().nodeId());
            List<GpuSpec> gpus = node.map(one -> one.spec().gpus()).orElse(List.of());
            for (long mask = worker.allocation().gpuMask(); mask != 0; mask &= mask - 1) {
                int index = Long.numberOfTrailingZeros(mask);
                if (index < gpus.size() && gpus.get(index).virtual()) {
                    return true;
                }
            }
        }
        return false;
    }

    /// {@return such as `12_7`; null unless it is an array's task}
    public static @Nullable String taskName(JobImage job) {
        return job.spec().task().map(task -> task.text()).orElse(null);
    }

    /// {@return its newest attempt, alive or over}
    public static Optional<AttemptImage> newest(JobImage job) {
        return job.attempts().isEmpty() ? Optional.empty() : Optional.of(job.attempts().getLast());
    }

    /// {@return one word for people}
    public static String display(JobImage job) {
        Cause cause = job.cause().orElse(Cause.SUCCESS);
        if (job.state() == JobState.PENDING && cause == Cause.MIGRATED) {
            return job.claim().isEmpty() ? "preempted" : "moving";
        }
        return job.state() == JobState.PENDING && cause == Cause.PREEMPTED
                ? "preempted"
                : Json.lower(job.state());
    }

    /// {@return an account in GPU-seconds}
    public static GpuSeconds gpuSeconds(GpuTime time) {
        return new GpuSeconds(
                GpuTime.gpuSeconds(time.held()),
                GpuTime.gpuSeconds(time.startup()),
                GpuTime.gpuSeconds(time.useful()),
                GpuTime.gpuSeconds(time.lost()),
                GpuTime.gpuSeconds(time.draining()));
    }
}
