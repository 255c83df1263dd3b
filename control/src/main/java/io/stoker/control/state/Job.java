package io.stoker.control.state;

import io.stoker.model.Cause;
import io.stoker.model.JobSpec;
import io.stoker.model.JobState;
import io.stoker.model.PreemptionRules;
import io.stoker.model.capacity.Allocation;
import io.stoker.model.capacity.GpuTime;
import io.stoker.model.capacity.Realm;
import io.stoker.model.checkpoint.Checkpoints;
import io.stoker.model.cost.Cost;
import io.stoker.model.event.Event;
import io.stoker.model.image.AttemptImage;
import io.stoker.model.image.JobAge;
import io.stoker.model.image.JobImage;
import io.stoker.model.level.ClusterFeature;
import io.stoker.model.level.FeatureLevel;
import io.stoker.model.measure.MeasuredUse;
import io.stoker.model.plan.Promise;
import io.stoker.model.reason.CancelSource;
import io.stoker.scheduler.job.PendingJob;
import io.stoker.scheduler.job.Progress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// One job of the state. Changed by [Evolver] alone.
public final class Job {

    private static final int THRASHING_ATTEMPTS = 4;
    private static final long THRASHING_MILLIS = 600_000;

    /// Ended attempts that are kept for people to look at; older ones are dropped once nothing of
    /// theirs is held any more.
    public static final int ATTEMPTS_KEPT = 8;

    /// Nodes to avoid that are remembered.
    static final int AVOIDED_NODES_KEPT = 8;

    final long id;
    final long submittedAt;
    JobSpec spec;
    JobState state = JobState.PENDING;
    String heldBy = "";
    long queuedAt;
    JobAge age = JobAge.NONE;

    /// Whether its ageing was stopped when [JobAges] last looked.
    boolean ageStopped;

    long pausedUntil;
    int retries;
    int requeues;
    int attemptCount;
    List<Attempt> attempts = List.of();

    /// The last of them while it lives: most that happens to a job is about this one.
    private @Nullable Attempt live;

    List<Integer> avoidNodes = List.of();
    long firstStartedAt;
    long finishedAt;
    @Nullable Cause cause;
    int exitCode;
    String message = "";
    CancelSource cancelSource = CancelSource.OTHER;
    long releasedAt;
    GpuTime account = GpuTime.ZERO;
    Cost cost = Cost.ZERO;
    MeasuredUse measured = MeasuredUse.NONE;
    @Nullable Promise promise;
    Checkpoints checkpoints = Checkpoints.NONE;

    /// When the first of its retries was, where they count within a window; else 0.
    long retriesSince;

    /// Run time that the next attempt need not repeat.
    long keptMillis;

    /// Whether a place is kept for it.
    boolean claimed;

    /// Workers of ended attempts that still hold something.
    int draining;

    /// How far it is, when it is an array; the array, when it is a task of one.
    @Nullable ArrayProgress tasks;

    @Nullable Job array;

    public Job(long id, JobSpec spec, long submittedAt) {
        this.id = id;
        this.spec = spec;
        this.submittedAt = submittedAt;
        this.queuedAt = submittedAt;
    }

    public @Nullable Attempt liveAttempt() {
        return live;
    }

    /// {@return the live attempt, once its time limit counts}
    public @Nullable Attempt startedAttempt() {
        return liveAttempt() instanceof Attempt live && live.startedAt() != 0 ? live : null;
    }

    /// Its live attempt ended.
    void attemptEnded() {
        live = null;
    }

    public @Nullable Attempt attemptOf(long epoch) {
        if (live != null && live.epoch == epoch) {
            return live;
        }
        for (int i = attempts.size() - 1; i >= 0; i--) {
            if (attempts.get(i).epoch == epoch) {
                return attempts.get(i);
            }
        }
        return null;
    }

    /// {@return whether the scheduler may place it} A job whose old workers are not gone yet waits
    /// for them: two attempts never run at once.
    public boolean eligible() {
        return mayWait() && draining == 0;
    }

    /// {@return the same, old workers or not}
    public boolean mayWait() {
        return waits() && !JobImage.blocked(spec, heldBy, pausedUntil);
    }

    /// {@return whether it, or a task without a record, has yet to get a place}
    boolean waits() {
        return tasks == null ? state == JobState.PENDING : !state.terminal() && tasks.count() > 0;
    }

    /// {@return whether it stands in the pending queue: a job whose place is kept does not}
    public boolean listed() {
        return eligible() && !claimed;
    }

    /// {@return whether it has ended and its last worker is gone}
    public boolean over() {
        return state.terminal() && !holds();
    }

    /// {@return whether workers of it, or of its tasks, hold something}
    public boolean holds() {
        return tasks != null ? tasks.holding > 0 : draining > 0 || liveAttempt() != null;
    }

    void addAttempt(Attempt attempt) {
        attemptCount = attempt.number;
        live = attempt.live() ? attempt : null;
        if (attempts.isEmpty()) {
            attempts = List.of(attempt);
            return;
        }
        var kept = new ArrayList<Attempt>(Math.min(attempts.size() + 1, ATTEMPTS_KEPT + 1));
        int surplus = attempts.size() + 1 - ATTEMPTS_KEPT;
        for (Attempt old : attempts) {
            if (surplus > 0 && old.holding == 0) {
                surplus--;
            } else {
                kept.add(old);
            }
        }
        kept.add(attempt);
        attempts = List.copyOf(kept);
    }

