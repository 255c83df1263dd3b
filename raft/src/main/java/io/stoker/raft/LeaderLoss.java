package io.stoker.raft;

import static io.stoker.raft.PreVotes.envelope;
import static io.stoker.raft.PreVotes.lastEntry;

import io.stoker.raft.api.JournalMember;
import io.stoker.raft.storage.Seat;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.apache.ratis.grpc.server.GrpcServices;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.thirdparty.io.grpc.Attributes;
import org.apache.ratis.thirdparty.io.grpc.ServerTransportFilter;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Starts an election sooner than Ratis, whose timer takes one to four election timeouts.
///
/// - When the leader's process dies, its connections close and nothing listens at its address. The
///   followers compare their logs at once, and the one that is furthest stands.
/// - After an election timeout of silence, the followers ask for pre-votes in turn, and the first
///   whom a majority would elect stands.
/// - A member that knows no leader, as after a start, does so without waiting for the timeout.
///
/// Among equals the lead goes round by name. So it does not return to the member that died last,
/// which may still be applying its log, has compiled nothing yet, and may die again.
final class LeaderLoss extends ServerTransportFilter implements GrpcServices.Customizer {

    private static final int PROBE_MILLIS = 200;
    private static final long TURN_MILLIS = 200;
    private static final long SUSPECT_MILLIS = 2 * RatisSettings.HEARTBEAT_MILLIS;
    private static final long ASK_AGAIN_NANOS = 500_000_000L;
    private static final int LOOKS = 4;
    private static final long LOOK_AGAIN_NANOS = 50_000_000;
    private static final Logger LOG = LoggerFactory.getLogger(LeaderLoss.class);

    private final AtomicBoolean looking = new AtomicBoolean();
    private long greetedUnder = -1;
    private boolean askedOverdue;
    private long askedAt = System.nanoTime() - ASK_AGAIN_NANOS;
    private volatile @Nullable RaftServer server;
    private volatile RaftServer.@Nullable Division division;
    private final LeaderMessages messages = new LeaderMessages(() -> division);

    LeaderMessages messages() {
        return messages;
    }

    /// Sets whose leader is watched; nothing happens before.
    void watch(RaftServer ofServer, RaftServer.Division ofDivision) {
        server = ofServer;
        division = ofDivision;
    }

    @Override
    public NettyServerBuilder customize(
            NettyServerBuilder builder, EnumSet<GrpcServices.Type> types) {
        return builder.addTransportFilter(this).intercept(messages).intercept(new NoOutsiders());
    }

    @Override
    public void transportTerminated(Attributes connection) {
        lookSoon(LOOKS);
    }

    /// Called several times a second, by one thread.
    void checkSilence() {
        RaftServer.Division own = Objects.requireNonNull(division);
        long agoMillis = electionTimerMillis(own);
        boolean overdue = overdue(own);
        if (agoMillis < RatisSettings.HEARTBEAT_MILLIS) {
            greet(own);
        }
        boolean due = System.nanoTime() - askedAt > ASK_AGAIN_NANOS || overdue && !askedOverdue;
        if (due && (agoMillis > SUSPECT_MILLIS || leaderRemoved(own)) && lookSoon(1)) {
            askedAt = System.nanoTime();
            askedOverdue = overdue;
        }
    }

    /// {@return whether this member has waited long enough for a leader, and it is its turn}
    private static boolean overdue(RaftServer.Division own) {
        long timeout =
                own.getInfo().getLeaderId() == null
                        ? SUSPECT_MILLIS
                        : RatisSettings.electionMillis(own);
        return electionTimerMillis(own) > timeout + TURN_MILLIS * before(own);
    }

    /// Ratis lets a leader that has removed itself send heartbeats for another election timeout.
    static boolean leaderRemoved(RaftServer.Division own) {
        RaftPeerId leader = own.getInfo().getLeaderId();
        RaftConfiguration members = own.getRaftConf();
        return leader != null
                && members.getPeer(leader) == null
                && own.getRaftLog().getLastCommittedIndex() >= members.getLogEntryIndex();
    }

    /// {@return how many followers have their turn before this one}
    private static long before(RaftServer.Division own) {
        String leader = String.valueOf(own.getInfo().getLeaderId());
        return own.getRaftConf().getCurrentPeers().stream()
                .map(peer -> peer.getId().toString())
                .filter(id ->
                        !id.equals(leader) && turns(leader).compare(id, own.getId().toString()) < 0)
                .count();
    }

    private static Comparator<String> turns(String leader) {
        return Comparator.comparing((String id) -> id.compareTo(leader) < 0)
                .thenComparing(Comparator.naturalOrder());
    }

    /// Followers say nothing to each other until they need a leader, and shall not begin with a
    /// handshake then. So they ask each other once under each leader, and each set of members.
    private void greet(RaftServer.Division own) {
        RaftPeerId leader = own.getInfo().getLeaderId();
        long members = own.getRaftConf().getLogEntryIndex();
        if (leader != null
                && own.getInfo().isAlive()
                && own.getInfo().isFollower()
                && members != greetedUnder) {
            greetedUnder = members;
            new PreVotes(own, leader);
        }
    }

    /// {@return whether a look began}
    private boolean lookSoon(int looks) {
        RaftServer.Division own = division;
        if (own != null
                && own.getInfo().isAlive()
                && own.getInfo().isFollower()
                && looking.compareAndSet(false, true)) {
            // Virtual threads would wait in line with the requests that wait for a leader.
            Thread.ofPlatform()
                    .daemon()
                    .name("journal-election")
                    .start(() -> {
                        try {
                            look(own, looks);
                        } finally {
                            looking.set(false);
                        }
                    });
            return true;
        }
        return false;
    }

