package io.stoker.agent.launch;

import io.stoker.model.JobSpec;
import io.stoker.model.Role;
import io.stoker.model.gang.RolePrograms;
import io.stoker.model.worker.Order;
import java.util.LinkedHashSet;
import java.util.List;

/// Where a worker is among its gang.
///
/// @param place its `STOKER_RANK`
/// @param workers ranks of the gang, vacant ones included
/// @param localPlace its place among the members on its node, from 0
/// @param localWorkers members on its node
/// @param nodePlace its node's place among the gang's nodes, from 0
/// @param nodes the gang's nodes, each once, in the order of their first members
/// @param role its role in the gang
/// @param span its place among those that one `torchrun` spans, and their number
public record GangPlace(
        int place,
        int workers,
        int localPlace,
        int localWorkers,
        int nodePlace,
        List<String> nodes,
        RolePlace role,
        RolePlace span) {

    /// Where a worker is among those of its role. A gang without roles is of one role without a
    /// name, as PyTorch has it.
    ///
    /// @param name the role's name, empty for none
    /// @param place its place among them, from 0
    /// @param workers how many they are
    public record RolePlace(String name, int place, int workers) {

        private static RolePlace of(List<Role> roles, int place, int workers) {
            int first = 0;
            for (Role role : roles) {
                if (place < first + role.workers()) {
                    return new RolePlace(role.name(), place - first, role.workers());
                }
                first += role.workers();
            }
            return new RolePlace("", place, workers);
        }
    }

    /// {@return the place of the worker that `order` starts}
    ///
    /// @param nodeName the node that starts it
    public static GangPlace of(Order.StartWorker order, String nodeName) {
        int place = order.gang().placeOf(order.allocation().rank());
        List<String> gang = order.gang().nodes();
        if (place >= gang.size()) {
            int workers = Math.max(order.spec().workers(), place + 1);
            RolePlace role = RolePlace.of(order.spec().roles(), place, workers);
            return new GangPlace(
                    place,
                    workers,
                    0,
                    1,
                    0,
                    List.of(nodeName),
                    role,
                    spanOf(order.spec(), place, workers));
        }
        String mine = gang.get(place);
        List<String> nodes = List.copyOf(new LinkedHashSet<>(gang));
        int localPlace = (int) gang.subList(0, place).stream().filter(mine::equals).count();
        int localWorkers = (int) gang.stream().filter(mine::equals).count();
        int rank = order.gang().rankOf(order.allocation().rank());
        int width = Math.max(gang.size(), order.gang().membership().width());
        return new GangPlace(
                rank,
                width,
                localPlace,
                localWorkers,
                nodes.indexOf(mine),
                nodes,
                RolePlace.of(order.spec().roles(), rank, width),
                spanOf(order.spec(), rank, width));
    }

    private static RolePlace spanOf(JobSpec job, int rank, int workers) {
        return job.programs().isEmpty()
                ? new RolePlace("", rank, workers)
                : new RolePlace(
                        "",
                        RolePrograms.inSpanBelow(job, rank, rank),
                        RolePrograms.inSpanBelow(job, rank, workers));
    }
}
