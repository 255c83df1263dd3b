package io.stoker.agent.gpu;

import java.util.Map;
import java.util.Set;

/// What the driver's error codes (Xids) call for.
///
/// Source: the immediate actions in NVIDIA's Xid catalogue, as of October 2025.
public final class Xids {

    /// What to do about an error, mildest first.
    public enum Action {
        NONE,
        RESTART_JOB,
        RESET_GPU,
        REBOOT_NODE,
        INSPECT_HARDWARE;

        /// {@return whether the GPU must go out of service}
        public boolean fatal() {
            return compareTo(RESET_GPU) >= 0;
        }
    }

    /// The GPU has fallen off the bus.
    public static final int OFF_THE_BUS = 79;

    /// A memory error that harmed only the program that met it.
    public static final int CONTAINED_ERROR = 94;

    /// The driver states which recovery the GPU needs.
    public static final int RECOVERY_ACTION = 154;

    private static final Set<Integer> RESET =
            Set.of(46, 48, 62, 64, 74, 95, 109, 110, 119, 120, 136, 140, 143, 155, 156, 158);
    private static final Set<Integer> RESTART =
            Set.of(
                    8, 11, 13, 25, 31, 32, 39, 40, 41, 60, 68, 69, 70, 71, 72, 75, 76, 77, 80, 82,
                    83, 84, 85, 86, 88, 89, 94, 96, 97, 98, 99, 100, 101, 102, 103, 104, 105, 126,
                    127, 128, 129, 130, 131, 132, 133, 134, 135, 139);

    /// A faulty or killed program causes these on a sound GPU.
    private static final Set<Integer> OF_PROGRAMS =
            Set.of(8, 11, 13, 25, 31, 32, 43, 45, 68, 69, 80);

    private static final Map<Integer, String> MEANINGS =
            Map.ofEntries(
                    Map.entry(13, "exception in a GPU program"),
                    Map.entry(31, "page fault in GPU memory"),
                    Map.entry(43, "a program was stopped after its own error"),
                    Map.entry(45, "clean-up after an earlier error or a killed program"),
                    Map.entry(46, "GPU timeout"),
                    Map.entry(48, "uncorrectable memory error"),
                    Map.entry(54, "a power cable is not connected"),
                    Map.entry(62, "internal microcontroller halted"),
                    Map.entry(63, "a memory row was remapped"),
                    Map.entry(64, "memory row could not be remapped"),
                    Map.entry(74, "NVLink error"),
                    Map.entry(OFF_THE_BUS, "GPU has fallen off the bus"),
                    Map.entry(92, "high rate of single-bit memory errors"),
                    Map.entry(CONTAINED_ERROR, "contained memory error"),
                    Map.entry(95, "uncontained memory error"),
                    Map.entry(109, "timeout while switching contexts"),
                    Map.entry(110, "security fault"),
                    Map.entry(119, "the GPU's system processor does not answer"),
                    Map.entry(120, "error in the GPU's system processor"),
                    Map.entry(136, "a link could not be trained"),
                    Map.entry(140, "unrecovered memory error"),
                    Map.entry(143, "the GPU could not be initialised"),
                    Map.entry(RECOVERY_ACTION, "the driver changed its recovery action"),
                    Map.entry(155, "NVLink error"),
                    Map.entry(156, "a part of the GPU was retired"),
                    Map.entry(158, "fatal timeout"));

    private Xids() {}

    /// {@return the action that the code alone calls for} For 144 to 150 and 154 that is none:
    /// their line in the kernel log, or the driver's recovery action, decides.
    public static Action action(int xid) {
        if (xid == OFF_THE_BUS) {
            return Action.REBOOT_NODE;
        }
        if (xid == 54) {
            return Action.INSPECT_HARDWARE;
        }
        if (RESET.contains(xid)) {
            return Action.RESET_GPU;
        }
        return RESTART.contains(xid) ? Action.RESTART_JOB : Action.NONE;
    }

    /// {@return whether it is one of the codes of fifth-generation NVLink, which may be fatal or
    /// not}
    public static boolean nvlink5(int xid) {
        return xid >= 144 && xid <= 150;
    }

    /// {@return whether it says anything about the hardware}
    public static boolean evidence(int xid) {
        return !OF_PROGRAMS.contains(xid) && xid != RECOVERY_ACTION;
    }

    /// {@return such as `Xid 74: NVLink error`}
    public static String describe(int xid) {
        String meaning = nvlink5(xid) ? "NVLink error" : MEANINGS.get(xid);
        return "Xid " + xid + (meaning == null ? "" : ": " + meaning);
    }
}
