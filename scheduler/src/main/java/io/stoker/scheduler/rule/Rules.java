package io.stoker.scheduler.rule;

import io.stoker.model.JobSpec;
import io.stoker.model.capacity.Allocation;
import io.stoker.model.feature.PodJob;
import io.stoker.model.pending.PendingReason;
import io.stoker.model.queue.JobQueues;
import io.stoker.model.queue.QueueSpec;
import io.stoker.scheduler.capacity.FreeIndex;
import io.stoker.scheduler.capacity.SetAside;
import io.stoker.scheduler.job.RunningGang;
import io.stoker.scheduler.reservation.Claims;
import io.stoker.scheduler.reservation.PromisedPlace;
import io.stoker.scheduler.reservation.PromisedPlaces;
import io.stoker.scheduler.reservation.Windows;
import io.stoker.scheduler.rule.RuleContext.When;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The one list of rules. An instance serves one cycle or one decision, and counts what that has
/// planned so far.
///
/// A rule may refuse a run altogether, exclude nodes or GPUs from its search, or refuse the place
/// that was found. The planner and the commit ask the same rules, so a plan that has become invalid
/// on its way through the journal is refused, not carried out. A rule reads only its [RuleContext],
/// which follows from the journal, and is made only where the cluster uses its feature.
public final class Rules {

    /// @param scope what the rule reads of a job beyond its size, queue, user and run time. Jobs
    ///   that are equal in all of this get the same answers, so the queue tries only the first.
    private record Entry(
            Function<RuleContext, Rule> make,
            When when,
            @Nullable Function<JobSpec, String> scope) {}

    /// A waiting job shows the reason of the first rule that refuses it.
    private static final List<Entry> ALL =
            List.of(
                    new Entry(RefusedNodesRule::new, When.REFUSED_NODES, RefusedNodesRule::scope),
                    new Entry(ReservationRule::new, When.ALWAYS, ReservationRule::scope),
                    new Entry(MaintenanceRule::new, When.RESERVATIONS, null),
                    new Entry(SelectorRule::new, When.ALWAYS, SelectorRule::scope),
                    new Entry(PartitionRule::new, When.ALWAYS, PartitionRule::scope),
                    new Entry(
                            CapabilityRule::new, When.MISSING_CAPABILITIES, CapabilityRule::scope),
                    new Entry(AccountRule::new, When.ONLY_USERS, null),
                    new Entry(GuestRule::new, When.OWNERS, null),
                    new Entry(PromiseRule::new, When.PROMISES, null),
                    new Entry(QuarantineRule::new, When.ALWAYS, null),
                    new Entry(PowerRule::new, When.POWER_BUDGETS, null),
                    new Entry(ArrayThrottleRule::new, When.ALWAYS, null),
                    new Entry(JobLimitRule::ofQueue, When.LIMITS, null),
                    new Entry(JobLimitRule::ofUser, When.LIMITS, null),
                    new Entry(ResourceLimitRule::new, When.LIMITS, null),
                    new Entry(CostBudgetRule::new, When.BUDGETS, null),
                    new Entry(GpuBudgetRule::new, When.BUDGETS, null),
                    new Entry(QuotaRule::new, When.QUOTAS, null),
                    new Entry(BorrowRule::new, When.RECLAIM, BorrowRule::scope),
                    new Entry(UnusableGpuRule::new, When.SHARES, null),
                    new Entry(PromisedLimitRule::new, When.PROMISES, null),
                    new Entry(CordonRule::new, When.MISSING_CAPABILITIES, null),
                    new Entry(GpuRule::new, When.HARDWARE, null),
                    new Entry(DomainRule::new, When.HARDWARE, DomainRule::scope),
                    new Entry(PortsRule::new, When.PORTS_DOWN, null));

    private static final List<Function<JobSpec, String>> SCOPES =
            ALL.stream().flatMap(entry -> Stream.ofNullable(entry.scope())).toList();

    private final RuleContext context;
    private final List<Rule> rules = new ArrayList<>();

    private Optional<QuotaRule> quota = Optional.empty();
    private boolean plain = true;
    private long steps;
    private final Map<String, Integer> countedByQueue = new LinkedHashMap<>();

