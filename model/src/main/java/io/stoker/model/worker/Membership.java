package io.stoker.model.worker;

import io.stoker.model.gang.WorkerRetries;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// What a worker is told about its gang beyond the list of members. A gang without [WorkerRetries]
/// has only a generation. Where roles have programs, a worker's gang is the workers of its own
/// program, and `group` is 0.
///
/// @param generation starts at 0, and rises whenever a worker leaves or joins
/// @param width one more than the highest rank, vacant ranks included
/// @param minWorkers the gang waits while it is smaller
/// @param finishing whether a member has finished; changes within a generation
/// @param peers by rank; during a move, the old worker of a rank and then the new one
/// @param addresses the named ports of all roles, by role, name and rank
public record Membership(
        int generation,
        int width,
        int minWorkers,
        int group,
        boolean finishing,
        List<Peer> peers,
        List<Address> addresses) {

    public static final Membership FIRST = of(0);

    /// @param rank its `STOKER_RANK`
    /// @param port one that it may listen on
    /// @param replaces a member number, or -1
    public record Peer(int member, int rank, String address, int port, int replaces) {}

    /// Where one worker of a role listens.
    ///
    /// @param name the name of the port
    public record Address(String role, String name, int rank, String host, int port) {
        /// {@return `host:port`}
        public String text() {
            return (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
        }
    }

    public Membership {
        peers = List.copyOf(peers);
        addresses = List.copyOf(addresses);
    }

    /// Of a gang whose roles have no programs.
    public Membership(
            int generation,
            int width,
            int minWorkers,
            int group,
            boolean finishing,
            List<Peer> peers) {
        this(generation, width, minWorkers, group, finishing, peers, List.of());
    }

    /// {@return whether the job's roles have programs}
    public boolean hasRoles() {
        return group == 0 && !peers.isEmpty();
    }

    /// {@return each worker's `host:port`, by role and by the name of the port}
    public SortedMap<String, SortedMap<String, List<String>>> addressesByRole() {
        var all = new TreeMap<String, SortedMap<String, List<String>>>();
        for (Address one : addresses) {
            all.computeIfAbsent(one.role(), _ -> new TreeMap<>())
                    .computeIfAbsent(one.name(), _ -> new ArrayList<>())
                    .add(one.text());
        }
        return all;
    }

    public static Membership of(int generation) {
        return new Membership(generation, 0, 0, 0, false, List.of());
    }
}
