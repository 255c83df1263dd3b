package io.stoker.control.forecast;

import io.stoker.control.Brain;
import io.stoker.control.BrainConfig;
import io.stoker.control.Effect;
import io.stoker.control.Input;
import io.stoker.control.Outcome;
import io.stoker.control.decide.ReplacementDecisions;
import io.stoker.control.state.Attempt;
import io.stoker.control.state.ClusterState;
import io.stoker.control.state.Forks;
import io.stoker.control.state.Job;
import io.stoker.control.state.Node;
import io.stoker.control.state.Worker;
import io.stoker.model.JobSpec;
import io.stoker.model.StopRules;
import io.stoker.model.WorkerExit;
import io.stoker.model.capacity.Realm;
import io.stoker.model.command.Command;
import io.stoker.model.command.RecoveryCommand.ReportWorkerJoined;
import io.stoker.model.command.ReportTrial;
import io.stoker.model.event.Event;
import io.stoker.model.node.NodeState;
import io.stoker.model.search.AssumedTrial;
import io.stoker.model.search.SearchRules;
import io.stoker.model.worker.Order;
import io.stoker.scheduler.job.RunningGang;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/// One forecast: the shipped brain on a fork of the state, in virtual time, with nodes that never
/// fail and run times that are known or drawn. It plans, the next run ends, it plans again, until
/// the jobs that were asked for have started, or all work is done.
///
/// Workers start and stop at once. No job comes but those that it is told of: generator and
/// schedules are off. Nodes that are away stay away, and real workers that have outlived KILL stay
/// too.
public final class ForecastRun {

    /// Times further away than this are as good as never, ms: a year.
    private static final long HORIZON_MILLIS = 31_536_000_000L;

    private static final long NEVER = Long.MAX_VALUE / 4;

    /// The request of whoever waits for an answer; one at a time.
    private static final long ASKED = 1;

    /// The time that the end of a killed worker may take to be reported.
    private static final long KILL_MILLIS = 5_000;

    private final Brain brain;
    private final RunTimeDraws runTimes;
    private final ForecastEnds ends;
    private final long startAt;
    private final ArrayDeque<Command> proposals = new ArrayDeque<>();
    private final ArrayDeque<LaterJob> later = new ArrayDeque<>();
    private final Map<Long, Long> startedAt = new LinkedHashMap<>();

    /// Attempts that are in a long grace period, and are assumed to use it up.
    private final Set<Long> slowStops = new TreeSet<>();

    private Outcome answer = new Outcome.NotLeader();
    private Watcher watcher = Watcher.NOBODY;
    private long now;
    private long wakeAt = Long.MAX_VALUE;
    private long steps;
    private int refused;

    /// Learns of what happens in a run.
    public interface Watcher {

        /// Looks away.
        Watcher NOBODY =
                new Watcher() {
                    @Override
                    public void passes(long from, long until) {}

                    @Override
                    public void happens(long at, Event event) {}
                };

        /// Time is about to pass; everything that happened before has been told.
        void passes(long from, long until);

        void happens(long at, Event event);
    }

    /// @param fork a state of its own, which the run uses up
    /// @param runTimes how long its jobs run
    /// @param now when it begins, epoch ms
    public ForecastRun(ClusterState fork, RunTimeDraws runTimes, long now) {
        this.runTimes = runTimes;
        this.ends = new ForecastEnds(runTimes);
        this.startAt = now;
        this.now = now;
        Forks.dropLeases(fork);
        brain =
                new Brain(
                        new BrainConfig(
                                NEVER,
                                0,
                                NEVER,
                                NEVER,
                                false,
                                Integer.MAX_VALUE,
                                NEVER,
                                Long.MAX_VALUE),
                        fork);
    }

    /// Sets who is told of what happens. For before the run.
    public void watch(Watcher newWatcher) {
        watcher = newWatcher;
    }

    /// Submits jobs when their time has come; in the order of their times. For before the run.
    public void submitLater(List<LaterJob> jobs) {
        later.addAll(jobs);
    }

