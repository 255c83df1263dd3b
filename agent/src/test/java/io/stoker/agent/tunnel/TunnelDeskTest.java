package io.stoker.agent.tunnel;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.grpc.stub.StreamObserver;
import io.stoker.protocol.proto.AgentsGrpc;
import io.stoker.protocol.proto.OpenTunnel;
import io.stoker.protocol.proto.TunnelBytes;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class TunnelDeskTest extends AgentsGrpc.AgentsImplBase {
    private final BlockingQueue<String> secrets = new LinkedBlockingQueue<>();

    @Test
    void aRepeatedRequestOpensNoSecondTunnel() throws Exception {
        String name = InProcessServerBuilder.generateName();
        var server = InProcessServerBuilder.forName(name).addService(this).build().start();
        var channel = InProcessChannelBuilder.forName(name).build();
        var timer = new ScheduledThreadPoolExecutor(1);
        // A request of an unknown kind touches no worker.
        try (var desk = new TunnelDesk(null, null, null, timer, _ -> {})) {
            timer.shutdownNow();
            for (String secret : List.of("a", "a", "b")) {
                var request = OpenTunnel.newBuilder().setSecret(ByteString.copyFromUtf8(secret));
                desk.open(channel, request.setKind("unknown").build());
            }

            assertThat(List.of(secrets.take(), secrets.take())).containsExactlyInAnyOrder("a", "b");
            assertThat(secrets.poll(200, TimeUnit.MILLISECONDS)).isNull();
        } finally {
            channel.shutdownNow();
            server.shutdownNow();
        }
    }

    /// Notes a call's first message, and leaves the call open.
    @Override
    public StreamObserver<TunnelBytes> tunnel(StreamObserver<TunnelBytes> toAgent) {
        return new StreamObserver<>() {
            private boolean first = true;

            @Override
            public void onNext(TunnelBytes message) {
                if (first) {
                    secrets.add(message.getData().toStringUtf8());
                }
                first = false;
            }

            @Override
            public void onError(Throwable failure) {}

            @Override
            public void onCompleted() {}
        };
    }
}
