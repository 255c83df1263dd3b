package io.stoker.control.watch;

import io.stoker.control.loop.Actions;
import io.stoker.control.loop.Loop;
import io.stoker.control.loop.SilentWorker;
import io.stoker.control.loop.Subscriptions;
import io.stoker.control.state.Attempt;
import io.stoker.control.state.ClusterState;
import io.stoker.control.state.Job;
import io.stoker.control.state.Worker;
import io.stoker.model.Cause;
import io.stoker.model.JobSpec;
import io.stoker.model.command.Command;
import io.stoker.model.command.RecoveryCommand.ReplaceHungWorkers;
import io.stoker.model.event.Event;
import io.stoker.model.gang.RolePrograms;
import io.stoker.model.gang.WorkerRetries;
import io.stoker.model.worker.Replacement;
import io.stoker.model.worker.RunningWorker;
import io.stoker.model.worker.WorkerState;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Watches gangs through their nodes' telemetry: ends one that hangs or replaces its hung workers,
/// and reports a worker that is much slower than the others. Under a new leader, the next
/// heartbeats rebuild its memory.
public final class GangWatch implements Loop {

    /// Checks in a row that must find the same worker slow.
    private static final int SLOW_CHECKS = 5;

    private static final long CHECK_MILLIS = 1_000;
    private static final int MAX_GANGS = 10_000;
    private static final int MAX_NAMED = 8;

    private static final class Pace {
        final long epoch;
        final SortedMap<Integer, Double> seconds = new TreeMap<>();
        final Set<Integer> reported = new TreeSet<>();
        long checkedAt;
        int slowRank = -1;
        int checks;

        Pace(long epoch) {
            this.epoch = epoch;
        }
    }

    private record Silence(long since, SilentWorker report) {}

    private record Hang(int generation, long step) {}

    /// The silent workers of each node.
    private final Map<Integer, Map<RunningWorker, Silence>> silent = new TreeMap<>();

    /// By job: the last hang for which workers were replaced.
    private final Map<Long, Hang> hangs = new TreeMap<>();

    private final Map<Long, Pace> paces = new TreeMap<>();

    @Override
    public void lead(long now, ClusterState state, Actions actions) {
        silent.clear();
        paces.clear();
        hangs.clear();
    }

    @Override
    public void subscribe(Subscriptions on) {
        on.event(Event.NodeRemoved.class, (_, e, _, _) -> silent.remove(e.nodeId()));
        // Its workers may have spoken since its last report.
        on.event(Event.NodeSuspected.class, (_, e, _, _) -> silent.remove(e.nodeId()));
        on.event(Event.AttemptEnded.class, (_, e, _, _) -> hangs.remove(e.jobId()));
    }

    @Override
    public void wake(long now, ClusterState state, Actions actions) {}

    public void silent(
            long now, int nodeId, List<SilentWorker> workers, ClusterState state, Actions actions) {
        if (workers.isEmpty()) {
            silent.remove(nodeId);
            return;
        }
        Map<RunningWorker, Silence> since = new LinkedHashMap<>();
        workers.forEach(one -> since.put(one.worker(), new Silence(now - one.millis(), one)));
        silent.put(nodeId, since);
        since.keySet().stream()
                .mapToLong(RunningWorker::jobId)
                .distinct()
                .forEach(id -> checkHang(now, id, state, actions));
    }

    // A gang hangs only when all of it is silent: one worker may be waiting for the others.
    private void checkHang(long now, long jobId, ClusterState state, Actions actions) {
        Job job = state.jobs().get(jobId);
        Attempt attempt = liveAttempt(state, jobId);
        if (job == null
                || attempt == null
                || attempt.startedAt() == 0
                || attempt.roster().isWaiting()) {
            return;
        }
        List<Replacement> closed = attempt.roster().closed();
        long changedAt = closed.isEmpty() ? attempt.startedAt() : closed.getLast().closedAt();
        List<Worker> workers = watched(attempt);
        int running = workers.size();
        // The survivors of a hang get the whole timeout again, also where they go on without a
        // replacement.
        long lastSignAt =
                attempt.roster().open().stream()
                        .filter(one -> one.exit().cause() == Cause.HANG)
                        .mapToLong(Replacement::requestedAt)
                        .reduce(changedAt, Math::max);
        for (Worker worker : workers) {
            lastSignAt = Math.max(lastSignAt, silence(worker).map(Silence::since).orElse(now));
        }
        long allowedMillis = job.spec().failures().hangMillis();
        long joinMillis = attempt.workerRetries().map(WorkerRetries::joinMillis).orElse(0L);
        boolean ignoresChange =
                !closed.isEmpty()
                        && !attempt.hasPrograms()
                        && !attempt.roster().reportsJoins()
                        && lastSignAt - changedAt <= joinMillis;
        if (allowedMillis == 0 && ignoresChange) {
            allowedMillis = joinMillis;
        }
        if (running > 0 && allowedMillis > 0 && now - lastSignAt >= allowedMillis) {
            String message = hangMessage(running, now - lastSignAt, ignoresChange);
            actions.propose(remedy(now, attempt, workers, message, state));
        }
    }

