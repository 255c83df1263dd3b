package io.stoker.simulator.edge.export;

import io.stoker.model.JobSpec;
import io.stoker.simulator.recorded.Stall;
import io.stoker.simulator.workload.PlainRow;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A replayed task is a job of its own, so it becomes eligible when the throttle of its array
/// really let it start.

public final class ArrayThrottles {
    private final Map<Long, Integer> throttles = new HashMap<>();

    /// @param rules such as `0-99%8`
    public void array(long id, String rules) {
        Matcher throttle = Pattern.compile("%(\\d{1,9})$").matcher(rules);
        if (throttle.find()) {
            throttles.put(id, Integer.parseInt(throttle.group(1)));
        }
    }

    /// {@return the rows in the order of submission; those of one time as they started}
    public List<PlainRow> applyTo(List<PlainRow> rows) {
        Map<Long, PriorityQueue<Long>> endsByArray = new HashMap<>();
        List<PlainRow> sorted = new ArrayList<>(rows);
        sorted.sort(
                Comparator.comparingLong(PlainRow::submitMillis)
                        .thenComparingLong(row -> row.recordedRun().startedAt()));
        sorted.replaceAll(row -> {
            JobSpec job = row.details().original().orElseThrow();
            int throttle =
                    job.task()
                            .map(task -> throttles.getOrDefault(task.arrayId(), task.throttle()))
                            .orElse(0);
            if (throttle == 0) {
                return row;
            }
            PriorityQueue<Long> ends =
                    endsByArray.computeIfAbsent(
                            job.task().orElseThrow().arrayId(), _ -> new PriorityQueue<>());
            Stall.Run run = row.recordedRun();
            long releasedAt =
                    Math.max(run.eligibleAt(), ends.size() < throttle ? 0 : ends.remove());
            ends.add(run.endedAt());
            return PlainRow.of(
                    job, row.submitMillis(), releasedAt, run.startedAt(), row.durationMillis());
        });
        return sorted;
    }
}
