package io.stoker.server.api.explain;

import io.stoker.api.explain.WaitReasonCount;
import io.stoker.model.JobState;
import io.stoker.model.image.JobImage;
import io.stoker.model.pending.PendingReason;
import io.stoker.server.api.job.Reasons;
import io.stoker.server.history.JobTimes;
import io.stoker.server.view.Views;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Counts the jobs that the cluster's status calls pending, by why they wait.
final class WaitReasonCounts {
    private WaitReasonCounts() {}

    /// @param reason of the job that has waited longest
    private record Group(int jobs, PendingReason reason, long waitMillis) {
        Group plus(Group other) {
            Group longest = other.waitMillis > waitMillis ? other : this;
            return new Group(jobs + other.jobs, longest.reason, longest.waitMillis);
        }

        WaitReasonCount json() {
            return new WaitReasonCount(reason.code(), jobs, reason.message(), waitMillis / 1000.0);
        }
    }

    /// {@return the most frequent reason first}
    static List<WaitReasonCount> of(Views views, long now) {
        Map<String, Group> groups = new TreeMap<>();
        for (JobImage job : views.jobs()) {
            if (job.state() == JobState.PENDING) {
                PendingReason reason = Reasons.of(views, job);
                var one = new Group(1, reason, JobTimes.waitMillis(job, now));
                groups.merge(reason.code(), one, Group::plus);
            }
        }
        return groups.values().stream()
                .sorted(Comparator.comparingInt(Group::jobs).reversed())
                .map(Group::json)
                .toList();
    }
}
