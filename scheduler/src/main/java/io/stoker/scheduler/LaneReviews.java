package io.stoker.scheduler;

import io.stoker.scheduler.backfill.TimeGuard;
import io.stoker.scheduler.queue.Openings;
import java.util.OptionalLong;

/// Says when [LaneFeed] finds the [IdleTurns] of its lanes again. One instance serves one walk.
final class LaneReviews {
    /// Finding the idle turns costs a step for each lane, or for each shape where the rules are
    /// asked. A cycle with so many changes that either exceeds this for each waiting shape takes
    /// the turns instead.
    private static final int REVIEW_STEPS_PER_SHAPE = 4;

    private static final int MIN_REVIEWS = 32;

    /// After a start or claim, the lanes are reviewed once one idle turn for so many of them has
    /// gone by. Starts come in runs, and a review after each would be most of a cycle's work.
    private static final int LANES_PER_IDLE_TURN = 16;

    private final PlanDraft draft;
    private final TimeGuard guard;
    private final JobTrial trial;
    private OptionalLong windowMillis = OptionalLong.empty();
    private boolean due;
    private int reviews;

    /// Starts and claims at the last review, and at the last turn.
    private int reviewedAt;

    private int decided;
    private int idleTurns;
    private boolean anyVictim;

    LaneReviews(PlanDraft draft, TimeGuard guard, JobTrial trial) {
        this.draft = draft;
        this.guard = guard;
        this.trial = trial;
    }

    /// A turn that is skipped may no longer be idle.
    void require() {
        due = true;
    }

    /// The first victim changes what a `QuotaScreen` proves, and any may change who can reclaim.
    void claimed(boolean withVictims) {
        due |= withVictims && !anyVictim || trial.borrowed.isProvisional();
        anyVictim = withVictims;
    }

    /// Starts and claims only take room and quota, so the turns that are skipped stay idle.
    void afterTurn(int startsAndClaims, int lanes) {
        idleTurns = startsAndClaims != decided ? 0 : idleTurns + 1;
        decided = startsAndClaims;
        due |= decided != reviewedAt && idleTurns >= lanes / LANES_PER_IDLE_TURN;
    }

    /// {@return whether a review must [#begin] now}
    boolean isDue(int lanes) {
        OptionalLong before = windowMillis;
        windowMillis = window(lanes);
        return !windowMillis.equals(before) || due && windowMillis.isPresent();
    }

    IdleTurns begin(RuleRefusals refusals) {
        due = false;
        reviewedAt = decided;
        reviews++;
        return new IdleTurns(draft, guard, windowMillis, refusals.asked() < maxReviewSteps());
    }

    private OptionalLong window(int lanes) {
        if (reviews >= MIN_REVIEWS && (long) reviews * lanes > maxReviewSteps()
                || trial.unpassed().isPresent()) {
            return OptionalLong.empty();
        }
        if (guard.head().isPresent()) {
            return guard.windowMillis();
        }
        return draft.rules.quota().isPresent()
                ? OptionalLong.of(Openings.ANY)
                : OptionalLong.empty();
    }

    private long maxReviewSteps() {
        return (long) REVIEW_STEPS_PER_SHAPE * draft.queue.shapeCount();
    }
}
