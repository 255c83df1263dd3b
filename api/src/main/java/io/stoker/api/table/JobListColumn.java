package io.stoker.api.table;

import io.stoker.api.cost.JobCost;
import io.stoker.api.job.Job;
import io.stoker.api.job.JobStatus;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;

/// The columns of jobs as CSV, in their order. A new one goes last, so that no column moves.
public enum JobListColumn {
    ID("ID", "metadata.id", "metadata.task", "spec.array"),
    NAME("NAME", "metadata.name"),
    QUEUE("QUEUE", "spec.queue"),
    USER("USER", "spec.user"),
    REALM("REALM", "spec.realm"),
    LETTERS("ST", "status.state", "status.flags"),
    TIME(
            "TIME/LIMIT",
            "spec.time.limitSeconds",
            "status.state",
            "status.startedAt",
            "status.tasks",
            "status.runSeconds",
            "status.waitSeconds"),
    REQUEST("REQ", "status.request", "status.virtual"),
    PRIORITY("PRIO", "spec.priority"),
    ATTEMPT("TRY", "status.attempt"),
    RETRIES("RETRIES", "status.retries"),
    REQUEUES("REQUEUES", "status.requeues"),
    SUBMITTED("SUBMITTED", "status.submittedAt"),
    WAIT("WAIT", "status.waitSeconds"),
    EXIT("EXIT", "status.exitCode"),
    PLACE(
            "NODES (REASON)",
            "status.state",
            "status.flags",
            "status.reason.code",
            "status.tasks",
            "status.nodes",
            "status.nodeCount",
            "status.retries",
            "status.cause",
            "status.message"),
    COST("COST", "status.cost.dollars");

    private final String title;

    @SuppressWarnings("ImmutableEnumChecker") // It comes from List.of.
    private final List<String> fields;

    JobListColumn(String title, String... fields) {
        this.title = title;
        this.fields = List.of(fields);
    }

    public String title() {
        return title;
    }

    /// {@return what [#cell] reads, as paths of the API}
    public List<String> fields() {
        return fields;
    }

    /// @param localTime turns an RFC 3339 time into the reader's
    public String cell(Job job, UnaryOperator<String> localTime) {
        return switch (this) {
            case ID -> id(job);
            case NAME -> Objects.toString(job.metadata().name(), "");
            case QUEUE -> Objects.toString(job.spec().queue(), "");
            case USER -> Objects.toString(job.spec().user(), "");
            case REALM -> Objects.toString(job.spec().realm(), "");
            case LETTERS -> letters(job);
            case TIME -> timeAndLimit(job);
            case REQUEST -> request(job.status());
            case PRIORITY -> String.valueOf(job.spec().priority());
            case ATTEMPT -> String.valueOf(job.status().attempt());
            case RETRIES -> String.valueOf(job.status().retries());
            case REQUEUES -> String.valueOf(job.status().requeues());
            case SUBMITTED -> localTime.apply(Objects.toString(job.status().submittedAt(), ""));
            case WAIT -> CellText.age((long) job.status().waitSeconds());
            case EXIT -> Objects.toString(job.status().exitCode(), "");
            case PLACE -> nodesOrReason(job.status());
            case COST -> cost(job);
        };
    }

    private static String request(JobStatus status) {
        return status.request() + (status.virtual() ? " virtual" : "");
    }

    /// {@return how people call a job: `12`, a task `12_7`, an array `12_[0-99]`}
    public static String id(Job job) {
        String array = Objects.toString(job.spec().array(), "");
        if (!array.isEmpty()) {
            return tasks(job.metadata().id(), array);
        }
        Job.ArrayTask task = job.metadata().task();
        if (task == null) {
            return Long.toString(job.metadata().id());
        }
        String waiting = Objects.toString(task.waiting(), "");
        return waiting.matches("\\d*") ? task.name() : tasks(task.arrayId(), waiting);
    }

    private static String tasks(long arrayId, String indices) {
        return arrayId
                + "_["
                + (indices.length() > 16 ? indices.substring(0, 13) + "..." : indices)
                + "]";
    }

    public static String nodes(JobStatus status) {
        int more = status.nodeCount() - status.nodes().size();
        return String.join(",", status.nodes()) + (more > 0 ? " +" + more : "");
    }

    public static boolean isStopping(JobStatus status) {
        return status.flags() != null && status.flags().contains("STOPPING");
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
        return CellText.dollars(cost == null ? null : cost.dollars());
    }

    public static String withLimit(String time, Job job) {
        Double limit = job.spec().time().limitSeconds();
        return time + "/" + (limit == null ? "-" : CellText.clock(limit.longValue()));
    }

    public static String timeAndLimit(Job job) {
        JobStatus status = job.status();
        boolean ran = status.startedAt() != null && !status.state().equals("PENDING");
        // Only an array's tasks have a run time.
        String time =
                status.tasks() != null && !status.state().equals("PENDING")
                        ? "-"
                        : CellText.clock((long) (ran ? status.runSeconds() : status.waitSeconds()));
        return withLimit(time, job);
    }

    public static String nodesOrReason(JobStatus status) {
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
        String cause = Objects.toString(status.cause(), "");
        String message = Objects.toString(status.message(), "");
        String why = cause + (cause.isEmpty() || message.isEmpty() ? "" : ": ") + message;
        boolean well = List.of("SCHEDULED", "RUNNING", "COMPLETED").contains(state);
        return well || why.isEmpty() ? nodes(status) : "(" + why + ")";
    }
}
