package io.stoker.gateway.usage;

import io.stoker.model.key.TokenCount;
import io.vertx.core.buffer.Buffer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Finds the usage and failures in the text messages that an engine sends over a WebSocket (RFC
/// 6455, section 5.2), in constant memory. A server's frames are not masked.
public final class WebSocketMeter {
    private static final int CONTINUATION = 0;
    private static final int TEXT = 1;
    private static final int FIRST_CONTROL = 8;

    private final Consumer<TokenCount> counted;
    private @Nullable UsageScanner message;
    private int headerRead;
    private int headerBytes = 2;
    private long payloadLeft;
    private boolean data;
    private boolean last;
    private boolean failed;

    /// @param counted called for each message that has a count
    public WebSocketMeter(Consumer<TokenCount> counted) {
        this.counted = counted;
    }

    public void pass(Buffer chunk) {
        byte[] bytes = chunk.getBytes();
        int at = 0;
        while (at < bytes.length) {
            if (headerRead < headerBytes) {
                header(bytes[at++] & 0xFF);
            } else {
                int length = (int) Math.min(payloadLeft, bytes.length - at);
                if (data && message != null) {
                    message.scan(bytes, at, at + length);
                }
                at += length;
                payloadLeft -= length;
            }
            if (headerRead == headerBytes && payloadLeft <= 0) {
                endFrame();
            }
        }
    }

    private void header(int next) {
        switch (headerRead++) {
            case 0 -> {
                int opcode = next & 0x0F;
                last = (next & 0x80) != 0;
                data = opcode < FIRST_CONTROL;
                if (data && opcode != CONTINUATION) {
                    message = opcode == TEXT ? new UsageScanner(true) : null;
                }
            }
            case 1 -> {
                int length = next & 0x7F;
                headerBytes = length == 127 ? 10 : length == 126 ? 4 : 2;
                payloadLeft = headerBytes == 2 ? length : 0;
            }
            default -> payloadLeft = payloadLeft << 8 | next;
        }
    }

    private void endFrame() {
        headerRead = 0;
        if (data && last && message instanceof UsageScanner whole) {
            boolean hasCount = whole.endEvent();
            failed = whole.blamesEngine() || failed && !hasCount;
            if (hasCount) {
                counted.accept(whole.count(true, 1, 0, 0));
            }
        }
    }

    /// {@return whether the engine has reported a failure, and finished no answer since}
    public boolean hasFailed() {
        return failed;
    }
}
