package io.stoker.cli.config;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/// Whose program listens on a port of this machine, as the kernel tells it.
public final class Listener {
    private static final int STATE = 3;
    private static final int OWNER = 7;
    private static final String LISTENING = "0A";

    private Listener() {}

    /// {@return whether a file's secret may be sent to the server: every program that listens on
    /// its port, at whatever address, is of the file's owner or of root, or nothing is known of it}
    static boolean trusted(URI server, Path file) {
        try {
            Object owner = Files.getAttribute(file, "unix:uid");
            return owners(server.getPort()).stream()
                    .allMatch(one -> one.equals("0") || one.equals(owner.toString()));
        } catch (IOException | UnsupportedOperationException notLinux) {
            return true;
        }
    }

    /// {@return the user ids of the programs that listen on a port}
    public static List<String> owners(int port) throws IOException {
        List<String> owners = new ArrayList<>();
        for (Path table : List.of(Path.of("/proc/net/tcp"), Path.of("/proc/net/tcp6"))) {
            for (String line :
                    Files.exists(table) ? Files.readAllLines(table) : List.<String>of()) {
                String[] words = line.strip().split(" +");
                if (listens(words, port)) {
                    owners.add(words[OWNER]);
                }
            }
        }
        return owners;
    }

    private static boolean listens(String[] words, int port) {
        return words.length > OWNER
                && words[STATE].equals(LISTENING)
                && words[1].endsWith(":%04X".formatted(port).toUpperCase(Locale.ROOT));
    }
}
