package io.stoker.model.result;

import io.stoker.model.InputRules;
import io.stoker.model.JobSpec;
import io.stoker.model.pending.PendingReason;
import java.util.Optional;

/// Why a job waits for an input.
public final class InputWaits {
    private InputWaits() {}

    /// A job waits, without GPUs, for a node that has a part of an input.
    public record Unavailable(long input) implements PendingReason.Further {
        @Override
        public String code() {
            return "InputUnavailable";
        }

        @Override
        public String message() {
            return "waits for a node that has a part of job %1$d's result; `stoker job %1$d` names it, and `stoker accept-partial %1$d` goes on without it, unless a pool resumes it"
                    .formatted(input);
        }
    }

    /// A job waits, without GPUs, for a copy of a named result.
    public record NoCopy(String version) implements PendingReason.Further {
        @Override
        public String code() {
            return "InputUnavailable";
        }

        @Override
        public String message() {
            return "waits for a copy of %1$s; `stoker result %1$s` shows where it is"
                    .formatted(version);
        }
    }

    public static Optional<PendingReason> waitReason(JobSpec job) {
        long awaited = InputRules.of(job).awaited();
        if (awaited < 0) {
            return Optional.of(
                    new NoCopy(
                            InputRules.of(job).named().get((int) (-awaited - 1)).version().text()));
        }
        return awaited == 0 ? Optional.empty() : Optional.of(new Unavailable(awaited));
    }
}
