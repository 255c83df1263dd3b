package io.stoker.cli.verb.ssh;

import io.stoker.client.Query;
import io.stoker.model.edge.Frames;
import java.io.EOFException;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BiFunction;

/// Serves one SSH client (RFC 4252 and 4254), and makes a tunnel to the job of each channel. It
/// asks for no key: each tunnel needs this user's token. So a job needs no `sshd`, account or open
/// port.
///
/// @param tunnels opens one of a kind, `exec` or `port`; called from any thread
record SshServer(SshTransport transport, BiFunction<String, Query, Frames> tunnels) {
    private static final int DISCONNECT = 1;
    private static final int SERVICE_REQUEST = 5;
    private static final int SERVICE_ACCEPT = 6;
    private static final int USERAUTH_REQUEST = 50;
    private static final int USERAUTH_SUCCESS = 52;
    private static final int GLOBAL_REQUEST = 80;
    private static final int REQUEST_FAILURE = 82;
    private static final int CHANNEL_OPEN = 90;

    /// Returns when the client has gone.
    void serve() throws IOException {
        Map<Integer, SshChannel> channels = new HashMap<>();
        try {
            for (SshMessage message = transport.read();
                    message.type() != DISCONNECT;
                    message = transport.read()) {
                take(message, channels);
            }
        } catch (EOFException gone) {
            // The same as a disconnect.
        } finally {
            channels.values().forEach(SshChannel::close);
        }
    }

    /// A channel has the same number on both sides.
    private void take(SshMessage message, Map<Integer, SshChannel> channels) {
        switch (message.type()) {
            case SERVICE_REQUEST -> transport.write(SERVICE_ACCEPT, message.text());
            case USERAUTH_REQUEST -> transport.write(USERAUTH_SUCCESS);
            case GLOBAL_REQUEST -> {
                message.text();
                if (message.bool()) {
                    transport.write(REQUEST_FAILURE);
                }
            }
            case CHANNEL_OPEN -> {
                String kind = message.text();
                int number = message.integer();
                var channel = new SshChannel(this, number, message.integer(), message.integer());
                channels.put(number, channel);
                channel.open(kind, message);
            }
            default -> {
                if (message.type() > CHANNEL_OPEN
                        && channels.get(message.integer()) instanceof SshChannel channel) {
                    channel.take(message);
                }
            }
        }
    }
}
