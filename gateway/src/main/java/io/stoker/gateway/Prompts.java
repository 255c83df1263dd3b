package io.stoker.gateway;

import io.stoker.gateway.usage.InferenceBody;
import java.util.Arrays;

/// Hashes a prompt for the balance `prefix`.
final class Prompts {

    /// Small blocks tell short prompts apart, and larger ones reach far into long prompts.
    private static final int SMALL_BLOCKS = 16;

    private static final int SMALL_BLOCK_BYTES = 64;
    private static final int BLOCK_BYTES = 256;
    private static final int MAX_BLOCKS = 512;
    private static final long FNV_PRIME = 0x100000001B3L;

    private Prompts() {}

    /// {@return a hash for each block of the prompt, or of the whole body if it has no prompt}
    ///
    /// @param read `EMPTY` if the body has not been parsed
    static long[] blocks(byte[] body, InferenceBody read) {
        InferenceBody json = read == InferenceBody.EMPTY ? new InferenceBody(body) : read;
        return blocks(body, json.promptFrom(), json.promptTo());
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
}