    private Command remedy(
            long now, Attempt attempt, List<Worker> workers, String message, ClusterState state) {
        long jobId = attempt.job().id();
        var culprits =
                HangCulprits.among(
                        workers.stream()
                                .flatMap(one -> silence(one).stream())
                                .map(Silence::report)
                                .toList());
        if (culprits.members().isEmpty() || attempt.workerRetries().isEmpty()) {
            return new Command.EndHungAttempt(now, jobId, attempt.epoch(), message);
        }
        String ranks =
                culprits.members().stream()
                        .limit(MAX_NAMED)
                        .map(one -> String.valueOf(attempt.roster().rankOf(one)))
                        .collect(Collectors.joining(", "));
        String named = "rank %s hangs after step %d; %s".formatted(ranks, culprits.step(), message);
        if (hangs.get(jobId) instanceof Hang last
                && last.step() == culprits.step()
                && last.generation() != attempt.generation()) {
            return new Command.EndHungAttempt(
                    now, jobId, attempt.epoch(), named + "; a replacement did not help");
        }
        hangs.put(jobId, new Hang(attempt.generation(), culprits.step()));
        return new ReplaceHungWorkers(now, jobId, attempt.epoch(), culprits.members(), named);
    }

    private Optional<Silence> silence(Worker worker) {
        Map<RunningWorker, Silence> since = silent.get(worker.allocation().nodeId());
        var key = new RunningWorker(worker.job().id(), worker.attempt().epoch(), worker.rank());
        return Optional.ofNullable(since).map(all -> all.get(key));
    }

    private static String hangMessage(int running, long silentMillis, boolean ignoresChange) {
        String who = running == 1 ? "its worker" : "any of its %d workers".formatted(running);
        String message = "no sign of life from %s for %d s".formatted(who, silentMillis / 1_000);
        return ignoresChange
                ? message
                        + " after a replacement; the program must follow $STOKER_GANG_FILE, or use retries.scope: gang"
                : message;
    }

    public void timed(
            long now, RunningWorker worker, double seconds, ClusterState state, Actions actions) {
        Attempt attempt = liveAttempt(state, worker.jobId());
        if (attempt == null
                || attempt.epoch() != worker.epoch()
                || !attempt.hasWorker(worker.rank())
                || !runsLeadProgram(attempt.at(worker.rank()))) {
            return;
        }
        Pace pace =
                paces.compute(
                        worker.jobId(),
                        (_, old) ->
                                old != null && old.epoch == worker.epoch()
                                        ? old
                                        : new Pace(worker.epoch()));
        pace.seconds.put(worker.rank(), seconds);
        if (now - pace.checkedAt < CHECK_MILLIS) {
            return;
        }
        pace.checkedAt = now;
        pace.seconds.keySet().removeIf(rank -> attempt.at(rank).left());
        Slowest slow = Slowest.among(pace.seconds).filter(Slowest::slow).orElse(null);
        pace.checks = slow != null && slow.rank() == pace.slowRank ? pace.checks + 1 : 1;
        pace.slowRank = slow == null ? -1 : slow.rank();
        if (slow != null && pace.checks >= SLOW_CHECKS && pace.reported.add(slow.rank())) {
            actions.propose(
                    new Command.ReportStraggler(
                            now,
                            worker.jobId(),
                            worker.epoch(),
                            slow.rank(),
                            Math.round(slow.seconds() * 1e6),
                            Math.round(slow.medianSeconds() * 1e6)));
        }
        if (paces.size() > MAX_GANGS) {
            paces.keySet().removeIf(id -> liveAttempt(state, id) == null);
        }
    }

    private static @Nullable Attempt liveAttempt(ClusterState state, long jobId) {
        Job job = state.jobs().get(jobId);
        return job == null ? null : job.liveAttempt();
    }

    /// The steps of different programs cannot be compared.
    private static boolean runsLeadProgram(Worker worker) {
        JobSpec job = worker.job().spec();
        return RolePrograms.spanOf(job, worker.gangRank())
                == RolePrograms.spanOf(job, RolePrograms.leadRank(job));
    }

    /// A server that goes on printing must not hide a trainer that hangs.
    private static List<Worker> watched(Attempt attempt) {
        return attempt.workers().stream()
                .filter(one -> one.state() == WorkerState.RUNNING && !one.left() && one.awaited())
                .toList();
    }
}
