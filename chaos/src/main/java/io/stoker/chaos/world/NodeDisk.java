package io.stoker.chaos.world;

import java.util.ArrayDeque;
import java.util.Deque;

/// A node's disk, which can stall. What needs it then waits, in order.
public final class NodeDisk {
    /// How long an agent takes to notice a stall.
    private static final long NOTICED_MILLIS = 5_000;

    private final Program queue;
    private final Program kernel;
    private long stalledAt;

    public NodeDisk(Program kernel) {
        this.kernel = kernel;
        this.queue = new Program(kernel);
    }

    public void stall(long millis) {
        if (queue.running()) {
            stalledAt = kernel.now();
            queue.freeze();
            kernel.after(millis, queue::thaw);
        }
    }

    /// {@return whether the agent knows that the disk is stalled}
    public boolean stallNoticed() {
        return !queue.running() && kernel.now() - stalledAt >= NOTICED_MILLIS;
    }

    /// {@return a queue for one process's writes; those that still wait are lost with the process}
    public Writes writesOf(Program process) {
        return new Writes(process);
    }

    /// The writes of one process, and the steps that must follow them.
    public final class Writes {
        private final Program process;
        private final Deque<Runnable> waiting = new ArrayDeque<>();

        private Writes(Program process) {
            this.process = process;
        }

        public void run(Runnable write) {
            if (queue.running() && waiting.isEmpty()) {
                write.run();
            } else {
                waiting.add(write);
                queue.run(() -> process.run(() -> waiting.remove().run()));
            }
        }
    }
}
