package io.stoker.agent.gpu;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_DOUBLE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.SymbolLookup;
import java.lang.invoke.MethodHandle;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.stream.Stream;

/// The functions of NVIDIA's management library (NVML) that an agent needs, called through the
/// foreign function interface. A query that fails answers with nothing, and leaves its return code
/// in [#lastCode]. One thread at a time.
///
/// Source: `nvml.h` of API version 13; names, argument order and structure layouts are its.
final class Nvml implements AutoCloseable {
    static final long XID_EVENT = 0x8;
    static final long UNAVAILABLE_EVENT = 0x4000;
    private static final long RECOVERY_EVENT = 0x8000;
    private static final int NAME_BYTES = 96;
    private static final int MAX_PROCESSES = 256;
    private static final int PROCESS_BYTES = 24;
    private static final int MEMORY_V2 = 2 << 24 | 40;
    private static final int TEMPERATURE_V1 = 1 << 24 | 12;
    private static final int SLOWDOWN_THRESHOLD = 1;
    private static final int PROFILE_INFO_V2 = 2 << 24 | 152;
    private static final int FABRIC_INFO_V2 = 2 << 24 | 36;
    private static final int FABRIC_INFO_V3 = 3 << 24 | 40;
    private static final int P2P_NVLINK = 2;

    /// More than `NVML_GPU_INSTANCE_PROFILE_COUNT`, which grows with each generation.
    private static final int MAX_PROFILES = 64;

    private static final int MAX_PLACEMENTS = 64;
    private static final int SINCE_DRIVER_LOAD = 0;
    private static final int FIELD_RECOVERY_ACTION = 230;
    private static final int FIELD_LINK_RECOVERIES = 215;
    private static final int SM_CLOCK = 1;
    private static final int GPM_ANY_TENSOR_UTIL = 5;

    /// Room for `nvmlGpmMetricsGet_t`, whose array of 40-byte metrics grows with each release.
    private static final int GPM_REQUEST_BYTES = 32 << 10;

    /// A GPU, as the library knows it.
    record Device(MemorySegment handle) {}

    /// Memory in bytes.
    record Memory(long total, long used) {}

    /// Memory rows that were replaced, and whether a replacement has ever failed.
    record Rows(long remapped, boolean failed) {}

    /// The memory slices of a GPU instance, in the driver's own unit.
    record Placement(int start, int size) {}

    /// @param data the Xid, in an event of that type
    record Event(MemorySegment device, long type, long data) {}

    private final Arena arena;
    private final SymbolLookup library;
    private final MemorySegment out;
    private final Map<String, Optional<MethodHandle>> functions = new HashMap<>();
    private int lastCode;
    private int fatalCode;
    private boolean started;

    private Nvml(Arena arena, SymbolLookup library) {
        this.arena = arena;
        this.library = library;
        this.out =
                arena.allocate(Math.max(8 + MAX_PROCESSES * PROCESS_BYTES, GPM_REQUEST_BYTES), 8);
    }

    /// {@return the library; empty when this machine has none}
    static Optional<Nvml> load(String path) {
        Arena arena = Arena.ofShared();
        try {
            SymbolLookup library = SymbolLookup.libraryLookup(path, arena);
            library.findOrThrow("nvmlInit_v2");
            return Optional.of(new Nvml(arena, library));
        } catch (IllegalArgumentException | NoSuchElementException noSuchLibrary) {
            arena.close();
            return Optional.empty();
        }
    }

    /// {@return the library's file as it is now}
    LibraryFile file() {
        return LibraryFile.of(library.findOrThrow("nvmlInit_v2"));
    }

    /// Opens the devices, unless they are open.
    void start() throws DriverException {
        started = started || ok("nvmlInit_v2");
        if (!started) {
            throw new DriverException("nvmlInit", lastCode);
        }
    }

    /// Closes the devices, which a reset needs. All handles become invalid.
    void shutdown() {
        if (started) {
            ok("nvmlShutdown");
        }
        started = false;
    }

    int lastCode() {
        return lastCode;
    }

    /// {@return the newest fatal return code since the last call of this method; 0 for none}
    int takeFatalCode() {
        int code = fatalCode;
        fatalCode = ReturnCodes.SUCCESS;
        return code;
    }

