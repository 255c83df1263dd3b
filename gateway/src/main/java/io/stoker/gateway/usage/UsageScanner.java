package io.stoker.gateway.usage;

import io.stoker.model.key.TokenCount;
import java.nio.charset.StandardCharsets;

/// Finds an engine's token counts in JSON that arrives in pieces, in constant memory. It follows
/// the structure, so generated text and a caller's metadata cannot pass for a count.
final class UsageScanner {
    private static final int MAX_DEPTH = 3;
    private static final int MAX_NAME_BYTES = 32;
    private static final long MAX_TOKENS = 1_000_000_000;

    /// The field that is open at each depth.
    private final String[] names = {"", "", "", ""};

    private final byte[] text = new byte[MAX_NAME_BYTES];
    private int textBytes;
    private int depth;
    private boolean inString;
    private boolean escaped;
    private long number = -1;

    private long prompt = -1;
    private long completion = -1;
    private long total = -1;
    private long cacheRead;
    private long cacheWritten;
    private boolean cacheApart;

    private boolean hasJson;
    private boolean hasUsage;
    private boolean hasChoice;
    private long eventsSinceCount;
    private boolean finalCount;
    private boolean hasTimings;
    private long earlierPrompt;
    private long earlierCompletion;

    void scan(byte[] bytes, int from, int to) {
        int at = from;
        while (at < to) {
            if (inString) {
                at = string(bytes, at, to);
            } else {
                structure(bytes[at++]);
            }
        }
    }

    /// {@return the index after the string, or `to`}
    private int string(byte[] bytes, int from, int to) {
        int at = escaped ? from + 1 : from;
        while (at < to && bytes[at] != '"') {
            at += bytes[at] == '\\' ? 2 : 1;
        }
        escaped = at > to;
        inString = at >= to;
        int kept = Math.min(Math.min(at, to) - from, MAX_NAME_BYTES - textBytes);
        System.arraycopy(bytes, from, text, textBytes, kept);
        textBytes += kept;
        return Math.min(at + 1, to);
    }

    private void structure(byte next) {
        if (next >= '0' && next <= '9') {
            number = Math.min(MAX_TOKENS, Math.max(0, number) * 10 + next - '0');
            return;
        }
        if (number >= 0 && depth > 0 && depth <= MAX_DEPTH) {
            found(names[depth]);
            name("");
        }
        number = -1;
        switch (next) {
            case '"' -> {
                inString = depth > 0;
                textBytes = 0;
            }
            case ':' -> name(new String(text, 0, textBytes, StandardCharsets.ISO_8859_1));
            case '{', '[' -> {
                hasJson |= next == '{';
                hasChoice |= depth == 2 && names[1].equals("choices");
                hasTimings |= depth == 1 && names[1].equals("timings");
                depth++;
                name("");
            }
            case '}', ']' -> depth = Math.max(0, depth - 1);
            case '-' -> name("");
            default -> {}
        }
    }

    private void name(String name) {
        if (depth <= MAX_DEPTH) {
            names[depth] = name;
        }
    }

    private void found(String name) {
        // llama.cpp's own paths count at the top level, and SGLang's in `meta_info`.
        boolean usage =
                switch (depth) {
                    case 1 -> name.equals("tokens_evaluated") || name.equals("tokens_predicted");
                    case 2 -> names[1].equals("usage") || names[1].equals("meta_info");
                    default ->
                            names[2].equals("usage")
                                    && (names[1].equals("response") || names[1].equals("message"));
                };
        if (!usage) {
            return;
        }
        hasUsage = true;
        cacheApart |= name.equals("input_tokens");
        // Counts within a stream are running totals.
        switch (name) {
            case "prompt_tokens", "input_tokens", "tokens_evaluated" ->
                    prompt = Math.max(prompt, number);
            case "completion_tokens", "output_tokens", "tokens_predicted" -> {
                completion = Math.max(completion, number);
                eventsSinceCount = 0;
                finalCount =
                        depth > 1
                                && !names[1].equals("message")
                                && !names[1].equals("meta_info")
                                && number > 0;
            }
            case "total_tokens" -> total = number;
            case "cache_read_input_tokens" -> cacheRead = Math.max(cacheRead, number);
            case "cache_creation_input_tokens" -> cacheWritten = Math.max(cacheWritten, number);
            default -> {}
        }
    }

    /// Ends a server-sent event.
    ///
    /// @return whether it had usage and no choice
    boolean endEvent() {
        boolean onlyUsage = hasUsage && !hasChoice;
        eventsSinceCount += hasJson && !hasUsage ? 1 : 0;
        finalCount &= !hasChoice || hasUsage;
        // llama.cpp, known by its `timings`, reports each choice by itself.
        if (hasTimings && hasUsage && finalCount && prompt >= 0) {
            earlierPrompt += prompt;
            earlierCompletion += completion;
            prompt = 0;
            completion = 0;
        }
        hasTimings = false;
        hasJson = false;
        hasUsage = false;
        hasChoice = false;
        inString = false;
        escaped = false;
        depth = 0;
        return onlyUsage;
    }

    /// @param whole whether the answer ended as it should
    /// @param promptEstimate used if the engine gave no count
    /// @param completionEstimate likewise, beside one token for each event
    TokenCount count(boolean whole, long promptEstimate, long completionEstimate) {
        long generated = earlierCompletion + Math.max(0, completion);
        boolean known = prompt >= 0 || total >= 0;
        // Only the Messages API leaves cached tokens out of its input.
        long read =
                prompt < 0
                        ? Math.max(0, total - generated)
                        : earlierPrompt + prompt + (cacheApart ? cacheRead + cacheWritten : 0);
        if (known && (whole || finalCount)) {
            return new TokenCount(0, 1, read, generated, 0);
        }
        return new TokenCount(
                0,
                1,
                read > 0 ? read : promptEstimate,
                (completion < 0 ? completionEstimate : generated) + eventsSinceCount,
                1);
    }
}
