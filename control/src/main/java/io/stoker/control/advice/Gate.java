package io.stoker.control.advice;

import io.stoker.control.cost.PriceDecisions;
import io.stoker.control.decide.DependencyDecisions;
import io.stoker.control.state.ClusterState;
import io.stoker.control.state.Job;
import io.stoker.model.Cause;
import io.stoker.model.DependencyRules;
import io.stoker.model.DependencyRules.Kind;
import io.stoker.model.JobSpec;
import io.stoker.model.JobState;
import io.stoker.model.TimeRules;
import io.stoker.model.WaitFor;
import io.stoker.model.feature.PodJob;
import io.stoker.model.pending.PendingReason;
import io.stoker.model.result.InputWaits;
import io.stoker.model.workflow.RollingOut;
import io.stoker.scheduler.cost.BetterHours;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// What keeps a job out of its queue, so that no cycle looks at it, and what would let it in.
///
/// @param change what its submitter would have to write or do
record Gate(PendingReason reason, String change) {

    /// {@return what keeps a pending job out of its queue}
    static List<Gate> of(ClusterState state, Job job) {
        List<Gate> gates = new ArrayList<>();
        if (!job.heldBy().isEmpty()) {
            gates.add(held(job.heldBy()));
        }
        PodJob.waitReason(job.spec())
                .ifPresent(reason -> gates.add(new Gate(reason, "pods that can start")));
        InputWaits.waitReason(job.spec())
                .ifPresent(reason -> gates.add(new Gate(reason, "inputs: none")));
        RollingOut.of(job.spec())
                .ifPresent(reason -> gates.add(new Gate(reason, "a finished rollout")));
        if (job.pausedUntil() != 0) {
            boolean backoff = job.cause() != null && job.cause() != Cause.REQUEUED;
            gates.add(paused(backoff, job.spec().time(), job.pausedUntil()));
        }
        dependencies(state, job.spec().dependencies()).ifPresent(gates::add);
        return gates;
    }

    /// {@return what would keep a job out of its queue that is not submitted yet}
    static List<Gate> of(ClusterState state, long now, JobSpec spec) {
        List<Gate> gates = new ArrayList<>();
        if (spec.held()) {
            gates.add(held(spec.user()));
        }
        TimeRules time = PriceDecisions.withBestStart(state, spec, now).time();
        if (time.beginAt() > now) {
            gates.add(paused(false, time, time.beginAt()));
        }
        dependencies(state, DependencyDecisions.open(state, now, spec)).ifPresent(gates::add);
        return gates;
    }

    private static Gate held(String by) {
        return new Gate(new PendingReason.Held(by), "release");
    }

    private static Gate paused(boolean backoff, TimeRules time, long until) {
        return backoff
                ? new Gate(new PendingReason.Paused(true, until), "retries.backoff: 0s")
                : new Gate(
                        BetterHours.orBeginTime(time, until),
                        time.waitFor() == WaitFor.NONE ? "time.begin: now" : "time.waitFor: none");
    }

    private static Optional<Gate> dependencies(ClusterState state, DependencyRules rules) {
        if (rules.isNone()) {
            return Optional.empty();
        }
        boolean never = rules.neverSatisfied(condition -> awaited(state, condition));
        return Optional.of(
                new Gate(
                        never
                                ? new PendingReason.DependencyNeverSatisfied(rules)
                                : new PendingReason.Dependency(rules),
                        "dependencies: none"));
    }

    private static Optional<JobState> awaited(
            ClusterState state, DependencyRules.Condition condition) {
        if (condition.kind() == Kind.AFTERCORR || condition.kind() == Kind.SINGLETON) {
            return Optional.of(JobState.PENDING);
        }
        return Optional.ofNullable(state.jobs().get(condition.jobId())).map(job -> job.state());
    }
}
