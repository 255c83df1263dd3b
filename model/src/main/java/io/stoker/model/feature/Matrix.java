package io.stoker.model.feature;

import io.stoker.model.ArrayRules;
import io.stoker.model.JobSpec;
import io.stoker.model.generator.Draws;
import io.stoker.model.search.Axis;
import io.stoker.model.search.SearchRules;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// A job's `matrix`: named lists and ranges of values. The task with index N of its array gets the
/// Nth combination as variables, and the last name changes fastest. A search may shuffle them, and
/// draws from the ranges.
public record Matrix(Map<String, Axis> axes, Optional<SearchRules> search) {
    /// Holds a line `NAME=VALUE,VALUE` for each list, with `%`, comma and line feed escaped, and
    /// `NAME log=LOW,HIGH` or `NAME range=LOW,HIGH` for each range.
    public static final String VARIABLE = "STOKER_MATRIX";

    /// Stands before the names of the best task's values, in a job that has waited for it.
    public static final String BEST = "STOKER_BEST_";

    /// Tells a node which variables a cached `setup` must not see.
    private static final String NAMES = "STOKER_MATRIX_NAMES";

    private static final int MAX_NAMES = 32;
    private static final int MAX_CHARS = 32_768;

    /// @throws IllegalArgumentException that names the field
    public Matrix {
        axes = Collections.unmodifiableMap(new LinkedHashMap<>(axes));
        search = search.filter(SearchRules::shuffles);
        int trials = search.map(SearchRules::trials).orElse(0);
        if (axes.isEmpty() || axes.size() > MAX_NAMES) {
            throw wrong(
                    "1 to %d names, such as {LR: [0.1, 0.01]}".formatted(MAX_NAMES), axes.size());
        }
        long combinations = 1;
        for (Map.Entry<String, Axis> axis : axes.entrySet()) {
            require(axis.getKey(), axis.getValue(), trials > 0);
            combinations *= size(axis.getValue());
            if (combinations > ArrayRules.MAX_TASKS) {
                throw wrong(
                        "at most %d combinations".formatted(ArrayRules.MAX_TASKS),
                        combinations + " or more; split the sweep");
            }
        }
        if (text(axes).length() > MAX_CHARS) {
            throw wrong(
                    "at most %d characters in all".formatted(MAX_CHARS),
                    text(axes).length() + "; put long values into files, and list their names");
        }
        if (trials > combinations && axes.values().stream().noneMatch(Axis::isRange)) {
            throw wrong(
                    "a combination for each of the %d search.trials".formatted(trials),
                    combinations + "; lower that number, or leave it out to try all");
        }
    }

    private static void require(String name, Axis axis, boolean drawn) {
        if (!name.matches("(?!STOKER_)[A-Za-z_]\\w{0,63}")) {
            throw wrong(
                    "names of up to 64 letters, digits and _ that do not begin with a digit or STOKER_",
                    name);
        }
        if (axis.texts().isEmpty()) {
            throw wrong("at least one value for " + name, "none");
        }
        if (axis.texts().stream().anyMatch(value -> value.indexOf('\0') >= 0)) {
            throw wrong("values without NUL characters", "one in " + name);
        }
        if (axis.isRange() && !drawn) {
            throw wrong(
                    "search.trials for the range of " + name,
                    "none; add how many to draw, as in search: {trials: 20}");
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
        try {
            var axes = new LinkedHashMap<String, Axis>();
            for (String line : text.split("\n", -1)) {
                int equals = line.indexOf('=');
                String[] head = line.substring(0, Math.max(0, equals)).split(" ", 2);
                Axis.Kind kind =
                        head.length == 1
                                ? Axis.Kind.LIST
                                : Axis.Kind.valueOf(head[1].toUpperCase(Locale.ROOT));
                axes.put(head[0], new Axis(kind, unescaped(line.substring(equals + 1))));
            }
            return Optional.of(new Matrix(axes, job.search()));
        } catch (IllegalArgumentException malformed) {
            return Optional.empty();
        }
    }

    private static List<String> unescaped(String values) {
        return Stream.of(values.split(",", -1))
                .map(one -> one.replace("%0A", "\n").replace("%2C", ",").replace("%25", "%"))
                .toList();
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
            variables.put(NAMES, String.join(" ", matrix.get().axes().keySet()));
        }
        variables.putAll(matrix.get().values(job.task().orElseThrow().index()));
        return job.withEnvironment(variables);
    }

    /// {@return the variables that [#expand] gave a task with `setupKey`}
    public static List<String> namesInTask(JobSpec expanded) {
        return List.of(expanded.environment().getOrDefault(NAMES, "").split(" "));
    }

    private static int size(Axis axis) {
        return axis.isRange() ? 1 : axis.texts().size();
    }

    private int combinations() {
        return axes.values().stream().mapToInt(Matrix::size).reduce(1, Math::multiplyExact);
    }

    public int taskCount() {
        return search.map(SearchRules::trials)
                .filter(trials -> trials > 0)
                .orElseGet(this::combinations);
    }

    /// {@return the values of the task with this index, in the order of the names} They do not
    /// depend on the number of trials, so a sweep with more begins with the same.
    public Map<String, String> values(int index) {
        var values = new LinkedHashMap<String, String>();
        long seed = search.map(SearchRules::seed).orElse(0L);
        int period = combinations();
        int number = search.isEmpty() ? index : shuffled(index % period, period, seed);
        for (Map.Entry<String, Axis> entry : axes.entrySet()) {
            Axis axis = entry.getValue();
            period /= size(axis);
            values.put(
                    entry.getKey(),
                    axis.isRange()
                            ? axis.draw(Draws.stream(seed, entry.getKey() + " " + index))
                            : axis.texts().get(number / period % size(axis)));
        }
        return values;
    }

    /// {@return the image of a number under a permutation of those below `count`} Each round
    /// permutes the numbers below a power of two, and those that are too high go through again.
    private static int shuffled(int number, int count, long seed) {
        int bits = Integer.SIZE - Integer.numberOfLeadingZeros(count);
        long next = number;
        do {
            Draws keys = Draws.stream(seed, "");
            for (int round = 0; round < 4; round++) {
                next = (next * (keys.nextBits() | 1) + keys.nextBits()) & ((1L << bits) - 1);
                next ^= next >>> ((bits + 1) / 2);
            }
        } while (next >= count);
        return (int) next;
    }

    /// {@return the value of the key in a job file}
    public Map<String, Object> asWritten() {
        var written = new LinkedHashMap<String, Object>();
        axes.forEach((name, axis) ->
                written.put(
                        name,
                        axis.isRange()
                                ? Collections.singletonMap(axis.kind().key(), axis.texts())
                                : axis.texts()));
        return written;
    }

    /// {@return the value of [#VARIABLE]}
    public String text() {
        return text(axes);
    }

    private static String text(Map<String, Axis> axes) {
        return axes.entrySet().stream()
                .map(axis ->
                        axis.getValue().texts().stream()
                                .map(one ->
                                        one.replace("%", "%25")
                                                .replace(",", "%2C")
                                                .replace("\n", "%0A"))
                                .collect(
                                        Collectors.joining(
                                                ",",
                                                (axis.getKey() + " " + axis.getValue().kind().key())
                                                                .strip()
                                                        + "=",
                                                "")))
                .collect(Collectors.joining("\n"));
    }
}
