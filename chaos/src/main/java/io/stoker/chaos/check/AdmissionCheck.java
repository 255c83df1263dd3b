package io.stoker.chaos.check;

import io.stoker.chaos.Violation;
import io.stoker.control.state.ClusterState;
import io.stoker.control.state.Job;
import io.stoker.control.state.WaitingCounts;
import io.stoker.model.JobKind;
import io.stoker.model.JobSpec;
import io.stoker.model.ReplicaTemplate;
import io.stoker.model.access.User;
import io.stoker.model.event.Event;
import io.stoker.model.event.PodEvent;
import io.stoker.model.feature.IdleRule;
import io.stoker.model.feature.OperatorSetting;
import io.stoker.model.queue.JobQueues;
import io.stoker.model.queue.QueueAdmission;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/// No job enters a queue against its rules, and no change takes a job beyond them.
final class AdmissionCheck implements Check {

    private final Map<Long, String> queueByJob = new TreeMap<>();

    @Override
    public void event(long now, Event event, ClusterState state) {
        if (!(event instanceof Event.JobEvent e && state.jobs().get(e.jobId()) instanceof Job job)
                || ReplicaTemplate.isRollout(job.spec())) {
            return;
        }
        JobSpec spec = job.spec();
        QueueAdmission rules =
                JobQueues.rules(
                        spec,
                        queue ->
                                QueueAdmission.of(
                                        queue, state.queues()::get, state.featureLevel()));
        boolean enters =
                event instanceof Event.JobSubmitted
                        || event instanceof Event.QueueOfJobChanged
                        || event instanceof PodEvent.JobReshaped reshaped
                                && !reshaped.queueBefore().equals(spec.queue());
        if (enters || event instanceof Event.PriorityChanged) {
            require(
                    spec.priority() <= rules.maxPriority().orElse(Integer.MAX_VALUE),
                    "priority",
                    job);
        }
        if ((enters || event instanceof Event.TimeLimitChanged) && rules.maxTimeMillis() > 0) {
            require(
                    spec.time().limitMillis() > 0
                            && spec.time().limitMillis() <= rules.maxTimeMillis(),
                    "time",
                    job);
        }
        if (event instanceof Event.JobSubmitted submitted) {
            requireNoForgedLabel(submitted.spec(), job);
        }
        if (enters) {
            requireAdmitted(job, rules, state);
        }
    }

    /// No script submits a job of the kind `service`, so only replicas have that kind.
    private static void requireNoForgedLabel(JobSpec spec, Job job) {
        require(
                spec.kind() == JobKind.SERVICE
                        || Stream.of(ReplicaTemplate.SERVICE, IdleRule.LABEL, OperatorSetting.LABEL)
                                .noneMatch(spec.labels()::containsKey),
                "reserved label",
                job);
    }

    private void requireAdmitted(Job job, QueueAdmission rules, ClusterState state) {
        JobSpec spec = job.spec();
        User user = state.users().named(spec.user());
        require(!user.disabled(), "disabled user", job);
        require(
                rules.maxGraceMillis() == 0 || spec.stop().graceMillis() <= rules.maxGraceMillis(),
                "grace",
                job);
        require(
                rules.members().isEmpty()
                        || rules.members().stream()
                                .anyMatch(one ->
                                        one.equals(user.name())
                                                || user.groups().contains(one.substring(1))),
                "members",
                job);
        // Another partition or QOS adds no waiting job, and preempted ones may exceed the limit.
        boolean arrives = !spec.queue().equals(queueByJob.put(job.id(), spec.queue()));
        if (arrives && rules.maxWaitingPerUser() > 0) {
            long waiting = waiting(spec, state);
            require(
                    waiting <= rules.maxWaitingPerUser() && waiting == state.waiting().beside(spec),
                    "waiting jobs",
                    job);
        }
    }

    private static long waiting(JobSpec spec, ClusterState state) {
        long[] count = {0};
        state.jobs()
                .forEach(job -> {
                    if (job.spec().queue().equals(spec.queue())
                            && job.spec().user().equals(spec.user())) {
                        count[0] += WaitingCounts.of(job);
                    }
                });
        return count[0];
    }

    private static void require(boolean holds, String rule, Job job) {
        if (!holds) {
            throw new Violation(
                    "admission-ignored: %s, by job %d (%s)"
                            .formatted(rule, job.id(), job.spec().name()));
        }
    }
}
