package io.stoker.server.agents;

import com.google.protobuf.ByteString;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.stoker.model.edge.Duplex;
import io.stoker.protocol.net.TunnelStream;
import io.stoker.protocol.proto.OpenTunnel;
import io.stoker.protocol.proto.ToAgent;
import io.stoker.protocol.proto.TunnelBytes;
import io.stoker.server.port.TunnelRequest;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/// Asks agents to open tunnels, and matches their calls to the requests by a secret.
final class Tunnels {

    private static final int TIMEOUT_SECONDS = 10;
    private static final int SECRET_BYTES = 24;

    private final Reconnects sessions;
    private final Map<ByteString, CompletableFuture<Duplex>> waiting = new ConcurrentHashMap<>();
    private final SecureRandom random = new SecureRandom();

    Tunnels(Reconnects sessions) {
        this.sessions = sessions;
    }

    CompletableFuture<Duplex> open(TunnelRequest request) {
        AgentSession session = sessions.await(request.nodeId());
        if (session == null) {
            return CompletableFuture.failedFuture(new IOException("its node is not connected"));
        }
        byte[] bytes = new byte[SECRET_BYTES];
        random.nextBytes(bytes);
        ByteString secret = ByteString.copyFrom(bytes);
        CompletableFuture<Duplex> opened = new CompletableFuture<>();
        waiting.put(secret, opened);
        ToAgent order =
                ToAgent.newBuilder()
                        .setOpenTunnel(
                                OpenTunnel.newBuilder()
                                        .setSecret(secret)
                                        .setKind(request.kind())
                                        .setJobId(request.jobId())
                                        .setEpoch(request.epoch())
                                        .setRank(request.rank())
                                        .setArgument(request.argument()))
                        .build();
        sessions.ask(request.nodeId(), session, order, opened);
        return opened.orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .whenComplete((_, _) -> waiting.remove(secret));
    }

    static TunnelStream stream(StreamObserver<TunnelBytes> toAgent) {
        ServerCallStreamObserver<TunnelBytes> call =
                (ServerCallStreamObserver<TunnelBytes>) toAgent;
        call.disableAutoRequest();
        // With a handler, the end of a cancelled call throws nothing.
        call.setOnCancelHandler(() -> {});
        TunnelStream stream = new TunnelStream(call, call::onCompleted);
        call.request(TunnelStream.WINDOW);
        return stream;
    }

    StreamObserver<TunnelBytes> accept(StreamObserver<TunnelBytes> toAgent) {
        TunnelStream stream = stream(toAgent);
        return new StreamObserver<>() {
            private boolean first = true;

            @Override
            public void onNext(TunnelBytes message) {
                if (!first) {
                    stream.onNext(message);
                    return;
                }
                first = false;
                CompletableFuture<Duplex> opened = waiting.remove(message.getData());
                Duplex duplex = stream.duplex();
                if (opened == null || !opened.complete(duplex)) {
                    duplex.close();
                }
            }

            @Override
            public void onError(Throwable failure) {
                stream.onError(failure);
            }

            @Override
            public void onCompleted() {
                stream.onCompleted();
            }
        };
    }

    /// Ends the open requests, because the agents have left for another leader.
    void abort() {
        waiting.values()
                .forEach(one ->
                        one.completeExceptionally(new IOException("the leader has changed")));
    }
}
