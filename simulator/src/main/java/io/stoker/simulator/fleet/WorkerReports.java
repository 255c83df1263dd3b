package io.stoker.simulator.fleet;

import io.stoker.model.WorkerExit;
import io.stoker.model.checkpoint.CheckpointReport;
import io.stoker.model.command.Command;
import io.stoker.model.command.RecoveryCommand;
import io.stoker.model.command.ReportTrial;
import io.stoker.model.search.AssumedTrial;
import java.util.function.LongFunction;

/// What nodes report about their workers. Records, because a saved run cannot hold lambdas.
final class WorkerReports {

    private WorkerReports() {}

    /// A worker runs.
    record Started(long jobId, long epoch, int rank) implements LongFunction<Command> {
        @Override
        public Command apply(long at) {
            return new Command.ReportWorkerStarted(at, jobId, epoch, rank);
        }
    }

    /// A gang saved on request. The time at which it began tells its reports apart.
    record Saved(long jobId, long epoch, int rank, long begunAt, long tookMillis)
            implements LongFunction<Command> {
        @Override
        public Command apply(long at) {
            return new Command.ReportCheckpoint(
                    at, jobId, epoch, rank, begunAt, CheckpointReport.saved(-1, "", 0, tookMillis));
        }
    }

    /// A worker ended.
    record Ended(long jobId, long epoch, int rank, WorkerExit exit)
            implements LongFunction<Command> {
        @Override
        public Command apply(long at) {
            return new Command.ReportWorkerExited(at, jobId, epoch, rank, exit);
        }
    }

    /// A worker has the training state.
    record Joined(long jobId, long epoch, int member) implements LongFunction<Command> {
        @Override
        public Command apply(long at) {
            return new RecoveryCommand.ReportWorkerJoined(at, jobId, epoch, member);
        }
    }

    /// A trial of a search has reached a rung, or its end.
    record Trial(long jobId, long epoch, int number) implements LongFunction<Command> {
        @Override
        public Command apply(long at) {
            return new ReportTrial(at, jobId, epoch, AssumedTrial.report(jobId, number));
        }
    }
}
