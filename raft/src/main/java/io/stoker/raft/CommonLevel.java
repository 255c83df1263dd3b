package io.stoker.raft;

import java.io.IOException;
import java.util.Collection;
import java.util.OptionalInt;
import org.apache.ratis.RaftConfigKeys;
import org.apache.ratis.client.RaftClient;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.retry.RetryPolicies;
import org.apache.ratis.rpc.SupportedRpcType;
import org.apache.ratis.server.RaftServer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Asks every member for the newest feature level that it understands. A member answers for itself,
/// from what its own program is: nobody else can know after an upgrade.
final class CommonLevel {

    private static final Logger LOG = LoggerFactory.getLogger(CommonLevel.class);

    private final RaftServer.Division division;
    private final int own;
    private final Parameters parameters;

    /// @param own the newest level that this member understands
    /// @param parameters how members speak to each other
    CommonLevel(RaftServer.Division division, int own, Parameters parameters) {
        this.own = own;
        this.division = division;
        this.parameters = parameters;
    }

    /// {@return the newest level that all members understand; empty when one of them is silent}
    OptionalInt ask() {
        Collection<RaftPeer> members = division.getRaftConf().getAllPeers();
        if (members.size() == 1) {
            return OptionalInt.of(own);
        }
        int common = own;
        try (RaftClient client = client(members)) {
            for (RaftPeer member : members) {
                Message answer =
                        client.io().sendStaleRead(Message.EMPTY, 0, member.getId()).getMessage();
                common = Math.min(common, Integer.parseInt(answer.getContent().toStringUtf8()));
            }
            return OptionalInt.of(common);
        } catch (IOException | RuntimeException silent) {
            LOG.debug("Not every controller reports its feature level", silent);
            return OptionalInt.empty();
        }
    }

    /// {@return who puts questions to these members; the caller closes it}
    RaftClient client(Collection<RaftPeer> members) {
        RaftProperties properties = new RaftProperties();
        RaftConfigKeys.Rpc.setType(properties, SupportedRpcType.GRPC);
        RaftGroupId group = division.getMemberId().getGroupId();
        // The other addresses of a member are those of its own faces, not of Ratis'.
        RaftPeer[] peers =
                members.stream()
                        .map(peer ->
                                RaftPeer.newBuilder()
                                        .setId(peer.getId())
                                        .setAddress(peer.getAddress())
                                        .build())
                        .toArray(RaftPeer[]::new);
        return RaftClient.newBuilder()
                .setProperties(properties)
                .setParameters(parameters)
                .setRaftGroup(RaftGroup.valueOf(group, peers))
                .setRetryPolicy(RetryPolicies.noRetry())
                .build();
    }
}
