package io.stoker.agent.gpu;

import io.stoker.model.health.Finding;
import io.stoker.model.health.GpuSample;
import io.stoker.model.reason.NotReady;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// What the driver says about the health of one GPU.
///
/// @param pci its address as the kernel log writes it; empty when unknown
/// @param problem why it cannot work now; empty when the driver knows of nothing
/// @param needsReset whether the driver asks for a reset
/// @param limitCelsius temperature at which it slows down; `NaN` when unknown
/// @param counters with no foreign process counted yet
/// @param processes bytes of memory, by the ids of the processes that compute on it
/// @param notes what is wrong without being a fault
public record GpuStatus(
        String pci,
        String problem,
        boolean needsReset,
        double limitCelsius,
        GpuSample.Counters counters,
        Map<Long, Long> processes,
        List<Note> notes,
        Setup setup) {

    /// @param notReady present if CUDA cannot start because of it
    public record Note(Finding.Kind kind, String text, Optional<NotReady> notReady) {
        public static Note of(Finding.Kind kind, String text) {
            return new Note(kind, text, Optional.empty());
        }

        public static Note notReady(NotReady cause, String text) {
            return new Note(Finding.Kind.NOT_READY, text, Optional.of(cause));
        }
    }

    /// @param exclusive whether the compute mode allows only one process
    /// @param inFabric whether its NVLinks lead to switches
    /// @param pcieLanes 0 when unknown
    public record Setup(boolean exclusive, boolean inFabric, long pcieLanes) {
        public static final Setup UNKNOWN = new Setup(false, false, 0);
    }

    /// {@return a GPU of which nothing but this is known}
    public static GpuStatus of(String problem, Note... notes) {
        return new GpuStatus(
                "",
                problem,
                false,
                Double.NaN,
                GpuSample.Counters.UNKNOWN,
                Map.of(),
                List.of(notes),
                Setup.UNKNOWN);
    }

    /// {@return a GPU on which the driver gives no verdict}
    static GpuStatus unknown(String why) {
        return of("", Note.notReady(NotReady.DRIVER, why));
    }

    public boolean has(NotReady cause) {
        return notes.stream().anyMatch(note -> note.notReady().equals(Optional.of(cause)));
    }
}
