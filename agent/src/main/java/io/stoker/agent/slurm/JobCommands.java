package io.stoker.agent.slurm;

import io.stoker.agent.account.UserFiles;
import io.stoker.agent.core.WorkerKey;
import io.stoker.agent.launch.RankGuard;
import io.stoker.agent.process.ProcessWorkers;
import io.stoker.protocol.proto.GangWord;
import io.stoker.protocol.proto.SlurmAnswer;
import io.stoker.protocol.proto.StepStanding;
import io.stoker.spec.sbatch.Misuse;
import io.stoker.spec.sbatch.MpiTypes;
import io.stoker.spec.sbatch.SrunOptions;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Answers the commands of one batch job and runs its steps, on a thread of its own.
final class JobCommands {
    private static final Logger LOG = LoggerFactory.getLogger(JobCommands.class);

    /// For a short time after a step came or ended, because short steps follow each other.
    private static final long BUSY_LOOK_MILLIS = 4;

    private static final long BUSY_MILLIS = 250;

    private static final Pattern PID = Pattern.compile("[1-9][0-9]{0,8}");

    private record Hosted(WorkerKey worker, int step) {}

    private final ProcessWorkers workers;
    private final StepHost host;
    private final Consumer<GangWord> gang;
    private final ThreadPoolExecutor thread;
    private final AtomicBoolean passing = new AtomicBoolean();
    private final AtomicInteger unhandledWords = new AtomicInteger();
    private final ControllerAsks controller;
    private final Map<WorkerKey, ScriptSteps> scripts = new HashMap<>();
    private final ScheduledExecutorService timer;
    private final AtomicBoolean looksSoon = new AtomicBoolean();
    private volatile long busyUntil = Long.MIN_VALUE;

    /// Parts that run here for an `srun` elsewhere, and the rank of its script.
    private final Map<Hosted, Integer> hosted = new HashMap<>();

    /// The job's workers on this node, with the folders of their commands.
    private volatile Map<WorkerKey, Path> asking = Map.of();

    JobCommands(
            ProcessWorkers workers,
            Path tools,
            Consumer<GangWord> gang,
            ControllerAsks controller,
            ScheduledExecutorService timer) {
        this.workers = workers;
        this.host = new StepHost(workers.steps(), tools);
        this.gang = gang;
        this.timer = timer;
        this.controller = controller;
        this.thread =
                new ThreadPoolExecutor(
                        1,
                        1,
                        2,
                        TimeUnit.SECONDS,
                        new LinkedBlockingQueue<>(),
                        Thread.ofPlatform().daemon().name("stoker-steps").factory(),
                        new ThreadPoolExecutor.DiscardPolicy());
        thread.allowCoreThreadTimeOut(true);
    }

    void expectStep() {
        busyUntil = now() + BUSY_MILLIS;
    }

    void look(Map<WorkerKey, Path> folders) {
        asking = folders;
        look();
    }

    private void look() {
        if (passing.compareAndSet(false, true)) {
            thread.execute(() -> {
                try {
                    pass(now());
                } catch (RuntimeException violation) {
                    LOG.error("unexpected error in a batch job", violation);
                } finally {
                    passing.set(false);
                }
                lookSoon();
            });
        }
    }

    private void lookSoon() {
        if (now() < busyUntil && !timer.isShutdown() && looksSoon.compareAndSet(false, true)) {
            timer.schedule(
                    () -> {
                        looksSoon.set(false);
                        look();
                    },
                    BUSY_LOOK_MILLIS,
                    TimeUnit.MILLISECONDS);
        }
    }

