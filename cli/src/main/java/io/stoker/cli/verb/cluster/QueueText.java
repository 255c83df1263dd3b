package io.stoker.cli.verb.cluster;

import static io.stoker.cli.output.Listing.Column.left;
import static io.stoker.cli.output.Listing.Column.right;

import io.stoker.api.policy.Queue;
import io.stoker.api.table.CellText;
import io.stoker.cli.output.Cells;
import io.stoker.cli.output.Listing;
import io.stoker.model.reason.ReasonText;
import io.stoker.model.text.Plural;
import io.stoker.spec.document.Quantities;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/// Queues in words and as rows of a table.
final class QueueText {

    private QueueText() {}

    static List<String> lines(Queue queue) {
        Queue.Spec spec = queue.spec();
        Queue.Status status = queue.status();
        List<String> lines = new ArrayList<>();
        lines.add(
                "queue %s is %s, weight %s"
                        .formatted(
                                queue.metadata().name(),
                                spec.paused()
                                        ? "paused"
                                        : status.pausedBy() == null
                                                ? "open"
                                                : "paused by queue " + status.pausedBy(),
                                spec.weight()));
        if (spec.owns() != null && !spec.owns().equals("none")) {
            lines.add("  owns     " + spec.owns());
        }
        if (spec.tier() > 0) {
            lines.add("  tier     " + spec.tier());
        }
        if (spec.idleGpusSeconds() > 0) {
            lines.add(
                    "  idle     %s after %s without GPU load"
                            .formatted(
                                    spec.idleAction(),
                                    Quantities.durationText(
                                            Math.round(1_000 * spec.idleGpusSeconds()))));
        } else if (spec.idleAction() != null && !spec.idleAction().equals("warn")) {
            lines.add(
                    "  idle     %s has no effect without --idle-gpus".formatted(spec.idleAction()));
        }
        if (spec.powerWatts() > 0) {
            lines.add(
                    "  power    %d W for each GPU, unless a job sets it"
                            .formatted(spec.powerWatts()));
        }
        if (spec.protected_()) {
            lines.add("  its jobs are never preempted");
        }
        lines.add("  quota    " + quota(spec));
        lines.add(
                "  limits   %s; per user: %s"
                        .formatted(
                                limits(spec.maxGpuMilli(), spec.maxJobsRunning()),
                                limits(spec.maxGpuMilliPerUser(), spec.maxJobsPerUser())));
        if (status.admission() != null) {
            lines.addAll(
                    AdmissionText.lines(
                            status.admission(), InheritanceText.hasDefaultGrace(queue)));
        }
        lines.addAll(InheritanceText.lines(queue));
        String mode = Boolean.TRUE.equals(spec.hardBudget()) ? " (hard)" : "";
        if (spec.budgetGpuSeconds() > 0) {
            lines.add("  budget   " + budget(spec, status) + mode);
        }
        if (spec.budgetDollars() > 0) {
            lines.add(
                    "  dollars  %s of %s spent, resets at %s%s"
                            .formatted(
                                    CellText.dollars(status.spentDollars()),
                                    CellText.dollars(spec.budgetDollars()),
                                    status.dollarsRefillAt(),
                                    mode));
        }
        lines.addAll(NestedLimitText.lines(queue, mode));
        if (spec.maxMemoryMib() > 0) {
            lines.add(
                    "  memory   %d of %d MiB"
                            .formatted(status.heldMemoryMib(), spec.maxMemoryMib()));
        }
        if (spec.maxNetworkMbps() > 0) {
            lines.add(
                    "  network  %d of %d Mbit/s"
                            .formatted(status.heldNetworkMbps(), spec.maxNetworkMbps()));
        }
        if (spec.maxStorageMib() > 0) {
            lines.add(
                    "  storage  %d of %d MiB".formatted(status.storageMib(), spec.maxStorageMib()));
        }
        if (!spec.order().isEmpty() || !spec.place().isEmpty()) {
            lines.add(
                    "  policies order %s, place %s"
                            .formatted(own(spec.order()), own(spec.place())));
        }
        lines.add("  usage    " + holds(spec, status));
        lines.add(
                "  jobs     %s running, %s starting, %s pending%s"
                        .formatted(
                                status.running(),
                                status.scheduled(),
                                status.pending(),
                                status.pendingGpuMilli() == 0
                                        ? ""
                                        : " ("
                                                + Plural.of(
                                                        ReasonText.gpus(status.pendingGpuMilli()),
                                                        "GPU")
                                                + " requested)"));
        NestedLimitText.subtree(status).ifPresent(lines::add);
        return lines;
    }

