package io.stoker.scheduler;

import io.stoker.scheduler.capacity.FreeIndex;
import io.stoker.scheduler.job.CutOff;
import io.stoker.scheduler.preemption.Preemption;
import io.stoker.scheduler.queue.Lanes;
import io.stoker.scheduler.rule.Rules;
import io.stoker.scheduler.state.SchedulerState;
import java.util.Optional;

/// Counts the work of one cycle in steps, and knows why the cycle ends.
final class CycleBudget {
    /// The counted work after which a cycle ends and leaves the rest to the next one.
    static final long STEPS = CutOff.CYCLE_STEPS.limit();

    /// What the turn of one job counts as, beside what it tries out on nodes.
    static final long TURN_WORK = 4;

    /// Shapes that are read without a turn in the time of one step.
    static final int READS_PER_STEP = 8;

    /// Why a cycle ends. Where realms have different reasons, the one listed later holds. All but
    /// the first ask for another cycle at once.
    enum Ending {
        /// Each job had its turn, or the plan has all the starts that it may have.
        COMPLETE,
        /// A walk has used [CycleBudget#STEPS], or the cluster changed during a walk of several
        /// cycles.
        OUT_OF_STEPS,
        /// A request waits. The next cycle goes on where the walk stopped.
        PAUSED,
        /// Starts and claims have used [CycleLimits#decisionSteps].
        DECIDED,
        /// A request waits, and the next cycle must begin at the front again.
        INTERRUPTED
    }

    private final CycleLimits limits;
    private final Lanes lanes;
    private final FreeIndex free;
    private final Rules rules;
    private final Optional<Preemption> preemption;

    private long work;
    private long startWork;
    private long claimWork;
    private Ending ending = Ending.COMPLETE;

    CycleBudget(
            CycleLimits limits,
            SchedulerState state,
            Rules rules,
            Optional<Preemption> preemption) {
        this.limits = limits;
        this.lanes = state.pending().lanes();
        this.free = state.free();
        this.rules = rules;
        this.preemption = preemption;
        this.work = -free.steps();
    }

    /// {@return the counted work so far}
    long work() {
        return work
                + free.steps()
                + rules.steps()
                + (preemption.isPresent() ? preemption.get().work() : 0);
    }

    /// {@return the work that counts against the budget: starts have `mostPlacements` as their
    /// bound}
    long spent() {
        return work() - startWork;
    }

    void count(long steps) {
        work += steps;
    }

    void countStart(long steps) {
        startWork += steps;
        endIfDecided();
    }

    void countClaim(long steps) {
        claimWork += steps;
        endIfDecided();
    }

    private void endIfDecided() {
        if (startWork + claimWork >= limits.decisionSteps()) {
            end(Ending.DECIDED);
        }
    }

    /// {@return whether a request waits, and the cycle has worked enough to end for it}
    ///
    /// @param since the [#work] at which this cycle began to do something new
    boolean requestWaits(long since) {
        return limits.pause() != CyclePause.NEVER
                && limits.pause().isDue((work() - since) >> lanes.doublings());
    }

    void interruptIfDue() {
        if (requestWaits(0)) {
            end(Ending.INTERRUPTED);
        }
    }

    void end(Ending reason) {
        ending = reason.compareTo(ending) > 0 ? reason : ending;
    }

    Ending ending() {
        return ending;
    }

    /// {@return whether no further job gets a turn, in any realm}
    boolean endsEarly() {
        return ending == Ending.DECIDED || ending == Ending.INTERRUPTED;
    }

    /// {@return whether jobs may have had no turn because the host wants its thread back}
    boolean isCutShort() {
        return ending == Ending.PAUSED || endsEarly();
    }

    /// {@return whether another cycle must follow at once}
    boolean goesOn() {
        return ending != Ending.COMPLETE;
    }
}
