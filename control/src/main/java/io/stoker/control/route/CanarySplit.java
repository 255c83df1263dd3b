package io.stoker.control.route;

import io.stoker.control.service.GatewayReport.Answers;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/// Divides requests between a canary and the other replicas, and counts the answers of both.
final class CanarySplit {
    private final TreeMap<Integer, Answers> answers = new TreeMap<>();

    /// {@return the replicas for this try, in groups of which the first with room takes it} A full
    /// stable revision sends the canary no more than its share.
    List<List<Replica>> candidates(
            long now, Targets targets, List<Replica> replicas, Ticket<?> ticket) {
        List<Replica> canaries = new ArrayList<>();
        List<Replica> stable = new ArrayList<>();
        for (Replica replica : replicas) {
            if (ticket.accepts(replica)) {
                (replica.revision == targets.canary() ? canaries : stable).add(replica);
            }
        }
        boolean eligible = ticket.tries == 0 && !ticket.demand.background();
        // A caller that can choose the revision could also make it look bad.
        ticket.compared = eligible && !canaries.isEmpty() && !stable.isEmpty();
        boolean drawn = eligible && draw(ticket) < targets.percent();
        ticket.diverted = ticket.compared && drawn && Replica.allEjected(now, canaries);
        return drawn || stable.isEmpty() || Replica.allEjected(now, stable)
                ? List.of(canaries, stable)
                : List.of(stable);
    }

    /// {@return 0 to 99, the same for all requests of a session}
    private static long draw(Ticket<?> ticket) {
        long session = ticket.demand.session();
        // Multiples of the golden ratio are even over any short run of requests.
        long bits = session == 0 ? (ticket.id + 1) * Mixer.GOLDEN_RATIO : Mixer.mix(session);
        return (bits >>> 32) * 100 >>> 32;
    }

    void ended(Targets targets, Replica replica, Ticket<?> ticket, Result result) {
        if (targets.canary() != 0
                && ticket.compared
                && result != Result.NEUTRAL
                && result != Result.CONNECT_TIMEOUT) {
            // An ejected canary gets no requests, and would otherwise show no errors.
            int revision = ticket.diverted ? targets.canary() : replica.revision;
            int errors = ticket.diverted || result != Result.SUCCESS ? 1 : 0;
            answers.merge(
                    revision,
                    new Answers(revision, 1, errors),
                    (sum, _) -> new Answers(revision, sum.requests() + 1, sum.errors() + errors));
        }
        ticket.compared = false;
    }

    /// {@return the answers since the last call}
    List<Answers> read() {
        List<Answers> all = List.copyOf(answers.values());
        answers.clear();
        return all;
    }
}
