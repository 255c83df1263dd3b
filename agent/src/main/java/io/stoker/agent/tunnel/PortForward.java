package io.stoker.agent.tunnel;

import io.stoker.agent.core.WorkerKey;
import io.stoker.agent.os.ProcessStat;
import io.stoker.agent.process.WorkerAccess;
import io.stoker.model.edge.Duplex;
import io.stoker.model.edge.Frames;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// One TCP connection to a port of a worker. Workers share their node's network, so the port's
/// listener must be one of this worker's processes.
record PortForward(WorkerAccess workers, WorkerKey key, Frames frames, Runnable used) {

    private static final int CONNECT_MILLIS = 5_000;
    private static final String LISTENING = "0A";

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
        socket.connect(new InetSocketAddress(listener(port), port), CONNECT_MILLIS);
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

    /// {@return where the worker listens on this port} Every listener of the port must be its own,
    /// because one on a narrower address would get the connection.
    private InetAddress listener(int port) throws IOException {
        Map<String, InetAddress> sockets = new LinkedHashMap<>();
        for (Path table : List.of(Path.of("/proc/net/tcp"), Path.of("/proc/net/tcp6"))) {
            for (String line :
                    Files.exists(table) ? Files.readAllLines(table) : List.<String>of()) {
                String[] fields = line.strip().split("\\s+");
                if (fields[3].equals(LISTENING) && fields[1].endsWith(":%04X".formatted(port))) {
                    sockets.put("socket:[" + fields[9] + "]", address(fields[1].split(":")[0]));
                }
            }
        }
        Set<String> foreign = new HashSet<>(sockets.keySet());
        for (ProcessStat process :
                sockets.isEmpty() ? List.<ProcessStat>of() : workers.processes(key)) {
            foreign.removeAll(files(process));
        }
        if (sockets.isEmpty() || !foreign.isEmpty()) {
            throw new IOException(
                    "no process of this worker listens on port %d; start the server in the job, or wait until it is up"
                            .formatted(port));
        }
        InetAddress address = sockets.values().iterator().next();
        return address.isAnyLocalAddress()
                ? InetAddress.ofLiteral(address.getAddress().length == 4 ? "127.0.0.1" : "::1")
                : address;
    }

    /// The kernel prints an address as words of four bytes in the machine's order.
    private static InetAddress address(String hex) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(hex.length() / 2).order(ByteOrder.nativeOrder());
        for (int at = 0; at < hex.length(); at += 8) {
            bytes.putInt(HexFormat.fromHexDigits(hex, at, at + 8));
        }
        return InetAddress.getByAddress(bytes.array());
    }

    private static Set<String> files(ProcessStat process) {
        Set<String> names = new HashSet<>();
        try (DirectoryStream<Path> descriptors =
                Files.newDirectoryStream(Path.of("/proc/" + process.pid() + "/fd"))) {
            for (Path descriptor : descriptors) {
                try {
                    names.add(Files.readSymbolicLink(descriptor).toString());
                } catch (IOException closed) {
                    // The process has closed it meanwhile.
                }
            }
        } catch (IOException | DirectoryIteratorException gone) {
            return Set.of();
        }
        return names;
    }
}
