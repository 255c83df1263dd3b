package io.stoker.agent.mpi;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/// PMI-1 and PMI-2 for a worker's ranks: the values that they share. Each rank has a [PmiSession].
final class PmiService implements RankService {
    /// Clients keep this much room for a value.
    static final int MAX_VALUE_BYTES = 1_024;

    private final MpiStep step;
    private final String key;
    private final Consumer<Message> coordinator;
    private final int port;
    private final Map<String, String> values = new ConcurrentHashMap<>();
    private final Map<String, CompletableFuture<String>> nodeValues = new ConcurrentHashMap<>();
    private final Map<BitSet, CompletableFuture<Message>> fences = new ConcurrentHashMap<>();

    /// @param key what a connection must begin with
    PmiService(MpiStep step, String key, Consumer<Message> coordinator) throws IOException {
        this.step = step;
        this.key = key;
        this.coordinator = coordinator;
        String mapping = mapping(step.nodes());
        // Without it, MPICH compares host names.
        if (mapping.length() < MAX_VALUE_BYTES) {
            values.put("PMI_process_mapping", mapping);
        }
        values.put("universeSize", Integer.toString(step.size()));
        ServerSocket listener =
                new ServerSocket(0, Listener.BACKLOG, InetAddress.ofLiteral("127.0.0.1"));
        this.port = listener.getLocalPort();
        Listener.start(listener, this::serve);
    }

    /// {@return the node of each rank, as blocks of first node, nodes, and ranks on each}
    static String mapping(List<Integer> nodes) {
        List<int[]> blocks = new ArrayList<>();
        int rank = 0;
        while (rank < nodes.size()) {
            int node = nodes.get(rank);
            int run =
                    (int)
                            nodes.subList(rank, nodes.size()).stream()
                                    .takeWhile(one -> one == node)
                                    .count();
            int[] last = blocks.isEmpty() ? new int[3] : blocks.getLast();
            if (last[0] + last[1] == node && last[2] == run) {
                last[1]++;
            } else {
                blocks.add(new int[] {node, 1, run});
            }
            rank += run;
        }
        return blocks.stream()
                .map(one -> "(%d,%d,%d)".formatted(one[0], one[1], one[2]))
                .collect(Collectors.joining(",", "(vector,", ")"));
    }

    private void serve(Socket socket) throws IOException {
        socket.setTcpNoDelay(true);
        socket.setSoTimeout(PeerLink.HANDSHAKE_MILLIS);
        byte[] expected = (key + " ").getBytes(StandardCharsets.US_ASCII);
        if (MessageDigest.isEqual(expected, socket.getInputStream().readNBytes(expected.length))) {
            socket.setSoTimeout(0);
            var wire = new PmiWire(socket.getInputStream(), socket.getOutputStream());
            new PmiSession(this, step, wire, coordinator).serve();
        }
    }

    @Override
    public Map<String, String> variables(int rank) {
        return Map.of(
                "STOKER_PMI_PORT",
                Integer.toString(port),
                "STOKER_PMI_KEY",
                key,
                "PMI_RANK",
                Integer.toString(rank),
                "PMI_SIZE",
                Integer.toString(step.size()),
                "PMI_JOBID",
                step.name());
    }

    /// {@return what this worker's ranks have put, and all others before the last fence}
    Map<String, String> values() {
        return values;
    }

    /// {@return a value that only this worker's ranks see, once it has been put}
    CompletableFuture<String> nodeValue(String name) {
        return nodeValues.computeIfAbsent(name, _ -> new CompletableFuture<>());
    }

    /// Waits until all members have entered, and have each other's new values.
    void fence(int rank, BitSet members, Map<String, String> added) {
        StringBuilder data = new StringBuilder();
        added.forEach((name, value) -> data.append(name).append('\0').append(value).append('\0'));
        CompletableFuture<Message> done =
                fences.computeIfAbsent(members, _ -> new CompletableFuture<>());
        coordinator.accept(
                Message.fence(rank, members, data.toString().getBytes(StandardCharsets.UTF_8)));
        done.join();
    }

    @Override
    public void receive(Message message) {
        CompletableFuture<Message> done = fences.remove(message.members());
        if (done != null) {
            String[] parts = message.text().split("\0", -1);
            for (int i = 0; i + 1 < parts.length; i += 2) {
                values.put(parts[i], parts[i + 1]);
            }
            done.complete(message);
        }
    }
}
