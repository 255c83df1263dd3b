package io.stoker.agent.rack;

import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.stoker.agent.trust.PeerSecret;
import io.stoker.model.edge.Periodic;
import io.stoker.protocol.proto.AggregatorsGrpc;
import io.stoker.protocol.proto.Bundle;
import io.stoker.protocol.proto.FromAgent;
import io.stoker.protocol.proto.Sealed;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// Takes heartbeats from neighbours, sends them to the leader in bundles, and hands the answers
/// back. It judges nobody and vouches for nobody, so neither its death nor a pause of it can have a
/// node taken for dead. Safe for use by several threads.
final class Aggregator extends AggregatorsGrpc.AggregatorsImplBase implements AutoCloseable {

    /// Of one heartbeat; a full bundle of such still fits into one message.
    static final int MOST_BYTES = 64 << 10;

    /// The leader takes no longer bundles.
    private static final int MOST_IN_A_BUNDLE = 128;

    /// Those who wait for older ones have given up.
    private static final int MOST_UNANSWERED = 16;

    private static final int MOST_CALLS = 4;

    private final Consumer<FromAgent> leader;
    private final String host;
    private final Server server;
    private final ScheduledExecutorService timer;
    private final TreeMap<Long, List<StreamObserver<Sealed>>> unanswered = new TreeMap<>();
    private final Bundle.Builder bundle = Bundle.newBuilder();
    private List<StreamObserver<Sealed>> callers = new ArrayList<>();

    /// Listens on a port that is free.
    ///
    /// @param host the address on which this node is reached, and the only one listened on
    /// @param bound that address, resolved
    /// @param gatherMillis time between two bundles
    Aggregator(
            String host,
            InetSocketAddress bound,
            PeerSecret secret,
            long gatherMillis,
            Consumer<FromAgent> leader)
            throws IOException {
        this.leader = leader;
        this.host = host;
        this.server =
                secret.guard(NettyServerBuilder.forAddress(bound))
                        .directExecutor()
                        .maxInboundMessageSize(MOST_BYTES)
                        .maxConcurrentCallsPerConnection(MOST_CALLS)
                        .addService(this)
                        .build()
                        .start();
        this.timer =
                Executors.newSingleThreadScheduledExecutor(
                        Thread.ofPlatform().daemon().name("stoker-aggregator").factory());
        Periodic.schedule(timer, this::send, gatherMillis, gatherMillis, TimeUnit.MILLISECONDS);
    }

    /// {@return where others reach it, HOST:PORT}
    String address() {
        return host + ":" + server.getPort();
    }

    @Override
    public synchronized void carry(Sealed heartbeat, StreamObserver<Sealed> caller) {
        if (callers.size() == MOST_IN_A_BUNDLE) {
            caller.onError(Status.RESOURCE_EXHAUSTED.asException());
            return;
        }
        // With a handler, answering somebody who has given up is no error.
        ((ServerCallStreamObserver<Sealed>) caller).setOnCancelHandler(() -> {});
        bundle.addItems(heartbeat);
        callers.add(caller);
    }

    private void send() {
        take().ifPresent(full -> leader.accept(FromAgent.newBuilder().setHeartbeats(full).build()));
    }

    private synchronized Optional<Bundle> take() {
        if (callers.isEmpty()) {
            return Optional.empty();
        }
        Bundle full = bundle.build();
        bundle.clearItems().setNumber(full.getNumber() + 1);
        unanswered.put(full.getNumber(), callers);
        callers = new ArrayList<>();
        if (unanswered.size() > MOST_UNANSWERED) {
            answered(Bundle.newBuilder().setNumber(unanswered.firstKey()).build());
        }
        return Optional.of(full);
    }

    /// The leader answered a bundle. Who is missing in it gets an empty answer.
    synchronized void answered(Bundle answers) {
        List<StreamObserver<Sealed>> waiting = unanswered.remove(answers.getNumber());
        for (int i = 0; waiting != null && i < waiting.size(); i++) {
            waiting.get(i)
                    .onNext(
                            i < answers.getItemsCount()
                                    ? answers.getItems(i)
                                    : Sealed.getDefaultInstance());
            waiting.get(i).onCompleted();
        }
    }

    @Override
    public void close() {
        timer.shutdownNow();
        server.shutdownNow();
    }
}
