package io.stoker.spec.jobfile;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.model.ArrayTask;
import io.stoker.model.JobSpec;
import io.stoker.model.feature.Matrix;
import io.stoker.spec.document.Format;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The key `search`, and the tasks that it draws from `matrix`.
class SearchFileTest {

    private static JobFile.Result parse(String keys) {
        return JobFile.parse(
                "run: x\n" + keys.replace("; ", "\n"), Format.YAML, new JobFile.Defaults(0, "ada"));
    }

    private static List<Map<String, String>> tasks(String keys) {
        JobSpec sweep = ((JobFile.Accepted) parse(keys)).spec();
        return IntStream.range(0, sweep.array().orElseThrow().count())
                .<Map<String, String>>mapToObj(
                        place -> Matrix.expand(ArrayTask.specOf(sweep, 1, place)).environment())
                .toList();
    }

    private static List<Double> numbers(List<Map<String, String>> tasks, String name) {
        return tasks.stream().map(task -> Double.valueOf(task.get(name))).sorted().toList();
    }

    @Test
    void rangesAreDrawnEvenlyAndByTheSeedAlone() {
        String keys =
                "matrix: {LR: {log: [1e-5, 1e-3]}, P: {range: [0, 1]}}; search: {trials: %d, seed: %d}";
        List<Map<String, String>> tasks = tasks(keys.formatted(1_000, 1));

        assertThat(numbers(tasks, "LR")).allMatch(value -> value >= 1e-5 && value <= 1e-3);
        assertThat(numbers(tasks, "LR").get(500)).isBetween(0.8e-4, 1.25e-4);
        assertThat(numbers(tasks, "P").get(250)).isBetween(0.2, 0.3);
        assertThat(tasks(keys.formatted(5, 1))).isEqualTo(tasks.subList(0, 5));
        assertThat(tasks(keys.formatted(5, 2))).doesNotContainAnyElementsOf(tasks);
    }

    @Test
    void noCombinationIsDrawnTwice() {
        for (int size = 1; size < 20; size++) {
            String grid =
                    "matrix: {A: [1, 2, 3], B: %s}; search: {metric: loss"
                            .formatted(IntStream.range(0, size).boxed().toList());

            assertThat(tasks(grid + ", seed: 7}"))
                    .containsExactlyInAnyOrderElementsOf(tasks(grid + ", stop: none}"));
        }
        assertThat(tasks("matrix: {A: [1, 2, 3, 4, 5, 6]}; search: {metric: loss}"))
                .isNotEqualTo(tasks("matrix: {A: [1, 2, 3, 4, 5, 6]}"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    search: {metric: loss}                                | needs matrix or array
                    array: 0-3; search: {}                                | such as loss
                    array: 0-3; search: {metric: accuracy}                | expected min or max
                    array: 0-3; search: {metric: loss, goal: low}         | max, min
                    array: 0-3; search: {metric: loss, trails: 2}         | trials
                    array: 0-3; search: {metric: loss, trials: 2}         | needs matrix
                    array: 0-3; search: {metric: val loss}                | without spaces
                    array: 0-10000; search: {metric: loss}                | at most 10000 tasks
                    matrix: {A: [1, 2]}; search: {trials: 3}              | lower that number
                    matrix: {A: {log: [1, 2]}}                            | search.trials
                    matrix: {A: {log: [1, 2]}}; search: {seed: 1}         | search.trials
                    matrix: {A: {log: [0, 1]}}; search: {trials: 2}       | above 0
                    matrix: {A: {range: [2, 1]}}; search: {trials: 2}     | the lower first
                    matrix: {A: {range: [0, .inf]}}; search: {trials: 2}  | two numbers
                    matrix: {A: {}}; search: {trials: 2}                  | {range: [0, 1]}
                    matrix: {A: [1, 2]}; search: {trials: 2}; result: a   | add search.metric
                    """)
    void refusesWhatCannotWork(String keys, String words) {
        assertThat(((JobFile.Refused) parse(keys)).problems())
                .singleElement()
                .asString()
                .contains(words);
    }
}
