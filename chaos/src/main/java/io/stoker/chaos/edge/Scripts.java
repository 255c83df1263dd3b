package io.stoker.chaos.edge;

import io.stoker.chaos.SeedRunner;
import io.stoker.chaos.Shrinking;
import io.stoker.chaos.Verdict;
import io.stoker.chaos.Violation;
import io.stoker.chaos.feature.FeatureTrial;
import io.stoker.chaos.script.ScriptDraw;
import io.stoker.chaos.script.Step;
import io.stoker.simulator.edge.experiment.Experiment;
import io.stoker.simulator.edge.experiment.ExperimentException;
import io.stoker.simulator.edge.experiment.Experiments;
import io.stoker.simulator.edge.trace.TraceFolder;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/// Reads, runs and shrinks the scripts of feature trials.
public final class Scripts implements SeedRunner {

    /// How much later than the original a shrunk script may fail.
    private static final long SHRINK_MARGIN_MILLIS = 600_000;

    @Override
    public String run(long seed) {
        return run(ScriptDraw.of(seed), FeatureTrial.Trace.NONE).violation().orElse("");
    }

    public static Verdict run(List<String> script, FeatureTrial.Trace trace) {
        Path folder = Path.of("");
        try {
            Experiment experiment =
                    new Experiments(new TraceFolder(Optional.empty(), folder))
                            .withOptionalWorkload()
                            .parse("script", String.join("\n", script), "trial", folder, Map.of());
            return FeatureTrial.run(
                    experiment.world(), experiment.workload(), Step.of(script), trace);
        } catch (ExperimentException | Violation invalid) {
            return Verdict.invalid(String.valueOf(invalid.getMessage()));
        }
    }

    /// {@return few lines, with few keys in each job, that end in a violation of the same kind}
    public static List<String> shrink(List<String> script, Verdict verdict) {
        FeatureTrial.Trace cutOff =
                (millis, _) -> {
                    if (millis > verdict.at() + SHRINK_MARGIN_MILLIS) {
                        throw new Violation("outlasted the violation");
                    }
                };
        Predicate<List<String>> fails = lines -> run(lines, cutOff).kind().equals(verdict.kind());
        List<String> lines = new ArrayList<>(Shrinking.least(script, fails));
        for (int index = 0; index < lines.size(); index++) {
            List<String> keys = List.of(lines.get(index).split("; "));
            for (String key : keys.subList(1, keys.size())) {
                String before = lines.set(index, lines.get(index).replace("; " + key, ""));
                if (!fails.test(lines)) {
                    lines.set(index, before);
                }
            }
        }
        return Shrinking.least(lines, fails);
    }
}
