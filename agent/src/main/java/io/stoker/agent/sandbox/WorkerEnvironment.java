package io.stoker.agent.sandbox;

import io.stoker.agent.launch.GangPlace;
import io.stoker.agent.launch.GroupVariables;
import io.stoker.agent.launch.JobShell;
import io.stoker.agent.launch.OutputFile;
import io.stoker.agent.launch.RoleVariables;
import io.stoker.agent.launch.SlurmVariables;
import io.stoker.agent.launch.TorchVariables;
import io.stoker.agent.workdir.NoticeFile;
import io.stoker.agent.workdir.WorkerDirectory;
import io.stoker.model.ArrayTask;
import io.stoker.model.JobSpec;
import io.stoker.model.LaunchRules;
import io.stoker.model.Workload;
import io.stoker.model.capacity.Allocation;
import io.stoker.model.capacity.GpuRequest;
import io.stoker.model.capacity.GpuSpec;
import io.stoker.model.capacity.Isolation;
import io.stoker.model.capacity.MigDevice;
import io.stoker.model.feature.RefusedStarts;
import io.stoker.model.gang.WholeNodes;
import io.stoker.model.gang.WorkerRetries;
import io.stoker.model.text.HostList;
import io.stoker.model.worker.Order;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/// The variables a worker finds: who it is (`STOKER_*`), where its gang is (the names torch reads),
/// `PET_*` for `torchrun`, and its GPUs. Of the agent's own environment only what programs need to
/// find themselves passes through, so no secret of the agent reaches a job.
///
/// The job's own variables win over everything but `STOKER_*`; `NodeDevices` reads those that
/// select GPUs.
///
/// @param nodeName this node
/// @param address where other nodes reach it
/// @param location where it stands now
/// @param apiUrl where the controller's API is, empty when unknown
/// @param specs this node's GPUs, by index
/// @param inherited the agent's own environment
/// @param indexedLikeCuda false once a GPU is lost or has moved: GPUs are then named by UUID
/// @param own variables that the node's operator gives every worker
public record WorkerEnvironment(
        String nodeName,
        String address,
        Supplier<Location> location,
        String apiUrl,
        Supplier<List<GpuSpec>> specs,
        Map<String, String> inherited,
        BooleanSupplier indexedLikeCuda,
        Map<String, String> own) {

    /// For a node whose GPUs CUDA numbers as the node does.
    public WorkerEnvironment(
            String nodeName,
            String address,
            String block,
            String rack,
            String apiUrl,
            List<GpuSpec> gpus,
            Map<String, String> inherited) {
        this(
                nodeName,
                address,
                () -> new Location(block, rack),
                apiUrl,
                () -> gpus,
                inherited,
                () -> true,
                Map.of());
    }

    /// Each is empty when unknown.
    public record Location(String block, String rack) {}

    /// Where one worker keeps its files.
    ///
    /// @param directory the worker's own
    /// @param checkpoints shared by the job's attempts on this node
    /// @param resumeFrom what to go on from, empty for nothing
    /// @param intervalMillis best time between two checkpoints, 0 when nobody knows
    /// @param tools programs put in front of the worker's `PATH`
    public record Places(
            Path directory, Path checkpoints, String resumeFrom, long intervalMillis, Path tools) {}

    private static final List<String> PASSED =
            List.of(
                    "HOME",
                    "LANG",
                    "LANGUAGE",
                    "LD_LIBRARY_PATH",
                    "LOGNAME",
                    "SHELL",
                    "SSL_CERT_DIR",
                    "SSL_CERT_FILE",
                    "TZ",
                    "USER");

    private static final List<String> PASSED_PREFIXES =
            List.of(
                    "LC_",
                    "NVIDIA_",
                    "NCCL_",
                    "GLOO_",
                    "UCX_",
                    "FI_",
                    "PYENV_",
                    "CUDA_HOME",
                    "CUDA_PATH");

    /// Python buffers what it writes to a file, and a stop would lose those lines.
    private static final Map<String, String> DEFAULTS = Map.of("PYTHONUNBUFFERED", "1");

    /// Below `$STOKER_TMPDIR`: where ranks publish their collectives.
    public static final String RANK_STATES = "rank-states";

    /// Where programs are that everybody has.
    static final String DEFAULT_PATH =
            "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

    /// {@return the environment of the worker that `order` starts}
    ///
    /// @param nowMillis the wall clock, epoch milliseconds
    public SortedMap<String, String> of(Order.StartWorker order, Places places, long nowMillis) {
        TreeMap<String, String> variables = new TreeMap<>(DEFAULTS);
        passThrough(variables);
        variables.putAll(own);
        GangPlace place = GangPlace.of(order, nodeName);
        gang(order, place, variables);
        gpus(order.allocation(), variables);
        if (order.spec().launch().launcher() == LaunchRules.Launcher.BATCH) {
            slurm(order, place, places, variables, nowMillis);
        }
        variables.put(
                "TMPDIR", new ShortTmp(new WorkerDirectory(places.directory())).path().toString());
        if (order.spec().failures().hangMillis() > 0) {
            // Python says where it stands when it is stopped for hanging.
            variables.put("PYTHONFAULTHANDLER", "1");
        }
        if (!order.spec().environment().containsKey("PYTHONUNBUFFERED")) {
            variables.put("STOKER_PYTHON_LINES", "1");
        }
        variables.putAll(order.spec().environment());
        String tools = places.tools().toString();
        if (order.spec().launch().launcher() == LaunchRules.Launcher.BATCH) {
            tools += ":" + places.tools().resolve("slurm");
        }
        variables.put("PATH", tools + ":" + variables.getOrDefault("PATH", DEFAULT_PATH));
        identity(order, place, variables, nowMillis);
        files(places, variables);
        if (order.spec().failures().hangMillis() > 0
                && WorkerRetries.of(order.spec()).isPresent()) {
            variables.put(
                    "STOKER_RANK_STATE_DIR", variables.get("STOKER_TMPDIR") + "/" + RANK_STATES);
        }
        return variables;
    }

    /// {@return the names of the variables that say nothing about a worker's job, task or place}
    public Set<String> ofNode() {
        Map<String, String> variables = new TreeMap<>(DEFAULTS);
        passThrough(variables);
        Set<String> names = new TreeSet<>(variables.keySet());
        names.addAll(own.keySet());
        names.addAll(PASSED);
        names.add("TMPDIR");
        return names;
    }

    private void passThrough(Map<String, String> variables) {
        inherited.forEach((name, value) -> {
            if (PASSED.contains(name) || PASSED_PREFIXES.stream().anyMatch(name::startsWith)) {
                variables.put(name, value);
            }
        });
        variables.put("PATH", inherited.getOrDefault("PATH", DEFAULT_PATH));
    }

    private void identity(
            Order.StartWorker order,
            GangPlace place,
            Map<String, String> variables,
            long nowMillis) {
        JobSpec spec = order.spec();
        int restarts = RefusedStarts.restarts(order);
        variables.put("STOKER_JOB_ID", Long.toString(order.jobId()));
        variables.put("STOKER_JOB_NAME", spec.name());
        variables.put("STOKER_QUEUE", spec.queue());
        variables.put("STOKER_ATTEMPT", Integer.toString(restarts));
        variables.put("STOKER_RESTART_COUNT", Integer.toString(restarts));
        variables.put("STOKER_EPOCH", Long.toString(order.epoch()));
        Order.Recovery run = order.recovery();
        variables.put(
                "STOKER_RUN_ID",
                run.submittedAt() == 0 ? "" : run.submittedAt() + "." + run.discardedEpoch());
        variables.put(
                "STOKER_GENERATION", Integer.toString(order.gang().membership().generation()));
        variables.put("STOKER_RANK", Integer.toString(place.place()));
        variables.put("STOKER_WORLD_SIZE", Integer.toString(place.workers()));
        variables.put("STOKER_LOCAL_RANK", Integer.toString(place.localPlace()));
        variables.put("STOKER_NODE", nodeName);
        variables.put("STOKER_NODE_RANK", Integer.toString(place.nodePlace()));
        variables.put("STOKER_NNODES", Integer.toString(place.nodes().size()));
        variables.put("STOKER_NODELIST", HostList.of(place.nodes()));
        variables.put("STOKER_GPUS", Integer.toString(order.allocation().gpuCount()));
        variables.put(
                "STOKER_GPUS_PER_NODE",
                Integer.toString(order.allocation().gpuCount() * place.localWorkers()));
        if (!place.role().name().isEmpty()) {
            variables.put("STOKER_ROLE", place.role().name());
            variables.put("STOKER_ROLE_RANK", Integer.toString(place.role().place()));
            variables.put("STOKER_ROLE_SIZE", Integer.toString(place.role().workers()));
        }
        RoleVariables.put(order, variables);
        variables.put("STOKER_TOPOLOGY_BLOCK", location.get().block());
        variables.put("STOKER_TOPOLOGY_RACK", location.get().rack());
        spec.task().ifPresent(task -> variables.putAll(task.variables("STOKER")));
        if (ArrayTask.isRepeatedBy(spec)) {
            variables.put("STOKER_ARRAY_JOB_ID", Long.toString(order.jobId()));
        }
        if (!apiUrl.isEmpty()) {
            variables.put("STOKER_API", apiUrl);
        }
        variables.compute(ApiFiles.AUTHORITY, (name, _) -> own.get(name));
        if (spec.time().deadlineAt() > 0) {
            variables.put("STOKER_DEADLINE", Long.toString(spec.time().deadlineAt() / 1_000));
        }
        if (spec.time().limitMillis() > 0) {
            long endAt = nowMillis + spec.time().limitMillis();
            variables.put("STOKER_END_TIME", Long.toString(endAt / 1_000));
        }
    }

    private static void files(Places places, Map<String, String> variables) {
        WorkerDirectory directory = new WorkerDirectory(places.directory());
        variables.put("STOKER_CHECKPOINT_DIR", places.checkpoints().toString());
        variables.put("STOKER_RESUME_FROM", places.resumeFrom());
        if (places.intervalMillis() > 0) {
            variables.put(
                    "STOKER_CHECKPOINT_INTERVAL_SECONDS",
                    Long.toString(NoticeFile.seconds(places.intervalMillis())));
        }
        variables.put("STOKER_NOTICE_FILE", directory.notice().toString());
        variables.put("STOKER_GANG_FILE", directory.gang().toString());
        variables.put("STOKER_NOTIFY", directory.notifications().toString());
        variables.put("STOKER_PROGRESS_FILE", directory.progress().toString());
        variables.put("STOKER_TMPDIR", new ShortTmp(directory).path().toString());
    }

    private void gang(Order.StartWorker order, GangPlace place, Map<String, String> variables) {
        LaunchRules launch = order.spec().launch();
        int each = launch.ranks(order.allocation().gpuCount());
        switch (launch.launcher()) {
            case TORCHRUN -> {
                TorchVariables torch = torch(order, place, 1);
                if (torch.isLone()) {
                    torch.threads(variables);
                } else {
                    torch.common(variables);
                    variables.putAll(torch.ofRank(0));
                }
                torch.torchrun(variables, each, address);
                if (each > 1) {
                    torch.severalRanks(
                            variables, each, String.join(" ", argv(order.spec().workload())));
                }
            }
            case RANKS -> {
                TorchVariables torch = torch(order, place, each);
                torch.common(variables);
                if (each == 1) {
                    variables.putAll(torch.ofRank(0));
                }
            }
            case BATCH, EXEC -> torch(order, place, each).meeting(variables);
        }
        GroupVariables.put(order, each, variables);
    }

    private void slurm(
            Order.StartWorker order,
            GangPlace place,
            Places places,
            Map<String, String> variables,
            long nowMillis) {
        List<String> hosts = new ArrayList<>(order.gang().nodes());
        // Programs connect to the first name: where it is only a name, they get the address.
        if (place.place() == 0 && !resolves(hosts.getFirst())) {
            hosts.set(0, order.gang().masterAddress());
        }
        int asked = order.allocation().cpuMilli() / 1_000;
        // Slurm gives a script that names no cores one, and programs size their thread pools by it.
        boolean all =
                WholeNodes.of(order.spec()).isPresent()
                        || asked == 0 && SlurmVariables.fromJobFile(order);
        int cores = Math.max(asked, all ? Runtime.getRuntime().availableProcessors() : 1);
        WorkerDirectory directory = new WorkerDirectory(places.directory());
        String starts =
                directory.work().resolve(order.spec().workingDirectory().orElse("")).toString();
        new SlurmVariables(order, place, hosts, cores, nowMillis)
                .put(variables, starts, location.get().block(), location.get().rack());
        variables.put("STOKER_NODE_ADDRESS", address);
        variables.put("STOKER_ASKS", directory.asks().toString());
        if (OutputFile.isShared(order.spec().output())) {
            variables.put("STOKER_RELAY_STEPS", "1");
        }
        long graceSeconds = (order.spec().stop().graceMillis() + 999) / 1_000;
        variables.put("STOKER_STOP_GRACE_SECONDS", Long.toString(graceSeconds));
    }

    private static boolean resolves(String host) {
        try {
            return !InetAddress.getByName(host).getHostAddress().isEmpty();
        } catch (UnknownHostException onlyAName) {
            return false;
        }
    }

    private TorchVariables torch(Order.StartWorker order, GangPlace place, int ranks) {
        return new TorchVariables(order, place, ranks, devices(order.allocation()));
    }

    /// {@return the variables that depend on no file or device of the node}
    public SortedMap<String, String> portable(Order.StartWorker order, long nowMillis) {
        TreeMap<String, String> variables = new TreeMap<>(DEFAULTS);
        GangPlace place = GangPlace.of(order, nodeName);
        gang(order, place, variables);
        variables.putAll(order.spec().environment());
        identity(order, place, variables, nowMillis);
        return variables;
    }

    /// {@return what tells the ranks of a worker apart, by rank; empty when its program is started
    /// once}
    public SortedMap<Integer, SortedMap<String, String>> ranks(Order.StartWorker order) {
        SortedMap<Integer, SortedMap<String, String>> ranks = new TreeMap<>();
        LaunchRules launch = order.spec().launch();
        int each = launch.ranks(order.allocation().gpuCount());
        if (launch.launcher() == LaunchRules.Launcher.RANKS && each > 1) {
            GangPlace place = GangPlace.of(order, nodeName);
            TorchVariables torch = torch(order, place, each);
            for (int i = 0; i < each; i++) {
                ranks.put(place.span().place() * each + i, torch.ofRank(i));
            }
        }
        return ranks;
    }

    private boolean devices(Allocation allocation) {
        List<GpuSpec> gpus = specs.get();
        for (int i = 0; i < gpus.size(); i++) {
            if ((allocation.gpuMask() >>> i & 1) == 1 && !gpus.get(i).virtual()) {
                return true;
            }
        }
        return false;
    }

    private void gpus(Allocation allocation, Map<String, String> variables) {
        List<String> devices = new ArrayList<>();
        for (int i = 0; i < Long.SIZE; i++) {
            if ((allocation.gpuMask() >>> i & 1) == 1) {
                devices.add(device(i, allocation.migSlices()));
                limits(i, allocation, variables);
            }
        }
        variables.put("CUDA_DEVICE_ORDER", "PCI_BUS_ID");
        variables.put("CUDA_VISIBLE_DEVICES", String.join(",", devices));
    }

    /// {@return a GPU as CUDA knows it: its index, or the id of the MIG slice that the worker has}
    private String device(int index, int migSlices) {
        List<GpuSpec> gpus = specs.get();
        if (migSlices != 0 && index < gpus.size()) {
            for (MigDevice slice : gpus.get(index).slices()) {
                if (slice.slices() == migSlices) {
                    return slice.uuid();
                }
            }
        }
        return index >= gpus.size() || indexedLikeCuda.getAsBoolean()
                ? Integer.toString(index)
                : gpus.get(index).uuid();
    }

    /// A share of a GPU that keeps its workers' memory apart: CUDA MPS holds the worker to its
    /// part.
    private void limits(int index, Allocation allocation, Map<String, String> variables) {
        List<GpuSpec> gpus = specs.get();
        boolean share = allocation.milliEach() < GpuRequest.WHOLE_MILLI;
        if (share && index < gpus.size() && gpus.get(index).sharing() == Isolation.MEMORY) {
            long mib = gpus.get(index).memoryMib() * allocation.milliEach() / 1_000;
            int percent = Math.max(1, allocation.milliEach() / 10);
            variables.put("CUDA_MPS_PINNED_DEVICE_MEM_LIMIT", "0=" + mib + "M");
            variables.put("CUDA_MPS_ACTIVE_THREAD_PERCENTAGE", Integer.toString(percent));
        }
    }

    /// {@return the program and arguments that a workload means}
    public static List<String> argv(Workload workload) {
        return switch (workload) {
            case Workload.Exec exec -> JobShell.command(exec);
            case Workload.Script script -> JobShell.command(script);
            case Workload.Builtin builtin ->
                    throw new IllegalArgumentException(
                            "expected a program, found the executor " + builtin.executor());
        };
    }

    @Override
    public String toString() {
        return "environment of workers on " + nodeName;
    }
}
