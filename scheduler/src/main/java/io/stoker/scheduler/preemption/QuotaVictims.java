package io.stoker.scheduler.preemption;

import io.stoker.model.JobSpec;
import io.stoker.model.capacity.Allocation;
import io.stoker.model.pending.PendingReason;
import io.stoker.model.plan.Eviction;
import io.stoker.model.queue.QueueSpec;
import io.stoker.scheduler.cost.LimitReached;
import io.stoker.scheduler.job.GangOrder;
import io.stoker.scheduler.job.PendingJob;
import io.stoker.scheduler.job.RunningGang;
import io.stoker.scheduler.rule.QuotaRule;
import io.stoker.scheduler.rule.Rules;
import io.stoker.scheduler.rule.Run;
import io.stoker.scheduler.running.RunningJobs;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/// Finds the gangs of a job's own queue that must stop so that a full quota or GPU limit admits it:
/// the lowest priority first, then the newest, and no more than needed. Under a limit that several
/// queues share, the gangs of those come first, as far as quotas or the policy let them yield.
record QuotaVictims(RunningJobs running, Rules rules, Rivalry rivalry) {
    /// {@return whether the job's queue runs a gang whose priority does not protect it}
    boolean mayExist(PendingJob job) {
        return (rules.quota().isPresent()
                        || limitsGpus(job.spec().queue())
                        || sharesLimit(job.spec().queue()))
                && !rivalry.lapsed(job)
                && job.priority() >= minPriority(job.spec().queue());
    }

    /// {@return the lowest priority of a job for which victims [#mayExist] in a queue}
    long minPriority(String queue) {
        if (sharesLimit(queue)) {
            return Long.MIN_VALUE;
        }
        Iterator<RunningGang> gangs = running.ofQueue(queue).iterator();
        return gangs.hasNext()
                ? rivalry.minPriorityAgainst(gangs.next().job().priority())
                : Long.MAX_VALUE;
    }

    /// {@return when the next possible victim passes its minimum run time}
    OptionalLong nextStoppableAt(PendingJob job, long now) {
        if (!running.anyMinRun(job.spec().queue())
                || !exceedsQuota(Run.start(job, now)) && !exceedsLimit(Run.start(job, now))) {
            return OptionalLong.empty();
        }
        long first = Long.MAX_VALUE;
        for (RunningGang gang : running.ofQueue(job.spec().queue())) {
            if (gang.job().priority() > rivalry.mostPriority(job)) {
                break;
            }
            rivalry.countRead();
            first = gang.mayStopAt() > now ? Math.min(first, gang.mayStopAt()) : first;
        }
        return first == Long.MAX_VALUE ? OptionalLong.empty() : OptionalLong.of(first);
    }

    private boolean exceedsQuota(Run run) {
        return rules.quota().flatMap(quota -> quota.refuses(run)).isPresent();
    }

    /// A gang counts against a limit until it is gone, so nobody is stopped while one is stopping.
    private boolean exceedsLimit(Run run) {
        String queue = run.spec().queue();
        return limitsGpus(queue)
                && rules.refuses(run).orElse(null) instanceof PendingReason.QueueLimit limit
                && running.tenants().tree().counts(limit.queue(), queue)
                && limit.wantedGpuMilli() <= limit.maxGpuMilli()
                && limit.gpuMilli() + limit.wantedGpuMilli() > limit.maxGpuMilli()
                && running.stopping().stream()
                        .noneMatch(gang ->
                                running.tenants()
                                        .tree()
                                        .counts(limit.queue(), gang.job().spec().queue()));
    }

    private boolean sharesLimit(String queue) {
        return running.tenants().tree().sharesLimit(queue);
    }

    /// {@return the queue whose full limit refuses the run, if nothing is stopping below it}
    private Optional<String> fullQueue(Run run) {
        Optional<String> full =
                switch (rules.refuses(run).orElse(null)) {
                    case PendingReason.QueueLimit limit -> Optional.of(limit.queue());
                    case LimitReached.Amount limit -> Optional.of(limit.queue());
                    case null, default -> Optional.empty();
                };
        return full.filter(top ->
                isBelow(top, run.spec())
                        && running.stopping().stream()
                                .noneMatch(gang -> isBelow(top, gang.job().spec())));
    }

    private boolean isBelow(String top, JobSpec job) {
        return running.tenants().tree().counts(top, job.queue());
    }

    /// {@return the first of these gangs without which all rules admit the run; empty for none}
    private List<RunningGang> enough(Set<RunningGang> gangs, Run run) {
        var victims = new ArrayList<RunningGang>();
        boolean admitted = false;
        for (var next = gangs.iterator(); next.hasNext() && !admitted; ) {
            victims.add(next.next());
            rules.release(victims.getLast(), 1);
            admitted = rules.refuses(run).isEmpty();
        }
        victims.forEach(gang -> rules.release(gang, -1));
        return admitted ? victims : List.of();
    }

