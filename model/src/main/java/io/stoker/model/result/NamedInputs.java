package io.stoker.model.result;

import io.stoker.model.InputRules;
import io.stoker.model.InputRulesBuilder;
import io.stoker.model.JobSpec;
import io.stoker.model.VersionName;
import java.util.ArrayList;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;

/// Finds the versions that a job names under `inputs`.
public final class NamedInputs {
    private NamedInputs() {}

    /// {@return the versions by their keys, as the job file has them}
    public static SortedMap<String, String> texts(JobSpec job) {
        var texts = new TreeMap<String, String>();
        InputRules.of(job).named().forEach(one -> texts.put(one.key(), one.version().text()));
        return texts;
    }

    /// {@return the job with the owner and the number of each named input fixed, where it exists}
    ///
    /// @param results finds one by its id
    public static JobSpec fixed(JobSpec job, Function<String, Optional<NamedResult>> results) {
        InputRules rules = InputRules.of(job);
        if (rules.named().isEmpty()) {
            return job;
        }
        var named = new ArrayList<InputRules.Named>();
        for (InputRules.Named one : rules.named()) {
            VersionName name = one.version().of(job.user());
            int number =
                    results.apply(name.id())
                            .flatMap(result -> result.version(name.number()))
                            .map(Version::number)
                            .orElse(name.number());
            named.add(new InputRules.Named(one.key(), name.withNumber(number)));
        }
        return InputRulesBuilder.builder(rules).named(named).build().applyTo(job);
    }

    /// {@return its version, if the job may read it}
    public static Optional<Version> find(
            InputRules.Named input,
            JobSpec reader,
            Function<String, Optional<NamedResult>> results) {
        return results.apply(input.version().of(reader.user()).id())
                .filter(result -> result.isOpenTo(reader))
                .flatMap(result -> result.version(input.version().number()));
    }

    /// {@return why the job cannot have it}
    public static Optional<String> refusal(
            InputRules.Named input,
            JobSpec reader,
            Function<String, Optional<NamedResult>> results) {
        Optional<Version> found = find(input, reader, results);
        String name = input.version().of(reader.user()).text();
        return found.isEmpty()
                ? Optional.of(
                        "inputs: %s: there is no result %s that %s may read in queue %s; `stoker results` lists yours, and `stoker result share` opens one"
                                .formatted(input.key(), name, reader.user(), reader.queue()))
                : found.filter(Version::isFailed)
                        .map(one ->
                                "inputs: %s: %s has no files: %s; name another version"
                                        .formatted(input.key(), name, one.problem()));
    }
}
