package io.stoker.scheduler;

import io.stoker.model.pending.PendingReason;
import io.stoker.scheduler.backfill.TimeGuard;
import io.stoker.scheduler.job.PendingJob;
import io.stoker.scheduler.preemption.QuotaScreen;
import io.stoker.scheduler.queue.Demand;
import io.stoker.scheduler.queue.Lane;
import io.stoker.scheduler.queue.Openings;
import io.stoker.scheduler.queue.RuledOut;
import io.stoker.scheduler.queue.Shape;
import io.stoker.scheduler.rule.Run;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/// Says which turns of a lane can start nothing and stop nobody:
///
/// - under EASY, those of jobs too long to backfill, while too few GPUs are free outside the
///   reservation;
/// - those of jobs that the quota refuses, unless they might preempt inside it ([QuotaScreen]).
///
/// [LaneFeed] skips them and then leaves their shapes as the turns would have, so later cycles
/// decide the same.
///
/// One instance holds until the cycle takes a place, renews the reservation or exhausts a demand.
final class IdleTurns {
    /// What the turn of such a job does to a ready shape.
    enum Effect {
        /// The job may start, so it takes its turn.
        UNKNOWN,
        /// The demand is exhausted already.
        NONE,
        /// The quota refuses the shape.
        LIMITED,
        /// Too few GPUs are free: the shape is refused.
        REFUSED,
        /// The free GPUs are reserved: the shape goes on to its next shorter job.
        PASSED
    }

    /// @param windowMillis shapes with a job up to this run time take their turns
    /// @param asksRules whether the rules may refuse some shapes, which then take their turns
    /// @param quota why the quota refuses the lane, if it does
    record Skip(
            Effect effect, long windowMillis, boolean asksRules, @Nullable PendingReason quota) {
        static final Skip NOTHING = new Skip(Effect.UNKNOWN, 0, false, null);

        /// {@return whether the same shapes are skipped as before a change}
        boolean continues(Skip before) {
            return effect == before.effect
                    && windowMillis == before.windowMillis
                    && !asksRules
                    && !before.asksRules
                    && quota == null
                    && before.quota == null;
        }
    }

    private record Size(Demand demand, int workers) {}

    private final PlanDraft draft;
    private final TimeGuard guard;
    private final OptionalLong windowMillis;
    private final boolean mayAskRules;
    private final Optional<QuotaScreen> screen;
    private final Map<Size, Effect> effects = new LinkedHashMap<>();

    /// @param windowMillis [Openings#ANY] while nobody has a reservation; empty to skip nothing
    IdleTurns(PlanDraft draft, TimeGuard guard, OptionalLong windowMillis, boolean mayAskRules) {
        this.draft = draft;
        this.guard = guard;
        this.screen = draft.preemption.map(by -> by.screen());
        this.windowMillis = windowMillis;
        this.mayAskRules = mayAskRules;
    }

    Skip of(Lane lane) {
        if (windowMillis.isEmpty()) {
            return Skip.NOTHING;
        }
        long window = windowMillis.getAsLong();
        boolean exhausted = lane.demand().exhausted().isPresent();
        if (exhausted && window != Openings.ANY) {
            return new Skip(Effect.NONE, window, false, null);
        }
        if (draft.state.running().tenants().hasBudget(lane.queue())) {
            return Skip.NOTHING;
        }
        Run run = lane.sample();
        PendingReason quota = draft.rules.quota().flatMap(rule -> rule.refuses(run)).orElse(null);
        if (quota != null) {
            return needsTurnAtQuota(lane)
                    ? Skip.NOTHING
                    : new Skip(exhausted ? Effect.NONE : Effect.LIMITED, window, false, quota);
        }
        Effect effect =
                window == Openings.ANY || lane.statesPower() && draft.free.power().active()
                        ? Effect.UNKNOWN
                        : effects.computeIfAbsent(
                                new Size(lane.demand(), lane.workers()), _ -> effect(lane));
        if (effect == Effect.UNKNOWN) {
            return Skip.NOTHING;
        }
        boolean asksRules = !lane.isUniform() || !draft.rules.admitsSimilarButForQuota(run);
        return asksRules && !mayAskRules ? Skip.NOTHING : new Skip(effect, window, asksRules, null);
    }

    private boolean needsTurnAtQuota(Lane lane) {
        // A turn sets an alarm for the end of a victim's minimum run time.
        return !lane.hasOneSize()
                || screen.isPresent() && draft.state.running().anyMinRun(lane.queue());
    }

    private Effect effect(Lane lane) {
        var target = lane.demand().target(draft.free);
        if (target.fitting() < lane.workers()) {
            lane.demand().untried(target.shortage());
            return Effect.REFUSED;
        }
        return guard.hasRoomOutside(lane.at(0)) ? Effect.UNKNOWN : Effect.PASSED;
    }

    /// {@return the first position from this one on whose shape must take its turn, or the end}
    int find(Lane lane, int from, Skip skip, RuleRefusals refusals) {
        if (!skip.asksRules() && skip.windowMillis() < lane.minRunMillis()) {
            return lane.end();
        }
        if (skip.quota() != null) {
            return screen.isEmpty()
                    ? lane.end()
                    : findPreemptor(lane, from, Openings.within(skip.windowMillis()));
        }
        int found = lane.find(from, Openings.within(skip.windowMillis()), Optional.empty());
        return skip.asksRules() ? refusals.first(lane, from, found) : found;
    }

    private int findPreemptor(Lane lane, int from, Openings room) {
        var out = Optional.of(new RuledOut());
        int at = lane.find(from, room, out);
        // Users' shares order such a lane, so one job's failure says nothing about later ones.
        if (at < lane.end() && lane.at(at).isShared() && screen.orElseThrow().failsWhole(lane)) {
            return lane.end();
        }
        for (; at < lane.end(); at = lane.find(lane.next(at), room, out)) {
            Shape shape = lane.at(at);
            if (shape.placed().passed() == 0) {
                draft.budget.count(1);
                PendingJob job = shape.head().job();

                // A review cannot end at the budget, but turns can.
                QuotaScreen.Result result =
                        draft.budget.spent() > CycleBudget.STEPS
                                ? QuotaScreen.Result.UNKNOWN
                                : screen.orElseThrow().test(lane, job);
                if (result == QuotaScreen.Result.UNKNOWN) {
                    break;
                }
                if (result == QuotaScreen.Result.FAILS_WITH_LATER && !shape.isShared()) {
                    out.get().add(job.priority(), 0, 0);
                }
            }
        }
        return at;
    }
}
