package io.stoker.scheduler;

import io.stoker.model.capacity.Realm;
import io.stoker.scheduler.backfill.TimeGuard;
import io.stoker.scheduler.capacity.Target;
import io.stoker.scheduler.line.SharedLine;
import io.stoker.scheduler.preemption.Preemption;
import io.stoker.scheduler.queue.Demand;
import io.stoker.scheduler.queue.JobCursor;
import io.stoker.scheduler.queue.Lane;
import io.stoker.scheduler.queue.Openings;
import io.stoker.scheduler.queue.OrderedLine;
import io.stoker.scheduler.queue.RankedLine;
import io.stoker.scheduler.queue.RuledOut;
import io.stoker.scheduler.queue.Shape;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Puts the shapes of one realm in line as their turns come near, and leaves out what cannot start.
///
/// Each [Lane] has one shape in line that has not had a turn; after that turn the next one follows.
/// Once the guard keeps room for somebody, three kinds of turns are left out, as they would decide
/// nothing:
///
/// - in a shape, jobs that are no shorter than one that was too long;
/// - in a lane with many shapes, those whose jobs all exceed the guard's [Openings];
/// - there also those that a failed search for victims has [RuledOut].
///
/// All look ahead. Where a start changes what they assumed, they go back to the first job whose
/// turn has not come. One thing differs from a walk through all jobs: beside a large lane, EASY
/// renews its reservation right after a start, not at the turn of the next long job. That matters
/// only if a preemption lies between the two.
///
/// All other plain lanes, also those of queues with limits, skip their [IdleTurns], and those
/// without GPUs also the turns after the [LastStart].
final class LaneFeed {
    /// Lanes up to this size try each shape, which then has a reason of its own.
    static final int SMALL_LANE = 16;

    /// Shapes that a search passes for one step of counted work.
    private static final int SHAPES_PER_STEP = 64;

    /// With up to so many waiting shapes, each takes its turn and has a reason of its own.
    private static final int FEW_SHAPES = 32;

    private static final class Feed implements LastStart.Turns {
        private final Lane lane;
        private final Shape first;
        private int position;
        private boolean wentBack;
        private boolean explained;
        private @Nullable Shape offered;
        private int offeredAt;

        /// What holds for the shapes between `skippedFrom` and `position` that did not join.
        private IdleTurns.Skip skip = IdleTurns.Skip.NOTHING;

        private int skippedFrom;

        /// The feeds of its queue that have offered nothing yet, see [#defer].
        private List<Feed> deferred = List.of();

        private boolean begun;
        private boolean reached;

        /// How many of its shapes stand in line; right where idle turns are skipped.
        private int inLine;

        /// No shape that was left out is within these.
        private Optional<Openings> openings = Optional.empty();

        /// Empty until a search for victims has failed.
        private Optional<RuledOut> ruledOut = Optional.empty();

        private Feed(Lane lane) {
            this.lane = lane;
            this.first = lane.first().shape();
        }

        @Override
        public Lane lane() {
            return lane;
        }

        @Override
        public boolean hasTurnsLeft() {
            return inLine > 0 || !begun;
        }
    }

    private final PlanDraft draft;
    private final TimeGuard guard;
    private final JobTrial trial;
    private final OrderedLine line;
    private final long walk;
    private final Map<Lane, Feed> feeds = new LinkedHashMap<>();
    private final List<Feed> large = new ArrayList<>();
    private final List<Feed> others = new ArrayList<>();
    private final Set<Shape> ahead = new LinkedHashSet<>();
    private final RuleRefusals refusals;
    private final LastStart lastStart;
    private final LaneReviews reviews;

    /// The feeds of `others` by queue, until the queue's first turn. Most changes come before that,
    /// and then cost them no review.
    private final Map<String, List<Feed>> unreached = new LinkedHashMap<>();

    private boolean skips;
    private int taken;
    private int claims;
    private @Nullable IdleTurns idle;

    /// Whether jobs are left out that had their turn in an earlier cycle of this round.
    private boolean resumed;

    LaneFeed(PlanDraft draft, TimeGuard guard, JobTrial trial, OrderedLine line) {
        this.draft = draft;
        this.guard = guard;
        this.trial = trial;
        this.line = line;
        this.refusals = new RuleRefusals(draft);
        this.lastStart = new LastStart(draft, guard);
        this.reviews = new LaneReviews(draft, guard, trial);
        this.walk = draft.queue.lanes().nextWalk();
    }

