package io.stoker.scheduler.quota;

import io.stoker.model.JobSpec;
import io.stoker.scheduler.capacity.FreeIndex;
import io.stoker.scheduler.job.GangOrder;
import io.stoker.scheduler.job.RunningGang;
import io.stoker.scheduler.running.QuotaLayout;
import io.stoker.scheduler.running.RunningJobs;
import io.stoker.scheduler.running.UnusableGpus;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;

/// Who gives back what is borrowed, to whom. Of two queues, look at the two branches below the
/// lowest path that both share: a gang yields when
///
/// 1. the wanted job's branch stays within its quota with that job, and
/// 2. the holder's queue holds more than its quota, and so does each branch from it up to there; or
///    quotas say nothing about it, so that all it holds is borrowed.
///
/// A job counts as its GPUs and those that it makes unusable ([UnusableGpus]).
///
/// Nobody can take back what was reclaimed: after the start the winner's branch is within its
/// quota, which (2) protects. What is stopped counts as given back at once, so a queue is never
/// stripped below its quota but by the one gang that crosses it.
///
/// Worked example: `a` and `b` have quotas of 4 GPUs on 8. `b` holds 6, in gangs of 2. A job of `a`
/// wants 4: one gang of `b` yields, which makes room for it beside the 2 that are free; a second
/// one would not, since `b` then holds no more than its quota.
///
/// Works on the quotas' tree of one cycle. Mutable, one writer.
///
/// Where queues have quotas, other rules of preemption hold inside a queue and against queues that
/// take no part ([#permits]), and nowhere else: priority that reached into another queue would take
/// what that queue reclaims at once, for ever.
public final class ReclaimRule {

    private final QuotaTree tree;

    /// The use without what is only planned or claimed. That cannot be stopped yet, and if it
    /// counted, a gang within its quota would be reclaimed in its place.
    private final QuotaTree running;

    private final UnusableGpus unusable;

    ReclaimRule(QuotaTree tree) {
        this(tree, tree, new RunningJobs().unusable(new FreeIndex()));
    }

    public ReclaimRule(QuotaTree tree, QuotaTree running, UnusableGpus unusable) {
        this.unusable = unusable;
        this.tree = tree;
        this.running = running;
    }

    /// {@return whether a gang of the holder's queue is to be stopped for the wanted job}
    public boolean yields(JobSpec holder, JobSpec wanted) {
        return yields(holder.queue(), wanted);
    }

    public boolean yields(String holdersQueue, JobSpec wanted) {
        List<QuotaLayout.Node> here = running.leaf(holdersQueue).line();
        List<QuotaLayout.Node> there = tree.leaf(wanted.queue()).line();
        int at = 0;
        while (at < here.size() && here.get(at) == there.get(at)) {
            at++;
        }
        for (int i = at; i < here.size() && here.getLast().takesPart(); i++) {
            if (running.used(here.get(i)) <= here.get(i).quota()) {
                return false;
            }
        }
        return at < here.size()
                && wantsQuota(there.getLast(), wanted)
                && tree.staysWithin(there.get(at), there.getLast(), counted(wanted));
    }

    /// {@return whether the queue has starts or claims that cannot be stopped yet}
    public boolean hasPlanned(String queue) {
        return tree.used(tree.leaf(queue)) > running.used(running.leaf(queue));
    }

    /// {@return whether quotas allow that another rule stops a job of that queue for this one}
    public boolean permits(String holdersQueue, JobSpec wanted) {
        return holdersQueue.equals(wanted.queue()) || !tree.takesPart(holdersQueue);
    }

    /// {@return the GPUs, in thousandths, that its queue would borrow with this job; 0 or less for
    /// none}
    public long borrowedWith(JobSpec job) {
        return counted(job) - tree.unused(job.queue());
    }

    private long counted(JobSpec job) {
        return job.totalGpuMilli() + unusable.most(job, job.places());
    }

    /// {@return the GPUs, in thousandths, that a gang counts as}
    public long counted(RunningGang gang) {
        return gang.heldGpuMilli() + unusable.of(gang).extra();
    }

    /// {@return what the queue's gangs count as beside their GPUs}
    public long extra(String queue) {
        return unusable.of(queue).extra();
    }

    /// {@return whether the job counts as more than its GPUs}
    public boolean countsMore(JobSpec job) {
        return counted(job) > job.totalGpuMilli();
    }

