package io.stoker.gateway.usage;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.model.key.TokenCount;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class WebSocketMeterTest {
    private static final String DONE =
            "{\"response\":{\"usage\":{\"input_tokens\":3,\"output_tokens\":5}}}";

    private final Buffer wire = Buffer.buffer();

    private void frame(int first, String text) {
        wire.appendByte((byte) first);
        if (text.length() < 126) {
            wire.appendByte((byte) text.length());
        } else if (text.length() < 1 << 16) {
            wire.appendByte((byte) 126).appendUnsignedShort(text.length());
        } else {
            wire.appendByte((byte) 127).appendLong(text.length());
        }
        wire.appendString(text);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 7, 1 << 20})
    void eachTextMessageCountsOnceHoweverItIsCut(int step) {
        frame(0x81, "{\"delta\":\"a\"}");
        frame(0x82, DONE);
        frame(0x81, " ".repeat(70_000) + DONE);
        frame(0x01, " ".repeat(200) + DONE.substring(0, 30));
        frame(0x89, "ping");
        frame(0x00, DONE.substring(30));
        frame(0x80, "");
        List<TokenCount> counts = new ArrayList<>();
        WebSocketMeter meter = new WebSocketMeter(counts::add);

        for (int at = 0; at < wire.length(); at += step) {
            meter.pass(wire.slice(at, Math.min(at + step, wire.length())));
        }

        assertThat(counts).hasSize(2).containsOnly(new TokenCount(0, 1, 3, 5, 0));
    }
}
