package io.stoker.agent.tunnel;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.stoker.agent.core.WorkerKey;
import io.stoker.agent.os.ProcessStat;
import io.stoker.protocol.net.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// This process is the worker.
class ListenersTest {
    private static final WorkerKey WORKER = new WorkerKey(7, 1, 0);
    private static final InetAddress LOOPBACK = InetAddress.ofLiteral("127.0.0.1");

    private final List<ProcessStat> own =
            new ArrayList<>(ProcessStat.of(ProcessHandle.current().pid()).stream().toList());
    private int searches;
    private long nanos;
    private final Listeners listeners = new Listeners(this::search, () -> nanos);

    private List<ProcessStat> search(WorkerKey key) {
        searches++;
        return key.equals(WORKER) ? own : List.of();
    }

    @Test
    void searchesTheProcessesOnceForManyConnections() throws IOException {
        try (var server = new ServerSocket(FreePorts.next(), 1, LOOPBACK)) {
            for (int connection = 0; connection < 20; connection++) {
                nanos += Listeners.TABLES_NANOS / 4;
                assertThat(listeners.find(WORKER, server.getLocalPort())).isEqualTo(LOOPBACK);
            }

            assertThat(searches).isOne();
            assertThatIOException()
                    .isThrownBy(
                            () -> listeners.find(new WorkerKey(8, 1, 0), server.getLocalPort()));
        }
    }

    @Test
    void refusesALaterListenerThatIsNotTheWorkers() throws IOException {
        try (var first = new ServerSocket(FreePorts.next(), 1, LOOPBACK)) {
            int port = first.getLocalPort();
            listeners.find(WORKER, port);
            own.clear();

            try (var _ = new ServerSocket(port, 1, InetAddress.ofLiteral("127.0.0.2"))) {
                // The tables are not read for each connection.
                assertThat(listeners.find(WORKER, port)).isEqualTo(LOOPBACK);
                nanos += Listeners.TABLES_NANOS;
                assertThatIOException()
                        .isThrownBy(() -> listeners.find(WORKER, port))
                        .withMessageContaining("no process of this worker listens");
            }
        }
    }

    @Test
    void refusesAtOnceWhoHasTakenOverThePort() throws IOException {
        int port = FreePorts.next();
        try (var _ = new ServerSocket(port, 1, LOOPBACK)) {
            listeners.find(WORKER, port);
        }
        own.clear();

        try (var _ = new ServerSocket(port, 1, LOOPBACK)) {
            assertThatIOException().isThrownBy(() -> listeners.find(WORKER, port));
        }
    }
}
