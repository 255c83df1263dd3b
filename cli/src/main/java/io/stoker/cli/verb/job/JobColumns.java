package io.stoker.cli.verb.job;

import static io.stoker.cli.output.Listing.Column.left;
import static io.stoker.cli.output.Listing.Column.right;

import io.stoker.api.cost.JobCost;
import io.stoker.api.job.Job;
import io.stoker.api.job.JobStatus;
import io.stoker.cli.core.Arguments;
import io.stoker.cli.core.Ink;
import io.stoker.cli.core.OutputFormat;
import io.stoker.cli.core.Session;
import io.stoker.cli.output.Cells;
import io.stoker.cli.output.Listing;
import io.stoker.cli.output.Listing.Column;
import io.stoker.cli.output.RequestText;
import io.stoker.cli.output.Spans;
import io.stoker.client.Reply;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Jobs as rows of a table.
final class JobColumns {
    private JobColumns() {}

    static Listing<Job> listing(Ink ink) {
        return new Listing<>(
                "job",
                job -> job.metadata().id(),
                Stream.of(
                                usual(ink),
                                wide(),
                                List.of(
                                        place(job -> nodesOrReason(job.status())).onlyCsv(),
                                        place(job ->
                                                        nodesOrReason(job.status())
                                                                + failures(job.status()))
                                                .onlyTable()))
                        .flatMap(List::stream)
                        .toList());
    }

    private static List<Column<Job>> usual(Ink ink) {
        return List.of(
                right("ID", JobColumns::id).from("metadata.id", "metadata.task", "spec.array"),
                left("NAME", (Job job) -> job.metadata().name()).from("metadata.name"),
                left("QUEUE", (Job job) -> job.spec().queue()).from("spec.queue"),
                left("USER", (Job job) -> job.spec().user()).from("spec.user"),
                left("REALM", (Job job) -> job.spec().realm())
                        .from("spec.realm")
                        .onlyWideUnless(job -> !"real".equals(job.spec().realm())),
                left("ST", JobColumns::letters).from("status.state", "status.flags").onlyCsv(),
                left("STATE", JobColumns::state)
                        .from("status.state", "status.flags")
                        .onlyTable()
                        .painted(ink::state),
                time(JobColumns::timeAndLimit).onlyCsv(),
                time(JobColumns::timeForPeople).onlyTable(),
                left(
                                "REQ",
                                (Job job) ->
                                        job.status().request()
                                                + (job.status().virtual() ? " virtual" : ""))
                        .from("status.request", "status.virtual")
                        .onlyCsv(),
                left(
                                "REQUEST",
                                (Job job) ->
                                        RequestText.of(
                                                job.status().request(), job.status().virtual()))
                        .from("status.request", "status.virtual")
                        .onlyTable());
    }

    private static Column<Job> time(Function<Job, @Nullable Object> cell) {
        return right("TIME/LIMIT", cell)
                .from(
                        "spec.time.limitSeconds",
                        "status.state",
                        "status.startedAt",
                        "status.tasks",
                        "status.runSeconds",
                        "status.waitSeconds");
    }

    private static List<Column<Job>> wide() {
        return List.of(
                right("PRIO", (Job job) -> job.spec().priority()).from("spec.priority").onlyWide(),
                right("TRY", (Job job) -> job.status().attempt()).from("status.attempt").onlyWide(),
                right("RETRIES", (Job job) -> job.status().retries())
                        .from("status.retries")
                        .onlyWide(),
                right("REQUEUES", (Job job) -> job.status().requeues())
                        .from("status.requeues")
                        .onlyWide(),
                left("SUBMITTED", (Job job) -> Cells.time(job.status().submittedAt()))
                        .from("status.submittedAt")
                        .onlyWide(),
                right("WAIT", (Job job) -> Spans.age((long) job.status().waitSeconds()))
                        .from("status.waitSeconds")
                        .onlyWide(),
                right("EXIT", (Job job) -> job.status().exitCode())
                        .from("status.exitCode")
                        .onlyWide(),
                right("COST", JobColumns::cost).from("status.cost.dollars").onlyWide().lastInCsv());
    }

