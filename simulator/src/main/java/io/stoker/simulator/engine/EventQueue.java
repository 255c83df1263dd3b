package io.stoker.simulator.engine;

import java.util.Arrays;

/// What happens next in virtual time, ordered by (time, sequence): of two things at one time, the
/// one that was added first comes first.
///
/// A 4-ary heap over parallel primitive arrays: adding and taking allocate nothing once the arrays
/// have grown. Four children a node halve the depth of a binary heap, and the children of a node
/// lie side by side. What is to happen at the time that has just come, as much of what a cluster
/// does is, stands in a line of its own instead and passes through no heap. Not thread-safe: one
/// owner.
public final class EventQueue {

    private static final int ARITY = 4;

    private long[] times;
    private long[] sequences;
    private long[] codes;
    private int size;
    private long nextSequence;

    /// Whether the top of the heap was taken and nothing has its place yet; the last event then
    /// lies just behind `size`. Many events add one that comes soon, as an arrival does the next:
    /// put on top, it has a short way down, where the last one has the longest.
    private boolean topless;

    /// Time of the event that was taken last.
    private long takenAt = Long.MIN_VALUE;

    /// A ring of the codes of events at one time, in order. Those of that time in the heap were
    /// added before them.
    private long[] line = new long[16];

    private long lineAt;
    private int lineFirst;
    private int lineSize;

    /// @param expected how many events to make room for at first
    public EventQueue(int expected) {
        int room = Math.max(16, expected);
        times = new long[room];
        sequences = new long[room];
        codes = new long[room];
    }

    /// Adds an event.
    ///
    /// @param at when it happens
    /// @param code what happens, in the owner's own encoding
    public void add(long at, long code) {
        if (lineSize == 0 ? at == takenAt : at == lineAt) {
            lineAt = at;
            joinLine(code);
            return;
        }
        if (topless) {
            topless = false;
            size++;
            sink(at, nextSequence++, code);
            return;
        }
        if (size == times.length) {
            grow();
        }
        long sequence = nextSequence++;
        int slot = size++;
        while (slot > 0) {
            int parent = (slot - 1) / ARITY;
            // A new event has the highest sequence, so equal times never move it up.
            if (times[parent] <= at) {
                break;
            }
            times[slot] = times[parent];
            sequences[slot] = sequences[parent];
            codes[slot] = codes[parent];
            slot = parent;
        }
        times[slot] = at;
        sequences[slot] = sequence;
        codes[slot] = code;
    }

    private void joinLine(long code) {
        if (lineSize == line.length) {
            long[] longer = new long[2 * lineSize];
            System.arraycopy(line, lineFirst, longer, 0, lineSize - lineFirst);
            System.arraycopy(line, 0, longer, lineSize - lineFirst, lineFirst);
            line = longer;
            lineFirst = 0;
        }
        line[(lineFirst + lineSize++) & (line.length - 1)] = code;
    }

    /// {@return whether nothing is left to happen}
    public boolean isEmpty() {
        return size == 0 && lineSize == 0;
    }

    /// {@return how many events wait}
    public int size() {
        return size + lineSize;
    }

    /// {@return when the next event happens}
    public long nextAt() {
        requireSome();
        fillTop();
        return lineIsNext() ? lineAt : times[0];
    }

    private boolean lineIsNext() {
        return lineSize > 0 && (size == 0 || times[0] > lineAt);
    }

    /// Takes the next event out.
    ///
    /// @return what happens
    public long take() {
        requireSome();
        fillTop();
        if (lineIsNext()) {
            takenAt = lineAt;
            long next = line[lineFirst];
            lineFirst = (lineFirst + 1) & (line.length - 1);
            lineSize--;
            return next;
        }
        takenAt = times[0];
        long code = codes[0];
        topless = --size > 0;
        return code;
    }

    private void fillTop() {
        if (topless) {
            topless = false;
            sink(times[size], sequences[size], codes[size]);
        }
    }

    private void sink(long at, long sequence, long code) {
        int slot = 0;
        while (true) {
            int first = slot * ARITY + 1;
            if (first >= size) {
                break;
            }
            int best = first;
            int end = Math.min(first + ARITY, size);
            for (int child = first + 1; child < end; child++) {
                if (before(times[child], sequences[child], times[best], sequences[best])) {
                    best = child;
                }
            }
            if (!before(times[best], sequences[best], at, sequence)) {
                break;
            }
            times[slot] = times[best];
            sequences[slot] = sequences[best];
            codes[slot] = codes[best];
            slot = best;
        }
        times[slot] = at;
        sequences[slot] = sequence;
        codes[slot] = code;
    }

    private static boolean before(long at, long sequence, long otherAt, long otherSequence) {
        return at < otherAt || (at == otherAt && sequence < otherSequence);
    }

    private void grow() {
        int room = Math.multiplyExact(times.length, 2);
        times = Arrays.copyOf(times, room);
        sequences = Arrays.copyOf(sequences, room);
        codes = Arrays.copyOf(codes, room);
    }

    private void requireSome() {
        if (isEmpty()) {
            throw new IllegalStateException("the event queue is empty");
        }
    }

    /// Looks ahead, at a cost that grows with what is found and not with what waits.
    ///
    /// @param found gets the codes of events until then, in no order and as many as fit; those of
    ///   the present time may be missing
    /// @return how many
    public int peek(long untilAt, long[] found) {
        fillTop();
        int count = 0;
        if (size > 0 && times[0] <= untilAt) {
            found[count++] = 0;
        }
        // Breadth first: `found` holds places in the heap until their children were looked at.
        for (int i = 0; i < count; i++) {
            int slot = (int) found[i];
            found[i] = codes[slot];
            int end = Math.min(slot * ARITY + 1 + ARITY, size);
            for (int child = slot * ARITY + 1; child < end && count < found.length; child++) {
                if (times[child] <= untilAt) {
                    found[count++] = child;
                }
            }
        }
        return count;
    }
}
