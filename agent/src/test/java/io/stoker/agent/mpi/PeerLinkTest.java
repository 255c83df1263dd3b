package io.stoker.agent.mpi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.stoker.protocol.net.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import org.junit.jupiter.api.Test;

class PeerLinkTest {
    @Test
    void onlyServersOfTheSameStepConnect() throws IOException {
        try (ServerSocket port =
                new ServerSocket(FreePorts.next(), 1, InetAddress.ofLiteral("127.0.0.1"))) {
            Contact contact = Contact.create("127.0.0.1", port.getLocalPort());
            Listener.start(
                    port,
                    socket -> {
                        PeerLink link = new PeerLink(socket, contact, true);
                        link.send(link.receive());
                        link.receive();
                    });

            assertThatThrownBy(() -> PeerLink.connect(Contact.create("127.0.0.1", contact.port())))
                    .hasMessageContaining("does not know the step's secret");
            try (PeerLink link = PeerLink.connect(Contact.parse(contact.text()))) {
                link.send(Message.of(Message.Kind.JOIN, 0, 0, "hello"));
                assertThat(link.receive().text()).isEqualTo("hello");
            }
        }
    }
}
