package io.stoker.control.state;

import io.stoker.control.bounds.Invariant;
import io.stoker.model.ArrayTask;
import io.stoker.model.DependencyRules;
import io.stoker.model.JobSpec;
import io.stoker.model.JobState;
import io.stoker.model.capacity.GpuTime;
import io.stoker.model.event.Event;
import io.stoker.model.feature.Matrix;
import io.stoker.model.reason.CancelSource;
import io.stoker.model.result.InputResults;
import io.stoker.model.search.SearchRules;
import io.stoker.model.search.TrialReport;
import java.util.ArrayList;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Applies to arrays what events say about them and their tasks.
public final class ArrayEvolver {

    private ArrayEvolver() {}

    /// {@return the array whose numbers include this one, null when there is none}
    public static @Nullable Job arrayOf(ClusterState state, long jobId) {
        var found = state.arraysInOrder.floorEntry(jobId);
        Job array = found == null ? null : found.getValue();
        return array != null
                        && array.tasks != null
                        && jobId > array.id
                        && jobId <= array.id + array.tasks.size()
                ? array
                : null;
    }

    /// {@return the task of this number as it would be with a record of its own, null when no task
    /// without one has this number}
    public static @Nullable Job waitingTask(ClusterState state, long jobId) {
        Job array = arrayOf(state, jobId);
        if (array == null || array.tasks == null) {
            return null;
        }
        int place = ArrayTask.placeOf(array.id, jobId);
        if (!array.tasks.waits(place)) {
            return null;
        }
        JobSpec spec = ArrayTask.specOf(array.spec, array.id, place);
        var task = new Job(jobId, spec, array.submittedAt);
        task.array = array;
        task.queuedAt = array.queuedAt;
        task.releasedAt = array.releasedAt;
        task.heldBy = array.heldBy;
        task.pausedUntil = array.pausedUntil;
        task.age = array.age;
        task.ageStopped = array.ageStopped;
        return task;
    }

    /// A job that was just submitted is an array.
    static void submitted(ClusterState state, Job array) {
        array.tasks = new ArrayProgress(array.spec.array().orElseThrow(), array.id);
        state.arrays.put(array.id, array);
        state.nextJobId = array.id + 1 + array.tasks.size();
    }

    /// A task gets a record. It is not put into the queue: the event that follows says where it
    /// goes, unless the task was freed to wait there.
    static void diverged(ClusterState state, Event.TaskDiverged e) {
        Job task =
                Invariant.present(
                        waitingTask(state, e.jobId()),
                        "task %d of array %d has a record already",
                        e.jobId(),
                        e.arrayId());
        if (e.freed()) {
            task.released(state);
            task.spec = task.spec.withDependencies(DependencyRules.NONE);
        }
        JobAges.refresh(state, task);
        state.jobs.put(task);
        state.results.refreshReader(task);
        state.scheduling.windows().selections().count(task.spec, 1);
        ArrayProgress tasks = tasksOf(task);
        tasks.diverged(ArrayTask.placeOf(e.arrayId(), e.jobId()));
        state.pending.tasksChanged(e.arrayId());
        if (e.freed() && task.eligible()) {
            state.pending.add(task.pending());
        }
    }

    /// The array's conditions changed: those of its tasks that wait for them too follow. Who asks
    /// for other conditions asks for all tasks that have not started.
    static void dependenciesChanged(ClusterState state, Job array, Event.DependenciesChanged e) {
        if (array.tasks == null) {
            return;
        }
        array.tasks.forEachOpen(place -> {
            Job task = state.jobs.get(ArrayTask.numberOf(array.id, place));
            if (task != null
                    && task.state == JobState.PENDING
                    && (!e.by().isEmpty() || !task.spec.dependencies().isNone())) {
                task.spec = ResultEvolver.withDependencies(state, task.spec, e);
                state.results.refreshReader(task);
                JobEvolver.reindex(state, task);
            }
        });
    }

    /// A job got its GPUs.
    static void placed(ClusterState state, Job job) {
        if (job.array != null) {
            tasksOf(job).running++;
            tasksOf(job).holding++;
            JobAges.holdingChanged(state, job.array);
        }
    }

    /// A job's last worker started.
    static void started(Job job, long at) {
        if (job.array == null) {
            return;
        }
        Job array = job.array;
        if (array.firstStartedAt == 0) {
            array.firstStartedAt = at;
        }
        if (array.state == JobState.PENDING) {
            array.state = JobState.RUNNING;
        }
        if (job.firstStartedAt == 0) {
            begun(job, at);
        }
    }

    private static void begun(Job task, long at) {
        ArrayProgress tasks = tasksOf(task);
        tasks.begun++;
        if (tasks.begun == tasks.size()) {
            tasks.allBegunAt = at;
        }
    }

    /// A job's attempt ended.
    static void attemptEnded(Job job) {
        if (job.array != null) {
            tasksOf(job).running--;
        }
    }

