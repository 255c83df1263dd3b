package io.stoker.scheduler.rule;

import io.stoker.model.JobSpec;
import io.stoker.model.pending.PendingReason;
import io.stoker.model.queue.JobQueues;
import io.stoker.model.queue.QueueSpec;
import io.stoker.scheduler.job.RunningGang;
import io.stoker.scheduler.running.Held;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// A queue, or each user in it, holds at most so many jobs and GPUs. A gang counts until its last
/// worker is gone, in each of its [JobQueues] and the queues above them.
///
/// Example: a queue may hold 8 GPUs and holds 5. Jobs of 4 GPUs wait; a job of 2 starts, and then
/// jobs of 2 wait too.
final class JobLimitRule implements Rule {
    private record Owner(String queue, String user) {}

    private static final class Planned {
        private int jobs;
        private long gpuMilli;
    }

    /// Never changed.
    private static final Planned NONE = new Planned();

    private final RuleContext context;
    private final boolean perUser;
    private final Map<Owner, Planned> planned = new LinkedHashMap<>();
    private final Planned maxPlanned = new Planned();

    private JobLimitRule(RuleContext context, boolean perUser) {
        this.context = context;
        this.perUser = perUser;
    }

    static Rule ofQueue(RuleContext context) {
        return new JobLimitRule(context, false);
    }

    static Rule ofUser(RuleContext context) {
        return new JobLimitRule(context, true);
    }

    @Override
    public Optional<PendingReason> refuses(Run run) {
        for (QueueSpec queue : limiting(run.spec())) {
            Optional<PendingReason> reason = refuses(run, queue);
            if (reason.isPresent()) {
                return reason;
            }
        }
        return Optional.empty();
    }

    @Override
    public List<PendingReason> refusals(Run run) {
        return limiting(run.spec()).stream()
                .flatMap(queue -> refuses(run, queue).stream())
                .toList();
    }

    private boolean binds(QueueSpec queue) {
        return perUser
                ? queue.limitsUsers()
                : queue.maxGpuMilli() > 0 || queue.maxJobsRunning() > 0;
    }

    private List<QueueSpec> limiting(JobSpec job) {
        return context.tenants().tree().limiting(job);
    }

    private Optional<PendingReason> refuses(Run run, QueueSpec queue) {
        long maxGpus = perUser ? queue.maxGpuMilliPerUser() : queue.maxGpuMilli();
        int maxJobs = perUser ? queue.maxJobsPerUser() : queue.maxJobsRunning();
        if (!binds(queue)) {
            return Optional.empty();
        }
        String name = queue.name();
        String user = run.spec().user();
        Held held = perUser ? context.tenants().held(name, user) : context.tenants().counted(name);
        Planned more =
                planned.isEmpty() ? NONE : planned.getOrDefault(owner(name, run.spec()), NONE);
        long gpus = held.gpuMilli() + more.gpuMilli;
        int jobs = held.jobs() + more.jobs;
        long wanted = run.gpuMilli();
        if (!over(gpus, wanted, maxGpus) && !over(jobs, run.jobs(), maxJobs)) {
            return Optional.empty();
        }
        return Optional.of(
                perUser
                        ? new PendingReason.UserLimit(
                                name, user, jobs, maxJobs, gpus, wanted, maxGpus)
                        : new PendingReason.QueueLimit(name, jobs, maxJobs, gpus, wanted, maxGpus));
    }

    @Override
    public boolean mayRefuseSimilar(Run run) {
        // The scope of a job with other queues names its user.
        if (!perUser || !JobQueues.others(run.spec()).isEmpty()) {
            return refuses(run).isPresent();
        }
        for (QueueSpec queue : context.limiting(run)) {
            if (queue.limitsUsers()
                    && context.tenants()
                            .anyUserMayExceed(
                                    queue.name(),
                                    left(queue.maxJobsPerUser(), maxPlanned.jobs + run.jobs()),
                                    left(
                                            queue.maxGpuMilliPerUser(),
                                            maxPlanned.gpuMilli + run.gpuMilli()))) {
                return true;
            }
        }
        return false;
    }

    boolean isPerUser() {
        return perUser;
    }

    private static long left(long max, long taken) {
        return max == 0 ? Long.MAX_VALUE : max - taken;
    }

    private static boolean over(long held, long wanted, long max) {
        return max > 0 && wanted > 0 && held + wanted > max;
    }

    @Override
    public void count(Run run) {
        for (QueueSpec queue : limiting(run.spec())) {
            if (!binds(queue)) {
                continue;
            }
            Planned more = planned(queue.name(), run.spec());
            more.jobs += run.jobs();
            more.gpuMilli += run.gpuMilli();
            maxPlanned.jobs = Math.max(maxPlanned.jobs, more.jobs);
            maxPlanned.gpuMilli = Math.max(maxPlanned.gpuMilli, more.gpuMilli);
        }
    }

    @Override
    public void release(RunningGang gang, int sign) {
        for (QueueSpec queue : limiting(gang.job().spec())) {
            if (!binds(queue)) {
                continue;
            }

            Planned more = planned(queue.name(), gang.job().spec());
            more.jobs -= sign;
            more.gpuMilli -= sign * gang.heldGpuMilli();
        }
    }

    private Planned planned(String queue, JobSpec job) {
        return planned.computeIfAbsent(owner(queue, job), _ -> new Planned());
    }

    private Owner owner(String queue, JobSpec job) {
        return new Owner(queue, perUser ? job.user() : "");
    }
}
