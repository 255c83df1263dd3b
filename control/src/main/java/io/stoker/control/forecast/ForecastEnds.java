package io.stoker.control.forecast;

import io.stoker.control.state.Attempt;
import io.stoker.control.state.Job;
import io.stoker.model.command.Command;
import io.stoker.model.command.ReportTrial;
import io.stoker.model.search.AssumedTrial;
import io.stoker.model.search.SearchRules;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.TreeMap;

/// When the gangs of a forecast end.
final class ForecastEnds {

    private final RunTimeDraws runTimes;
    private final PriorityQueue<End> ends = new PriorityQueue<>();
    private final Map<Long, End> endOf = new LinkedHashMap<>();

    /// When trials of searches report, by time.
    private final TreeMap<Long, List<Command>> reports = new TreeMap<>();

    /// The end of one gang.
    ///
    /// @param epoch of its attempt
    record End(long at, long epoch, long jobId) implements Comparable<End> {
        @Override
        public int compareTo(End other) {
            int byTime = Long.compare(at, other.at);
            return byTime != 0 ? byTime : Long.compare(epoch, other.epoch);
        }
    }

    ForecastEnds(RunTimeDraws runTimes) {
        this.runTimes = runTimes;
    }

    /// {@return when the next gang ends or reports, the highest number for never}
    long nextAt() {
        return reports.isEmpty() ? nextEndAt() : Math.min(reports.firstKey(), nextEndAt());
    }

    /// Hands over what trials have reported by now.
    void report(long now, Collection<Command> proposals) {
        while (!reports.isEmpty() && reports.firstKey() <= now) {
            proposals.addAll(reports.pollFirstEntry().getValue());
        }
    }

    private long nextEndAt() {
        End next = ends.peek();
        return next == null ? Long.MAX_VALUE : next.at();
    }

    /// {@return the next gang that has ended by now, if there is one}
    Optional<End> due(long now) {
        while (nextEndAt() <= now) {
            End next = ends.remove();
            // Another end was set for a gang that was resized since.
            if (endOf.remove(next.epoch(), next)) {
                return Optional.of(next);
            }
        }
        return Optional.empty();
    }

    /// A gang runs.
    void runs(long now, Job job, Attempt attempt) {
        long ran =
                job.spec().elastic().active()
                        ? attempt.image().workerMillis(now) / job.spec().workers()
                        : Math.max(0, now - attempt.startedAt());
        long worked = RunTimeHistory.workedMillis(job.spec(), job.keptMillis(), ran);
        long runMillis = runTimes.runMillis(job.id(), job.spec(), worked);
        if (runMillis != RunTimeHistory.FOREVER) {
            long restart = job.spec().checkpoint().startMillis(job.keptMillis());
            long restartsUntil = Math.max(now, attempt.startedAt() + restart);
            ends(job, attempt, restartsUntil, runMillis - worked, job.spec().workers());
            if (SearchRules.compares(job.spec().search())) {
                for (int number = 1; number < AssumedTrial.REPORTS; number++) {
                    long at =
                            restartsUntil
                                    + Math.max(
                                            0,
                                            AssumedTrial.millisUntil(number, runMillis) - worked);
                    reports.computeIfAbsent(at, _ -> new ArrayList<>())
                            .add(
                                    new ReportTrial(
                                            at,
                                            job.id(),
                                            attempt.epoch(),
                                            AssumedTrial.report(job.id(), number)));
                }
            }
        }
    }

    /// An elastic gang has another size now.
    ///
    /// @param joined how many more workers; fewer when negative
    void resized(long now, Job job, Attempt live, int joined) {
        End old = endOf.get(live.epoch());
        if (old != null) {
            ends(job, live, now, Math.max(0, old.at() - now), live.size() - joined);
        }
    }

    /// A gang of `size` workers would need `millis` from a time on; it takes the longer, the
    /// smaller it is.
    private void ends(Job job, Attempt attempt, long from, long millis, int size) {
        long left =
                job.spec().elastic().active()
                        ? (long) Math.ceil((double) millis * size / Math.max(1, attempt.size()))
                        : millis;
        add(new End(from + left, attempt.epoch(), job.id()));
    }

    void add(End end) {
        endOf.put(end.epoch(), end);
        ends.add(end);
    }
}
