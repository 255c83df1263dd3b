package io.stoker.scheduler.preemption;

import io.stoker.model.TopologyRules;
import io.stoker.model.capacity.Allocation;
import io.stoker.model.capacity.Level;
import io.stoker.scheduler.capacity.Domains;
import io.stoker.scheduler.capacity.FreeIndex;
import io.stoker.scheduler.capacity.RoomTable;
import io.stoker.scheduler.capacity.Target;
import io.stoker.scheduler.job.PendingJob;
import io.stoker.scheduler.job.RunningGang;
import io.stoker.scheduler.placement.Placer;
import io.stoker.scheduler.preemption.Offers.Offer;
import io.stoker.scheduler.preemption.Rivalry.Rival;
import io.stoker.scheduler.queue.Shape;
import io.stoker.scheduler.reservation.NodeOwners;
import io.stoker.scheduler.running.RunningJobs;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// Finds gangs to stop so that one waiting gang fits whole: those furthest behind it, and among
/// equals those with little lost work.
///
/// ```
/// 1  each node: the rivals there that make room for one more worker, for two, ..., as offers
/// 2  each domain the gang may stand in: take offers, the best first, until the gang fits
/// 3  the cheapest domain: leave out every victim without which the gang still fits
/// ```
///
/// Step 3 makes the set minimal: taking any one victim out of it breaks it, because room never
/// shrinks when more is free. A gang whose workers are alike and may stand anywhere, or anywhere in
/// one domain, is counted by plain arithmetic; others are tried with the real [Placer], inside a
/// transaction that is always rolled back. The search is bounded in steps, never in time, so that
/// it gives the same answer on every machine.
///
/// Prices are those of [LostWork]. Worked example: a job wants 1 GPU; jobs 1, 2 and 3 hold one
/// each, cannot resume and have run for 30, 10 and 20 min. Job 2 is stopped: 10 GPU-minutes.
final class EvictionSearch {

    /// What a search came to.
    sealed interface Result {
        /// These are to be stopped, and the gang lands here. There may be none: what others are
        /// about to leave can be enough.
        record Found(List<RunningGang> victims, List<Allocation> place) implements Result {}

        /// Stopping all that may be stopped would not be enough.
        ///
        /// @param againAt when a gang that may not be stopped yet may be, epoch ms; far in the
        ///   future for never
        record Nothing(long againAt) implements Result {}

        /// It took more steps than it was given.
        record Expired(int steps) implements Result {}
    }

    private final FreeIndex free;
    private final Placer placer;
    private final Challenger challenger;
    private final Rivalry rivalry;
    private final boolean anybody;
    private final RunningJobs running;
    private final NodeOwners owners;
    private final long now;
    private final PendingJob wanted;
    private final Shape.Key gang;
    private final RoomTable rooms;
    private final int mostSteps;
    private final VacatedGangs vacated;
    private Optional<SpareOffers> left = Optional.empty();
    private int steps;

    /// @param wanted the job that does not fit now
    /// @param gang what it wants now
    /// @param mostSteps nodes and workers looked at, victims weighed and places tried at most
    EvictionSearch(
            FreeIndex free,
            RunningJobs running,
            NodeOwners owners,
            Placer placer,
            Rivalry rivalry,
            PendingJob wanted,
            Shape.Key gang,
            long now,
            int mostSteps) {
        this.free = free;
        this.running = running;
        this.owners = owners;
        this.placer = placer;
        this.rivalry = rivalry;
        this.anybody = rivalry.mayYield(running, wanted);
        this.challenger = rivalry.challenger(running, wanted);
        this.steps = rivalry.reclaimableCount();
        this.now = now;
        this.wanted = wanted;
        this.gang = gang;
        this.rooms = free.rooms(gang.realm(), gang.worker(), gang.onePerNode());
        this.mostSteps = mostSteps;
        this.vacated = new VacatedGangs(free);
    }

    /// {@return steps it took}
    int steps() {
        return steps;
    }

    /// {@return whom to stop for the job; nothing is changed}
    Result find() {
        return find(0, Optional.empty());
    }

    /// {@return the same, for one of several jobs that want the same}
    ///
    /// @param alike how many more wait
    /// @param known what the search for the last one left
    Result find(int alike, Optional<SpareOffers> known) {
        Result result = search(alike, known);
        return result instanceof Result.Nothing && rivalry.reclaimByNode(free, wanted, gang)
                ? search(0, Optional.empty())
                : result;
    }

