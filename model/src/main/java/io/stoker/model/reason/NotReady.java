package io.stoker.model.reason;

import java.util.Locale;
import java.util.stream.Stream;

/// Why a GPU takes no new work for now. The state stops no job, and ends with its cause.
public enum NotReady {
    DRIVER("the driver does not answer"),
    FABRIC("the NVLink fabric is not ready; check nvidia-fabricmanager"),
    COMPUTE_MODE("the compute mode forbids CUDA; see nvidia-smi --compute-mode"),
    FOREIGN_PROCESS("a process that belongs to no job holds the GPU"),
    NO_MIG_SLICES("MIG mode is on, and no slice exists; see nvidia-smi mig"),
    DEVICE_FILES("the driver's device files are missing"),
    FAULT("the driver reports a fault"),
    RESETTING("the GPU is being reset"),
    CHANGED("the hardware has changed, and is offered when the node is idle"),
    MPS_FAULT("its MPS server had a fatal GPU error; end the jobs that share the GPU"),
    /// A cause that only a newer agent knows.
    OTHER("the agent reports that CUDA cannot start");

    private final String message;

    NotReady(String message) {
        this.message = message;
    }

    public String message() {
        return message;
    }

    /// {@return the stored form, such as `compute-mode`}
    public String code() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    public static NotReady of(String code) {
        return Stream.of(values()).filter(one -> one.code().equals(code)).findFirst().orElse(OTHER);
    }
}
