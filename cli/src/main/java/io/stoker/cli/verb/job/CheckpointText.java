package io.stoker.cli.verb.job;

import io.stoker.spec.json.Json;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/// Progress and checkpoints as lines for people.
final class CheckpointText {

    private static final double SHORTEST_SECONDS = 0.05;

    private CheckpointText() {}

    /// {@return such as `step 1200 of 5000, loss 2.1`; empty when the job said nothing}
    static String progress(Json progress) {
        if (progress.absent()) {
            return "";
        }
        StringBuilder text = new StringBuilder();
        if (!progress.at("step").absent()) {
            text.append("step ").append(progress.at("step").text());
            if (!progress.at("of").absent()) {
                text.append(" of ").append(progress.at("of").text());
            }
        }
        for (Map.Entry<String, Json> one : progress.at("scalars").fields().entrySet()) {
            String value =
                    one.getValue().absent()
                            ? "not a number"
                            : String.format(Locale.ROOT, "%.4g", one.getValue().number());
            text.append(text.isEmpty() ? "" : ", ").append(one.getKey()).append(' ').append(value);
        }
        Json slowest = progress.at("slowest");
        if (!slowest.absent() && slowest.at("slow").truth()) {
            text.append(
                    String.format(
                            Locale.ROOT,
                            "; rank %s is slow: %.3g s for its part of a step, median %.3g s",
                            slowest.at("rank").text(),
                            slowest.at("stepSeconds").number(),
                            slowest.at("medianSeconds").number()));
        }
        return text.toString();
    }

    /// {@return such as `step 1000, 256.0 MiB in 1.2 s, on gpu-7: PATH`; empty for none}
    static String newest(Json checkpoint) {
        return checkpoint.absent()
                ? ""
                : "%s, on %s: %s"
                        .formatted(
                                size(checkpoint),
                                checkpoint.at("node").text(),
                                checkpoint.at("path").text());
    }

    /// {@return the nodes that keep the checkpoint; empty when none does}
    static String kept(Json checkpoint) {
        if (checkpoint.absent()) {
            return "";
        }
        List<String> nodes = checkpoint.at("keptOn").items().stream().map(Json::text).toList();
        return switch (nodes.size()) {
            case 0 -> "";
            case 1 -> "on " + nodes.getFirst() + " alone";
            default -> "on " + String.join(", ", nodes);
        };
    }

    /// {@return what became of one checkpoint}
    static String report(Json report) {
        String outcome = report.at("outcome").text();
        return "%s  attempt %s, %s  %s"
                .formatted(
                        outcome,
                        report.at("attempt").text(),
                        report.at("rank").absent()
                                ? "all ranks"
                                : "rank " + report.at("rank").text(),
                        outcome.equals("saved") ? size(report) : report.at("message").text());
    }

    private static String size(Json checkpoint) {
        String step =
                checkpoint.at("step").absent() ? "" : "step " + checkpoint.at("step").text() + ", ";
        String took =
                checkpoint.at("tookSeconds").number() < SHORTEST_SECONDS
                        ? ""
                        : String.format(
                                Locale.ROOT, " in %.1f s", checkpoint.at("tookSeconds").number());
        return step + bytes(checkpoint.at("bytes")) + took;
    }

    /// {@return such as `256.0 MiB`}
    static String bytes(Json bytes) {
        if (bytes.whole() < 1 << 10) {
            return bytes.whole() + " bytes";
        }
        String[] units = {"KiB", "MiB", "GiB", "TiB"};
        double size = bytes.number() / 1024;
        int unit = 0;
        while (size >= 1024 && unit < units.length - 1) {
            size /= 1024;
            unit++;
        }
        return String.format(Locale.ROOT, "%.1f %s", size, units[unit]);
    }
}
