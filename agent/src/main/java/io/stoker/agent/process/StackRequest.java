package io.stoker.agent.process;

import io.stoker.agent.device.MpsDaemons;
import io.stoker.agent.os.ProcessStat;
import io.stoker.agent.os.Signals;
import io.stoker.agent.workdir.WorkerDirectory;
import java.util.List;

/// Asks a worker that hangs where it stands, before it is stopped. What it answers, and what the
/// kernel knows, is in its log.
///
/// A JVM prints the stacks of its threads on QUIT. Python does so on ABRT and ends, with the
/// variable `PYTHONFAULTHANDLER`, which jobs with a `hangTimeout` have. A program that handles
/// neither is left alone.
record StackRequest(Signals signals, MpsDaemons mps) {
    private static final int QUIT = 3;
    private static final int ABRT = 6;
    private static final int MOST_TOLD = 64;

    void send(LiveWorker worker) {
        WorkerProcesses all = WorkerProcesses.of(worker);
        List<ProcessStat> programs = all.programs();
        WorkerDirectory directory = worker.directory();
        directory.explain("it hangs and is stopped; its processes:");
        for (ProcessStat process : programs.subList(0, Math.min(MOST_TOLD, programs.size()))) {
            String waitsIn = ProcessStat.waitsIn(process.pid());
            directory.explain(
                    "  %d, state %s%s: %s"
                            .formatted(
                                    process.pid(),
                                    process.state(),
                                    waitsIn.isEmpty() ? "" : ", waits in " + waitsIn,
                                    worker.memory().command(process.pid())));
        }
        // Not to launchers: torchrun takes either as the end, and ends its ranks before they
        // answer.
        List<ProcessStat> onQuit = all.ranks(QUIT);
        List<ProcessStat> onAbort =
                all.ranks(ABRT).stream().filter(rank -> !onQuit.contains(rank)).toList();
        onQuit.forEach(rank -> signals.toProcess(rank.pid(), QUIT));
        // Their handler ends them, as KILL would.
        mps.beforeSignal(directory, onAbort, Signals.KILL);
        onAbort.forEach(rank -> signals.toProcess(rank.pid(), ABRT));
    }
}