    /// Submits a job that is not there yet.
    ///
    /// @return its number
    long submit(JobSpec spec) {
        long id = brain.state().nextJobId();
        proposals.add(new Command.SubmitJob(now, spec, Optional.empty()));
        return id;
    }

    /// Runs until all of these jobs have their place, or nothing more happens, or the steps are
    /// used up.
    ///
    /// @return whether steps were left
    boolean run(Set<Long> wanted, long mostSteps) {
        lead();
        int missing = wanted.size();
        while (missing > 0) {
            settle(mostSteps);
            if (steps >= mostSteps) {
                return false;
            }
            missing = (int) wanted.stream().filter(id -> !startedAt.containsKey(id)).count();
            if (missing == 0 || !advance()) {
                return true;
            }
        }
        return true;
    }

    /// Runs until nothing more happens: all work is done, or what is left never starts or never
    /// ends.
    ///
    /// @param mostSteps inputs that the brain may take
    /// @return whether steps were left
    public boolean runOut(long mostSteps) {
        lead();
        do {
            settle(mostSteps);
            if (steps >= mostSteps) {
                return false;
            }
        } while (advance());
        return true;
    }

    /// What runs already ends as it would have.
    private void lead() {
        if (!brain.leading()) {
            brain.state()
                    .jobs()
                    .forEach(job -> {
                        Attempt live = job.liveAttempt();
                        if (live != null && live.startedAt() != 0) {
                            ends.runs(now, job, live);
                            live.roster()
                                    .open()
                                    .forEach(one -> joins(job.id(), live.epoch(), one.successor()));
                        }
                    });
            for (RunningGang gang : brain.state().scheduling().running().stopping()) {
                if (gang.job().spec().stop().graceMillis() > StopRules.DEFAULT.graceMillis()
                        && gang.expectedEndAt() > now) {
                    slowStops.add(gang.epoch());
                    ends.add(
                            new ForecastEnds.End(gang.expectedEndAt(), gang.epoch(), gang.jobId()));
                }
            }
            brain.step(now, new Input.Lead(), this::carryOut);
        }
    }

    private void settle(long mostSteps) {
        while (steps < mostSteps && (!proposals.isEmpty() || wakeAt <= now)) {
            if (proposals.isEmpty()) {
                steps++;
                wakeAt = Long.MAX_VALUE;
                brain.step(now, new Input.Wake(), this::carryOut);
            } else {
                commit(proposals.removeFirst(), 0);
            }
        }
    }

    private void commit(Command command, long requestId) {
        steps++;
        long index = brain.state().appliedIndex() + 1;
        brain.step(now, new Input.Committed(index, command, requestId), this::carryOut);
    }

    /// Goes to the next time at which something happens.
    private boolean advance() {
        long at = Math.min(wakeAt, ends.nextAt());
        at = later.isEmpty() ? at : Math.min(at, later.getFirst().at());
        if (at - startAt > HORIZON_MILLIS) {
            return false;
        }
        if (at > now) {
            watcher.passes(now, at);
            now = at;
        }
        ends.report(now, proposals);
        for (var end = ends.due(now); end.isPresent(); end = ends.due(now)) {
            end(end.get());
        }
        while (!later.isEmpty() && later.getFirst().at() <= now) {
            submit(later.removeFirst());
        }
        return true;
    }

    private void submit(LaterJob job) {
        commit(new Command.SubmitJob(now, job.spec(), Optional.empty()), ASKED);
        if (answer instanceof Outcome.Refused) {
            refused++;
        } else if (answer instanceof Outcome.Done done && job.runMillis().isPresent()) {
            runTimes.know(done.subject(), job.runMillis().getAsLong());
        }
    }

    private void end(ForecastEnds.End end) {
        Job job = brain.state().jobs().get(end.jobId());
        Attempt attempt = job == null ? null : job.attemptOf(end.epoch());
        if (attempt != null && (attempt.live() || slowStops.remove(end.epoch()))) {
            if (job != null && SearchRules.compares(job.spec().search())) {
                proposals.add(
                        new ReportTrial(
                                now,
                                job.id(),
                                end.epoch(),
                                AssumedTrial.report(job.id(), AssumedTrial.REPORTS)));
            }
            for (Worker worker : attempt.workers()) {
                if (!worker.exited()) {
                    exited(end.jobId(), end.epoch(), worker.rank());
                }
            }
        }
    }

