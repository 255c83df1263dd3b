package io.stoker.control.decide;

import io.stoker.model.command.Rejection;
import io.stoker.model.event.Event;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// What [Decider] made of one command.
///
/// @param events facts, in order; already part of the state when a caller of [StateMachine] sees
///   them. The list is made for this decision and nobody changes it any more, so it is not copied
/// @param rejection the answer no, with or without facts
/// @param subject number of what was made or changed, 0 when there is none
/// @param replayed whether an earlier request with the same key did it
/// @param refused the parts of a plan or of a set of jobs that were refused, by job, and why
public record Decision(
        List<Event> events,
        Optional<Rejection> rejection,
        long subject,
        boolean replayed,
        Map<Long, Rejection> refused) {

    /// A decision about anything but a plan or a set of jobs.
    public Decision(
            List<Event> events, Optional<Rejection> rejection, long subject, boolean replayed) {
        this(events, rejection, subject, replayed, Collections.emptySortedMap());
    }

    static Decision done(Event event) {
        return done(List.of(event), 0);
    }

    static Decision done(List<Event> events, long subject) {
        return new Decision(events, Optional.empty(), subject, false);
    }

    static Decision refused(Rejection rejection) {
        return new Decision(List.of(), Optional.of(rejection), 0, false);
    }

    static Decision nothing(String why) {
        return refused(new Rejection.NothingToDo(why));
    }

    Decision withEvents(List<Event> all) {
        return new Decision(all, rejection, subject, replayed, refused);
    }
}
