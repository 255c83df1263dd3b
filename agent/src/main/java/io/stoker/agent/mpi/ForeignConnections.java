package io.stoker.agent.mpi;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Finds the connections that other users have made to a loopback port of this process.
final class ForeignConnections {
    // Columns of /proc/net/tcp.
    private static final int LOCAL = 1;
    private static final int REMOTE = 2;
    private static final int UID = 7;
    private static final int INODE = 9;

    private final List<String> known = new ArrayList<>();

    /// {@return their file descriptors}
    List<Integer> to(int port, int ownUid) {
        try {
            Map<String, Integer> sockets = sockets();
            // The kernel's table is long on a busy node.
            if (known.containsAll(sockets.keySet())) {
                return List.of();
            }
            List<String> foreign =
                    foreign("0100007F:%04X".formatted(port), Integer.toUnsignedString(ownUid));
            known.clear();
            known.addAll(sockets.keySet());
            sockets.keySet().retainAll(foreign);
            return List.copyOf(sockets.values());
        } catch (IOException unreadable) {
            return List.of();
        }
    }

    private static Map<String, Integer> sockets() throws IOException {
        Map<String, Integer> sockets = new TreeMap<>();
        try (DirectoryStream<Path> all = Files.newDirectoryStream(Path.of("/proc/self/fd"))) {
            for (Path one : all) {
                try {
                    sockets.put(
                            Files.readSymbolicLink(one).toString(),
                            Integer.valueOf(one.getFileName().toString()));
                } catch (NoSuchFileException closedMeanwhile) {
                    // The other connections are still judged.
                }
            }
        }
        return sockets;
    }

    private static List<String> foreign(String server, String ownUid) throws IOException {
        List<String[]> rows = new ArrayList<>();
        for (Path table : List.of(Path.of("/proc/net/tcp"), Path.of("/proc/net/tcp6"))) {
            if (Files.exists(table)) {
                Files.readAllLines(table).stream()
                        .filter(line -> line.contains(server))
                        .forEach(line -> rows.add(line.strip().split(" +")));
            }
        }
        // A closed socket has no inode, and no owner any more.
        List<String> clients =
                rows.stream()
                        .filter(row ->
                                row[REMOTE].endsWith(server)
                                        && !row[UID].equals(ownUid)
                                        && !row[INODE].equals("0"))
                        .map(row -> row[LOCAL])
                        .toList();
        return rows.stream()
                .filter(row -> clients.stream().anyMatch(client -> client.endsWith(row[REMOTE])))
                .map(row -> "socket:[" + row[INODE] + "]")
                .toList();
    }
}
