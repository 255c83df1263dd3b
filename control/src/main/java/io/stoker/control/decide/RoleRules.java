package io.stoker.control.decide;

import io.stoker.control.state.Attempt;
import io.stoker.control.state.Worker;
import io.stoker.model.Cause;
import io.stoker.model.JobSpec;
import io.stoker.model.Role;
import io.stoker.model.gang.RolePrograms;
import io.stoker.model.worker.Replacement;
import io.stoker.model.worker.WorkerState;
import java.util.stream.Stream;

/// When a job whose roles have programs ends, and how often a role's failures are retried.
final class RoleRules {
    private RoleRules() {}

    /// {@return whether a member that ends now is the last of the primary roles}
    static boolean isLastPrimary(Worker worker) {
        if (!worker.program().primary()) {
            return false;
        }
        Attempt attempt = worker.attempt();
        int others = RolePrograms.awaitedWorkers(worker.job().spec()) - 1;
        return attempt.exited() >= others
                && attempt.workers().stream()
                                .filter(one -> one.exited() && !one.left() && one.awaited())
                                .count()
                        == others;
    }

    /// {@return how often the job may be retried after this worker has ended its attempt}
    static int maxRetries(long at, Worker failed) {
        return hasUsedRestarts(at, failed)
                ? 0
                : failed.program().maxRetries().orElse(failed.job().spec().retries().maxRetries());
    }

    /// {@return whether a worker's group has restarted after its own failures as often as its role
    /// allows}
    static boolean hasUsedRestarts(long at, Worker worker) {
        Role.Program program = worker.program();
        if (program.group() == 0 || program.maxRetries().isEmpty()) {
            return false;
        }
        Attempt attempt = worker.attempt();
        long window = worker.job().spec().failures().windowMillis();
        int group = attempt.groupOf(worker.rank());
        long restarts =
                Stream.concat(attempt.roster().closed().stream(), attempt.roster().open().stream())
                        .filter(one ->
                                one.exit().cause().blame() == Cause.Blame.JOB
                                        && (window == 0 || at - one.requestedAt() < window)
                                        && attempt.groupOf(one.member()) == group)
                        .count();
        return restarts >= program.maxRetries().get();
    }

    /// {@return whether the job waits for a vacant rank, or has no other worker of its role}
    static boolean needs(Attempt attempt, Replacement vacant) {
        JobSpec job = attempt.job().spec();
        int role = RolePrograms.indexOf(job, vacant.rank());
        return RolePrograms.isAwaited(job, vacant.rank())
                || attempt.workers().stream()
                        .noneMatch(one ->
                                !one.left()
                                        && one.state() == WorkerState.RUNNING
                                        && RolePrograms.indexOf(job, one.gangRank()) == role);
    }
}