    public Rules(RuleContext context) {
        this.context = context;
        for (int i = 0; i < ALL.size(); i++) {
            Entry entry = ALL.get(i);
            if (context.uses(entry.when())) {
                Rule rule = entry.make().apply(context);
                rules.add(rule);
                plain &= !rule.restrictsPlaces();
                if (rule instanceof QuotaRule found) {
                    quota = Optional.of(found);
                }
            }
        }
    }

    /// {@return a text that is equal for jobs which no rule tells apart}
    public static String scope(JobSpec job) {
        // A job that may preempt must get its own try after one that may not.
        String scope = PodJob.neverPreempts(job) ? "never preempts\n" : "";
        for (int i = 0; i < SCOPES.size(); i++) {
            String part = SCOPES.get(i).apply(job);
            if (!part.isEmpty()) {
                scope += i + ":" + part + "\n";
            }
        }
        return scope;
    }

    /// {@return whether all waiting jobs may use the same places at all times}
    public boolean isPlain() {
        return plain;
    }

    /// {@return the quota rule, whose refusal preemption can lift; empty when no queue has a quota}
    public Optional<QuotaRule> quota() {
        return quota;
    }

    /// {@return why the run may not start anywhere}
    public Optional<PendingReason> refuses(Run run) {
        for (Rule rule : rules) {
            Optional<PendingReason> reason = rule.refuses(run);
            if (reason.isPresent()) {
                return reason;
            }
        }
        return Optional.empty();
    }

    /// {@return why the run may not start on these places}
    public Optional<PendingReason> refuses(Run run, List<Allocation> workers) {
        return context.owners().holdsAll(run.spec().queue(), workers)
                ? refusesOnOwnNodes(run)
                : refuses(run);
    }

    /// {@return why the run may not start on its queue's own nodes, where no quota binds it}
    public Optional<PendingReason> refusesOnOwnNodes(Run run) {
        return rules.stream()
                .filter(rule ->
                        !(rule instanceof QuotaRule
                                || rule instanceof BorrowRule
                                || rule instanceof UnusableGpuRule))
                .flatMap(rule -> rule.refusesOnOwnNodes(run).stream())
                .findFirst();
    }

    /// {@return whether all runs of this queue, [#scope] and number of GPUs are known to pass every
    /// rule other than the quota}
    public boolean admitsSimilarButForQuota(Run run) {
        for (Rule rule : rules) {
            if (!(rule instanceof QuotaRule) && rule.mayRefuseSimilar(run)) {
                return false;
            }
        }
        return true;
    }

    /// {@return the same, leaving out the limits of each user too} Those change only with
    /// [#countedIn] the queue.
    public boolean admitsSimilarButForQuotaAndUsers(Run run) {
        for (Rule rule : rules) {
            boolean leftOut =
                    rule instanceof QuotaRule
                            || rule instanceof JobLimitRule limit
                                    && limit.isPerUser()
                                    && JobQueues.others(run.spec()).isEmpty();
            if (!leftOut && rule.mayRefuseSimilar(run)) {
                return false;
            }
        }
        return true;
    }

    /// {@return a number that grows with each planned run that the limits of a queue count}
    public int countedIn(String queue) {
        int sum = 0;
        for (QueueSpec limiting : context.tenants().tree().limiting(queue)) {
            sum += countedByQueue.getOrDefault(limiting.name(), 0);
        }
        return sum;
    }

    /// {@return why quotas or the queue's amounts would refuse a job even if nothing ran}
    public Optional<PendingReason> refusesWhenIdle(JobSpec job) {
        var alone =
                new RuleContext(
                        context.free(),
                        context.tenants().idle(),
                        context.windows(),
                        new PromisedPlaces(),
                        context.preempts(),
                        context.lendsUnassigned(),
                        context.featureLevel(),
                        context.now());
        var run =
                new Run(
                        Run.Kind.START,
                        0,
                        job,
                        job.elastic().active() ? job.elastic().minWorkers() : job.places(),
                        context.now(),
                        0,
                        0);
        return new ResourceLimitRule(alone)
                .refuses(run)
                .or(() ->
                        alone.uses(When.QUOTAS)
                                ? new QuotaRule(alone).refuses(run)
                                : Optional.empty())
                .or(() ->
                        alone.uses(When.RECLAIM)
                                ? new BorrowRule(alone).refuses(run)
                                : Optional.empty());
    }

