package io.stoker.agent.process;

import io.stoker.agent.core.AgentAction.Stage;
import io.stoker.agent.device.MpsDaemons;
import io.stoker.agent.os.ProcessStat;
import io.stoker.agent.os.Signals;
import io.stoker.agent.workdir.NoticeFile;
import io.stoker.agent.workdir.WorkerDirectory;
import io.stoker.agent.workdir.WorkerDirectory.StopStage;
import io.stoker.model.Cause;
import io.stoker.model.checkpoint.SaveReason;
import io.stoker.model.edge.HiddenShell;
import java.io.IOException;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Asks a worker to save, and tells it that it is to stop: by a notice, then by TERM, then by KILL.
///
/// The grace period lasts until the worker's last process has ended. Each stage is signalled once,
/// also across agent restarts, because a second signal would interrupt the save that the first one
/// began. Safe to call from any thread.
final class StopSignals {
    private static final Logger LOG = LoggerFactory.getLogger(StopSignals.class);

    /// Maximum time from TERM to KILL after a notice, as the agent's core schedules it.
    private static final long NOTICE_TERM_MILLIS = 5_000;

    /// The core sends KILL on time. The stored deadline is for stops that a new agent inherits.
    private static final long DEADLINE_MARGIN_MILLIS = 500;

    /// Time from TERM to KILL after `scontrol requeue`: Slurm's default `KillWait`.
    private static final long REQUEUE_KILL_MILLIS = 30_000;

    /// Time for the job's own `scontrol requeue` to get its answer before TERM interrupts it.
    private static final long REQUEUE_TERM_MILLIS = 1_000;

    /// A stop in progress.
    private static final class Stop {
        final Set<ProcessStat> seen = ConcurrentHashMap.newKeySet();

        /// Processes that get TERM only if their launcher, the value, exits before them.
        final Map<ProcessStat, ProcessStat> deferred =
                new ConcurrentSkipListMap<>(ProcessStat.PARENTS_FIRST);

        volatile long killAt = Long.MAX_VALUE;

        /// When a stop without a notice sends TERM.
        volatile long termAt = Long.MAX_VALUE;
    }

    private final Signals signals;
    private final MpsDaemons mps;
    private final Map<WorkerDirectory, Stop> stops = new ConcurrentHashMap<>();
    private final Set<WorkerDirectory> requeued = ConcurrentHashMap.newKeySet();

    StopSignals(Signals signals, MpsDaemons mps) {
        this.mps = mps;
        this.signals = signals;
    }

    /// Notes that `scontrol` requeues a worker's job. As under Slurm it gets no signal to save
    /// then: programs call it from their handler of that signal, after they have saved.
    void requeues(LiveWorker worker) {
        requeued.add(worker.directory());
    }

    /// Sends a signal that somebody asked for.
    void send(LiveWorker worker, List<ProcessStat> processes, int signal) {
        List<ProcessStat> receivers =
                processes.stream().map(one -> receiver(one, signal)).distinct().toList();
        mps.beforeSignal(worker.directory(), receivers, signal);
        signals.toEach(receivers, signal);
    }

    /// A shell becomes the last program of a text in its arguments, but waits for that of a text
    /// from a file. So that program gets USR1 and USR2, which would only end the shell.
    private static ProcessStat receiver(ProcessStat process, int signal) {
        boolean waits =
                Stream.of("USR1", "USR2")
                                .anyMatch(name -> Signals.number(name).equals(Optional.of(signal)))
                        && !ProcessStat.catches(process.pid(), signal)
                        && ProcessStat.arguments(process.pid()).stream()
                                .anyMatch(word -> word.contains(HiddenShell.VARIABLE));
        List<ProcessStat> children =
                waits
                        ? ProcessStat.all().stream()
                                .filter(one -> one.parent() == process.pid())
                                .toList()
                        : List.of();
        return children.size() == 1 ? children.getFirst() : process;
    }

    /// Tells a worker one stage of its stop.
    ///
    /// @param leftMillis time until the next stage
    /// @return whether there was somebody to hear it
    boolean tell(LiveWorker worker, Stage stage, Cause cause, long leftMillis) {
        markStopped(worker.directory(), cause);
        if (!worker.alive()) {
            return true;
        }
        Stop stop = stops.computeIfAbsent(worker.directory(), _ -> new Stop());
        worker.directory().steps().stream()
                .filter(step -> step.programCode().isEmpty())
                .forEach(step -> markStopped(step, cause));
        WorkerProcesses processes = find(worker, ProcessStat.all(), stop);
        Optional<Stage> sent =
                lastSent(worker.directory()).filter(before -> before.compareTo(stage) >= 0);
        boolean heard = true;
        if (stage == Stage.KILL) {
            kill(worker, processes);
        } else if (sent.isEmpty() && stage == Stage.TERM) {
            term(worker, processes, stop);
        } else if (sent.isEmpty() && requeued.contains(worker.directory())) {
            stop.termAt = now() + Math.min(REQUEUE_TERM_MILLIS, leftMillis);
        } else if (sent.isEmpty()) {
            heard = notice(worker, cause, leftMillis);
        }
        long graceMillis = leftMillis + (stage == Stage.NOTICE ? NOTICE_TERM_MILLIS : 0);
        stop.killAt = now() + graceMillis + DEADLINE_MARGIN_MILLIS;
        // After the signal: a crash in between must repeat it rather than lose it.
        record(worker.directory(), new StopStage(sent.orElse(stage), stop.killAt));
        return heard;
    }

