package io.stoker.spec.jobfile;

import io.stoker.model.ArrayRules;
import io.stoker.model.JobSpec;
import io.stoker.model.feature.Matrix;
import io.stoker.spec.document.Fields;
import io.stoker.spec.document.Tree;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/// Reads `array` and `matrix`. With both, `array` chooses among the combinations.
final class ArrayFields {
    private ArrayFields() {}

    static JobSpec read(Fields fields, JobSpec job) {
        Optional<String> array = fields.text("array");
        Optional<Fields> map = fields.map("matrix");
        if (map.isEmpty()) {
            return array.isEmpty()
                    ? job
                    : fields.made("array", job, () -> job.withArray(ArrayRules.parse(array.get())));
        }
        var lists = new LinkedHashMap<String, List<String>>();
        if (fields.tree("matrix").orElseThrow() instanceof Tree.Entries entries) {
            for (Tree.Entry entry : entries.values()) {
                lists.put(entry.key(), map.get().texts(entry.key()).orElse(List.of()));
                if (job.environment().containsKey(JobSpec.SECRET + entry.key())) {
                    fields.wrong("matrix", entry.key() + " is in secrets too; rename one of them");
                }
            }
        }
        return fields.made("matrix", Optional.<Matrix>empty(), () -> Optional.of(new Matrix(lists)))
                .map(matrix -> fields.made("array", job, () -> with(job, matrix, array.orElse(""))))
                .orElse(job);
    }

    private static JobSpec with(JobSpec job, Matrix matrix, String array) {
        int last = matrix.combinations() - 1;
        ArrayRules rules =
                ArrayRules.parse(
                        array.isEmpty() || array.startsWith("%") ? "0-" + last + array : array);
        if (rules.indexAt(rules.count() - 1) > last) {
            throw new IllegalArgumentException(
                    "array: expected indices from 0 to %d, one for each combination of matrix, found %s; leave it out to run all"
                            .formatted(last, array));
        }
        var variables = new TreeMap<>(job.environment());
        variables.put(Matrix.VARIABLE, matrix.text());
        return job.withEnvironment(variables).withArray(rules);
    }
}
