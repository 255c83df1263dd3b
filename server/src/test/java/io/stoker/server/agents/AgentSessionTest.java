package io.stoker.server.agents;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.stub.StreamObserver;
import io.stoker.control.Fleet;
import io.stoker.model.Command;
import io.stoker.model.FeatureLevel;
import io.stoker.model.NodeSpec;
import io.stoker.model.Realm;
import io.stoker.model.feature.Capability;
import io.stoker.protocol.WordsCodec;
import io.stoker.protocol.proto.FromAgent;
import io.stoker.protocol.proto.Heartbeat;
import io.stoker.protocol.proto.Register;
import io.stoker.protocol.proto.ToAgent;
import io.stoker.server.http.TestCluster;
import io.stoker.server.shell.LiveShell;
import io.stoker.server.slurm.SlurmCommands;
import io.stoker.server.trust.Refusals;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// An agent of 0.1.0 that is connected while the controllers raise the feature level.
@Timeout(60)
class AgentSessionTest implements StreamObserver<ToAgent> {
    private final BlockingQueue<ToAgent> heard = new LinkedBlockingQueue<>();

    @Test
    void itRegistersAgainAndThenLacksCapabilities() throws Exception {
        try (var cluster = new TestCluster()) {
            LiveShell shell = cluster.controller();
            var endpoint =
                    new AgentsEndpoint(shell, 1_000, 100, new SlurmCommands(shell), new Refusals());
            shell.attach((Fleet) endpoint);
            shell.upToDate().get();
            StreamObserver<FromAgent> stream = register(endpoint);
            assertThat(lacked(shell)).isEmpty();

            cluster.ask(at -> new Command.RaiseFeatureLevel(at, FeatureLevel.RULES));
            stream.onNext(FromAgent.newBuilder().setHeartbeat(Heartbeat.newBuilder()).build());
            assertThat(await(ToAgent::hasRefused).getRefused().getCode())
                    .isEqualTo("register_again");

            register(endpoint);
            assertThat(lacked(shell)).contains(Capability.UPLOADS);
        }
    }

    private static List<Capability> lacked(LiveShell shell) {
        return Capability.in(
                Capability.lackedBy(shell.views().nodeByName("old").orElseThrow().spec()));
    }

    private StreamObserver<FromAgent> register(AgentsEndpoint endpoint)
            throws InterruptedException {
        NodeSpec node = NodeSpec.simulated("old", 1, "H100").withRealm(Realm.REAL);
        var hello = Register.newBuilder().setNode(WordsCodec.encode(node)).setIncarnation("first");
        StreamObserver<FromAgent> stream = endpoint.connect(this);
        stream.onNext(FromAgent.newBuilder().setRegister(hello).build());
        await(ToAgent::hasRegistered);
        return stream;
    }

    private ToAgent await(Predicate<ToAgent> wanted) throws InterruptedException {
        ToAgent next = heard.take();
        return wanted.test(next) ? next : await(wanted);
    }

    @Override
    public void onNext(ToAgent message) {
        heard.add(message);
    }

    @Override
    public void onError(Throwable failure) {
        throw new AssertionError(failure);
    }

    @Override
    public void onCompleted() {}
}
