package io.stoker.control.service;

import java.util.Collection;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// The newest report of each live gateway. Soft: a new leader starts without any.
public final class Gateways {
    private static final int MAX_GATEWAYS = 1_000;

    /// Time in which gateways find a new leader.
    private static final long RECONNECT_MILLIS = 5_000;

    private record Heard(
            long at,
            long index,
            Set<Long> draining,
            Set<Long> healthy,
            Set<Long> ejected,
            Set<Long> failing) {}

    private final TreeMap<String, Heard> reports = new TreeMap<>();
    private long completeAt;

    /// @param known whether gateways may be routing already
    void lead(long now, boolean known) {
        reports.clear();
        completeAt = known ? now + RECONNECT_MILLIS : 0;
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
                        new TreeSet<>(report.draining()),
                        new TreeSet<>(report.healthy()),
                        new TreeSet<>(report.ejected()),
                        new TreeSet<>(report.failing()));
        reports.put(report.gateway(), after);
        return !after.failing().isEmpty()
                || !after.ejected().equals(before == null ? new TreeSet<Long>() : before.ejected());
    }

    /// {@return whether every gateway has stopped routing to a replica that left the endpoints at
    /// this journal index, and has finished its requests}
    boolean drained(long now, long epoch, long index) {
        return now >= completeAt
                && live(now).stream()
                        .allMatch(one -> one.index() >= index && !one.draining().contains(epoch));
    }

    /// {@return whether a gateway's breaker keeps requests from the replica}
    boolean ejected(long now, long epoch) {
        return live(now).stream().anyMatch(one -> one.ejected().contains(epoch));
    }

    /// {@return whether its requests keep failing} One gateway with a broken network is no reason
    /// to restart a replica that answers another.
    boolean failing(long now, long epoch) {
        return live(now).stream().anyMatch(one -> one.failing().contains(epoch))
                && reports.values().stream()
                        .noneMatch(one ->
                                one.healthy().contains(epoch) && !one.ejected().contains(epoch));
    }

    private Collection<Heard> live(long now) {
        reports.values().removeIf(one -> now - one.at() > GatewayReport.EXPIRY_MILLIS);
        return reports.values();
    }
}
