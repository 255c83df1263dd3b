package io.stoker.model.result;

import io.stoker.model.ArrayRules;
import io.stoker.model.ArrayTask;
import io.stoker.model.InputRules;
import io.stoker.model.JobSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.IntPredicate;
import java.util.stream.Stream;

/// The runs that one job reads as one of its inputs.
///
/// @param required whether they must be whole
public record InputResults(List<Source> sources, boolean required) {

    /// @param prefix its folder in the input: a task's index, or empty
    public record Source(JobResult result, RunResult run, String prefix) {}

    /// @param results those of the input, or of its tasks
    public static InputResults of(JobSpec reader, long input, Stream<JobResult> results) {
        InputRules rules = InputRules.of(reader);
        boolean required = !rules.optional().contains(input);
        boolean byIndex = rules.byIndex().contains(input);
        int index = byIndex ? ArrayTask.indexOf(reader) : -1;
        var sources = new ArrayList<Source>();
        results.filter(one -> mayRead(reader.user(), one.user()))
                .filter(one -> !byIndex || one.arrayId() != input || one.index() == index)
                .forEach(one -> {
                    String prefix = one.jobId() == input ? "" : Integer.toString(one.index());
                    one.runFor(required)
                            .filter(run -> !run.parts().isEmpty())
                            .ifPresent(run -> sources.add(new Source(one, run, prefix)));
                });
        return new InputResults(sources, required);
    }

    /// Waiting for a colleague's job grants none of its files. Only a cluster without tokens has
    /// jobs without a user, and there everybody can read every job's files.
    public static boolean mayRead(String reader, String owner) {
        return reader.equals(owner)
                || reader.equals(JobSpec.NO_USER)
                || owner.equals(JobSpec.NO_USER);
    }

    /// {@return the job or task whose files can be read}
    ///
    /// @param array the input's tasks, if it is a known array
    public static long narrowed(JobSpec reader, long input, Optional<ArrayRules> array) {
        return array.filter(_ -> InputRules.of(reader).byIndex().contains(input))
                .map(rules -> rules.placeOf(ArrayTask.indexOf(reader)))
                .filter(place -> place >= 0)
                .map(place -> ArrayTask.numberOf(input, place))
                .orElse(input);
    }

    /// {@return why the reader can never start}
    public Optional<String> deletion() {
        return sources.stream()
                .filter(_ -> required)
                .flatMap(one ->
                        one.run().gone().stream()
                                .map(why ->
                                        "input: the result of job %d is gone: %s; run that job again, or set `inputs: none`"
                                                .formatted(one.result().jobId(), why)))
                .findFirst();
    }

    /// {@return the job or task for whose missing part the reader must wait}
    public Optional<Long> awaited(IntPredicate isUp) {
        return sources.stream()
                .filter(one -> required && !one.run().missing(isUp).isEmpty())
                .map(one -> one.result().jobId())
                .findFirst();
    }

    /// {@return the job or task with a part that a pool has to bring back first} A reader waits for
    /// that even if it takes what exists.
    ///
    /// @param isResumable tests a node, which may still be up while it stops
    public Optional<Long> suspended(IntPredicate isUp, IntPredicate isResumable) {
        return sources.stream()
                .filter(one ->
                        one.run().missing(isUp.and(isResumable.negate())).stream()
                                .anyMatch(part -> part.isReadable(isResumable)))
                .map(one -> one.result().jobId())
                .findFirst();
    }
}
