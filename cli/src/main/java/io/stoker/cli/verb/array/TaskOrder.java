package io.stoker.cli.verb.array;

import io.stoker.api.array.TaskSummary;
import io.stoker.cli.core.CliFailure;
import io.stoker.client.Items;
import io.stoker.spec.json.Json;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;

/// Sorts an array's tasks by a metric, their step, or a value of the matrix.
final class TaskOrder {

    private static final int MAX_NAMED = 20;

    private TaskOrder() {}

    /// @param key with `-` before it for descending order
    static Items<TaskSummary> first(Items<TaskSummary> tasks, String key, int limit) {
        boolean descending = key.startsWith("-");
        String name = descending ? key.substring(1) : key;
        List<TaskSummary> all = tasks.values();
        requireKnown(name, all);
        Comparator<Double> numbers =
                descending ? Comparator.reverseOrder() : Comparator.naturalOrder();
        Comparator<String> texts =
                descending ? Comparator.reverseOrder() : Comparator.naturalOrder();
        List<Optional<Double>> keys = all.stream().map(task -> number(task, name)).toList();
        Comparator<Integer> order =
                Comparator.<Integer, Boolean>comparing(place -> keys.get(place).isEmpty())
                        .thenComparing(place -> keys.get(place).orElse(0.0), numbers)
                        .thenComparing(
                                place -> all.get(place).values().getOrDefault(name, ""), texts);
        List<Json> items = tasks.json().at("items").items();
        List<Integer> places =
                IntStream.range(0, all.size()).boxed().sorted(order).limit(limit).toList();
        Map<String, Json> document = new LinkedHashMap<>(tasks.json().fields());
        document.put("items", new Json.Arr(places.stream().map(items::get).toList()));
        return new Items<>(places.stream().map(all::get).toList(), new Json.Obj(document));
    }

    private static void requireKnown(String name, List<TaskSummary> tasks) {
        Set<String> known = new TreeSet<>(List.of("step"));
        for (TaskSummary task : tasks) {
            known.addAll(task.metrics().keySet());
            known.addAll(task.values().keySet());
        }
        if (!known.contains(name)) {
            throw CliFailure.usage(
                    "--sort: no task has reported %s; expected one of %s"
                            .formatted(
                                    name,
                                    String.join(", ", known.stream().limit(MAX_NAMED).toList())));
        }
    }

    private static Optional<Double> number(TaskSummary task, String name) {
        if (task.metrics().containsKey(name)) {
            return Optional.ofNullable(task.metrics().get(name));
        }
        if (task.values().get(name) instanceof String value) {
            return Optional.of(value)
                    .filter(text -> text.matches("[-+]?(\\d+\\.?\\d*|\\.\\d+)([eE][-+]?\\d+)?"))
                    .map(Double::valueOf);
        }
        return Optional.ofNullable(task.step())
                .filter(_ -> name.equals("step"))
                .map(Long::doubleValue);
    }
}
