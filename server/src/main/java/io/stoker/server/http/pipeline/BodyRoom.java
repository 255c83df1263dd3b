package io.stoker.server.http.pipeline;

import io.stoker.model.edge.RetryLock;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;

/// Memory for bodies that are still coming in, each on its own thread. When it is full, the thread
/// that has been reading longest is interrupted: were the newest refused, who stalls would keep
/// everybody out. Safe for any thread.
final class BodyRoom {

    private final long mostBytes;
    private final SequencedMap<Thread, Integer> readers = new LinkedHashMap<>();
    private final RetryLock lock = new RetryLock();
    private long heldBytes;

    BodyRoom(long mostBytes) {
        this.mostBytes = mostBytes;
    }

    /// This thread holds so much from now on.
    void hold(int bytes) {
        lock.lock();
        try {
            Integer before = readers.put(Thread.currentThread(), bytes);
            heldBytes += bytes - (before == null ? 0 : before);
            while (heldBytes > mostBytes) {
                Map.Entry<Thread, Integer> oldest = readers.pollFirstEntry();
                heldBytes -= oldest.getValue();
                oldest.getKey().interrupt();
            }
        } finally {
            lock.unlock();
        }
    }

    /// This thread holds nothing any more, and will not be interrupted.
    void leave() {
        lock.lock();
        try {
            Integer held = readers.remove(Thread.currentThread());
            heldBytes -= held == null ? 0 : held;
        } finally {
            lock.unlock();
        }
    }
}
