package io.stoker.control.decide;

import io.stoker.control.node.StartRefusals;
import io.stoker.control.state.Attempt;
import io.stoker.control.state.ClusterState;
import io.stoker.control.state.Job;
import io.stoker.control.state.Node;
import io.stoker.control.state.Worker;
import io.stoker.model.Cause;
import io.stoker.model.FailureRules;
import io.stoker.model.FailureRules.Action;
import io.stoker.model.FailureRules.Rule;
import io.stoker.model.JobKind;
import io.stoker.model.JobState;
import io.stoker.model.WorkerExit;
import io.stoker.model.capacity.Realm;
import io.stoker.model.command.Command;
import io.stoker.model.command.Rejection;
import io.stoker.model.event.Event;
import io.stoker.model.feature.AutomaticHold;
import io.stoker.model.gang.WorkerSize;
import io.stoker.model.level.ClusterFeature;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Decisions about jobs whose attempt failed: another try, a hold, or the end.
final class FailureDecisions {
    private static final int GPU_FAULTS_BEFORE_HOLD = 3;

    private FailureDecisions() {}

    /// {@return whether a gang goes on without a worker that failed so}
    static boolean goesOnWithout(ClusterState state, Worker worker, WorkerExit exit) {
        Job job = worker.job();
        return !job.spec().failures().killsOnBadExit()
                && exit.cause().blame() == Cause.Blame.JOB
                && !(mayTryElsewhere(worker.attempt(), exit)
                        && StartRefusals.add(
                                state,
                                state.lastAt(),
                                job,
                                worker.allocation().nodeId(),
                                new ArrayList<>()));
    }

    /// {@return the worker that speaks for a gang whose last worker ends now: the one with the
    /// highest exit code, as with Slurm}
    static Worker worst(Attempt attempt, Worker last, WorkerExit exit) {
        Worker worst = last;
        int code = exit.code();
        for (Worker worker : attempt.workers()) {
            if (!worker.left()
                    && worker.exit() != null
                    && worker.exit().code() > code
                    && worker.awaited()) {
                worst = worker;
                code = worker.exit().code();
            }
        }
        return worst;
    }

    /// How a failed attempt ends, and the events that follow for its job.
    record Failure(Cause cause, String message, List<Event> consequences) {}

    /// Decides whether a failure of a live attempt is the job's or a node's.
    ///
    /// @param maxRetries the job's, or those of the role that failed
    static Failure judge(
            ClusterState state,
            long at,
            Attempt attempt,
            WorkerExit exit,
            String message,
            int nodeId,
            int maxRetries) {
        Job job = attempt.job();
        var events = new ArrayList<Event>();
        if (mayTryElsewhere(attempt, exit) && StartRefusals.add(state, at, job, nodeId, events)) {
            tryElsewhere(state, job, nodeId, events);
            String node = state.node(nodeId) instanceof Node one ? one.spec().name() : "";
            return new Failure(
                    Cause.NODE, "node %s could not start it: %s".formatted(node, message), events);
        }
        if (MissingSecrets.explains(state, job, exit)) {
            MissingSecrets.await(state, job, events);
            return new Failure(Cause.REQUEUED, message, events);
        }
        Optional<Node> silent =
                LeaseDecisions.silentPeer(state, attempt, exit.cause())
                        .filter(_ -> !OwnWish.isLast(job, exit));
        if (silent.isPresent()) {
            String why =
                    "node %s is unreachable; %s".formatted(silent.get().spec().name(), message);
            after(
                    state,
                    at,
                    job,
                    new WorkerExit(exit.code(), Cause.NODE, why),
                    why,
                    silent.get().id(),
                    events);
            return new Failure(Cause.NODE, why, events);
        }
        after(state, at, job, exit, message, nodeId, maxRetries, events);
        return new Failure(exit.cause(), message, events);
    }

    /// A gang that must not run again after a node's failure may have begun on its other nodes.
    private static boolean mayTryElsewhere(Attempt attempt, WorkerExit exit) {
        if (!exit.refused() || lacksAccount(exit)) {
            return false;
        }
        Action action =
                attempt.job()
                        .spec()
                        .failures()
                        .ruleFor(new WorkerExit(exit.code(), Cause.NODE, ""))
                        .map(Rule::action)
                        .orElse(Action.RETRY);
        return attempt.size() == 1 || action != Action.FAIL && action != Action.HOLD;
    }

