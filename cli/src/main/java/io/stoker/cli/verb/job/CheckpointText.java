package io.stoker.cli.verb.job;

import io.stoker.api.job.JobStatus;
import io.stoker.cli.output.Cells;
import io.stoker.model.text.Plural;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// Progress and checkpoints as lines for people.
final class CheckpointText {

    private static final double SHORTEST_SECONDS = 0.05;

    private CheckpointText() {}

    /// {@return such as `step 1200 of 5000, loss 2.1`; empty when the job said nothing}
    static String progress(JobStatus.@Nullable Progress progress) {
        if (progress == null) {
            return "";
        }
        StringBuilder text = new StringBuilder();
        if (progress.step() != null) {
            text.append("step ")
                    .append(progress.step())
                    .append(progress.of() == null ? "" : " of " + progress.of());
        }
        progress.scalars()
                .forEach((name, number) -> {
                    String value =
                            number == null
                                    ? "not a number"
                                    : String.format(Locale.ROOT, "%.4g", number);
                    text.append(text.isEmpty() ? "" : ", ").append(name).append(' ').append(value);
                });
        if (progress.lastStepAt() != null) {
            text.append("; last step expected at ").append(Cells.time(progress.lastStepAt()));
        }
        JobStatus.SlowestWorker slowest = progress.slowest();
        if (slowest != null && slowest.slow()) {
            text.append(
                    String.format(
                            Locale.ROOT,
                            "; rank %s is slow: %.3g s for its part of a step, median %.3g s",
                            slowest.rank(),
                            slowest.stepSeconds(),
                            slowest.medianSeconds()));
        }
        return text.toString();
    }

    /// {@return such as `step 1000, 256.0 MiB in 1.2 s, on gpu-7: PATH`}
    static String newest(JobStatus.Checkpoint saved) {
        return "%s, on %s: %s"
                .formatted(
                        size(saved.step(), saved.bytes(), saved.tookSeconds()),
                        saved.node(),
                        Cells.text(saved.path()));
    }

    /// {@return the nodes that keep the checkpoint}
    static String kept(JobStatus.Checkpoint saved) {
        List<String> nodes = saved.keptOn();
        return nodes.isEmpty()
                ? "on no node"
                : "on " + String.join(", ", nodes) + (nodes.size() == 1 ? " only" : "");
    }

    /// {@return what became of one checkpoint}
    static String report(JobStatus.CheckpointOutcome report) {
        return "%s  attempt %s, %s  %s"
                .formatted(
                        report.outcome(),
                        report.attempt(),
                        report.rank() == null ? "all ranks" : "rank " + report.rank(),
                        report.outcome().equals("saved")
                                ? size(report.step(), report.bytes(), report.tookSeconds())
                                : report.message());
    }

    private static String size(@Nullable Long step, long bytes, @Nullable Double seconds) {
        String took =
                seconds == null || seconds < SHORTEST_SECONDS
                        ? ""
                        : String.format(Locale.ROOT, " in %.1f s", seconds);
        return (step == null ? "" : "step " + step + ", ") + bytes(bytes) + took;
    }

    /// {@return such as `256.0 MiB`; null counts as 0}
    static String bytes(@Nullable Long count) {
        long bytes = count == null ? 0 : count;
        if (bytes < 1 << 10) {
            return Plural.of(bytes, "byte");
        }
        String[] units = {"KiB", "MiB", "GiB", "TiB"};
        double size = bytes / 1024.0;
        int unit = 0;
        while (size >= 1024 && unit < units.length - 1) {
            size /= 1024;
            unit++;
        }
        return String.format(Locale.ROOT, "%.1f %s", size, units[unit]);
    }
}
