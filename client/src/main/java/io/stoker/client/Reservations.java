package io.stoker.client;

import io.stoker.api.policy.NewReservation;
import io.stoker.api.policy.Reservation;

/// Reservations and maintenance windows.
public final class Reservations extends Resources<Reservation> {
    Reservations(Endpoint collection) {
        super(collection, Reservation.class);
    }

    public Reply<Reservation> create(NewReservation request) {
        return collection().send("POST", request, Reservation.class);
    }

    public Reply<Reservation> delete(String name) {
        return remove(name);
    }
}
