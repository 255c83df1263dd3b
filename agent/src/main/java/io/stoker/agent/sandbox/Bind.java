package io.stoker.agent.sandbox;

import io.stoker.agent.launch.ShellFragment;
import io.stoker.agent.launch.WorkerCommand;
import io.stoker.agent.os.ShmFolder;
import io.stoker.model.edge.ProcessTimeout;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/// A folder that a worker's programs find under another name, in a mount namespace of their own.
/// Mounts that the node gets later, such as an automounter's, reach that namespace.
public record Bind(Path source, Path target) {

    private static final Duration TRIAL_TIMEOUT = Duration.ofMinutes(1);

    /// A job of the agent's own user has its variables here already.
    private static final String MOUNT =
            "LD_PRELOAD= LD_LIBRARY_PATH= /bin/mount -n \"$1\" \"$2\" ${3:+\"$3\"} || exit 126; shift 3\n";

    /// {@return the command that makes these mounts in order, and becomes `inner`}
    ///
    /// @param jobMounts whether the job can mount. Its mounts then reach the node, as they do
    ///   without a namespace, unless more than `/dev/shm` is covered.
    static WorkerCommand around(List<Bind> binds, boolean jobMounts, WorkerCommand inner) {
        if (binds.isEmpty()) {
            return inner;
        }
        WorkerCommand command = inner;
        for (Bind bind : binds.reversed()) {
            command = command.after(mount("--bind", bind.source(), bind.target()));
        }
        boolean shared =
                jobMounts && binds.stream().allMatch(one -> one.target().equals(ShmFolder.NODE));
        if (shared) {
            command = command.after(mount("--make-slave", ShmFolder.NODE, ""));
        }
        String propagation = "--propagation=" + (shared ? "unchanged" : "slave");
        return command.after(List.of("/usr/bin/unshare", "--mount", propagation));
    }

    private static ShellFragment mount(String option, Path first, Object second) {
        return ShellFragment.preparing("mounts", MOUNT, option, first, second);
    }

    /// Tries it: root in a container may not be allowed to mount.
    boolean works() throws IOException {
        var trial =
                new ProcessBuilder(around(List.of(this), true, WorkerCommand.of(List.of())).words())
                        .redirectError(ProcessBuilder.Redirect.DISCARD);
        return ProcessTimeout.start(trial, TRIAL_TIMEOUT).onExit().join().exitValue() == 0;
    }
}
