package io.stoker.model.image;

import io.soabase.recordbuilder.core.RecordBuilder;
import io.stoker.model.JobSpec;
import io.stoker.model.PrivateVariables;
import io.stoker.model.Workload;
import io.stoker.model.array.ArrayImage;
import io.stoker.model.capacity.GpuTime;
import io.stoker.model.command.Command;
import io.stoker.model.cost.RateImage;
import io.stoker.model.gang.RolePrograms;
import io.stoker.model.generator.GeneratorSpec;
import io.stoker.model.health.Reliability;
import io.stoker.model.identity.Resource;
import io.stoker.model.identity.Timeline;
import io.stoker.model.level.FeatureLevel;
import io.stoker.model.policy.PolicySpec;
import io.stoker.model.power.PowerBudget;
import io.stoker.model.queue.QueueSpec;
import io.stoker.model.reservation.ReservationImage;
import io.stoker.model.schedule.ScheduleImage;
import io.stoker.model.search.SearchRules;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// The whole cluster state, as it stood after one entry of the journal: what a snapshot holds.
///
/// @param appliedIndex the entry
/// @param lastAt time of that entry; time in the state never runs backwards
/// @param nextJobId number of the next job
/// @param nextEpoch the next attempt's epoch
/// @param nextNodeId number of the next node
/// @param nextFaultId number of the next fault
/// @param jobs all jobs, by number
/// @param nodes all nodes, by number
/// @param queues all queues, by name
/// @param faults the open faults and the newest closed ones, by number
/// @param keys remembered idempotency keys, oldest first
/// @param finished terminal jobs, oldest first
/// @param policy the scheduler's policies
/// @param generator the job generator's settings
/// @param schedules all schedules, by name
/// @param usage what queues have used, by name
/// @param powerBudgets all power budgets, by level and domain
/// @param forgotten GPU time of jobs that left the state
/// @param reservations all reservations, by name
/// @param reliability how often real nodes failed
/// @param access who may use the cluster
/// @param featureLevel what all controllers understand, see [FeatureLevel]
/// @param resources those of every kind without a component of its own, by kind and then by key
@RecordBuilder
public record StateImage(
        long appliedIndex,
        long lastAt,
        long nextJobId,
        long nextEpoch,
        int nextNodeId,
        long nextFaultId,
        List<JobImage> jobs,
        List<NodeImage> nodes,
        List<QueueSpec> queues,
        List<FaultImage> faults,
        List<KeyImage> keys,
        List<Long> finished,
        PolicySpec policy,
        GeneratorSpec generator,
        List<ScheduleImage> schedules,
        List<UsageImage> usage,
        List<PowerBudget> powerBudgets,
        GpuTime forgotten,
        List<ReservationImage> reservations,
        Reliability reliability,
        AccessImage access,
        int featureLevel,
        List<Resource> resources) {
    private static final Workload NO_PROGRAM = Workload.sleep(0);

    public StateImage {
        jobs = List.copyOf(jobs);
        nodes = List.copyOf(nodes);
        queues = List.copyOf(queues);
        faults = List.copyOf(faults);
        keys = List.copyOf(keys);
        finished = List.copyOf(finished);
        schedules = List.copyOf(schedules);
        usage = List.copyOf(usage);
        powerBudgets = List.copyOf(powerBudgets);
        reservations = List.copyOf(reservations);
        resources = List.copyOf(resources);
    }

    /// {@return the resources of one type, in their order}
    public <T extends Resource> List<T> resources(Class<T> type) {
        return allResources().filter(type::isInstance).map(type::cast).toList();
    }

    /// {@return the resources of all kinds, also those with a component of their own}
    public Stream<Resource> allResources() {
        return Stream.of(schedules, powerBudgets, reservations, resources).flatMap(List::stream);
    }

    /// {@return the same, but that numbers of new jobs and attempts begin so much later}
    public StateImage movedOn(long jobNumbers, long epochs) {
        return movedOn(jobNumbers, epochs, resources);
    }

    /// {@return the same in a new timeline, whose first numbers are left out}
    public StateImage forked(long timelineId, long jobNumbers, long epochs) {
        long newest =
                resources(Timeline.class).stream().mapToLong(Timeline::number).max().orElse(0);
        var timeline =
                new Timeline(newest + 1, timelineId, new Timeline.Fork(nextJobId, nextEpoch));
        // The old cluster went on sending after the backup.
        Stream<Resource> kept =
                resources.stream().filter(one -> !(one instanceof PendingNotification));
        return movedOn(jobNumbers, epochs, Stream.concat(kept, Stream.of(timeline)).toList());
    }

    private StateImage movedOn(long jobNumbers, long epochs, List<Resource> others) {
        return StateImageBuilder.builder(this)
                .nextJobId(nextJobId + jobNumbers)
                .nextEpoch(nextEpoch + epochs)
                .resources(others)
                .build();
    }

    /// {@return what planning looks at: the same without the programs and environments of jobs,
    /// without schedules, without keys of submitters, and without tokens}
    ///
    /// @param maxLevel the newest feature level that the reader knows
    public StateImage forPlanning(int maxLevel) {
        return new StateImage(
                appliedIndex,
                lastAt,
                nextJobId,
                nextEpoch,
                nextNodeId,
                nextFaultId,
                jobs.stream().map(job -> forPlanning(job)).toList(),
                nodes,
                queues,
                faults,
                List.of(),
                finished,
                policy,
                generator,
                List.of(),
                usage,
                powerBudgets,
                forgotten,
                reservations,
                reliability,
                AccessImage.NONE,
                Math.min(featureLevel, maxLevel),
                List.copyOf(resources(RateImage.class)));
    }

    /// {@return the same with other jobs}
    public StateImage withJobs(List<JobImage> others) {
        return with(others, access);
    }

    public StateImage withoutSigningKey() {
        return with(jobs, new AccessImage(access.tokens(), Optional.empty()));
    }

    private StateImage with(List<JobImage> others, AccessImage access) {
        return StateImageBuilder.builder(this).jobs(others).access(access).build();
    }

    private static JobImage forPlanning(JobImage job) {
        return JobImageBuilder.builder(job)
                .spec(forPlanning(job.spec()))
                .tasks(job.tasks().map(ArrayImage::withoutValues))
                .build();
    }

    private static JobSpec forPlanning(JobSpec job) {
        return job.toBuilder()
                .workload(job.workload().blankedAs(NO_PROGRAM))
                .programs(RolePrograms.blanked(job, NO_PROGRAM))
                .environment(Collections.emptySortedMap())
                .privateVariables(PrivateVariables.NONE)
                .setupKey(Optional.empty())
                .search(job.search().map(SearchRules::withMetricHidden))
                .workingDirectory(Optional.empty())
                .build();
    }

    /// One remembered key.
    ///
    /// @param key the key and the hash of its request
    /// @param jobId the job it made
    /// @param at when
    public record KeyImage(Command.IdempotencyKey key, long jobId, long at) {}
}
