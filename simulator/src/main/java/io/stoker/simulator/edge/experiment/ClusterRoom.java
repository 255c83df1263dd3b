package io.stoker.simulator.edge.experiment;

import io.stoker.model.NodeSpec;
import java.util.List;
import java.util.function.ToLongFunction;

/// What a whole, empty cluster holds: jobs of a trace that want more would wait for ever.
///
/// @param gpus over all nodes
/// @param gpusPerNode of the largest node
record ClusterRoom(int gpus, int gpusPerNode) {

    static ClusterRoom of(List<NodeSpec> nodes) {
        return new ClusterRoom(
                nodes.stream().mapToInt(node -> node.gpus().size()).sum(),
                nodes.stream().mapToInt(node -> node.gpus().size()).max().orElse(1));
    }

    /// {@return the jobs that fit, in their order}
    ///
    /// `tooLarge: leave-out` leaves the others out and says so; otherwise they are an error.
    ///
    /// @param milli thousandths of GPUs that a job wants in all
    <T> List<T> fitting(
            Section fields, List<T> jobs, ToLongFunction<T> milli, List<String> notices) {
        long most = jobs.stream().mapToLong(milli).max().orElse(0);
        boolean leavesOut =
                fields.oneOf("tooLarge", List.of("refuse", "leave-out"))
                        .filter("leave-out"::equals)
                        .isPresent();
        if (most <= 1_000L * gpus) {
            return jobs;
        }
        List<T> fit = jobs.stream().filter(job -> milli.applyAsLong(job) <= 1_000L * gpus).toList();
        String what =
                "%d of %d jobs want more than the cluster's %d GPUs, the largest %d"
                        .formatted(jobs.size() - fit.size(), jobs.size(), gpus, most / 1_000);
        if (!leavesOut || fit.isEmpty()) {
            throw new ExperimentException(
                    fields.mark(),
                    "workload: %s; use a larger cluster, or tooLarge: leave-out".formatted(what));
        }
        notices.add(what + "; they are left out");
        return fit;
    }
}
