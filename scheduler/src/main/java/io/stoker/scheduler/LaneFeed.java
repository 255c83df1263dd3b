package io.stoker.scheduler;

import io.stoker.scheduler.backfill.TimeGuard;
import io.stoker.scheduler.capacity.Target;
import io.stoker.scheduler.preemption.Preemption;
import io.stoker.scheduler.queue.Demand;
import io.stoker.scheduler.queue.JobCursor;
import io.stoker.scheduler.queue.Lane;
import io.stoker.scheduler.queue.Openings;
import io.stoker.scheduler.queue.OrderedLine;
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
final class LaneFeed {
    /// Lanes up to this size try each shape, which then has a reason of its own.
    static final int SMALL_LANE = 16;

    /// Shapes that a search passes for one step of counted work.
    private static final int SHAPES_PER_STEP = 64;

    private static final class Feed {
        private final Lane lane;
        private final Shape first;
        private int position;
        private boolean wentBack;
        private boolean explained;
        private @Nullable Shape offered;

        /// No shape that was left out is within these.
        private Optional<Openings> openings = Optional.empty();

        /// Empty until a search for victims has failed.
        private Optional<RuledOut> ruledOut = Optional.empty();

        private Feed(Lane lane) {
            this.lane = lane;
            this.first = lane.at(0);
        }
    }

    private final Cycle cycle;
    private final TimeGuard guard;
    private final JobTrial trial;
    private final OrderedLine line;
    private final long walk;
    private final Map<Lane, Feed> feeds = new LinkedHashMap<>();
    private final List<Feed> large = new ArrayList<>();
    private final Set<Shape> ahead = new LinkedHashSet<>();
    private boolean skips;
    private int taken;
    private int claims;

    /// Whether jobs are left out that had their turn in an earlier cycle of this round.
    private boolean resumed;

    LaneFeed(Cycle cycle, TimeGuard guard, JobTrial trial, OrderedLine line) {
        this.cycle = cycle;
        this.guard = guard;
        this.trial = trial;
        this.line = line;
        this.walk = cycle.queue.lanes().nextWalk();
    }

    void start(List<Lane> lanes) {
        for (Lane lane : lanes) {
            Feed feed = new Feed(lane);
            String queue = feed.first.key().queue();
            if (!cycle.queue.paused(queue)) {
                feeds.put(lane, feed);
                if (lane.size() > SMALL_LANE
                        && lane.plain()
                        && cycle.state.running().tenants().isUnlimited(queue)) {
                    large.add(feed);
                }
                offer(feed);
            }
        }
    }

    void resume() {
        resumed = true;
    }

    /// Passes the jobs of a shape that are too long, when its turn is over and another follows.
    void skipTooLong(Shape shape) {
        if (skips
                && shape.placed().tooLongMillis() != Long.MAX_VALUE
                && shape.last().job().spec().reservation().isEmpty()
                && !cycle.state.running().tenants().hasBudget(shape.key().queue())) {
            cycle.move(shape, JobCursor::skipTooLong);
            if (shape.placed().isAhead() && cycle.preemption.isPresent()) {
                ahead.add(shape);
            }
        }
    }

    /// No GPUs are left for the demand: the very next job of each shape may ask for preemption.
    void exhausted(Demand demand) {
        for (Shape shape : ahead) {
            if (shape.demand() == demand
                    && shape.rest() == Shape.Rest.READY
                    && shape.placed().isAhead()) {
                line.withdraw(shape);
                cycle.move(shape, cursor -> cursor.rewind(line::hadTurn));
                if (!shape.placed().atEnd()) {
                    line.again(shape);
                }
            }
        }
    }

    /// A shape had a turn.
    void after(Shape shape) {
        Feed feed = Objects.requireNonNull(feeds.get(shape.lane()));
        if (cycle.preemption.isPresent()) {
            afterPreemption(feed, cycle.preemption.get());
        }
        int now = cycle.placements.size() + claims;
        if (skips ? now != taken : maySkip()) {
            taken = now;
            if (!skips && !large.isEmpty()) {
                guard.promisedJobs().forEach(job -> join(job.shape()));
            }
            skips = true;
            large.forEach(this::review);
        }
        if (feed.offered == shape) {
            offer(feed);
        }
    }

    /// Once no GPUs are left for a demand, a turn is only a search for victims for the shape's
    /// first job, and one that fails decides nothing. A claim may open room beside its place.
    private void afterPreemption(Feed feed, Preemption preemption) {
        Optional<Preemption.Miss> miss = preemption.takeMiss();
        if (claims != preemption.claims().size()) {
            claims = preemption.claims().size();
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
                && cycle.view.isPlain()
                && !cycle.policy.elastic()
                && !cycle.queue.hasOwnOrders();
    }

    /// Asks the guard what may start now, and searches the lane again if that is more than before.
    private void review(Feed feed) {
        Optional<Openings> before = feed.openings;
        feed.explained = false;
        feed.openings = guard.openings(feed.first, cycle.preemption.isPresent());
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
        feed.offered = null;
        Lane lane = feed.lane;
        if (trial.waitsBehind(feed.first.demand()) && !guard.asksForMore()) {
            return;
        }
        while (find(feed) < lane.end()) {
            Shape shape = lane.at(feed.position);
            feed.position = lane.next(feed.position);
            if (resumed && lane.hadTurn(shape.last())) {
                continue;
            }
            if (feed.wentBack && shape.placed().passed() == 0 && line.hadTurn(shape.head())) {
                catchUp(shape);
            } else if (join(shape)) {
                feed.offered = shape;
                return;
            }
        }
    }

    private int find(Feed feed) {
        if (feed.openings.isPresent() && feed.position < feed.lane.end()) {
            int found = feed.lane.find(feed.position, feed.openings.get(), feed.ruledOut);
            if (found != feed.position) {
                cycle.count((found - feed.position) / SHAPES_PER_STEP);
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
        Target target = shape.demand().target(cycle.free);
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
    private void catchUp(Shape shape) {
        if (!line.hadTurn(shape.last())
                && TurnWalk.mayBeTried(shape)
                && shape.demand().target(cycle.free).fitting() >= shape.key().workers()
                && shape.join(walk)) {
            cycle.move(shape, cursor -> cursor.skipWhile(line::hadTurn));
            shape.placed().markPassedTooLong();
            line.add(shape);
        }
    }
}
