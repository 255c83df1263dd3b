package io.stoker.dist.doctor;

import io.stoker.agent.cgroup.Isolation;
import io.stoker.agent.cgroup.Isolation.Held;
import io.stoker.agent.container.Engine;
import io.stoker.agent.machine.KernelFiles;
import io.stoker.agent.os.LockedMemory;
import io.stoker.agent.os.ShmFolder;
import io.stoker.agent.sandbox.PrivateShm;
import io.stoker.cli.config.Setting;
import io.stoker.cli.config.Settings;
import io.stoker.cli.core.Session;
import io.stoker.dist.assembly.DaemonSettings;
import io.stoker.model.access.JobAccounts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Says what this machine keeps jobs from doing to it and to each other, and what it cannot.
final class IsolationChecks {
    private final Session session;
    private final Settings settings;

    IsolationChecks(Session session, Settings settings) {
        this.settings = settings;
        this.session = session;
    }

    List<Check> all() {
        Isolation isolation = Isolation.probe();
        List<Check> checks = new ArrayList<>();
        if (isolation.held().isEmpty()) {
            checks.add(
                    Check.note(
                            "cgroups",
                            isolation.note(),
                            "until then one job can take all CPU and memory of this machine"));
        } else {
            checks.add(
                    Check.ok(
                            "cgroups",
                            "%s enforces job limits for: %s"
                                    .formatted(isolation.driver(), isolation.words())));
            for (Held held : Held.values()) {
                if (!isolation.held().contains(held)) {
                    checks.add(missing(held));
                }
            }
        }
        jobUser().ifPresent(checks::add);
        checks.add(containers());
        SetupChecks.appArmor(Path.of("/")).ifPresent(checks::add);
        boolean mounts = PrivateShm.works();
        SetupChecks.logout(Path.of("/"), mounts && ShmFolder.works()).ifPresent(checks::add);
        if (mounts) {
            checks.add(SetupChecks.laterMounts(KernelFiles.lines(Path.of("/proc/self/mountinfo"))));
        } else {
            checks.add(
                    Check.note(
                            "/dev/shm",
                            "what a job leaves there stays, because an agent started here may not mount",
                            "run the agent as root, or clean it in an epilog"));
        }
        LockedMemory.raise(); // As an agent does.
        lockedMemory(Path.of("/proc/self/limits")).ifPresent(checks::add);
        return checks;
    }

    private Optional<Check> jobUser() {
        String subject = "jobs' user";
        String user = settings.text(Setting.JOB_USER);
        Optional<String[]> warning =
                DaemonSettings.rootWarning(settings).map(text -> text.split("; ", 2));
        if (warning.isPresent()) {
            return warning.map(parts -> Check.note(subject, parts[0], parts[1]));
        }
        if (user.equals(JobAccounts.SHARED)) {
            return Optional.of(Check.ok(subject, "all jobs run as the agent's account"));
        }
        if (!Engine.root()) {
            return Optional.of(
                    user.isEmpty()
                            ? Check.ok(
                                    subject,
                                    "the agent is not root, so it runs only its own account's jobs and those of the cluster's owner")
                            : Check.note(
                                    subject,
                                    "jobUser needs an agent that runs as root",
                                    "start it as root, or leave the setting out"));
        }
        String account =
                switch (user) {
                    case "" -> "the cluster decides, by default as the account of their submitter";
                    case JobAccounts.SUBMITTER -> "the account of their submitter";
                    case JobAccounts.ALLOTTED -> "an id of their user's own";
                    default -> user;
                };
        return Optional.of(Check.ok(subject, "jobs run as " + account));
    }

    /// Workers inherit the agent's limit, and RDMA registers its buffers as locked memory.
    static Optional<Check> lockedMemory(Path limits) {
        String row = "Max locked memory";
        try {
            return Files.readAllLines(limits).stream()
                    .filter(line -> line.startsWith(row))
                    .map(line -> line.substring(row.length()).strip().split(" +")[0])
                    .findFirst()
                    .map(soft ->
                            soft.equals("unlimited")
                                    ? Check.ok("memlock", "locked memory is unlimited")
                                    : Check.note(
                                            "memlock",
                                            "jobs of an agent started here may lock %d KiB; NCCL over InfiniBand needs more"
                                                    .formatted(Long.parseLong(soft) / 1_024),
                                            "run `ulimit -l unlimited` first; the unit stoker-agent.service sets LimitMEMLOCK=infinity"));
        } catch (IOException notLinux) {
            return Optional.empty();
        }
    }

    private static Check missing(Held held) {
        String subject = "jobs' " + held.word();
        return switch (held) {
            case MEMORY ->
                    Check.note(
                            subject,
                            "not limited: one job can exhaust the memory of the node",
                            "boot with cgroup_enable=memory, or ask for whole nodes");
            case CPU ->
                    Check.note(
                            subject,
                            "not limited: jobs take CPU time from each other",
                            "mount the cpu controller, or ask for whole nodes");
            case PROCESSES ->
                    Check.note(
                            subject,
                            "not limited: one job can exhaust the process IDs of the node",
                            "mount the pids controller; or run the agent as an ordinary user, whose process limit then applies");
            case IO ->
                    Check.note(
                            subject,
                            "not limited: jobs with heavy I/O slow down the controller's journal",
                            "keep the data directory on a separate disk, or mount the io (version 1: blkio) controller and set nodeDiskRate");
            case DEVICES ->
                    Check.note(
                            subject,
                            "not limited: a job that ignores CUDA_VISIBLE_DEVICES can open other jobs' GPUs",
                            "run the agent as root; under cgroup v2 the kernel needs CONFIG_CGROUP_BPF. Or give such jobs an `image`");
        };
    }

    private Check containers() {
        String searchPath = session.environment().getOrDefault("PATH", "");
        Engine engine = Engine.find(searchPath);
        if (engine.works()
                && Engine.withoutPodman(searchPath).orElse(null) instanceof String remedy) {
            return Check.note(
                    "containers",
                    engine.program().orElseThrow()
                            + " runs jobs with `image`, but only those in nodeImages",
                    remedy);
        }
        return engine.works()
                ? Check.ok("containers", engine.program().orElseThrow() + " runs jobs with `image`")
                : Check.note("containers", "jobs with `image` cannot run here", engine.missing());
    }
}
