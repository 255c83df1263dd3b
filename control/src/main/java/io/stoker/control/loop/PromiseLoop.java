package io.stoker.control.loop;

import io.stoker.control.state.ClusterState;
import io.stoker.model.command.Command;
import io.stoker.model.event.Event;
import io.stoker.model.event.FailingNodesChanged;
import io.stoker.model.event.InputAwaited;
import io.stoker.model.event.PowerEvent;
import io.stoker.scheduler.reservation.PromisedPlaces;
import java.util.List;

/// Has promises looked at again when capacity came or went, and when a place that was kept was not
/// taken in time.
public final class PromiseLoop implements Loop {

    /// Time between two looks for the same lateness.
    private static final long REPEAT_MILLIS = 10_000;

    private static final long MAX_REPEAT_MILLIS = 600_000;

    private long repeatMillis = REPEAT_MILLIS;
    private boolean dirty;
    private long quietUntil;

    @Override
    public void lead(long now, ClusterState state, Actions actions) {
        dirty = !state.scheduling().promised().isEmpty();
        quietUntil = 0;
        actions.wakeAt(now);
    }

    @Override
    public void subscribe(Subscriptions on) {
        for (Class<? extends Event> type :
                List.of(
                        Event.NodeLost.class,
                        Event.NodeDrained.class,
                        Event.NodeRemoved.class,
                        Event.NodeJoined.class,
                        Event.NodeReturned.class,
                        Event.NodeMoved.class,
                        Event.NodeUndrained.class,
                        Event.FaultOpened.class,
                        Event.FaultClosed.class,
                        Event.ReservationChanged.class,
                        Event.ReservationEnded.class,
                        PowerEvent.PowerBudgetChanged.class,
                        PowerEvent.PowerBudgetDeleted.class,
                        Event.QueueChanged.class,
                        Event.JobHeld.class,
                        Event.JobReleased.class,
                        InputAwaited.class,
                        Event.NodeSelectorChanged.class,
                        Event.RefusedNodesChanged.class,
                        FailingNodesChanged.class,
                        Event.TimeLimitChanged.class,
                        Event.JobRequeued.class)) {
            on.event(
                    type,
                    (at, _, state, actions) -> {
                        if (!state.scheduling().promised().isEmpty()) {
                            dirty = true;
                            actions.wakeAt(at);
                        }
                    });
        }
        for (Class<? extends Event> type :
                List.of(Event.DeadlinePromised.class, Event.DeadlineAtRisk.class)) {
            on.event(type, (_, _, state, actions) -> askForNext(state, actions));
        }
    }

    @Override
    public void wake(long now, ClusterState state, Actions actions) {
        PromisedPlaces slots = state.scheduling().promised();
        if (slots.isEmpty()) {
            dirty = false;
            return;
        }
        boolean late = now >= slots.overdueAt() && now >= quietUntil;
        if (dirty || late) {
            // Lateness that comes back right after each review has a cause which reviews do not
            // remove.
            boolean again = !dirty && now - quietUntil < REPEAT_MILLIS;
            repeatMillis = again ? Math.min(2 * repeatMillis, MAX_REPEAT_MILLIS) : REPEAT_MILLIS;
            dirty = false;
            quietUntil = now + repeatMillis;
            actions.propose(new Command.ReviewPromises(now));
        }
        askForNext(state, actions);
    }

    private void askForNext(ClusterState state, Actions actions) {
        long overdueAt = state.scheduling().promised().overdueAt();
        if (overdueAt != PromisedPlaces.NO_TIME) {
            actions.wakeAt(Math.max(overdueAt, quietUntil));
        }
    }
}
