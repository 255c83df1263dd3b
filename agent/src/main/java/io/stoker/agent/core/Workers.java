package io.stoker.agent.core;

import io.stoker.agent.core.AgentAction.Level;
import io.stoker.agent.core.AgentAction.Message;
import io.stoker.agent.core.AgentAction.Stage;
import io.stoker.model.Cause;
import io.stoker.model.JobSpec;
import io.stoker.model.WorkerExit;
import io.stoker.model.Workload;
import io.stoker.model.checkpoint.CheckpointReport;
import io.stoker.model.checkpoint.SaveReason;
import io.stoker.model.feature.RoleJobs;
import io.stoker.model.gang.LostAfter;
import io.stoker.model.identity.Timeline.Fork;
import io.stoker.model.worker.Order;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/// The workers of one agent: their starts, stops, checkpoints and ends. One writer.
///
/// A worker is *launched* by an order, *up* once its process exists, possibly *stopping*, and then
/// *ended*. A stop goes through notice, `TERM` and `KILL`; a later order can shorten it, but never
/// lengthen it. This class does no I/O: it puts actions and reports into the [Outbox], and the
/// shell tells it what came of them.
///
/// Orders may come twice, late or after a restart, so a worker starts at most once. A repeated
/// order gets the earlier report again, an order of an older epoch is ignored, and one of a newer
/// epoch stops the job's older workers. Starts and ends are stored, and the next agent gets them as
/// its [Predecessor]. Without a leader, workers run until the [Lease] ends, because only then may
/// the cluster start them elsewhere.
final class Workers {
    private static final int MOST_REMEMBERED_ENDS = 50_000;
    private static final int MOST_REMEMBERED_EPOCHS = 100_000;

    final Deadlines deadlines;

    private final Outbox out;
    private final Lease lease;
    private final Witnesses witnesses;
    private final Map<WorkerKey, HeldWorker> workers = new TreeMap<>();
    private final Set<WorkerKey> stopping = new LinkedHashSet<>();
    private final Recent<Long, Long> newestEpochs = new Recent<>(MOST_REMEMBERED_EPOCHS);
    private final Recent<WorkerKey, WorkerExit> ends = new Recent<>(MOST_REMEMBERED_ENDS);

    /// The next end of a lease or a limit, as of the last step.
    private long nextLimitAt = Long.MAX_VALUE;

    Workers(long now, Outbox out, Lease lease, Witnesses witnesses, Predecessor left) {
        this.out = out;
        this.deadlines = new Deadlines(out);
        this.lease = lease;
        this.witnesses = witnesses;
        left.newestEpochs().forEach(newestEpochs::put);
        left.ends().forEach(ends::put);
        left.running()
                .forEach((key, found) -> {
                    HeldWorker worker =
                            new HeldWorker(
                                    found.checkpointSignal(), false, 0, found.failureMillis());
                    worker.up = true;
                    worker.pid = found.pid();
                    worker.first = key.rank() == 0;
                    worker.limits = left.limits().getOrDefault(key, WorkerLimits.NONE);
                    workers.put(key, worker);
                    newestEpochs.put(key.jobId(), key.epoch());
                    out.report(now, report -> new Message.Started(key, found.pid(), report));
                });
    }

    boolean isEmpty() {
        return workers.isEmpty();
    }

    /// Forgets ended workers whose numbers the cluster hands out again.
    void forget(Fork fork) {
        ends.oldestFirst().keySet().removeIf(key -> key.beyond(fork));
        newestEpochs
                .oldestFirst()
                .entrySet()
                .removeIf(job -> fork.excludes(job.getKey(), job.getValue()));
        out.reports.forget(fork);
    }

    boolean has(WorkerKey key) {
        return workers.containsKey(key);
    }

    List<WorkerKey> keys() {
        return List.copyOf(workers.keySet());
    }

    long leaseEndsAt() {
        return lease.none() ? Long.MAX_VALUE : lease.killAt();
    }

    long wakeAt() {
        long at = Math.min(nextLimitAt, deadlines.wakeAt());
        for (WorkerKey key : stopping) {
            at = Math.min(at, worker(key).nextStageAt());
        }
        return at;
    }

