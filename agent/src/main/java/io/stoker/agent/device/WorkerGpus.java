package io.stoker.agent.device;

import io.stoker.agent.gpu.GpuDevice;
import io.stoker.agent.gpu.GpuDevice.Vendor;
import io.stoker.model.capacity.Allocation;
import io.stoker.spec.text.WorkerVariables;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// What one worker gets of the node's GPUs, and the names by which it finds them.
public final class WorkerGpus {
    /// Marks a worker with AMD's GPUs. If it has [#ROCR], `CUDA_VISIBLE_DEVICES` counts within that
    /// list.
    public static final String VENDOR = "STOKER_GPU_VENDOR";

    public static final String ROCR = "ROCR_VISIBLE_DEVICES";
    public static final String CUDA = "CUDA_VISIBLE_DEVICES";

    /// Which GPUs the worker can open.
    enum Scope {
        /// All: nothing closes the others.
        NODE,
        /// Its own, which it counts from 0.
        WORKER,
        /// Those of its job, whose indexes shift as workers come and go.
        JOB,
        /// Those of its job, whose workers here all give up their GPUs together.
        FIXED_JOB;

        boolean opensPeers() {
            return this == JOB || this == FIXED_JOB;
        }
    }

    final GpuFiles gpus;
    final Allocation holds;
    final Scope scope;

    /// The GPUs that other workers of its job have here, or may get.
    final long peers;

    final List<DeviceFile> channels;
    final Optional<Path> mps;

    /// Whether its MPS daemon is the site's, and not one for its GPU alone.
    private final boolean mpsOfSite;

    WorkerGpus(
            GpuFiles gpus,
            Allocation holds,
            Scope scope,
            long peers,
            List<DeviceFile> channels,
            Optional<Path> mps,
            boolean mpsOfSite) {
        this.mpsOfSite = mpsOfSite;
        this.gpus = gpus;
        this.holds = holds;
        this.scope = scope;
        this.peers = peers;
        this.channels = channels;
        this.mps = mps;
    }

    List<GpuDevice> own() {
        return gpus.within(holds.gpuMask());
    }

    /// ROCm knows no id for a partition.
    static boolean hasId(GpuDevice gpu) {
        return gpu.vendor() != Vendor.AMD || gpu.spec().uuid().startsWith("GPU-");
    }

    /// {@return whether NCCL would try to map a peer's GPU that the worker cannot open}
    boolean lacksPeers() {
        return scope == Scope.WORKER && !own().isEmpty() && !gpus.within(peers).isEmpty();
    }

    /// {@return the variables that replace those made of the node's indexes}
    Map<String, String> variables() {
        Map<String, String> all = new TreeMap<>();
        List<GpuDevice> own = own();
        String counted =
                IntStream.range(0, own.size())
                        .mapToObj(Integer::toString)
                        .collect(Collectors.joining(","));
        String ids = names(this::id);
        if (gpus.has(Vendor.AMD) && own.stream().allMatch(gpu -> gpu.vendor() == Vendor.AMD)) {
            String indexes = scope == Scope.NODE ? names(gpu -> "" + gpu.driverIndex()) : counted;
            // Ray and verl refuse both variables together.
            if (scope != Scope.WORKER) {
                all.put(ROCR, own.stream().allMatch(WorkerGpus::hasId) ? ids : indexes);
            }
            all.put(CUDA, counted);
            all.put(VENDOR, "amd");
        } else if (!own.isEmpty() && needsIds()) {
            all.put(CUDA, ids);
        } else if (!own.isEmpty() && scope == Scope.WORKER) {
            all.put(CUDA, counted);
        } else if (!own.isEmpty() && scope == Scope.FIXED_JOB) {
            all.put(
                    CUDA,
                    names(gpu ->
                            Long.toString(
                                    ofJob().stream()
                                            .filter(one -> one.driverIndex() < gpu.driverIndex())
                                            .count())));
        }
        if (lacksPeers()) {
            all.put("NCCL_P2P_DISABLE", "1");
        }
        mps.ifPresent(pipes -> all.put(MpsDaemons.VARIABLE, pipes.toString()));
        return all;
    }

    /// {@return the variables for the GPUs that a job's own values select among the worker's}
    ///
    /// @param given by the names in [WorkerVariables#OF_GPUS]
    /// @throws IllegalArgumentException when one names a GPU that the worker lacks
    Map<String, String> selected(Map<String, String> given) {
        Map<String, String> all = variables();
        all.putIfAbsent(
                CUDA,
                BitSet.valueOf(new long[] {holds.gpuMask()}).stream()
                        .mapToObj(Integer::toString)
                        .collect(Collectors.joining(",")));
        for (String name : WorkerVariables.OF_GPUS) {
            if (given.get(name) instanceof String value && all.containsKey(name)) {
                List<String> held =
                        Stream.of(all.getOrDefault(CUDA, "").split(","))
                                .filter(one -> !one.isEmpty())
                                .toList();
                List<Integer> indexes = WorkerVariables.selectedGpus(name, value, held.size());
                all.putAll(narrowed(all, indexes.stream().map(held::get).toList()));
            }
        }
        all.keySet().retainAll(WorkerVariables.OF_GPUS);
        return all;
    }

    private String id(GpuDevice gpu) {
        return GpuFiles.slice(gpu, holds.migSlices()).orElse(gpu.spec().uuid());
    }

    private List<GpuDevice> ofJob() {
        return gpus.within(holds.gpuMask() | peers);
    }

    /// An MPS daemon numbers the GPUs anew: its only GPU is 0 for CUDA, and must be so for NVML
    /// too.
    private boolean needsIds() {
        return holds.migSlices() != 0
                || mps.isPresent() && (mpsOfSite || scope != Scope.WORKER)
                || switch (scope) {
                    case JOB -> true;
                    case FIXED_JOB ->
                            !ofJob().stream()
                                    .allMatch(gpu -> gpu.driverIndex() >= 0 && gpus.present(gpu));
                    case WORKER -> !own().stream().allMatch(gpus::present);
                    case NODE ->
                            own().stream()
                                    .anyMatch(gpu ->
                                            gpu.driverIndex()
                                                    != gpus.inventory().devices().indexOf(gpu));
                };
    }

    private String names(Function<GpuDevice, String> name) {
        return own().stream().map(name).collect(Collectors.joining(","));
    }

    /// {@return the variables that select some entries of a worker's or step's
    /// `CUDA_VISIBLE_DEVICES`}
    public static Map<String, String> narrowed(Map<String, String> variables, List<String> some) {
        List<String> ids = List.of(variables.getOrDefault(ROCR, "").split(","));
        List<String> counted = IntStream.range(0, ids.size()).mapToObj(Integer::toString).toList();
        if (!variables.containsKey(VENDOR)
                || !variables.containsKey(ROCR)
                || !counted.containsAll(some)) {
            return Map.of(CUDA, String.join(",", some));
        }
        List<String> chosen =
                some.stream().distinct().map(one -> ids.get(counted.indexOf(one))).toList();
        return Map.of(
                ROCR,
                String.join(",", chosen),
                CUDA,
                String.join(",", counted.subList(0, chosen.size())));
    }
}