    /// {@return the reason of every rule that refuses the run}
    public List<PendingReason> refusals(Run run) {
        return refuses(run).isEmpty()
                ? List.of()
                : rules.stream().flatMap(rule -> rule.refusals(run).stream()).toList();
    }

    /// {@return when a refusal may end although nothing happens; 0 for never}
    public long retryAt(PendingReason reason) {
        long at = 0;
        for (Rule rule : rules) {
            at = Math.max(at, rule.retryAt(reason));
        }
        return at;
    }

    /// Counts a run that is planned and not yet part of the state.
    public void count(Run run) {
        if (context.tenants().anyLimit()) {
            for (QueueSpec queue : context.tenants().tree().limiting(run.spec())) {
                countedByQueue.merge(queue.name(), 1, Integer::sum);
            }
        }
        for (Rule rule : rules) {
            rule.count(run);
        }
    }

    /// Counts a planned run on these places.
    public void count(Run run, List<Allocation> workers) {
        count(run.withPlaces(workers.size()));
        if (!context.owners().isEmpty()) {
            rules.forEach(rule -> rule.countPlaces(run, workers));
        }
    }

    /// Counts a run as of some time: against everything if it runs then, otherwise against budgets
    /// alone.
    void count(Run run, boolean runsThen) {
        for (Rule rule : rules) {
            if (runsThen || rule.isCumulative()) {
                rule.count(run);
            }
        }
    }

    /// Counts promised jobs as of a future time.
    public void countPromised(Collection<PromisedPlace> slots, long at) {
        for (PromisedPlace slot : slots) {
            if (!slot.place().isEmpty()) {
                count(Run.promised(slot, context.now()), slot.overlaps(at, at + 1));
            }
        }
    }

    /// Counts the places that earlier plans have claimed.
    public Rules counting(Claims claims) {
        for (Claims.Claim claim : claims.all()) {
            count(Run.claimedStart(claim.job(), context.now()), claim.workers());
        }
        return this;
    }

    /// Assumes that a gang has ended (`sign` 1), or withdraws that assumption (-1).
    public void release(RunningGang gang, int sign) {
        rules.forEach(rule -> rule.release(gang, sign));
    }

    /// {@return why the run may not start even after these gangs have ended}
    public Optional<PendingReason> refusesWithout(List<RunningGang> gangs, Run run) {
        return refusesWithout(gangs, run, List.of());
    }

    /// {@return the same for a start on these places}
    public Optional<PendingReason> refusesWithout(
            List<RunningGang> gangs, Run run, List<Allocation> workers) {
        gangs.forEach(gang -> release(gang, 1));
        Optional<PendingReason> reason = refuses(run, workers);
        gangs.forEach(gang -> release(gang, -1));
        return reason;
    }

    /// {@return the nodes and GPUs that the run may not use; read only}
    public Exclusions exclusions(Run run) {
        // A job that is not submitted yet may bring the first restriction.
        if (plain && run.spec().labels().isEmpty() && run.spec().reservation().isEmpty()) {
            return Exclusions.NONE;
        }
        var out = new Exclusions();
        rules.forEach(rule -> rule.exclude(run, out));
        steps += out.steps();
        return out;
    }

    /// {@return the same, and these nodes too}
    public Exclusions exclusionsAnd(Run run, BitSet nodes) {
        var out = new Exclusions();
        rules.forEach(rule -> rule.exclude(run, out));
        out.nodes(nodes, new PendingReason.NotEvaluated());
        steps += out.steps();
        return out;
    }

    /// {@return the same, and what is reserved for others during an earlier run}
    public Exclusions exclusions(Run run, Run earlier) {
        Exclusions out = exclusions(run);
        if (context.windows().anyReserved()) {
            out.windows(
                    context.windows()
                            .index(false)
                            .during(
                                    earlier.fromAt(),
                                    context.untilAt(earlier),
                                    context.now(),
                                    name -> !name.equals(ReservationRule.scope(run.spec()))));
        }
        return out;
    }

    /// {@return the nodes that the run may not use at all}
    public BitSet excludedNodes(Run run) {
        var out = new Exclusions();
        for (Rule rule : rules) {
            // Promises are many, and keep only parts of nodes.
            if (!(rule instanceof PromiseRule)) {
                rule.exclude(run, out);
            }
        }
        steps += out.steps();
        return out.nodes;
    }

