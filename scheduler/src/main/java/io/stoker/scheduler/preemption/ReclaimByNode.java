package io.stoker.scheduler.preemption;

import io.stoker.model.Allocation;
import io.stoker.model.Level;
import io.stoker.scheduler.capacity.Domains;
import io.stoker.scheduler.capacity.FreeIndex;
import io.stoker.scheduler.capacity.NodeRoom;
import io.stoker.scheduler.capacity.RoomTable;
import io.stoker.scheduler.job.RunningGang;
import io.stoker.scheduler.queue.Shape;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Orders borrowers so that what they give back lies together. A queue gives back only as much as
/// it borrows, and its gangs of the lowest priority may be scattered, or on nodes that the waiting
/// job may not use.
final class ReclaimByNode {
    /// @param gangs those that leave a node for some workers
    /// @param gain how many more that are than the node's yield before
    private record Yield(int gain, List<RunningGang> gangs, long gpuMilliEach) {}

    private ReclaimByNode() {}

    /// @param borrowers the first to be stopped first
    static List<RunningGang> order(FreeIndex free, Shape.Key gang, List<RunningGang> borrowers) {
        RoomTable rooms = free.rooms(gang.realm(), gang.worker(), gang.onePerNode());
        Level level =
                gang.topology()
                        .required()
                        .map(one -> one == Level.ISLAND ? Level.NODE : one)
                        .orElse(Level.CLUSTER);
        Map<Integer, Set<RunningGang>> byNode = new LinkedHashMap<>();
        for (RunningGang borrower : borrowers) {
            borrower.held().stream()
                    .map(Allocation::nodeId)
                    .filter(rooms::takesWork)
                    .forEach(node ->
                            byNode.computeIfAbsent(node, _ -> new LinkedHashSet<>()).add(borrower));
        }
        Map<Integer, List<Yield>> byDomain = new LinkedHashMap<>();
        byNode.forEach((node, gangs) -> {
            int domain = free.domains().numberOf(level, node);
            if (domain != Domains.NONE) {
                addYields(
                        rooms,
                        node,
                        gangs,
                        byDomain.computeIfAbsent(domain, _ -> new ArrayList<>()));
            }
        });
        return byDomain.entrySet().stream()
                .filter(domain ->
                        rooms.in(level, domain.getKey())
                                        + domain.getValue().stream().mapToInt(Yield::gain).sum()
                                >= (gang.roles().isEmpty() ? gang.workers() : 1))
                .sorted(Comparator.comparingLong(domain -> -rooms.in(level, domain.getKey())))
                .flatMap(domain ->
                        domain.getValue().stream()
                                .sorted(Comparator.comparingLong(Yield::gpuMilliEach)))
                .flatMap(one -> one.gangs().stream())
                .distinct()
                .toList();
    }

    private static void addYields(
            RoomTable rooms, int node, Set<RunningGang> gangs, List<Yield> yields) {
        var room = new NodeRoom(rooms.request());
        rooms.read(node, room);
        long gpuMilli = 0;
        var leaving = new ArrayList<RunningGang>();
        for (RunningGang gang : gangs) {
            int before = room.fitting();
            for (Allocation held : gang.held()) {
                if (held.nodeId() == node) {
                    room.vacate(held);
                }
            }
            gpuMilli += gang.heldGpuMilli();
            leaving.add(gang);
            if (room.fitting() > before) {
                yields.add(
                        new Yield(
                                room.fitting() - before,
                                List.copyOf(leaving),
                                gpuMilli / (room.fitting() - rooms.on(node))));
            }
        }
    }
}
