package io.stoker.control.size;

import io.stoker.control.decide.GangSizes;
import io.stoker.control.decide.UseDecisions;
import io.stoker.control.loop.Actions;
import io.stoker.control.loop.Loop;
import io.stoker.control.loop.Subscriptions;
import io.stoker.control.state.Attempt;
import io.stoker.control.state.ClusterState;
import io.stoker.control.state.Job;
import io.stoker.model.Cause;
import io.stoker.model.JobSpec;
import io.stoker.model.JobState;
import io.stoker.model.ReplicaTemplate;
import io.stoker.model.capacity.GpuRequest;
import io.stoker.model.command.RightSizeCommand;
import io.stoker.model.event.Event;
import io.stoker.model.gang.WorkerSize;
import io.stoker.model.service.Service;
import io.stoker.model.worker.RunningWorker;
import java.util.List;
import java.util.TreeMap;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Sizes the next attempt of a job that opted in, and rolls out larger replicas when one runs out
/// of memory.
///
/// It proposes as soon as it sees the requeue, so its command is journalled before the next plan.
public final class RightSizeLoop implements Loop {
    private final TreeMap<Long, Recommendation> measured = new TreeMap<>();
    private final WorkerGrowth growth = new WorkerGrowth();

    @Override
    public void lead(long now, ClusterState state, Actions actions) {
        measured.clear();
        growth.clear();
        state.jobs().forEach(job -> requeued(now, job, state, actions));
    }

    @Override
    public void subscribe(Subscriptions on) {
        on.event(Event.AllocationReleased.class, (_, e, _, _) -> growth.forget(e));
        on.event(
                Event.JobRequeued.class,
                (at, e, state, actions) -> {
                    if (state.jobs().get(e.jobId()) instanceof Job job) {
                        requeued(at, job, state, actions);
                    }
                });
        on.event(
                Event.JobFinished.class,
                (at, e, state, actions) -> {
                    if (!measured.isEmpty()) {
                        measured.remove(e.jobId());
                    }
                    if (!state.services().isEmpty()
                            && state.jobs().get(e.jobId()) instanceof Job job
                            && job.cause() == Cause.OUT_OF_MEMORY) {
                        replicaFailed(at, job, state, actions);
                    }
                });
    }

    @Override
    public void wake(long now, ClusterState state, Actions actions) {}

    /// Takes the newest recommendation for a job.
    public void recommended(long jobId, Recommendation recommendation, ClusterState state) {
        if (state.jobs().get(jobId) instanceof Job job && !job.state().terminal()) {
            measured.put(jobId, recommendation);
        }
    }

    /// Takes what a running worker uses now.
    public void used(
            long now,
            RunningWorker key,
            long cpuMillis,
            long memoryMib,
            ClusterState state,
            Actions actions) {
        UseDecisions.holder(state, key)
                .ifPresent(
                        worker -> growth.used(now, worker, cpuMillis, memoryMib, state, actions));
    }

    private void requeued(long now, Job job, ClusterState state, Actions actions) {
        if (job.state() != JobState.PENDING
                || WorkerSize.optedIn(job.spec()).isEmpty()
                || job.attempts().isEmpty()) {
            return;
        }
        Attempt last = job.attempts().getLast();
        WorkerSize current = WorkerSize.of(job.spec());
        Recommendation recommendation = measured.getOrDefault(job.id(), Recommendation.NONE);
        WorkerSize size = recommendation.next(job.spec(), current);
        String reason =
                "its use was measured for %d s".formatted(recommendation.measuredMillis() / 1_000);
        if (job.attempts().stream().anyMatch(one -> one.cause() == Cause.OUT_OF_MEMORY)) {
            size = size.max(new WorkerSize(0, current.memoryMib(), current.gpuMilli()));
        }
        if (last.cause() == Cause.OUT_OF_MEMORY) {
            size = size.max(raised(job, job.attempts().stream().map(Attempt::largestWorker)));
            reason = "attempt %d ran out of memory".formatted(last.number());
        }
        size = fitting(state, job.spec(), size);
        if (!size.equals(current)) {
            actions.propose(
                    new RightSizeCommand.RightSizeJob(now, job.id(), last.epoch(), size, reason));
        }
    }

