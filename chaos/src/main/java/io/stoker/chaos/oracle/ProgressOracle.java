package io.stoker.chaos.oracle;

import io.stoker.control.state.Attempt;
import io.stoker.control.state.Job;
import io.stoker.control.state.Worker;
import io.stoker.model.JobSpec;
import io.stoker.model.JobState;
import io.stoker.model.StopRules;
import io.stoker.model.capacity.Allocation;
import io.stoker.model.capacity.Level;
import io.stoker.model.feature.PodJob;
import io.stoker.model.node.NodeSpec;
import io.stoker.model.plan.Promise;
import io.stoker.model.policy.PolicySpec;
import io.stoker.model.queue.QueueSpec;
import io.stoker.model.queue.QueueTiers;
import io.stoker.model.reservation.ReservationImage;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// Says which waiting jobs have no reason to wait. Where the manual leaves a choice, the scheduler
/// has the benefit of the doubt.
public final class ProgressOracle {
    private static final long HOUR = 3_600_000;

    private final Capacity cluster;
    private final PolicySpec policy;
    private final QueueRules queues;
    private final Quotas quotas;
    private final List<Job> contenders;

    /// A gang that is stopping has given its quota back.
    private final Quotas liveQuotas;

    public ProgressOracle(Capacity cluster) {
        this.cluster = cluster;
        policy = cluster.state().policy();
        queues = new QueueRules(cluster);
        quotas = new Quotas(cluster);
        liveQuotas = new Quotas(cluster.without(holder -> holder.liveAttempt() == null));
        Capacity empty = cluster.empty();
        contenders =
                cluster.waiting().stream()
                        .filter(job ->
                                queues.limitsAllow(job.spec())
                                        && queues.throttleAllows(job, 1)
                                        && empty.mayFit(job))
                        .toList();
    }

    /// {@return the waiting jobs that no limit blocks and that would fit the empty cluster}
    public List<Job> contenders() {
        return contenders;
    }

    public boolean mustStart(Job job) {
        return startsOn(cluster, job);
    }

    /// {@return whether the job is within its quota, and borrowers hold what it needs}
    public boolean mustReclaim(Job job) {
        if (!mayPreempt(job)
                || job.spec().totalGpuMilli() == 0
                || !new Quotas(cluster, true).within(job.spec())
                || !quotas.anyCovers(job.spec().queue(), job.spec().totalGpuMilli())) {
            return false;
        }
        Capacity rest = cluster;
        Comparator<Worker> victimsFirst =
                Comparator.comparingInt((Worker one) -> one.job().pending().priority())
                        .thenComparingLong(one -> -one.attempt().epoch());
        for (Job victim :
                cluster.holders().stream().sorted(victimsFirst).map(Worker::job).toList()) {
            if (preemptible(victim)
                    && !isSparedForQuickerGang(victim)
                    && new Quotas(rest).owes(victim.spec(), job.spec())) {
                rest = rest.without(victim::equals);
            }
        }
        return rest != cluster && startsOn(rest, job);
    }

    /// The end of another gang's `minRun` comes sooner than a stop of an hour or more.
    private boolean isSparedForQuickerGang(Job victim) {
        return StopRules.stopMillis(victim.spec()) >= HOUR
                && cluster.holders().stream()
                        .map(Worker::job)
                        .anyMatch(other ->
                                other.liveAttempt() != null
                                        && quotas.mayBorrow(other)
                                        && !preemptible(other));
    }

    /// {@return whether jobs of lower priority hold the GPUs or the quota that the job needs}
    public boolean mustPreempt(Job job) {
        return mayPreempt(job)
                && (policy.order().equals("priority")
                        || queues.tier(job) > 0 && !policy.order().equals("deadline"))
                && !borrowsBesideSlowGang(job)
                // A job that has run before does not preempt in order to borrow.
                && (job.attemptCount() == 0 && !followsRequeuedLikeJob(job)
                        || !quotas.apply(job.spec().queue())
                        || new Quotas(cluster, true).within(job.spec()))
                && startsOn(
                        cluster.without(victim ->
                                preemptible(victim)
                                        && outranks(job, victim)
                                        && (victim.spec().queue().equals(job.spec().queue())
                                                || !quotas.apply(victim.spec().queue()))),
                        job);
    }

