package io.stoker.gateway.openai;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.buffer.Buffer;
import org.junit.jupiter.api.Test;

class IdRewriterTest {
    private final IdRewriter rewriter = new IdRewriter(id -> id + "_new");

    @Test
    void holdsOnlyTheEndOfALongValueBack() {
        Buffer sent = rewriter.next(Buffer.buffer("x".repeat(100_000)), false);

        assertThat(sent.length()).isGreaterThan(99_000);
        assertThat(sent.length() + rewriter.next(Buffer.buffer(), true).length())
                .isEqualTo(100_000);
    }
}
