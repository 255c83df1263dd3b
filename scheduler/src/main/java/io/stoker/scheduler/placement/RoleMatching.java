package io.stoker.scheduler.placement;

import io.stoker.model.Allocation;
import io.stoker.scheduler.capacity.Domains;
import io.stoker.scheduler.capacity.FreeIndex;
import io.stoker.scheduler.capacity.RoomTable;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Places roles whose allowed nodes overlap, by bipartite matching with augmenting paths: a worker
/// without room takes the place of another that can go elsewhere. Exact for workers of one size,
/// within a bounded number of steps.
final class RoleMatching {
    private static final int MAX_STEPS = 200_000;

    /// Bounds the recursion.
    private static final int MAX_PATH_LENGTH = 512;

    private static final long EVERY_GPU = -1;

    /// @param nodes those that had room for it before the gang took any
    private record Member(int rank, RoomTable rooms, int[] nodes) {}

    private final FreeIndex free;
    private final boolean onePerNode;
    private final Domains.Domain domain;
    private final Allocation[] places;
    private final Map<Integer, List<Member>> byNode = new TreeMap<>();
    private final BitSet visited = new BitSet();
    private int steps;

    /// @param places gets the result, by rank
    RoleMatching(FreeIndex free, boolean onePerNode, Domains.Domain domain, Allocation[] places) {
        this.free = free;
        this.onePerNode = onePerNode;
        this.domain = domain;
        this.places = places;
    }

    /// Takes places for all workers, or none.
    boolean fill(List<DomainFill.Part> parts) {
        int mark = free.mark();
        for (DomainFill.Part part : parts) {
            int[] nodes =
                    Arrays.stream(domain.nodes())
                            .filter(node -> part.rooms().on(node) > 0)
                            .toArray();
            for (int i = 0; i < part.workers(); i++) {
                visited.clear();
                if (!place(new Member(part.firstRank() + i, part.rooms(), nodes), 0)) {
                    free.rollback(mark);
                    return false;
                }
            }
        }
        free.commit(mark);
        return true;
    }

    private boolean place(Member member, int pathLength) {
        for (int node : member.nodes()) {
            if (take(member, node)) {
                return true;
            }
        }
        for (int node : member.nodes()) {
            if (!visited.get(node) && steps < MAX_STEPS && pathLength < MAX_PATH_LENGTH) {
                visited.set(node);
                for (Member other : List.copyOf(on(node))) {
                    // Another worker of the same role has no other choices.
                    if (other.nodes() != member.nodes() && displace(member, other, pathLength)) {
                        return true;
                    }
                }
            }
        }
        return false;
    }

    private boolean displace(Member member, Member other, int pathLength) {
        Allocation before = leave(other);
        if (take(member, before.nodeId())) {
            if (place(other, pathLength + 1)) {
                return true;
            }
            leave(member);
        }
        free.occupy(before);
        places[other.rank()] = before;
        on(before.nodeId()).add(other);
        return false;
    }

    private boolean take(Member member, int node) {
        RoomTable rooms = member.rooms();
        if (++steps > MAX_STEPS
                || onePerNode && !on(node).isEmpty()
                || rooms.room(node, EVERY_GPU) == 0) {
            return false;
        }
        long gpuMask = rooms.pick(node, EVERY_GPU);
        if (gpuMask == 0 && rooms.request().gpus().count() > 0) {
            return false;
        }
        places[member.rank()] = free.take(member.rank(), node, gpuMask, rooms.request());
        on(node).add(member);
        return true;
    }

    private Allocation leave(Member member) {
        Allocation place = places[member.rank()];
        free.vacate(place);
        on(place.nodeId()).remove(member);
        return place;
    }

    private List<Member> on(int node) {
        return byNode.computeIfAbsent(node, _ -> new ArrayList<>());
    }
}
