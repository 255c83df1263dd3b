package io.stoker.control.rank;

import io.stoker.control.decide.ArrayDecisions;
import io.stoker.control.state.ClusterState;
import io.stoker.control.state.Job;
import io.stoker.model.command.ApplySettings;
import io.stoker.model.command.ChangeJobs;
import io.stoker.model.command.ChangeSettings;
import io.stoker.model.command.Command;
import io.stoker.model.command.PodCommand;
import io.stoker.model.plan.Eviction;
import io.stoker.model.plan.Plan;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// The commands on their way through the journal that may change who outranks whom. The commit does
/// not compare ranks again, so a plan behind such a command could stop a job for a lower one.
public final class RankChanges {

    private static final long NO_JOB = -1;
    private static final long ALL_JOBS = 0;

    /// A command that the journal did not take never comes back.
    private static final long LOST_AFTER_MILLIS = 10_000;

    private record Change(long at, long jobId) {}

    private final ArrayDeque<Change> open = new ArrayDeque<>();

    public void proposed(Command command) {
        long jobId = subject(command);
        if (jobId != NO_JOB) {
            open.add(new Change(command.at(), jobId));
        }
    }

    public void committed(Command command) {
        if (!open.isEmpty() && subject(command) != NO_JOB) {
            open.remove(new Change(command.at(), subject(command)));
        }
    }

    public void clear() {
        open.clear();
    }

    /// {@return whether one of them concerns a job that the plan stops, or stops another for}
    public boolean concern(Plan plan, long now, ClusterState state) {
        if (open.isEmpty() || plan.evictions().isEmpty()) {
            return false;
        }
        open.removeIf(change -> now - change.at() > LOST_AFTER_MILLIS);
        Set<Long> subjects = new TreeSet<>(List.of(ALL_JOBS));
        for (Eviction eviction : plan.evictions()) {
            addWithArray(eviction.jobId(), state, subjects);
            addWithArray(eviction.forJobId(), state, subjects);
        }
        return open.stream().anyMatch(change -> subjects.contains(change.jobId()));
    }

    private static void addWithArray(long jobId, ClusterState state, Set<Long> ids) {
        ids.add(jobId);
        if (ArrayDecisions.find(state, jobId) instanceof Job job) {
            job.spec().task().ifPresent(task -> ids.add(task.arrayId()));
        }
    }

    private static long subject(Command command) {
        return switch (command) {
            case Command.SetPriority c -> c.jobId();
            case Command.UpdateJob c -> c.jobId();
            case Command.AmendJob c -> c.update().jobId();
            case ChangeJobs c when c.parts().stream().anyMatch(part -> subject(part) != NO_JOB) ->
                    ALL_JOBS;
            case PodCommand.ReshapeJob c -> c.jobId();
            case Command.QueueCommand _, Command.SetPolicy _, ApplySettings _ -> ALL_JOBS;
            case ChangeSettings c
                    when c.kind() == ChangeSettings.Kind.QUEUE
                            || c.kind() == ChangeSettings.Kind.POLICY ->
                    ALL_JOBS;
            default -> NO_JOB;
        };
    }
}
