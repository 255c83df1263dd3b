package io.stoker.model.health;

/// A sign that a GPU or a node may be unwell. It is evidence, not a fault: it ends no job.
///
/// @param gpu the GPU's index on its node, or [#NODE]
/// @param uuid the GPU's UUID; empty when it is unknown or the finding is about the node
/// @param evidence one line for a person; cut to [#MAX_EVIDENCE_CHARS]
public record Finding(int gpu, String uuid, Kind kind, String evidence) {

    /// In place of a GPU's index: the finding is about the whole node.
    public static final int NODE = -1;

    /// The maximum number of findings that one node reports.
    public static final int MAX_PER_NODE = 64;

    /// The maximum length of [#evidence()].
    public static final int MAX_EVIDENCE_CHARS = 200;

    private static final int MAX_UUID_CHARS = 64;

    /// What was found. The names go over the wire.
    public enum Kind {
        /// A reading stays far from the GPU's own past and from its peers.
        ANOMALY,
        /// Temperature or memory use will reach its limit soon.
        TREND,
        /// Memory rows were replaced by spare ones.
        REMAPPED_ROWS,
        /// Corrected memory errors keep coming.
        CORRECTED_ERRORS,
        /// The hardware slows its clocks because of heat or power supply.
        THROTTLE,
        /// An NVLink is down or counts errors.
        NVLINK,
        /// The driver no longer answers queries that it used to answer.
        MISSING_READINGS,
        /// A process that belongs to no job uses the GPU.
        FOREIGN_PROCESS,
        /// The driver logged an error that leaves the GPU usable.
        XID,
        /// CUDA cannot start on a GPU for now.
        NOT_READY,
        /// An RDMA port is down, slow or counts errors.
        NETWORK,
        /// The hardware or its set-up differs from what the settings or its peers suggest.
        CONFIGURATION
    }

    /// Cuts both texts to one line of bounded length, as they come from nodes.
    public Finding {
        if (gpu < NODE) {
            throw new IllegalArgumentException(
                    "finding: gpu is " + gpu + "; use a GPU's index, or -1 for the node");
        }
        uuid = line(uuid, MAX_UUID_CHARS);
        evidence = line(evidence, MAX_EVIDENCE_CHARS);
    }

    /// {@return the start of a text, with blanks in place of control characters}
    ///
    /// @param text anything
    /// @param maxChars the maximum length of the result
    public static String line(String text, int maxChars) {
        StringBuilder line = new StringBuilder();
        for (int i = 0; i < Math.min(text.length(), maxChars); i++) {
            char c = text.charAt(i);
            line.append(Character.isISOControl(c) || Character.isSurrogate(c) ? ' ' : c);
        }
        return line.toString().strip();
    }
}
