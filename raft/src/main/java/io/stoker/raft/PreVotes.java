package io.stoker.raft;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.util.ProtoUtils;

/// One round of Raft's pre-vote among the followers. Each answer, yes or no, names the member's
/// last entry. A yes restarts that member's election timer.
final class PreVotes {

    /// How long to wait for members that a majority does not need.
    private static final long STRAGGLER_MILLIS = 200;

    private final RaftServer.Division own;
    private final List<RaftPeerId> asked;
    private final BlockingQueue<Optional<RequestVoteReplyProto>> replies =
            new LinkedBlockingQueue<>();

    /// Asks all other members except `leader`, without waiting.
    PreVotes(RaftServer.Division own, RaftPeerId leader) {
        this.own = own;
        this.asked =
                own.getRaftConf().getCurrentPeers().stream()
                        .map(RaftPeer::getId)
                        .filter(id -> !id.equals(leader) && !id.equals(own.getId()))
                        .toList();
        asked.forEach(id -> Thread.ofPlatform().daemon().start(() -> replies.add(ask(id))));
    }

    private Optional<RequestVoteReplyProto> ask(RaftPeerId id) {
        try {
            var request =
                    RequestVoteRequestProto.newBuilder()
                            .setServerRequest(envelope(own, own.getId(), id))
                            .setCandidateTerm(own.getInfo().getCurrentTerm())
                            .setCandidateLastEntry(lastEntry(own).toProto())
                            .setPreVote(true)
                            .build();
            return Optional.of(own.getRaftServer().getServerRpc().requestVote(request));
        } catch (IOException | RuntimeException silent) {
            return Optional.empty();
        }
    }

    /// Waits up to an election timeout for each answer that a majority needs.
    List<RequestVoteReplyProto> await() throws InterruptedException {
        List<RequestVoteReplyProto> answers = new ArrayList<>();
        for (int left = asked.size(); left > 0; left--) {
            long millis =
                    majority(own, answers.size())
                            ? STRAGGLER_MILLIS
                            : RatisSettings.electionMillis(own);
            Optional<RequestVoteReplyProto> reply = replies.poll(millis, TimeUnit.MILLISECONDS);
            if (reply == null) {
                break;
            }
            reply.ifPresent(answers::add);
        }
        return answers;
    }

    static boolean majority(RaftServer.Division own, long others) {
        return 2 * (others + 1) > own.getRaftConf().getCurrentPeers().size();
    }

    static RaftRpcRequestProto envelope(RaftServer.Division own, RaftPeerId from, RaftPeerId to) {
        return RaftRpcRequestProto.newBuilder()
                .setRequestorId(from.toByteString())
                .setReplyId(to.toByteString())
                .setRaftGroupId(
                        ProtoUtils.toRaftGroupIdProtoBuilder(own.getMemberId().getGroupId()))
                .build();
    }

    static TermIndex lastEntry(RaftServer.Division own) {
        TermIndex last = own.getRaftLog().getLastEntryTermIndex();
        if (last != null) {
            return last;
        }
        SnapshotInfo snapshot = own.getStateMachine().getLatestSnapshot();
        return snapshot == null ? TermIndex.INITIAL_VALUE : snapshot.getTermIndex();
    }
}
