package io.stoker.dist.doctor;

import io.stoker.agent.container.Engine;
import io.stoker.agent.launch.OwnName;
import io.stoker.agent.machine.KernelFiles;
import io.stoker.model.edge.NativeLibraries;
import io.stoker.model.edge.ProcessTimeout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Looks for the defaults of installers and hardening guides that get in the way of jobs.
public final class SetupChecks {
    /// A file in a later folder replaces one of the same name.
    private static final List<String> SYSTEMD_FOLDERS =
            List.of("usr/lib/systemd", "run/systemd", "etc/systemd");

    private SetupChecks() {}

    static Check nativeLibraries(Path data) {
        String subject = "libraries";
        Path temporary = NativeLibraries.temporary();
        return NativeLibraries.folder(temporary, data)
                .map(folder -> Check.ok(subject, "native code is unpacked in " + folder))
                .orElse(
                        Check.broken(
                                subject,
                                "zstd, SQLite and Netty cannot load: neither %s nor %s allows writing and execution"
                                        .formatted(temporary, data),
                                "mount one of them without noexec"));
    }

    /// @param nodeAddress the setting; empty for its default
    public static Check hostName(String name, String nodeAddress) {
        String subject = "host name";
        if (nodeAddress.equalsIgnoreCase(name) && !OwnName.isReachable(name)) {
            return Check.note(
                    subject,
                    "nodeAddress is %s, which resolves to loopback or to nothing here, so gangs of several nodes cannot meet"
                            .formatted(name),
                    "set nodeAddress to an IP address, or give the name that address in /etc/hosts");
        }
        return OwnName.isReachable(name)
                ? Check.ok(subject, name + " resolves to an address that is not loopback")
                : Check.note(
                        subject,
                        name
                                + " resolves to loopback or to nothing; the agent gives gangs the node's address instead",
                        "on a cluster of several nodes, give the name that address in /etc/hosts");
    }

    /// @param mounts the lines of `/proc/self/mountinfo`
    public static Check laterMounts(List<String> mounts) {
        List<String> unshared =
                mounts.stream()
                        .filter(line -> !line.matches(".* (shared|master):\\d+ .*"))
                        .filter(line ->
                                line.split(" ")[4].equals("/") || line.contains(" - autofs "))
                        .map(line -> line.split(" ")[4])
                        .distinct()
                        .toList();
        return unshared.isEmpty()
                ? Check.ok("mounts", "later mounts, such as an automounter's, reach running jobs")
                : Check.note(
                        "mounts",
                        "running jobs do not see later mounts below " + String.join(", ", unshared),
                        "run `mount --make-rshared /` before the agent starts");
    }

    /// {@return a finding where systemd-logind runs and deletes a user's shared memory at logout}
    ///
    /// @param isolated whether an agent here can give a job its own `/dev/shm`
    public static Optional<Check> logout(Path root, boolean isolated) {
        if (!Files.isDirectory(root.resolve("run/systemd/seats")) || !removesIpc(root)) {
            return Optional.empty();
        }
        return Optional.of(
                Check.note(
                        "logout",
                        isolated
                                ? "logind deletes a user's shared memory at logout; only a job's private /dev/shm is safe"
                                : "logind deletes a user's shared memory at logout, also that of running jobs",
                        "set RemoveIPC=no in /etc/systemd/logind.conf, and restart systemd-logind"));
    }

    /// {@return a finding where AppArmor restricts the user namespaces that steps' containers need}
    static Optional<Check> appArmor(Path root) {
        Path sysctl = root.resolve("proc/sys/kernel/apparmor_restrict_unprivileged_userns");
        if (!KernelFiles.lines(sysctl).contains("1")) {
            return Optional.empty();
        }
        return Optional.of(
                makesNamespaces(root.resolve("usr/libexec/stoker/unshare"))
                        ? Check.ok("AppArmor", "a profile lets steps run in containers")
                        : Check.note(
                                "AppArmor",
                                "it restricts user namespaces, so only root's steps can run in containers",
                                "as root, run apparmor/install.sh in Stoker's folder, such as /opt/stoker; a checkout has it in deploy"));
    }

    /// The restriction does not hold for root, so another account tries.
    private static boolean makesNamespaces(Path unshare) {
        List<String> command = new ArrayList<>();
        if (Engine.root()) {
            command.addAll(List.of("setpriv", "--reuid=65534", "--regid=65534", "--clear-groups"));
        }
        command.addAll(List.of(unshare.toString(), "--map-root-user", "--mount", "true"));
        var builder = new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.DISCARD);
        try {
            return ProcessTimeout.start(builder, Duration.ofSeconds(10)).onExit().join().exitValue()
                    == 0;
        } catch (IOException missing) {
            return false;
        }
    }

    private static boolean removesIpc(Path root) {
        Map<String, Path> dropIns = new TreeMap<>();
        for (String folder : SYSTEMD_FOLDERS) {
            KernelFiles.list(root.resolve(folder + "/logind.conf.d"), "*.conf")
                    .forEach(file -> dropIns.put(String.valueOf(file.getFileName()), file));
        }
        List<String> lines =
                Stream.concat(
                                SYSTEMD_FOLDERS.stream()
                                        .map(folder -> root.resolve(folder + "/logind.conf")),
                                dropIns.values().stream())
                        .flatMap(file -> KernelFiles.lines(file).stream())
                        .map(line -> line.replaceAll("\\s", ""))
                        .toList();
        // The distribution's default stands in a comment.
        return Stream.of("#RemoveIPC=", "RemoveIPC=")
                .flatMap(key -> lines.stream().filter(line -> line.startsWith(key)))
                .reduce((_, later) -> later)
                .map(line -> line.matches("(?i).*=(1|y|yes|t|true|on)"))
                .orElse(true);
    }
}