    void start(Realm realm, List<Lane> lanes) {
        // Moves and growth read which jobs were refused.
        boolean skipsIdle =
                draft.queue.shapeCount() > FEW_SHAPES
                        && draft.defragmentation.isEmpty()
                        && !draft.mayGrow(realm)
                        && draft.view.kept().isEmpty()
                        && !guard.hearsAll()
                        && !draft.queue.ranking().hasOwn();
        Map<Lane.Group, List<Feed>> byGroup = new LinkedHashMap<>();
        for (Lane lane : lanes) {
            String queue = lane.queue();
            if (!draft.queue.paused(queue) && (isLarge(lane) || anyTakesTurns(lane))) {
                Feed feed = new Feed(lane);
                feeds.put(lane, feed);
                if (isLarge(lane)) {
                    large.add(feed);
                } else if (skipsIdle && lane.plain()) {
                    others.add(feed);
                    feed.reached = !(line instanceof RankedLine);
                    feed.deferred = byGroup.computeIfAbsent(lane.group(), _ -> new ArrayList<>());
                    feed.deferred.add(feed);
                    continue;
                }
                offer(feed);
            }
        }
        draft.budget.count(lanes.size());
        if (line instanceof RankedLine) {
            byGroup.forEach((group, ofQueue) -> unreached.put(group.queue(), List.copyOf(ofQueue)));
        }
        byGroup.values().forEach(this::defer);
        if (line instanceof SharedLine shared) {
            shared.onPostponed(this::postponed);
        }
    }

    /// The shapes behind a postponed one must not wait for its turn.
    private void postponed(Shape shape) {
        Feed feed = feedOf(shape);
        if (feed.offered == shape) {
            offer(feed);
        }
        offerDeferred(feed);
    }

    private boolean isLarge(Lane lane) {
        return lane.size() > SMALL_LANE
                && lane.plain()
                && draft.state.running().tenants().isUnlimited(lane.queue());
    }

    /// A lane that its quota refused rests whole until a gang ends.
    private boolean anyTakesTurns(Lane lane) {
        if (takesTurns(lane.first().shape())) {
            return true;
        }
        draft.budget.count(lane.size() / SHAPES_PER_STEP);
        for (Shape shape : lane.between(0, lane.end())) {
            if (takesTurns(shape)) {
                return true;
            }
        }
        return false;
    }

    /// Most lanes are skipped before their queue has a turn. Until then its first job stands for
    /// them.
    private void defer(List<Feed> ofQueue) {
        Feed best = ofQueue.getFirst();
        for (Feed feed : ofQueue) {
            best = feed.lane.first().beforeInGroup(best.lane.first()) ? feed : best;
        }
        offer(best);
        if (best.offered != best.first) {
            offerDeferred(best);
        }
    }

    private void offerDeferred(Feed of) {
        if (!of.deferred.isEmpty()) {
            for (Feed feed : of.deferred) {
                if (!feed.begun) {
                    offer(feed);
                }
            }
            of.deferred.clear();
        }
    }

    void reservationChanged() {
        reviews.require();
    }

    void resume() {
        resumed = true;
    }

    /// Passes the jobs of a shape that are too long, when its turn is over and another follows.
    void skipTooLong(Shape shape) {
        if (skips
                && shape.placed().tooLongMillis() != Long.MAX_VALUE
                && shape.last().job().spec().reservation().isEmpty()
                && !draft.state.running().tenants().hasBudget(shape.key().queue())) {
            draft.cursors.move(shape, JobCursor::skipTooLong);
            if (shape.placed().isAhead() && draft.preemption.isPresent()) {
                ahead.add(shape);
            }
        }
    }

    /// No GPUs are left for the demand: the very next job of each shape may ask for preemption.
    void exhausted(Demand demand) {
        reviews.require();
        for (Shape shape : ahead) {
            if (shape.demand() == demand
                    && shape.rest() == Shape.Rest.READY
                    && shape.placed().isAhead()) {
                line.withdraw(shape);
                draft.cursors.move(shape, cursor -> cursor.rewind(line::hadTurn));
                if (!shape.placed().atEnd()) {
                    line.again(shape);
                }
            }
        }
    }

    /// Reviews the lanes of each queue that is about to have its first turn.
    void beforeTurn() {
        while (!unreached.isEmpty() && line instanceof RankedLine ranked) {
            List<Feed> ofQueue = ranked.nextQueue().map(unreached::remove).orElse(null);
            if (ofQueue == null) {
                return;
            }
            ofQueue.forEach(feed -> feed.reached = true);
            if (idle != null) {
                skipIdleTurns(ofQueue, idle);
            }
        }
    }

    /// A shape had a turn.
    void after(Shape shape) {
        Feed feed = feedOf(shape);
        if (draft.preemption.isPresent()) {
            afterPreemption(feed, draft.preemption.get());
        }
        int now = draft.placements.size() + claims;
        reviews.afterTurn(now, others.size());
        if (skips ? now != taken : maySkip()) {
            taken = now;
            if (!skips && !large.isEmpty()) {
                guard.promisedJobs().forEach(job -> join(job.shape()));
            }
            skips = true;
            large.forEach(this::review);
        }
        boolean due = feed.offered == shape;
        if (due) {
            feed.offered = null;
        }
        if (!others.isEmpty() && reviews.isDue(others.size())) {
            idle = reviews.begin(refusals);
            skipIdleTurns(others, idle);
        }
        if (due && feed.offered == null) {
            offer(feed);
        }
        offerDeferred(feed);
        if (!others.isEmpty()) {
            lastStart.after(shape, feeds.values());
        }
    }

