package io.stoker.control.loop;

import io.stoker.control.decide.ReservedNodes;
import io.stoker.control.state.ClusterState;
import io.stoker.model.command.ApplySettings;
import io.stoker.model.command.Command;
import io.stoker.model.event.Event;
import io.stoker.model.reservation.ReservationImage;
import io.stoker.scheduler.reservation.Occurrences;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Begins and ends the times of reservations. Times that passed while nobody led are left out: the
/// next one that it proposes lies after now.
public final class ReservationLoop implements Loop {

    /// Turns already proposed, by reservation: at which time; the journal's answer removes them.
    private final TreeMap<String, Long> proposed = new TreeMap<>();

    /// Requests that are in the journal and not yet applied, which the next request must not
    /// overlap either.
    private final List<Command.CreateReservation> creating = new ArrayList<>();

    /// Whether a reservation by GPUs may need other nodes.
    private boolean nodesChanged;

    @Override
    public void lead(long now, ClusterState state, Actions actions) {
        proposed.clear();
        creating.clear();
        nodesChanged(now, state, actions);
        askForNext(state, actions);
    }

    @Override
    public void subscribe(Subscriptions on) {
        on.event(
                Event.ReservationChanged.class,
                (_, e, state, actions) -> {
                    proposed.remove(e.reservation().spec().name());
                    askForNext(state, actions);
                });
        on.event(Event.ReservationEnded.class, (_, e, _, _) -> proposed.remove(e.name()));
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
                        Event.ReservationEnded.class)) {
            on.event(type, (at, _, state, actions) -> nodesChanged(at, state, actions));
        }
    }

    private void nodesChanged(long now, ClusterState state, Actions actions) {
        if (!state.reservations().isEmpty()) {
            nodesChanged = true;
            actions.wakeAt(now);
        }
    }

    /// {@return the request with the reservations that its later times overlap}
    public Command proposing(Command command, ClusterState state) {
        if (command instanceof ApplySettings all) {
            return new ApplySettings(
                    all.at(), all.parts().stream().map(part -> proposing(part, state)).toList());
        }
        if (!(command instanceof Command.CreateReservation c)) {
            return command;
        }
        List<String> meets = meets(Occurrences.all(c.reservation(), c.firstAt()), state);
        creating.add(c);
        return new Command.CreateReservation(c.at(), c.reservation(), c.firstAt(), c.by(), meets);
    }

    public void committed(Command command) {
        for (Command part : ApplySettings.partsOf(command)) {
            if (part instanceof Command.CreateReservation c) {
                creating.removeIf(one -> one.reservation().equals(c.reservation()));
            }
        }
    }

    private List<String> meets(Occurrences own, ClusterState state) {
        return Stream.concat(
                        state.reservations().values().stream()
                                .map(one -> Occurrences.all(one.spec(), one.startAt())),
                        creating.stream()
                                .map(one -> Occurrences.all(one.reservation(), one.firstAt())))
                .filter(other ->
                        !other.spec().name().equals(own.spec().name())
                                && (own.cron().isPresent() || other.cron().isPresent()))
                // Maintenance may take single times of a recurring reservation.
                .filter(other -> own.cron().isEmpty() || !other.spec().maintenance())
                .filter(own::overlaps)
                .map(other -> other.spec().name())
                .toList();
    }

    private List<String> meetsOnce(ReservationImage one, long startAt, ClusterState state) {
        return one.spec().place().gpus() == 0 || startAt == 0
                ? List.of()
                : meets(new Occurrences(one.spec(), startAt, Optional.empty()), state);
    }

    @Override
    public void wake(long now, ClusterState state, Actions actions) {
        for (ReservationImage one : state.reservations().values()) {
            String name = one.spec().name();
            long turnsAt = turnsAt(one);
            if (turnsAt <= now && !Long.valueOf(turnsAt).equals(proposed.get(name))) {
                proposed.put(name, turnsAt);
                long nextAt =
                        one.spec()
                                .cron()
                                .map(cron -> cron.nextAfter(Math.max(now, one.endAt()) - 1))
                                .orElse(0L);
                List<String> meets =
                        meetsOnce(one, now >= one.endAt() ? nextAt : one.startAt(), state);
                actions.propose(
                        new Command.TurnReservation(now, name, one.startAt(), nextAt, meets));
            } else if (nodesChanged && turnsAt > now) {
                List<String> meets = meetsOnce(one, one.startAt(), state);
                if (!ReservedNodes.repaired(state, one, meets).equals(one.nodes())) {
                    actions.propose(
                            new Command.TurnReservation(now, name, one.startAt(), 0, meets));
                }
            }
        }
        nodesChanged = false;
        askForNext(state, actions);
    }

    private static long turnsAt(ReservationImage one) {
        return one.open() ? one.endAt() : one.startAt();
    }

    private void askForNext(ClusterState state, Actions actions) {
        long earliest = Long.MAX_VALUE;
        for (ReservationImage one : state.reservations().values()) {
            if (!proposed.containsKey(one.spec().name())) {
                earliest = Math.min(earliest, turnsAt(one));
            }
        }
        if (earliest != Long.MAX_VALUE) {
            actions.wakeAt(earliest);
        }
    }
}
