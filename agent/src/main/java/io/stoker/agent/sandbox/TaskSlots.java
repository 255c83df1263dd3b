package io.stoker.agent.sandbox;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.stoker.agent.os.MountNamespace;
import io.stoker.agent.os.NamespaceThread;
import io.stoker.agent.os.ShmFolder;
import io.stoker.agent.workdir.WorkerDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/// Passes a `/dev/shm` and its mount namespace from one task of an array to the next, if the task
/// has left it empty. Safe for any thread.
///
/// The rest of a sandbox is new for each task. Control groups would carry over counters and charged
/// memory, and a task's folders outlive it: they hold its results, and a job that it has submitted
/// starts there.
public final class TaskSlots implements AutoCloseable {
    private static final long IDLE_MILLIS = 2_000;

    /// The tasks that may follow each other in a slot.
    public record Owner(long arrayId, int uid) {}

    private static final class Slot {
        final Owner owner;
        final ShmFolder.Kept shm;
        @Nullable NamespaceThread namespace;

        /// Such a start can hang, and outlast its task.
        boolean starting;

        long tasks;

        Slot(Owner owner, ShmFolder.Kept shm) {
            this.owner = owner;
            this.shm = shm;
        }

        void close() {
            if (namespace != null) {
                namespace.close();
            }
            shm.release();
        }
    }

    @GuardedBy("this")
    private final List<Slot> idle = new ArrayList<>();

    /// By the worker's folder.
    @GuardedBy("this")
    private final Map<Path, Slot> taken = new HashMap<>();

    private final Executor afterIdleTime;

    TaskSlots() {
        this(CompletableFuture.delayedExecutor(IDLE_MILLIS, TimeUnit.MILLISECONDS));
    }

    TaskSlots(Executor afterIdleTime) {
        this.afterIdleTime = afterIdleTime;
    }

    /// Gives a task the `/dev/shm` of an idle slot, or of a new one.
    void join(Owner owner, ShmFolder task) throws IOException {
        Optional<Slot> kept = takeIdle(owner);
        Slot slot = kept.isPresent() ? kept.get() : new Slot(owner, task.createKept());
        synchronized (this) {
            taken.put(task.worker(), slot);
        }
        task.join(slot.shm);
    }

    private synchronized Optional<Slot> takeIdle(Owner owner) {
        Optional<Slot> found = idle.stream().filter(one -> one.owner.equals(owner)).findFirst();
        found.ifPresent(idle::remove);
        return found;
    }

    /// Starts a worker's process in its slot's namespace, or else in a new one.
    int start(Path worker, MountNamespace namespace, IntSupplier spawn) {
        Slot slot;
        NamespaceThread thread;
        synchronized (this) {
            slot = taken.get(worker);
            thread =
                    slot == null || slot.namespace == null
                            ? new NamespaceThread(namespace)
                            : slot.namespace;
            if (slot != null) {
                slot.namespace = thread;
                slot.starting = true;
            }
        }
        if (slot == null) {
            try (thread) {
                return thread.start(spawn);
            }
        }
        int pid = thread.start(spawn);
        synchronized (this) {
            slot.starting = false;
        }
        return pid;
    }

    /// Call it once the worker has no process left.
    void leave(WorkerDirectory directory) {
        new ShmFolder(directory.path()).leave();
        // A step that was being started at the task's end may still come to life.
        boolean hadSteps = !directory.steps().isEmpty();
        Slot slot;
        synchronized (this) {
            slot = taken.remove(directory.path());
            if (slot == null) {
                return;
            }
            if (!slot.starting && !hadSteps && slot.shm.isEmpty()) {
                long tasks = ++slot.tasks;
                idle.addFirst(slot);
                afterIdleTime.execute(() -> expire(slot, tasks));
                return;
            }
        }
        slot.close();
    }

    private void expire(Slot slot, long tasks) {
        synchronized (this) {
            if (slot.tasks != tasks || !idle.remove(slot)) {
                return;
            }
        }
        slot.close();
    }

    /// A task that goes on deletes its `/dev/shm` at its end, as any worker does.
    @Override
    public synchronized void close() {
        idle.forEach(Slot::close);
        taken.values().forEach(Slot::close);
        idle.clear();
        taken.clear();
    }
}