    /// {@return how many GPUs the driver shows, those that it has lost included}
    int count() throws DriverException {
        return (int)
                int32("nvmlDeviceGetCount_v2", out)
                        .orElseThrow(() -> new DriverException("nvmlDeviceGetCount", lastCode));
    }

    Optional<Device> device(int index) {
        return pointer("nvmlDeviceGetHandleByIndex_v2", index, out).map(Device::new);
    }

    Optional<String> name(Device device) {
        return text("nvmlDeviceGetName", device);
    }

    Optional<String> uuid(Device device) {
        return text("nvmlDeviceGetUUID", device);
    }

    /// {@return the address as the kernel log writes it: `0000:9b:00`}
    Optional<String> pci(Device device) {
        return address("nvmlDeviceGetPciInfo_v3", device.handle(), out);
    }

    OptionalLong minor(Device device) {
        return int32("nvmlDeviceGetMinorNumber", device.handle(), out);
    }

    OptionalLong memoryNode(Device device) {
        return int32("nvmlDeviceGetNumaNodeId", device.handle(), out);
    }

    OptionalLong computeMode(Device device) {
        return int32("nvmlDeviceGetComputeMode", device.handle(), out);
    }

    OptionalLong pcieLanes(Device device) {
        return int32("nvmlDeviceGetCurrPcieLinkWidth", device.handle(), out);
    }

    /// {@return 0 when NVLink joins the two}
    OptionalLong peerStatus(Device one, Device other) {
        return int32("nvmlDeviceGetP2PStatus", one.handle(), other.handle(), P2P_NVLINK, out);
    }

    /// {@return the address of the GPU or switch at the other end of a link}
    Optional<String> linkEnd(Device device, int link) {
        return address("nvmlDeviceGetNvLinkRemotePciInfo_v2", device.handle(), link, out);
    }

    private Optional<String> address(String function, Object... arguments) {
        return ok(function, arguments)
                ? Optional.of(
                        "%04x:%02x:%02x"
                                .formatted(
                                        out.get(JAVA_INT, 16),
                                        out.get(JAVA_INT, 20),
                                        out.get(JAVA_INT, 24)))
                : Optional.empty();
    }

    /// Version 2 leaves what the driver reserves out of the used memory.
    Optional<Memory> memory(Device device) {
        out.set(JAVA_INT, 0, MEMORY_V2);
        if (ok("nvmlDeviceGetMemoryInfo_v2", device.handle(), out)) {
            return Optional.of(new Memory(out.get(JAVA_LONG, 8), out.get(JAVA_LONG, 32)));
        }
        return ok("nvmlDeviceGetMemoryInfo", device.handle(), out)
                ? Optional.of(new Memory(out.get(JAVA_LONG, 0), out.get(JAVA_LONG, 16)))
                : Optional.empty();
    }

    /// {@return percent of the last sample period in which a kernel ran}
    OptionalLong utilizationPercent(Device device) {
        return int32("nvmlDeviceGetUtilizationRates", device.handle(), out);
    }

    OptionalLong temperatureCelsius(Device device) {
        out.set(JAVA_INT, 0, TEMPERATURE_V1);
        out.set(JAVA_INT, 4, 0);
        return ok("nvmlDeviceGetTemperatureV", device.handle(), out)
                ? OptionalLong.of(out.get(JAVA_INT, 8))
                : int32("nvmlDeviceGetTemperature", device.handle(), 0, out);
    }

    OptionalLong slowdownCelsius(Device device) {
        return int32("nvmlDeviceGetTemperatureThreshold", device.handle(), SLOWDOWN_THRESHOLD, out);
    }

    OptionalLong smClockMhz(Device device) {
        return int32("nvmlDeviceGetClockInfo", device.handle(), SM_CLOCK, out);
    }

    /// {@return the performance counters now, for [#freeSample] to release; empty before Hopper}
    Optional<MemorySegment> sample(Device device) {
        Optional<MemorySegment> sample = pointer("nvmlGpmSampleAlloc", out);
        if (sample.isPresent() && !ok("nvmlGpmSampleGet", device.handle(), sample.get())) {
            freeSample(sample.get());
            return Optional.empty();
        }
        return sample;
    }

    void freeSample(MemorySegment sample) {
        ok("nvmlGpmSampleFree", sample);
    }

