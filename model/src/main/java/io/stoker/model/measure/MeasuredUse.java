package io.stoker.model.measure;

/// What was measured of whole GPUs. Times are in thousandths of a GPU times milliseconds.
///
/// @param gpuTime the time for which the load is known
/// @param idleGpuTime the part of it without load
/// @param joules 0 where no power was measured
public record MeasuredUse(long gpuTime, long idleGpuTime, long joules) {
    public static final MeasuredUse NONE = new MeasuredUse(0, 0, 0);

    public boolean isEmpty() {
        return equals(NONE);
    }

    public MeasuredUse plus(MeasuredUse other) {
        return new MeasuredUse(
                gpuTime + other.gpuTime, idleGpuTime + other.idleGpuTime, joules + other.joules);
    }

    /// {@return what this total adds to an earlier one} A total that comes late or twice adds
    /// nothing.
    public MeasuredUse since(MeasuredUse earlier) {
        return new MeasuredUse(
                Math.max(0, gpuTime - earlier.gpuTime),
                Math.max(0, idleGpuTime - earlier.idleGpuTime),
                Math.max(0, joules - earlier.joules));
    }

    public MeasuredUse times(double factor) {
        return new MeasuredUse(
                Math.round(gpuTime * factor),
                Math.round(idleGpuTime * factor),
                Math.round(joules * factor));
    }
}