    private static long now() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }

    private void pass(long now) {
        asking.forEach((script, folder) -> read(now, script, folder));
        scripts.keySet().retainAll(workers.asking().keySet());
        scripts.forEach((script, steps) -> {
            if (steps.pass(
                    now,
                    srun -> start(script, srun),
                    (ask, work) -> guarded(script, "srun", ask.folder(), work))) {
                busyUntil = now + BUSY_MILLIS;
            }
        });
        try {
            controller.pass(now);
        } catch (IOException gone) {
            LOG.debug("a command's folder is gone: {}", gone.toString());
        }
        hosted.entrySet().removeIf(entry -> report(entry.getKey(), entry.getValue()));
    }

    /// Takes the new commands of a script, in the order of their processes.
    private void read(long now, WorkerKey script, Path folder) {
        var fresh = new TreeMap<Long, Path>();
        try (DirectoryStream<Path> asks =
                Files.newDirectoryStream(folder, JobCommands::isOfAProcess)) {
            for (Path ask : asks) {
                long pid = Long.parseLong(ask.getFileName().toString());
                if (!(scripts.get(script) instanceof ScriptSteps steps && steps.knows(pid))) {
                    fresh.put(pid, ask);
                }
            }
        } catch (IOException | DirectoryIteratorException gone) {
            // The worker has just ended, or its disk is full; the next look tells.
            LOG.debug("{}: {}", script, gone.toString());
        }
        for (Path ask : fresh.values()) {
            guarded(
                    script,
                    "stoker",
                    ask,
                    () -> {
                        UserFiles files = workers.steps().files(script);
                        if (!Ask.ended(ask, files) && !controller.knows(ask)) {
                            answer(now, script, Ask.read(ask, files));
                        }
                        return false;
                    });
        }
    }

    /// A script can put there what it likes.
    private static boolean isOfAProcess(Path folder) {
        return PID.matcher(folder.getFileName().toString()).matches();
    }

    /// Whatever goes wrong with one command, neither its script nor others shall wait for it.
    ///
    /// @return whether the command has ended
    private boolean guarded(WorkerKey script, String command, Path folder, ScriptSteps.Work work) {
        try {
            String error;
            try {
                return work.run();
            } catch (Misuse unreadable) {
                error = unreadable.getMessage();
            } catch (RuntimeException violation) {
                LOG.error("{}: a command could not be carried out", script, violation);
                error = "a mistake of Stoker's own; the agent's log tells more";
            }
            Ask.refuse(
                    folder,
                    workers.steps().files(script),
                    "%s: error: %s%n".formatted(command, error));
            return true;
        } catch (IOException gone) {
            // The command has just ended, or the disk is full; the next look tells.
            LOG.debug("{}: {}", script, gone.toString());
            return !Files.exists(folder);
        }
    }

    private void answer(long now, WorkerKey script, Ask ask) throws IOException {
        String name = ask.words().getFirst();
        Optional<SortedMap<String, String>> job = workers.steps().environment(script);
        if (job.isEmpty()) {
            return; // The script has just ended, and with it who asked.
        }
        try {
            if (name.equals("srun")) {
                step(now, script, ask, job.get());
            } else {
                controller.take(script, ask, job.get());
            }
        } catch (Misuse misuse) {
            ask.end(1, "", "%s: error: %s%n".formatted(name, misuse.getMessage()));
        }
    }

    /// @param job variables that the script was started with
    private void step(long now, WorkerKey script, Ask ask, Map<String, String> job)
            throws IOException, Misuse {
        SrunOptions line =
                SrunOptions.parse(
                        ask.words().subList(1, ask.words().size()),
                        job.containsKey(SrunOptions.LENIENT));
        if (line.has("version", "help", "usage")) {
            ask.end(0, line.about(), "");
        } else if (line.text("mpi").orElse("").equals("list")) {
            ask.end(0, MpiTypes.LIST, "");
        } else if (RankGuard.isInRank(ask.environment())) {
            throw new Misuse(RankGuard.MESSAGE);
        } else if (script.rank() != 0) {
            throw new Misuse(
                    "steps are started from the node of the batch script, not from others");
        } else {
            var srun = new Srun(ask, line, job, now);
            scripts.computeIfAbsent(script, _ -> new ScriptSteps(srun.emptyRoom())).add(srun);
        }
    }

    private Optional<StepRun> start(WorkerKey script, Srun srun) throws IOException, Misuse {
        Optional<StepPlan> plan = srun.plan(script, workers.steps());
        return plan.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        new StepRun(
                                srun.ask(),
                                script,
                                srun.number(),
                                plan.get(),
                                host,
                                workers.asking()::containsKey,
                                gang));
    }

    private interface Taking {
        void run() throws IOException;
    }

    private void later(Taking what) {

        thread.execute(() -> {
            try {
                what.run();
            } catch (IOException diskFull) {
                LOG.warn("a command of a batch job was not answered: {}", diskFull.toString());
            }
        });
    }

    /// Takes what the agent of another worker of a gang says.
    void heard(GangWord word) {
        if (word.hasRequeues()) {
            // At once: the order to stop comes next.
            workers.steps()
                    .requeues(new WorkerKey(word.getJobId(), word.getEpoch(), word.getToRank()));
        }
        unhandledWords.incrementAndGet();
        later(() -> {
            try {
                take(word);
            } finally {
                unhandledWords.decrementAndGet();
            }
        });
    }

    boolean hasUnhandledWords() {
        return unhandledWords.get() > 0;
    }

    /// Takes an answer of the controller.
    void heard(SlurmAnswer answer) {
        later(() -> controller.answered(answer));
    }

    private void take(GangWord word) throws IOException {
        WorkerKey mine = new WorkerKey(word.getJobId(), word.getEpoch(), word.getToRank());
        if (word.hasStart() || word.getStanding().getState() == StepStanding.State.ENDED) {
            busyUntil = now() + BUSY_MILLIS;
            lookSoon();
        }
        switch (word.getWordCase()) {
            case START -> {
                StepStanding now =
                        host.start(mine, word.getStep(), word.getStart(), Optional.empty());
                if (now.getState() == StepStanding.State.RUNNING) {
                    hosted.put(new Hosted(mine, word.getStep()), word.getFromRank());
                }
                tell(mine, word.getFromRank(), word.getStep(), now);
            }
            case LOOK ->
                    tell(
                            mine,
                            word.getFromRank(),
                            word.getStep(),
                            host.look(mine, word.getStep(), word.getLook()));
            case STOP -> host.stop(mine, word.getStep(), word.getStop().getKill());
            case SIGNAL -> host.signal(mine, word.getStep(), word.getSignal());
            case REQUEUES -> {}
            case STANDING -> {
                for (StepRun run :
                        scripts.get(mine) instanceof ScriptSteps steps
                                ? steps.runs()
                                : List.<StepRun>of()) {
                    if (run.is(mine, word.getStep())) {
                        run.heard(now(), word.getFromRank(), word.getStanding());
                    }
                }
            }
            case WORD_NOT_SET -> LOG.debug("a word of a newer version is ignored");
        }
    }

    /// {@return whether a part that ran here for somebody else has ended, and he was told}
    private boolean report(Hosted part, int toRank) {
        StepStanding now = host.look(part.worker(), part.step());
        boolean over = now.getState() != StepStanding.State.RUNNING;
        if (over) {
            tell(part.worker(), toRank, part.step(), now);
        }
        return over;
    }

    private void tell(WorkerKey from, int toRank, int step, StepStanding standing) {
        gang.accept(
                GangWord.newBuilder()
                        .setJobId(from.jobId())
                        .setEpoch(from.epoch())
                        .setFromRank(from.rank())
                        .setToRank(toRank)
                        .setStep(step)
                        .setStanding(standing)
                        .build());
    }

    void close() {
        thread.shutdown();
    }
}
