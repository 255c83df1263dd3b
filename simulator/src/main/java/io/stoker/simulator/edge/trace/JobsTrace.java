package io.stoker.simulator.edge.trace;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.stoker.model.JobSpec;
import io.stoker.simulator.edge.export.ArrayThrottles;
import io.stoker.simulator.edge.export.ExportedJob;
import io.stoker.simulator.workload.PlainRow;
import java.nio.file.Path;

/// Reader of the jobs of a live cluster, as `stoker jobs --all --limit 1000000 -o jsonl` prints
/// them: one JSON object a line.
///
/// A job runs as long as its newest attempt did. It declares what it declared, an expected run time
/// or a time limit. Left out, and reported, are jobs that have not ended or never ran, and arrays:
/// their tasks are jobs of their own.
public final class JobsTrace {

    private static final ObjectMapper JSON = new ObjectMapper();

    private JobsTrace() {}

    /// Reads a file.
    public static TraceRead<PlainRow> read(Path file) {
        var throttles = new ArrayThrottles();
        TraceRead<PlainRow> read = LineRows.read(file, "#", line -> row(line, throttles));
        return new TraceRead<>(
                read.source(),
                throttles.applyTo(read.rows()),
                read.broken(),
                read.originAt(),
                read.notes());
    }

    private static PlainRow row(String line, ArrayThrottles throttles) {
        JsonNode job;
        try {
            job = JSON.readTree(line);
        } catch (JsonProcessingException malformed) {
            throw new IllegalArgumentException(
                    "expected a JSON object, found " + malformed.getOriginalMessage(), malformed);
        }
        JsonNode spec = job.path("spec");
        JsonNode status = job.path("status");
        if (!spec.path("array").isMissingNode() && !spec.path("array").isNull()) {
            throttles.array(job.path("metadata").path("id").asLong(), spec.path("array").asText());
            throw new IllegalArgumentException(
                    "spec.array: an array does not run, its tasks do; they have lines of their own");
        }
        if (status.path("finishedAt").isNull() || !(status.path("runSeconds").asDouble() > 0)) {
            throw new IllegalArgumentException(
                    "status: expected a job that ran and has ended, found %s"
                            .formatted(status.path("state").asText("nothing")));
        }
        JobSpec asked = ExportedJob.spec(job);
        double ran = status.path("runSeconds").asDouble();
        if (asked.totalGpuMilli() > 0) {
            // The newest attempt of a job that resumed or was resized is not all of its work.
            double useful =
                    1_000
                            * status.path("gpuSeconds").path("useful").asDouble()
                            / asked.totalGpuMilli();
            ran =
                    useful > 0 && asked.elastic().active()
                            ? useful
                            : status.path("attempt").asInt() > 1 ? Math.max(ran, useful) : ran;
        }
        long startedAt =
                ExportedJob.time(
                        status,
                        status.hasNonNull("firstStartedAt") ? "firstStartedAt" : "startedAt");
        return PlainRow.of(
                asked,
                ExportedJob.instant("status.submittedAt", status.path("submittedAt")),
                ExportedJob.time(status, "releasedAt"),
                startedAt,
                Math.round(1_000 * ran));
    }
}
