package io.stoker.agent.sandbox;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.stoker.agent.account.UserFiles;
import io.stoker.agent.container.Engine;
import io.stoker.agent.device.MpsDaemons;
import io.stoker.agent.os.ShmFolder;
import io.stoker.agent.workdir.WorkerDirectory;
import io.stoker.model.policy.PolicySpec;
import io.stoker.model.worker.Order;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/// Decides whether a worker gets its attempt's [ShmFolder] as `/dev/shm`, and mounts it for each of
/// its programs. Safe for any thread.
public final class PrivateShm {

    @GuardedBy("this")
    private @Nullable Boolean mountable;

    @GuardedBy("this")
    private @Nullable Boolean tmpfs;

    private final TaskSlots slots = new TaskSlots();

    /// @param files the worker's rights
    /// @param slot whose slot it may take
    /// @param variables the worker's, which name its MPS daemon
    /// @param folders what the worker must find under the node's names
    public void prepare(
            Order.StartWorker order,
            WorkerDirectory directory,
            UserFiles files,
            Optional<TaskSlots.Owner> slot,
            Map<String, String> variables,
            List<Path> folders)
            throws IOException, Program.NotRunnable {
        // An opt-out stays, so that jobs which this one submits inherit it.
        variables.remove(PolicySpec.PRIVATE_SHM_VARIABLE, "true");
        String attempt = ShortTmp.attemptName(order);
        // The policy or the agent's version may have changed since the attempt's first worker
        // started.
        boolean wanted =
                ShmFolder.exists(attempt) || asked(order) && !peerUsesNodes(order, directory);
        if (wanted && !usesMps(order, variables) && !wouldHide(files, folders) && mountable()) {
            var shm = new ShmFolder(directory.path());
            if (slot.isPresent() && tmpfs()) {
                slots.join(slot.get(), shm);
            } else {
                shm.join(attempt, tmpfs());
            }
        }
    }

    /// Call it once the worker has no process left.
    public void release(WorkerDirectory directory) {
        slots.leave(directory);
    }

    public TaskSlots slots() {
        return slots;
    }

    private static boolean asked(Order.StartWorker order) throws Program.NotRunnable {
        String value =
                order.spec().environment().getOrDefault(PolicySpec.PRIVATE_SHM_VARIABLE, "false");
        if (!value.matches("true|false")) {
            throw Program.NotRunnable.onAnyNode(
                    126,
                    "env.%s: expected true or false, found '%s'"
                            .formatted(PolicySpec.PRIVATE_SHM_VARIABLE, value));
        }
        return value.equals("true");
    }

    private static boolean peerUsesNodes(Order.StartWorker order, WorkerDirectory directory)
            throws IOException {
        if (order.gang().nodes().size() == 1 && order.allocation().rank() == 0) {
            return false;
        }
        String names = order.jobId() + "." + order.epoch() + ".*";
        try (var peers = Files.newDirectoryStream(directory.path().resolveSibling(""), names)) {
            for (Path peer : peers) {
                if (new WorkerDirectory(peer).shim().isPresent()
                        && !new ShmFolder(peer).isPrivate()) {
                    return true;
                }
            }
        }
        return false;
    }

    /// A client of MPS shares memory with a daemon that also serves other jobs.
    private static boolean usesMps(Order.StartWorker order, Map<String, String> variables) {
        String pipes = variables.getOrDefault(MpsDaemons.VARIABLE, MpsDaemons.DEFAULT_PIPES);
        return order.allocation().gpuMask() != 0 && Files.exists(Path.of(pipes, "control"));
    }

    private static boolean wouldHide(UserFiles files, List<Path> folders) throws IOException {
        return files.access(() -> folders.stream().anyMatch(PrivateShm::wouldHide));
    }

    private static boolean wouldHide(Path folder) {
        try {
            return folder.startsWith(ShmFolder.NODE)
                    || folder.toRealPath().startsWith(ShmFolder.NODE);
        } catch (IOException notOnThisNode) {
            return false;
        }
    }

    public synchronized boolean mountable() {
        if (mountable == null) {
            mountable = works();
            if (!mountable) {
                LoggerFactory.getLogger(PrivateShm.class)
                        .info(
                                "privateShm: jobs share this node's /dev/shm, because the agent may not mount there; run it as root, with a file system mounted at /dev/shm");
            }
        }
        return mountable;
    }

    private synchronized boolean tmpfs() {
        if (tmpfs == null) {
            tmpfs = ShmFolder.works();
            if (!tmpfs) {
                LoggerFactory.getLogger(PrivateShm.class)
                        .warn(
                                "privateShm: a job's /dev/shm is a folder in the node's, where logind can delete its files, because the agent cannot mount a tmpfs in /run; make /run writable");
            }
        }
        return tmpfs;
    }

    /// Tries it: root in a container may not be allowed to mount.
    public static boolean works() {
        try {
            return Engine.root()
                    && Files.isWritable(ShmFolder.NODE)
                    && new Bind(ShmFolder.NODE, ShmFolder.NODE).works();
        } catch (IOException noUnshare) {
            return false;
        }
    }

    public static Optional<Bind> mount(WorkerDirectory directory) {
        var shm = new ShmFolder(directory.path());
        return shm.isPrivate()
                ? Optional.of(new Bind(shm.path(), ShmFolder.NODE))
                : Optional.empty();
    }
}