    /// {@return the longest period of recurring maintenance up to `maxMillis`; 0 for none}
    public long maintenancePeriodMillis(long maxMillis) {
        return context.windows().index(true).longestPeriodMillis(maxMillis);
    }

    /// {@return the same for recurring reservations}
    public long reservationPeriodMillis(long maxMillis) {
        return context.windows().index(false).longestPeriodMillis(maxMillis);
    }

    /// {@return the counted work of collecting and applying exclusions so far}
    public long steps() {
        return steps;
    }

    void countSteps(int more) {
        steps += more;
    }

    /// {@return the nodes that a job may not use however long it waits}
    public BitSet lastingExclusions(JobSpec job) {
        return lasting(job).nodes;
    }

    /// {@return the same, with the nodes of each role}
    public Exclusions lasting(JobSpec job) {
        var run = new Run(Run.Kind.START, 0, job, job.places(), context.now(), 0, 0);
        var out = new Exclusions();
        for (Rule rule : rules) {
            if (rule.isLasting()) {
                rule.exclude(run, out);
            }
        }
        return out;
    }

    /// {@return the times after `at` at which an exclusion ends, in order}
    public long[] exclusionEndsAfter(long at) {
        LongStream.Builder times = LongStream.builder();
        rules.forEach(rule -> rule.exclusionEnds(at, times));
        return times.build().filter(end -> end > at && end != Long.MAX_VALUE).sorted().toArray();
    }

    /// {@return the first of those times; `Long.MAX_VALUE` for none} Until then a later start has
    /// no fewer exclusions.
    public long nextExclusionEnd(long at) {
        long[] first = {Long.MAX_VALUE};
        rules.forEach(rule ->
                rule.exclusionEnds(
                        at, end -> first[0] = end > at ? Math.min(first[0], end) : first[0]));
        return first[0];
    }

    /// {@return why the run may not use these places, whoever holds them now}
    public Optional<PendingReason> excludes(Run run, List<Allocation> workers) {
        return exclusions(run).reason(run.spec(), workers).or(() -> excludesGang(run, workers));
    }

    /// {@return the part of that answer which [#exclusions] cannot give}
    public Optional<PendingReason> excludesGang(Run run, List<Allocation> workers) {
        for (int i = 0; i < rules.size() && !workers.isEmpty(); i++) {
            Optional<PendingReason> reason = rules.get(i).excludesGang(run, workers);
            if (reason.isPresent()) {
                return reason;
            }
        }
        return Optional.empty();
    }

    /// {@return why these places, which the free index holds for the run, may not be taken}
    public Optional<PendingReason> refusesTaken(Run run, List<Allocation> workers) {
        for (Rule rule : rules) {
            Optional<PendingReason> reason = rule.refusesTaken(run, workers);
            if (reason.isPresent()) {
                return reason;
            }
        }
        return Optional.empty();
    }

    /// {@return why the run cannot take these places now, in words} The free index is left as it
    /// was.
    public Optional<String> refusesPlace(Run run, List<Allocation> workers) {
        Exclusions exclusions = exclusions(run);
        Optional<PendingReason> excluded =
                exclusions.reason(run.spec(), workers).or(() -> excludesGang(run, workers));
        if (excluded.isPresent()) {
            return excluded.map(PendingReason::message);
        }
        FreeIndex free = context.free();
        if (run.kind() != Run.Kind.GROWTH && !free.permits(run.spec().topology(), workers)) {
            return Optional.of("another job keeps a domain there to itself, or must not be met");
        }
        int mark = free.mark();
        try {
            exclusions.held.forEach(place -> SetAside.of(free, place, new ArrayList<>()));
            for (int i = 0; i < workers.size(); i++) {
                Allocation worker = workers.get(i);
                if (!free.hasRoomOnNode(worker)
                        || free.spec(worker.nodeId()).orElseThrow().realm() != run.spec().realm()) {
                    return Optional.of(
                            "node %d has no room for it any more".formatted(worker.nodeId()));
                }
                // Only a power budget reads what the last worker adds.
                if (i < workers.size() - 1 || free.power().active()) {
                    free.occupy(worker);
                }
            }
            return refusesTaken(run, workers).map(PendingReason::message);
        } finally {
            free.rollback(mark);
        }
    }

    public Windows windows() {
        return context.windows();
    }
}
