package io.stoker.cli.verb.job;

import io.stoker.api.job.JobStatus;
import io.stoker.cli.core.Session;
import io.stoker.cli.output.Table;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/// The newest replacements of a job's workers, and the sums of its kept attempts.
final class ReplacementTable {
    private static final int MAX_ROWS = 20;

    private ReplacementTable() {}

    static void print(List<JobStatus.Attempt> attempts, Session session) {
        List<List<String>> rows = new ArrayList<>();
        int count = 0;
        double lost = 0;
        double waited = 0;
        for (JobStatus.Attempt attempt : attempts) {
            if (attempt.replacements() instanceof JobStatus.Replacements all) {
                count += all.count();
                lost += all.lostGpuSeconds();
                waited += all.waitedSeconds();
                all.items().forEach(one -> rows.add(row(attempt.number(), one)));
            }
        }
        if (count == 0) {
            return;
        }
        session.out()
                .printf(
                        Locale.ROOT,
                        "%n%s%n  %d in all, %.1f GPU-seconds lost; the gang waited %.1f s%n",
                        session.ink().bold("Replacements"),
                        count,
                        lost,
                        waited);
        Table table =
                new Table(
                        List.of(
                                Table.Heading.right("  ATTEMPT"),
                                Table.Heading.right("RANK"),
                                Table.Heading.left("FROM"),
                                Table.Heading.left("TO"),
                                Table.Heading.left("STATE"),
                                Table.Heading.right("SECONDS"),
                                Table.Heading.right("LOST GPU-S"),
                                Table.Heading.left("CAUSE")));
        rows.stream().skip(Math.max(0, rows.size() - MAX_ROWS)).forEach(table::row);
        table.print(session.out(), session.ink(), 0);
    }

    private static List<String> row(int attempt, JobStatus.Replacement one) {
        return List.of(
                Integer.toString(attempt),
                Integer.toString(one.rank()),
                "m" + one.memberNumber() + " on " + one.node(),
                one.successor() == null
                        ? "-"
                        : "m" + one.successor() + " on " + one.successorNode(),
                one.state(),
                String.format(Locale.ROOT, "%.1f", one.seconds()),
                one.lostGpuSeconds() instanceof Double lost
                        ? String.format(Locale.ROOT, "%.1f", lost)
                        : "-",
                one.message().isEmpty() ? one.cause() : one.message());
    }
}
