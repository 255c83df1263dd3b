package io.stoker.server.shell;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.Consumer;

/// Lets agents' commands into the journal in small batches while people make changes too. A large
/// gang's reports would otherwise all come before the next submission. The brain's thread only.
final class ReportBatches {
    static final int BATCH = 128;

    /// Another batch follows after this time even on a slow disk.
    static final long MAX_PAUSE_NANOS = 50_000_000;

    private static final long CALLER_NANOS = 1_000_000_000;

    private final Queue<Message.Ask> waiting = new ArrayDeque<>();
    private long limitedUntilNanos;
    private long batchNanos;
    private int open;

    ReportBatches(long now) {
        limitedUntilNanos = now;
    }

    void callerSeen(long now) {
        limitedUntilNanos = now + CALLER_NANOS;
    }

    /// No command may wait from one term into another.
    void unlimit(long now) {
        limitedUntilNanos = now;
    }

    void add(Message.Ask ask) {
        waiting.add(ask);
    }

    boolean isEmpty() {
        return waiting.isEmpty();
    }

    /// Passes on those whose turn it is, in their order.
    void admit(long now, Consumer<Message.Ask> journal) {
        long room =
                now - limitedUntilNanos >= 0
                        ? Long.MAX_VALUE
                        : now - batchNanos >= MAX_PAUSE_NANOS ? BATCH : BATCH - open;
        for (; room > 0 && waiting.poll() instanceof Message.Ask ask; room--) {
            batchNanos = now;
            open++;
            journal.accept(ask);
        }
    }

    void answered() {
        open--;
    }
}
