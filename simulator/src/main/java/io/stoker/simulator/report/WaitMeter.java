package io.stoker.simulator.report;

import io.stoker.control.Input;
import io.stoker.model.JobSpec;
import io.stoker.model.JobState;
import io.stoker.model.generator.Draws;
import io.stoker.model.pending.PendingReason;
import io.stoker.scheduler.CycleReport;
import io.stoker.scheduler.queue.Reasons;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Why jobs wait. Each stretch of time is attributed by a sample of the jobs that wait in it, so
/// the cost does not grow with the queue.

final class WaitMeter {
    private static final int LARGE_SAMPLE = 32;

    /// After so many lookups, one job for each stretch is precise enough.
    private static final int LARGE_SAMPLE_LOOKUPS = 20_000;

    private final List<JobLine> waiting = new ArrayList<>();
    private final SortedMap<String, Double> millisByReason = new TreeMap<>();
    private final Draws draws = Draws.stream(0, "report/wait-reasons");
    private @Nullable Reasons reasons;
    private long lookups;
    private long lastAt;
    private long stalledUntil;
    private double unplacedArea;

    void explained(CycleReport report) {
        reasons = report.reasons();
    }

    void input(Input input) {
        if (input instanceof Input.PausePlanning pause) {
            stalledUntil = pause.untilAt();
        }
    }

    void add(JobLine line) {
        if (line.waitIndex < 0) {
            line.waitIndex = waiting.size();
            waiting.add(line);
        }
    }

    void remove(JobLine line) {
        if (line.waitIndex >= 0) {
            JobLine last = waiting.getLast();
            last.waitIndex = line.waitIndex;
            waiting.set(line.waitIndex, last);
            waiting.removeLast();
            line.waitIndex = -1;
        }
    }

    /// Ends the time in which a job held nothing.
    void endUnplaced(JobLine line, long at, SteadySpan measured) {
        if (line.unplacedSince != JobLine.NEVER && !line.state.terminal()) {
            unplacedArea += (double) line.gpuMilli * measured.overlap(line.unplacedSince, at);
        }
        line.unplacedSince = JobLine.NEVER;
    }

    void advance(long at, SteadySpan measured) {
        long millis = waiting.isEmpty() ? 0 : measured.overlap(lastAt, at);
        if (millis > 0) {
            int sample =
                    Math.min(waiting.size(), lookups < LARGE_SAMPLE_LOOKUPS ? LARGE_SAMPLE : 1);
            for (int i = 0; i < sample; i++) {
                JobLine line =
                        waiting.get(sample == waiting.size() ? i : draws.below(waiting.size()));
                if (line.waitingSince <= lastAt) {
                    millisByReason.merge(
                            reason(line), (double) millis * waiting.size() / sample, Double::sum);
                }
            }
            lookups += sample;
        }
        lastAt = Math.max(lastAt, at);
    }

    private String reason(JobLine line) {
        if (line.state == JobState.SCHEDULED) {
            return "Starting";
        }
        if (!line.held.isEmpty()) {
            return "Completing";
        }
        if (line.pausedUntil > lastAt) {
            return new PendingReason.Paused(line.requeues > 0, line.pausedUntil).code();
        }
        if (stalledUntil > lastAt) {
            return "RecordedStall";
        }
        JobSpec spec = line.spec;
        Optional<PendingReason> known =
                reasons == null || spec == null
                        ? Optional.empty()
                        : reasons.reasonFor(line.id, spec, List.of());
        return known.orElseGet(PendingReason.NotEvaluated::new).code();
    }

    double unplacedArea() {
        return unplacedArea;
    }

    Map<String, Double> shares() {
        double total = millisByReason.values().stream().mapToDouble(Double::doubleValue).sum();
        var shares = new TreeMap<>(millisByReason);
        shares.replaceAll((_, millis) -> millis / total);
        return shares;
    }
}