    private boolean outranks(Job job, Job victim) {
        return queues.tier(job) > queues.tier(victim)
                || queues.tier(job) == queues.tier(victim)
                        && policy.order().equals("priority")
                        && !policy.preemption().equals(PolicySpec.TIER_PREEMPTION)
                        && queues.knowsOrderOfOneUser()
                        && victim.pending().priority() < job.pending().priority();
    }

    /// A borrower does not preempt where it would wait for a stop of an hour or more.
    private boolean borrowsBesideSlowGang(Job job) {
        return cluster.state().queues().values().stream().anyMatch(QueueSpec::hasQuota)
                && !new Quotas(cluster, true).within(job.spec())
                && cluster.holders().stream()
                        .map(Worker::job)
                        .anyMatch(other ->
                                preemptible(other) && StopRules.stopMillis(other.spec()) >= HOUR);
    }

    /// Like jobs keep their order, also when the first of them may not preempt.
    private boolean followsRequeuedLikeJob(Job job) {
        return contenders.stream()
                .anyMatch(other ->
                        other.attemptCount() > 0
                                && other.spec().queue().equals(job.spec().queue())
                                && other.spec().workers() == job.spec().workers()
                                && other.spec().worker().equals(job.spec().worker())
                                && queues.precedes(other, job));
    }

    /// Gangs are stopped only for a whole gang, whereas [Capacity] fits an elastic one at its
    /// minimum.
    private boolean mayPreempt(Job job) {
        return !policy.preemption().equals("off")
                && !PodJob.neverPreempts(job.spec())
                && cluster.size(job.spec()) == job.spec().places();
    }

    private boolean preemptible(Job job) {
        return job.liveAttempt() instanceof Attempt attempt
                && attempt.startedAt() > 0
                && job.promise() == null
                && job.spec().preemption().preemptible()
                && !QueueTiers.isProtected(job.spec(), cluster.state().queues()::get)
                && cluster.now() > attempt.startedAt() + job.spec().preemption().minRunMillis();
    }

    /// {@return whether the job fits its queue's own nodes once the guests there are stopped}
    public boolean mustGetOwnNodes(Job job) {
        List<String> own = NodeRules.owned(cluster.state(), job.spec(), true);
        List<String> others =
                cluster.state().nodes().stream()
                        .map(node -> node.spec().name())
                        .filter(name -> !own.contains(name))
                        .toList();
        return !own.isEmpty()
                && !PodJob.neverPreempts(job.spec())
                && cluster.state().scheduling().claims().isEmpty()
                && cluster.state().scheduling().promised().isEmpty()
                && queues.budgetSurelyAllows(job)
                && !policy.strict()
                && contenders.stream()
                        .noneMatch(other ->
                                other != job
                                        && !NodeRules.owned(cluster.state(), other.spec(), true)
                                                .isEmpty())
                && cluster.excluding(others)
                        .without(guest ->
                                guest.liveAttempt() != null
                                        && quotas.mayBorrow(guest)
                                        && guest.spec().reservation().isEmpty()
                                        && NodeRules.owned(cluster.state(), guest.spec(), false)
                                                .containsAll(own)
                                        && cluster.holders().stream()
                                                .anyMatch(one ->
                                                        one.job() == guest && takesAny(one, own)))
                        .fits(job);
    }

    /// {@return whether a worker runs on one of these nodes, or closes one by its exclusive domain}
    private boolean takesAny(Worker worker, List<String> nodes) {
        NodeSpec here = cluster.nodeOf(worker.allocation()).spec();
        return nodes.contains(here.name())
                || cluster.state().nodes().stream()
                        .anyMatch(there ->
                                nodes.contains(there.spec().name())
                                        && NodeRules.closes(
                                                worker.job().spec(), here, there.spec()));
    }