    /// The request is version, count, two samples, and for each metric id, return code and value.
    double tensorPercent(MemorySegment earlier, MemorySegment later) {
        out.fill((byte) 0);
        out.set(JAVA_INT, 0, 1);
        out.set(JAVA_INT, 4, 1);
        out.set(ADDRESS, 8, earlier);
        out.set(ADDRESS, 16, later);
        out.set(JAVA_INT, 24, GPM_ANY_TENSOR_UTIL);
        return ok("nvmlGpmMetricsGet", out) && out.get(JAVA_INT, 28) == ReturnCodes.SUCCESS
                ? out.get(JAVA_DOUBLE, 32)
                : Double.NaN;
    }

    OptionalLong powerMilliwatts(Device device) {
        return int32("nvmlDeviceGetPowerUsage", device.handle(), out);
    }

    Optional<Gpus.PowerLimit> powerLimit(Device device) {
        OptionalLong limit = int32("nvmlDeviceGetPowerManagementLimit", device.handle(), out);
        return limit.isPresent()
                        && ok(
                                "nvmlDeviceGetPowerManagementLimitConstraints",
                                device.handle(),
                                out,
                                out.asSlice(4))
                ? Optional.of(
                        new Gpus.PowerLimit(
                                limit.getAsLong(), out.get(JAVA_INT, 0), out.get(JAVA_INT, 4)))
                : Optional.empty();
    }

    boolean setPowerLimit(Device device, long milliwatts) {
        return ok(
                "nvmlDeviceSetPowerManagementLimit",
                device.handle(),
                Math.clamp(milliwatts, 0, Integer.MAX_VALUE));
    }

    OptionalLong energyMillijoules(Device device) {
        return int64("nvmlDeviceGetTotalEnergyConsumption", device.handle(), out);
    }

    OptionalLong eccErrors(Device device, boolean uncorrected) {
        return int64(
                "nvmlDeviceGetTotalEccErrors",
                device.handle(),
                uncorrected ? 1 : 0,
                SINCE_DRIVER_LOAD,
                out);
    }

    Optional<Rows> rows(Device device) {
        return ok(
                        "nvmlDeviceGetRemappedRows",
                        device.handle(),
                        out,
                        out.asSlice(4),
                        out.asSlice(8),
                        out.asSlice(12))
                ? Optional.of(
                        new Rows(
                                (long) out.get(JAVA_INT, 0) + out.get(JAVA_INT, 4),
                                out.get(JAVA_INT, 12) != 0))
                : Optional.empty();
    }

    /// {@return the bits of `nvmlClocksEventReasons`}
    OptionalLong clockReasons(Device device) {
        OptionalLong reasons =
                int64("nvmlDeviceGetCurrentClocksEventReasons", device.handle(), out);
        return reasons.isPresent()
                ? reasons
                : int64("nvmlDeviceGetCurrentClocksThrottleReasons", device.handle(), out);
    }

    /// {@return 1 when the link is active, 0 when it is not}
    OptionalLong linkState(Device device, int link) {
        return int32("nvmlDeviceGetNvLinkState", device.handle(), link, out);
    }

    /// {@return replays and recoveries of a link; fifth-generation links count only recoveries}
    OptionalLong linkErrors(Device device, int link) {
        OptionalLong replays =
                int64("nvmlDeviceGetNvLinkErrorCounter", device.handle(), link, 0, out);
        if (replays.isEmpty()) {
            return ReturnCodes.unsupported(lastCode)
                    ? field(device, FIELD_LINK_RECOVERIES, link)
                    : replays;
        }
        OptionalLong recoveries =
                int64("nvmlDeviceGetNvLinkErrorCounter", device.handle(), link, 1, out);
        return recoveries.isEmpty()
                ? recoveries
                : OptionalLong.of(replays.getAsLong() + recoveries.getAsLong());
    }

    /// {@return a `nvmlDeviceGpuRecoveryAction_t`}
    OptionalLong recoveryAction(Device device) {
        return field(device, FIELD_RECOVERY_ACTION, 0);
    }

