package io.stoker.agent.mpi;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ServerSocket;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Gatherers;

/// Passes a complete fence from server to server. Its data grows with the step, so one sender for
/// all would send the square. Safe to call from any thread.
final class FenceTree {
    /// A step with no more nodes needs no tree.
    static final int FAN_OUT = 16;

    /// Where a server takes fences from other servers.
    record Hop(int node, String address, int port) {}

    private final Contact contact;
    private final Consumer<Message> ranks;
    private final Consumer<Message> coordinator;
    private final Map<Hop, CompletableFuture<PeerLink>> links = new ConcurrentHashMap<>();

    /// @param ranks takes each fence for this node
    FenceTree(Contact contact, Consumer<Message> ranks, Consumer<Message> coordinator) {
        this.contact = contact;
        this.ranks = ranks;
        this.coordinator = coordinator;
    }

    /// {@return at most [#FAN_OUT] parts of a route, in each of which the first serves the rest}
    static List<List<Hop>> branches(List<Hop> route) {
        return route.stream()
                .gather(Gatherers.windowFixed(Math.max(1, Math.ceilDiv(route.size(), FAN_OUT))))
                .toList();
    }

    void listen(ServerSocket port) {
        Listener.start(
                port,
                socket -> {
                    PeerLink parent = new PeerLink(socket, contact, true);
                    while (true) {
                        receive(parent.receive());
                    }
                });
    }

    /// A server that dies later is noticed by the coordinator, which ends the step.
    void receive(Message fence) {
        for (List<Hop> branch : branches(fence.route())) {
            links.computeIfAbsent(
                            branch.getFirst(),
                            hop ->
                                    CompletableFuture.supplyAsync(
                                            () -> connect(hop), Thread::startVirtualThread))
                    .whenComplete((link, unreachable) -> {
                        if (unreachable == null) {
                            link.send(fence.along(branch.subList(1, branch.size())));
                        } else {
                            coordinator.accept(fence.along(branch));
                        }
                    });
        }
        ranks.accept(fence.along(List.of()));
    }

    private PeerLink connect(Hop hop) {
        try {
            return PeerLink.connect(new Contact(hop.address(), hop.port(), contact.secret()));
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }
}
