package io.stoker.server.agents;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.stoker.protocol.proto.ToAgent;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The sending half of an agent's stream. gRPC allows one writer at a time.
final class OutboundStream {

    private static final Logger LOG = LoggerFactory.getLogger(OutboundStream.class);

    private final StreamObserver<ToAgent> toAgent;

    @GuardedBy("this")
    private boolean ended;

    OutboundStream(StreamObserver<ToAgent> toAgent) {
        this.toAgent = toAgent;
    }

    boolean isReady() {
        return !(toAgent instanceof ServerCallStreamObserver<?> call) || call.isReady();
    }

    synchronized void send(ToAgent message, long term) {
        if (!ended) {
            try {
                toAgent.onNext(message.toBuilder().setTerm(term).build());
            } catch (IllegalStateException | StatusRuntimeException gone) {
                ended = true; // What it misses is repeated when the agent connects again.
            }
        }
    }

    synchronized void complete(String who) {
        if (!ended) {
            ended = true;
            try {
                toAgent.onCompleted();
            } catch (IllegalStateException | StatusRuntimeException gone) {
                LOG.debug("the stream of {} was gone already", who);
            }
        }
    }

    synchronized void broken() {
        ended = true;
    }

    synchronized boolean hasEnded() {
        return ended;
    }
}
