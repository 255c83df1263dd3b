package io.stoker.agent.slurm;

import io.stoker.spec.sbatch.Misuse;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The steps of one script. Each starts as soon as enough workers have room for it, the earlier
/// first. One thread at a time.
final class ScriptSteps {
    /// A script may have thousands waiting, so they are not looked at in every pass.
    private static final long WAITING_MILLIS = 500;

    /// Starts the step of a command that has its workers; empty while it cannot yet.
    interface Starter {
        Optional<StepRun> start(Srun srun) throws IOException, Misuse;
    }

    /// Runs work for one command, and answers that command if the work fails.
    interface Guard {
        /// {@return whether the command has ended}
        boolean run(Ask ask, Work work);
    }

    interface Work {
        /// {@return whether the command has ended}
        boolean run() throws IOException, Misuse;
    }

    private final StepRoom room;
    private final Map<Long, Srun> commands = new LinkedHashMap<>();
    private final Map<Long, StepRun> runs = new LinkedHashMap<>();
    private boolean changed;
    private long waitingAt = Long.MIN_VALUE;

    ScriptSteps(StepRoom room) {
        this.room = room;
    }

    boolean knows(long pid) {
        return commands.containsKey(pid);
    }

    void add(Srun srun) throws IOException, Misuse {
        if (srun.isResumed()) {
            srun.resume(room);
        }
        commands.put(srun.ask().pid(), srun);
        changed = true;
    }

    List<StepRun> runs() {
        return List.copyOf(runs.values());
    }

    /// {@return whether a step came or ended since the last pass}
    boolean pass(long now, Starter starter, Guard guard) {
        new LinkedHashMap<>(runs).forEach((pid, run) -> pass(pid, guard, () -> run.pass(now)));
        boolean places = changed;
        boolean checks = now >= waitingAt;
        changed = false;
        waitingAt = checks ? now + WAITING_MILLIS : waitingAt;
        for (Map.Entry<Long, Srun> entry : List.copyOf(commands.entrySet())) {
            Srun srun = entry.getValue();
            if (!runs.containsKey(entry.getKey()) && (places || checks || srun.isPlaced())) {
                pass(entry.getKey(), guard, () -> start(now, srun, starter, checks));
            }
        }
        return places;
    }

    private boolean start(long now, Srun srun, Starter starter, boolean checks)
            throws IOException, Misuse {
        if (!srun.isPlaced()) {
            srun.place(room);
        }
        if (!srun.isPlaced()) {
            return checks && srun.endsWaiting(now);
        }
        Optional<StepRun> run = starter.start(srun);
        run.ifPresent(one -> runs.put(srun.ask().pid(), one));
        return run.isPresent() && run.get().pass(now);
    }

    private void pass(long pid, Guard guard, Work work) {
        if (commands.get(pid) instanceof Srun srun && guard.run(srun.ask(), work)) {
            srun.release(room);
            commands.remove(pid);
            runs.remove(pid);
            changed = true;
        }
    }
}