    /// A shape does not go back in line after its turn.
    void left(Shape shape) {
        feedOf(shape).inLine--;
    }

    private Feed feedOf(Shape shape) {
        return Objects.requireNonNull(feeds.get(shape.lane()));
    }

    private void add(Feed feed, Shape shape) {
        feed.inLine++;
        line.add(shape);
    }

    private void skipIdleTurns(List<Feed> some, IdleTurns turns) {
        draft.budget.count(some.size());
        List<Feed> withdrawn = new ArrayList<>();
        for (Feed feed : some) {
            IdleTurns.Skip next =
                    feed.reached && !mayTakeReservation(feed.lane)
                            ? turns.of(feed.lane)
                            : IdleTurns.Skip.NOTHING;
            if (!next.continues(feed.skip)) {
                if (feed.offered != null) {
                    line.withdraw(feed.offered);
                    feed.inLine--;
                    feed.offered.unjoin();
                    withdrawn.add(feed);
                    feed.position = feed.offeredAt;
                }
                settle(feed, false);
                feed.skip = next;
                feed.skippedFrom = feed.position;
                offer(feed);
            }
        }
        withdrawn.forEach(this::offerDeferred);
    }

    private boolean mayTakeReservation(Lane lane) {
        return trial.borrowed.isProvisional()
                && (!lane.hasOneSize()
                        || draft.preemption.orElseThrow().similarMayReclaim(lane.first().job()));
    }

    /// Applies the skipped turns that have gone by, and goes back to the first that has not.
    ///
    /// @param complete whether all turns have gone by
    private void settle(Feed feed, boolean complete) {
        IdleTurns.Effect effect = feed.skip.effect();
        Lane lane = feed.lane;
        if (effect == IdleTurns.Effect.UNKNOWN) {
            return;
        }
        if (!complete) {
            feed.position = lane.firstAfter(line::hadTurn, feed.skippedFrom, feed.position);
        }
        if (effect == IdleTurns.Effect.NONE || feed.skippedFrom == feed.position) {
            return;
        }
        long minPriority = Long.MAX_VALUE;
        long retryAt = 0;
        if (effect == IdleTurns.Effect.LIMITED) {
            lane.demand().limited(lane, Objects.requireNonNull(feed.skip.quota()));
            if (draft.preemption.isPresent()) {
                minPriority = draft.preemption.get().minRetryPriority(lane.queue());
                retryAt = draft.preemption.get().quotaRetryAt();
            }
        }
        Shape[] skipped = lane.between(feed.skippedFrom, feed.position);
        draft.budget.count(skipped.length / SHAPES_PER_STEP);
        for (Shape shape : skipped) {
            if (shape.rest() != Shape.Rest.READY || shape.hasJoined(walk)) {
                continue;
            }
            if (effect == IdleTurns.Effect.REFUSED) {
                shape.stampRefused();
            } else if (effect == IdleTurns.Effect.LIMITED) {
                shape.stampLimited(minPriority, retryAt);
            } else {
                trial.passOver(lane.demand());
                if (complete) {
                    return;
                }
                passLongJobs(feed, shape);
            }
        }
    }

    private void passLongJobs(Feed feed, Shape shape) {
        if (!line.hadTurn(shape.last()) && shape.join(walk)) {
            draft.cursors.move(shape, cursor -> cursor.skipWhile(line::hadTurn));
            shape.placed().markPassedTooLong();
            skipTooLong(shape);
            if (!shape.placed().atEnd()) {
                add(feed, shape);
            }
        }
    }

    /// @param complete whether the walk ended because nobody was left in line
    void end(boolean complete) {
        others.forEach(feed -> settle(feed, complete));
    }

    /// Once no GPUs are left for a demand, a turn is only a search for victims for the shape's
    /// first job, and one that fails decides nothing. A claim may open room beside its place.
    private void afterPreemption(Feed feed, Preemption preemption) {
        Optional<Preemption.Miss> miss = preemption.takeMiss();
        if (claims != preemption.claims().size()) {
            claims = preemption.claims().size();
            reviews.claimed(!preemption.evictions().isEmpty());
            large.forEach(this::forgetMisses);
        } else if (miss.isPresent()
                && feed.openings.isPresent()
                && feed.first.demand().exhausted().isPresent()) {
            RuledOut out = feed.ruledOut.orElseGet(RuledOut::new);
            out.add(miss.get().priority(), miss.get().cpuMilli(), miss.get().memoryMib());
            feed.ruledOut = Optional.of(out);
        }
    }