    void passTime(long now) {
        watchLease(now);
        if (!out.registered && witnesses.confirmed()) {
            workers.forEach((key, worker) -> enforceLimit(now, key, worker));
        }
        for (WorkerKey key : List.copyOf(stopping)) {
            pressOn(now, key);
        }
        deadlines.passTime(now);
    }

    void start(long now, AgentInput.StartOrdered ordered) {
        Order.StartWorker order = RoleJobs.ofWorker(ordered.order());
        WorkerKey key = new WorkerKey(order.jobId(), order.epoch(), order.allocation().rank());
        // An agent that was frozen reads old orders: its node was given up, and the job runs
        // elsewhere.
        if (!lease.none() && now >= lease.ordersUntil()) {
            out.note(Level.WARN, "ignored the start of " + key + ": this node's lease is over");
            return;
        }
        long newest = newestEpochs.find(key.jobId()).orElse(Long.MIN_VALUE);
        if (key.epoch() < newest) {
            out.note(Level.WARN, "ignored the start of " + key + ": epoch " + newest + " is newer");
            return;
        }
        if (key.epoch() > newest) {
            if (newest != Long.MIN_VALUE) {
                endOlderThan(now, key);
            }
            newestEpochs.put(key.jobId(), key.epoch());
        }
        HeldWorker known = workers.get(key);
        if (known != null) {
            if (known.up) {
                out.report(now, report -> new Message.Started(key, known.pid, report));
            }
            return;
        }
        Optional<WorkerExit> ended = ends.find(key);
        if (ended.isPresent()) {
            reportEnd(now, key, ended.get());
            return;
        }
        HeldWorker worker =
                new HeldWorker(
                        order.spec().stop().checkpointSignal(),
                        order.gang().nodes().size() == 1,
                        order.recovery().saveMillis(),
                        order.recovery().failureMillis());
        worker.see(order.gang(), key.rank());
        worker.limitMillis = order.spec().time().limitMillis();
        worker.limits = limits(now, order.spec(), ordered.deadlineMillis());
        workers.put(key, worker);
        boolean process = !(order.spec().workload() instanceof Workload.Builtin);
        out.add(new AgentAction.RememberStart(key, process));
        if (worker.limits.extraMillis() > 0) {
            // A slow start outlasts a silence too: the rest of its gang may run already.
            out.add(new AgentAction.RememberLimits(key, worker.limits));
        }
        out.add(new AgentAction.Launch(order));
        deadlines.launched(now, key);
    }

    void progress(long now, AgentInput.Progress progress) {
        if (has(progress.key())) {
            switch (progress) {
                case AgentInput.StartWaits step -> deadlines.starting(now, step);
                case AgentInput.ProgramRuns(WorkerKey key) -> deadlines.started(key);
                case AgentInput.StopWaits step -> deadlines.stopping(now, step);
            }
        }
    }

    private static WorkerLimits limits(long now, JobSpec job, long deadlineMillis) {
        return new WorkerLimits(
                plus(now, deadlineMillis),
                Cause.DEADLINE,
                job.stop().graceMillis(),
                job.stop().leadMillis(),
                Lease.usable(LostAfter.millis(job)));
    }

    private void endOlderThan(long now, WorkerKey key) {
        for (WorkerKey other : List.copyOf(workers.keySet())) {
            if (other.jobId() == key.jobId() && other.epoch() < key.epoch()) {
                ask(now, other, Cause.NODE, 0);
            }
        }
    }

    void stop(long now, AgentInput.StopOrdered ordered) {
        WorkerKey key = ordered.key();
        if (workers.containsKey(key)) {
            ask(now, key, ordered.cause(), ordered.graceMillis());
            return;
        }
        WorkerExit exit =
                ends.find(key)
                        .orElseGet(() ->
                                new WorkerExit(
                                        143, ordered.cause(), "it was not running on this node"));
        reportEnd(now, key, exit);
    }

    /// {@return whether the worker was not being stopped before}
    boolean stopStray(long now, WorkerKey key, long graceMillis) {
        HeldWorker worker = worker(key);
        boolean first = worker.stopCause.isEmpty();
        ask(now, key, Cause.NODE, graceMillis);
        return first;
    }

    /// A worker that this node does not have was told to stop, or is yet to be started with the new
    /// gang.
    void gangChanged(AgentInput.GangChanged changed) {
        if (workers.get(changed.key()) instanceof HeldWorker worker) {
            worker.see(changed.gang(), changed.key().rank());
            out.add(new AgentAction.ShowGang(changed.key(), changed.gang()));
        }
    }

