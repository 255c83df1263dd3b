package io.stoker.agent.gpu;

import io.stoker.agent.gpu.GpuStatus.Note;
import io.stoker.model.health.Finding;
import io.stoker.model.reason.NotReady;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/// A GPU's registration with the NVLink fabric, as in `nvmlGpuFabricInfo_v3_t`.
///
/// @param cluster all zero on a machine whose NVLinks reach no other
record Fabric(UUID cluster, int clique, int state, int status, int healthMask, int summary) {
    static final Fabric NONE = new Fabric(new UUID(0, 0), 0, 0, 0, 0, 0);

    private static final int COMPLETED = 3;
    private static final int UNHEALTHY = 2;
    private static final int LIMITED = 3;
    private static final int KNOWN_BITS = 14;

    /// The first fields of the health mask: two bits each, of which 1 means true and 2 false.
    private static final List<String> CONDITIONS =
            List.of(
                    "degraded bandwidth",
                    "a route recovery",
                    "an unhealthy route",
                    "an access timeout");

    /// The values of bits 8 to 11, from 2 on.
    private static final List<String> MISCONFIGURATIONS =
            List.of(
                    "wrong system GUID",
                    "wrong chassis serial number",
                    "no partition",
                    "too few NVLinks",
                    "incompatible GPU firmware",
                    "invalid location",
                    "invalid GPU state");

    boolean exists() {
        return state != 0;
    }

    /// {@return the NVLink domain; no value while the GPU is not registered}
    Optional<String> domain() {
        if (exists() && (state != COMPLETED || status != ReturnCodes.SUCCESS)) {
            return Optional.empty();
        }
        return Optional.of(
                !exists() || cluster.equals(NONE.cluster)
                        ? ""
                        : cluster + "." + Integer.toUnsignedString(clique));
    }

    List<Note> notes() {
        List<Note> notes = new ArrayList<>();
        if (!exists()) {
            return notes;
        }
        obstacle().ifPresent(text -> notes.add(Note.notReady(NotReady.FABRIC, text)));
        if (state != COMPLETED) {
            return notes;
        }
        boolean unknown = healthMask >>> KNOWN_BITS != 0 || partition() == 3;
        for (int i = 0; i < CONDITIONS.size(); i++) {
            int value = healthMask >> 2 * i & 3;
            unknown |= value == 3;
            if (value == 1) {
                notes.add(
                        Note.of(
                                Finding.Kind.NVLINK,
                                "the NVLink fabric reports " + CONDITIONS.get(i)));
            }
        }
        if (summary == LIMITED) {
            notes.add(Note.of(Finding.Kind.NVLINK, "the NVLink fabric reports limited capacity"));
        }
        if (unknown) {
            notes.add(
                    Note.of(
                            Finding.Kind.CONFIGURATION,
                            "the NVLink fabric reports the unknown health mask 0x%x; see nvidia-smi -q"
                                    .formatted(healthMask)));
        }
        return notes;
    }

    private int partition() {
        return healthMask >> 12 & 3;
    }

    private Optional<String> obstacle() {
        if (state != COMPLETED) {
            return Optional.of(
                    state < COMPLETED
                            ? "not registered with the NVLink fabric; check that nvidia-fabricmanager runs"
                            : "the NVLink fabric reports the unknown state " + state);
        }
        if (status != ReturnCodes.SUCCESS) {
            return Optional.of(
                    "registration with the NVLink fabric failed: " + ReturnCodes.describe(status));
        }
        int wrong = (healthMask >> 8 & 0xf) - 2;
        if (wrong >= 0) {
            return Optional.of(
                    "the NVLink fabric is misconfigured: "
                            + (wrong < MISCONFIGURATIONS.size()
                                    ? MISCONFIGURATIONS.get(wrong)
                                    : "unknown cause " + (wrong + 2)));
        }
        if (partition() == 2) {
            return Optional.of("the NVLink fabric has assigned no partition to the GPU");
        }
        if (summary == UNHEALTHY) {
            return Optional.of("the NVLink fabric is unhealthy");
        }
        return summary > LIMITED
                ? Optional.of("the NVLink fabric reports the unknown health summary " + summary)
                : Optional.empty();
    }
}
