package io.stoker.cli.verb.job;

import io.stoker.api.explain.BlockingJob;
import io.stoker.api.explain.Remedy;
import io.stoker.api.job.DeadlineStatus;
import io.stoker.api.job.EstimatedStart;
import io.stoker.cli.core.Session;
import io.stoker.cli.output.Cells;
import io.stoker.cli.output.ForecastText;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// What `why`, `estimate`, `job` and `submit` say about a job's start and its deadline.
final class OutlookText {
    private OutlookText() {}

    static void printStart(@Nullable EstimatedStart start, boolean wide, Session session) {
        if (start == null) {
            return;
        }
        session.out()
                .println(
                        start.p50() == null
                                ? "  no start is expected within a year; if it waits for other jobs, time limits would allow a forecast"
                                : "  expected start " + ForecastText.of(start, Instant.now()));
        if (wide) {
            session.out()
                    .printf(
                            "    median %s, P10 %s, P90 %s%n    forecast of %d s ago, from %s%n",
                            time(start.p50()),
                            time(start.p10()),
                            time(start.p90()),
                            Math.round(start.ageSeconds()),
                            start.basis());
        }
        if (start.endedEarly() != null) {
            session.out().println("    forecast cut short: " + start.endedEarly());
        }
    }

    static void printAdvice(List<BlockingJob> blockers, List<Remedy> remedies, Session session) {
        blockers.forEach(blocker -> session.out().println("  " + blocker(blocker)));
        for (Remedy help : remedies) {
            String who = help.who().equals("operator") ? " (needs an operator)" : "";
            session.out()
                    .println(
                            "  would start %s with %s%s"
                                    .formatted(help.startsIn(), help.change(), who));
        }
    }

    /// {@return whether a deadline is guaranteed, on a line of its own; empty for none}
    static String deadline(@Nullable DeadlineStatus deadline) {
        if (deadline == null) {
            return "";
        }
        String due = Cells.time(deadline.at());
        String ends = Cells.time(deadline.endsBy());
        if (deadline.atRisk()) {
            return "\nDeadline %s at risk: %s"
                    .formatted(
                            due,
                            ends.isEmpty() ? "no start is forecast" : "expected end by " + ends);
        }
        return deadline.answer().equals("guaranteed")
                ? "\nDeadline %s guaranteed: starts by %s, ends by %s"
                        .formatted(due, Cells.time(deadline.startsBy()), ends)
                : "\nDeadline %s: best effort".formatted(due);
    }

    private static String time(@Nullable String at) {
        return at == null ? "unknown" : Cells.time(at);
    }

    private static String blocker(BlockingJob blocker) {
        String who =
                "job %s of %s"
                        .formatted(
                                Objects.requireNonNullElse(blocker.task(), blocker.job()),
                                blocker.owner());
        String release = blocker.expectedRelease();
        if (blocker.gpus() == 0 && release == null) {
            return who + " has not finished";
        }
        String until =
                Boolean.TRUE.equals(blocker.atLimit())
                        ? " until %s at the latest"
                        : " until about %s";
        return "%s holds %s%s"
                .formatted(
                        who,
                        Cells.gpus(blocker.gpus()),
                        release == null
                                ? ", end time unknown"
                                : until.formatted(Cells.time(release)));
    }
}