    private Result search(int alike, Optional<SpareOffers> known) {
        boolean countable = countable();
        boolean shares = countable && level() == Level.CLUSTER && rooms.anyNodes();
        long spare = shares ? Math.min((long) alike * gang.workers(), SpareOffers.MOST) : 0;
        Offers offers = offers(spare);
        if (offers.needless() || !countable) {
            List<Allocation> place = place(List.of());
            if (!place.isEmpty()) {
                return new Result.Found(List.of(), place);
            }
        }
        if (!anybody) {
            return new Result.Nothing(Long.MAX_VALUE);
        }
        boolean tried = shares && known.isPresent();
        boolean takenOver = tried && offers.takeOver(known.get());
        if (tried && !takenOver) {
            steps += offers.takeSteps();
            offers = offers(spare);
        }
        DomainRanking domains = offers.gather(mostSteps - steps, takenOver);
        Optional<Result.Found> found = countable ? count(domains, offers) : Optional.empty();
        if (found.isPresent() && spare > 0) {
            left = Optional.of(spare(domains.get(0), takenOver ? known : Optional.empty()));
        }
        if (found.isEmpty() && (!countable || domains.has(0)) && !isOverBudget(offers)) {
            List<Rival> candidates = candidates(domains, offers.everybody());
            found = isOverBudget(offers) ? found : tryOut(candidates);
        }
        Result result = found.isPresent() ? found.get() : new Result.Nothing(offers.againAt());
        return isOverBudget(offers) ? new Result.Expired(steps) : result;
    }

    /// {@return whether the steps are used up, with those that `offers` took meanwhile}
    private boolean isOverBudget(Offers offers) {
        steps += offers.takeSteps();
        return steps > mostSteps;
    }

    private Offers offers(long spare) {
        int workers = gang.workers() + gang.topology().spares();
        return new Offers(free, running, challenger, rooms, level(), workers, spare, now);
    }

    private SpareOffers spare(DomainOffers domain, Optional<SpareOffers> before) {
        Optional<Offer> limit =
                domain.full() ? Optional.of(domain.worst()) : before.flatMap(SpareOffers::limit);
        return new SpareOffers(wanted, gang, domain.bestFirst(), limit);
    }

    /// {@return offers that the search found and did not need, if there may be use for them}
    Optional<SpareOffers> left() {
        return left;
    }

    /// {@return whether such a gang fits a domain just when the domain's nodes have room for as
    /// many workers}
    private boolean countable() {
        TopologyRules rules = gang.topology();
        return gang.roles().isEmpty()
                && !gang.nvlink()
                && !free.anyFences()
                && rules.required().filter(level -> level == Level.ISLAND).isEmpty()
                && rules.toBuilder()
                        .required(Optional.empty())
                        .preferred(Optional.empty())
                        .preferredForMillis(0)
                        .build()
                        .isNone();
    }

    /// {@return the level of the domains one of which the gang must have to itself or in common}
    private Level level() {
        TopologyRules rules = gang.topology();
        Level level = rules.required().or(rules::exclusive).orElse(Level.CLUSTER);
        return level == Level.ISLAND ? Level.NODE : level;
    }

    private Optional<Result.Found> count(DomainRanking domains, Offers offers) {
        Level level = level();
        for (int i = 0; domains.has(i) && !isOverBudget(offers); i++) {
            DomainOffers domain = domains.get(i);
            VictimSet victims =
                    new VictimSet(
                            rooms,
                            node -> free.domains().numberOf(level, node) == domain.number(),
                            rooms.in(level, domain.number()));
            for (Offer offer : domain.bestFirst()) {
                if (victims.fitting() >= gang.workers()) {
                    break;
                }
                offer.rivals().forEach(victims::add);
                steps += offer.rivals().size();
            }
            steps += victims.size();
            if (victims.fitting() >= gang.workers()) {
                victims.thin(gang.workers());
                List<Allocation> place = place(victims.gangs());
                if (!place.isEmpty()) {
                    var found = new Result.Found(victims.gangs(), place);
                    // Thinning must not use up the steps of a search that has found a place.
                    long cost = victims.size() * (1L + gang.workers() + victims.size());
                    boolean affordable = !isOverBudget(offers) && cost <= mostSteps - steps;
                    return Optional.of(
                            affordable
                                            && level != Level.CLUSTER
                                            && spansDomains(found.victims(), level)
                                    ? thinned(found, gangs(victims.lastFirst(), victims.size()))
                                    : found);
                }
            }
        }
        return Optional.empty();
    }

    /// A victim with workers in several domains also makes room in those that were not counted, and
    /// one of them may need fewer victims.
    private boolean spansDomains(List<RunningGang> victims, Level level) {
        return victims.size() > 1
                && victims.stream()
                                .flatMap(victim -> victim.held().stream())
                                .mapToInt(worker -> free.domains().numberOf(level, worker.nodeId()))
                                .distinct()
                                .count()
                        > 1;
    }

