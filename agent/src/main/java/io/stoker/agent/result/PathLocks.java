package io.stoker.agent.result;

import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;

/// Lets one thread at a time work on a path.
final class PathLocks {
    private final Set<Path> held = new HashSet<>();

    interface Held extends AutoCloseable {
        @Override
        void close();
    }

    synchronized Held lock(Path path) throws InterruptedIOException {
        try {
            while (!held.add(path)) {
                wait();
            }
        } catch (InterruptedException closing) {
            throw new InterruptedIOException("the agent is shutting down");
        }
        return () -> release(path);
    }

    private synchronized void release(Path path) {
        held.remove(path);
        notifyAll();
    }
}
