package io.stoker.gateway.openai;

import io.vertx.core.buffer.Buffer;
import java.nio.charset.StandardCharsets;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;

/// Replaces the ids of responses in JSON or server-sent events, however the chunks are cut.
/// Generated text never matches, because its quotes are escaped.
public final class IdRewriter {
    private static final Pattern ID =
            Pattern.compile(
                    "(\"(?:id|response_id|previous_response_id)\" ?: ?\")(resp[_-][\\w=-]{1,512})\"");

    /// More than the longest match.
    private static final int MAX_HELD = 600;

    private final UnaryOperator<String> replacement;
    private String held = "";

    public IdRewriter(UnaryOperator<String> replacement) {
        this.replacement = replacement;
    }

    /// {@return what can be sent now} Only an unfinished value waits, never a whole event.
    public Buffer next(Buffer chunk, boolean last) {
        String text = held + chunk.toString(StandardCharsets.ISO_8859_1);
        int end = text.length();
        while (!last
                && end > 0
                && text.length() - end < MAX_HELD
                && ",}\r\n".indexOf(text.charAt(end - 1)) < 0) {
            end--;
        }
        held = text.substring(end);
        return Buffer.buffer(
                ID.matcher(text.substring(0, end))
                        .replaceAll(id -> id.group(1) + replacement.apply(id.group(2)) + "\"")
                        .getBytes(StandardCharsets.ISO_8859_1));
    }
}