    /// {@return everybody who may be stopped, in the order in which they are tried: first those of
    /// the domains that could hold the gang by plain numbers, and whoever else is there}
    private List<Rival> candidates(DomainRanking domains, List<Rival> everybody) {
        Map<Long, Rival> inOrder = new LinkedHashMap<>();
        for (int i = 0; domains.has(i); i++) {
            for (Offer offer : domains.get(i).bestFirst()) {
                offer.rivals().forEach(each -> inOrder.putIfAbsent(each.gang().epoch(), each));
            }
        }
        everybody.forEach(each -> inOrder.putIfAbsent(each.gang().epoch(), each));
        if (!owners.isEmpty()) {
            inOrder.values().removeIf(each -> isOwnerAgainstJob(each.gang()));
        }
        return gang.nvlink() ? byNvlinkDomain(inOrder.values()) : List.copyOf(inOrder.values());
    }

    /// Its power or its key of `apart` may be in the way, but it would stop the job in turn.
    private boolean isOwnerAgainstJob(RunningGang rival) {
        BitSet foreign = owners.foreignTo(wanted.spec().queue());
        return owners.holdsAll(rival.job().spec().queue(), rival.held())
                && rival.held().stream().allMatch(held -> foreign.get(held.nodeId()));
    }

    /// Victims from all over the cluster would make room in no one domain.
    private List<Rival> byNvlinkDomain(Collection<Rival> rivals) {
        Map<Optional<Domains.Domain>, List<Rival>> groups = new LinkedHashMap<>();
        for (Rival rival : rivals) {
            int node = rival.gang().held().getFirst().nodeId();
            groups.computeIfAbsent(
                            Optional.ofNullable(free.domains().nvlinkOf(node)),
                            _ -> new ArrayList<>())
                    .add(rival);
        }
        return groups.values().stream().flatMap(List::stream).toList();
    }

    /// The same for gangs that arithmetic does not do for: rivals go in their order, twice as many
    /// each time, until the gang has a place; then as few of them as do, by halves; then whoever
    /// need not go is left out.
    private Optional<Result.Found> tryOut(List<Rival> rivals) {
        List<RunningGang> all = gangs(rivals, rivals.size());
        int tooFew = 0;
        int enough = Math.min(1, rivals.size());
        List<Allocation> place = placeWithout(all, enough);
        while (place.isEmpty() && enough < rivals.size() && steps <= mostSteps) {
            tooFew = enough;
            enough = Math.min(rivals.size(), 2 * enough + 1);
            place = placeWithout(all, enough);
        }
        if (place.isEmpty()) {
            restore();
            return Optional.empty();
        }
        while (enough - tooFew > 1) {
            int middle = (tooFew + enough) >>> 1;
            List<Allocation> fewer = placeWithout(all, middle);
            if (fewer.isEmpty()) {
                tooFew = middle;
            } else {
                enough = middle;
                place = fewer;
            }
        }
        vacated.truncate(0);
        List<Rival> lastFirst = new ArrayList<>(rivals.subList(0, enough));
        lastFirst.sort(Rival.FIRST.reversed());
        return Optional.of(
                thinned(new Result.Found(gangs(rivals, enough), place), gangs(lastFirst, enough)));
    }

    /// {@return the result without each victim, tried in this order, that the gang does not need}
    private Result.Found thinned(Result.Found found, List<RunningGang> inOrder) {
        Set<RunningGang> victims = new LinkedHashSet<>(found.victims());
        List<RunningGang> lastTriedFirst = inOrder.reversed();
        List<RunningGang> needed = new ArrayList<>();
        List<Allocation> place = found.place();
        for (int untried = inOrder.size() - 1; untried >= 0 && steps <= mostSteps; untried--) {
            vacated.prefix(lastTriedFirst, untried);
            needed.forEach(vacated::push);
            List<Allocation> without = look();
            if (without.isEmpty()) {
                needed.add(lastTriedFirst.get(untried));
            } else {
                victims.remove(lastTriedFirst.get(untried));
                place = without;
            }
        }
        restore();
        return new Result.Found(List.copyOf(victims), place);
    }

    private static List<RunningGang> gangs(List<Rival> rivals, int first) {
        return rivals.subList(0, first).stream().map(Rival::gang).toList();
    }

    /// {@return where the gang would land without the victims; empty when it does not fit}
    List<Allocation> place(List<RunningGang> victims) {
        List<Allocation> place = placeWithout(victims, victims.size());
        restore();
        return place;
    }

    /// {@return the same for the first of these gangs, which stay gone until [#restore]}
    private List<Allocation> placeWithout(List<RunningGang> gangs, int count) {
        vacated.prefix(gangs, count);
        return look();
    }

    private List<Allocation> look() {
        steps += 1 + gang.workers() + vacated.size();
        int mark = free.mark();
        Target target = free.target(gang.realm(), gang.worker().gpus());
        List<Allocation> place = placer.place(wanted.jobId(), gang, target).workers();
        free.rollback(mark);
        return place;
    }

    private void restore() {
        vacated.truncate(0);
        // The placer may have counted while places were taken.
        rooms.refresh();
    }
}
