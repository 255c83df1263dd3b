package io.stoker.server.agents;

import io.stoker.model.NodeSpec;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Says which node is an aggregator, and for whom. Racks of GPU nodes are small, so those of one
/// block share an aggregator until it has [#MOST_NODES]. Soft state of the leader: each answer to a
/// heartbeat says anew what holds, so nothing has to be repeated or undone.
///
/// A heartbeat costs O(1), a node that comes O(groups). Safe for use by several threads.
final class RackGroups {

    /// With it, the leader of 12,500 nodes hears about a hundred aggregators.
    static final int MOST_NODES = 128;

    private static final int NOBODY = -1;

    private final int leastNodes;
    private final long patienceMillis;
    private final List<Group> groups = new ArrayList<>();
    private final Map<Integer, Member> members = new HashMap<>();

    /// What a node does with heartbeats.
    sealed interface Duty {}

    /// It sends its own to the leader.
    record Direct() implements Duty {}

    /// It sends its own, and carries those of its group.
    record Aggregate() implements Duty {}

    /// It hands them to the aggregator at HOST:PORT.
    record Through(String aggregator) implements Duty {}

    private record Member(Group group, String rack) {}

    private static final class Group {
        private final String block;
        private final Map<String, Integer> nodesByRack = new HashMap<>();
        private int nodes;
        private int aggregator = NOBODY;
        private String address = "";

        /// When the aggregator was chosen, or last said where it listens.
        private long heardAt;

        Group(String block) {
            this.block = block;
        }

        void choose(int nodeId, long now) {
            aggregator = nodeId;
            address = "";
            heardAt = now;
        }
    }

    /// @param leastNodes a smaller group has no aggregator
    /// @param heartbeatMillis time between two heartbeats of a node
    RackGroups(int leastNodes, long heartbeatMillis) {
        this.leastNodes = Math.max(2, leastNodes);
        this.patienceMillis = 2 * heartbeatMillis;
    }

    /// A node spoke. It becomes its group's aggregator if there is none, or only a silent one.
    ///
    /// @param aggregatesAt where it listens for others, empty when it does not
    /// @param now milliseconds of a clock that never goes back
    synchronized Duty heard(int nodeId, NodeSpec node, String aggregatesAt, long now) {
        Group group = members.computeIfAbsent(nodeId, _ -> join(node)).group();
        if (group.nodes < leastNodes) {
            group.choose(NOBODY, now);
            return new Direct();
        }
        boolean vacant = group.aggregator == NOBODY || now - group.heardAt > patienceMillis;
        if (vacant && group.aggregator != nodeId) {
            group.choose(nodeId, now);
        }
        if (group.aggregator != nodeId) {
            return group.address.isEmpty() ? new Direct() : new Through(group.address);
        }
        group.address = aggregatesAt;
        if (!aggregatesAt.isEmpty()) {
            group.heardAt = now;
        }
        return new Aggregate();
    }

    private Member join(NodeSpec node) {
        Group group =
                groups.stream()
                        .filter(one -> one.nodes < MOST_NODES && one.block.equals(node.block()))
                        .max(Comparator.comparing(one -> one.nodesByRack.containsKey(node.rack())))
                        .orElseGet(() -> new Group(node.block()));
        if (group.nodes++ == 0) {
            groups.add(group);
        }
        group.nodesByRack.merge(node.rack(), 1, Integer::sum);
        return new Member(group, node.rack());
    }

    /// A node's stream ended.
    synchronized void gone(int nodeId) {
        Member member = members.remove(nodeId);
        if (member == null) {
            return;
        }
        Group group = member.group();
        group.nodesByRack.merge(member.rack(), -1, Integer::sum);
        group.nodesByRack.remove(member.rack(), 0);
        if (group.aggregator == nodeId) {
            group.choose(NOBODY, 0);
        }
        if (--group.nodes == 0) {
            groups.remove(group);
        }
    }

    /// {@return numbers of the nodes that listen for others}
    synchronized List<Integer> aggregators() {
        return groups.stream()
                .filter(group -> !group.address.isEmpty())
                .map(group -> group.aggregator)
                .toList();
    }
}