    /// {@return bytes of memory, by the ids of the processes that compute on the GPU}
    Map<Long, Long> processes(Device device) {
        out.set(JAVA_INT, 0, MAX_PROCESSES);
        int count =
                ok("nvmlDeviceGetComputeRunningProcesses_v3", device.handle(), out, out.asSlice(8))
                        ? Math.clamp(out.get(JAVA_INT, 0), 0, MAX_PROCESSES)
                        : 0;
        Map<Long, Long> bytes = new HashMap<>();
        for (long at = 8; at < 8 + count * PROCESS_BYTES; at += PROCESS_BYTES) {
            bytes.merge(
                    Integer.toUnsignedLong(out.get(JAVA_INT, at)),
                    Math.max(0, out.get(JAVA_LONG, at + 8)),
                    Long::sum);
        }
        return bytes;
    }

    OptionalLong migMode(Device device) {
        return int32("nvmlDeviceGetMigMode", device.handle(), out, out.asSlice(8));
    }

    int maxMigDevices(Device device) {
        return (int) int32("nvmlDeviceGetMaxMigDeviceCount", device.handle(), out).orElse(0);
    }

    /// {@return a MIG slice of the GPU, as a device of its own}
    Optional<Device> migDevice(Device device, int index) {
        return pointer("nvmlDeviceGetMigDeviceHandleByIndex", device.handle(), index, out)
                .map(Device::new);
    }

    /// {@return the memory slices that the placements of the GPU's MIG profiles span; 0 where the
    /// driver does not say, as to users without privileges}
    int migMemorySlices(Device device) {
        int end = 0;
        for (int profile = 0; profile < MAX_PROFILES; profile++) {
            out.set(JAVA_INT, 0, PROFILE_INFO_V2);
            if (!ok("nvmlDeviceGetGpuInstanceProfileInfoV", device.handle(), profile, out)) {
                continue;
            }
            // Placements are asked for by the profile's id, which is not its index.
            int id = out.get(JAVA_INT, 4);
            out.set(JAVA_INT, 0, MAX_PLACEMENTS);
            if (ok(
                    "nvmlDeviceGetGpuInstancePossiblePlacements_v2",
                    device.handle(),
                    id,
                    out.asSlice(8),
                    out)) {
                for (int i = 0; i < Math.min(out.get(JAVA_INT, 0), MAX_PLACEMENTS); i++) {
                    end =
                            Math.max(
                                    end,
                                    out.get(JAVA_INT, 8 + 8L * i) + out.get(JAVA_INT, 12 + 8L * i));
                }
            }
        }
        return end;
    }

    /// {@return where a MIG slice is; empty where the driver does not say, as to users without
    /// privileges}
    Optional<Placement> migPlacement(Device device, Device slice) {
        OptionalLong id = gpuInstanceId(slice);
        if (id.isEmpty()) {
            return Optional.empty();
        }
        // `nvmlGpuInstanceInfo_t` is device, id, profile id, start, size.
        return pointer("nvmlDeviceGetGpuInstanceById", device.handle(), (int) id.getAsLong(), out)
                .filter(instance -> ok("nvmlGpuInstanceGetInfo", instance, out))
                .map(_ -> new Placement(out.get(JAVA_INT, 16), out.get(JAVA_INT, 20)))
                .filter(place -> place.start() >= 0 && place.size() > 0);
    }

    OptionalLong gpuInstanceId(Device slice) {
        return int32("nvmlDeviceGetGpuInstanceId", slice.handle(), out);
    }

    /// Version 3 is version, cluster UUID, status, clique, state, health mask and summary. Version
    /// 2 lacks the last; version 1 also the first and the mask.
    ///
    /// @return empty when the query fails
    Optional<Fabric> fabric(Device device) {
        for (int version : new int[] {FABRIC_INFO_V3, FABRIC_INFO_V2, 0}) {
            out.asSlice(0, 40).fill((byte) 0).set(JAVA_INT, 0, version);
            if (version == 0
                    ? ok("nvmlDeviceGetGpuFabricInfo", device.handle(), out.asSlice(4))
                    : ok("nvmlDeviceGetGpuFabricInfoV", device.handle(), out)) {
                ByteBuffer cluster = out.asSlice(4, 16).asByteBuffer();
                return Optional.of(
                        new Fabric(
                                new UUID(cluster.getLong(), cluster.getLong()),
                                out.get(JAVA_INT, 24),
                                Byte.toUnsignedInt(out.get(JAVA_BYTE, 28)),
                                out.get(JAVA_INT, 20),
                                out.get(JAVA_INT, 32),
                                Byte.toUnsignedInt(out.get(JAVA_BYTE, 36))));
            }
            if (!ReturnCodes.unsupported(lastCode)
                    && lastCode != ReturnCodes.INVALID_ARGUMENT
                    && lastCode != ReturnCodes.ARGUMENT_VERSION_MISMATCH) {
                return Optional.empty();
            }
        }
        return Optional.of(Fabric.NONE);
    }

