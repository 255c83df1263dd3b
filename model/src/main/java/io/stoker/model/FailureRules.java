package io.stoker.model;

import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.List;
import java.util.Optional;

/// What counts as a failure of a job, and what becomes of it then. How often it is tried again is
/// said by [RetryRules].
///
/// @param rules what becomes of failures of some kinds; the first that fits one decides
/// @param windowMillis retries count within this time from the first of them; 0 for the job's whole
///   life
/// @param settledMillis an attempt that runs this long, or saves something, was worth its start.
///   Nodes, GPUs and networks that end attempts sooner, again and again, make the job pause; 0 for
///   never
/// @param avoidsNodes whether it goes to other nodes than those that failed it, where others have
///   room
/// @param killsOnBadExit whether the end of one worker with an error ends its gang; Slurm's
///   `--kill-on-bad-exit`
/// @param hangMillis a gang that shows no sign of life for this long has ended; 0 for never
/// @param noProgressRestarts restarts in a row without a new checkpoint after which it is given up;
///   0 for any number
@RecordBuilder
public record FailureRules(
        List<Rule> rules,
        long windowMillis,
        long settledMillis,
        boolean avoidsNodes,
        boolean killsOnBadExit,
        long hangMillis,
        int noProgressRestarts) {

    /// Every failure is tried again at once or after a backoff, as [RetryRules] say.
    public static final FailureRules NONE = new FailureRules(List.of(), 0, 0, true, true, 0, 0);

    /// What jobs get that say nothing: the same, with a pause when their places fail them within
    /// ten minutes again and again.
    public static final FailureRules USUAL =
            new FailureRules(List.of(), 0, 600_000, true, true, 0, 0);

    /// Most restarts without progress that can be told apart: the state keeps eight attempts.
    public static final int MOST_NO_PROGRESS_RESTARTS = 7;

    /// Shortest time without a sign of life that can be told from a slow step.
    public static final long LEAST_HANG_MILLIS = 5_000;

    private static final int MOST_RULES = 32;

    public FailureRules {
        rules = List.copyOf(rules);
        if (rules.size() > MOST_RULES) {
            throw new IllegalArgumentException(
                    "rules: expected at most %d, found %d".formatted(MOST_RULES, rules.size()));
        }
        if (windowMillis < 0 || settledMillis < 0) {
            throw new IllegalArgumentException(
                    "window: expected 0 or more milliseconds, found "
                            + Math.min(windowMillis, settledMillis));
        }
        if (hangMillis != 0 && hangMillis < LEAST_HANG_MILLIS) {
            throw new IllegalArgumentException(
                    "hangTimeout: expected %d s or more, found %d ms"
                            .formatted(LEAST_HANG_MILLIS / 1_000, hangMillis));
        }
        if (noProgressRestarts < 0 || noProgressRestarts > MOST_NO_PROGRESS_RESTARTS) {
            throw new IllegalArgumentException(
                    "noProgressRestarts: expected 0 to %d, found %d"
                            .formatted(MOST_NO_PROGRESS_RESTARTS, noProgressRestarts));
        }
    }

    /// What becomes of a job.
    public enum Action {
        /// It is tried again, as often as its retries allow.
        RETRY,
        /// The same, on other nodes where others have room.
        AVOID_NODE,
        /// It waits for somebody to release it, and has all its retries then.
        HOLD,
        /// It has failed.
        FAIL,
        /// The kill of a process for its memory is no failure if the worker then exits with 0.
        IGNORE
    }

    /// What becomes of failures of some kinds.
    ///
    /// @param causes why the attempt ended; empty for any cause
    /// @param exitCodes with which codes; empty for any
    public record Rule(List<Cause> causes, List<Integer> exitCodes, Action action) {

        /// Causes that rules may name.
        public static final List<Cause> CAUSES =
                List.of(
                        Cause.USER_ERROR,
                        Cause.OUT_OF_MEMORY,
                        Cause.MISSING_OUTPUT,
                        Cause.HANG,
                        Cause.NODE,
                        Cause.GPU,
                        Cause.NETWORK);

        private static final int LAST_CODE = 255;

        public Rule {
            causes = List.copyOf(causes);
            exitCodes = List.copyOf(exitCodes);
            if (!CAUSES.containsAll(causes)) {
                throw new IllegalArgumentException(
                        "cause: expected some of %s, found %s".formatted(CAUSES, causes));
            }
            if (action == Action.IGNORE
                    && !(causes.equals(List.of(Cause.OUT_OF_MEMORY)) && exitCodes.isEmpty())) {
                throw new IllegalArgumentException(
                        "action: expected ignore only with the cause outOfMemory and no exitCodes, found %s and %s"
                                .formatted(causes, exitCodes));
            }
            for (int code : exitCodes) {
                if (code < 1 || code > LAST_CODE) {
                    throw new IllegalArgumentException(
                            "exitCodes: expected 1 to %d, found %d".formatted(LAST_CODE, code));
                }
            }
        }

        private boolean fits(WorkerExit exit) {
            return action != Action.IGNORE
                    && (causes.isEmpty() || causes.contains(exit.cause()))
                    && (exitCodes.isEmpty() || exitCodes.contains(exit.code()));
        }
    }

    /// {@return the same for a gang that goes on without workers that failed}
    public FailureRules goingOn() {
        return FailureRulesBuilder.builder(this).killsOnBadExit(false).build();
    }

    /// {@return the first rule that fits an end}
    public Optional<Rule> ruleFor(WorkerExit exit) {
        return rules.stream().filter(rule -> rule.fits(exit)).findFirst();
    }

    /// {@return whether a worker may succeed although one of its processes was killed for memory}
    public boolean ignoresMemoryKills() {
        for (Rule rule : rules) {
            if (rule.action() == Action.IGNORE) {
                return true;
            }
        }
        return false;
    }

    /// {@return whether a rule speaks of this exit code, which then means what the rule says}
    public boolean names(int exitCode) {
        return rules.stream().anyMatch(rule -> rule.exitCodes().contains(exitCode));
    }
}