    private static void tryElsewhere(ClusterState state, Job job, int nodeId, List<Event> events) {
        events.add(new Event.JobRequeued(job.id(), Cause.NODE, job.retries(), 0, -1));
        SpareDecisions.replace(state, job, nodeId, events);
    }

    /// Adds what follows for a job whose live attempt ends by a failure.
    ///
    /// @param nodeId the node that failed it, -1 when nobody can tell
    static void after(
            ClusterState state,
            long at,
            Job job,
            WorkerExit exit,
            String message,
            int nodeId,
            List<Event> events) {
        after(state, at, job, exit, message, nodeId, job.spec().retries().maxRetries(), events);
    }

    private static void after(
            ClusterState state,
            long at,
            Job job,
            WorkerExit exit,
            String message,
            int nodeId,
            int maxRetries,
            List<Event> events) {
        if (exit.cause() == Cause.REQUEUED) {
            OwnWish.again(job, at, exit.code(), events);
            return;
        }
        FailureRules rules = job.spec().failures();
        Optional<Rule> rule = rules.ruleFor(exit);
        Action action = rule.map(Rule::action).orElse(Action.RETRY);
        int avoided = rules.avoidsNodes() || action == Action.AVOID_NODE ? nodeId : -1;
        if (state.has(ClusterFeature.REFUSED_NODES)
                && lacksAccount(exit)
                && action != Action.FAIL
                && action != Action.HOLD) {
            refused(state, at, job, message, nodeId, events);
            return;
        }
        if (noNodeHasAccount(state, job, exit, nodeId)) {
            JobEnds.finish(job.id(), JobState.FAILED, exit.cause(), exit.code(), message, events);
            return;
        }
        if (stuck(job, at)) {
            String why =
                    "restarted %d times in a row without a new checkpoint; last: %s"
                            .formatted(rules.noProgressRestarts(), message);
            JobEnds.finish(job.id(), JobState.FAILED, exit.cause(), exit.code(), why, events);
            return;
        }
        switch (action) {
            case FAIL ->
                    JobEnds.finish(
                            job.id(), JobState.FAILED, exit.cause(), exit.code(), message, events);
            case HOLD -> {
                events.add(new Event.JobRequeued(job.id(), exit.cause(), 0, 0, avoided));
                events.add(new Event.JobHeld(job.id(), AutomaticHold.FAILURE_RULE + word(exit)));
            }
            case RETRY, AVOID_NODE, IGNORE ->
                    again(state, at, job, exit, message, nodeId, avoided, maxRetries, events);
        }
    }

    /// A node lacks the job's account. No pause is needed, since the next try is elsewhere.
    private static void refused(
            ClusterState state, long at, Job job, String message, int nodeId, List<Event> events) {
        Optional<String> end = StartRefusals.addMissingAccount(state, at, job, nodeId, events);
        if (end.isPresent()) {
            String why = message + "; " + end.get();
            JobEnds.finish(
                    job.id(), JobState.FAILED, Cause.NODE, WorkerExit.NO_ACCOUNT, why, events);
        } else {
            tryElsewhere(state, job, nodeId, events);
        }
    }

    /// Without `REFUSED_NODES`, a job gives up when placement returns to a node that has refused it
    /// twice, or when every attempt that the state keeps was refused.
    private static boolean noNodeHasAccount(
            ClusterState state, Job job, WorkerExit exit, int nodeId) {
        int level = state.featureLevel();
        if (!ClusterFeature.ACCOUNT_REFUSAL_LIMITS.isOn(level)
                || ClusterFeature.REFUSED_NODES.isOn(level)
                || !lacksAccount(exit)) {
            return false;
        }
        List<Integer> refusedBy =
                job.attempts().stream()
                        .filter(attempt -> !attempt.live())
                        .flatMap(attempt ->
                                attempt.workers().stream()
                                        .filter(worker -> lacksAccount(worker.exit()))
                                        .limit(1))
                        .map(worker -> worker.allocation().nodeId())
                        .toList();
        return Collections.frequency(refusedBy, nodeId) >= 2
                || refusedBy.size() >= Job.ATTEMPTS_KEPT - 1;
    }

    private static boolean lacksAccount(@Nullable WorkerExit exit) {
        return exit != null && exit.cause() == Cause.NODE && exit.code() == WorkerExit.NO_ACCOUNT;
    }

    private static String word(WorkerExit exit) {
        return exit.cause() == Cause.USER_ERROR
                ? "exit code " + exit.code()
                : exit.cause().name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }

    private static void again(
            ClusterState state,
            long at,
            Job job,
            WorkerExit exit,
            String message,
            int nodeId,
            int avoided,
            int maxRetries,
            List<Event> events) {
        if (exit.cause().blame() == Cause.Blame.INFRASTRUCTURE) {
            long pauseMillis = pauseMillis(job, at);
            long until = pauseMillis == 0 ? 0 : at + pauseMillis;
            events.add(
                    new Event.JobRequeued(job.id(), exit.cause(), job.retries(), until, avoided));
            if (until == 0) {
                SpareDecisions.replace(state, job, nodeId, events);
            }
            return;
        }
        if (exit.cause() == Cause.OUT_OF_MEMORY && wasSizedDown(state, job)) {
            events.add(new Event.JobRequeued(job.id(), exit.cause(), job.retries(), 0, -1));
            return;
        }
        long window = job.spec().failures().windowMillis();
        int before = window > 0 && at - job.retriesSince() >= window ? 0 : job.retries();
        if (before >= maxRetries || OwnWish.isLast(job, exit)) {
            JobEnds.finish(job.id(), JobState.FAILED, exit.cause(), exit.code(), message, events);
            return;
        }
        int retry = before + 1;
        int vain = Math.min(retry, failuresInVain(job, retry));
        long backoffMillis = vain == 0 ? 0 : job.spec().retries().backoffMillis(vain);
        long until = backoffMillis == 0 ? 0 : at + backoffMillis;
        events.add(new Event.JobRequeued(job.id(), exit.cause(), retry, until, avoided));
    }

    /// {@return whether `rightSize` gave the last attempt less than an earlier one had} It gives
    /// that back after the first lack of memory.
    private static boolean wasSizedDown(ClusterState state, Job job) {
        if (!state.has(ClusterFeature.LOWERED_SIZE_RETRIES)
                || WorkerSize.optedIn(job.spec()).isEmpty()) {
            return false;
        }
        List<Attempt> all = job.attempts();
        WorkerSize last = all.getLast().largestWorker();
        return all.stream().noneMatch(one -> one.cause() == Cause.OUT_OF_MEMORY)
                && all.stream()
                        .map(Attempt::largestWorker)
                        .anyMatch(one ->
                                one.memoryMib() > last.memoryMib()
                                        || one.gpuMilli() > last.gpuMilli());
    }

    /// {@return failures since the job last saved a checkpoint, with the one that is decided now}
    /// Pauses are for what fails at once, again and again. A job that got further goes on at once;
    /// its retries still bound it.
    ///
    /// @param all the answer for a job that never saved, or so long ago that nobody knows
    private static int failuresInVain(Job job, int all) {
        if (job.spec().failures().settledMillis() == 0 || job.checkpoints().newest().isEmpty()) {
            return all;
        }
        long savedIn = job.checkpoints().newest().get().epoch();
        int vain = 0;
        for (Attempt attempt : job.attempts()) {
            boolean failed = attempt.cause() == null || attempt.cause().blame() == Cause.Blame.JOB;
            vain += attempt.epoch() > savedIn && failed ? 1 : 0;
        }
        return vain >= Job.ATTEMPTS_KEPT ? all : vain;
    }

    /// {@return the pause before a job goes on whose place failed it} None after one failure, or
    /// after an attempt that ran for long or saved something: it is not the job's fault. But what
    /// fails in a row is tried ever more rarely: there may be no good place left, or the job itself
    /// breaks them.
    private static long pauseMillis(Job job, long at) {
        long settledMillis = job.spec().failures().settledMillis();
        int quick = 0;
        for (Attempt attempt : job.attempts().reversed()) {
            boolean ended = attempt.live() || failedByItsPlace(attempt.cause());
            if (!ended
                    || ranMillis(attempt, at) >= settledMillis
                    || savedMillis(job, attempt, at) > 0) {
                break;
            }
            quick++;
        }
        if (quick >= Job.ATTEMPTS_KEPT) {
            return job.spec().retries().maxBackoffMillis();
        }
        return quick < 2 ? 0 : job.spec().retries().backoffMillis(quick - 1);
    }