    /// {@return whether the job could reclaim from anybody at all}
    public boolean mayReclaim(JobSpec wanted) {
        return gpusStayWithin(wanted) && mayReclaim(wanted, counted(wanted));
    }

    /// {@return the same if the job made no GPUs unusable}
    public boolean gpusStayWithin(JobSpec wanted) {
        return mayReclaim(wanted, wanted.totalGpuMilli());
    }

    private boolean mayReclaim(JobSpec wanted, long gpuMilli) {
        QuotaLayout.Node leaf = tree.leaf(wanted.queue());
        if (!wantsQuota(leaf, wanted)) {
            return false;
        }
        List<QuotaLayout.Node> line = leaf.line();
        for (int i = 1; i < line.size(); i++) {
            if (tree.staysWithin(line.get(i), leaf, gpuMilli)) {
                return true;
            }
        }
        return false;
    }

    /// {@return false if no job with these GPUs could, once its queue has given back so many}
    public boolean mayReclaimWithout(JobSpec wanted, long gpuMilli) {
        long freed = gpuMilli + extra(wanted.queue());
        tree.take(wanted.queue(), -freed);
        boolean may = gpusStayWithin(wanted);
        tree.take(wanted.queue(), freed);
        return may;
    }

    private static boolean wantsQuota(QuotaLayout.Node leaf, JobSpec wanted) {
        return leaf.takesPart() && wanted.totalGpuMilli() > 0;
    }

    /// {@return the gangs that may be stopped for the wanted job: any of them, and as many of them
    /// as one likes. A gang is among them when its queue still borrows without all those before it;
    /// so it does without fewer}
    ///
    /// @param gangs candidates, who is stopped first first
    public Set<Long> reclaimable(List<RunningGang> gangs, JobSpec wanted) {
        Set<Long> epochs = new LinkedHashSet<>();
        List<RunningGang> stopped = new ArrayList<>();
        Set<String> done = new LinkedHashSet<>();
        for (RunningGang gang : gangs) {
            JobSpec holder = gang.job().spec();
            if (holder.realm() != wanted.realm() || done.contains(holder.queue())) {
                continue;
            }
            if (yields(holder, wanted)) {
                epochs.add(gang.epoch());
                stopped.add(gang);
                stopped(gang);
            } else {
                // What its queue and those above it use only shrinks from here on.
                done.add(holder.queue());
            }
        }
        stopped.forEach(this::spared);
        return epochs;
    }

    /// {@return the same for candidates in [GangOrder#FIRST_TO_GIVE]} Each queue is read only as
    /// far as it borrows.
    ///
    /// @param queues the gangs of each queue, in that order
    public Set<Long> reclaimable(
            List<Collection<RunningGang>> queues, Predicate<RunningGang> mayStop, JobSpec wanted) {
        record Head(RunningGang gang, Iterator<RunningGang> rest) {}
        var heads =
                new PriorityQueue<Head>(
                        (a, b) -> GangOrder.FIRST_TO_GIVE.compare(a.gang(), b.gang()));
        Consumer<Iterator<RunningGang>> advance =
                rest -> {
                    if (rest.hasNext()) {
                        heads.add(new Head(rest.next(), rest));
                    }
                };
        queues.forEach(gangs -> advance.accept(gangs.iterator()));
        var trial = new ReclaimRule(tree.copy(), running.copy(), unusable);
        Set<Long> epochs = new LinkedHashSet<>();
        while (!heads.isEmpty()) {
            Head head = heads.remove();
            JobSpec holder = head.gang().job().spec();
            if (trial.yields(holder, wanted)) {
                if (holder.realm() == wanted.realm() && mayStop.test(head.gang())) {
                    epochs.add(head.gang().epoch());
                    trial.stopped(head.gang());
                }
                advance.accept(head.rest());
            }
        }
        return epochs;
    }

    /// A gang gives back what it holds.
    public void stopped(RunningGang gang) {
        take(gang, -1);
    }

    /// It keeps it after all.
    void spared(RunningGang gang) {
        take(gang, 1);
    }

    private void take(RunningGang gang, int sign) {
        tree.take(gang.job().spec().queue(), sign * counted(gang));
        if (running != tree) {
            running.take(gang.job().spec().queue(), sign * counted(gang));
        }
    }
}