    private void look(RaftServer.Division own, int looks) {
        RaftPeerId leader = leaderOrSelf(own);
        try {
            // A dying process closes its sockets one by one, and its last entries may still be
            // under way.
            for (int look = 0; look < looks && mayReplace(own, leader); look++) {
                if (shouldStand(own, leader) && mayReplace(own, leader)) {
                    LOG.info(
                            "{}; this controller starts an election",
                            leader.equals(own.getId())
                                    ? "There is no leader"
                                    : "The leader " + Seat.name(leader.toString()) + " is gone");
                    stand(own, leader);
                    return;
                }
                LockSupport.parkNanos(LOOK_AGAIN_NANOS);
            }
        } catch (IOException | IllegalStateException | InterruptedException waitsForSilence) {
            LOG.info("No election at once: {}", waitsForSilence.toString());
        }
    }

    private static RaftPeerId leaderOrSelf(RaftServer.Division own) {
        return Objects.requireNonNullElse(own.getInfo().getLeaderId(), own.getId());
    }

    /// In a term without entries an election is under way, which may wait for slow disks.
    private static boolean mayReplace(RaftServer.Division own, RaftPeerId leader) {
        return own.getInfo().isFollower()
                && leader.equals(leaderOrSelf(own))
                && own.getRaftConf().getPeer(own.getId()) != null
                && lastEntry(own).getTerm() == own.getInfo().getCurrentTerm();
    }

    private static boolean shouldStand(RaftServer.Division own, RaftPeerId leader)
            throws InterruptedException {
        boolean gone =
                leaderRemoved(own)
                        || !leader.equals(own.getId())
                                && own.getRaftConf().getPeer(leader) instanceof RaftPeer peer
                                && gone(peer);
        if (!gone && !overdue(own)) {
            return false;
        }
        List<RequestVoteReplyProto> answers = new PreVotes(own, leader).await();
        if (answers.stream().anyMatch(one -> one.getTerm() > own.getInfo().getCurrentTerm())) {
            return false;
        }
        long votes = answers.stream().filter(one -> one.getServerReply().getSuccess()).count();
        // The leader may have come back while answers were waited for.
        return gone && furthest(own, leader, answers)
                || PreVotes.majority(own, votes) && overdue(own);
    }

    /// {@return whether the machine answers, and says that nobody listens}
    private static boolean gone(RaftPeer peer) {
        JournalMember member = RatisSettings.member(peer);
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(member.host(), member.port()), PROBE_MILLIS);
            return false;
        } catch (ConnectException refused) {
            return true;
        } catch (IOException unknown) {
            return false;
        }
    }

    /// {@return whether enough of the others answer, and none of them has more entries, or as many
    /// and its turn before this one}
    private static boolean furthest(
            RaftServer.Division own, RaftPeerId leader, List<RequestVoteReplyProto> answers) {
        Standing self = new Standing(lastEntry(own), own.getId().toString());
        Comparator<Standing> order = Standing.after(leader.toString());
        return PreVotes.majority(own, answers.size())
                && answers.stream().allMatch(other -> order.compare(self, Standing.of(other)) < 0);
    }

    /// {@return the time since the leader's last message or this member's last vote; 0 unless it
    /// follows}
    private static long electionTimerMillis(RaftServer.Division own) {
        var role = own.getInfo().getRoleInfoProto();
        if (!role.hasFollowerInfo()) {
            return 0;
        }
        var leader = role.getFollowerInfo().getLeaderInfo();
        return leader.hasId() ? leader.getLastRpcElapsedTimeMs() : role.getRoleElapsedTimeMs();
    }

    /// How far a member is.
    record Standing(TermIndex last, String id) {

        static Standing of(RequestVoteReplyProto reply) {
            return new Standing(
                    TermIndex.valueOf(reply.getLastEntry()),
                    reply.getServerReply().getReplyId().toStringUtf8());
        }

        /// {@return the order in which members should follow this leader}
        static Comparator<Standing> after(String leader) {
            return Comparator.comparing(Standing::last)
                    .reversed()
                    .thenComparing(Standing::id, turns(leader));
        }
    }

    /// Tells the own server what a leader that hands over would tell it.
    private void stand(RaftServer.Division own, RaftPeerId leader) throws IOException {
        Objects.requireNonNull(server).startLeaderElection(call(own, leader, own.getId()));
    }

    /// Tells a follower to stand. Ratis itself hands over no lead before its leader has applied the
    /// log.
    ///
    /// @return whether it does; not while it lacks entries
    boolean callToStand(RaftPeerId follower) {
        RaftServer.Division own = Objects.requireNonNull(division);
        try {
            return Objects.requireNonNull(server)
                    .getServerRpc()
                    .startLeaderElection(call(own, own.getId(), follower))
                    .getServerReply()
                    .getSuccess();
        } catch (IOException | RuntimeException silent) {
            LOG.debug("A follower could not be asked to start an election", silent);
            return false;
        }
    }

    private static StartLeaderElectionRequestProto call(
            RaftServer.Division own, RaftPeerId leader, RaftPeerId follower) {
        return StartLeaderElectionRequestProto.newBuilder()
                .setServerRequest(envelope(own, leader, follower))
                .setLeaderLastEntry(lastEntry(own).toProto())
                .build();
    }
}
