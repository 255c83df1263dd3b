package io.stoker.model.health;

import io.soabase.recordbuilder.core.RecordBuilder;
import io.stoker.model.reason.DrainSource;
import io.stoker.model.reason.LegacyCodes;
import java.util.List;

/// An agent's present verdict on its node. The leader compares it with drains and quarantines, and
/// starts or ends them.
///
/// @param problem why the node should take no new work; empty for nothing
/// @param checked whether the site's health check, if there is one, has given a verdict
/// @param hooksCleared whether it has passed since a prolog or an epilog last failed
/// @param gpus real GPUs that are broken, or had no fault since they were last reset
/// @param source what found the problem
@RecordBuilder
public record NodeCheck(
        String problem, boolean checked, boolean hooksCleared, List<Gpu> gpus, DrainSource source) {

    /// The start of a reason that the kernel log gave.
    public static final String KERNEL_LOG = "kernel log";

    /// The start of a reason that the site's prolog gave.
    public static final String PROLOG = "prolog";

    /// The start of a reason that the site's epilog gave.
    public static final String EPILOG = "epilog";

    /// The start of a reason that a full disk gave.
    public static final String DISK_FULL = "disk full";

    /// The maximum length of a problem.
    public static final int MAX_PROBLEM_CHARS = 500;

    /// Cuts the problem to one line, as it comes from a node.
    public NodeCheck {
        problem = Finding.line(problem, MAX_PROBLEM_CHARS);
        gpus = List.copyOf(gpus);
    }

    /// Derives the code from the message, as releases before 0.3.0 wrote it.
    public NodeCheck(String problem, boolean checked, boolean hooksCleared, List<Gpu> gpus) {
        this(problem, checked, hooksCleared, gpus, LegacyCodes.nodeProblem(problem));
    }

    /// {@return this verdict with a stuck worker as its problem, unless it has another}
    public NodeCheck withWaits(List<WorkerWait> waits) {
        String stuck = WorkerWait.problem(waits);
        return stuck.isEmpty() || !problem.isEmpty()
                ? this
                : NodeCheckBuilder.builder(this)
                        .problem(stuck)
                        .source(DrainSource.STUCK_WORKER)
                        .build();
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