    private boolean limitsGpus(String queue) {
        for (QueueSpec limiting : running.tenants().tree().limiting(queue)) {
            if (limiting.maxGpuMilli() > 0) {
                return true;
            }
        }
        return false;
    }

    /// {@return gangs without which all rules admit the run; empty when there are none, or the
    /// quota and the GPU limit are not full}
    List<RunningGang> find(PendingJob job, Run run) {
        List<RunningGang> others =
                sharesLimit(job.spec().queue()) && !rivalry.lapsed(job) && !exceedsQuota(run)
                        ? fullQueue(run)
                                .map(top -> enough(rivalry.yieldingBelow(running, top, job), run))
                                .orElse(List.of())
                        : List.of();
        return others.isEmpty() ? findInQueue(job, run) : others;
    }

    private List<RunningGang> findInQueue(PendingJob job, Run run) {
        if (!mayExist(job)
                || !exceedsQuota(run) && !exceedsLimit(run)
                || !rivalry.preemptsInQueue(running, job)) {
            return List.of();
        }
        QuotaRule quota = rules.quota().orElse(null);
        Iterator<RunningGang> gangs = running.ofQueue(job.spec().queue()).iterator();
        var victims = new ArrayList<RunningGang>();
        long missing = quota == null ? 0 : quota.missingGpuMilli(run);
        long freed = 0;
        while (freed < missing || quota != null && !quota.admitsWithout(freed, run)) {
            if (!addNext(job, gangs, victims)) {
                return List.of();
            }
            freed += victims.getLast().heldGpuMilli();
        }
        if (rules.admitsSimilarButForQuota(run)) {
            return victims;
        }
        victims.forEach(gang -> rules.release(gang, 1));
        boolean admitted = rules.refuses(run).isEmpty();
        while (!admitted && addNext(job, gangs, victims)) {
            rules.release(victims.getLast(), 1);
            admitted = rules.refuses(run).isEmpty();
        }
        victims.forEach(gang -> rules.release(gang, -1));
        return admitted ? victims : List.of();
    }

    /// {@return whether another of the gangs yields to the job}
    private boolean addNext(
            PendingJob job, Iterator<RunningGang> gangs, List<RunningGang> victims) {
        while (gangs.hasNext()) {
            RunningGang gang = gangs.next();
            if (gang.job().priority() > rivalry.mostPriority(job)) {
                return false;
            }
            if (rivalry.yieldsInQueue(gang, job)) {
                victims.add(gang);
                return true;
            }
        }
        return false;
    }

    /// {@return these gangs, and those that must also stop for the job's place}
    static Set<RunningGang> withRoom(List<RunningGang> own, EvictionSearch search) {
        Set<RunningGang> victims = new LinkedHashSet<>(own);
        if (search.place(own).isEmpty()
                && search.find() instanceof EvictionSearch.Result.Found found) {
            victims.addAll(found.victims());
        }
        return victims;
    }

    /// {@return a minimal part of the victims that gives the job both its quota and a place}
    Optional<EvictionSearch.Result.Found> minimal(
            PendingJob job, Run run, Set<RunningGang> victims, EvictionSearch search) {
        List<Allocation> place = search.place(List.copyOf(victims));
        if (place.isEmpty()) {
            return Optional.empty();
        }
        for (RunningGang gang :
                victims.stream().sorted(GangOrder.FIRST_TO_GIVE.reversed()).toList()) {
            List<RunningGang> others = victims.stream().filter(other -> other != gang).toList();
            List<Allocation> without = admits(job, run, others) ? search.place(others) : List.of();
            if (!without.isEmpty()) {
                victims.remove(gang);
                place = without;
            }
        }
        return Optional.of(new EvictionSearch.Result.Found(List.copyOf(victims), place));
    }

    /// {@return whether a gang takes from a limit of the job's queue, or from its quota}
    boolean countsAgainst(RunningGang gang, PendingJob job) {
        String queue = job.spec().queue();
        return gang.job().spec().queue().equals(queue)
                || sharesLimit(queue)
                        && isBelow(
                                running.tenants().tree().limiting(queue).getLast().name(),
                                gang.job().spec());
    }

    /// Only a job that ends up within its quota may reclaim.
    private boolean admits(PendingJob job, Run run, List<RunningGang> victims) {
        List<RunningGang> own = victims.stream().filter(gang -> countsAgainst(gang, job)).toList();
        boolean reclaims =
                victims.stream().anyMatch(gang -> rivalry.why(gang) == Eviction.Why.RECLAIM);
        own.forEach(gang -> rules.release(gang, 1));
        boolean admitted = rules.refuses(run).isEmpty() && (!reclaims || rivalry.mayReclaim(job));
        own.forEach(gang -> rules.release(gang, -1));
        return admitted;
    }
}
