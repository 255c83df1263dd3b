package io.stoker.gateway;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.util.Arrays;
import java.util.Set;

/// Reads from a request's body what routing needs, without building its JSON tree.
final class Prompts {
    private static final JsonFactory JSON =
            JsonFactory.builder().disable(JsonFactory.Feature.INTERN_FIELD_NAMES).build();

    /// The fields that hold the prompt in the APIs of OpenAI, TGI and SGLang.
    private static final Set<String> PROMPT_FIELDS =
            Set.of("messages", "prompt", "input", "inputs", "text");

    /// Small blocks tell short prompts apart, and larger ones reach far into long prompts.
    private static final int SMALL_BLOCKS = 16;

    private static final int SMALL_BLOCK_BYTES = 64;
    private static final int BLOCK_BYTES = 256;
    private static final int MAX_BLOCKS = 512;
    private static final long FNV_PRIME = 0x100000001B3L;

    private Prompts() {}

    /// {@return a hash for each block of the prompt, or of the whole body if it has no prompt}
    static long[] blocks(byte[] body) {
        try (JsonParser parser = JSON.createParser(body)) {
            if (seek(parser, PROMPT_FIELDS) && parser.currentTokenLocation().getByteOffset() >= 0) {
                int from = (int) parser.currentTokenLocation().getByteOffset();
                parser.skipChildren().nextToken();
                return blocks(body, from, (int) parser.currentTokenLocation().getByteOffset());
            }
        } catch (IOException malformed) {
            // The replica judges the body.
        }
        return blocks(body, 0, body.length);
    }

    private static long[] blocks(byte[] body, int from, int to) {
        long[] blocks = new long[Math.clamp((to - from) / SMALL_BLOCK_BYTES, 0, MAX_BLOCKS)];
        long hash = 1;
        int count = 0;
        int at = from;
        while (count < blocks.length) {
            int end = at + (count < SMALL_BLOCKS ? SMALL_BLOCK_BYTES : BLOCK_BYTES);
            if (end > to) {
                break;
            }
            for (; at < end; at++) {
                hash = (hash ^ body[at]) * FNV_PRIME;
            }
            blocks[count++] = hash;
        }
        return Arrays.copyOf(blocks, count);
    }

    /// {@return whether the parser now stands on the value of one of these top-level fields}
    private static boolean seek(JsonParser parser, Set<String> names) throws IOException {
        if (parser.nextToken() != JsonToken.START_OBJECT) {
            return false;
        }
        for (String name = parser.nextFieldName(); name != null; name = parser.nextFieldName()) {
            parser.nextToken();
            if (names.contains(name)) {
                return true;
            }
            parser.skipChildren();
        }
        return false;
    }
}
