package io.stoker.agent.result;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/// Lets one thread at a time work on a path.
final class PathLocks {

    private final Map<Path, Held> held = new HashMap<>();

    /// The holder of a lock has given up on a source that its waiters need too.
    static final class Stalled extends IOException {
        private static final long serialVersionUID = 1;

        Stalled() {
            super("its source sends nothing");
        }
    }

    final class Held implements AutoCloseable {
        private final Path path;
        private volatile boolean stalled;

        private Held(Path path) {
            this.path = path;
        }

        /// Fails those who wait, each of whom would otherwise wait as long again.
        Stalled stall() {
            stalled = true;
            return new Stalled();
        }

        @Override
        public void close() {
            release(path);
        }
    }

    synchronized Held lock(Path path) throws IOException {
        var own = new Held(path);
        try {
            while (held.putIfAbsent(path, own) instanceof Held other) {
                wait();
                if (other.stalled) {
                    throw new Stalled();
                }
            }
        } catch (InterruptedException closing) {
            throw new InterruptedIOException("the agent is shutting down");
        }
        return own;
    }

    private synchronized void release(Path path) {
        held.remove(path);
        notifyAll();
    }
}
