package io.stoker.agent.device;

import io.stoker.agent.account.Account;
import io.stoker.agent.cgroup.Cell;
import io.stoker.agent.cgroup.Cgroups;
import io.stoker.agent.cgroup.DiskRate;
import io.stoker.agent.cgroup.Isolation.Held;
import io.stoker.agent.cgroup.Limits;
import io.stoker.agent.core.WorkerKey;
import io.stoker.agent.gpu.GpuDevice;
import io.stoker.agent.os.ProcessStat;
import io.stoker.agent.os.Trees;
import io.stoker.agent.workdir.WorkerDirectory;
import io.stoker.model.edge.SmallFile;
import io.stoker.model.reason.NotReady;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The CUDA MPS daemons that hold shares of a GPU to their memory. Without one, CUDA ignores the
/// limit. A daemon serves one user at a time, so the agent runs one for each shared GPU and user,
/// unless the site's own will do.
///
/// A client that a signal ends while it has work on the GPU can hang or corrupt the server's other
/// clients, so whoever sends one calls [#beforeSignal] first. After a fatal GPU error, a server
/// refuses new clients until the affected ones have exited: see [#faultedGpus]. Safe for any
/// thread.
public final class MpsDaemons {
    /// The variable that tells programs where their daemon is.
    public static final String VARIABLE = "CUDA_MPS_PIPE_DIRECTORY";

    public static final String DEFAULT_PIPES = "/tmp/nvidia-mps";

    private static final Logger LOG = LoggerFactory.getLogger(MpsDaemons.class);

    /// In the directory of a worker with a share: its GPU's index, after [#SITE] if the site's
    /// daemon serves it, or [#UNLIMITED].
    private static final String NOTE = "mps";

    private static final String UNLIMITED = "none";
    private static final String SITE = "site ";

    private static final String JOIN =
            "while [ \"$1\" != -- ]; do echo $$ > \"$1\" || exit 126; shift; done; shift; exec \"$@\"";

    /// @param folder holds the pipes of the agent's daemons
    /// @param site the pipes of the site's daemon, if it has one
    /// @param siteServesAll whether all jobs have one user and can see those pipes
    public record Setup(
            boolean wanted,
            Path folder,
            Path site,
            BooleanSupplier siteServesAll,
            String searchPath) {}

    private record Daemon(int gpu, Optional<Account> user) {
        String name() {
            return "mps-" + gpu + user.map(one -> "-" + one.uid()).orElse("");
        }
    }

    private record Share(int gpu, MpsControl control) {}

    private final Setup setup;
    private final Cgroups cgroups;
    private final Map<WorkerKey, Daemon> clients = new ConcurrentHashMap<>();

    /// By the name of the worker's directory. Those of the site's daemon are here too.
    private final Map<String, Share> shares = new ConcurrentHashMap<>();

    private final Set<WorkerKey> unlimited = ConcurrentHashMap.newKeySet();
    private boolean startable;

    MpsDaemons(Setup setup, Cgroups cgroups) {
        this.setup = setup;
        this.cgroups = cgroups;
    }

    boolean wanted() {
        return setup.wanted();
    }

    Path site() {
        return setup.site();
    }

    boolean siteHasDaemon() {
        return Files.exists(setup.site().resolve("control"));
    }

    private boolean siteServes() {
        return setup.siteServesAll().getAsBoolean() && siteHasDaemon() && siteControl().answers();
    }

