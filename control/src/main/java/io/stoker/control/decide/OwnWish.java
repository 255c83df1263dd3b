package io.stoker.control.decide;

import io.stoker.control.state.Attempt;
import io.stoker.control.state.ClusterState;
import io.stoker.control.state.Job;
import io.stoker.model.Cause;
import io.stoker.model.ExitCodes;
import io.stoker.model.WorkerExit;
import io.stoker.model.event.Event;
import io.stoker.model.feature.AutomaticHold;
import io.stoker.model.level.ClusterFeature;
import java.util.List;

/// What a job says by its exit code about what shall become of it.
final class OwnWish {

    /// An attempt that asks for another one sooner than this, with nothing saved, got nowhere.
    private static final long QUICK_MILLIS = 60_000;

    private static final int FIRST_SIGNAL_CODE = 129;

    private OwnWish() {}

    /// {@return the end of a worker as its job's exit codes explain it}
    static WorkerExit read(ClusterState state, Job job, WorkerExit exit) {
        // A program may survive a lack of memory, and then ask for another attempt.
        boolean survived =
                exit.cause() == Cause.OUT_OF_MEMORY
                        && exit.code() < FIRST_SIGNAL_CODE
                        && state.has(ClusterFeature.MEMORY_KILLS);
        if (exit.cause() != Cause.USER_ERROR && !survived
                || exit.refused()
                || job.spec().failures().names(exit.code())) {
            return exit;
        }
        ExitCodes codes = job.spec().retries().exitCodes();
        if (codes.requeue().contains(exit.code())) {
            return wish(exit, Cause.REQUEUED, "it is to be run again");
        }
        if (codes.hold().contains(exit.code())) {
            return wish(exit, Cause.REQUEUED, "it is to be run again once it is released");
        }
        return codes.fail().contains(exit.code()) && !survived
                ? wish(exit, Cause.USER_ERROR, "it is not to be run again")
                : exit;
    }

    private static WorkerExit wish(WorkerExit exit, Cause cause, String meaning) {
        return new WorkerExit(
                        exit.code(), cause, "exit code %d: %s".formatted(exit.code(), meaning))
                .withMemoryKill(exit.memoryKill());
    }

    /// {@return whether the job's `retries.exitCodes` give this code a meaning}
    static boolean isNamed(Job job, int code) {
        ExitCodes codes = job.spec().retries().exitCodes();
        return codes.requeue().contains(code)
                || codes.hold().contains(code)
                || codes.fail().contains(code);
    }

    /// {@return whether running it again would be of no use}
    static boolean isLast(Job job, WorkerExit exit) {
        return exit.cause() == Cause.USER_ERROR
                && !job.spec().failures().names(exit.code())
                && job.spec().retries().exitCodes().fail().contains(exit.code());
    }

    /// Adds the way back into the queue: it costs no retry, but a job that comes back at once again
    /// and again pauses a little longer each time.
    static void again(Job job, long at, int code, List<Event> events) {
        long pauseMillis = pauseMillis(job, at);
        long until = pauseMillis == 0 ? 0 : at + pauseMillis;
        events.add(new Event.JobRequeued(job.id(), Cause.REQUEUED, job.retries(), until, -1));
        if (job.spec().retries().exitCodes().hold().contains(code)) {
            events.add(new Event.JobHeld(job.id(), AutomaticHold.EXIT_CODE + code));
        }
    }

    private static long pauseMillis(Job job, long at) {
        int quick = 0;
        for (Attempt attempt : job.attempts().reversed()) {
            long ranMillis = (attempt.live() ? at : attempt.endedAt()) - attempt.startedAt();
            boolean gotNowhere =
                    (attempt.live() || attempt.cause() == Cause.REQUEUED)
                            && attempt.savedMillis() == 0
                            && (attempt.startedAt() == 0 || ranMillis < QUICK_MILLIS);
            if (!gotNowhere) {
                break;
            }
            quick++;
        }
        return quick == 0 ? 0 : job.spec().retries().backoffMillis(quick);
    }
}
