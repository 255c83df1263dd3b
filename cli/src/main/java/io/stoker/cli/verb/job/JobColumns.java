package io.stoker.cli.verb.job;

import io.stoker.api.job.Job;
import io.stoker.api.job.JobStatus;
import io.stoker.api.table.CellText;
import io.stoker.api.table.JobListColumn;
import io.stoker.cli.core.Arguments;
import io.stoker.cli.core.Ink;
import io.stoker.cli.core.OutputFormat;
import io.stoker.cli.core.Session;
import io.stoker.cli.output.Cells;
import io.stoker.cli.output.Listing;
import io.stoker.cli.output.Listing.Column;
import io.stoker.cli.output.RequestText;
import io.stoker.client.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Jobs as rows of a table.
final class JobColumns {
    private JobColumns() {}

    static Listing<Job> listing(Ink ink) {
        List<Column<Job>> columns = new ArrayList<>();
        for (Column<Job> column : table(ink)) {
            columns.add(column.onlyTable());
        }
        for (JobListColumn column : JobListColumn.values()) {
            columns.add(left(column).onlyCsv());
        }
        return new Listing<>("job", job -> job.metadata().id(), columns);
    }

    private static List<Column<Job>> table(Ink ink) {
        return List.of(
                right(JobListColumn.ID),
                left(JobListColumn.NAME),
                left(JobListColumn.QUEUE),
                left(JobListColumn.USER),
                left(JobListColumn.REALM).onlyWideUnless(job -> !"real".equals(job.spec().realm())),
                Column.left("STATE", JobColumns::state)
                        .from(JobListColumn.LETTERS.fields())
                        .painted(ink::state),
                Column.right(JobListColumn.TIME.title(), JobColumns::timeForPeople)
                        .from(JobListColumn.TIME.fields()),
                Column.left("REQUEST", JobColumns::request).from(JobListColumn.REQUEST.fields()),
                right(JobListColumn.PRIORITY).onlyWide(),
                right(JobListColumn.ATTEMPT).onlyWide(),
                right(JobListColumn.RETRIES).onlyWide(),
                right(JobListColumn.REQUEUES).onlyWide(),
                left(JobListColumn.SUBMITTED).onlyWide(),
                right(JobListColumn.WAIT).onlyWide(),
                right(JobListColumn.EXIT).onlyWide(),
                right(JobListColumn.COST).onlyWide(),
                Column.left(JobListColumn.PLACE.title(), JobColumns::place)
                        .from(JobListColumn.PLACE.fields()));
    }

    private static Column<Job> left(JobListColumn column) {
        return Column.left(column.title(), cell(column)).from(column.fields());
    }

    private static Column<Job> right(JobListColumn column) {
        return Column.right(column.title(), cell(column)).from(column.fields());
    }

    private static Function<Job, @Nullable Object> cell(JobListColumn column) {
        return job -> column.cell(job, Cells::time);
    }

    private static String request(Job job) {
        return RequestText.of(job.status().request(), job.status().virtual());
    }

    private static String place(Job job) {
        return JobListColumn.nodesOrReason(job.status()) + failures(job.status());
    }

    /// Prints one job in the format that a program asked for, or runs `forPeople`.
    static void print(Arguments arguments, Session session, Reply<Job> job, Runnable forPeople) {
        OutputFormat format = Listing.format(arguments);
        if (format.forPeople()) {
            forPeople.run();
        } else {
            listing(session.ink()).print(session, format, job);
        }
    }

    /// {@return [JobListColumn#id] with only the number for an array}
    static String name(Job job) {
        Job.ArrayTask task = job.metadata().task();
        return task == null ? Long.toString(job.metadata().id()) : task.name();
    }

    private static String state(Job job) {
        return JobListColumn.isStopping(job.status()) ? "STOPPING" : job.status().state();
    }

    private static String timeForPeople(Job job) {
        JobStatus status = job.status();
        if (status.state().equals("PENDING")) {
            return "waiting " + CellText.age((long) status.waitSeconds());
        }
        return status.startedAt() == null && status.tasks() == null
                ? JobListColumn.withLimit(CellText.clock(0), job)
                : JobListColumn.timeAndLimit(job);
    }

    private static String failures(JobStatus status) {
        if (status.retries() == 0 || !status.state().equals("PENDING")) {
            return "";
        }
        String times =
                switch (status.retries()) {
                    case 1 -> "once";
                    case 2 -> "twice";
                    default -> status.retries() + " times";
                };
        boolean lastFailed =
                !List.of("PREEMPTED", "MIGRATED", "REQUEUED").contains(Cells.text(status.cause()));
        String message = lastFailed ? Cells.text(status.message()) : "";
        return " failed " + times + (message.isEmpty() ? "" : ", last: " + message);
    }
}
