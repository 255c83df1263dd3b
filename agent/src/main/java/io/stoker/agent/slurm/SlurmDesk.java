package io.stoker.agent.slurm;

import io.stoker.agent.account.UserFiles;
import io.stoker.agent.core.WorkerKey;
import io.stoker.agent.process.ProcessWorkers;
import io.stoker.model.HostList;
import io.stoker.model.edge.Periodic;
import io.stoker.protocol.proto.GangWord;
import io.stoker.protocol.proto.SlurmAnswer;
import io.stoker.protocol.proto.SlurmAsk;
import io.stoker.protocol.proto.StepStanding;
import io.stoker.protocol.proto.StepStart;
import io.stoker.spec.sbatch.Misuse;
import io.stoker.spec.sbatch.MpiTypes;
import io.stoker.spec.sbatch.SrunOptions;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Where the commands of batch scripts are answered. Their folders are looked through a few times a
/// second while there are batch jobs; what is asked there is done by one thread.
public final class SlurmDesk implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SlurmDesk.class);
    private static final long LOOK_EVERY_MILLIS = 50;
    private static final Pattern PID = Pattern.compile("[1-9][0-9]{0,8}");

    private record Asked(WorkerKey script, long pid) {}

    private record Hosted(WorkerKey worker, int step) {}

    private final ProcessWorkers workers;
    private final StepHost host;
    private final Consumer<GangWord> gang;
    private final ThreadPoolExecutor thread;
    private final AtomicBoolean passing = new AtomicBoolean();
    private final ControllerAsks controller;
    private final Map<Asked, StepRun> runs = new HashMap<>();

    /// Parts that run here for an `srun` elsewhere, and the rank of its script.
    private final Map<Hosted, Integer> hosted = new HashMap<>();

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
        this.workers = workers;
        this.host = new StepHost(workers.steps(), tools);
        this.gang = gang;
        this.controller = new ControllerAsks(controller);
        this.thread =
                new ThreadPoolExecutor(
                        1,
                        1,
                        2,
                        TimeUnit.SECONDS,
                        new LinkedBlockingQueue<>(),
                        Thread.ofPlatform().daemon().name("stoker-steps").factory());
        thread.allowCoreThreadTimeOut(true);
        Periodic.schedule(
                timer, this::look, LOOK_EVERY_MILLIS, LOOK_EVERY_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void look() {
        if (!workers.asking().isEmpty()
                && !thread.isShutdown()
                && passing.compareAndSet(false, true)) {
            thread.execute(() -> {
                try {
                    pass(now());
                } catch (RuntimeException violation) {
                    LOG.error("unexpected error in a batch job", violation);
                } finally {
                    passing.set(false);
                }
            });
        }
    }

    private static long now() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }

    private void pass(long now) {
        workers.asking()
                .forEach((script, folder) -> {
                    try (DirectoryStream<Path> asks =
                            Files.newDirectoryStream(folder, SlurmDesk::isOfAProcess)) {
                        for (Path ask : asks) {
                            passAlone(now, script, ask);
                        }
                    } catch (IOException | DirectoryIteratorException gone) {
                        // The worker has just ended, or its disk is full; the next look tells.
                        LOG.debug("{}: {}", script, gone.toString());
                    }
                });
        try {
            controller.pass(now);
        } catch (IOException gone) {
            LOG.debug("a command's folder is gone: {}", gone.toString());
        }
        runs.keySet().removeIf(asked -> !workers.asking().containsKey(asked.script()));
        hosted.entrySet().removeIf(entry -> report(entry.getKey(), entry.getValue()));
    }

    /// A script can put there what it likes.
    private static boolean isOfAProcess(Path folder) {
        return PID.matcher(folder.getFileName().toString()).matches();
    }

    /// Whatever goes wrong with one command, neither its script nor others shall wait for it.
    private void passAlone(long now, WorkerKey script, Path folder) {
        Asked asked = new Asked(script, Long.parseLong(folder.getFileName().toString()));
        try {
            UserFiles files = workers.steps().files(script);
            try {
                pass(now, asked, folder, files);
            } catch (Misuse unreadable) {
                Ask.refuse(folder, files, "stoker: error: %s%n".formatted(unreadable.getMessage()));
            } catch (RuntimeException violation) {
                LOG.error("{}: a command could not be carried out", script, violation);
                runs.remove(asked);
                Ask.refuse(
                        folder,
                        files,
                        "stoker: error: a mistake of Stoker's own; the agent's log tells more\n");
            }
        } catch (IOException gone) {
            // The command has just ended, or the disk is full; the next look tells.
            LOG.debug("{}: {}", script, gone.toString());
        }
    }

    private void pass(long now, Asked asked, Path folder, UserFiles files)
            throws IOException, Misuse {
        StepRun run = runs.get(asked);
        if (run == null) {
            if (!Ask.ended(folder, files) && !controller.knows(folder)) {
                answer(asked, Ask.read(folder, files));
            }
            return;
        }
        if (run.pass(now)) {
            runs.remove(asked);
        }
    }

    private void answer(Asked asked, Ask ask) throws IOException {
        String name = ask.words().getFirst();
        Optional<SortedMap<String, String>> job = workers.steps().environment(asked.script());
        if (job.isEmpty()) {
            return; // The script has just ended, and with it who asked.
        }
        try {
            if (name.equals("srun")) {
                step(asked.script(), ask, job.get()).ifPresent(run -> runs.put(asked, run));
            } else {
                controller.take(asked.script(), ask, job.get());
            }
        } catch (Misuse misuse) {
            ask.end(1, "", "%s: error: %s%n".formatted(name, misuse.getMessage()));
        }
    }

    /// {@return the step of an `srun`; empty when the command was answered, or must be looked at
    /// again}
    ///
    /// @param job variables that the script was started with
    private Optional<StepRun> step(WorkerKey script, Ask ask, Map<String, String> job)
            throws IOException, Misuse {
        SrunOptions line =
                SrunOptions.parse(
                        ask.words().subList(1, ask.words().size()),
                        job.containsKey(SrunOptions.LENIENT));
        if (line.has("version", "help", "usage")) {
            ask.end(0, line.about(), "");
            return Optional.empty();
        }
        if (line.text("mpi").orElse("").equals("list")) {
            ask.end(0, MpiTypes.LIST, "");
            return Optional.empty();
        }
        if (script.rank() != 0) {
            throw new Misuse(
                    "steps are started from the node of the batch script, not from others");
        }
        List<String> hosts = HostList.names(job.getOrDefault("SLURM_JOB_NODELIST", ""));
        int perNode =
                Integer.parseInt(job.getOrDefault("SLURM_TASKS_PER_NODE", "1").split("\\D")[0]);
        Path root = Path.of("/proc", Long.toString(ask.pid()), "root");
        HostFiles files = new HostFiles(ask.files(), root, ask.directory(), ask.folder());
        SrunRequest request =
                SrunRequest.of(
                        files.expand(line, ask.environment()), hosts, perNode, ask.environment());
        Optional<StepStart> input = StepInput.of(ask, request);
        if (input.isEmpty()) {
            return Optional.empty();
        }
        StepStart common = MpiChoice.addTo(input.get(), ask, line, request, hosts);
        boolean resumed = ask.files().exists(ask.folder().resolve("step"));
        int number = number(ask);
        long graceMillis =
                1_000 * Long.parseLong(job.getOrDefault("STOKER_STOP_GRACE_SECONDS", "5"));
        // Where the command prints into the job's log, each worker keeps its own, unless the job's
        // output file is to hold everything.
        boolean relayed =
                job.containsKey("STOKER_RELAY_STEPS")
                        || !ask.printsInto(workers.steps().log(script).orElseThrow());
        StepPlan plan = StepPlan.of(ask, request, number, hosts, graceMillis, relayed, common);
        if (request.files().truncate() && !resumed) {
            plan.truncateFiles(root, ask.files());
        }
        return Optional.of(
                new StepRun(
                        ask,
                        script,
                        number,
                        plan,
                        host,
                        key -> workers.asking().containsKey(key),
                        gang));
    }

    /// {@return the number of the step that an `srun` starts: the same when an agent after this one
    /// asks again}
    private static int number(Ask ask) throws IOException {
        Path given = ask.folder().resolve("step");
        if (ask.files().exists(given)) {
            return Integer.parseInt(ask.files().text(given, Ask.MAX_NOTE_BYTES).strip());
        }
        Path last = ask.folder().resolveSibling("steps");
        int number =
                ask.files().exists(last)
                        ? Integer.parseInt(ask.files().text(last, Ask.MAX_NOTE_BYTES).strip())
                        : 0;
        ask.files().replace(last, (number + 1) + "\n");
        ask.files().replace(given, number + "\n");
        return number;
    }

    private interface Taking {
        void run() throws IOException;
    }

    private void later(Taking what) {
        if (thread.isShutdown()) {
            return;
        }
        thread.execute(() -> {
            try {
                what.run();
            } catch (IOException diskFull) {
                LOG.warn("a command of a batch job was not answered: {}", diskFull.toString());
            }
        });
    }

    /// Takes what the agent of another worker of a gang says.
    public void heard(GangWord word) {
        if (word.hasRequeues()) {
            // At once: the order to stop comes next.
            workers.steps()
                    .requeues(new WorkerKey(word.getJobId(), word.getEpoch(), word.getToRank()));
        }
        later(() -> take(word));
    }

    /// Takes an answer of the controller.
    public void heard(SlurmAnswer answer) {
        later(() -> controller.answered(answer));
    }

    private void take(GangWord word) throws IOException {
        WorkerKey mine = new WorkerKey(word.getJobId(), word.getEpoch(), word.getToRank());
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
                for (StepRun run : new ArrayList<>(runs.values())) {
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

    @Override
    public void close() {
        thread.shutdown();
    }
}