    private static Optional<Stage> lastSent(WorkerDirectory directory) {
        return directory.timedOut()
                ? Optional.of(Stage.TERM)
                : directory.stopStage().map(StopStage::stage);
    }

    /// Continues the stop of an adopted worker, if the previous agent had begun one.
    void resume(LiveWorker worker) {
        worker.directory()
                .stopStage()
                .ifPresent(stored -> {
                    stops.computeIfAbsent(worker.directory(), _ -> new Stop()).killAt =
                            stored.killAt();
                });
    }

    /// {@return whether this agent is stopping a worker}
    boolean stopping(LiveWorker worker) {
        return stops.containsKey(worker.directory());
    }

    /// Ends a worker whose last process has ended, or whose grace period is over.
    ///
    /// @param all the machine's processes, read only when needed
    void poll(LiveWorker worker, Supplier<List<ProcessStat>> all) {
        Stop stop = stops.get(worker.directory());
        if (stop != null && now() >= stop.termAt) {
            stop.termAt = Long.MAX_VALUE;
            long leftMillis = Math.min(REQUEUE_KILL_MILLIS, stop.killAt - now());
            tell(worker, Stage.TERM, Cause.REQUEUED, leftMillis);
        }
        if (stop != null) {
            stop.deferred.forEach((process, launcher) -> {
                if (!launcher.alive() && stop.deferred.remove(process) != null && process.alive()) {
                    term(process);
                }
            });
        }
        boolean overdue = stop != null && now() >= stop.killAt;
        if (!(overdue || worker.directory().shimPaused()) || !worker.alive()) {
            return;
        }
        Stop known = stop == null ? new Stop() : stop;
        boolean ordered = stop != null || worker.directory().timedOut();
        // A shared listing can miss a process that was forked just now, so a fresh one decides.
        if (overdue || !waits(find(worker, all.get(), known), ordered)) {
            WorkerProcesses processes = find(worker, ProcessStat.all(), known);
            if (overdue || !waits(processes, ordered)) {
                kill(worker, processes);
            }
        }
    }

    /// Without a stop order, TERM came from inside the job, and only the rank starter's timer
    /// bounds the wait.
    private static boolean waits(WorkerProcesses processes, boolean ordered) {
        return processes.hasUserProcess() && (ordered || processes.hasRankTimer());
    }

    /// Forgets a worker whose shim has ended.
    ///
    /// @return the processes that were seen during its stop
    Collection<ProcessStat> forget(LiveWorker worker) {
        requeued.remove(worker.directory());
        Stop stop = stops.remove(worker.directory());
        return stop == null ? List.of() : stop.seen;
    }

    /// Sends TERM, once, or KILL to every process of one step.
    void stopStep(LiveWorker worker, WorkerDirectory step, ProcessStat shim, boolean kill) {
        WorkerProcesses processes = WorkerProcesses.ofSteps(List.of(shim), ProcessStat.all());
        if (kill) {
            mps.beforeSignal(worker.directory(), processes.all(), Signals.KILL);
            signals.toGroup(shim.pid(), Signals.KILL);
            signals.toEach(processes.outsideGroups(), Signals.KILL);
        } else {
            termStep(worker, step, shim, processes, new HashMap<>());
        }
    }

    /// Ends the paused shim of a step whose last process has ended.
    void pollStep(LiveWorker worker, WorkerDirectory step, ProcessStat shim) {
        boolean ordered =
                step.stopStage().isPresent()
                        || step.stopped().isPresent()
                        || worker.directory().timedOut();
        if (!waits(
                WorkerProcesses.ofSteps(worker.memory(), List.of(shim), ProcessStat.all()),
                ordered)) {
            killGroup(worker, shim.pid());
        }
    }

    /// Kills the process group that a step's shim leads, or led.
    void killGroup(LiveWorker worker, long group) {
        if (mps.serves(worker.directory())) {
            List<ProcessStat> members =
                    ProcessStat.all().stream().filter(one -> one.group() == group).toList();
            mps.beforeSignal(worker.directory(), members, Signals.KILL);
        }
        signals.toGroup(group, Signals.KILL);
    }

    private static WorkerProcesses find(LiveWorker worker, List<ProcessStat> all, Stop stop) {
        WorkerProcesses processes = WorkerProcesses.withOrphans(worker, all, stop.seen);
        stop.seen.addAll(processes.all());
        stop.seen.removeIf(process -> !process.alive());
        return processes;
    }

