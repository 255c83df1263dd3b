package io.stoker.server.notify;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DeliveryTest {

    @Test
    void theSignatureCoversIdTimeAndBody() {
        var delivery =
                new Delivery(
                        "one",
                        URI.create("http://127.0.0.1/hook"),
                        "key",
                        "{}".getBytes(StandardCharsets.UTF_8));

        // From Python's hmac over "one.7.{}".
        assertThat(
                        delivery.request(Instant.ofEpochSecond(7))
                                .build()
                                .headers()
                                .firstValue("webhook-signature"))
                .contains("v1,0JerpBrhB0dG+XjczVqZ002lmHXQgIBzWkZNNt9Ve/Q=");
    }

    @ParameterizedTest
    @CsvSource({"20,20", "99999,600", "'Thu, 01 Jan 1970 00:01:30 GMT',90", "soon,0"})
    void retryAfterIsSecondsOrADate(String header, long seconds) {
        assertThat(Delivery.waitSeconds(header, Instant.EPOCH)).isEqualTo(seconds);
    }
}