    /// Takes an attempt over from an image, in their order.
    void restore(Attempt attempt) {
        List<Attempt> all = new ArrayList<>(attempts.size() + 1);
        all.addAll(attempts);
        all.add(attempt);
        attempts = List.copyOf(all);
        attemptCount = attempt.number;
        live = attempt.live() ? attempt : null;
    }

    void avoid(int nodeId) {
        var nodes = new ArrayList<>(avoidNodes);
        nodes.remove((Integer) nodeId);
        nodes.add(nodeId);
        if (nodes.size() > AVOIDED_NODES_KEPT) {
            nodes.removeFirst();
        }
        avoidNodes = List.copyOf(nodes);
    }

    public PendingJob pending() {
        return new PendingJob(
                id,
                asPlanned(),
                spec.priority() + age.raisedBy(),
                age.since(queuedAt),
                avoidNodes,
                progress());
    }

    /// What was promised is not taken away again: such a job is not stopped for others.
    private JobSpec asPlanned() {
        boolean firm = promise != null && spec.preemption().preemptible();
        return firm ? spec.withPreemption(new PreemptionRules(false, 0)) : spec;
    }

    Progress progress() {
        return Progress.of(account, keptMillis, firstStartedAt, lastEndedAt(), age.arrivedAt())
                .withThrashing(thrashing());
    }

    private boolean thrashing() {
        long shortMillis = spec.preemption().minRunMillis() + THRASHING_MILLIS;
        return attempts.size() >= THRASHING_ATTEMPTS
                && attempts.reversed().stream()
                                .filter(one -> one.endedAt != 0)
                                .takeWhile(one ->
                                        one.cause == Cause.PREEMPTED
                                                && (one.startedAt == 0
                                                        || one.endedAt - one.startedAt
                                                                <= shortMillis))
                                .count()
                        >= THRASHING_ATTEMPTS;
    }

    /// {@return when its last attempt ended, 0 before}
    private long lastEndedAt() {
        for (int i = attempts.size() - 1; i >= 0; i--) {
            if (attempts.get(i).endedAt != 0) {
                return attempts.get(i).endedAt;
            }
        }
        return 0;
    }

    /// @param claim the place that is kept for it, empty for none
    JobImage image(List<Allocation> claim) {
        AttemptImage[] images = new AttemptImage[attempts.size()];
        for (int i = 0; i < images.length; i++) {
            images[i] = attempts.get(i).image();
        }
        return new JobImage(
                id,
                spec,
                state,
                heldBy,
                submittedAt,
                queuedAt,
                pausedUntil,
                retries,
                requeues,
                List.of(images),
                avoidNodes,
                firstStartedAt,
                finishedAt,
                Optional.ofNullable(cause),
                exitCode,
                message,
                account,
                keptMillis,
                claim,
                Optional.ofNullable(tasks).map(ArrayProgress::image),
                Optional.ofNullable(promise),
                checkpoints,
                retriesSince,
                cost,
                cancelSource,
                releasedAt,
                measured,
                age);
    }

    /// {@return whether a return to the queue is the first retry of a window}
    boolean beginsWindow(Event.JobRequeued e) {
        return spec.failures().windowMillis() > 0
                && e.retries() == 1
                && e.cause().blame() == Cause.Blame.JOB;
    }

    /// {@return whether its workers are real, and listen}
    public boolean maySave() {
        return spec.realm() == Realm.REAL && spec.stop().savesOnNotice();
    }

    /// {@return whether it can be asked to save while it runs; a simulated job can from feature
    /// level 6}
    public boolean savesOnRequest() {
        return savesOnRequest(FeatureLevel.NEWEST);
    }

    /// The same by the rules of a feature level.
    public boolean savesOnRequest(int featureLevel) {
        return maySave()
                || spec.stop().savesOnNotice() && ClusterFeature.SIMULATED_SAVES.isOn(featureLevel);
    }

    public @Nullable ArrayProgress tasks() {
        return tasks;
    }

    public JobState state() {
        return state;
    }

    public boolean claimed() {
        return claimed;
    }

    public int draining() {
        return draining;
    }

    public long id() {
        return id;
    }

    public @Nullable Job array() {
        return array;
    }

    public JobSpec spec() {
        return spec;
    }

    public String heldBy() {
        return heldBy;
    }

    public int attemptCount() {
        return attemptCount;
    }

    public Checkpoints checkpoints() {
        return checkpoints;
    }

    public int retries() {
        return retries;
    }

    public long firstStartedAt() {
        return firstStartedAt;
    }

    public long finishedAt() {
        return finishedAt;
    }

    public long retriesSince() {
        return retriesSince;
    }

    public List<Attempt> attempts() {
        return attempts;
    }

    public long keptMillis() {
        return keptMillis;
    }

    public long pausedUntil() {
        return pausedUntil;
    }

    public CancelSource cancelSource() {
        return cancelSource;
    }

    public String message() {
        return message;
    }

    public @Nullable Cause cause() {
        return cause;
    }

    public GpuTime account() {
        return account;
    }

    public @Nullable Promise promise() {
        return promise;
    }

    public long queuedAt() {
        return queuedAt;
    }

    public long submittedAt() {
        return submittedAt;
    }

    /// Notes the end of a hold or a dependency, which a replay of the job needs.
    void released(ClusterState cluster) {
        if (firstStartedAt == 0 && cluster.has(ClusterFeature.JOB_RELEASE_TIMES)) {
            releasedAt = cluster.lastAt();
        }
    }
}
