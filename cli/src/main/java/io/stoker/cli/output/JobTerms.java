package io.stoker.cli.output;

import io.stoker.api.job.Job;
import io.stoker.api.job.JobSpecification;
import io.stoker.api.job.JobStatus;
import io.stoker.api.table.CellText;
import io.stoker.model.text.Plural;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// What a job asked for and what can end it, as named lines. Empty ones are not to be shown.
public final class JobTerms {

    private JobTerms() {}

    public static Map<String, String> requested(JobSpecification spec) {
        Map<String, String> lines = new LinkedHashMap<>();
        if (Cells.items(spec.roles()).isEmpty()) {
            lines.put("per worker", resources(spec));
        }
        for (JobSpecification.WorkerRole role : Cells.items(spec.roles())) {
            lines.put(
                    "role " + role.name(),
                    joined(
                            Plural.of(role.workers(), "worker"),
                            cores(role.cpuMilli()),
                            sized(role.memoryMib(), "memory"),
                            Cells.text(role.nodeSelector()),
                            role.program() instanceof JobSpecification.RoleProgram own
                                    ? program(own)
                                    : ""));
        }
        lines.put("selector", Cells.text(spec.nodeSelector()));
        if (spec.topology() instanceof JobSpecification.Topology topology) {
            lines.put(
                    "topology",
                    joined(
                            topology.required() == null ? "" : "one " + topology.required(),
                            topology.preferred() == null
                                    ? ""
                                    : "preferably one " + topology.preferred()));
        }
        lines.put("reserved", Cells.text(spec.reservation()));
        lines.put("begin", Cells.time(spec.time().begin()));
        lines.put("image", Cells.text(spec.image()));
        lines.put("mounts", String.join(", ", Cells.items(spec.mounts())));
        lines.put("workdir", Cells.text(spec.workdir()));
        lines.put("log file", Cells.text(spec.output()));
        lines.put("ports", String.join(", ", Cells.items(spec.ports())));
        return lines;
    }

    private static String program(JobSpecification.RoleProgram own) {
        return joined(
                own.primary() ? "primary" : "",
                own.image() == null ? "" : "image " + own.image(),
                own.ports().isEmpty() ? "" : "ports " + String.join(" ", own.ports()),
                own.restartGroup() == 0
                        ? ""
                        : own.restartGroup() == 1
                                ? "restarts alone"
                                : "restarts in groups of " + own.restartGroup());
    }

    private static String resources(JobSpecification spec) {
        List<String> parts = new ArrayList<>();
        parts.add(cores(spec.cpuMilli()));
        parts.add(sized(spec.memoryMib(), "memory"));
        parts.add(spec.gpus() == null ? "" : sized(spec.gpus().memoryMib(), "GPU memory"));
        parts.add(sized(spec.scratchMib(), "scratch"));
        parts.add(spec.bandwidthMbps() == 0 ? "" : spec.bandwidthMbps() + " Mbit/s");
        Objects.requireNonNullElse(spec.requests(), Map.<String, Long>of())
                .forEach((name, count) -> parts.add(count + " " + name));
        return joined(parts.toArray(String[]::new));
    }

    /// The memory limit is among the requests.
    public static Map<String, String> limits(Job job) {
        JobSpecification spec = job.spec();
        JobStatus status = job.status();
        Map<String, String> lines = new LinkedHashMap<>();
        lines.put("time limit", timeLimit(spec.time().limitSeconds(), status));
        lines.put("deadline", Cells.time(spec.time().deadline()));
        lines.put("idle limit", span(spec.idleTimeoutSeconds(), " without activity"));
        if (spec.retries() instanceof JobSpecification.Retries retries) {
            lines.put("hang limit", span(retries.hangTimeoutSeconds(), " without progress"));
            lines.put(
                    "retries",
                    joined(
                            status.tasks() == null
                                    ? status.retries() + " of " + retries.max() + " used"
                                    : retries.max() + " for each task",
                            retries.group() == null
                                    ? ""
                                    : "scope worker, group " + retries.group()));
        }
        if (status.finishedAt() == null
                && spec.preemption() instanceof JobSpecification.Preemption rules) {
            lines.put(
                    "preemption",
                    rules.preemptible()
                            ? joined(
                                    "allowed",
                                    span(rules.minRunSeconds(), " of each run protected"))
                            : "not allowed");
        }
        return lines;
    }

    private static String timeLimit(@Nullable Double seconds, JobStatus status) {
        if (seconds == null) {
            return "none";
        }
        String limit = CellText.age(seconds.longValue());
        if (status.tasks() != null) {
            return limit + " for each task";
        }
        return status.state().equals("RUNNING")
                ? limit
                        + ", "
                        + CellText.age((long) Math.max(0, seconds - status.runSeconds()))
                        + " left"
                : limit;
    }

    private static String span(@Nullable Double seconds, String meaning) {
        return seconds == null || seconds == 0 ? "" : CellText.age(seconds.longValue()) + meaning;
    }

    private static String cores(long milli) {
        return milli == 0 ? "" : Plural.of(Cells.amount(milli / 1_000.0), "CPU");
    }

    private static String sized(long mib, String what) {
        if (mib == 0) {
            return "";
        }
        return (mib < 1_024 ? mib + " MiB " : Cells.amount(mib / 1_024.0) + " GiB ") + what;
    }

    private static String joined(String... parts) {
        return Stream.of(parts).filter(part -> !part.isEmpty()).collect(Collectors.joining(", "));
    }
}
