package io.stoker.raft;

import io.stoker.raft.api.JournalException;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.LogAppender;

/// Proves that a member led at a moment after it was asked: a majority answers, in its own term, to
/// what it sent after that. Whoever answers has voted for no later leader yet, and any later leader
/// needs a vote of one of them.
///
/// Ratis has linearizable reads that look like this. But a leader with nothing new to commit
/// answers them by itself, and an idle leader that was paused and replaced would still say yes.
final class LeadConfirmation {
    private static final long PATIENCE_MILLIS = 2_000;

    private final Map<RaftPeerId, LogAppender> appenders = new ConcurrentHashMap<>();
    private final Set<Round> rounds = ConcurrentHashMap.newKeySet();

    /// A new way from a leader to a follower.
    void opened(LogAppender appender) {
        appenders.put(appender.getFollowerId(), appender);
    }

    /// {@return the follower that has written most; empty unless this member leads others}
    Optional<DiskWatch.Follower> furthest() {
        return appenders.values().stream()
                .filter(LogAppender::isRunning)
                .map(one ->
                        new DiskWatch.Follower(
                                one.getFollowerId(), one.getFollower().getMatchIndex()))
                .max(Comparator.comparingLong(DiskWatch.Follower::written));
    }

    /// A follower answered.
    void replied(LogAppender appender, AppendEntriesReplyProto reply) {
        for (Round round : rounds) {
            round.replied(appender, reply);
        }
    }

    /// {@return completes when a majority agreed; fails when this member does not lead}
    CompletableFuture<Void> ask(RaftServer.Division division) {
        if (!division.getInfo().isLeader()) {
            return CompletableFuture.failedFuture(
                    new JournalException("this member does not lead the journal"));
        }
        Round round =
                new Round(division.getInfo().getCurrentTerm(), division.getRaftConf(), division);
        round.count();
        if (round.answer.isDone()) {
            return round.answer;
        }
        List<LogAppender> open =
                appenders.values().stream().filter(LogAppender::isRunning).toList();
        open.forEach(one -> round.asked.put(one.getFollowerId(), one.getCallId()));
        rounds.add(round);
        open.forEach(LogAppender::triggerHeartbeat);
        return round.answer
                .orTimeout(PATIENCE_MILLIS, TimeUnit.MILLISECONDS)
                .whenComplete((_, _) -> rounds.remove(round));
    }

    private static final class Round {
        private final long term;
        private final RaftConfiguration members;
        private final CompletableFuture<Void> answer = new CompletableFuture<>();
        private final Set<RaftPeerId> agreed = ConcurrentHashMap.newKeySet();

        /// The first call to each follower that counts.
        private final Map<RaftPeerId, Long> asked = new ConcurrentHashMap<>();

        Round(long term, RaftConfiguration members, RaftServer.Division self) {
            this.term = term;
            this.members = members;
            agreed.add(self.getId());
        }

        void replied(LogAppender appender, AppendEntriesReplyProto reply) {
            Long first = asked.get(appender.getFollowerId());
            if (first != null
                    && reply.getTerm() == term
                    && reply.getServerReply().getSuccess()
                    && appender.getCallIdComparator()
                                    .compare(reply.getServerReply().getCallId(), first)
                            >= 0
                    && agreed.add(appender.getFollowerId())) {
                count();
            }
        }

        /// While members change, both the old and the new ones must agree.
        void count() {
            if (majority(members.getCurrentPeers()) && majority(members.getPreviousPeers())) {
                answer.complete(null);
            }
        }

        private boolean majority(Collection<RaftPeer> peers) {
            long yes = peers.stream().map(RaftPeer::getId).filter(agreed::contains).count();
            return peers.isEmpty() || 2 * yes > peers.size();
        }
    }
}