    /// Restarts daemons that have died.
    ///
    /// @return why memory limits would not hold now
    synchronized Optional<String> check(GpuFiles gpus) {
        Optional<GpuDevice> first =
                gpus.real().stream().filter(gpu -> !gpu.spec().mig()).findFirst();
        if (!setup.wanted() || first.isEmpty()) {
            return Optional.empty();
        }
        if (first.get().vendor() == GpuDevice.Vendor.AMD) {
            return Optional.of("AMD GPUs have no MPS; remove the setting");
        }
        boolean running = clients.values().stream().distinct().allMatch(one -> ensure(one, gpus));
        if (!running || !(siteServes() || canStart(first.get(), gpus))) {
            return Optional.of(
                    "no MPS daemon answers, and `"
                            + MpsControl.PROGRAM
                            + " -d` starts none; install it, or remove the setting");
        }
        return unlimited.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        "shares that started without MPS still run; wait for them, or cancel them");
    }

    private boolean canStart(GpuDevice gpu, GpuFiles gpus) {
        if (!startable && installed()) {
            Daemon trial = new Daemon(gpus.inventory().devices().indexOf(gpu), Optional.empty());
            // An earlier agent's daemon has clients that are not adopted yet.
            boolean inherited = Files.exists(pipes(trial));
            startable = ensure(trial, gpus);
            if (!inherited) {
                stopIfUnused(trial);
            }
        }
        return startable && installed();
    }

    private boolean installed() {
        return Stream.of(setup.searchPath().split(":"))
                .anyMatch(folder -> Files.isExecutable(Path.of(folder, MpsControl.PROGRAM)));
    }

    /// {@return the pipes of a daemon that serves a worker's share; empty when none works}
    ///
    /// @throws IOException also when the server has a fault that the scheduler does not know yet
    synchronized Optional<Path> join(
            WorkerKey key, WorkerDirectory directory, int gpu, GpuFiles gpus) throws IOException {
        Path note = directory.path().resolve(NOTE);
        if (siteServes() && !siteControl().faulted()) {
            shares.put(key.directoryName(), new Share(gpu, siteControl()));
            Files.writeString(note, SITE + gpu);
            return Optional.of(setup.site());
        }
        Daemon daemon = new Daemon(gpu, directory.account());
        if (installed() && ensure(daemon, gpus)) {
            if (control(daemon).faulted()) {
                throw new IOException("GPU " + gpu + ": " + NotReady.MPS_FAULT.message());
            }
            add(key, daemon);
            Files.writeString(note, Integer.toString(gpu));
            return Optional.of(pipes(daemon));
        }
        startable = false;
        stopIfUnused(daemon);
        unlimited.add(key);
        Files.writeString(note, UNLIMITED);
        return Optional.empty();
    }

    private void add(WorkerKey key, Daemon daemon) {
        clients.put(key, daemon);
        shares.put(key.directoryName(), new Share(daemon.gpu(), control(daemon)));
    }

    /// {@return the mask of the GPUs whose shares use a server in the state `FAULT`}
    public long faultedGpus() {
        Map<MpsControl, Boolean> faulted = new HashMap<>();
        return shares.values().stream()
                .filter(share -> faulted.computeIfAbsent(share.control(), MpsControl::faulted))
                .mapToLong(share -> 1L << share.gpu())
                .reduce(0, (a, b) -> a | b);
    }

    /// {@return whether a worker's processes may be clients} It costs no system call.
    public boolean serves(WorkerDirectory worker) {
        return shares.containsKey(worker.path().getFileName().toString());
    }

    /// Ends the GPU work of those of a worker's processes that a signal would end. One that handles
    /// the signal keeps its GPU, which it needs to save.
    public void beforeSignal(WorkerDirectory worker, Collection<ProcessStat> targets, int signal) {
        if (shares.get(worker.path().getFileName().toString()) instanceof Share share) {
            Set<Long> ending =
                    targets.stream()
                            .map(ProcessStat::pid)
                            .filter(pid -> ProcessStat.endsOn(pid, signal))
                            .collect(Collectors.toSet());
            if (!ending.isEmpty()) {
                share.control().terminate(ending::contains);
            }
        }
    }

    /// Takes over the share of an earlier agent's worker. Call it for all before any is ended.
    public void adopt(WorkerKey key, WorkerDirectory directory) {
        try {
            String note =
                    SmallFile.regularText(
                            directory.path().resolve(NOTE), WorkerDirectory.MOST_FILE_BYTES);
            if (note.matches("\\d{1,2}")) {
                add(key, new Daemon(Integer.parseInt(note), directory.account()));
            } else if (note.matches(SITE + "\\d{1,2}")) {
                int gpu = Integer.parseInt(note.substring(SITE.length()));
                shares.put(key.directoryName(), new Share(gpu, siteControl()));
            } else {
                unlimited.add(key);
            }
        } catch (IOException none) {
            // It has no share.
        }
    }

    void release(WorkerKey key) {
        unlimited.remove(key);
        shares.remove(key.directoryName());
        Optional.ofNullable(clients.remove(key)).ifPresent(this::stopIfUnused);
    }

    private synchronized void stopIfUnused(Daemon daemon) {
        if (Files.exists(pipes(daemon))
                && clients.values().stream().noneMatch(one -> one.name().equals(daemon.name()))) {
            control(daemon).send("quit");
            Cell cell = cgroups.find(daemon.name());
            cell.members()
                    .forEach(
                            pid -> ProcessHandle.of(pid).ifPresent(ProcessHandle::destroyForcibly));
            cell.remove();
            Trees.deleteIfPossible(pipes(daemon));
        }
    }

    private Path pipes(Daemon daemon) {
        return setup.folder().resolve(daemon.name());
    }

    private boolean ensure(Daemon daemon, GpuFiles gpus) {
        Path pipes = pipes(daemon);
        try {
            return (Files.exists(pipes) && control(daemon).answers())
                    || (start(daemon, gpus) && control(daemon).answers());
        } catch (IOException failed) {
            LOG.warn("cannot start an MPS daemon in {}: {}", pipes, failed.toString());
            return false;
        }
    }

    /// The daemon belongs to the job's user, so it too can open only its GPU.
    private boolean start(Daemon daemon, GpuFiles gpus) throws IOException {
        List<GpuDevice> gpu = gpus.within(1L << daemon.gpu());
        if (gpu.isEmpty()) {
            return false;
        }
        Path pipes = Files.createDirectories(pipes(daemon));
        Files.setAttribute(setup.folder(), "unix:mode", 0711);
        Files.setAttribute(pipes, "unix:mode", 0700);
        if (daemon.user().isPresent()) {
            Files.setAttribute(pipes, "unix:uid", daemon.user().get().uid());
        }
        List<String> command = new ArrayList<>(List.of("/bin/sh", "-c", JOIN, "stoker-mps"));
        if (cgroups.isolation().held().contains(Held.DEVICES) && gpu.getFirst().minor() >= 0) {
            cgroups.create(daemon.name(), new Limits(0, 0, 0, DiskRate.NONE, 1L << daemon.gpu()))
                    .joins()
                    .forEach(join -> command.add(join.toString()));
            Set<String> closed = gpus.possible();
            closed.removeAll(DeviceFile.numbers(gpus.of(1L << daemon.gpu(), 0)));
            cgroups.closeDevices(daemon.name(), closed, closed);
        }
        ProcessBuilder builder = control(daemon).builder();
        command.add("--");
        command.addAll(builder.command());
        command.add("-d");
        builder.environment().put("CUDA_VISIBLE_DEVICES", gpu.getFirst().spec().uuid());
        builder.environment().put("CUDA_MPS_LOG_DIRECTORY", pipes.toString());
        return MpsControl.run(builder.command(command), "").isPresent();
    }

    private MpsControl control(Daemon daemon) {
        return new MpsControl(pipes(daemon), daemon.user(), setup.searchPath());
    }

    private MpsControl siteControl() {
        return new MpsControl(setup.site(), Optional.empty(), setup.searchPath());
    }
}
