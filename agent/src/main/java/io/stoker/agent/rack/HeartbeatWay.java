package io.stoker.agent.rack;

import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.StreamObserver;
import io.stoker.agent.trust.PeerSecret;
import io.stoker.protocol.Seal;
import io.stoker.protocol.proto.AggregatorsGrpc;
import io.stoker.protocol.proto.FromAgent;
import io.stoker.protocol.proto.Heartbeat;
import io.stoker.protocol.proto.Registered;
import io.stoker.protocol.proto.Sealed;
import io.stoker.protocol.proto.ToAgent;
import io.stoker.trust.Credentials;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The way that this node's heartbeats take while one stream lasts: the stream itself, or the
/// aggregator that the leader names. It also runs an aggregator while the leader wants that.
///
/// An aggregator is never needed. A heartbeat that it has not answered after half a period goes
/// over the stream, and so do the next ones. Every tenth does anyway, and all after it until one is
/// answered: a node whose stream is dead gets no orders, and must not look alive.
///
/// Safe for use by several threads; the lock is never held while the leader is spoken to.
public final class HeartbeatWay implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(HeartbeatWay.class);
    private static final int DIRECT_EVERY = 10;
    private static final int BUNDLES_A_PERIOD = 5;

    private final String host;
    private final CompletableFuture<InetSocketAddress> bound;
    private final PeerSecret secret;
    private final Seal seal;
    private final int nodeId;
    private final long periodMillis;
    private final Consumer<FromAgent> stream;
    private final Consumer<ToAgent> hearer;

    private Optional<Aggregator> own = Optional.empty();
    private Optional<ManagedChannel> channel = Optional.empty();
    private String aggregator = "";
    private long answered;
    private long shunnedUntil;
    private boolean closed;

    /// @param host the address on which other nodes reach this one
    /// @param credentials absent where all nodes are on one machine
    /// @param registered what the leader began the stream with; it has a key
    /// @param stream sends to the leader
    /// @param hearer gets the leader's answers that an aggregator brought
    public HeartbeatWay(
            String host,
            Optional<Credentials> credentials,
            Registered registered,
            Consumer<FromAgent> stream,
            Consumer<ToAgent> hearer) {
        this.host = host;
        this.bound = resolve(host);
        this.secret = new PeerSecret(credentials);
        secret.set(registered.getPeerSecret());
        this.nodeId = registered.getNodeId();
        this.seal = new Seal(nodeId, registered.getSealKey());
        this.periodMillis = Math.max(BUNDLES_A_PERIOD, registered.getHeartbeatMillis());
        this.stream = stream;
        this.hearer = hearer;
    }

    /// A name server may hang, and heartbeats need this object's lock.
    private static CompletableFuture<InetSocketAddress> resolve(String host) {
        try {
            return CompletableFuture.completedFuture(
                    new InetSocketAddress(InetAddress.ofLiteral(host), 0));
        } catch (IllegalArgumentException aName) {
            return CompletableFuture.supplyAsync(
                    () -> new InetSocketAddress(host, 0),
                    Thread.ofPlatform().daemon().name("stoker-resolver")::start);
        }
    }

    /// Sends a heartbeat, and does not wait.
    public void send(Heartbeat bare) {
        Heartbeat heartbeat = bare.toBuilder().setAggregatesAt(ownAddress()).build();
        Optional<ManagedChannel> through = through(heartbeat);
        if (through.isEmpty()) {
            direct(heartbeat);
            return;
        }
        AggregatorsGrpc.newStub(through.get())
                .withCallCredentials(secret.credentials())
                .withDeadlineAfter(periodMillis / 2, TimeUnit.MILLISECONDS)
                .carry(seal.close(Seal.From.NODE, heartbeat), new Answer(heartbeat));
    }

    private void direct(Heartbeat heartbeat) {
        stream.accept(FromAgent.newBuilder().setHeartbeat(heartbeat).build());
    }

    private synchronized String ownAddress() {
        return own.map(Aggregator::address).orElse("");
    }

    private synchronized Optional<ManagedChannel> through(Heartbeat heartbeat) {
        long sequence = heartbeat.getSequence();
        boolean direct =
                answered != sequence - 1
                        || sequence < shunnedUntil
                        || (sequence + nodeId) % DIRECT_EVERY == 0
                        || heartbeat.getSerializedSize() > Aggregator.MOST_BYTES / 2;
        return direct ? Optional.empty() : channel;
    }

    /// The leader said something.
    public synchronized void heard(ToAgent message) {
        if (message.hasHeartbeatsSeen()) {
            own.ifPresent(one -> one.answered(message.getHeartbeatsSeen()));
        } else if (!closed && message.getHeartbeatSeen().getSequence() > answered) {
            answered = message.getHeartbeatSeen().getSequence();
            aggregate(message.getHeartbeatSeen().getAggregate());
            turnTo(message.getHeartbeatSeen().getAggregator());
        }
    }

    private void aggregate(boolean wanted) {
        if (!wanted) {
            own.ifPresent(Aggregator::close);
            own = Optional.empty();
        } else if (own.isEmpty() && bound.isDone()) {
            try {
                own =
                        Optional.of(
                                new Aggregator(
                                        host,
                                        bound.join(),
                                        secret,
                                        periodMillis / BUNDLES_A_PERIOD,
                                        stream));
                LOG.info("this node carries its neighbours' heartbeats, at {}", ownAddress());
            } catch (IOException anotherWill) {
                LOG.warn("this node cannot be an aggregator: {}", anotherWill.toString());
            }
        }
    }

    private void turnTo(String address) {
        if (address.equals(aggregator)) {
            return;
        }
        aggregator = address;
        shunnedUntil = 0;
        channel.ifPresent(ManagedChannel::shutdown);
        channel = Optional.empty();
        if (address.isEmpty()) {
            return;
        }
        int colon = address.lastIndexOf(':');
        try {
            var line =
                    NettyChannelBuilder.forAddress(
                            address.substring(0, Math.max(0, colon)),
                            Integer.parseInt(address.substring(colon + 1)));
            channel =
                    Optional.of(
                            secret.open(line).maxInboundMessageSize(Aggregator.MOST_BYTES).build());
            // Shakes hands now, and not within the time of the first heartbeat.
            channel.get().getState(true);
        } catch (IllegalArgumentException noAddress) {
            LOG.warn("the aggregator at {} cannot be called: {}", address, noAddress.getMessage());
        }
    }

    /// {@return whether the stream still lasts}
    private synchronized boolean shun(long sequence) {
        shunnedUntil = sequence + DIRECT_EVERY;
        return !closed;
    }

    /// What becomes of one heartbeat at the aggregator.
    private final class Answer implements StreamObserver<Sealed> {
        private final Heartbeat heartbeat;
        private boolean seen;

        Answer(Heartbeat heartbeat) {
            this.heartbeat = heartbeat;
        }

        @Override
        public void onNext(Sealed sealed) {
            seal.open(Seal.From.LEADER, sealed, ToAgent.parser())
                    .filter(answer ->
                            answer.getHeartbeatSeen().getSequence() == heartbeat.getSequence())
                    .ifPresent(answer -> {
                        seen = true;
                        heard(answer);
                        hearer.accept(answer);
                    });
        }

        @Override
        public void onError(Throwable failure) {
            LOG.debug("the aggregator did not answer: {}", failure.getMessage());
            onCompleted();
        }

        @Override
        public void onCompleted() {
            if (!seen && shun(heartbeat.getSequence())) {
                direct(heartbeat);
            }
        }
    }

    @Override
    public synchronized void close() {
        closed = true;
        aggregate(false);
        turnTo("");
    }
}
