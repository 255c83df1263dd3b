package io.stoker.agent.mpi;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/// What a server and the [Coordinator] send each other.
///
/// @param members the ranks of a fence
/// @param route of a [Kind#RELAY]
record Message(
        Kind kind, int rank, int number, BitSet members, byte[] data, List<FenceTree.Hop> route) {

    Message(Kind kind, int rank, int number, BitSet members, byte[] data) {
        this(kind, rank, number, members, data, List.of());
    }

    /// As the rank of a fence: all of its members on the sender's node.
    static final int WHOLE_NODE = -1;

    /// Limit of what the ranks exchange in one fence.
    static final int MAX_BYTES = 256 << 20;

    enum Kind {
        /// A server's first message. `number` is its node; the text says why it has no PMIx. `rank`
        /// is the port of its [FenceTree], or 0.
        JOIN,
        INITIALIZED,
        FINALIZED,
        /// `number` is the exit code.
        EXITED,
        /// `number` is the exit code, and the text the rank's own message.
        ABORTED,
        /// To the coordinator, a rank has entered it; from there, all have.
        FENCE,
        /// A complete fence, to pass on along its route. To the coordinator: that has failed.
        RELAY,
        /// Node `number` asks for what a rank has published (direct modex).
        FETCH,
        /// The answer for node `number`, without data where there is none.
        FETCHED,
        /// The step is over, with exit code `number` and a cause or warning.
        END
    }

    static Message of(Kind kind, int rank, int number, String text) {
        return new Message(kind, rank, number, new BitSet(), text.getBytes(StandardCharsets.UTF_8));
    }

    static Message fence(int rank, BitSet members, byte[] data) {
        return new Message(Kind.FENCE, rank, 0, members, data);
    }

    String text() {
        return new String(data, StandardCharsets.UTF_8);
    }

    void write(DataOutputStream out) throws IOException {
        out.writeUTF(kind.name());
        out.writeInt(rank);
        out.writeInt(number);
        for (byte[] bytes : List.of(members.toByteArray(), data)) {
            out.writeInt(bytes.length);
            out.write(bytes);
        }
        if (kind == Kind.RELAY) {
            out.writeInt(route.size());
            for (FenceTree.Hop hop : route) {
                out.writeInt(hop.node());
                out.writeUTF(hop.address());
                out.writeInt(hop.port());
            }
        }
        out.flush();
    }

    static Message read(DataInputStream in) throws IOException {
        Kind kind = kind(in.readUTF());
        return new Message(
                kind,
                in.readInt(),
                in.readInt(),
                BitSet.valueOf(bytes(in)),
                bytes(in),
                kind == Kind.RELAY ? route(in) : List.of());
    }

    private static List<FenceTree.Hop> route(DataInputStream in) throws IOException {
        List<FenceTree.Hop> route = new ArrayList<>();
        for (int left = in.readInt(); left > 0; left--) {
            route.add(new FenceTree.Hop(in.readInt(), in.readUTF(), in.readInt()));
        }
        return route;
    }

    /// {@return the same complete fence, for its receiver and these others}
    Message along(List<FenceTree.Hop> hops) {
        return new Message(
                hops.isEmpty() ? Kind.FENCE : Kind.RELAY, rank, number, members, data, hops);
    }

    private static Kind kind(String name) throws IOException {
        try {
            return Kind.valueOf(name);
        } catch (IllegalArgumentException unknown) {
            throw new IOException(
                    "expected a kind of message, found %.20s".formatted(name), unknown);
        }
    }

    private static byte[] bytes(DataInputStream in) throws IOException {
        int length = in.readInt();
        if (length < 0 || length > MAX_BYTES) {
            throw new IOException(
                    "expected at most %d bytes in a fence, found %d".formatted(MAX_BYTES, length));
        }
        // Memory grows with what arrives, not with what is announced.
        byte[] bytes = in.readNBytes(length);
        if (bytes.length < length) {
            throw new EOFException();
        }
        return bytes;
    }
}
