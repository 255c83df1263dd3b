package io.stoker.model.result;

import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.List;
import java.util.Optional;
import java.util.function.IntPredicate;
import java.util.stream.Stream;

/// All that the attempts of one run have written. A run lasts from a submission or a requeue until
/// the job ends or is told to restart.
///
/// @param number from 1
@RecordBuilder
public record RunResult(int number, int firstAttempt, Outcome outcome, List<Part> parts) {

    public enum Outcome {
        OPEN,
        COMPLETED,
        /// It has ended in another way.
        STOPPED
    }

    public RunResult {
        parts = List.copyOf(parts);
    }

    /// {@return the parts that make it whole}
    public Stream<Part> needed() {
        return parts.stream().filter(part -> !part.superseded());
    }

    /// @param isUp tests a node's number
    public List<Part> missing(IntPredicate isUp) {
        return needed().filter(part -> !part.isReadable(isUp)).toList();
    }

    /// {@return what a reader gets now} Superseded parts stand in for missing ones.
    public List<Part> readable(IntPredicate isUp) {
        return (missing(isUp).isEmpty() ? needed() : parts.stream())
                .filter(part -> part.isReadable(isUp))
                .toList();
    }

    /// {@return why nothing is left of it, if it had files}
    public Optional<String> gone() {
        return needed().allMatch(part -> part.places().isEmpty())
                ? needed().map(Part::gone).findFirst()
                : Optional.empty();
    }

    /// {@return the run, whole with what can be read now}
    public RunResult withoutMissing(IntPredicate isUp) {
        return missing(isUp).isEmpty()
                ? this
                : withParts(readable(isUp).stream().map(one -> one.withSuperseded(false)).toList());
    }

    public RunResult withParts(List<Part> value) {
        return RunResultBuilder.builder(this).parts(value).build();
    }

    public RunResult withOutcome(Outcome value) {
        return RunResultBuilder.builder(this).outcome(value).build();
    }
}
