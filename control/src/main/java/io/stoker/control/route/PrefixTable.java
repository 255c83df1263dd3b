package io.stoker.control.route;

/// The prompt blocks that a replica has seen lately. A block replaces the one in its slot, so
/// memory is fixed at 128 KiB and old prompts fade, as they do in the replica's cache.
final class PrefixTable {
    private static final int SLOTS = 1 << 14;

    private long[] slots = {};

    /// {@return the number of blocks up to the last one that is known} A block's hash covers all
    /// text before it, so a replaced early block does not hide a later one.
    int match(long[] blocks) {
        for (int i = slots.length == 0 ? 0 : blocks.length; i > 0; i--) {
            long key = Mixer.mix(blocks[i - 1]);
            if (slots[(int) key & SLOTS - 1] == key) {
                return i;
            }
        }
        return 0;
    }

    void add(long[] blocks) {
        if (slots.length == 0 && blocks.length > 0) {
            slots = new long[SLOTS];
        }
        for (long block : blocks) {
            long key = Mixer.mix(block);
            slots[(int) key & SLOTS - 1] = key;
        }
    }
}
