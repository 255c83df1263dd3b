package io.stoker.agent.gpu;

/// NVIDIA's library is installed, but its driver cannot be used.
public final class DriverException extends Exception {
    private static final long serialVersionUID = 1;

    private final int code;

    DriverException(String call, int code) {
        super("%s fails: %s".formatted(call, ReturnCodes.describe(code)));
        this.code = code;
    }

    /// {@return whether a machine without GPUs gives the same answer}
    boolean likeNoGpu() {
        return code == ReturnCodes.DRIVER_NOT_LOADED || code == ReturnCodes.GPU_NOT_FOUND;
    }
}
