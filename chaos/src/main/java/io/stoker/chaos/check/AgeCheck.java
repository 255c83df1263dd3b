package io.stoker.chaos.check;

import io.stoker.chaos.Violation;
import io.stoker.control.Effect;
import io.stoker.control.state.ClusterState;
import io.stoker.control.state.Job;
import io.stoker.model.InputRules;
import io.stoker.model.JobSpec;
import io.stoker.model.JobState;
import io.stoker.model.event.Event;
import io.stoker.model.feature.PodJob;
import io.stoker.model.level.ClusterFeature;
import io.stoker.model.plan.Eviction;
import io.stoker.model.queue.QueueTiers;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// A job's age is what a user with a stopwatch would measure, and no age lets a job preempt one of
/// its own or a higher priority.
final class AgeCheck implements Check {
    private static final List<String> BY_PRIORITY = List.of("priority", "fair", "multifactor");

    private static final class Stopwatch {
        long millis;
        long readAt;
        boolean runs;
    }

    private final Map<Long, Stopwatch> watches = new TreeMap<>();

    @Override
    public void event(long now, Event event, ClusterState state) {
        if (!(event instanceof Event.JobEvent about
                && state.jobs().get(about.jobId()) instanceof Job job)) {
            return;
        }
        if (event instanceof Event.JobSubmitted || event instanceof Event.JobReopened) {
            watches.remove(job.id());
            if (state.has(ClusterFeature.AGEING_WHILE_READY)
                    && job.spec().array().isEmpty()
                    && job.array() == null) {
                watches.put(job.id(), new Stopwatch());
            }
        }
        if (watches.get(job.id()) instanceof Stopwatch watch) {
            read(watch, job, state);
        }
    }

    private static void read(Stopwatch watch, Job job, ClusterState state) {
        watch.millis += watch.runs ? state.lastAt() - watch.readAt : 0;
        watch.readAt = state.lastAt();
        watch.runs =
                job.state() == JobState.PENDING
                        && job.heldBy().isEmpty()
                        && job.pausedUntil() == 0
                        && job.spec().dependencies().isNone()
                        && InputRules.of(job.spec()).awaited() == 0
                        && !PodJob.waits(job.spec());
        long age = state.lastAt() - job.pending().queuedAt();
        if (watch.runs && age != watch.millis) {
            throw new Violation(
                    "aged-without-waiting: %s has waited %d ms, and its age is %d ms"
                            .formatted(Check.describe(job, state), watch.millis, age));
        }
    }

    @Override
    public void effect(long now, Effect effect, ClusterState state) {
        if (!(effect instanceof Effect.Recorded result) || !result.refused().isEmpty()) {
            return;
        }
        List<Eviction> all = result.plan().evictions();
        for (Eviction eviction : all) {
            if (eviction.why() == Eviction.Why.PREEMPTION
                    && state.jobs().get(eviction.jobId()) instanceof Job victim
                    && state.jobs().get(eviction.forJobId()) instanceof Job job
                    && onlyPriorityCounts(job.spec(), victim.spec(), state)
                    && victim.spec().priority() >= job.spec().priority()
                    && all.stream().noneMatch(other -> movesOver(other, victim, state))) {
                throw new Violation(
                        "preempted-by-waiting: job %d for %s"
                                .formatted(victim.id(), Check.describe(job, state)));
            }
        }
    }

    /// A job that was stopped may take the place of a lower one, in the name of the first.
    private static boolean movesOver(Eviction stopped, Job victim, ClusterState state) {
        return state.jobs().get(stopped.jobId()) instanceof Job job
                && (job.spec().priority() > victim.spec().priority()
                        || !onlyPriorityCounts(job.spec(), victim.spec(), state));
    }

    private static boolean onlyPriorityCounts(JobSpec job, JobSpec victim, ClusterState state) {
        return BY_PRIORITY.contains(state.policy().order())
                && state.queues().values().stream().allMatch(queue -> queue.order().isEmpty())
                && QueueTiers.of(job, state.queues()::get)
                        == QueueTiers.of(victim, state.queues()::get);
    }
}