    private static Column<Job> place(Function<Job, @Nullable Object> cell) {
        return left("NODES (REASON)", cell)
                .from(
                        "status.state",
                        "status.flags",
                        "status.reason.code",
                        "status.tasks",
                        "status.nodes",
                        "status.nodeCount",
                        "status.retries",
                        "status.cause",
                        "status.message");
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

    /// {@return how people call a job: `12`, a task `12_7`, an array `12_[0-99]`}
    static String id(Job job) {
        String array = Cells.text(job.spec().array());
        if (!array.isEmpty()) {
            return tasks(job.metadata().id(), array);
        }
        Job.ArrayTask task = job.metadata().task();
        if (task == null) {
            return Long.toString(job.metadata().id());
        }
        String waiting = Cells.text(task.waiting());
        return waiting.matches("\\d*") ? task.name() : tasks(task.arrayId(), waiting);
    }

    private static String tasks(long arrayId, String indices) {
        return arrayId
                + "_["
                + (indices.length() > 16 ? indices.substring(0, 13) + "..." : indices)
                + "]";
    }

    /// {@return the same with only the number for an array}
    static String name(Job job) {
        Job.ArrayTask task = job.metadata().task();
        return task == null ? Long.toString(job.metadata().id()) : task.name();
    }

    static String nodes(JobStatus status) {
        int more = status.nodeCount() - status.nodes().size();
        return String.join(",", status.nodes()) + (more > 0 ? " +" + more : "");
    }

    private static boolean isStopping(JobStatus status) {
        return Cells.items(status.flags()).contains("STOPPING");
    }

    private static String state(Job job) {
        return isStopping(job.status()) ? "STOPPING" : job.status().state();
    }

    /// {@return Slurm's letters for the state}
    private static String letters(Job job) {
        if (isStopping(job.status())) {
            return "CG";
        }
        return switch (job.status().state()) {
            case "PENDING" -> "PD";
            case "SCHEDULED" -> "CF";
            case "RUNNING" -> "R";
            case "COMPLETED" -> "CD";
            case "FAILED" -> "F";
            case "CANCELLED" -> "CA";
            case "TIMED_OUT" -> "TO";
            case "DEADLINE_MISSED" -> "DL";
            case "REJECTED" -> "RJ";
            default -> job.status().state();
        };
    }

    private static String cost(Job job) {
        JobCost cost = job.status().cost();
        return Cells.dollars(cost == null ? null : cost.dollars());
    }

    private static String timeForPeople(Job job) {
        JobStatus status = job.status();
        if (status.state().equals("PENDING")) {
            return "waiting " + Spans.age((long) status.waitSeconds());
        }
        return status.startedAt() == null && status.tasks() == null
                ? withLimit(Spans.clock(0), job)
                : timeAndLimit(job);
    }

    private static String withLimit(String time, Job job) {
        Double limit = job.spec().time().limitSeconds();
        return time + "/" + (limit == null ? "-" : Spans.clock(limit.longValue()));
    }

    private static String timeAndLimit(Job job) {
        JobStatus status = job.status();
        boolean ran = status.startedAt() != null && !status.state().equals("PENDING");
        // Only an array's tasks have a run time.
        String time =
                status.tasks() != null && !status.state().equals("PENDING")
                        ? "-"
                        : Spans.clock((long) (ran ? status.runSeconds() : status.waitSeconds()));
        return withLimit(time, job);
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

    private static String nodesOrReason(JobStatus status) {
        String state = status.state();
        String reason = status.reason() == null ? "NotEvaluated" : status.reason().code();
        JobStatus.Tasks tasks = status.tasks();
        if (tasks != null && List.of("PENDING", "RUNNING").contains(state)) {
            return "%s run, %s wait%s, %s done"
                    .formatted(
                            tasks.running(),
                            tasks.pending(),
                            tasks.pending() == 0 ? "" : " (" + reason + ")",
                            tasks.count() - tasks.pending() - tasks.running());
        }
        if (state.equals("PENDING")) {
            return "(" + reason + ")";
        }
        if (isStopping(status)) {
            return "(%s, stopping on %s)".formatted(state, nodes(status));
        }
        String cause = Cells.text(status.cause());
        String message = Cells.text(status.message());
        String why = cause + (cause.isEmpty() || message.isEmpty() ? "" : ": ") + message;
        boolean well = List.of("SCHEDULED", "RUNNING", "COMPLETED").contains(state);
        return well || why.isEmpty() ? nodes(status) : "(" + why + ")";
    }
}
