package io.stoker.gateway.usage;

import io.stoker.model.key.TokenCount;

/// Finds an engine's token counts and errors in JSON that arrives in pieces, in bounded memory. It
/// follows the structure, so generated text and a caller's metadata cannot pass for either.
final class UsageScanner {
    private static final int MAX_DEPTH = 4;
    private static final long MAX_TOKENS = 1_000_000_000;

    private final boolean events;
    private final SequenceCounts counts = new SequenceCounts();

    /// The field that is open at each depth. A list around the whole answer has no depth.
    private final Word[] path = {Word.OTHER, Word.OTHER, Word.OTHER, Word.OTHER, Word.OTHER};

    private final byte[] text = new byte[Word.MAX_BYTES];
    private AnswerPart part = new AnswerPart();
    private int textBytes;
    private int depth;
    private boolean inString;
    private boolean inValue;
    private boolean inList;
    private boolean escaped;
    private long number = -1;

    private boolean onlyUsage;
    private boolean done;
    private boolean hasOpening;
    private boolean hasOutput;
    private int failure;

    UsageScanner(boolean events) {
        this.events = events;
    }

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
        int at = nextSpecial(bytes, escaped ? from + 1 : from, to);
        while (at < to && bytes[at] != '"') {
            at = nextSpecial(bytes, at + 2, to);
        }
        escaped = at > to;
        inString = at >= to;
        int kept = Math.min(Math.min(at, to) - from, Word.MAX_BYTES - textBytes);
        System.arraycopy(bytes, from, text, textBytes, kept);
        textBytes += kept;
        if (!inString && inValue && textBytes > 0) {
            part.text(path, depth, Word.of(text, textBytes));
        }
        return Math.min(at + 1, to);
    }

    /// A loop with a fixed step, which the compiler unrolls.
    private static int nextSpecial(byte[] bytes, int from, int to) {
        int at = from;
        while (at < to && bytes[at] != '"' && bytes[at] != '\\') {
            at++;
        }
        return at;
    }

    private void structure(byte next) {
        if (next >= '0' && next <= '9') {
            number = Math.min(MAX_TOKENS, Math.max(0, number) * 10 + next - '0');
            return;
        }
        if (number >= 0 && inValue) {
            part.number(path, depth, number);
            inValue = false;
        }
        number = -1;
        switch (next) {
            case '"' -> {
                inString = depth > 0;
                textBytes = 0;
            }
            case ':' -> {
                inValue = depth > 0 && depth <= MAX_DEPTH;
                if (inValue) {
                    path[depth] = Word.of(text, textBytes);
                }
            }
            case '{', '[' -> open(next == '{');
            case '}', ']' -> close();
            case ',', '-' -> inValue = false;
            default -> {}
        }
    }

    private void open(boolean object) {
        inValue = false;
        if (depth == 0) {
            // In a stream, the only list is `[DONE]`.
            done = events && !object;
            if (!object) {
                inList = true;
                return;
            }
            part = new AnswerPart();
        } else if (object) {
            part.opened(path, depth);
        }
        if (++depth <= MAX_DEPTH) {
            path[depth] = Word.OTHER;
        }
    }

    private void close() {
        inValue = false;
        if (depth == 0 || --depth > 0) {
            return;
        }
        failure = failure == 0 ? part.failure() : failure;
        onlyUsage = part.hasCount() && part.choices == 0 && part.failure() == 0;
        hasOpening |= part.isOpening();
        hasOutput |= !part.isOpening() && (failure == 0 || part.completion > 0);
        if (events) {
            counts.addEvent(part);
        } else {
            counts.addWhole(part, inList);
        }
    }

    /// Ends a server-sent event.
    ///
    /// @return whether it had usage and no choice
    boolean endEvent() {
        boolean result = onlyUsage;
        onlyUsage = false;
        inString = false;
        inValue = false;
        escaped = false;
        depth = 0;
        return result;
    }

    /// {@return the HTTP status that the first error stands for; 0 without an error}
    int failure() {
        return failure;
    }

    /// {@return whether the last object reports a failure of the engine, and not of the caller}
    boolean blamesEngine() {
        return part.blamesEngine;
    }

    boolean hasOutput() {
        return hasOutput;
    }

    /// {@return whether all events so far only announce the answer}
    boolean onlyOpened() {
        return hasOpening && !hasOutput;
    }

    /// See [SequenceCounts#total].
    TokenCount count(boolean whole, int choices, long promptEstimate, long completionEstimate) {
        return counts.total(
                (whole || done) && failure == 0, choices, promptEstimate, completionEstimate);
    }
}
