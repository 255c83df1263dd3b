package io.stoker.agent.kernel;

import io.stoker.agent.gpu.Xids;

/// One error that NVIDIA's driver logged.
///
/// @param code the Xid or SXid; 79 for [Kind#OFF_BUS]
/// @param pci the device's address, such as `0000:9b:00`
/// @param cause the Xid of which the driver calls it a consequence; 0 for none
/// @param summary one line that holds no text of a job's choice
/// @param time as the log writes it; empty when it does not
/// @param seconds that time, good for differences only; `NaN` when unknown
public record KernelEvent(
        Kind kind,
        int code,
        String pci,
        Xids.Action action,
        int cause,
        String summary,
        String time,
        double seconds) {

    /// Which message of the driver it is.
    public enum Kind {
        /// An error of a GPU.
        XID,
        /// A GPU has left the bus; the line carries no Xid.
        OFF_BUS,
        /// An error of an NVSwitch.
        SXID,
        /// A further line about an error of an NVSwitch.
        SXID_DETAIL
    }

    /// {@return whether an NVSwitch and not a GPU reported it}
    public boolean ofSwitch() {
        return kind == Kind.SXID || kind == Kind.SXID_DETAIL;
    }
}
