package io.stoker.scheduler;

import io.stoker.scheduler.backfill.TimeGuard;
import io.stoker.scheduler.queue.Lane;
import io.stoker.scheduler.queue.Shape;
import java.util.Collection;
import org.jspecify.annotations.Nullable;

/// Finds the point of a walk after which no job can start. Without preemption, a job whose demand
/// is exhausted then needs no turn, however short it is.
///
/// Before that point such a turn starts nothing either. But where users have shares, each shape in
/// line affects the order of the others, so leaving it out could change a plan.
final class LastStart {
    /// The turns of one lane.
    interface Turns {
        Lane lane();

        /// {@return false only if no shape of it gets a turn unless another job starts}
        boolean hasTurnsLeft();
    }

    private final PlanDraft draft;
    private final TimeGuard guard;
    private final boolean makesRoom;

    /// The lane in which a job could start at the last look. Usually one still can.
    private @Nullable Turns open;

    private boolean passed;

    LastStart(PlanDraft draft, TimeGuard guard) {
        this.draft = draft;
        this.guard = guard;
        this.makesRoom =
                draft.preemption.isPresent()
                        || draft.policy.elastic()
                        || !draft.state.owners().isEmpty();
    }

    /// A shape had its turn, and all lanes were reviewed after it.
    void after(Shape shape, Collection<? extends Turns> lanes) {
        if (passed
                || makesRoom
                || shape.demand().exhausted().isEmpty()
                || guard.head().isEmpty()
                || open != null && mayStart(open)) {
            return;
        }
        for (Turns turns : lanes) {
            if (mayStart(turns)) {
                open = turns;
                return;
            }
        }
        passed = true;
    }

    private boolean mayStart(Turns turns) {
        Lane lane = turns.lane();
        return turns.hasTurnsLeft()
                && lane.demand().exhausted().isEmpty()
                && (!lane.plain() || lane.demand().target(draft.free).fitting() >= lane.workers());
    }

    /// {@return whether the lane's remaining turns would do nothing}
    boolean ends(Lane lane) {
        return passed && lane.demand().exhausted().isPresent();
    }
}