    /// A worker gave back what it held.
    static void released(ClusterState state, Job job, Attempt attempt, GpuTime held) {
        if (job.array == null) {
            return;
        }
        ArrayProgress tasks = tasksOf(job);
        tasks.account = tasks.account.plus(held);
        if (attempt.holding == 0) {
            tasks.holding--;
            JobAges.holdingChanged(state, job.array);
        }
    }

    /// A job reached a terminal state.
    static void finished(ClusterState state, Job job, long at) {
        if (job.array != null) {
            tasksOf(job).ended(ArrayTask.placeOf(job.array.id, job.id), job.state);
            job.spec.search().ifPresent(rules -> trialEnded(job, rules));
            if (job.firstStartedAt == 0) {
                begun(job, at);
            }
        }
        if (job.tasks != null && !job.tasks.allEnded()) {
            job.tasks.endRest(job.state);
            if (job.tasks.allBegunAt == 0) {
                job.tasks.allBegunAt = at;
            }
        }
    }

    /// A job is about to leave its terminal state.
    static void reopened(Job job) {
        if (job.array != null) {
            ArrayProgress tasks = tasksOf(job);
            int place = ArrayTask.placeOf(job.array.id, job.id);
            tasks.reopened(place, job.state);
            job.spec
                    .search()
                    .ifPresent(rules ->
                            tasks.search = tasks.search.without(rules, place, tasks::succeeded));
            if (job.firstStartedAt == 0) {
                tasks.begun--;
                tasks.allBegunAt = 0;
            }
        }
    }

    static void reported(Job task, TrialReport report) {
        ArrayProgress tasks = tasksOf(task);
        tasks.search = tasks.search.withReport(ArrayTask.placeOf(tasks.arrayId, task.id), report);
    }

    private static void trialEnded(Job task, SearchRules rules) {
        ArrayProgress tasks = tasksOf(task);
        int place = ArrayTask.placeOf(tasks.arrayId, task.id);
        if (task.state == JobState.COMPLETED) {
            tasks.search = tasks.search.withCompleted(rules, place);
        } else if (task.cancelSource == CancelSource.SEARCH) {
            tasks.search = tasks.search.withStopped(place);
        } else {
            tasks.search = tasks.search.without(rules, place, tasks::succeeded);
        }
    }

    /// {@return the job number of the best task of a sweep that has completed}
    public static OptionalLong bestTask(ClusterState state, long sweepId) {
        return state.jobs.get(sweepId) instanceof Job sweep
                        && sweep.state == JobState.COMPLETED
                        && sweep.tasks != null
                ? sweep.tasks.bestTask()
                : OptionalLong.empty();
    }

    /// {@return the job with the result and the values of the best task of each sweep that it no
    /// longer waits for}
    ///
    /// @param before its conditions before some were struck off
    static JobSpec withBestTasks(ClusterState state, DependencyRules before, JobSpec waiter) {
        JobSpec job = waiter;
        for (DependencyRules.Condition one : before.conditions()) {
            if (one.kind() == DependencyRules.Kind.BEST
                    && !waiter.dependencies().conditions().contains(one)
                    && state.jobs.get(one.jobId()) instanceof Job sweep
                    && sweep.over()
                    && bestTask(state, sweep.id).isPresent()) {
                job = withBestTask(job, sweep, bestTask(state, sweep.id).getAsLong());
            }
        }
        return job;
    }

    private static JobSpec withBestTask(JobSpec job, Job sweep, long best) {
        var variables = new TreeMap<>(job.environment());
        int index = sweep.spec.array().orElseThrow().indexAt(ArrayTask.placeOf(sweep.id, best));
        Matrix.of(sweep.spec)
                .filter(_ -> InputResults.mayRead(job.user(), sweep.spec.user()))
                .ifPresent(matrix ->
                        matrix.values(index)
                                .forEach(
                                        (name, value) -> variables.put(Matrix.BEST + name, value)));
        var inputs = new ArrayList<>(job.inputs());
        // A workflow's step that runs again has the earlier best task in the sweep's place.
        long last =
                inputs.contains(sweep.id)
                        ? sweep.id
                        : sweep.id + sweep.spec.array().orElseThrow().count();
        inputs.replaceAll(id -> id >= sweep.id && id <= last ? best : id);
        return job.withEnvironment(variables).withInputs(inputs);
    }

    private static ArrayProgress tasksOf(Job task) {
        Job array = Invariant.present(task.array, "job %d is no task", task.id, 0);
        return Invariant.present(array.tasks, "job %d is no array", array.id, 0);
    }

    /// The tasks that ended with their array wait again, and the array has yet to start.
    static void restReopened(ClusterState state, long arrayId) {
        Job array = Invariant.present(state.jobs.get(arrayId), "no array %d", arrayId, 0);
        state.waiting.count(array, -1);
        Invariant.present(array.tasks, "job %d is no array", arrayId, 0)
                .reopenRest(place ->
                        Optional.ofNullable(state.jobs.get(ArrayTask.numberOf(arrayId, place)))
                                .map(Job::state));
        state.waiting.count(array, 1);
        array.firstStartedAt = 0;
    }
}
