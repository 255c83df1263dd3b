package io.stoker.raft;

import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.grpc.GrpcFactory;
import org.apache.ratis.grpc.server.GrpcLogAppender;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.rpc.RpcFactory;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.server.protocol.TermIndex;

/// Ratis' transport over gRPC, where a [LeadConfirmation] hears what followers answer their leader.
/// Ratis makes it by the name of its class.
public final class ListeningTransport implements RpcType {

    private static final String LISTENER = "stoker.lead-confirmation";
    private static final long AWAY_PAUSE_NANOS = 10_000_000;

    /// {@return the same parameters, for a server whose followers' answers are heard}
    static Parameters heardBy(LeadConfirmation listener, Parameters parameters) {
        parameters.put(LISTENER, listener, LeadConfirmation.class);
        return parameters;
    }

    @Override
    public String name() {
        return ListeningTransport.class.getName();
    }

    @Override
    public RpcFactory newFactory(Parameters parameters) {
        return new Factory(parameters, parameters.getNonNull(LISTENER, LeadConfirmation.class));
    }

    private static final class Factory extends GrpcFactory {
        private final LeadConfirmation listener;

        Factory(Parameters parameters, LeadConfirmation listener) {
            super(parameters);
            this.listener = listener;
        }

        @Override
        public LogAppender newLogAppender(
                RaftServer.Division server, LeaderState state, FollowerInfo follower) {
            LogAppender appender = new FixedHeartbeats(server, new Ears(state, listener), follower);
            listener.opened(appender);
            return appender;
        }
    }

    /// Ratis would send a heartbeat only twice in an election timeout.
    private static final class FixedHeartbeats extends GrpcLogAppender {
        FixedHeartbeats(RaftServer.Division server, LeaderState state, FollowerInfo follower) {
            super(server, state, follower);
        }

        @Override
        public long getHeartbeatWaitTimeMs() {
            long quiet =
                    Math.min(
                            getFollower().getLastHeartbeatSendTime().elapsedTimeMs(),
                            getFollower().getLastRpcResponseTime().elapsedTimeMs());
            return Math.min(super.getHeartbeatWaitTimeMs(), RatisSettings.HEARTBEAT_MILLIS - quiet);
        }
    }

    /// The leader's state, which hears all answers first.
    private record Ears(LeaderState state, LeadConfirmation listener) implements LeaderState {
        @Override
        public void onAppendEntriesReply(LogAppender appender, AppendEntriesReplyProto reply) {
            state.onAppendEntriesReply(appender, reply);
            listener.replied(appender, reply);
        }

        @Override
        public void restart(LogAppender appender) {
            state.restart(appender);
        }

        @Override
        public AppendEntriesRequestProto newAppendEntriesRequestProto(
                FollowerInfo follower,
                List<LogEntryProto> entries,
                TermIndex previous,
                long callId) {
            return state.newAppendEntriesRequestProto(follower, entries, previous, callId);
        }

        @Override
        public void checkHealth(FollowerInfo follower) {
            state.checkHealth(follower);
            // Called once in each turn of the thread that feeds this follower, which turns up to
            // thousands of times a second for one that is away.
            if (follower.getLastRpcResponseTime().elapsedTimeMs()
                    > 2 * RatisSettings.HEARTBEAT_MILLIS) {
                LockSupport.parkNanos(AWAY_PAUSE_NANOS);
            }
        }

        @Override
        public boolean onFollowerTerm(FollowerInfo follower, long term) {
            return state.onFollowerTerm(follower, term);
        }

        @Override
        public void onFollowerCommitIndex(FollowerInfo follower, long index) {
            state.onFollowerCommitIndex(follower, index);
        }

        @Override
        public void onFollowerSuccessAppendEntries(FollowerInfo follower) {
            state.onFollowerSuccessAppendEntries(follower);
        }

        @Override
        public boolean isFollowerBootstrapping(FollowerInfo follower) {
            return state.isFollowerBootstrapping(follower);
        }
    }
}
