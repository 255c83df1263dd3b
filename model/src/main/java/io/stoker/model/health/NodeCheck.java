package io.stoker.model.health;

import java.util.List;

/// An agent's present verdict on its node. The leader compares it with drains and quarantines, and
/// starts or ends them.
///
/// @param problem why the node should take no new work; empty for nothing
/// @param checked whether the site's health check, if there is one, has given a verdict
/// @param hooksCleared whether it has passed since a prolog or an epilog last failed
/// @param gpus real GPUs that are broken, or had no fault since they were last reset
public record NodeCheck(String problem, boolean checked, boolean hooksCleared, List<Gpu> gpus) {

    /// The start of a reason that the kernel log gave; only a person ends such a drain.
    public static final String KERNEL_LOG = "kernel log";

    /// The start of a reason that the site's prolog gave.
    public static final String PROLOG = "prolog";

    /// The start of a reason that the site's epilog gave.
    public static final String EPILOG = "epilog";

    /// The start of a reason that a full disk gave; such a drain is outside automation's limit.
    public static final String DISK_FULL = "disk full";

    /// The maximum length of a problem.
    public static final int MAX_PROBLEM_CHARS = 500;

    /// Cuts the problem to one line, as it comes from a node.
    public NodeCheck {
        problem = Finding.line(problem, MAX_PROBLEM_CHARS);
        gpus = List.copyOf(gpus);
    }

    /// The verdict on one GPU.
    ///
    /// @param index its index on the node
    /// @param problem why it cannot work; empty when it is sound
    /// @param resetMillisAgo for a sound one, how long ago it was reset or its machine started
    public record Gpu(int index, String problem, long resetMillisAgo) {

        /// Cuts the problem to one line.
        public Gpu {
            problem = Finding.line(problem, MAX_PROBLEM_CHARS);
        }
    }
}