    private static void replicaFailed(long now, Job job, ClusterState state, Actions actions) {
        Service service =
                state.services().get(job.spec().labels().getOrDefault(ReplicaTemplate.SERVICE, ""));
        if (service == null || job.attempts().isEmpty()) {
            return;
        }
        int revision = service.revisions().getLast().number();
        if (service.status().replicas().stream()
                .anyMatch(one -> one.jobId() == job.id() && one.revision() == revision)) {
            WorkerSize current = WorkerSize.of(job.spec());
            WorkerSize size =
                    fitting(
                            state,
                            job.spec(),
                            current.max(
                                    raised(
                                            job,
                                            service.revisions().stream()
                                                    .map(one ->
                                                            WorkerSize.of(one.template().job())))));
            if (!size.equals(current)) {
                actions.propose(
                        new RightSizeCommand.RightSizeService(
                                now,
                                service.name(),
                                revision,
                                size,
                                "replica %d ran out of memory".formatted(job.id())));
            }
        }
    }

    /// {@return the minimum after the last attempt ran out of memory} A request that was lowered
    /// too far returns to the largest earlier one at once, instead of using up retries on the way.
    private static WorkerSize raised(Job job, Stream<WorkerSize> earlier) {
        Attempt last = job.attempts().getLast();
        WorkerSize held = last.largestWorker();
        WorkerSize before = earlier.reduce(held, WorkerSize::max);
        List<String> chosen = WorkerSize.optedIn(job.spec());
        WorkerSize asked = WorkerSize.of(job.spec());
        if (Recommendation.ofGpu(last.image().message())) {
            int share =
                    Math.min(
                            GpuRequest.WHOLE_MILLI,
                            Math.max(
                                    before.gpuMilli(),
                                    held.gpuMilli() + Math.max(50, held.gpuMilli() / 5)));
            return new WorkerSize(
                    0, 0, chosen.contains(WorkerSize.GPUS) && asked.gpuMilli() > 0 ? share : 0);
        }
        long mib = Math.max(before.memoryMib(), Recommendation.raisedMib(held.memoryMib()));
        return new WorkerSize(
                0, chosen.contains(WorkerSize.MEMORY) && asked.memoryMib() > 0 ? mib : 0, 0);
    }

    /// {@return the wanted size, with each increase cut so that the whole gang still fits the
    /// cluster}
    private static WorkerSize fitting(ClusterState state, JobSpec job, WorkerSize size) {
        WorkerSize wanted = size.allowedFor(job);
        WorkerSize from = WorkerSize.of(job);
        int lowCpu = Math.min(from.cpuMilli(), wanted.cpuMilli());
        int lowGpu = Math.min(from.gpuMilli(), wanted.gpuMilli());
        Predicate<WorkerSize> fits = one -> GangSizes.tooLarge(state, 0, one.applyTo(job)) == null;
        long memory =
                largest(
                        from.memoryMib(),
                        wanted.memoryMib(),
                        mib -> fits.test(new WorkerSize(lowCpu, mib, lowGpu)));
        int gpu =
                (int)
                        largest(
                                from.gpuMilli(),
                                wanted.gpuMilli(),
                                milli -> fits.test(new WorkerSize(lowCpu, memory, (int) milli)));
        int cpu =
                (int)
                        largest(
                                from.cpuMilli(),
                                wanted.cpuMilli(),
                                milli -> fits.test(new WorkerSize((int) milli, memory, gpu)));
        return new WorkerSize(cpu, memory, gpu);
    }

    static long largest(long from, long wanted, LongPredicate fits) {
        if (wanted <= from || fits.test(wanted)) {
            return wanted;
        }
        long good = from;
        long bad = wanted;
        while (bad - good > 1) {
            long middle = good + (bad - good) / 2;
            if (fits.test(middle)) {
                good = middle;
            } else {
                bad = middle;
            }
        }
        return good;
    }
}
