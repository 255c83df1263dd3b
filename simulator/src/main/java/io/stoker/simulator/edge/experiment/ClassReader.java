package io.stoker.simulator.edge.experiment;

import io.stoker.simulator.workload.ClassArrivals.JobClass;
import io.stoker.spec.document.Tree;
import java.util.ArrayList;
import java.util.List;

/// Reads `classes: [{size: 4x8, weight: 12, durations: [...]}]`: jobs of several sizes, each with
/// run times of its own, 13 values in seconds, see [io.stoker.simulator.workload.Quantiles]. This
/// is what `stoker trace fit` writes.
final class ClassReader {

    private static final String EXAMPLE = "classes: expected a list of {size, weight, durations}";

    private ClassReader() {}

    static List<JobClass> read(Tree tree) {
        if (!(tree instanceof Tree.Items items) || items.values().isEmpty()) {
            throw new ExperimentException(tree.mark(), EXAMPLE);
        }
        List<JobClass> classes = new ArrayList<>();
        for (Tree item : items.values()) {
            if (!(item instanceof Tree.Entries section)) {
                throw new ExperimentException(item.mark(), EXAMPLE);
            }
            Section fields = Section.of(section, List.of("size", "weight", "durations"));
            List<Tree.Scalar> size = fields.list("size").orElse(List.of());
            if (size.size() != 1) {
                throw new ExperimentException(section.mark(), EXAMPLE);
            }
            classes.add(
                    new JobClass(
                            fields.positive("weight", 1e12).orElse(1),
                            GeneratedReader.size(size.getFirst()),
                            PaceReader.quantiles(fields, "durations")));
        }
        return classes;
    }
}
