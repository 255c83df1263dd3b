package io.stoker.scheduler.running;

import io.stoker.scheduler.job.RunningGang;
import org.jspecify.annotations.Nullable;

/// Running gangs by a number that is dense and mostly grows: that of their attempt or of their job.
/// A page table: a look-up is two array reads, and pages without a gang are not there.
final class GangTable {

    private static final int PAGE_BITS = 8;
    private static final int PAGE_SIZE = 1 << PAGE_BITS;

    private static final class Page {
        private final @Nullable RunningGang[] gangs = new @Nullable RunningGang[PAGE_SIZE];
        private int used;
    }

    private @Nullable Page[] pages = new @Nullable Page[8];

    /// Number of the page that stands first.
    private long first;

    private int size;

    int size() {
        return size;
    }

    @Nullable RunningGang get(long number) {
        long slot = (number >>> PAGE_BITS) - first;
        Page page = slot < 0 || slot >= pages.length ? null : pages[(int) slot];
        return page == null ? null : page.gangs[(int) number & PAGE_SIZE - 1];
    }

    /// Adds a gang, instead of another one of this number.
    void put(long number, RunningGang gang) {
        int slot = room(number >>> PAGE_BITS);
        Page page = pages[slot];
        if (page == null) {
            page = new Page();
            pages[slot] = page;
        }
        int place = (int) number & PAGE_SIZE - 1;
        if (page.gangs[place] == null) {
            page.used++;
            size++;
        }
        page.gangs[place] = gang;
    }

    /// Takes a gang out, if it is the one of this number.
    void remove(long number, RunningGang gang) {
        if (get(number) != gang) {
            return;
        }
        int slot = (int) ((number >>> PAGE_BITS) - first);
        Page page = pages[slot];
        if (page != null) {
            page.gangs[(int) number & PAGE_SIZE - 1] = null;
            size--;
            if (--page.used == 0) {
                pages[slot] = null;
            }
        }
    }

    /// {@return all gangs by number}
    RunningGang[] all() {
        RunningGang[] all = new RunningGang[size];
        int count = 0;
        for (Page page : pages) {
            for (int place = 0; page != null && place < PAGE_SIZE; place++) {
                RunningGang gang = page.gangs[place];
                if (gang != null) {
                    all[count++] = gang;
                }
            }
        }
        return all;
    }

    /// {@return the slot of a page, for which there is room from now on}
    private int room(long page) {
        if (size == 0) {
            first = page;
        }
        long slot = page - first;
        if (slot < 0 || slot >= pages.length) {
            spread(page);
            slot = page - first;
        }
        return (int) slot;
    }

    /// Moves the pages that are there to where a new one has its place too.
    private void spread(long page) {
        int from = 0;
        int until = pages.length;
        while (from < until && pages[from] == null) {
            from++;
        }
        while (until > from && pages[until - 1] == null) {
            until--;
        }
        long least = Math.min(page, first + from);
        int span = Math.toIntExact(Math.max(page, first + until - 1) - least + 1);
        int length = pages.length;
        while (length < span + (span >> 1)) {
            length *= 2;
        }
        @Nullable Page[] moved = new @Nullable Page[length];
        System.arraycopy(pages, from, moved, (int) (first + from - least), until - from);
        pages = moved;
        first = least;
    }
}
