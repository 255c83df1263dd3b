package io.stoker.agent.mpi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.stoker.agent.TestWaits;
import io.stoker.protocol.net.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// A coordinator and the trees of 300 servers, which reach each other over sockets.
class FenceTreeTest {
    private static final int NODES = 300;
    private static final int OF_OLDER_RELEASE = 7;
    private static final int UNREACHABLE = 1;

    private final MpiStep step =
            new MpiStep(
                    "1.0",
                    "auto",
                    Collections.nCopies(NODES, "n"),
                    IntStream.range(0, NODES).boxed().toList(),
                    0,
                    false,
                    10,
                    100,
                    false);
    private final Coordinator coordinator = new Coordinator(step);
    private final Contact contact = Contact.create("127.0.0.1", 0);
    private final AtomicInteger sent = new AtomicInteger();
    private final List<Integer> received = new CopyOnWriteArrayList<>();
    private final List<ServerSocket> ports = new ArrayList<>();
    private final CompletableFuture<Message> never = new CompletableFuture<>();

    private void server(int node) throws IOException {
        Consumer<Message> ranks =
                fence ->
                        received.add(
                                fence.kind() == Message.Kind.FENCE && fence.data().length == NODES
                                        ? node
                                        : -1);
        var tree = new FenceTree(contact, ranks, message -> coordinator.receive(node, message));
        ports.add(new ServerSocket(FreePorts.next(), 0, InetAddress.getLoopbackAddress()));
        tree.listen(ports.getLast());
        int port =
                node == OF_OLDER_RELEASE
                        ? 0
                        : node == UNREACHABLE ? FreePorts.next() : ports.getLast().getLocalPort();
        Iterator<Message> says =
                List.of(Message.of(Message.Kind.JOIN, port, node, ""), entry()).iterator();
        Consumer<Message> counted = _ -> sent.incrementAndGet();
        Thread.startVirtualThread(() ->
                assertThatThrownBy(() ->
                                coordinator.serve(
                                        () -> says.hasNext() ? says.next() : never.join(),
                                        counted.andThen(port == 0 ? ranks : tree::receive),
                                        "127.0.0.1"))
                        .isInstanceOf(CancellationException.class));
    }

    private Message entry() {
        return Message.fence(Message.WHOLE_NODE, step.allRanks(), new byte[1]);
    }

    @AfterEach
    void close() throws IOException {
        never.cancel(false);
        for (ServerSocket port : ports) {
            port.close();
        }
    }

    @Test
    void everyServerGetsEachFenceOnceAndTheCoordinatorSendsFew() throws Exception {
        for (int node = 0; node < NODES; node++) {
            server(node);
        }
        TestWaits.await()
                .untilAsserted(() ->
                        assertThat(received).containsExactlyInAnyOrderElementsOf(step.nodes()));
        received.clear();
        sent.set(0);

        step.nodes().forEach(node -> coordinator.receive(node, entry()));

        TestWaits.await()
                .untilAsserted(() ->
                        assertThat(received).containsExactlyInAnyOrderElementsOf(step.nodes()));
        assertThat(sent).hasValue(FenceTree.FAN_OUT + 2);
    }
}
