package io.stoker.agent.rack;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.stoker.protocol.Seal;
import io.stoker.protocol.proto.Bundle;
import io.stoker.protocol.proto.FromAgent;
import io.stoker.protocol.proto.Heartbeat;
import io.stoker.protocol.proto.HeartbeatSeen;
import io.stoker.protocol.proto.Registered;
import io.stoker.protocol.proto.Sealed;
import io.stoker.protocol.proto.ToAgent;
import io.stoker.testing.BlockingCalls;
import io.stoker.trust.Authority;
import io.stoker.trust.Credentials;
import io.stoker.trust.Holder;
import java.nio.file.Path;
import java.security.KeyPair;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/// Two nodes over loopback, one the other's aggregator. The test is their leader.
@Isolated
@Timeout(60)
class HeartbeatWayIT {

    private final ByteString key = Seal.newKey();
    private final BlockingQueue<FromAgent> fromAggregator = new LinkedBlockingQueue<>();
    private final BlockingQueue<FromAgent> fromNode = new LinkedBlockingQueue<>();
    private final BlockingQueue<ToAgent> toNode = new LinkedBlockingQueue<>();
    private Optional<Credentials> credentials = Optional.empty();
    private String host = "127.0.0.1";
    private HeartbeatWay aggregator = way(100, fromAggregator);
    private HeartbeatWay node = way(60_000, fromNode);
    private String address = "";

    private HeartbeatWay way(long periodMillis, BlockingQueue<FromAgent> stream) {
        return new HeartbeatWay(
                host,
                credentials,
                Registered.newBuilder()
                        .setHeartbeatMillis(periodMillis)
                        .setPeerSecret("known")
                        .setSealKey(key)
                        .build(),
                stream::add,
                toNode::add);
    }

    private static Heartbeat beat(long sequence) {
        return Heartbeat.newBuilder().setSequence(sequence).build();
    }

    private ToAgent seen(long sequence) {
        return ToAgent.newBuilder()
                .setHeartbeatSeen(
                        HeartbeatSeen.newBuilder().setSequence(sequence).setAggregator(address))
                .build();
    }

    private void answerWith(Sealed answer) throws InterruptedException {
        Bundle asked = fromAggregator.take().getHeartbeats();
        aggregator.heard(
                ToAgent.newBuilder()
                        .setHeartbeatsSeen(asked.toBuilder().setItems(0, answer))
                        .build());
    }

    @BeforeEach
    void appoint() throws InterruptedException {
        address = "";
        // A name is resolved in the background.
        for (long sequence = 1; address.isEmpty(); sequence++) {
            aggregator.heard(
                    ToAgent.newBuilder()
                            .setHeartbeatSeen(
                                    HeartbeatSeen.newBuilder()
                                            .setSequence(sequence)
                                            .setAggregate(true))
                            .build());
            aggregator.send(beat(2));
            address = fromAggregator.take().getHeartbeat().getAggregatesAt();
        }
        node.heard(seen(1));
    }

    @AfterEach
    void close() {
        node.close();
        aggregator.close();
    }

    @Test
    void aHeartbeatAndItsAnswerGoThroughTheAggregator() throws Exception {
        node.send(beat(2));
        answerWith(new Seal(0, key).close(Seal.From.LEADER, seen(2)));

        assertThat(toNode.take()).isEqualTo(seen(2));
        assertThat(fromNode).isEmpty();
    }

    @Test
    void anAnswerThatTheAggregatorMadeUpRenewsNoLease() throws Exception {
        node.send(beat(2));
        answerWith(new Seal(0, Seal.newKey()).close(Seal.From.LEADER, seen(2)));

        assertThat(fromNode.take().getHeartbeat().getSequence()).isEqualTo(2);
        assertThat(toNode).isEmpty();
    }

    @Test
    void aDeadAggregatorCostsNoHeartbeat() throws Exception {
        aggregator.close();

        node.send(beat(2));

        assertThat(fromNode.take().getHeartbeat().getSequence()).isEqualTo(2);
    }

    @Test
    void aSilentAggregatorCostsNoHeartbeatAndIsLeftAlone() throws Exception {
        node.close();
        node = way(200, fromNode);
        node.heard(seen(1));

        node.send(beat(2));
        assertThat(fromNode.take().getHeartbeat().getSequence()).isEqualTo(2);

        node.heard(seen(2));
        node.send(beat(3));
        assertThat(fromNode).hasSize(1);
    }

    @Test
    void aDeadStreamCannotHideBehindTheAggregator() {
        node.heard(seen(9));

        node.send(beat(10));
        node.send(beat(11));

        assertThat(fromNode).hasSize(2);
    }

    @Test
    void aggregationOverTlsMakesNoBlockingCall(@TempDir Path keys) throws Exception {
        close();
        KeyPair pair = Credentials.newKey();
        Path ca = keys.resolve("ca");
        Credentials.keep(
                keys,
                pair.getPrivate(),
                Authority.open(ca, InstantSource.system())
                        .issue(Holder.node("n1"), pair.getPublic(), List.of()));
        credentials = Optional.of(Credentials.open(keys, ca, InstantSource.system(), _ -> {}));
        host = "localhost";
        // The JDK reads its TLS settings once, which an agent has done before it registers.
        carryOneHeartbeat();

        try (var calls = new BlockingCalls()) {
            var work = new FutureTask<>(this::carryOneHeartbeat);
            Thread.ofPlatform().name("stoker-agent").start(work);

            assertThat(work.get()).isEqualTo(seen(2));
            assertThat(calls.by(name -> name.matches("stoker-(agent|aggregator)|grpc-.*-ELG-.*")))
                    .isEmpty();
        }
    }

    private ToAgent carryOneHeartbeat() throws InterruptedException {
        aggregator = way(100, fromAggregator);
        node = way(60_000, fromNode);
        appoint();
        node.send(beat(2));
        answerWith(new Seal(0, key).close(Seal.From.LEADER, seen(2)));
        ToAgent answer = toNode.take();
        close();
        return answer;
    }
}
