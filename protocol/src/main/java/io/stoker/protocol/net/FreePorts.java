package io.stoker.protocol.net;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;

/// Allocates TCP ports that stay free for the caller, also between a server's stop and its restart.
///
/// A port found by binding port 0 does not: once closed, the kernel may give it to any outgoing
/// connection. These ports lie outside that ephemeral range. Each is reserved by holding the UDP
/// port of the same number, which every other process of the machine sees and which the kernel
/// releases when this process ends. Safe for any thread.
public final class FreePorts {

    private static final int FIRST = 10_000;

    /// The ports of gangs begin at 20,000.
    private static final int LAST = 19_999;

    private static final Path EPHEMERAL_RANGE = Path.of("/proc/sys/net/ipv4/ip_local_port_range");

    /// Also keeps the garbage collector from closing the sockets.
    private static final Collection<DatagramSocket> RESERVATIONS = new ConcurrentLinkedQueue<>();

    private FreePorts() {}

    /// {@return a port that is free on every address, and that no other caller gets while this
    /// process lives}
    public static int next() {
        try {
            return reserveOneOf(candidates(ephemeralRange()));
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    /// Reserves a port that an earlier process gave to a program which may not listen yet.
    public static void keep(int port) {
        try {
            reserve(port);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    /// {@return whether some process has allocated the port, and may be about to listen on it}
    public static boolean isReserved(int port) {
        if (port < FIRST || port > LAST) {
            return false;
        }
        try (var _ = new DatagramSocket(port, InetAddress.getLoopbackAddress())) {
            return false;
        } catch (IOException reserved) {
            return true;
        }
    }

    /// Lets a port be given out again.
    public static void release(int port) {
        for (DatagramSocket reservation : RESERVATIONS) {
            if (reservation.getLocalPort() == port) {
                RESERVATIONS.remove(reservation);
                reservation.close();
            }
        }
    }

    /// {@return the next port as `127.0.0.1:PORT`}
    public static String nextAddress() {
        return "127.0.0.1:" + next();
    }

    /// {@return the port that a server would get at an address}
    ///
    /// The probe does not listen. A process that another thread starts meanwhile has a copy of the
    /// socket for a moment, and a listening copy would keep the server from binding the port.
    ///
    /// @throws BindException if the port is in use
    public static int probe(InetSocketAddress address) throws IOException {
        try (Socket socket = new Socket(Proxy.NO_PROXY)) {
            socket.setReuseAddress(true);
            socket.bind(address);
            return socket.getLocalPort();
        }
    }

    private static String ephemeralRange() throws IOException {
        return Files.isReadable(EPHEMERAL_RANGE)
                ? Files.readAllLines(EPHEMERAL_RANGE).getFirst()
                : "32768 65535";
    }

    /// {@return the ports outside the ephemeral range, or all where that range leaves none}
    static int[] candidates(String ephemeralRange) {
        String[] bounds = ephemeralRange.strip().split("\\s+");
        int low = Integer.parseInt(bounds[0]);
        int high = Integer.parseInt(bounds[1]);
        boolean coversAll = low <= FIRST && high >= LAST;
        return IntStream.rangeClosed(FIRST, LAST)
                .filter(port -> coversAll || port < low || port > high)
                .toArray();
    }

    static int reserveOneOf(int... ports) throws IOException {
        int offset = ThreadLocalRandom.current().nextInt(ports.length);
        for (int i = 0; i < ports.length; i++) {
            int port = ports[(offset + i) % ports.length];
            if (reserve(port)) {
                return port;
            }
        }
        throw new BindException(
                "no free port from %d to %d: stop the programs that use them"
                        .formatted(ports[0], ports[ports.length - 1]));
    }

    private static boolean reserve(int port) throws IOException {
        DatagramSocket reservation;
        try {
            reservation = new DatagramSocket(port, InetAddress.getLoopbackAddress());
        } catch (BindException reserved) {
            return false;
        }
        try {
            probe(new InetSocketAddress(port));
        } catch (BindException inUse) {
            reservation.close();
            return false;
        }
        RESERVATIONS.add(reservation);
        return true;
    }
}
