package io.stoker.gateway.usage;

import io.stoker.model.key.TokenCount;
import io.vertx.core.MultiMap;
import io.vertx.core.buffer.Buffer;
import java.util.Locale;
import java.util.zip.DataFormatException;
import org.jspecify.annotations.Nullable;

/// Reads the token counts and errors of an answer with a status of 2xx while it passes.
public final class AnswerMeter {
    /// A longer event is not the one with only the usage, so it is not held back.
    private static final int MAX_HELD_BYTES = 8_192;

    private final UsageScanner scanner;
    private final boolean events;
    private final boolean hidesUsage;
    private final @Nullable Decompressor decompressor;
    private boolean readable;
    private long plainBytes;
    private @Nullable Buffer held;
    private boolean eventPassed;
    private boolean eventEnded;
    private boolean lineEmpty = true;

    /// @param unasked whether the gateway asked for usage and the caller did not
    public AnswerMeter(
            @Nullable String contentType, @Nullable String contentEncoding, boolean unasked) {
        String type = contentType == null ? "" : contentType.toLowerCase(Locale.ROOT);
        String encoding =
                contentEncoding == null ? "identity" : contentEncoding.toLowerCase(Locale.ROOT);
        decompressor =
                switch (encoding) {
                    case "gzip", "x-gzip" -> new Decompressor(true);
                    case "deflate" -> new Decompressor(false);
                    default -> null;
                };
        readable =
                (decompressor != null || encoding.equals("identity"))
                        && (type.isEmpty() || type.contains("json") || type.startsWith("text/"));
        events = type.startsWith("text/event-stream");
        scanner = new UsageScanner(events);
        hidesUsage = unasked && events && readable;
    }

    /// {@return whether the caller gets other bytes than the engine sent, and uncompressed ones}
    public boolean rewrites() {
        return hidesUsage;
    }

    /// {@return whether the first event of a stream is not whole yet}
    public boolean inFirstEvent() {
        return events
                && readable
                && !eventEnded
                && !scanner.hasOutput()
                && plainBytes < MAX_HELD_BYTES;
    }

    /// {@return the HTTP status that an error within the answer stands for; 0 for none}
    public int failure() {
        return scanner.failure();
    }

    public boolean hasOutput() {
        return scanner.hasOutput();
    }

    /// {@return whether all events so far only announce the answer}
    public boolean onlyOpened() {
        return scanner.onlyOpened();
    }

    /// {@return what the caller gets for this chunk}
    ///
    /// @throws DataFormatException if an answer that must be rewritten cannot be decompressed
    public Buffer pass(Buffer chunk, boolean last) throws DataFormatException {
        if (!readable) {
            return chunk;
        }
        byte[] bytes;
        try {
            bytes = (decompressor == null ? chunk : decompressor.read(chunk)).getBytes();
        } catch (DataFormatException damaged) {
            if (hidesUsage) {
                throw damaged;
            }
            readable = false;
            return chunk;
        }
        plainBytes += bytes.length;
        if (!events) {
            scanner.scan(bytes, 0, bytes.length);
            return chunk;
        }
        Buffer out = hidesUsage ? Buffer.buffer(bytes.length) : chunk;
        int from = 0;
        for (int at = 0; at < bytes.length; at++) {
            if (bytes[at] == '\n' && lineEmpty) {
                event(bytes, from, at + 1, true, out);
                from = at + 1;
            }
            lineEmpty = bytes[at] == '\n' || lineEmpty && bytes[at] == '\r';
        }
        if (from < bytes.length || last) {
            event(bytes, from, bytes.length, last, out);
        }
        return out;
    }

    private void event(byte[] bytes, int from, int to, boolean ends, Buffer out) {
        scanner.scan(bytes, from, to);
        eventEnded |= ends;
        boolean onlyUsage = ends && scanner.endEvent();
        if (!hidesUsage) {
            return;
        }
        if (!ends
                && !eventPassed
                && (held == null ? 0 : held.length()) + to - from <= MAX_HELD_BYTES) {
            held = (held == null ? Buffer.buffer() : held).appendBytes(bytes, from, to - from);
            return;
        }
        if (eventPassed || !onlyUsage) {
            (held == null ? out : out.appendBuffer(held)).appendBytes(bytes, from, to - from);
        }
        held = null;
        eventPassed = !ends;
    }

    /// {@return the engine's count, or an estimate if it gave none}
    ///
    /// @param whole whether the answer ended as it should
    /// @param choices for each prompt
    public TokenCount finish(InferencePath path, boolean whole, int choices, long promptEstimate) {
        close();
        return scanner.count(
                whole,
                choices,
                promptEstimate,
                path.generates() && !events ? plainBytes / InferenceBody.BYTES_PER_TOKEN : 0);
    }

    public void close() {
        if (decompressor != null) {
            decompressor.close();
        }
        readable = false;
    }

    /// {@return the count of TGI's `/generate`; null for other answers}
    public static @Nullable TokenCount countInHeaders(MultiMap headers) {
        return headers.get("x-prompt-tokens") instanceof String prompt
                        && headers.get("x-generated-tokens") instanceof String generated
                        && prompt.matches("\\d{1,9}")
                        && generated.matches("\\d{1,9}")
                ? new TokenCount(0, 1, Long.parseLong(prompt), Long.parseLong(generated), 0)
                : null;
    }
}
