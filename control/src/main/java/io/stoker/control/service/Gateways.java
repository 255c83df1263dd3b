package io.stoker.control.service;

import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/// The newest report of each live gateway. Soft: a new leader starts without any.
public final class Gateways {
    private static final int MAX_GATEWAYS = 1_000;

    /// Time in which gateways find a new leader.
    private static final long RECONNECT_MILLIS = 5_000;

    /// Above the longest period and timeout of a probe that an overloaded replica can wait for.
    private static final long BUSY_KEPT_MILLIS = 1_800_000;

    /// A silent gateway that had open requests may only have paused, so drains wait this long.
    private static final long MAX_PAUSE_MILLIS = 60_000;

    private record Heard(
            long at,
            long index,
            Set<Long> draining,
            Set<Long> healthy,
            Set<Long> ejected,
            Set<Long> failing) {}

    private final Map<String, Heard> reports = new LinkedHashMap<>();

    /// Those of them that name an ejected or failing replica; usually none.
    private final Map<String, Heard> complaints = new LinkedHashMap<>();

    /// The newest reports that showed open requests, also expired ones.
    private final Map<String, Heard> withRequests = new LinkedHashMap<>();

    private final TreeMap<Long, Long> busyAt = new TreeMap<>();
    private long completeAt;

    /// No report is older than this, so most calls need not look for expired ones.
    private long oldestAt = Long.MAX_VALUE;

    /// @param known whether gateways may be routing already
    void lead(long now, boolean known) {
        reports.clear();
        complaints.clear();
        withRequests.clear();
        busyAt.clear();
        completeAt = known ? now + RECONNECT_MILLIS : 0;
    }

    /// The controller has paused, so missing reports do not show that gateways are gone.
    void resumed(long now) {
        completeAt = now + RECONNECT_MILLIS;
    }

    /// {@return whether the gateway's opinion of any replica has changed}
    boolean heard(long now, GatewayReport report) {
        live(now);
        Heard before = reports.get(report.gateway());
        if (before == null && reports.size() >= MAX_GATEWAYS) {
            return false;
        }
        Heard after =
                new Heard(
                        now,
                        report.index(),
                        setOf(report.draining()),
                        setOf(report.healthy()),
                        setOf(report.ejected()),
                        setOf(report.failing()));
        reports.put(report.gateway(), after);
        withRequests.remove(report.gateway());
        withRequests.values().removeIf(one -> now - one.at() > MAX_PAUSE_MILLIS);
        if (report.showsOpenRequests()) {
            withRequests.put(report.gateway(), after);
        }
        if (after.ejected().isEmpty() && after.failing().isEmpty()) {
            complaints.remove(report.gateway());
        } else {
            complaints.put(report.gateway(), after);
        }
        oldestAt = Math.min(oldestAt, now);
        busyAt.values().removeIf(at -> now - at > BUSY_KEPT_MILLIS);
        report.draining().forEach(epoch -> busyAt.put(epoch, now));
        return !after.failing().isEmpty()
                || !after.ejected().equals(before == null ? new TreeSet<Long>() : before.ejected());
    }

    /// {@return whether every gateway has stopped routing to a replica that left the endpoints at
    /// this journal index, and has finished its requests}
    boolean drained(long now, long epoch, long index) {
        Stream<Heard> paused =
                withRequests.values().stream().filter(one -> now - one.at() <= MAX_PAUSE_MILLIS);
        return now >= completeAt
                && Stream.concat(live(now).stream(), paused)
                        .allMatch(one -> one.index() >= index && !one.draining().contains(epoch));
    }

    /// {@return whether a gateway's breaker keeps requests from the replica}
    boolean ejected(long now, long epoch) {
        return !complaints.isEmpty()
                && liveComplaints(now).anyMatch(one -> one.ejected().contains(epoch));
    }

    /// {@return whether its requests keep failing} One gateway with a broken network is no reason
    /// to restart a replica that answers another.
    boolean failing(long now, long epoch) {
        return !complaints.isEmpty()
                && liveComplaints(now).anyMatch(one -> one.failing().contains(epoch))
                && answersNone(epoch);
    }

    /// {@return whether a gateway has ejected the replica, and no other gets answers from it}
    boolean ejectedEverywhere(long now, long epoch) {
        return ejected(now, epoch) && answersNone(epoch);
    }

    private static Set<Long> setOf(List<Long> epochs) {
        return epochs.isEmpty() ? Collections.emptySet() : new TreeSet<>(epochs);
    }

    private Stream<Heard> liveComplaints(long now) {
        live(now);
        return complaints.values().stream();
    }

    private boolean answersNone(long epoch) {
        return reports.values().stream()
                .noneMatch(one -> one.healthy().contains(epoch) && !one.ejected().contains(epoch));
    }

    /// {@return when a replica outside the endpoints last had open requests}
    long busyAt(long epoch) {
        return busyAt.getOrDefault(epoch, Long.MIN_VALUE);
    }

    /// {@return when all gateways have had time to find this leader}
    long completeAt() {
        return completeAt;
    }

    private Collection<Heard> live(long now) {
        if (oldestAt < now - GatewayReport.EXPIRY_MILLIS) {
            reports.values().removeIf(one -> now - one.at() > GatewayReport.EXPIRY_MILLIS);
            complaints.keySet().retainAll(reports.keySet());
            oldestAt = reports.values().stream().mapToLong(Heard::at).min().orElse(Long.MAX_VALUE);
        }
        return reports.values();
    }
}