    void stopTimeChanged(long now, AgentInput.StopTimeChanged changed) {
        if (workers.get(changed.key()) instanceof HeldWorker worker) {
            WorkerLimits old = worker.limits;
            worker.limitMillis = 0;
            worker.limits =
                    new WorkerLimits(
                            plus(now, changed.leftMillis()),
                            changed.cause(),
                            old.graceMillis(),
                            old.leadMillis(),
                            old.extraMillis());
            worker.askedBeforeLimit &= now >= worker.limits.saveAt();
            if (worker.up && old.stopAt() != worker.limits.stopAt()) {
                out.add(new AgentAction.RememberLimits(changed.key(), worker.limits));
            }
        }
    }

    /// Begins to stop a worker, or makes a stop that has begun shorter; never makes it longer.
    private void ask(long now, WorkerKey key, Cause cause, long graceMillis) {
        HeldWorker worker = worker(key);
        if (worker.stopCause.isPresent()) {
            worker.hurry(now, graceMillis);
            return;
        }
        stopping.add(key);
        deadlines.abort(
                now, key, new WorkerExit(143, cause, "it was stopped before its program started"));
        if (worker.stop(now, cause, graceMillis)) {
            tell(key, Stage.NOTICE, cause, worker.termAt - now);
        }
    }

    /// The first of a gang speaks for all: where it does not listen, nobody saves.
    void noticeUnheard(long now, WorkerKey key) {
        HeldWorker worker = workers.get(key);
        if (worker == null) {
            return;
        }
        worker.noticeUnheard(now);
        if (worker.first) {
            remember(
                    now,
                    key,
                    CheckpointReport.without(
                            CheckpointReport.Outcome.UNANSWERED,
                            "no process of it handles the signal that asks it to save"));
        }
    }

    void askToSave(long now, AgentInput.SaveOrdered ordered) {
        HeldWorker worker = workers.get(ordered.key());
        if (worker != null && worker.mayBeAsked()) {
            worker.asked(now, ordered.leftMillis());
            worker.askedBeforeLimit |= ordered.why() == SaveReason.TIME_LIMIT;
            out.add(new AgentAction.AskToSave(ordered.key(), ordered.why(), ordered.leftMillis()));
        }
    }

    void up(long now, AgentInput.WorkerUp up) {
        HeldWorker worker = workers.get(up.key());
        if (worker == null || worker.up) {
            return;
        }
        worker.up = true;
        worker.pid = up.pid();
        deadlines.started(up.key());
        worker.limits = worker.limits.started(now, worker.limitMillis);
        if (worker.limits.any()) {
            out.add(new AgentAction.RememberLimits(up.key(), worker.limits));
        }
        out.report(now, report -> new Message.Started(up.key(), up.pid(), report));
    }

    void down(long now, WorkerKey key, WorkerExit exit) {
        HeldWorker worker = workers.remove(key);
        if (worker == null) {
            return;
        }
        stopping.remove(key);
        deadlines.ended(key);
        reportEnd(now, key, worker.ended(exit));
    }

    private void reportEnd(long now, WorkerKey key, WorkerExit exit) {
        ends.put(key, exit);
        long number = out.report(now, report -> new Message.Exited(key, exit, report));
        out.add(new AgentAction.RememberExit(key, exit, number));
    }

    private void remember(long now, WorkerKey key, CheckpointReport one) {
        long number = out.report(now, report -> new Message.Checkpoint(key, one, report));
        out.add(new AgentAction.RememberCheckpoint(key, one, number));
    }

    void said(long now, AgentInput.WorkerSaid said) {
        Optional<HeldWorker> worker = Optional.ofNullable(workers.get(said.key()));
        long endsAt =
                worker.map(held -> Math.min(held.lostAt, plus(leaseEndsAt(), extraMillis(held))))
                        .orElse(leaseEndsAt());
        for (CheckpointReport heard : said.checkpoints()) {
            if (worker.filter(held -> held.removed).isPresent()) {
                out.note(
                        Level.INFO, "ignored a checkpoint of " + said.key() + ": it left its gang");
                continue;
            }
            // By then the job may have run elsewhere. What was only read late is still good.
            if (now - heard.agoMillis() >= endsAt) {
                out.note(
                        Level.WARN,
                        "ignored a checkpoint of " + said.key() + ": its lease was over");
                continue;
            }
            CheckpointReport one = worker.map(held -> held.heard(now, heard)).orElse(heard);
            remember(now, said.key(), one);
        }
        out.add(new AgentAction.RememberRead(said.key(), said.readTo()));
        if (!said.checkpoints().isEmpty()) {
            worker.flatMap(HeldWorker::advice)
                    .ifPresent(best -> out.add(new AgentAction.Advise(said.key(), best)));
        }
    }

