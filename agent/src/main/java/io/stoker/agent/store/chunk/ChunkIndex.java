package io.stoker.agent.store.chunk;

import java.util.Arrays;

/// Where each chunk lies. Entries are numbered from 0 in the order in which they came. It holds no
/// object for a chunk, only 52 bytes in arrays and a place in an open hash table: a million chunks,
/// about 70 GiB of checkpoints, take some 80 MiB. Safe for use by several threads.
public final class ChunkIndex {

    /// A chunk as it is stored.
    ///
    /// @param pack number of its pack, as the user of the index counts them
    /// @param offset where it begins in the pack
    /// @param storedLength its length there
    /// @param length its length in the checkpoint; equal to the other when it is not compressed
    public record Place(int pack, long offset, int storedLength, int length) {}

    private static final int WORDS = 4;

    private long[] ids = new long[WORDS * 64];
    private long[] offsets = new long[64];
    private int[] packs = new int[64];
    private int[] storedLengths = new int[64];
    private int[] lengths = new int[64];
    private int size;

    /// One more than the number of an entry, 0 where there is none. A power of two long.
    private int[] table = new int[128];

    public synchronized int size() {
        return size;
    }

    /// Adds a chunk unless it is there.
    ///
    /// @return whether it was new
    public synchronized boolean add(ContentId id, Place place) {
        int slot = slot(id);
        if (table[slot] != 0) {
            return false;
        }
        if (size == offsets.length) {
            grow();
        }
        ids[WORDS * size] = id.first();
        ids[WORDS * size + 1] = id.second();
        ids[WORDS * size + 2] = id.third();
        ids[WORDS * size + 3] = id.fourth();
        offsets[size] = place.offset();
        packs[size] = place.pack();
        storedLengths[size] = place.storedLength();
        lengths[size] = place.length();
        size++;
        table[slot] = size;
        if (2L * size > table.length) {
            spread();
        }
        return true;
    }

    /// {@return the number of a chunk's entry, or -1}
    public synchronized int find(ContentId id) {
        return table[slot(id)] - 1;
    }

    public synchronized ContentId id(int entry) {
        int at = WORDS * entry;
        return new ContentId(ids[at], ids[at + 1], ids[at + 2], ids[at + 3]);
    }

    public synchronized Place place(int entry) {
        return new Place(packs[entry], offsets[entry], storedLengths[entry], lengths[entry]);
    }

    /// {@return where the id is in the table, or would be}
    private int slot(ContentId id) {
        int mask = table.length - 1;
        int slot = (int) id.first() & mask;
        while (table[slot] != 0) {
            int at = WORDS * (table[slot] - 1);
            if (ids[at] == id.first()
                    && ids[at + 1] == id.second()
                    && ids[at + 2] == id.third()
                    && ids[at + 3] == id.fourth()) {
                return slot;
            }
            slot = slot + 1 & mask;
        }
        return slot;
    }

    private void grow() {
        int more = size + (size >> 1);
        ids = Arrays.copyOf(ids, WORDS * more);
        offsets = Arrays.copyOf(offsets, more);
        packs = Arrays.copyOf(packs, more);
        storedLengths = Arrays.copyOf(storedLengths, more);
        lengths = Arrays.copyOf(lengths, more);
    }

    private void spread() {
        table = new int[2 * table.length];
        int mask = table.length - 1;
        for (int entry = 0; entry < size; entry++) {
            int slot = (int) ids[WORDS * entry] & mask;
            while (table[slot] != 0) {
                slot = slot + 1 & mask;
            }
            table[slot] = entry + 1;
        }
    }
}
