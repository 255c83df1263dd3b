package io.stoker.model.cost;

/// GPUs of one type that are held from a time on.
///
/// @param gpuMilli thousandths of a GPU
/// @param watts what they are estimated to draw together
public record Holding(String gpuType, long gpuMilli, double watts, long fromAt) {
    public Holding notBefore(long at) {
        return new Holding(gpuType, gpuMilli, watts, Math.max(fromAt, at));
    }
}
