package io.stoker.dist.assembly;

import io.stoker.cli.config.Address;
import io.stoker.cli.config.Setting;
import io.stoker.cli.config.Settings;
import io.stoker.protocol.net.FreePorts;
import java.io.IOException;
import java.util.List;

/// Chooses and tries a controller's ports.
final class Ports {
    private Ports() {}

    /// {@return the address itself, or the same host with a free port when its port is 0}
    static Address chosen(Address address) throws IOException {
        if (address.port() != 0) {
            return address;
        }
        if (address.loopback()) {
            // The kernel may give an ephemeral port to a connection before the server binds it.
            return new Address(address.host(), FreePorts.next());
        }
        return new Address(address.host(), FreePorts.probe(address.socketAddress()));
    }

    /// Tries the ports that open after the journal. A controller that led, and then ended for one
    /// of them, would cause a second outage.
    static void requireUsable(Settings settings) throws IOException {
        try {
            FreePorts.probe(settings.address(Setting.RAFT).socketAddress());
        } catch (IOException unusable) {
            return; // The journal reports it, or that another process has the data directory.
        }
        requireUsable(settings, Setting.AGENTS);
        requireUsable(settings, Setting.HTTP);
        if (!List.of("", "off").contains(settings.text(Setting.GATEWAY))) {
            requireUsable(GatewayProcess.placed(settings), Setting.GATEWAY);
        }
    }

    private static void requireUsable(Settings settings, Setting port) throws IOException {
        try {
            FreePorts.probe(settings.address(port).socketAddress());
        } catch (IOException unusable) {
            throw new IOException(
                    "%s port %s cannot be used (%s); choose another with %s HOST:PORT or %s"
                            .formatted(
                                    port.key(),
                                    settings.address(port),
                                    unusable.getMessage(),
                                    port.flag(),
                                    port.variable()),
                    unusable);
        }
    }
}
