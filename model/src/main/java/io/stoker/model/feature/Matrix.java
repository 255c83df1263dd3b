package io.stoker.model.feature;

import io.stoker.model.ArrayRules;
import io.stoker.model.JobSpec;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// A job's `matrix`: named lists of values. The task with index N of its array gets the Nth
/// combination as variables, and the last name changes fastest.
public record Matrix(Map<String, List<String>> lists) {
    /// Holds a line `NAME=VALUE,VALUE` for each list, with `%`, comma and line feed escaped.
    public static final String VARIABLE = "STOKER_MATRIX";

    /// Tells a node which variables a cached `setup` must not see.
    private static final String NAMES = "STOKER_MATRIX_NAMES";

    private static final int MAX_NAMES = 32;
    private static final int MAX_CHARS = 32_768;

    /// @throws IllegalArgumentException that names the field
    public Matrix {
        lists = Collections.unmodifiableMap(new LinkedHashMap<>(lists));
        if (lists.isEmpty() || lists.size() > MAX_NAMES) {
            throw wrong(
                    "1 to %d names, such as {LR: [0.1, 0.01]}".formatted(MAX_NAMES), lists.size());
        }
        long combinations = 1;
        for (Map.Entry<String, List<String>> list : lists.entrySet()) {
            String name = list.getKey();
            if (!name.matches("(?!STOKER_)[A-Za-z_]\\w{0,63}")) {
                throw wrong(
                        "names of up to 64 letters, digits and _ that do not begin with a digit or STOKER_",
                        name);
            }
            if (list.getValue().isEmpty()) {
                throw wrong("at least one value for " + name, "none");
            }
            if (list.getValue().stream().anyMatch(value -> value.indexOf('\0') >= 0)) {
                throw wrong("values without NUL characters", "one in " + name);
            }
            combinations *= list.getValue().size();
            if (combinations > ArrayRules.MAX_TASKS) {
                throw wrong(
                        "at most %d combinations".formatted(ArrayRules.MAX_TASKS),
                        combinations + " or more; split the sweep");
            }
        }
        if (text(lists).length() > MAX_CHARS) {
            throw wrong(
                    "at most %d characters in all".formatted(MAX_CHARS),
                    text(lists).length() + "; put long values into files, and list their names");
        }
    }

    private static IllegalArgumentException wrong(String expected, Object found) {
        return new IllegalArgumentException(
                "matrix: expected %s, found %.200s".formatted(expected, found));
    }

    /// {@return that of an array or of a task; none for a malformed value, of which submission
    /// warns}
    public static Optional<Matrix> of(JobSpec job) {
        String text = job.environment().get(VARIABLE);
        if (text == null || job.array().isEmpty() && job.task().isEmpty()) {
            return Optional.empty();
        }
        var lists = new LinkedHashMap<String, List<String>>();
        for (String line : text.split("\n", -1)) {
            int equals = line.indexOf('=');
            lists.put(
                    line.substring(0, Math.max(0, equals)),
                    Stream.of(line.substring(equals + 1).split(",", -1))
                            .map(one ->
                                    one.replace("%0A", "\n")
                                            .replace("%2C", ",")
                                            .replace("%25", "%"))
                            .toList());
        }
        try {
            return Optional.of(new Matrix(lists));
        } catch (IllegalArgumentException malformed) {
            return Optional.empty();
        }
    }

    /// {@return a task with its values in place of the lists; any other job as it is}
    public static JobSpec expand(JobSpec job) {
        Optional<Matrix> matrix = job.task().flatMap(_ -> of(job));
        if (matrix.isEmpty()) {
            return job;
        }
        var variables = new TreeMap<>(job.environment());
        variables.remove(VARIABLE);
        if (job.setupKey().isPresent()) {
            variables.put(NAMES, String.join(" ", matrix.get().lists().keySet()));
        }
        variables.putAll(matrix.get().values(job.task().orElseThrow().index()));
        return job.withEnvironment(variables);
    }

    /// {@return the variables that [#expand] gave a task with `setupKey`}
    public static List<String> namesInTask(JobSpec expanded) {
        return List.of(expanded.environment().getOrDefault(NAMES, "").split(" "));
    }

    public int combinations() {
        return lists.values().stream().mapToInt(List::size).reduce(1, Math::multiplyExact);
    }

    /// {@return the values of the task with this index, in the order of the names}
    public Map<String, String> values(int index) {
        var values = new LinkedHashMap<String, String>();
        int period = combinations();
        for (Map.Entry<String, List<String>> list : lists.entrySet()) {
            period /= list.getValue().size();
            values.put(list.getKey(), list.getValue().get(index / period % list.getValue().size()));
        }
        return values;
    }

    /// {@return the value of [#VARIABLE]}
    public String text() {
        return text(lists);
    }

    private static String text(Map<String, List<String>> lists) {
        return lists.entrySet().stream()
                .map(list ->
                        list.getValue().stream()
                                .map(one ->
                                        one.replace("%", "%25")
                                                .replace(",", "%2C")
                                                .replace("\n", "%0A"))
                                .collect(Collectors.joining(",", list.getKey() + "=", "")))
                .collect(Collectors.joining("\n"));
    }
}
