package io.stoker.raft.api;

import java.util.regex.Pattern;

/// One controller as the others see it. Its addresses travel inside the journal's own
/// configuration, so that every member knows where all others are reached.
///
/// @param name unique in its cluster and for ever: letters, digits, `.`, `_` and `-`
/// @param raft `HOST:PORT` that other members reach it at
/// @param http `HOST:PORT` of its API, empty when it has none
/// @param agents `HOST:PORT` that agents connect to, empty when there is none
public record JournalMember(String name, String raft, String http, String agents) {

    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,62}");

    public JournalMember {
        if (!NAME.matcher(name).matches()) {
            throw new IllegalArgumentException(
                    "controller name: expected 1 to 63 letters, digits, '.', '_' or '-', found '%s'"
                            .formatted(name));
        }
        port(raft);
    }

    /// {@return the same with another name}
    public JournalMember withName(String value) {
        return new JournalMember(value, raft, http, agents);
    }

    /// {@return the host of its Raft address}
    public String host() {
        return raft.substring(0, raft.lastIndexOf(':'));
    }

    /// {@return the port of its Raft address}
    public int port() {
        return port(raft);
    }

    private static int port(String address) {
        int colon = address.lastIndexOf(':');
        try {
            int port = Integer.parseInt(address.substring(colon + 1));
            if (colon > 0 && port >= 1 && port <= 65_535) {
                return port;
            }
        } catch (NumberFormatException notANumber) {
            // Told below.
        }
        throw new IllegalArgumentException(
                "raft: expected HOST:PORT with a port from 1 to 65535, found '%s'"
                        .formatted(address));
    }
}
