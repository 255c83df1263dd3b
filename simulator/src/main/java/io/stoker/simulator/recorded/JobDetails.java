package io.stoker.simulator.recorded;

import io.soabase.recordbuilder.core.RecordBuilder;
import io.stoker.model.Admission;
import io.stoker.model.JobSpec;
import io.stoker.model.JobSpecBuilder;
import io.stoker.model.TimeRules;
import io.stoker.model.TimeRulesBuilder;
import io.stoker.model.WaitFor;
import io.stoker.model.Workload;
import io.stoker.model.feature.NvlinkGang;
import io.stoker.model.gang.OnePerNode;
import io.stoker.model.gang.RolePrograms;
import io.stoker.model.gang.WorkerRetries;
import io.stoker.model.node.NodeSelector;
import io.stoker.model.queue.JobQueues;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;

/// What a trace says of a job beyond its GPUs and its run time.
///
/// @param priority on the scale of the trace's source
/// @param eligibleMillis from the submission until no hold, dependency or begin time kept it back
/// @param waitMillis from then until its first start; negative when the trace does not say
/// @param original the job as a Stoker cluster had it
@RecordBuilder
public record JobDetails(
        RecordedQueues queues,
        RecordedRequest request,
        OptionalLong priority,
        long eligibleMillis,
        long waitMillis,
        Optional<JobSpec> original) {
    public static final JobDetails NONE = waited(-1);

    /// The recorded wait travels in the job's workload, which no scheduling decision reads.
    private static final String WAIT = "recorded_wait_ms";

    /// {@return the details of a job of which only the wait is known}
    public static JobDetails waited(long millis) {
        return new JobDetails(
                RecordedQueues.NONE,
                RecordedRequest.NONE,
                OptionalLong.empty(),
                0,
                millis,
                Optional.empty());
    }

    /// {@return the details of a job of a Stoker cluster}
    public static JobDetails of(JobSpec job, long eligibleMillis, long waitMillis) {
        return new JobDetails(
                new RecordedQueues(
                        job.queue(),
                        job.labels().getOrDefault(JobQueues.PARTITION, ""),
                        job.labels().getOrDefault(JobQueues.QOS, "")),
                new RecordedRequest(
                        job.workers(),
                        OnePerNode.of(job),
                        List.of(),
                        (long) job.workers() * job.worker().cpuMilli(),
                        job.workers() * job.worker().memoryMib(),
                        NodeSelector.of(job)),
                OptionalLong.of(job.priority()),
                eligibleMillis,
                waitMillis,
                Optional.of(job));
    }

    /// {@return the wait that a simulated job had in its trace; negative for none}
    public static long recordedWaitMillis(JobSpec job) {
        return job.workload() instanceof Workload.Builtin work ? work.number(WAIT, -1) : -1;
    }

    /// {@return a simulated job with these details}
    public JobSpec applyTo(JobSpec simulated, long submittedAt) {
        if (this == NONE) {
            return simulated;
        }
        JobSpec job =
                queues.applyTo(
                        request.applyTo(
                                original.map(real -> withRules(simulated, real))
                                        .orElse(simulated)));
        JobSpecBuilder result = job.toBuilder();
        priority.ifPresent(value ->
                result.priority(Math.clamp(value, -JobSpec.MAX_PRIORITY, JobSpec.MAX_PRIORITY)));
        if (eligibleMillis > 0) {
            TimeRules time = job.time();
            result.time(
                    TimeRulesBuilder.builder(time).beginAt(submittedAt + eligibleMillis).build());
        }
        if (waitMillis >= 0 && job.workload() instanceof Workload.Builtin work) {
            var parameters = new TreeMap<>(work.parameters());
            parameters.put(WAIT, Long.toString(waitMillis));
            result.workload(new Workload.Builtin(work.executor(), parameters));
        }
        return result.build();
    }

    private static JobSpec withRules(JobSpec job, JobSpec real) {
        var labels = new TreeMap<>(real.labels());
        labels.keySet()
                .removeIf(key ->
                        !key.startsWith(NodeSelector.LABEL)
                                && !key.equals(NvlinkGang.LABEL)
                                && !key.equals(WorkerRetries.LABEL));
        TimeRules time = real.time();
        long deadlineAt = job.time().deadlineAt();
        return job.toBuilder()
                .labels(labels)
                .worker(
                        real.worker()
                                .withGpus(
                                        real.worker()
                                                .gpus()
                                                .withTypes(job.worker().gpus().types())))
                .roles(real.roles())
                .programs(RolePrograms.blanked(real, job.workload()))
                .topology(real.topology())
                .elastic(real.elastic())
                .checkpoint(real.checkpoint().withPath(""))
                .preemption(real.preemption())
                .time(
                        TimeRulesBuilder.builder(time)
                                .deadlineAt(deadlineAt)
                                .beginAt(0)
                                .admission(deadlineAt == 0 ? Admission.NONE : time.admission())
                                .waitFor(deadlineAt == 0 ? WaitFor.NONE : time.waitFor())
                                .build())
                .build();
    }
}
