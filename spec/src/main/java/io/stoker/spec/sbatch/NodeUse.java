package io.stoker.spec.sbatch;

import io.stoker.spec.document.Quantities;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/// The parts of a script's size that depend on the cluster's nodes, and that admission resolves.
final class NodeUse {

    private NodeUse() {}

    /// `--exclusive=user` and `mcs` only say who may share a node.
    static boolean takesWholeNodes(Translation all) {
        return all.text("exclusive").filter(value -> !value.matches("user|mcs")).isPresent();
    }

    /// @param withGpus false where the script asks for no GPUs by name
    static void put(Translation all, long nodes, boolean withGpus) {
        JobTree job = all.job();
        if (!takesWholeNodes(all)) {
            if (nodes > 1) {
                job.put("", JobTree.truth(true), "onePerNode");
            }
            return;
        }
        GivenOption by = all.option("exclusive").orElseThrow();
        all.put(by, JobTree.truth(true), "wholeNodes");
        if (!withGpus) {
            all.put(by, JobTree.truth(false), "wholeNodes", "gpus");
        }
        for (String unit : List.of("Cpu", "Gpu")) {
            String size = all.text("mem-per-" + unit.toLowerCase(Locale.ROOT)).orElse("none");
            Quantities.memoryMib(size)
                    .ifPresent(mib ->
                            all.put(
                                    by,
                                    JobTree.text(GangSize.size(mib)),
                                    "wholeNodes",
                                    "memoryPer" + unit));
        }
    }

    /// For a script that names no number of nodes.
    ///
    /// @param tasks whether its number of tasks is that of the whole job
    /// @param gpus the same for its GPUs
    static void allowSplit(Translation all, boolean tasks, boolean gpus) {
        if (hasFixedWorkers(all, tasks, gpus)) {
            return;
        }
        boolean cpus =
                !all.has("mincpus")
                        && (all.has("cpus-per-gpu") && !all.has("cpus-per-task") ? gpus : tasks);
        boolean memory = all.has("mem-per-cpu") && cpus || all.has("mem-per-gpu") && gpus;
        List<String> divided =
                Stream.of(
                                tasks ? "ranks" : "",
                                gpus ? "gpus" : "",
                                cpus ? "cpus" : "",
                                memory ? "memory" : "")
                        .filter(name -> !name.isEmpty())
                        .toList();
        all.job().put("", JobTree.texts(divided), "split");
    }

    private static boolean hasFixedWorkers(Translation all, boolean tasks, boolean gpus) {
        if (all.has("overcommit") || all.text("ntasks").equals(Optional.of("1"))) {
            return true;
        }
        return tasks ? all.has("ntasks-per-node") : !gpus || all.has("ntasks");
    }
}
