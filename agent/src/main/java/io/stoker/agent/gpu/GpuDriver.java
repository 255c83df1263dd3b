package io.stoker.agent.gpu;

import io.stoker.model.health.GpuActivity;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// One vendor's driver. One thread at a time.
interface GpuDriver extends AutoCloseable {
    /// Why a known GPU is missing from a driver that works.
    String NOT_LISTED =
            "the driver no longer lists it; if it was removed on purpose, delete the file `gpus` in the agent's directory and restart the agent";

    /// One GPU that the driver lists.
    interface Listed {
        GpuDevice description();

        GpuReading read(int index);

        /// {@return the verdict at the last [#read]}
        GpuStatus status();

        GpuActivity activity();

        Optional<Gpus.PowerLimit> powerLimit();

        /// {@return the reason for a refusal}
        Optional<String> setPowerLimit(long milliwatts);

        /// {@return false if neither NVLink nor xGMI joins the two; true also when unknown}
        boolean linkedTo(Listed other);

        /// {@return the Xids since the last call, each once}
        default List<Integer> drainXids() {
            return List.of();
        }

        /// {@return a name such as `GFX1100`; empty for none}
        default String architecture() {
            return "";
        }

        default Map<String, Long> migInstances() {
            return Map.of();
        }

        /// {@return as in [GpuInventory]; no value while the driver does not know it}
        default Optional<String> nvlinkDomain() {
            return Optional.of("");
        }
    }

    /// @param gpus in the driver's order; empty for one that does not answer
    /// @param missing the status of every GPU that is not among them
    /// @param problem why the whole driver cannot be used; empty when it can
    record Listing(
            List<Optional<Listed>> gpus, GpuStatus missing, String problem, Presence presence) {
        static Listing of(List<Optional<Listed>> gpus, GpuStatus missing) {
            return new Listing(gpus, missing, "", Presence.PRESENT);
        }

        static Listing failed(String problem, Presence presence) {
            return new Listing(List.of(), GpuStatus.unknown(problem), problem, presence);
        }
    }

    /// What a driver's answer says about whether the machine has GPUs.
    enum Presence {
        ABSENT,
        /// The library is installed, and the kernel module is not loaded.
        DOUBTFUL,
        PRESENT
    }

    /// Connects if necessary. GPUs of earlier listings must not be used afterwards.
    Listing list();

    /// Hands pending events to their GPUs.
    default void poll() {}

    /// Closes the devices until the next [#list].
    default void release() {}

    @Override
    default void close() {}
}
