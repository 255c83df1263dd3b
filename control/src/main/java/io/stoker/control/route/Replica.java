package io.stoker.control.route;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// What one router knows about one replica.
///
/// A failure may be the fault of its request. So the failures of one user only make that user's
/// requests prefer other replicas. The breaker opens when a second user fails too, or another
/// replica answers the same request.
final class Replica {
    private static final int MAX_FAILURES = 5;
    private static final int FAILING_OPENINGS = 3;

    /// How long other replicas are preferred after it has declined a request.
    private static final long BUSY_MILLIS = 250;

    /// Failures that are further apart have no common cause.
    private static final long FORGET_MILLIS = 900_000;

    private static final long RELIABLE_MILLIS = 60_000;

    /// Connect timeouts without any answer are a pause for this long, and a failure afterwards.
    private static final long MAX_PAUSE_MILLIS = 30_000;

    private static final long PAUSE_AVOIDED_MILLIS = 10_000;
    private static final long NEVER = Long.MIN_VALUE / 2;

    /// One user's failures in a row.
    private static final class Streak {
        int failures;
        long avoidUntilAt;
    }

    final long epoch;
    final int revision;
    final CircuitBreaker breaker = new CircuitBreaker();
    final PrefixTable prefixes = new PrefixTable();
    int open;
    private int openBackground;

    /// Requests that it got lately; the balancer halves the count at intervals.
    int recent;

    long succeededAt = Long.MIN_VALUE;

    private final Recent<Streak> streaks = new Recent<>(Streak::new);
    private long busyUntilAt = Long.MIN_VALUE;

    /// The first and the last connect timeout since its last answer.
    private long pausedAt;

    private long timedOutAt = NEVER;

    /// The user of all requests since it was idle; null if there were several.
    private @Nullable String soleUser;

    /// Requests that have failed since the last good answer.
    private int failures;

    private long failedAt = NEVER;

    /// The first user with a failure since then or since the last opening, and whether a second one
    /// followed.
    private @Nullable String failedUser;

    private boolean secondUser;

    /// Whether the last failure came within an answer, so that a first byte does not disprove it.
    private boolean cutsAnswers;

    /// Openings since the last good answer that overload does not explain.
    private int strikes;

    Replica(long epoch, int revision) {
        this.epoch = epoch;
        this.revision = revision;
    }

    static boolean allEjected(long now, List<Replica> replicas) {
        return !replicas.isEmpty() && replicas.stream().noneMatch(one -> one.breaker.admits(now));
    }

    /// Background requests take no place of a live one.
    boolean hasRoom(long now, int limit, boolean background) {
        return (background ? open : open - openBackground) < limit && breaker.admits(now);
    }

    /// {@return whether its answer shows that a request is good} Not if requests fail here at times
    /// too.
    boolean reliable(long now) {
        return now - failedAt > RELIABLE_MILLIS;
    }

    /// {@return whether the leader should replace it}
    boolean failing() {
        return strikes >= FAILING_OPENINGS;
    }

    /// {@return whether this user's request should go to another replica if one has room}
    boolean avoided(long now, String user) {
        Streak streak = streaks.values.get(user);
        boolean doubted = breaker.openings() > 0 || streak != null && streak.avoidUntilAt > 0;
        return now < busyUntilAt
                || now < timedOutAt + PAUSE_AVOIDED_MILLIS
                || doubted && open > 0 && failures > 0
                || streak != null && now < streak.avoidUntilAt;
    }

    void sent(long now, Ticket<?> ticket) {
        ticket.sentAt = now;
        String user = ticket.demand.user();
        soleUser = open == 0 || user.equals(soleUser) ? user : null;
        ticket.alone = open == 0;
        ticket.behindOthers = soleUser == null;
        ticket.generation = breaker.generation();
        open++;
        openBackground += ticket.demand.background() ? 1 : 0;
    }

    /// A good answer has begun, or is `whole`.
    void answered(long now, Ticket<?> ticket, boolean whole) {
        timedOutAt = NEVER;
        // An old connection says nothing about new ones.
        if (ticket.generation == breaker.generation()) {
            breaker.close();
        }
        if (whole || !cutsAnswers) {
            succeededAt = now;
            streaks.values.remove(ticket.demand.user());
            forgetFailures();
        }
    }

    void ended(long now, Ticket<?> ticket, Result result) {
        open--;
        openBackground -= ticket.demand.background() ? 1 : 0;
        boolean current = ticket.generation == breaker.generation();
        switch (result) {
            case SUCCESS -> answered(now, ticket, true);
            case BUSY -> busyUntilAt = now + BUSY_MILLIS;
            case CONNECT_TIMEOUT -> connectTimedOut(now, ticket);
            case UNREACHABLE -> unreachable(now, ticket);
            case ERROR, FAILURE, TIMEOUT -> {
                if (current && ticket.failedAt(this)) {
                    failed(now, ticket, result == Result.TIMEOUT);
                }
            }
            case NEUTRAL, REJECTED -> {}
        }
    }

    private void connectTimedOut(long now, Ticket<?> ticket) {
        pausedAt = now - timedOutAt > MAX_PAUSE_MILLIS && breaker.openings() == 0 ? now : pausedAt;
        timedOutAt = now;
        if (now - pausedAt >= MAX_PAUSE_MILLIS) {
            unreachable(now, ticket);
        }
    }

    private void unreachable(long now, Ticket<?> ticket) {
        if (succeededAt > ticket.sentAt) {
            // It has answered others meanwhile, so only its listen queue was full.
            busyUntilAt = now + BUSY_MILLIS;
        } else if (ticket.generation == breaker.generation()) {
            failures++;
            failedAt = now;
            // A flood of requests can fill an engine's listen queue.
            eject(now, ticket.alone);
        }
    }

    private void failed(long now, Ticket<?> ticket, boolean timeout) {
        String user = ticket.demand.user();
        Streak streak = streaks.of(user);
        if (timeout) {
            streak.avoidUntilAt = now + CircuitBreaker.MAX_OPEN_MILLIS;
        } else if (++streak.failures >= MAX_FAILURES) {
            streak.avoidUntilAt = now + CircuitBreaker.pauseMillis(streak.failures - MAX_FAILURES);
        }
        // Another user's requests may have kept the engine busy.
        if (timeout && ticket.behindOthers) {
            return;
        }
        if (ticket.arrivedAt - failedAt > FORGET_MILLIS) {
            forgetFailures();
        }
        failures++;
        failedAt = now;
        cutsAnswers = ticket.begun;
        failedUser = failedUser == null ? user : failedUser;
        secondUser |= !failedUser.equals(user);
        if (secondUser) {
            confirm(now, ticket.generation);
        }
    }

    /// A failure in this generation of the breaker was not the fault of its request.
    void confirm(long now, long generation) {
        if (failures >= MAX_FAILURES && generation == breaker.generation()) {
            eject(now, true);
        }
    }

    private void eject(long now, boolean strike) {
        breaker.open(now);
        strikes += strike ? 1 : 0;
        failedUser = null;
        secondUser = false;
        streaks.values.clear();
    }

    private void forgetFailures() {
        failures = 0;
        strikes = 0;
        failedUser = null;
        secondUser = false;
    }
}
