package io.stoker.bench.harness;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.SortedMap;

/// One repeatable measurement.
public interface Benchmark {

    /// {@return the word after `stoker bench`}
    String name();

    /// {@return one line on what it measures}
    String summary();

    /// {@return every parameter with its default, changed by `--set key=value`}
    SortedMap<String, String> defaults();

    /// Measures.
    ///
    /// @param parameters a value for each of [#defaults]
    BenchResult run(Parameters parameters) throws IOException, InterruptedException;

    /// {@return the result of a run that measured no growth}
    default BenchResult result(
            Parameters parameters,
            double ratePerCpuSecond,
            double wallSeconds,
            double cpuSeconds,
            List<Map<String, Object>> rows) {
        return new BenchResult(
                name(),
                parameters.asMap(),
                ratePerCpuSecond,
                wallSeconds,
                cpuSeconds,
                OptionalDouble.empty(),
                rows);
    }
}
