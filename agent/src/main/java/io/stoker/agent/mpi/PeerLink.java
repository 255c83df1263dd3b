package io.stoker.agent.mpi;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.security.MessageDigest;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/// A connection between two servers of a step. Each side proves that it knows the step's secret,
/// without sending it. Like MPI's own traffic, what follows is not encrypted.
final class PeerLink implements AutoCloseable {
    static final int HANDSHAKE_MILLIS = 30_000;

    private final Socket socket;
    private final DataInputStream in;
    private final DataOutputStream out;

    /// A peer that does not read must not hold up the sender.
    private final ExecutorService writer =
            Executors.newSingleThreadExecutor(Thread.ofVirtual().factory());

    /// @param accepted whether this is the side that listened
    PeerLink(Socket socket, Contact contact, boolean accepted) throws IOException {
        this.socket = socket;
        this.in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
        this.out = new DataOutputStream(new BufferedOutputStream(socket.getOutputStream()));
        socket.setTcpNoDelay(true);
        socket.setKeepAlive(true);
        socket.setSoTimeout(HANDSHAKE_MILLIS);
        byte[] mine = Contact.randomBytes();
        byte[] theirs = swap(mine);
        byte[] proof = swap(contact.sign("accepted=" + accepted, mine, theirs));
        if (!MessageDigest.isEqual(proof, contact.sign("accepted=" + !accepted, theirs, mine))) {
            throw new IOException("the other side does not know the step's secret");
        }
        socket.setSoTimeout(0);
    }

    static PeerLink connect(Contact contact) throws IOException {
        Socket socket = new Socket();
        try {
            socket.connect(
                    new InetSocketAddress(contact.address(), contact.port()), HANDSHAKE_MILLIS);
            return new PeerLink(socket, contact, false);
        } catch (IOException failed) {
            socket.close();
            throw new IOException(
                    "cannot reach the step's first node at %s (%s); allow TCP between the nodes, and check nodeAddress"
                            .formatted(contact, failed.getMessage()),
                    failed);
        }
    }

    InetAddress localAddress() {
        return socket.getLocalAddress();
    }

    private byte[] swap(byte[] bytes) throws IOException {
        out.write(bytes);
        out.flush();
        byte[] answer = new byte[Contact.KEY_BYTES];
        in.readFully(answer);
        return answer;
    }

    /// Queues a message. A broken connection shows in [#receive].
    void send(Message message) {
        writer.submit(() -> {
            message.write(out);
            return message;
        });
    }

    Message receive() throws IOException {
        return Message.read(in);
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
