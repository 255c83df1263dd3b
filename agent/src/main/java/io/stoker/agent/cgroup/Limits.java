package io.stoker.agent.cgroup;

/// What one worker may use of its node.
///
/// @param cpuMilli CPU in thousandths of a core, 0 for no limit
/// @param memoryMib main memory in MiB, 0 for no limit
/// @param processes processes and threads together, 0 for no limit
/// @param diskRate how fast it may read and write
/// @param gpuMask the GPUs that its cores should be near
/// @param networkMbps how fast it may send in Mbit/s, 0 for no limit
public record Limits(
        int cpuMilli,
        long memoryMib,
        int processes,
        DiskRate diskRate,
        long gpuMask,
        int networkMbps) {
    /// All that the machine has.
    public static final Limits NONE = of(0, 0);

    static final long PERIOD_MICROS = 100_000;

    public Limits(int cpuMilli, long memoryMib, int processes, DiskRate diskRate, long gpuMask) {
        this(cpuMilli, memoryMib, processes, diskRate, gpuMask, 0);
    }

    /// {@return the CPU time in each period}
    static long quotaMicros(int cpuMilli) {
        return Math.max(1_000, PERIOD_MICROS * cpuMilli / 1_000);
    }

    /// {@return a limit of CPU and memory alone}
    public static Limits of(int cpuMilli, long memoryMib) {
        return new Limits(cpuMilli, memoryMib, 0, DiskRate.NONE, 0);
    }

    /// {@return the same with other processes}
    public Limits withProcesses(int value) {
        return new Limits(cpuMilli, memoryMib, value, diskRate, gpuMask, networkMbps);
    }

    public Limits withNetworkMbps(int value) {
        return new Limits(cpuMilli, memoryMib, processes, diskRate, gpuMask, value);
    }
}
