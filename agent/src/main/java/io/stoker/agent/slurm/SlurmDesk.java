package io.stoker.agent.slurm;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.stoker.agent.core.WorkerKey;
import io.stoker.agent.launch.RankGuard;
import io.stoker.agent.process.ProcessWorkers;
import io.stoker.agent.workdir.Notifier;
import io.stoker.model.edge.Periodic;
import io.stoker.protocol.proto.GangWord;
import io.stoker.protocol.proto.SlurmAnswer;
import io.stoker.protocol.proto.SlurmAsk;
import io.stoker.spec.sbatch.SrunOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Where the commands of batch scripts are answered. Their folders are looked through a few times a
/// second. Each job has its own [JobCommands], because a path that a step names may hang.
public final class SlurmDesk implements AutoCloseable {
    private static final long LOOK_EVERY_MILLIS = 50;

    private final ProcessWorkers workers;
    private final Supplier<JobCommands> factory;

    @GuardedBy("this")
    private final Map<Long, JobCommands> jobs = new HashMap<>();

    @GuardedBy("this")
    private boolean closed;

    /// @param tools programs that workers may call; the commands are put below it
    /// @param gang says something to the agent of another worker
    /// @param controller asks the controller something
    /// @param timer runs short tasks at a time
    public SlurmDesk(
            ProcessWorkers workers,
            Path tools,
            Consumer<GangWord> gang,
            Consumer<SlurmAsk> controller,
            ScheduledExecutorService timer)
            throws IOException {
        CommandShim.install(tools.resolve("slurm"));
        Path guards = Files.createDirectories(tools.resolve(RankGuard.FOLDER));
        for (String name : RankGuard.PROGRAMS) {
            Notifier.install(guards, name, RankGuard.program(name));
        }
        var requests = new AtomicLong(System.currentTimeMillis() * 1_000);
        this.workers = workers;
        this.factory =
                () ->
                        new JobCommands(
                                workers,
                                tools,
                                gang,
                                new ControllerAsks(controller, requests),
                                timer);
        Periodic.schedule(
                timer, this::look, LOOK_EVERY_MILLIS, LOOK_EVERY_MILLIS, TimeUnit.MILLISECONDS);
    }

    /// Looks often for the step of an `srun` outside a job, which asks as soon as it has started.
    public void started(WorkerKey key) {
        if (workers.asking().containsKey(key)
                && workers.steps()
                        .environment(key)
                        .filter(job -> SrunOptions.ONLY_STEP.equals(job.get("STOKER_RELAY_STEPS")))
                        .isPresent()) {
            expectStep(key.jobId());
        }
    }

    private synchronized void expectStep(long jobId) {
        if (!closed) {
            of(jobId).expectStep();
            look();
        }
    }

    private synchronized void look() {
        if (closed) {
            return;
        }
        // A step's start can arrive before its worker runs. If the job were dropped while that is
        // handled, a repeated start would run beside it on another thread.
        Set<Long> kept = new HashSet<>();
        jobs.forEach((jobId, job) -> {
            if (job.hasUnhandledWords()) {
                kept.add(jobId);
            }
        });
        Map<Long, Map<WorkerKey, Path>> asking = new HashMap<>();
        workers.asking()
                .forEach((key, folder) ->
                        asking.computeIfAbsent(key.jobId(), _ -> new HashMap<>()).put(key, folder));
        asking.keySet().forEach(this::of);
        // A job that has ended gets a last look, and its idle thread then ends.
        jobs.forEach((jobId, job) -> job.look(asking.getOrDefault(jobId, Map.of())));
        kept.addAll(asking.keySet());
        jobs.keySet().retainAll(kept);
    }

    @GuardedBy("this")
    private JobCommands of(long jobId) {
        return jobs.computeIfAbsent(jobId, _ -> factory.get());
    }

    /// Takes what the agent of another worker of a gang says.
    public synchronized void heard(GangWord word) {
        if (!closed) {
            of(word.getJobId()).heard(word);
        }
    }

    /// Takes an answer of the controller. Only the job that asked knows its number.
    public synchronized void heard(SlurmAnswer answer) {
        jobs.values().forEach(job -> job.heard(answer));
    }

    @Override
    public synchronized void close() {
        closed = true;
        jobs.values().forEach(JobCommands::close);
    }
}