    private static String quota(Queue.Spec spec) {
        return spec.quotaGpuMilli() == 0 && spec.borrowGpuMilli() < 0
                ? "none"
                : "%s, borrowing %s, lending %s"
                        .formatted(
                                Plural.of(ReasonText.gpus(spec.quotaGpuMilli()), "GPU"),
                                atMost(spec.borrowGpuMilli()),
                                atMost(spec.lendGpuMilli()));
    }

    private static String holds(Queue.Spec spec, Queue.Status status) {
        String held =
                "%s, recent average %s"
                        .formatted(
                                Plural.of(ReasonText.gpus(status.heldGpuMilli()), "GPU"),
                                ReasonText.gpus(status.recentGpuMilli()));
        long borrowed = status.borrowedGpuMilli();
        return spec.quotaGpuMilli() == 0 || borrowed == 0
                ? held
                : held
                        + "; %s borrowed beyond the quota (including child queues), which other queues can reclaim"
                                .formatted(ReasonText.gpus(status.borrowedGpuMilli()));
    }

    private static String own(String name) {
        return name.isEmpty() ? "(cluster default)" : name;
    }

    private static String budget(Queue.Spec spec, Queue.Status status) {
        return String.format(
                Locale.ROOT,
                "%.2f of %.2f GPU-hours spent, resets at %s",
                status.spentGpuSeconds() / 3_600,
                spec.budgetGpuSeconds() / 3_600,
                status.budgetRefillsAt());
    }

    private static String atMost(long milli) {
        return milli < 0 ? "unlimited" : "up to " + ReasonText.gpus(milli);
    }

    /// Zero means no limit.
    private static String limits(long gpuMilli, int jobs) {
        List<String> set = new ArrayList<>();
        if (gpuMilli > 0) {
            set.add(Plural.of(ReasonText.gpus(gpuMilli), "GPU"));
        }
        if (jobs > 0) {
            set.add(Plural.of(jobs, "job"));
        }
        return set.isEmpty() ? "none" : String.join(", ", set);
    }

    static Listing<Queue> listing() {
        return new Listing<>(
                "queue",
                queue -> queue.metadata().name(),
                List.of(
                        left("QUEUE", queue -> queue.metadata().name()),
                        left(
                                "STATE",
                                queue ->
                                        queue.spec().paused() || queue.status().pausedBy() != null
                                                ? "paused"
                                                : "open"),
                        right("GPUS", queue -> Cells.milli(queue.status().heldGpuMilli())),
                        right("QUOTA", QueueText::quotaCell),
                        right("RUNNING", queue -> queue.status().running()),
                        right("PENDING", queue -> queue.status().pending()),
                        right("WANTED", queue -> Cells.milli(queue.status().pendingGpuMilli())),
                        right("HELD", queue -> queue.status().held()),
                        right("OLDEST", QueueText::oldest),
                        right("FINISHED", (Queue queue) -> queue.status().finished()).onlyWide()));
    }

    /// {@return the quota, and what is held beyond it: `8+2`}
    private static String quotaCell(Queue queue) {
        long quota = queue.spec().quotaGpuMilli();
        long borrowed = queue.status().borrowedGpuMilli();
        return quota == 0
                ? "-"
                : ReasonText.gpus(quota) + (borrowed == 0 ? "" : "+" + ReasonText.gpus(borrowed));
    }

    private static String oldest(Queue queue) {
        Double seconds = queue.status().oldestPendingSeconds();
        return seconds == null ? "" : CellText.age(seconds.longValue());
    }
}
