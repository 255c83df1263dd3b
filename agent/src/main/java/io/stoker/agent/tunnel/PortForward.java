package io.stoker.agent.tunnel;

import io.stoker.agent.core.WorkerKey;
import io.stoker.agent.process.WorkerAccess;
import io.stoker.model.edge.Duplex;
import io.stoker.model.edge.Frames;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.Map;

/// One TCP connection to a port of a worker. Workers share their node's network, so the port's
/// listener must be one of this worker's processes.
record PortForward(
        WorkerAccess workers, Listeners listeners, WorkerKey key, Frames frames, Runnable used) {

    private static final int CONNECT_MILLIS = 5_000;

    void run(String name) throws IOException {
        Map<String, Integer> named = workers.attachments().ports(key);
        int port = name.matches("\\d{1,5}") ? Integer.parseInt(name) : named.getOrDefault(name, 0);
        if (port == 0) {
            throw new IOException(
                    "port: expected a number%s, found %s"
                            .formatted(
                                    named.isEmpty()
                                            ? ""
                                            : " or one of " + String.join(", ", named.keySet()),
                                    name));
        }
        Socket socket = new Socket();
        frames.onClose(
                new Duplex(InputStream.nullInputStream(), OutputStream.nullOutputStream(), socket)
                        ::close);
        socket.connect(new InetSocketAddress(listeners.find(key, port), port), CONNECT_MILLIS);
        socket.setTcpNoDelay(true);
        frames.write(Frames.Type.READY, Integer.toString(port));
        Thread back =
                Thread.startVirtualThread(() -> {
                    try {
                        frames.copy(socket.getInputStream(), Frames.Type.DATA, used);
                        frames.write(Frames.Type.END);
                    } catch (IOException reset) {
                        frames.close();
                    }
                });
        for (Frames.Frame frame = frames.read();
                frame.type() == Frames.Type.DATA;
                frame = frames.read()) {
            used.run();
            socket.getOutputStream().write(frame.bytes());
        }
        socket.shutdownOutput();
        Thread.startVirtualThread(() -> {
            try {
                back.join();
                frames.write(Frames.Type.EXIT, "0");
            } catch (IOException | InterruptedException closed) {
                frames.close();
            }
        });
    }
}
