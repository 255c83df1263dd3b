package io.stoker.agent.tunnel;

import io.stoker.agent.core.WorkerKey;
import io.stoker.agent.os.ProcessStat;
import java.io.IOException;
import java.net.InetAddress;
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
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;

/// Finds where a worker listens. Finding a worker's processes reads all of `/proc`, so this
/// remembers which descriptor holds each socket, and later checks only that. Safe for any thread.
final class Listeners {
    private static final String LISTENING = "0A";
    private static final int MAX_REMEMBERED = 4_096;

    /// Reading the kernel's tables of sockets takes milliseconds. They are read again after this
    /// time, because a socket can stop listening and stay open.
    static final long TABLES_NANOS = TimeUnit.SECONDS.toNanos(1);

    private record Listed(Map<String, InetAddress> sockets, long atNanos) {}

    private record Holder(WorkerKey key, ProcessStat process, Path descriptor) {}

    private final Function<WorkerKey, List<ProcessStat>> processes;

    /// By the name of the socket, which has its inode.
    private final Map<String, Holder> holders = new ConcurrentHashMap<>();

    private final Map<Integer, Listed> byPort = new ConcurrentHashMap<>();
    private final LongSupplier nanos;

    Listeners(Function<WorkerKey, List<ProcessStat>> processes, LongSupplier nanos) {
        this.nanos = nanos;
        this.processes = processes;
    }

    /// {@return where the worker listens on this port} Every listener of the port must be its own,
    /// because one on a narrower address would get the connection.
    InetAddress find(WorkerKey key, int port) throws IOException {
        long now = nanos.getAsLong();
        byPort.values().removeIf(listed -> now - listed.atNanos() >= TABLES_NANOS);
        if (byPort.get(port) instanceof Listed listed
                && listed.sockets().keySet().stream().allMatch(one -> isStillHeld(key, one))) {
            return first(listed.sockets());
        }
        Map<String, InetAddress> sockets = sockets(port);
        Set<String> foreign = new HashSet<>(sockets.keySet());
        foreign.removeIf(socket -> isStillHeld(key, socket));
        if (!foreign.isEmpty()) {
            processes.apply(key).forEach(process -> removeHeld(key, process, foreign));
        }
        if (sockets.isEmpty() || !foreign.isEmpty()) {
            throw new IOException(
                    "no process of this worker listens on port %d; start the server in the job, or wait until it is up"
                            .formatted(port));
        }
        byPort.put(port, new Listed(sockets, now));
        return first(sockets);
    }

    private static InetAddress first(Map<String, InetAddress> sockets) {
        InetAddress address = sockets.values().iterator().next();
        return address.isAnyLocalAddress()
                ? InetAddress.ofLiteral(address.getAddress().length == 4 ? "127.0.0.1" : "::1")
                : address;
    }

    private static Map<String, InetAddress> sockets(int port) throws IOException {
        Map<String, InetAddress> sockets = new LinkedHashMap<>();
        String ending = ":%04X".formatted(port);
        for (Path table : List.of(Path.of("/proc/net/tcp"), Path.of("/proc/net/tcp6"))) {
            for (String line :
                    Files.exists(table) ? Files.readAllLines(table) : List.<String>of()) {
                if (line.contains(ending)) {
                    String[] fields = line.strip().split("\\s+");
                    if (fields[3].equals(LISTENING) && fields[1].endsWith(ending)) {
                        sockets.put("socket:[" + fields[9] + "]", address(fields[1].split(":")[0]));
                    }
                }
            }
        }
        return sockets;
    }

    /// The kernel prints an address as words of four bytes in the machine's order.
    private static InetAddress address(String hex) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(hex.length() / 2).order(ByteOrder.nativeOrder());
        for (int at = 0; at < hex.length(); at += 8) {
            bytes.putInt(HexFormat.fromHexDigits(hex, at, at + 8));
        }
        return InetAddress.getByAddress(bytes.array());
    }

    private boolean isStillHeld(WorkerKey key, String socket) {
        return holders.get(socket) instanceof Holder holder
                && holder.key().equals(key)
                && target(holder.descriptor()).equals(socket)
                && holder.process().alive();
    }

    private void removeHeld(WorkerKey key, ProcessStat process, Set<String> sockets) {
        try (DirectoryStream<Path> descriptors =
                Files.newDirectoryStream(Path.of("/proc/" + process.pid() + "/fd"))) {
            for (Path descriptor : descriptors) {
                String name = target(descriptor);
                if (sockets.remove(name)) {
                    if (holders.size() >= MAX_REMEMBERED) {
                        holders.clear();
                    }
                    holders.put(name, new Holder(key, process, descriptor));
                }
            }
        } catch (IOException | DirectoryIteratorException gone) {
            // The process has ended meanwhile.
        }
    }

    private static String target(Path descriptor) {
        try {
            return Files.readSymbolicLink(descriptor).toString();
        } catch (IOException closed) {
            return "";
        }
    }
}
