package io.stoker.control.loop;

import io.stoker.control.state.Attempt;
import io.stoker.control.state.ClusterState;
import io.stoker.control.state.Job;
import io.stoker.control.state.Worker;
import io.stoker.model.Command;
import io.stoker.model.Event;
import io.stoker.model.Replacement;
import io.stoker.model.RunningWorker;
import io.stoker.model.WorkerRetries;
import io.stoker.model.WorkerState;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Watches gangs through their nodes' telemetry: ends one that hangs, and reports a worker that is
/// much slower than the others. Under a new leader, the next heartbeats rebuild its memory.
public final class GangWatch implements Loop {

    /// Checks in a row that must find the same worker slow.
    private static final int SLOW_CHECKS = 5;

    private static final long CHECK_MILLIS = 1_000;
    private static final int MAX_GANGS = 10_000;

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

    /// Since when the silent workers of each node are silent.
    private final Map<Integer, Map<RunningWorker, Long>> silent = new TreeMap<>();

    private final Map<Long, Pace> paces = new TreeMap<>();

    @Override
    public void lead(long now, ClusterState state, Actions actions) {
        silent.clear();
        paces.clear();
    }

    @Override
    public void subscribe(Subscriptions on) {
        on.event(Event.NodeRemoved.class, (_, e, _, _) -> silent.remove(e.nodeId()));
    }

    @Override
    public void wake(long now, ClusterState state, Actions actions) {}

    public void silent(
            long now, int nodeId, List<SilentWorker> workers, ClusterState state, Actions actions) {
        if (workers.isEmpty()) {
            silent.remove(nodeId);
            return;
        }
        Map<RunningWorker, Long> since = new LinkedHashMap<>();
        workers.forEach(one -> since.put(one.worker(), now - one.millis()));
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
        List<Worker> workers =
                attempt.workers().stream()
                        .filter(worker -> worker.state() == WorkerState.RUNNING && !worker.left())
                        .toList();
        int running = workers.size();
        long lastSignAt = changedAt;
        for (Worker worker : workers) {
            lastSignAt = Math.max(lastSignAt, lastSignAt(now, worker));
        }
        long allowedMillis = job.spec().failures().hangMillis();
        long joinMillis = attempt.workerRetries().map(WorkerRetries::joinMillis).orElse(0L);
        boolean ignoresChange =
                !closed.isEmpty()
                        && !attempt.roster().reportsJoins()
                        && lastSignAt - changedAt <= joinMillis;
        if (allowedMillis == 0 && ignoresChange) {
            allowedMillis = joinMillis;
        }
        if (running > 0 && allowedMillis > 0 && now - lastSignAt >= allowedMillis) {
            String message = hangMessage(running, now - lastSignAt, ignoresChange);
            actions.propose(new Command.EndHungAttempt(now, jobId, attempt.epoch(), message));
        }
    }

    private long lastSignAt(long now, Worker worker) {
        Map<RunningWorker, Long> since = silent.get(worker.allocation().nodeId());
        var key = new RunningWorker(worker.job().id(), worker.attempt().epoch(), worker.rank());
        return since == null ? now : since.getOrDefault(key, now);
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
                || !attempt.hasWorker(worker.rank())) {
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
}