    /// A program can cause a fatal Xid, such as 109, and would take one GPU after another out of
    /// service. A job's own rule for GPU faults decides instead.
    ///
    /// @param events ends with what follows from a GPU fault of the live attempt
    static void holdIfItBreaksGpus(ClusterState state, long at, Job job, List<Event> events) {
        FailureRules rules = job.spec().failures();
        if (!state.has(ClusterFeature.GPU_FAULT_HOLDS)
                || job.spec().realm() != Realm.REAL
                || job.spec().kind() == JobKind.SERVICE
                || job.spec().workload().standsForPods()
                || !(events.getLast() instanceof Event.JobRequeued)
                || rules.ruleFor(new WorkerExit(0, Cause.GPU, "")).isPresent()) {
            return;
        }
        long places =
                job.attempts().reversed().stream()
                        .takeWhile(one ->
                                (one.live() || one.cause() == Cause.GPU)
                                        && one.startedAt() != 0
                                        && ranMillis(one, at) < rules.settledMillis()
                                        && savedMillis(job, one, at) == 0)
                        .map(one ->
                                one.workers().stream()
                                        .map(Worker::allocation)
                                        .map(held -> held.nodeId() + "/" + held.gpuMask())
                                        .sorted()
                                        .toList())
                        .distinct()
                        .count();
        if (places >= GPU_FAULTS_BEFORE_HOLD) {
            events.add(
                    new Event.JobHeld(
                            job.id(), AutomaticHold.FAILURE_RULE + "repeated GPU faults"));
        }
    }

    private static boolean failedByItsPlace(@Nullable Cause cause) {
        return cause == Cause.NODE || cause == Cause.GPU || cause == Cause.NETWORK;
    }

    private static long ranMillis(Attempt attempt, long at) {
        return attempt.startedAt() == 0
                ? 0
                : (attempt.live() ? at : attempt.endedAt()) - attempt.startedAt();
    }

    /// {@return whether it was restarted as often as it may without a new checkpoint} Attempts that
    /// ended for no failure say nothing.
    private static boolean stuck(Job job, long at) {
        int allowed = job.spec().failures().noProgressRestarts();
        if (allowed == 0) {
            return false;
        }
        int fruitless = 0;
        for (Attempt attempt : job.attempts().reversed()) {
            if (attempt.live()
                    || failedByItsPlace(attempt.cause()) && !attempt.wasRefused()
                    || attempt.cause() != null && attempt.cause().blame() == Cause.Blame.JOB) {
                if (savedMillis(job, attempt, at) > 0) {
                    break;
                }
                fruitless++;
            }
        }
        return fruitless > allowed;
    }

    static long savedMillis(Job job, Attempt attempt, long at) {
        return attempt.live() && job.checkpoints().newest().isEmpty()
                ? job.spec()
                        .checkpoint()
                        .savedMillis(job.keptMillis(), ranMillis(attempt, at), false)
                : attempt.savedMillis();
    }

    static Decision endHung(ClusterState state, Command.EndHungAttempt c) {
        Job job = state.jobs().get(c.jobId());
        Attempt attempt = job == null ? null : job.liveAttempt();
        if (job == null || attempt == null || attempt.epoch() != c.epoch()) {
            return Decision.refused(new Rejection.StaleEpoch(c.jobId(), c.epoch()));
        }
        if (job.spec().failures().hangMillis() == 0 && attempt.roster().closed().isEmpty()) {
            return Decision.nothing("job %d may be silent".formatted(job.id()));
        }
        int nodeId = attempt.size() == 1 ? attempt.members().getFirst().allocation().nodeId() : -1;
        var exit = new WorkerExit(0, Cause.HANG, c.message());
        Failure failure =
                judge(
                        state,
                        c.at(),
                        attempt,
                        exit,
                        c.message(),
                        nodeId,
                        job.spec().retries().maxRetries());
        var events =
                new ArrayList<>(
                        JobEnds.endAttempt(job, attempt, failure.cause(), failure.message()));
        events.addAll(failure.consequences());
        return Decision.done(events, job.id());
    }

    static Decision straggler(ClusterState state, Command.ReportStraggler c) {
        Job job = state.jobs().get(c.jobId());
        Attempt attempt = job == null ? null : job.liveAttempt();
        if (job == null
                || attempt == null
                || attempt.epoch() != c.epoch()
                || !attempt.hasWorker(c.rank())) {
            return Decision.refused(new Rejection.StaleEpoch(c.jobId(), c.epoch()));
        }
        return Decision.done(
                List.of(
                        new Event.StragglerFound(
                                job.id(), c.epoch(), c.rank(), c.stepMicros(), c.medianMicros())),
                job.id());
    }
}
