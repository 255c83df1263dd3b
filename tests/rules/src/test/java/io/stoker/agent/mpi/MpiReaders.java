package io.stoker.agent.mpi;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;

/// Lets the fuzz test reach readers that are not public.
public final class MpiReaders {
    private static final MpiStep ONE_RANK = step(List.of("a"), List.of(0));
    private static final MpiStep TWO_NODES = step(List.of("a", "b"), List.of(0, 1, 0));

    private final Coordinator coordinator = new Coordinator(ONE_RANK);
    private final PmiService service;

    /// With one rank, no fence waits.
    public MpiReaders() throws IOException {
        service = new PmiService(ONE_RANK, "key", this::report);
        coordinator.join(0, "", service::receive);
    }

    private static MpiStep step(List<String> hosts, List<Integer> nodes) {
        return new MpiStep("1.0", "auto", hosts, nodes, 0, false, 1, 1, false);
    }

    private void report(Message message) {
        coordinator.receive(0, message);
    }

    /// Serves what a rank sends after its key, up to the end of the input.
    public Object pmi(byte[] requests) throws IOException {
        var wire = new PmiWire(new ByteArrayInputStream(requests), OutputStream.nullOutputStream());
        new PmiSession(service, ONE_RANK, wire, this::report).serve();
        return service;
    }

    /// {@return what the server of a node might send in one step}
    public static byte[] honestMessages(int node) throws IOException {
        var bytes = new ByteArrayOutputStream();
        for (Message message :
                List.of(
                        Message.of(Message.Kind.JOIN, 0, node, "no libpmix"),
                        Message.of(Message.Kind.INITIALIZED, node, 0, ""),
                        Message.fence(node, TWO_NODES.allRanks(), new byte[1]),
                        Message.fence(Message.WHOLE_NODE, TWO_NODES.ranksOn(node), new byte[1]),
                        Message.of(Message.Kind.FETCH, 1 - node, node, ""),
                        Message.of(Message.Kind.FETCHED, node, node, "x"),
                        Message.of(Message.Kind.FINALIZED, 2, 0, ""),
                        Message.of(Message.Kind.EXITED, node, 137, ""),
                        Message.of(Message.Kind.ABORTED, node, 1, "x"),
                        Message.of(Message.Kind.END, node, 1, "x"))) {
            message.write(new DataOutputStream(bytes));
        }
        return bytes.toByteArray();
    }

    /// Serves what a server sends after the handshake, up to the end of the input.
    public static Object messages(byte[] bytes) throws IOException {
        var in = new DataInputStream(new ByteArrayInputStream(bytes));
        var own = new Coordinator(TWO_NODES);
        own.serve(
                () -> {
                    own.tick(100L * (bytes.length - in.available()));
                    return Message.read(in);
                },
                _ -> {},
                "127.0.0.1");
        return own;
    }
}