    void expire(long now, WorkerKey key) {
        if (workers.get(key) instanceof HeldWorker worker) {
            worker.leaseExpired(lease.cause(now));
            ask(now, key, Cause.NODE, 0);
        }
    }

    void watchLease(long now) {
        nextLimitAt = lease.none() || workers.isEmpty() ? Long.MAX_VALUE : lease.termAt();
        if (now < nextLimitAt) {
            return;
        }
        nextLimitAt = Long.MAX_VALUE;
        int stopped = 0;
        for (WorkerKey key : keys()) {
            HeldWorker worker = worker(key);
            long extraMillis = extraMillis(worker);
            if (now < lease.termAt() + extraMillis) {
                nextLimitAt = Math.min(nextLimitAt, lease.termAt() + extraMillis);
            } else if (worker.lostAt == Long.MAX_VALUE) {
                worker.lostAt = lease.killAt() + extraMillis;
                worker.leaseExpired(lease.cause(now));
                ask(now, key, Cause.NODE, Math.max(0, worker.lostAt - now));
                stopped++;
            }
        }
        if (stopped > 0) {
            out.note(
                    Level.ERROR,
                    "%s: stopping %d workers, because the lease of %d ms is over"
                            .formatted(lease.cause(now), stopped, lease.millis()));
        }
    }

    /// A leader that knows no witnesses of this node does not wait for `lostAfter` either.
    private long extraMillis(HeldWorker worker) {
        return witnesses.confirmed() ? worker.limits.extraMillis() : 0;
    }

    private void enforceLimit(long now, WorkerKey key, HeldWorker worker) {
        WorkerLimits limits = worker.limits;
        if (!worker.up || worker.stopCause.isPresent()) {
            return;
        }
        if (now >= limits.stopAt()) {
            out.note(
                    Level.INFO,
                    "stopping %s without a controller: %s".formatted(key, limits.cause()));
            ask(now, key, limits.cause(), limits.graceMillis());
            return;
        }
        if (!worker.askedBeforeLimit && now >= limits.saveAt()) {
            worker.askedBeforeLimit = true;
            askToSave(
                    now,
                    new AgentInput.SaveOrdered(key, SaveReason.TIME_LIMIT, limits.stopAt() - now));
        }
        long saveAt = worker.askedBeforeLimit ? Long.MAX_VALUE : limits.saveAt();
        nextLimitAt = Math.min(nextLimitAt, Math.min(limits.stopAt(), saveAt));
    }

    private void pressOn(long now, WorkerKey key) {
        HeldWorker worker = worker(key);
        if (!worker.up || worker.killed) {
            return;
        }
        Cause cause = worker.stopCause.orElse(Cause.CANCELLED);
        if (!worker.termed && now >= worker.termAt) {
            worker.termed = true;
            tell(key, Stage.TERM, cause, worker.killAt - now);
        }
        if (now >= worker.killAt) {
            worker.killed = true;
            tell(key, Stage.KILL, cause, 0);
            deadlines.killed(now, key, worker.pid);
        }
    }

    private HeldWorker worker(WorkerKey key) {
        HeldWorker worker = workers.get(key);
        if (worker == null) {
            throw new IllegalStateException("expected a worker of this node, found " + key);
        }
        return worker;
    }

    private void tell(WorkerKey key, Stage stage, Cause cause, long leftMillis) {
        out.add(new AgentAction.Tell(key, stage, cause, leftMillis));
    }

    /// Adds to a time; [Long#MAX_VALUE] on either side means never.
    private static long plus(long at, long millis) {
        return at == Long.MAX_VALUE || millis == Long.MAX_VALUE ? Long.MAX_VALUE : at + millis;
    }
}
