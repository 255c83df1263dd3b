package io.stoker.model.interactive;

import io.stoker.model.JobKind;
import io.stoker.model.JobSpec;
import io.stoker.model.Workload;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// The interactive parts of a job, read from its labels.
///
/// @param ports names of the ports that each worker's node chooses for it
/// @param idleMillis how long the job may be idle; 0 for no limit
public record Interactive(List<String> ports, long idleMillis) {

    public static final String PORTS = "stoker/ports";
    public static final String INPUT = "stoker/stdin";
    public static final String IDLE_SECONDS = "stoker/idle-seconds";
    public static final int MAX_PORTS = 8;

    /// The script of a job that only holds a place for a shell. The agent writes the shell's exit
    /// code to its input; without one, the job ends as after SIGHUP.
    public static final String HOLD = "read -r code; exit \"${code:-129}\"";

    /// Users can set these labels themselves, so what is malformed is left out.
    public static Interactive of(Map<String, String> labels) {
        if (!labels.containsKey(PORTS) && !labels.containsKey(IDLE_SECONDS)) {
            return new Interactive(List.of(), 0);
        }
        String idle = labels.getOrDefault(IDLE_SECONDS, "");
        return new Interactive(
                Stream.of(labels.getOrDefault(PORTS, "").split(","))
                        .filter(name -> name.matches("[a-z][a-z0-9]{0,14}"))
                        .distinct()
                        .limit(MAX_PORTS)
                        .toList(),
                idle.matches("\\d{1,12}") ? 1_000 * Long.parseLong(idle) : 0);
    }

    /// {@return whether a person works in the job, so that its run time is useful however it ends}
    /// A port of a gang or of a training job is taken for monitoring.
    public static boolean isSession(JobSpec job) {
        if (job.workload() instanceof Workload.Script script
                && script.text().stripTrailing().endsWith(HOLD)) {
            return true;
        }
        Interactive parts = of(job.labels());
        return parts.idleMillis() > 0
                || !parts.ports().isEmpty() && job.workers() == 1 && job.kind() == JobKind.BATCH;
    }
}
