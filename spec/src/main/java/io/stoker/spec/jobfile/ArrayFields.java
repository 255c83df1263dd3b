package io.stoker.spec.jobfile;

import io.stoker.model.ArrayRules;
import io.stoker.model.JobSpec;
import io.stoker.model.feature.Matrix;
import io.stoker.model.search.Axis;
import io.stoker.model.search.SearchRules;
import io.stoker.spec.document.Fields;
import io.stoker.spec.document.Tree;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Reads `array`, `matrix` and `search`. Beside `matrix`, `array` chooses among its tasks.
final class ArrayFields {

    private ArrayFields() {}

    static JobSpec read(Fields fields, JobSpec plain) {
        Optional<String> array = fields.text("array");
        Optional<Map<String, Axis>> axes =
                fields.map("matrix").map(map -> axes(fields, map, plain));
        Optional<SearchRules> search =
                fields.map("search").flatMap(map -> search(map, axes.isPresent()));
        JobSpec job = search.isEmpty() ? plain : plain.toBuilder().search(search).build();
        JobSpec read;
        if (axes.isPresent() && (search.isPresent() || !fields.has("search"))) {
            read =
                    fields.made(
                                    "matrix",
                                    Optional.<Matrix>empty(),
                                    () -> Optional.of(new Matrix(axes.get(), search)))
                            .map(matrix ->
                                    fields.made(
                                            "array",
                                            job,
                                            () -> with(job, matrix, array.orElse(""))))
                            .orElse(job);
        } else {
            read =
                    array.isEmpty()
                            ? job
                            : fields.made(
                                    "array",
                                    job,
                                    () -> job.withArray(ArrayRules.parse(array.get())));
        }
        int tasks = read.array().map(ArrayRules::count).orElse(0);
        if (search.isPresent() && axes.isEmpty() && array.isEmpty()) {
            fields.wrong(
                    "search",
                    "needs matrix or array, found neither; add matrix: {LR: [0.1, 0.01]}");
        } else if (search.isPresent() && tasks > SearchRules.MAX_TRIALS) {
            fields.wrong(
                    "search",
                    "expected at most %d tasks, found %d; draw fewer with search.trials"
                            .formatted(SearchRules.MAX_TRIALS, tasks));
        }
        return read;
    }

    private static Map<String, Axis> axes(Fields fields, Fields map, JobSpec job) {
        var axes = new LinkedHashMap<String, Axis>();
        if (fields.tree("matrix").orElseThrow() instanceof Tree.Entries entries) {
            for (Tree.Entry entry : entries.values()) {
                String name = entry.key();
                axes.put(
                        name,
                        entry.value() instanceof Tree.Entries
                                ? range(map, name)
                                : new Axis(Axis.Kind.LIST, map.texts(name).orElse(List.of())));
                if (job.environment().containsKey(JobSpec.SECRET + name)) {
                    fields.wrong("matrix", name + " is in secrets too; rename one of them");
                }
            }
        }
        return axes;
    }

    private static Axis range(Fields map, String name) {
        Fields keys = map.map(name).orElseThrow();
        List<Axis.Kind> kinds =
                Stream.of(Axis.Kind.RANGE, Axis.Kind.LOG)
                        .filter(one -> keys.has(one.key()))
                        .toList();
        keys.finish();
        // Stands in after a problem, so that no second one is reported.
        var any = new Axis(Axis.Kind.RANGE, List.of("0", "1"));
        if (kinds.size() != 1) {
            map.wrong(
                    name,
                    "expected a list, {range: [0, 1]} or {log: [1e-5, 1e-3]}, found another map");
            return any;
        }
        Axis.Kind kind = kinds.getFirst();
        return keys.made(
                kind.key(), any, () -> new Axis(kind, keys.texts(kind.key()).orElse(List.of())));
    }

    private static Optional<SearchRules> search(Fields keys, boolean hasMatrix) {
        String metric = keys.text("metric").orElse("");
        Optional<Boolean> maximizes =
                keys.choice("goal", new TreeMap<>(Map.of("min", false, "max", true)));
        Optional<Boolean> stops =
                keys.choice("stop", new TreeMap<>(Map.of("halving", true, "none", false)));
        long seed = keys.whole("seed", 0, Integer.MAX_VALUE).orElse(0);
        boolean draws = keys.has("seed") || keys.has("trials");
        int trials = (int) keys.whole("trials", 1, SearchRules.MAX_TRIALS).orElse(0);
        keys.finish();
        if (metric.isEmpty() && (!draws || maximizes.isPresent() || stops.orElse(false))) {
            keys.missing(
                    "metric", "expected the name of a number that the tasks report, such as loss");
        } else if (!metric.isEmpty()
                && !keys.has("goal")
                && !metric.toLowerCase(Locale.ROOT).contains("loss")) {
            keys.missing("goal", "expected min or max; only a loss needs none");
        }
        if (draws && !hasMatrix) {
            keys.wrong(
                    keys.has("trials") ? "trials" : "seed",
                    "needs matrix to draw from, found none");
        }
        return keys.made(
                "metric",
                Optional.empty(),
                () ->
                        Optional.of(
                                new SearchRules(
                                        metric,
                                        maximizes.orElse(false),
                                        stops.orElse(!metric.isEmpty()),
                                        trials,
                                        seed)));
    }

    private static JobSpec with(JobSpec job, Matrix matrix, String array) {
        int last = matrix.taskCount() - 1;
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
