package io.stoker.scheduler.job;

import io.stoker.model.pending.PendingReason;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/// The fixed limits at which a search stops although going on could change its result. Limits that
/// only choose between two ways to the same result, such as the sizes of caches, stay with their
/// code. `docs/scheduling/search-limits.md` lists both kinds.
public enum CutOff {
    /// Some tens of milliseconds. Work is counted, not timed, so that a run stays deterministic.
    CYCLE_STEPS(200_000, "steps in one cycle; the next cycle goes on from there"),
    EASY_HEADS(16, "jobs for which no start could be reserved"),
    EASY_RENEWAL_ENDS(
            10_000, "job ends before the reserved start, so its place moves only between cycles"),
    WINDOW_WAIT_MINUTES(
            30, "minutes for which GPUs are kept idle until a reservation or maintenance ends"),
    WINDOW_REPEATS(32, "times of recurring reservations between two job ends"),
    CONSERVATIVE_COUNTED_JOBS(10_000, "jobs with a reserved start, or backfillDepth if it is set"),
    CONSERVATIVE_PLACED_JOBS(100, "jobs with a reserved place, or backfillDepth if it is set"),
    CONSERVATIVE_TIMES(128, "start times for a job that is not first in line"),
    /// A relocation that fails is tried in each cycle, so its cost must not grow with the gangs.
    RELOCATION_WORKERS(16, "workers whose reserved places change so that a job starts now"),
    DEADLINE_TIMES(64, "consecutive start times for a guaranteed deadline"),
    /// Half a second's work.
    PREEMPTION_STEPS(1_000_000, "steps in search of jobs to preempt"),
    ROLE_STEPS(200_000, "steps to match roles to nodes"),
    ROLE_PATH_LENGTH(512, "workers that change nodes for one worker of another role"),
    SHRINK_GANGS(256, "elastic gangs that could shrink"),
    SHRINK_TRIES(256, "placements while elastic gangs shrink"),
    GROWTH_GANGS(256, "elastic gangs that could grow"),
    GROWTH_TRIES(1_024, "steps of elastic growth"),
    DEFRAGMENTATION_STEPS(200_000, "steps in search of jobs to move"),
    DEFRAGMENTATION_JOBS(8, "waiting jobs for which others could move"),
    DEFRAGMENTATION_ROUNDS(16, "sets of jobs to move for one job");

    private final int limit;
    private final String unit;

    CutOff(int limit, String unit) {
        this.limit = limit;
        this.unit = unit;
    }

    public int limit() {
        return limit;
    }

    /// {@return its name in metrics and docs}
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    /// {@return whether it can delay a waiting job that has a reserved start, or has none}
    public boolean mayDelay(boolean reserved) {
        return switch (this) {
            case GROWTH_GANGS, GROWTH_TRIES, DEADLINE_TIMES -> false;
            case CYCLE_STEPS,
                    EASY_HEADS,
                    EASY_RENEWAL_ENDS,
                    WINDOW_WAIT_MINUTES,
                    CONSERVATIVE_COUNTED_JOBS,
                    CONSERVATIVE_PLACED_JOBS,
                    CONSERVATIVE_TIMES ->
                    !reserved;
            case WINDOW_REPEATS,
                    RELOCATION_WORKERS,
                    PREEMPTION_STEPS,
                    ROLE_STEPS,
                    ROLE_PATH_LENGTH,
                    SHRINK_GANGS,
                    SHRINK_TRIES,
                    DEFRAGMENTATION_STEPS,
                    DEFRAGMENTATION_JOBS,
                    DEFRAGMENTATION_ROUNDS ->
                    true;
        };
    }

    /// Planning reached these limits while a job waited.
    public record Reached(List<CutOff> cutOffs) implements PendingReason.Further {
        @Override
        public String code() {
            return "SearchLimit";
        }

        @Override
        public String message() {
            return cutOffs.stream()
                    .map(each -> "%d %s".formatted(each.limit, each.unit))
                    .collect(
                            Collectors.joining(
                                    " and of ",
                                    "it may start later because planning reached its limit of ",
                                    ""));
        }
    }
}
