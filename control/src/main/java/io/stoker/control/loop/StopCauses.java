package io.stoker.control.loop;

import io.stoker.control.state.Attempt;
import io.stoker.control.state.Worker;
import io.stoker.model.Cause;

/// The cause in a stop order, by which the node chooses between a notice, a request for stacks, and
/// TERM.
final class StopCauses {
    private StopCauses() {}

    static Cause of(Worker worker) {
        Attempt attempt = worker.attempt();
        if (worker.left()) {
            return attempt.roster()
                            .openAt(worker.rank())
                            .filter(one ->
                                    one.member() == worker.rank()
                                            && one.exit().cause() == Cause.HANG)
                            .isPresent()
                    ? Cause.HANG
                    : Cause.RESIZED;
        }
        Cause cause = attempt.cause() == null ? Cause.NODE : attempt.cause();
        // Agents of every release give a notice for this cause.
        return savesFirst(worker, cause) ? Cause.REQUEUED : cause;
    }

    /// {@return whether a worker has outlived a failure, and so holds work that is in no
    /// checkpoint}
    private static boolean savesFirst(Worker worker, Cause cause) {
        Attempt attempt = worker.attempt();
        if (attempt.workerRetries().isEmpty()
                || !worker.job().maySave()
                || attempt.startedAt() == 0
                || !attempt.roster().hasJoined(worker.rank())) {
            return false;
        }
        return switch (cause) {
            case USER_ERROR, OUT_OF_MEMORY, MISSING_OUTPUT, NODE, GPU, NETWORK -> true;
            // A replacement did not join. Otherwise the whole gang hangs, and prints its stacks.
            case HANG ->
                    attempt.roster().closed().reversed().stream()
                            .takeWhile(one -> one.closedAt() == attempt.endedAt())
                            .anyMatch(one -> !one.isMove());
            default -> false;
        };
    }
}