    private boolean startsOn(Capacity all, Job job) {
        // A guest takes only free room, so that is all that it must take.
        Capacity room =
                all == cluster && quotas.mayBorrow(job)
                        ? all
                        : all.excluding(NodeRules.asGuest(cluster.state(), job.spec()));
        return room.fits(job)
                && new Quotas(room).allow(job.spec())
                && quotas.borrowingAllowed(job, cluster.gpuMilli(job.spec()) + claimedInQueue(job))
                && quotas.unusableAllowed(job)
                && queues.budgetSurelyAllows(job)
                && !sharesLimitWithPromise(job)
                && fitsBesideProtectedJobs(room, job, all != cluster);
    }

    /// A job that preempts must still end before a reservation if the slowest gang is its victim.
    private boolean fitsAfterSlowestStop(Capacity room, Job job) {
        long stopMillis =
                cluster.holders().stream()
                        .mapToLong(one -> StopRules.stopMillis(one.job().spec()))
                        .max()
                        .orElse(0);
        return cluster.state().reservations().isEmpty()
                || room.at(cluster.now() + Math.min(stopMillis, HOUR)).fits(job);
    }

    private long claimedInQueue(Job job) {
        return cluster.state().scheduling().claims().all().stream()
                .map(claim -> claim.job().spec())
                .filter(spec -> spec.queue().equals(job.spec().queue()))
                .mapToLong(JobSpec::totalGpuMilli)
                .sum();
    }

    /// A promised job may need what is left of a limit, budget or quota.
    private boolean sharesLimitWithPromise(Job job) {
        String queue = job.spec().queue();
        var promised = new ArrayList<JobSpec>();
        cluster.state()
                .jobs()
                .forEach(other -> {
                    if (other != job
                            && other.state() == JobState.PENDING
                            && other.promise() != null
                            && other.spec().queue().equals(queue)) {
                        promised.add(other.spec());
                    }
                });
        long gpuMilli =
                cluster.gpuMilli(job.spec()) + promised.stream().mapToLong(cluster::gpuMilli).sum();
        return !promised.isEmpty()
                && (cluster.state().queues().values().stream().anyMatch(QueueSpec::hasQuota)
                        || queues.hasBudget(job.spec())
                        || !queues.withinLimits(job.spec(), 1 + promised.size(), gpuMilli));
    }

    /// Only a job that cannot start keeps nodes, so two idle jobs never excuse each other.
    private boolean fitsBesideProtectedJobs(Capacity room, Job job, boolean preempts) {
        if (policy.strict() && waitsForNodesAhead(job)) {
            return false;
        }
        Set<String> kept = promisedToOthers(job);
        kept.addAll(reservedAfterWindows(job));
        kept.addAll(reservedAfterPreferences(job));
        List<Job> ahead =
                contenders.stream()
                        .filter(other ->
                                other != job && isProtected(other, job) && !needsToBeGuest(other))
                        .toList();
        for (int before = -1; before < kept.size(); ) {
            before = kept.size();
            for (Job other : ahead) {
                List<String> barred = barredAsGuest(other);
                Set<String> closed = promisedToOthers(other);
                closed.addAll(barred);
                closed.addAll(kept);
                closed.addAll(reservedAfterWindows(other));
                if (cluster.excluding(closed).fits(other)) {
                    continue;
                }
                if (policy.strict()
                        || kept.addAll(cluster.excluding(barred).usable(other))
                                && !room.excluding(kept).fits(job)) {
                    return false;
                }
            }
        }
        Capacity rest = room.excluding(kept);
        return (kept.isEmpty() || !blocksElsewhere(room))
                && rest.fits(job)
                && (!preempts || fitsAfterSlowestStop(rest, job));
    }

    /// A kept place also keeps its power, and a job that backfilling holds back preempts nothing.
    private boolean blocksElsewhere(Capacity room) {
        return !cluster.state().powerBudgets().isEmpty()
                || room != cluster && !policy.backfill().equals("none");
    }

    /// {@return other queues' own nodes, if the job may not be a guest}
    private List<String> barredAsGuest(Job job) {
        return quotas.mayBorrow(job) || job.spec().reservation().isPresent()
                ? List.of()
                : NodeRules.asGuest(cluster.state(), job.spec());
    }