    private boolean notice(LiveWorker worker, Cause cause, long leftMillis) {
        if (cause == Cause.HANG) {
            new StackRequest(signals, mps).send(worker);
            return true;
        }
        return signalRanks(
                worker, () -> NoticeFile.saveAndExit(worker.directory(), cause, leftMillis));
    }

    /// A batch script that waits for its steps gets TERM only if it has a trap for it. Otherwise it
    /// goes on, and may save or requeue.
    private void term(LiveWorker worker, WorkerProcesses processes, Stop stop) {
        Map<WorkerDirectory, ProcessStat> steps = new LinkedHashMap<>();
        for (WorkerDirectory step : worker.directory().steps()) {
            step.shim()
                    .filter(shim -> shim.alive() && step.exitCode().isEmpty())
                    .ifPresent(shim -> steps.put(step, shim));
        }
        if (steps.isEmpty()) {
            termAll(worker, worker.shim(), processes, stop.deferred);
            return;
        }
        // First, or the script could end with its steps and never run its trap.
        send(worker, BatchTargets.trapping(worker, Signals.TERM), Signals.TERM);
        steps.forEach((step, shim) ->
                termStep(
                        worker,
                        step,
                        shim,
                        WorkerProcesses.ofSteps(List.of(shim), processes.all()),
                        stop.deferred));
    }

    private void termStep(
            LiveWorker worker,
            WorkerDirectory step,
            ProcessStat shim,
            WorkerProcesses processes,
            Map<ProcessStat, ProcessStat> deferred) {
        if (step.stopStage().isEmpty()) {
            record(step, new StopStage(Stage.TERM, Long.MAX_VALUE));
            termAll(worker, shim, processes, deferred);
        }
    }

    private void termAll(
            LiveWorker worker,
            ProcessStat shim,
            WorkerProcesses processes,
            Map<ProcessStat, ProcessStat> deferred) {
        // Launchers are identified first: TERM may end them.
        Map<ProcessStat, Optional<ProcessStat>> outside = new TreeMap<>(ProcessStat.PARENTS_FIRST);
        processes.outsideGroups().forEach(one -> outside.put(one, processes.forwarderOf(one)));
        mps.beforeSignal(worker.directory(), processes.all(), Signals.TERM);
        toAll(shim, Signals.TERM);
        toAll(shim, Signals.CONT);
        outside.forEach((process, launcher) ->
                launcher.ifPresentOrElse(one -> deferred.put(process, one), () -> term(process)));
    }

    private void term(ProcessStat process) {
        signals.toProcess(process.pid(), Signals.TERM);
        signals.toProcess(process.pid(), Signals.CONT);
    }

    private void kill(LiveWorker worker, WorkerProcesses processes) {
        mps.beforeSignal(worker.directory(), processes.all(), Signals.KILL);
        worker.steps().forEach(step -> signals.toGroup(step.pid(), Signals.KILL));
        toAll(worker.shim(), Signals.KILL);
        // Not before: an engine that gets no thread any more ends by itself, with a code.
        worker.cell().stopForks();
        signals.toEach(processes.outsideGroups(), Signals.KILL);
    }

    private static void markStopped(WorkerDirectory directory, Cause cause) {
        try {
            directory.stopped(cause);
        } catch (IOException diskFull) {
            LOG.warn(
                    "{}: cannot write the stop's cause: {}", directory.path(), diskFull.toString());
        }
    }

    private static void record(WorkerDirectory directory, StopStage stage) {
        try {
            directory.stopStage(stage);
        } catch (IOException diskFull) {
            LOG.warn(
                    "{}: cannot write the stop's stage: {}", directory.path(), diskFull.toString());
        }
    }

    /// On Linux all processes of one boot share this clock.
    private static long now() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }

    /// Asks a worker to save and go on.
    ///
    /// @return whether there was somebody to hear it
    boolean askToSave(LiveWorker worker, SaveReason why, long leftMillis) {
        return signalRanks(worker, () -> NoticeFile.save(worker.directory(), why, leftMillis));
    }

    /// A shim that has not made its own group yet is told alone.
    private void toAll(ProcessStat shim, int signal) {
        long pid = shim.pid();
        if (!signals.toGroup(pid, signal)) {
            signals.toProcess(pid, signal);
        }
    }

    /// {@return whether a rank handles the signal, or needs none}
    private boolean signalRanks(LiveWorker worker, Runnable writeNotice) {
        String name = worker.spec().checkpointSignal();
        Optional<Integer> signal = Signals.number(name);
        if (signal.isEmpty()) {
            writeNotice.run();
            return true;
        }
        List<ProcessStat> ranks =
                BatchTargets.ofWarning(worker, signal.get())
                        .orElseGet(() -> WorkerProcesses.of(worker).ranks(signal.get()));
        // After the search: a rank that polls the notice may save and exit at once.
        writeNotice.run();
        send(worker, ranks, signal.get());
        if (ranks.isEmpty() && !BatchTargets.onlyHoldsPlace(worker)) {
            worker.directory()
                    .explain(
                            "it was asked to save by %s, and no process of it handles that signal"
                                    .formatted(name));
        }
        return !ranks.isEmpty();
    }
}
