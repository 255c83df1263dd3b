package io.stoker.client.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.stoker.api.Parts;
import java.io.ByteArrayInputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class PartsTest {
    private static final byte[] TEXT = {'"', '\n', 0};
    private static final byte[] BODY =
            Parts.join("{\"a\":1}".getBytes(StandardCharsets.UTF_8), List.of(new byte[0], TEXT));

    private static ServerClient.Reply read(byte[] body) {
        var in = new ByteArrayInputStream(body);
        Transport transport =
                (_, _) -> new Transport.Answer(200, Map.of("content-type", Parts.CSV), in, in);
        return new ServerClient(
                        Map.of(URI.create("http://127.0.0.1"), Optional.empty()),
                        transport,
                        _ -> {})
                .read("/api/v1/jobs", Map.of());
    }

    @Test
    void partsArriveUnchanged() {
        ServerClient.Reply reply = read(BODY);

        assertThat(reply.body().at("a").whole()).isEqualTo(1);
        assertThat(reply.parts()).containsExactly(new byte[0], TEXT);
    }

    @Test
    void aReplyThatEndsInAPartOrItsLengthIsAnError() {
        for (int length : new int[] {0, 5, BODY.length - 5, BODY.length - 1}) {
            assertThatThrownBy(() -> read(Arrays.copyOf(BODY, length)))
                    .isInstanceOf(ClientException.class)
                    .hasMessageContaining("cut off");
        }
    }
}
