package io.stoker.control.route;

import java.util.function.LongPredicate;

/// Who sends a request, and which replicas suit it.
///
/// @param user takes turns with other users; the errors of one user open no circuit breaker
/// @param caller names the token, which has a rate limit and takes turns with its user's others
/// @param blocks one hash for each block of the prompt, each covering all text up to its end; read
///   only by the balance `PREFIX`
/// @param session requests with the same hash prefer the same replica in every gateway; 0 for none
/// @param background whether it may use spare capacity only
@SuppressWarnings("ArrayRecordComponent") // Never compared, and a list would box each hash.
public record Demand(
        String user, String caller, long[] blocks, long session, Only only, boolean background) {
    public Demand(String user, String caller, long[] blocks, long session, Only only) {
        this(user, caller, blocks, session, only, false);
    }

    /// {@return whose retry budget it uses} Background requests leave that of live ones alone.
    String retryAccount() {
        return background ? user + " background" : user;
    }

    /// The replicas that may take a request.
    ///
    /// @param name equal for equal conditions, whose requests wait in one line
    /// @param epochs asked at each choice, because replicas change while a request waits
    public record Only(String name, LongPredicate epochs) {
        public static final Only ANY = new Only("", _ -> true);
    }

    /// {@return a request of a user with one token, which any replica may take}
    public static Demand of(String user, long... blocks) {
        return new Demand(user, user, blocks, 0, Only.ANY);
    }
}
