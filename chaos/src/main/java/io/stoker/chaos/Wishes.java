package io.stoker.chaos;

import io.stoker.model.ArrayRules;
import io.stoker.model.ElasticRules;
import io.stoker.model.JobSpec;
import io.stoker.model.RetryRules;
import io.stoker.model.Role;
import io.stoker.model.RoleProgramBuilder;
import io.stoker.model.StopRules;
import io.stoker.model.Workload;
import io.stoker.model.capacity.GpuRequest;
import io.stoker.model.capacity.WorkerRequest;
import io.stoker.model.gang.LostAfter;
import io.stoker.model.gang.WorkerRetries;
import io.stoker.model.generator.Draws;
import io.stoker.model.level.FeatureLevel;
import io.stoker.model.policy.PolicySpec;
import io.stoker.model.queue.QueueSpec;
import java.util.List;
import java.util.Optional;

/// What people submit in a trial: the job of a number is the same in every run of a seed.
final class Wishes {

    private Wishes() {}

    static JobSpec job(long seed, int number) {
        if (OutageTrial.is(seed)) {
            return OutageTrial.job(seed, number);
        }
        if (StallTrial.is(seed)) {
            return StallTrial.job(seed, number);
        }
        Draws scope = Draws.stream(seed, "scope/" + number);
        if (seed % 10 == 8
                && Trial.firstLevelOf(seed) == FeatureLevel.NEWEST
                && scope.happens(0.3)) {
            return withRoles(number, scope);
        }
        if (seed % 3 == 0 && scope.happens(0.15)) {
            return replaced(number, scope);
        }
        Draws draws = Draws.stream(seed, "job/" + number);
        int workers = 1 + draws.below(3);
        GpuRequest gpus =
                draws.happens(0.2)
                        ? new GpuRequest(1, 250 * (1 + draws.below(3)), 0, List.of())
                        : GpuRequest.whole(1 + draws.below(2));
        boolean elastic = draws.happens(0.2);
        boolean array = !elastic && draws.happens(0.1);
        JobSpec spec =
                JobSpec.named("job" + number)
                        .withWorkload(new Workload.Exec(List.of("train")))
                        .withPriority(125 * draws.below(8))
                        .withWorkers(workers)
                        .withWorker(new WorkerRequest(gpus, 1_000, 1_000))
                        .withRetries(new RetryRules(draws.below(3), 500, 4_000))
                        .withStop(
                                new StopRules(
                                        draws.happens(0.5) ? "USR1" : "",
                                        500 + draws.below(4_000)));
        if (draws.happens(0.1)) {
            spec = LostAfter.with(spec, 1_000 + draws.below(10_000));
        }
        if (elastic) {
            return spec.withElastic(new ElasticRules(1, workers + draws.below(3), 1, 1_000));
        }
        return array
                ? spec.withArray(
                        new ArrayRules(
                                List.of(new ArrayRules.Range(0, 1 + draws.below(5), 1)),
                                draws.below(3)))
                : spec;
    }

    /// A gang whose workers are replaced; it needs more than one node at times.
    private static JobSpec replaced(int number, Draws draws) {
        int group = 1 + draws.below(2);
        int workers = group * (2 + draws.below(2));
        return new WorkerRetries(group, 3_000, 20_000)
                .applyTo(
                        JobSpec.named("job" + number)
                                .withWorkload(new Workload.Exec(List.of("train")))
                                .withPriority(125 * draws.below(8))
                                .withWorkers(workers)
                                .withRetries(new RetryRules(draws.below(2), 500, 4_000))
                                .withStop(new StopRules("USR1", 500 + draws.below(4_000)))
                                .withElastic(
                                        draws.happens(0.5)
                                                ? new ElasticRules(group, workers, group, 1_000)
                                                : ElasticRules.NONE));
    }

    /// Servers that restart alone, beside trainers that are mostly primary.
    private static JobSpec withRoles(int number, Draws draws) {
        int trainers = 1 + draws.below(2);
        Role.Program server =
                RoleProgramBuilder.builder(Role.Program.OF_JOB)
                        .run(Optional.of(new Workload.Exec(List.of("serve"))))
                        .ports(List.of("http"))
                        .maxRetries(Optional.of(draws.below(3)).filter(_ -> draws.happens(0.5)))
                        .group(1 + draws.below(2))
                        .build();
        Role.Program trainer =
                RoleProgramBuilder.builder(Role.Program.OF_JOB)
                        .group(draws.happens(0.2) ? trainers : 0)
                        .primary(draws.happens(0.8))
                        .build();
        return JobSpec.builder("job" + number)
                .workload(new Workload.Exec(List.of("train")))
                .priority(125 * draws.below(8))
                .workers(2 + trainers)
                .roles(
                        List.of(
                                new Role("server", 2, WorkerRequest.gpus(1)),
                                new Role("trainer", trainers, WorkerRequest.gpus(2))))
                .programs(List.of(server, trainer))
                .retries(new RetryRules(draws.below(3), 500, 4_000))
                .stop(new StopRules("USR1", 500 + draws.below(4_000)))
                .build();
    }

    /// Each has room for the largest gang, which has six GPUs.
    static List<QueueSpec> queues(long seed) {
        if (OutageTrial.is(seed)
                || StallTrial.is(seed)
                || Draws.stream(seed, "queues").happens(0.5)) {
            return List.of();
        }
        return List.of(
                new QueueSpec("borrows", false)
                        .withQuota(4_000).toBuilder().borrowGpuMilli(3_000).build(),
                new QueueSpec("limited", false).withQuota(6_000).withLimits(8_000, 0));
    }

    static PolicySpec policy(long seed) {
        if (StallTrial.is(seed)) {
            return PolicySpec.DEFAULT.withLostAfterMillis(StallTrial.LOST_AFTER_MILLIS);
        }
        Draws draws = Draws.stream(seed, "policy");
        return PolicySpec.EMPTY_JOURNAL
                .withPreemption(draws.happens(0.6) ? "order" : "off")
                .withElastic(draws.happens(0.7))
                .withLostAfterMillis(
                        seed % 6 == 0 && !OutageTrial.is(seed) ? draws.below(20_000) : 0);
    }
}
