package io.stoker.simulator.edge.page;

import io.stoker.simulator.report.JobRow;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// What one user got.
///
/// @param runShare mean over completed jobs of run time over completion time: 1 for somebody who
///   never waits
record UserLine(String name, int jobs, double gpuHours, double meanWaitSeconds, double runShare) {

    /// {@return one line a user, who ran most first}
    static List<UserLine> of(List<JobRow> jobs) {
        Map<String, List<JobRow>> byUser = new TreeMap<>();
        jobs.forEach(job -> byUser.computeIfAbsent(job.user(), _ -> new ArrayList<>()).add(job));
        List<UserLine> lines = new ArrayList<>();
        byUser.forEach((user, own) -> lines.add(line(user, own)));
        lines.sort(Comparator.comparingDouble(line -> -line.gpuHours));
        return lines;
    }

    private static UserLine line(String user, List<JobRow> jobs) {
        double gpuHours = jobs.stream().mapToDouble(job -> job.gpus() * job.ranSeconds()).sum();
        double wait =
                jobs.stream()
                        .mapToDouble(JobRow::waitSeconds)
                        .filter(seconds -> seconds >= 0)
                        .average()
                        .orElse(0);
        double share =
                jobs.stream()
                        .filter(job -> job.state().equals("COMPLETED"))
                        .filter(job -> job.finishedSeconds() > job.submittedSeconds())
                        .mapToDouble(job ->
                                job.ranSeconds() / (job.finishedSeconds() - job.submittedSeconds()))
                        .average()
                        .orElse(0);
        return new UserLine(user, jobs.size(), gpuHours / 3_600, wait, share);
    }
}
