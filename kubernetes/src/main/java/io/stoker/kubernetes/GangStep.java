package io.stoker.kubernetes;

import io.stoker.control.decide.Decider;
import io.stoker.control.state.ClusterState;
import io.stoker.control.state.Job;
import io.stoker.kubernetes.object.Call;
import io.stoker.model.Command;
import io.stoker.model.JobSpec;
import io.stoker.model.JobState;
import io.stoker.model.NodeSelector;
import io.stoker.model.PendingReason;
import io.stoker.model.Rejection;
import io.stoker.server.http.StoredText;
import java.util.List;
import java.util.Optional;
import java.util.function.LongFunction;

/// Keeps one job in the brain for a gang whose pods are all there, and says on the pods why they
/// wait.
final class GangStep {
    private static final long FIRST_EXPLANATION_MILLIS = 1_000;
    private static final long REWORDED_MILLIS = 60_000;

    /// The apiserver forgets an event after an hour.
    private static final long REPEATED_MILLIS = 1_800_000;

    /// A user's share frees up with any job's start, so such a refusal is always tried again.
    private static final long NO_VERSION = Long.MAX_VALUE;

    private final Cache cache;
    private final GangJobs jobs;
    private final PodCalls calls;

    /// Grows with each change of nodes, queues or users.
    long version;

    GangStep(Cache cache, GangJobs jobs, PodCalls calls) {
        this.cache = cache;
        this.jobs = jobs;
        this.calls = calls;
    }

    void step(ClusterState state, Gang gang) {
        if (cache.proposing.containsKey(gang) || cache.proposing.containsKey(gang.jobId)) {
            return;
        }
        Job job = state.jobs().get(gang.jobId);
        if (job == null || job.state().terminal()) {
            cache.gangOfJob.remove(gang.jobId);
            gang.jobId = 0;
            if (job != null
                    && job.state() == JobState.CANCELLED
                    && !job.message().startsWith("cancelled by " + Cache.ACTOR + ":")) {
                List.copyOf(gang.waiting).forEach(calls::cancel);
            }
            if (gang.waiting.isEmpty()) {
                cache.drop(gang);
                return;
            }
            submit(state, gang);
        } else if (job.state() == JobState.PENDING) {
            outdated(state, gang, job.spec()).ifPresent(why -> cache.cancel(job.id(), why));
        } else if (job.state() == JobState.RUNNING) {
            latecomers(gang, job);
        }
        if (!gang.waiting.isEmpty() && !gang.explaining) {
            explainLater(gang, FIRST_EXPLANATION_MILLIS);
        }
    }

    private Optional<String> outdated(ClusterState state, Gang gang, JobSpec job) {
        gang.problem = "";
        if (gang.waiting.isEmpty()) {
            return Optional.of("its pods are gone; new pods become a new job");
        }
        try {
            JobSpec now = jobs.job(state, gang);
            return now.workers() == job.workers()
                            && now.worker().equals(job.worker())
                            && now.roles().equals(job.roles())
                            && NodeSelector.of(now).equals(NodeSelector.of(job))
                    ? Optional.empty()
                    : Optional.of(
                            "its pods, or the nodes that suit them, have changed; a new job follows");
        } catch (GangJobs.Waits waits) {
            return Optional.of(waits.why());
        }
    }

    /// A group's size is a minimum: once that many pods run, each further one is a job of its own.
    private void latecomers(Gang gang, Job job) {
        gang.problem =
                "gang %s runs with its %d pods already, as job %d"
                        .formatted(gang.name, job.spec().workers(), job.id());
        for (Tracked one : List.copyOf(gang.waiting)) {
            if (!one.needs().member().group().isEmpty()) {
                cache.update(one, () -> cache.gang(gang.namespace, "pod/" + one.pod.uid()));
            }
        }
    }

    private void submit(ClusterState state, Gang gang) {
        JobSpec spec;
        try {
            spec = jobs.job(state, gang);
        } catch (GangJobs.Waits waits) {
            gang.problem = waits.why();

            return;
        }
        // Tried first, because a job that is too large would stay on record each time.
        LongFunction<Command> submit = at -> new Command.SubmitJob(at, spec, Optional.empty());
        Optional<Rejection> refusal = Decider.decide(state, submit.apply(cache.now)).rejection();
        gang.problem = refusal.map(Rejection::message).map(StoredText::plain).orElse("");
        gang.refusedVersion =
                refusal.map(why -> why instanceof Rejection.ShareExceeded ? NO_VERSION : version)
                        .orElse(-1L);
        if (refusal.isEmpty()) {
            cache.propose(gang, submit, () -> cache.dirtyGangs.add(gang));
        }
    }

    private void explainLater(Gang gang, long millis) {
        gang.explaining = true;
        cache.at(
                cache.now + millis,
                () -> {
                    gang.explaining = false;
                    if (gang.waiting.isEmpty()) {
                        return;
                    }
                    if (!gang.problem.isEmpty()) {
                        explain(gang, gang.problem, gang.problem);
                    } else if (gang.jobId != 0
                            && cache.effects.reason(gang.jobId) instanceof PendingReason why
                            && !(why instanceof PendingReason.NotEvaluated)) {
                        explain(
                                gang,
                                why.code(),
                                "job %d waits (%s): %s"
                                        .formatted(
                                                gang.jobId,
                                                why.code(),
                                                StoredText.plain(why.message())));
                    }
                    if (gang.jobId == 0
                            && gang.refusedVersion >= 0
                            && gang.refusedVersion != version) {
                        cache.dirtyGangs.add(gang);
                    }
                    // At most about 200 gangs a second, however many wait.
                    explainLater(gang, Math.max(2_000, 5L * cache.gangs.size()));
                });
    }

    /// @param code changes with the reason, but not with the figures in its message
    void explain(Gang gang, String code, String message) {
        for (Tracked one : gang.waiting) {
            long age = cache.now - one.toldAt;
            if (!code.equals(one.toldCode)
                    || age >= (message.equals(one.told) ? REPEATED_MILLIS : REWORDED_MILLIS)) {
                one.told = message;
                one.toldCode = code;
                one.toldAt = cache.now;
                cache.effects.call(
                        new Call.Explain(one.pod, message),
                        reply -> {
                            if (!reply.ok() && !reply.refused()) {
                                one.toldCode = "";
                            }
                        });
            }
        }
    }
}
