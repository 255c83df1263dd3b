package io.stoker.dist.assembly;

import io.stoker.cli.config.Address;
import io.stoker.protocol.net.FreePorts;
import java.io.IOException;

/// Chooses ports where the user left the choice.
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
}
