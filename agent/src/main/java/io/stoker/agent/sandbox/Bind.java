package io.stoker.agent.sandbox;

import io.stoker.agent.launch.ShellFragment;
import io.stoker.agent.launch.WorkerCommand;
import io.stoker.agent.os.MountNamespace;
import io.stoker.agent.os.ShmFolder;
import io.stoker.model.edge.ProcessTimeout;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// A folder or file that a worker's programs find under another name, in a mount namespace of their
/// own. Mounts that the node gets later, such as an automounter's, reach that namespace.
public record Bind(Path source, Path target, boolean readOnly) {

    static final Path TMP = Path.of("/tmp");

    private static final Duration TRIAL_TIMEOUT = Duration.ofMinutes(1);

    /// A job of the agent's own user has its variables here already.
    private static final String MOUNT =
            "LD_PRELOAD= LD_LIBRARY_PATH= LC_ALL=C /bin/mount -n \"$1\" \"$2\" ${3:+\"$3\"} || exit 126; shift 3\n";

    /// A mount on a file of the node's root would reach the node. So the mount that holds the file
    /// leaves its peer group meanwhile, and joins it again with `MOVE_MOUNT_SET_GROUP`, for which
    /// `mount` has no option. Without Perl or Linux 5.15, the file stays the node's.
    ///
    /// The calls are `open_tree` (428), `move_mount` (429) and `mount_setattr` (442).
    private static final String COVER_FILE =
            """
            [ ! -x /usr/bin/perl ] || LD_PRELOAD= LD_LIBRARY_PATH= /usr/bin/env -i /usr/bin/perl -e '
              ($source, $target, $none, $private) = (@ARGV, "", pack("Q4", 0, 0, 1 << 18, 0));
              syscall(429, -100, $none, -100, $none, 0x100); $! == 2 or exit;
              open(FILE, "<", $target) or exit; $holder = readlink("/proc/self/fd/" . fileno(FILE));
              while (1) {
                ($own, $peer) = map { syscall(428, -100, $holder, $_) } 0, 1;
                $peer >= 0 or exit;
                last if syscall(442, $own, $none, 0x1000, $private, 32) == 0;
                $holder ne "/" or exit; $holder =~ s{(?<=.)/[^/]*$|(?<=^/)[^/]*$}{};
              }
              syscall(429, syscall(428, -100, $source, 1), $none, fileno(FILE), $none, 0x44);
              syscall(429, $peer, $none, $own, $none, 0x144);
            ' "$1" "$2" || exit 126; shift 2
            """;

    public Bind(Path source, Path target) {
        this(source, target, false);
    }

    /// {@return a folder under its own name, where the worker cannot change it}
    public static Bind readOnly(Path folder) {
        return new Bind(folder, folder, true);
    }

    /// {@return the command that makes these mounts in order, and becomes `inner`}
    ///
    /// @param jobMounts whether the job can mount. Its mounts then reach the node, as they do
    ///   without a namespace, unless `/tmp` is its own or it has an input.
    static WorkerCommand around(List<Bind> binds, boolean jobMounts, WorkerCommand inner) {
        if (binds.isEmpty()) {
            return inner;
        }
        boolean shared =
                jobMounts
                        && binds.stream()
                                .noneMatch(one -> one.target().equals(TMP) || one.readOnly());
        WorkerCommand command = inner;
        for (Bind bind : binds.reversed()) {
            command = shared ? bind.hiddenFromNode(command) : command.after(bind.mount());
        }
        String propagation = "--propagation=" + (shared ? "unchanged" : "slave");
        return command.after(List.of("/usr/bin/unshare", "--mount", propagation));
    }

    /// {@return the namespace that [#around] would make, if the only mount is `/dev/shm`} The shim
    /// can then run in it too; other mounts may hide files that the shim writes.
    static Optional<MountNamespace> aroundShim(List<Bind> binds, boolean jobMounts) {
        return binds.stream()
                .findFirst()
                .filter(one -> binds.size() == 1 && !one.readOnly())
                .filter(one -> one.target().equals(ShmFolder.NODE))
                .map(one -> new MountNamespace(one.source(), one.target(), jobMounts));
    }

    private WorkerCommand hiddenFromNode(WorkerCommand inner) {
        return target.equals(ShmFolder.NODE)
                ? inner.after(mount()).after(mount("--make-slave", target, ""))
                : inner.after(ShellFragment.preparing("mounts", COVER_FILE, source, target));
    }

    private ShellFragment mount() {
        return mount(readOnly ? "-obind,ro" : "--bind", source, target);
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