    void freeEventSet(MemorySegment set) {
        ok("nvmlEventSetFree", set);
    }

    Optional<MemorySegment> eventSet() {
        return pointer("nvmlEventSetCreate", out);
    }

    /// A driver refuses all types when it does not know one, so the second try asks for Xids alone.
    boolean register(Device device, MemorySegment set) {
        return ok(
                        "nvmlDeviceRegisterEvents",
                        device.handle(),
                        XID_EVENT | UNAVAILABLE_EVENT | RECOVERY_EVENT,
                        set)
                || ok("nvmlDeviceRegisterEvents", device.handle(), XID_EVENT, set);
    }

    /// `nvmlEventData_t` begins with device, type, data.
    Optional<Event> nextEvent(MemorySegment set) {
        return ok("nvmlEventSetWait_v2", set, out, 0)
                ? Optional.of(
                        new Event(
                                out.get(ADDRESS, 0), out.get(JAVA_LONG, 8), out.get(JAVA_LONG, 16)))
                : Optional.empty();
    }

    @Override
    public void close() {
        shutdown();
        arena.close();
    }

    /// `nvmlFieldValue_t` is id, scope, two times, type, a return code of its own, and the value.
    private OptionalLong field(Device device, int id, int scope) {
        out.asSlice(0, 40).fill((byte) 0);
        out.set(JAVA_INT, 0, id);
        out.set(JAVA_INT, 4, scope);
        if (!ok("nvmlDeviceGetFieldValues", device.handle(), 1, out)
                || !note(out.get(JAVA_INT, 28))) {
            return OptionalLong.empty();
        }
        int type = out.get(JAVA_INT, 24);
        return OptionalLong.of(
                type >= 2 && type <= 4 ? out.get(JAVA_LONG, 32) : out.get(JAVA_INT, 32));
    }

    private Optional<String> text(String function, Device device) {
        return ok(function, device.handle(), out, NAME_BYTES)
                ? Optional.of(out.getString(0))
                : Optional.empty();
    }

    private Optional<MemorySegment> pointer(String function, Object... arguments) {
        return ok(function, arguments) ? Optional.of(out.get(ADDRESS, 0)) : Optional.empty();
    }

    private OptionalLong int32(String function, Object... arguments) {
        return ok(function, arguments)
                ? OptionalLong.of(Integer.toUnsignedLong(out.get(JAVA_INT, 0)))
                : OptionalLong.empty();
    }

    private OptionalLong int64(String function, Object... arguments) {
        return ok(function, arguments)
                ? OptionalLong.of(out.get(JAVA_LONG, 0))
                : OptionalLong.empty();
    }

    private boolean ok(String function, Object... arguments) {
        Optional<MethodHandle> bound =
                functions.computeIfAbsent(function, name -> bind(name, arguments));
        try {
            return note(
                    bound.isPresent()
                            ? (int) bound.get().invokeWithArguments(arguments)
                            : ReturnCodes.FUNCTION_NOT_FOUND);
        } catch (Throwable unexpected) {
            throw new IllegalStateException("NVML threw", unexpected);
        }
    }

    private boolean note(int code) {
        lastCode = code;
        fatalCode = ReturnCodes.fatal(code) ? code : fatalCode;
        return code == ReturnCodes.SUCCESS;
    }

    private Optional<MethodHandle> bind(String function, Object... arguments) {
        MemoryLayout[] layouts =
                Stream.of(arguments)
                        .map(one ->
                                switch (one) {
                                    case Integer _ -> JAVA_INT;
                                    case Long _ -> JAVA_LONG;
                                    default -> ADDRESS;
                                })
                        .toArray(MemoryLayout[]::new);
        return library.find(function)
                .map(address ->
                        Linker.nativeLinker()
                                .downcallHandle(address, FunctionDescriptor.of(JAVA_INT, layouts)));
    }
}