    /// Strict order lets nothing pass a job that waits for nodes to return.
    private boolean waitsForNodesAhead(Job job) {
        return cluster.waiting().stream()
                .anyMatch(other ->
                        !queues.precedes(job, other)
                                && other.spec().reservation().isEmpty()
                                && queues.limitsAllow(other.spec())
                                && !cluster.empty().fits(other));
    }

    /// Backfilling may reserve a start at the end of a window, against jobs that run so long.
    private List<String> reservedAfterWindows(Job job) {
        List<String> nodes = new ArrayList<>();
        for (ReservationImage window : cluster.state().reservations().values()) {
            if (!policy.backfill().equals("none") && cluster.endsSoon(window, job)) {
                Capacity later = cluster.empty().at(window.endAt());
                cluster.waiting().stream()
                        .filter(other ->
                                other != job
                                        && !cluster.excluding(barredAsGuest(other)).fits(other)
                                        && later.mayFit(other))
                        .forEach(other -> nodes.addAll(later.usable(other)));
            }
        }
        return nodes;
    }

    /// Backfilling may reserve a start for a gang that fits only once its `preferredFor` is over.
    private List<String> reservedAfterPreferences(Job job) {
        List<String> nodes = new ArrayList<>();
        for (Job other : policy.backfill().equals("none") ? List.<Job>of() : cluster.waiting()) {
            long until =
                    other.pending().waitsSince() + other.spec().topology().preferredForMillis();
            if (until > cluster.now()
                    && until < cluster.endAt(job)
                    && !contenders.contains(other)
                    && queues.limitsAllow(other.spec())
                    && isProtected(other, job)) {
                Capacity later = cluster.empty().at(until + 1);
                nodes.addAll(later.mayFit(other) ? later.usable(other) : List.of());
            }
        }
        return nodes;
    }

    private boolean needsToBeGuest(Job job) {
        List<String> barred = barredAsGuest(job);
        return !barred.isEmpty() && !cluster.empty().excluding(barred).mayFit(job);
    }

    private boolean isProtected(Job other, Job from) {
        boolean entitled = quotas.anyCovers(other.spec().queue(), cluster.gpuMilli(other.spec()));
        if (entitled && !new Quotas(cluster, true).within(from.spec())) {
            return true;
        }
        boolean overdue =
                policy.reserveAfterMillis() > 0
                        && cluster.now() - other.pending().queuedAt()
                                >= policy.reserveAfterMillis();
        return (entitled || liveQuotas.allow(other.spec()))
                && (policy.backfill().equals("conservative")
                        || !queues.precedes(from, other)
                                && (overdue
                                        || policy.strict()
                                        || policy.backfill().equals("easy")));
    }

    private Set<String> promisedToOthers(Job job) {
        List<Allocation> places = new ArrayList<>();
        cluster.state()
                .scheduling()
                .claims()
                .all()
                .forEach(claim -> places.addAll(claim.workers()));
        cluster.state()
                .jobs()
                .forEach(other -> {
                    if (other != job
                            && other.state() == JobState.PENDING
                            && other.promise() instanceof Promise promise) {
                        places.addAll(promise.place());
                    }
                });
        Set<String> names = claimedDomains();
        Level needsEmpty = job.spec().topology().exclusive().orElse(Level.NODE);
        places.forEach(place -> addDomain(needsEmpty, place, names));
        return names;
    }

    /// The kept place of an exclusive job closes its whole domains.
    private Set<String> claimedDomains() {
        Set<String> names = new TreeSet<>();
        for (var claim : cluster.state().scheduling().claims().all()) {
            if (claim.job().spec().topology().exclusive().orElse(null) instanceof Level level) {
                claim.workers().forEach(place -> addDomain(level, place, names));
            }
        }
        return names;
    }

    private void addDomain(Level level, Allocation place, Set<String> names) {
        var free = cluster.state().free();
        if (cluster.state().nodeImage(place.nodeId()).isPresent()) {
            for (int node : free.domains().around(level, place.nodeId())) {
                cluster.state().nodeImage(node).ifPresent(one -> names.add(one.spec().name()));
            }
        }
    }
}