    private void forgetMisses(Feed feed) {
        if (feed.ruledOut.isPresent()) {
            feed.ruledOut = Optional.empty();
            feed.position = feed.lane.firstAfter(line::hadTurn);
            feed.wentBack = true;
            offer(feed);
        }
    }

    private boolean maySkip() {
        return guard.head().isPresent()
                && !guard.asksForMore()
                && !trial.borrowed.isProvisional()
                && draft.view.kept().isEmpty()
                && !draft.policy.elastic()
                && !draft.queue.ranking().hasOwn();
    }

    /// Asks the guard what may start now, and searches the lane again if that is more than before.
    private void review(Feed feed) {
        Optional<Openings> before = feed.openings;
        feed.explained = false;
        feed.openings = guard.openings(feed.first, draft.preemption.isPresent());
        if (before.isPresent() && feed.openings.filter(before.get()::cover).isEmpty()) {
            // Without GPUs left, a shape whose first job's turn has gone by gets no other.
            boolean exhausted = feed.first.demand().exhausted().isPresent();
            feed.position = exhausted ? feed.lane.firstAfter(line::hadTurn) : 0;
            feed.wentBack = true;
            offer(feed);
        }
    }

    /// Puts the lane's next shape in line.
    private void offer(Feed feed) {
        feed.begun = true;
        feed.offered = null;
        Lane lane = feed.lane;
        if (trial.waitsBehind(lane.demand()) && !guard.asksForMore() || lastStart.ends(lane)) {
            return;
        }
        if (isHopeless(feed)) {
            explainLeftOut(feed.first);
            return;
        }
        while (find(feed) < lane.end()) {
            Shape shape = lane.at(feed.position);
            feed.offeredAt = feed.position;
            feed.position = lane.next(feed.position);
            if (resumed && lane.hadTurn(shape.last())) {
                continue;
            }
            if (feed.wentBack && shape.placed().passed() == 0 && line.hadTurn(shape.head())) {
                catchUp(feed, shape);
            } else if (join(shape)) {
                feed.inLine++;
                feed.offered = shape;
                return;
            }
        }
    }

    /// {@return whether too few GPUs are left for a lane of many users, and no turn can free more}
    private boolean isHopeless(Feed feed) {
        Lane lane = feed.lane;
        return feed.first.isShared()
                && isLarge(lane)
                && trial.anyRefused()
                && !guard.asksForMore()
                && !mayTakeHeld(lane)
                && lane.demand().target(draft.free).fitting() < lane.workers();
    }

    private boolean mayTakeHeld(Lane lane) {
        return draft.preemption.filter(by -> !by.hasNoVictim(lane.first().job())).isPresent()
                || draft.defragmentation.isPresent()
                || draft.mayGrow(lane.demand().key().realm());
    }

    private int find(Feed feed) {
        if (feed.skip != IdleTurns.Skip.NOTHING && feed.position < feed.lane.end()) {
            feed.position =
                    Objects.requireNonNull(idle)
                            .find(feed.lane, feed.position, feed.skip, refusals);
        }
        if (feed.openings.isPresent() && feed.position < feed.lane.end()) {
            int found = feed.lane.find(feed.position, feed.openings.get(), feed.ruledOut);
            if (found != feed.position) {
                draft.budget.count((found - feed.position) / SHAPES_PER_STEP);
                if (!feed.explained) {
                    feed.explained = true;
                    explainLeftOut(feed.first);
                }
            }
            feed.position = found;
        }
        return feed.position;
    }

    private void explainLeftOut(Shape shape) {
        Target target = shape.demand().target(draft.free);
        if (target.fitting() >= shape.key().workers()) {
            trial.passOver(shape.demand());
        } else {
            shape.demand().untried(target.shortage());
        }
    }

    static boolean takesTurns(Shape shape) {
        return shape.rest() == Shape.Rest.READY || shape.rest() == Shape.Rest.REFUSED;
    }

    private boolean join(Shape shape) {
        boolean joins = takesTurns(shape) && shape.join(walk);
        if (joins) {
            line.add(shape);
        }
        return joins;
    }

    /// A shape that was left out has room now. Its jobs whose turn has gone by were too long.
    private void catchUp(Feed feed, Shape shape) {
        if (!line.hadTurn(shape.last())
                && TurnWalk.mayBeTried(shape)
                && shape.demand().target(draft.free).fitting() >= shape.key().workers()
                && shape.join(walk)) {
            draft.cursors.move(shape, cursor -> cursor.skipWhile(line::hadTurn));
            shape.placed().markPassedTooLong();
            add(feed, shape);
        }
    }
}
