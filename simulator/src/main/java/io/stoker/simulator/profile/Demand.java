package io.stoker.simulator.profile;

import io.stoker.simulator.workload.PlainRow;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// GPUs that would work if every job could start at once: what a trace asks of a cluster.
///
/// @param slotSeconds length of a slot of the curve
/// @param gpus mean over each slot, from the first submission to the last end
/// @param peakGpus the most at any moment
public record Demand(double slotSeconds, List<Double> gpus, double peakGpus) {

    private static final int SLOTS = 400;

    public Demand {
        gpus = List.copyOf(gpus);
    }

    /// {@return the demand of at least one job, in time that grows as sorting them does}
    static Demand of(List<PlainRow> jobs) {
        long from = jobs.stream().mapToLong(PlainRow::submitMillis).min().orElse(0);
        long to =
                jobs.stream()
                        .mapToLong(job -> job.submitMillis() + job.durationMillis())
                        .max()
                        .orElse(from);
        double slot = Math.max(1, (double) (to - from) / SLOTS);
        // Work in a slot is that of jobs that cover all of it, kept as steps, and of jobs that
        // begin or end in it.
        double[] steps = new double[SLOTS + 1];
        double[] parts = new double[SLOTS + 1];
        for (PlainRow job : jobs) {
            double start = (job.submitMillis() - from) / slot;
            double end = start + job.durationMillis() / slot;
            int first = Math.min(SLOTS - 1, (int) start);
            int last = Math.min(SLOTS - 1, (int) end);
            double gpus = job.totalMilli() / 1_000.0;
            if (first == last) {
                parts[first] += gpus * (end - start);
            } else {
                parts[first] += gpus * (first + 1 - start);
                parts[last] += gpus * (end - last);
                steps[first + 1] += gpus;
                steps[last] -= gpus;
            }
        }
        List<Double> curve = new ArrayList<>();
        double running = 0;
        for (int i = 0; i < SLOTS; i++) {
            running += steps[i];
            curve.add(Math.max(0, running + parts[i]));
        }
        return new Demand(slot / 1_000, curve, peak(jobs));
    }

    private static double peak(List<PlainRow> jobs) {
        // The demand rises only at a submission, so it is enough to know it there.
        long[] starts = jobs.stream().mapToLong(PlainRow::submitMillis).sorted().toArray();
        long[] change = new long[starts.length + 1];
        for (PlainRow job : jobs) {
            int end = Arrays.binarySearch(starts, endMillis(job));
            change[Arrays.binarySearch(starts, job.submitMillis())] += job.totalMilli();
            change[end < 0 ? -end - 1 : end] -= job.totalMilli();
        }
        long now = 0;
        long most = 0;
        for (long step : change) {
            now += step;
            most = Math.max(most, now);
        }
        return most / 1_000.0;
    }

    private static long endMillis(PlainRow job) {
        return job.submitMillis() + job.durationMillis();
    }
}
