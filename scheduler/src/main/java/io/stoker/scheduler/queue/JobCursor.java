package io.stoker.scheduler.queue;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// How far a cycle has come in the jobs of one shape. The jobs must not change until [#reset].
///
/// An item that stands for the tasks of an array stays for its next task, whose number may put it
/// behind other items.
public final class JobCursor {
    private static final int NOT_AHEAD = -1;

    private final SortedBlocks<QueuedJob> jobs;

    /// Arrays of which some tasks were passed, and those of them that have tasks left.
    private final List<QueuedJob> begun = new ArrayList<>(0);

    private final List<QueuedJob> unfinished = new ArrayList<>(0);

    private @Nullable QueuedJob current;
    private int position;
    private int passed;
    private int aheadOf = NOT_AHEAD;
    private long tooLongMillis = Long.MAX_VALUE;
    private long tooLongLimitMillis = Long.MAX_VALUE;

    JobCursor(SortedBlocks<QueuedJob> jobs) {
        this.jobs = jobs;
    }

    /// {@return how many jobs have been passed, each task of an array counted}
    public int passed() {
        return passed;
    }

    /// {@return whether all jobs have been passed}
    public boolean atEnd() {
        return passed == 0 ? jobs.isEmpty() : current == null;
    }

    /// {@return the first job not passed; there must be one}
    QueuedJob current() {
        return item().current();
    }

    private QueuedJob item() {
        return passed == 0 ? jobs.first() : Objects.requireNonNull(current);
    }

    /// Passes the current job.
    public void step() {
        QueuedJob item = leave();
        passed++;
        if (item.tasks.isPresent()) {
            if (item.passed == 0) {
                begun.add(item);
            }
            if (item.next()) {
                unfinished.add(item);
            }
        }
        choose();
    }

    /// Passes the current job and, when it is a task of an array, those that follow it too.
    public void skip() {
        QueuedJob item = leave();
        passed += item.count - item.passed;
        choose();
    }

    private QueuedJob leave() {
        QueuedJob item = item();
        aheadOf = NOT_AHEAD;
        if (!unfinished.remove(item)) {
            position = jobs.next(position);
        }
        return item;
    }

    private void choose() {
        QueuedJob first = position == jobs.end() ? null : jobs.at(position);
        for (int i = 0; i < unfinished.size(); i++) {
            if (first == null || unfinished.get(i).before(first)) {
                first = unfinished.get(i);
            }
        }
        current = first;
    }

    /// {@return the run time from which on jobs of the shape find no room in this cycle}
    public long tooLongMillis() {
        return tooLongMillis;
    }

    public void setTooLongMillis(long millis) {
        tooLongMillis = millis;
    }

    /// A job found no room beside reservations, which go by its time limit.
    ///
    /// @param onlyByLimit whether its expected run time played no part
    public void setTooLongByLimit(QueuedJob job, boolean onlyByLimit) {
        tooLongMillis = Math.min(tooLongMillis, job.maxMillis());
        if (onlyByLimit) {
            tooLongLimitMillis = job.maxMillis();
        }
    }

    public boolean isTooLong(QueuedJob job) {
        return job.runMillis() >= tooLongMillis
                || tooLongLimitMillis != Long.MAX_VALUE && job.maxMillis() >= tooLongLimitMillis;
    }

    /// Passes jobs up to the next one that is not too long, before their turns have come.
    public void skipTooLong() {
        if (unfinished.isEmpty() && !atEnd() && item().runMillis() >= tooLongMillis) {
            aheadOf = position;
            moveTo(jobs.find(position, Openings.within(tooLongMillis - 1)));
        }
    }

    /// {@return whether [#skipTooLong] was the last to move it}
    public boolean isAhead() {
        return aheadOf != NOT_AHEAD;
    }

    /// Takes [#skipTooLong] back for the jobs whose turn has not come.
    public void rewind(Predicate<QueuedJob> hadTurn) {
        moveTo(Math.clamp(jobs.firstAfter(hadTurn), aheadOf, position));
        aheadOf = NOT_AHEAD;
    }

    /// Passes the first jobs without a turn.
    public void skipWhile(Predicate<QueuedJob> test) {
        while (!unfinished.isEmpty() && test.test(item())) {
            skip();
        }
        aheadOf = NOT_AHEAD;
        moveTo(Math.max(position, jobs.firstAfter(test)));
    }

    /// Notes that none of the passed jobs found room.
    public void markPassedTooLong() {
        tooLongMillis = jobs.minRunMillis(position);
    }

    private void moveTo(int target) {
        passed += target > position ? jobs.count(position, target) : -jobs.count(target, position);
        position = target;
        choose();
    }

    /// Starts again.
    public void reset() {
        position = 0;
        passed = 0;
        current = null;
        aheadOf = NOT_AHEAD;
        tooLongMillis = Long.MAX_VALUE;
        tooLongLimitMillis = Long.MAX_VALUE;
        if (!begun.isEmpty()) {
            begun.forEach(QueuedJob::rewind);
            begun.clear();
            unfinished.clear();
        }
    }

    /// {@return the first job that was not passed and runs shorter than this}
    public Optional<QueuedJob> firstShorter(long runMillis) {
        int found = jobs.find(position, Openings.within(runMillis - 1));
        return found == jobs.end() ? Optional.empty() : Optional.of(jobs.at(found).current());
    }
}