    private void exited(long jobId, long epoch, int rank) {
        proposals.add(new Command.ReportWorkerExited(now, jobId, epoch, rank, WorkerExit.SUCCESS));
    }

    private void carryOut(Effect effect) {
        switch (effect) {
            case Effect.Propose e -> proposals.add(e.command());
            case Effect.Send e -> obey(e.order());
            case Effect.Publish e -> {
                observe(e.event());
                watcher.happens(now, e.event());
            }
            case Effect.WakeAt e -> wakeAt = Math.min(wakeAt, e.at());
            case Effect.Answer e -> answer = e.outcome();
            case Effect.Explain _, Effect.Recorded _ -> {}
        }
    }

    private void obey(Order order) {
        switch (order) {
            case Order.StartWorker start ->
                    proposals.add(
                            new Command.ReportWorkerStarted(
                                    now, start.jobId(), start.epoch(), start.allocation().rank()));
            case Order.TellGang _, Order.SetStopTime _, Order.AskToSave _ -> {}
            case Order.AssignWitnesses _,
                    Order.QueryWitness _,
                    Order.PullImage _,
                    Order.WarmSpare _ -> {}
            case Order.StopWorker stop -> {
                if (!slowStops.contains(stop.epoch()) && !isStuck(stop)) {
                    exited(stop.jobId(), stop.epoch(), stop.rank());
                }
            }
        }
    }

    private boolean isStuck(Order.StopWorker stop) {
        ClusterState state = brain.state();
        return state.node(stop.nodeId()) instanceof Node node
                && node.spec().realm() == Realm.REAL
                && (node.state() == NodeState.SUSPECT
                        || state.scheduling()
                                .running()
                                .find(stop.epoch())
                                .filter(gang -> !gang.overdue(startAt, KILL_MILLIS).isEmpty())
                                .isPresent());
    }

    private void observe(Event event) {
        if (event instanceof Event.GangPlaced placed) {
            startedAt.putIfAbsent(placed.jobId(), now);
            // An array starts with its first task.
            Job task = brain.state().jobs().get(placed.jobId());
            if (task != null && task.array() != null) {
                startedAt.putIfAbsent(task.array().id(), now);
            }
        } else if (event instanceof Event.JobStarted started) {
            Job job = brain.state().jobs().get(started.jobId());
            Attempt live = job == null ? null : job.liveAttempt();
            if (job != null && live != null) {
                ends.runs(now, job, live);
            }
        } else if (event instanceof Event.WorkerStarted started) {
            joins(started.jobId(), started.epoch(), started.rank());
        } else if (event instanceof Event.GangGrown grown) {
            resized(grown.jobId(), grown.joining().size());
        } else if (event instanceof Event.GangShrunk shrunk) {
            resized(shrunk.jobId(), -shrunk.leaving().size());
        }
    }

    /// A replacement is assumed to join as soon as it runs, and to end with the others.
    private void joins(long jobId, long epoch, int member) {
        Attempt live = ReplacementDecisions.live(brain.state(), jobId).orElse(null);
        if (live == null || member < 0) {
            return;
        }
        if (live.exited() > 0) {
            exited(jobId, epoch, member);
        } else if (!live.roster().hasJoined(member)) {
            proposals.add(new ReportWorkerJoined(now, jobId, epoch, member));
        }
    }

    private void resized(long jobId, int joined) {
        Job job = brain.state().jobs().get(jobId);
        Attempt live = job == null ? null : job.liveAttempt();
        if (job != null && live != null) {
            ends.resized(now, job, live, joined);
        }
    }

    /// {@return when each job that was placed got its place, epoch ms}
    public Map<Long, Long> startedAt() {
        return startedAt;
    }

    /// {@return what each drawn run time came from, by job}
    public Map<Long, RunTimeBasis> bases() {
        return runTimes.bases();
    }

    /// {@return jobs that came later and were refused}
    public int refused() {
        return refused;
    }

    /// {@return inputs that the brain took}
    public long steps() {
        return steps;
    }
}
