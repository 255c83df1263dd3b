package io.stoker.bench.rig;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.protocol.net.FreePorts;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class DelayingProxyIT {

    @Test
    void bytesPassBothWaysInOrderAndAnEndComesAfterThem() throws Exception {
        InetAddress here = InetAddress.getLoopbackAddress();
        try (var port = new ServerSocket(FreePorts.next(), 1, here);
                var proxy =
                        new DelayingProxy(
                                here,
                                new InetSocketAddress(here, port.getLocalPort()),
                                Duration.ofMillis(20));
                var caller = new Socket(here, proxy.port())) {
            byte[] bytes = new byte[50_000];
            new SplittableRandom(1).nextBytes(bytes);

            caller.getOutputStream().write(bytes);
            try (Socket called = port.accept()) {
                called.getOutputStream().write(called.getInputStream().readNBytes(bytes.length));
            }

            assertThat(caller.getInputStream().readAllBytes()).isEqualTo(bytes);
        }
    }
}
