package io.stoker.simulator.serve;

import java.util.LinkedHashSet;

/// The prompt blocks that a simulated replica holds; the least recently used goes first.
final class PrefixCache {
    private final LinkedHashSet<Long> blocks = new LinkedHashSet<>();
    private final long maxBlocks;

    PrefixCache(long tokens) {
        maxBlocks = tokens / ServiceLoad.Request.BLOCK_TOKENS;
    }

    /// {@return how many tokens at the start of the prompt were cached} All of it is afterwards.
    int use(ServiceLoad.Request request) {
        long[] prompt = request.blocks();
        int hits = 0;
        while (hits < prompt.length && blocks.contains(prompt[hits])) {
            hits++;
        }
        // A block is useless without those before it, so the end of a prompt goes first.
        for (int i = prompt.length - 1; i >= 0; i--) {
            blocks.addLast(prompt[i]);
        }
        while (blocks.size() > maxBlocks) {
            blocks.removeFirst();
        }
        return Math.min(request.promptTokens(), hits * ServiceLoad.Request.BLOCK_TOKENS);
    }
}
