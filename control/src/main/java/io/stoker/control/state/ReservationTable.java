package io.stoker.control.state;

import io.stoker.model.Event;
import io.stoker.model.ReservationImage;
import io.stoker.model.Subject;

/// Reservations by name.
public final class ReservationTable extends ResourceTable<String, ReservationImage> {

    ReservationTable() {
        super(ReservationImage.class, Subject.RESERVATION);
    }

    @Override
    String key(String id) {
        return id;
    }

    @Override
    void store(ClusterState state, ReservationImage reservation) {
        super.store(state, reservation);
        state.scheduling.reserve(reservation);
    }

    void evolve(ClusterState state, Event.ReservationEvent event) {
        switch (event) {
            case Event.ReservationChanged e -> store(state, e.reservation());
            case Event.ReservationEnded e -> {
                remove(e.name());
                state.scheduling.unreserve(e.name());
            }
        }
    }
}
