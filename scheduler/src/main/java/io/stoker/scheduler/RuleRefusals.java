package io.stoker.scheduler;

import io.stoker.scheduler.queue.Lane;
import io.stoker.scheduler.queue.Shape;
import java.util.LinkedHashMap;
import java.util.Map;

/// Finds the shapes of a lane that a rule refuses. Where only the limits of users can, a start in
/// another queue changes no answer, so the shapes are not asked about again. One instance serves
/// one walk.
final class RuleRefusals {

    /// Positions of a lane without a refused shape, after so many planned runs of its queue.
    private record Admitted(int counted, int from, int until) {}

    private final PlanDraft draft;
    private final Map<Lane, Admitted> admitted = new LinkedHashMap<>();
    private long asked;

    RuleRefusals(PlanDraft draft) {
        this.draft = draft;
    }

    /// {@return how many shapes were read}
    long asked() {
        return asked;
    }

    /// {@return the first position of a ready shape that is refused or waits for a preferred
    /// domain; `until` for none}
    int first(Lane lane, int from, int until) {
        int counted = draft.rules.countedIn(lane.queue());
        Admitted known = admitted.get(lane);
        int at = from;
        if (known != null
                && known.counted() == counted
                && known.from() <= from
                && lane.isUniform()
                && draft.rules.admitsSimilarButForQuotaAndUsers(lane.sample())) {
            at = Math.max(from, known.until());
        }
        while (at < until && !needsTurn(lane.at(at))) {
            at = lane.next(at);
        }
        admitted.put(lane, new Admitted(counted, from, at));
        return Math.min(at, until);
    }

    private boolean needsTurn(Shape shape) {
        asked++;
        draft.budget.count(1);
        return shape.rest() == Shape.Rest.READY
                && (shape.key().topology().preferredForMillis() > 0
                        || draft.sizes.refuses(shape.last()).isPresent());
    }
}
