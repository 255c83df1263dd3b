package io.stoker.agent.gpu;

/// The values of `nvmlReturn_t` that need a decision or a remedy.
final class ReturnCodes {
    static final int SUCCESS = 0;
    static final int INVALID_ARGUMENT = 2;
    static final int NOT_SUPPORTED = 3;
    static final int NO_PERMISSION = 4;
    static final int INSUFFICIENT_POWER = 8;
    static final int DRIVER_NOT_LOADED = 9;
    static final int IRQ_ISSUE = 11;
    static final int FUNCTION_NOT_FOUND = 13;
    static final int GPU_IS_LOST = 15;
    static final int RESET_REQUIRED = 16;
    static final int BLOCKED = 17;
    static final int VERSION_MISMATCH = 18;
    static final int ARGUMENT_VERSION_MISMATCH = 25;
    static final int GPU_NOT_FOUND = 28;

    private ReturnCodes() {}

    /// {@return whether one such answer shows that the GPU cannot work}
    static boolean fatal(int code) {
        return code == INSUFFICIENT_POWER
                || code == IRQ_ISSUE
                || code == GPU_IS_LOST
                || code == RESET_REQUIRED;
    }

    /// {@return whether the GPU, the library or this user never has the value}
    static boolean unsupported(int code) {
        return code == NOT_SUPPORTED || code == FUNCTION_NOT_FOUND || code == NO_PERMISSION;
    }

    static String describe(int code) {
        String meaning =
                switch (code) {
                    case NO_PERMISSION -> "this user may not use the GPU";
                    case INSUFFICIENT_POWER -> "the GPU's power cables are not connected properly";
                    case DRIVER_NOT_LOADED -> "the kernel module is not loaded; load it";
                    case IRQ_ISSUE -> "the GPU's interrupts do not work";
                    case GPU_IS_LOST -> "the GPU is lost";
                    case RESET_REQUIRED -> "the GPU needs a reset";
                    case BLOCKED -> "the operating system blocks the device";
                    case VERSION_MISMATCH ->
                            "the library and the loaded kernel module differ in version; reboot";
                    case GPU_NOT_FOUND -> "the driver finds no GPU";
                    default -> "the driver does not answer";
                };
        return "%s (NVML error %d)".formatted(meaning, code);
    }

    static String describeRefusedLimit(int code) {
        return switch (code) {
            case INVALID_ARGUMENT -> "the limit is outside the GPU's range";
            case NOT_SUPPORTED, FUNCTION_NOT_FOUND -> "the GPU's power limit cannot be set";
            case NO_PERMISSION -> "only root may set a power limit; run the agent as root";
            default -> describe(code);
        };
    }
}
