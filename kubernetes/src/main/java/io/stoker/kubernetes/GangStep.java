package io.stoker.kubernetes;

import io.stoker.control.decide.Decider;
import io.stoker.control.kubernetes.ScaleUp;
import io.stoker.control.state.ClusterState;
import io.stoker.control.state.Job;
import io.stoker.kubernetes.object.GangLayout;
import io.stoker.kubernetes.object.Needs;
import io.stoker.kubernetes.object.Waits;
import io.stoker.model.Command;
import io.stoker.model.JobSpec;
import io.stoker.model.JobState;
import io.stoker.model.OnePerNode;
import io.stoker.model.PodCommand;
import io.stoker.model.QueueAdmission;
import io.stoker.model.Rejection;
import io.stoker.model.feature.PodJob;
import io.stoker.server.http.StoredText;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Keeps one job in the brain for a waiting gang, and changes that job as pods and nodes change.
final class GangStep {
    private static final int MAX_ROLES_EXPLAINED = 3;
    private static final long LAYOUT_MILLIS = 5_000;

    private final Cache cache;
    private final GangJobs jobs;
    private final PodNodes nodes;
    private final Cancellations cancellations;

    GangStep(Cache cache, GangJobs jobs, PodNodes nodes, Cancellations cancellations) {
        this.cache = cache;
        this.jobs = jobs;
        this.nodes = nodes;
        this.cancellations = cancellations;
    }

    void step(ClusterState state, Gang gang) {
        if (cache.proposing.containsKey(gang) || cache.proposing.containsKey(gang.jobId)) {
            return;
        }
        Job job = state.jobs().get(gang.jobId);
        if (job != null && job.liveAttempt() != null) {
            gang.partialSince = 0;
            return;
        }
        // The further pods of a gang that has completed wait for nobody.
        boolean over = gang.waiting.isEmpty() && (job == null || job.state() == JobState.COMPLETED);
        if (job == null || job.state().terminal()) {
            if (job != null) {
                cancellations.follow(job);
            }
            cache.gangOfJob.remove(gang.jobId);
            gang.jobId = 0;

            job = null;
        }
        gang.waiting.forEach(Tracked::unplace);
        if (!over) {
            regroup(state, gang, job != null && job.firstStartedAt() != 0);
        }
        if (job == null && gang.waiting.isEmpty()) {
            cache.drop(gang);
        } else if (job != null && isAbandoned(gang, job)) {
            cache.cancel(job.id(), "its pods are gone; new pods become a new job");
        } else {
            plan(state, gang, job);
        }
    }

    /// Pods that got jobs of their own while the gang ran must not start, or go on, without it.
    private void regroup(ClusterState state, Gang gang, boolean stopped) {
        try {
            Group group = Group.of(cache, state, gang);
            boolean separate =
                    group.size() <= 1
                            && group.onFailure() == Needs.OnFailure.CONTINUE
                            && gang.jobId == 0
                            && gang.waiting.size() > 1;
            boolean partial =
                    stopped
                            && group.running() > 0
                            && group.missing() > 0
                            && group.onFailure() != Needs.OnFailure.CONTINUE;
            gang.partialSince =
                    !partial ? 0 : gang.partialSince == 0 ? cache.now : gang.partialSince;
            boolean overdue =
                    partial
                            && cache.expired(
                                    gang, gang.partialSince, RunningGangs.REPLACEMENT_MILLIS);
            for (Tracked one : List.copyOf(cache.group(gang))) {
                if (overdue && one.alive() && !one.pod.traits().member().first()) {
                    cancellations.stopAlone(state, one);
                } else if (separate && one.gang == gang) {
                    cache.separate(one);
                } else if (group.missing() > 1
                        && one.gang instanceof Gang own
                        && own.alone()
                        && !one.needs().member().first()
                        && !cache.proposing.containsKey(own)
                        && !(state.jobs().get(own.jobId) instanceof Job job
                                && (job.holds() || !job.heldBy().isEmpty()))) {
                    cache.update(one, () -> cache.drop(own));
                }
            }
        } catch (Waits missing) {
            gang.problem = missing;
        }
    }

    private boolean isAbandoned(Gang gang, Job job) {
        if (!gang.waiting.isEmpty() || gang.shortSince == 0 || job.holds()) {
            gang.shortSince = gang.waiting.isEmpty() && !job.holds() ? cache.now : 0;
        }
        if (!gang.waiting.isEmpty()) {
            return false;
        }
        long millis = Group.returnMillis(cache, gang);
        return millis == 0 || gang.shortSince != 0 && cache.expired(gang, gang.shortSince, millis);
    }

    private void plan(ClusterState state, Gang gang, @Nullable Job job) {
        gang.problem = null;
        boolean wasWide = gang.stopsConflicts;
        gang.stopsConflicts = false;
        gang.problemVersion = cache.version;
        JobSpec wanted = job == null ? null : job.spec();
        try {
            List<Tracked> members = jobs.members(state, gang);
            if (cache.extender
                    && job != null
                    && cache.now < gang.adoptedUntil
                    && members.stream().anyMatch(one -> one.offer == null)) {
                cache.markAt(gang.adoptedUntil, gang);
                return;
            }
            gang.layout = cache.now < gang.layoutUntil ? gang.layout : Map.of();
            wanted = jobs.job(state, gang, members, Conflicts.Reach.OFFERED);
            gang.problem = obstacle(state, gang, job, members, wanted);
            if (needsLayout(gang, members)) {
                gang.layoutUntil = cache.now + LAYOUT_MILLIS;
                members.forEach(one -> one.inDomain = false);
                AffinityDomains.layOut(
                        cache,
                        gang,
                        members,
                        one ->
                                nodes.matching(
                                        nodes.allowed(state, gang, one, Conflicts.Reach.OFFERED)));
                wanted = jobs.job(state, gang, members, Conflicts.Reach.OFFERED);
                gang.problem = obstacle(state, gang, job, members, wanted);
            }
            if (cache.extender
                    && cache.now >= gang.pausedUntil
                    && (gang.problem != null || wasWide || offersAreFull(state, gang, members))) {
                wanted = widened(state, gang, job, members).orElse(wanted);
            }
        } catch (Waits waits) {
            gang.problem = waits;
            wanted = job == null ? null : job.spec();
        }
        if (wanted != null) {
            apply(state, gang, job, wanted);
        }
    }

    /// The planner goes first, because it places better and may preempt.
    private boolean needsLayout(Gang gang, List<Tracked> members) {
        if (!cache.extender || !gang.approximated || members.size() > GangLayout.MAX_PODS) {
            return false;
        }
        cache.review(gang);
        return cache.now >= Math.max(gang.pausedUntil, gang.layoutUntil)
                && (gang.problem != null
                        ? gang.problem.nodesHelp
                        : gang.conflicts > 0 || lacksRoom(gang) || spreadsUnchecked(members));
    }

    /// kube-scheduler checks the spread of such a pod only when the others are bound for good.
    private static boolean spreadsUnchecked(List<Tracked> members) {
        return members.stream()
                .anyMatch(one ->
                        !one.needs().filters().spreads().isEmpty()
                                && MemberRules.follows(one, members));
    }

    private boolean lacksRoom(Gang gang) {
        return gang.jobId != 0 && ScaleUp.lacksRoom(cache.effects.reason(gang.jobId));
    }

    private boolean offersAreFull(ClusterState state, Gang gang, List<Tracked> members) {
        if (!GangJobs.preempts(state)
                || members.stream()
                        .noneMatch(one ->
                                Conflicts.hasRules(one)
                                        && one.offer != null
                                        && !one.offer.refused().isEmpty())) {
            return false;
        }
        cache.review(gang);
        return lacksRoom(gang);
    }

    /// kube-scheduler offers no node whose port or device is in use. The gang waits for such nodes
    /// in its turn, or smaller jobs would pass it for ever.
    private Optional<JobSpec> widened(
            ClusterState state, Gang gang, @Nullable Job job, List<Tracked> members) throws Waits {
        if (members.stream().noneMatch(Conflicts::hasRules)
                || members.stream()
                        .anyMatch(one -> one.offer == null && !one.needs().filters().rejected())) {
            return Optional.empty();
        }
        if (GangJobs.preempts(state)) {
            cache.review(gang);
        }
        for (Conflicts.Reach reach : List.of(Conflicts.Reach.PREEMPTING, Conflicts.Reach.WAITING)) {
            JobSpec wide = jobs.job(state, gang, members, reach);
            boolean preempts = !wide.labels().containsKey(PodJob.NEVER_PREEMPTS);
            if ((preempts || reach == Conflicts.Reach.WAITING && gang.problem != null)
                    && refusal(state, gang, job, wide).isEmpty()) {
                gang.tried.remove(gang.domain);
                gang.problem = null;
                gang.stopsConflicts = preempts;
                return Optional.of(wide);
            }
        }
        return Optional.empty();
    }

    /// {@return why the job exists but cannot be planned; null when it can}
    ///
    /// @throws Waits when its queue refuses it
    private @Nullable Waits obstacle(
            ClusterState state, Gang gang, @Nullable Job job, List<Tracked> members, JobSpec wanted)
            throws Waits {
        if (refusal(state, gang, job, wanted).orElse(null) instanceof Rejection refusal) {
            if (!refusal.code().equals("gang_too_large")) {
                // A user's share frees up with any job's start, so that refusal is always tried
                // again.
                gang.problemVersion =
                        refusal instanceof Rejection.ShareExceeded ? -1 : cache.version;
                throw new Waits(StoredText.plain(refusal.message()));
            }

            // Its other pods may fit into another domain.
            if (!gang.domain.isEmpty()) {
                gang.tried.add(gang.domain);
            }
            String why = tooFewNodes(state, gang, members, wanted);
            return new Waits(why, why, true);
        }
        if (cache.now < gang.pausedUntil) {
            cache.markAt(gang.pausedUntil, gang);
            return new Waits("Conflict", gang.conflict, true);
        }
        boolean early = job == null || job.attemptCount() == 0 || cache.now < gang.expectedUntil;
        for (Tracked one : cache.extender ? members : List.<Tracked>of()) {
            if (one.offer == null
                    && !(early && GangJobs.isPlain(one))
                    && !MemberRules.follows(one, members)) {
                Needs.Filters filters = one.needs().filters();
                return filters.rejected()
                        ? new Waits(
                                "Rejected",
                                "kube-scheduler finds no node for pod %s: %s"
                                        .formatted(
                                                one.pod.name(),
                                                StoredText.plain(filters.unschedulable())),
                                false)
                        : new Waits(
                                Waits.UNFILTERED,
                                "kube-scheduler has not offered nodes for all its pods yet",
                                false);
            }
        }
        return null;
    }

    private String tooFewNodes(ClusterState state, Gang gang, List<Tracked> members, JobSpec job) {
        Map<String, String> podOf = new LinkedHashMap<>();
        members.forEach(
                one -> podOf.putIfAbsent(nodes.diagnosis(state, gang, one), one.pod.name()));
        return "%s not fit even on empty nodes%s%s"
                .formatted(
                        members.size() == 1 ? "the pod does" : "the " + members.size() + " pods do",
                        job.topology()
                                .required()
                                .map(level -> " of one " + level.name().toLowerCase(Locale.ROOT))
                                .orElse(
                                        !gang.domain.isEmpty()
                                                ? " of one " + gang.domain.split("=")[0]
                                                : OnePerNode.of(job) ? ", one on each" : ""),
                        podOf.entrySet().stream()
                                .limit(MAX_ROLES_EXPLAINED)
                                .map(one ->
                                        "; nodes for %s: %s"
                                                .formatted(one.getValue(), one.getKey()))
                                .collect(Collectors.joining()));
    }

    private Optional<Rejection> refusal(
            ClusterState state, Gang gang, @Nullable Job job, JobSpec wanted) {
        return job != null && !GangJobs.canChange(state)
                ? Optional.empty()
                : Decider.decide(
                                state,
                                command(job, stored(state, gang, job, wanted)).apply(cache.now))
                        .rejection();
    }

    private static LongFunction<Command> command(@Nullable Job job, JobSpec spec) {
        return at ->
                job == null
                        ? new Command.SubmitJob(at, spec, Optional.empty())
                        : new PodCommand.ReshapeJob(at, job.id(), spec, "");
    }

    /// An operator's priority and time limit stay until the pods ask for others.
    private JobSpec stored(ClusterState state, Gang gang, @Nullable Job job, JobSpec wanted) {
        if (job == null) {
            return wanted.withHeld(cancellations.holds(gang));
        }

        boolean stays = wanted.queue().equals(job.spec().queue());
        return wanted.toBuilder()
                .held(job.spec().held())
                .priority(
                        stays && GangJobs.unchanged(GangJobs.PRIORITY, job.spec(), wanted)
                                ? job.spec().priority()
                                : wanted.priority())
                .time(
                        stays && GangJobs.unchanged(GangJobs.LIMIT, job.spec(), wanted)
                                ? job.spec().time()
                                : QueueAdmission.of(wanted.queue(), state.queues()::get)
                                        .withDefaults(wanted)
                                        .time())
                .build();
    }

    private void apply(ClusterState state, Gang gang, @Nullable Job job, JobSpec wanted) {
        Waits problem = gang.problem;
        JobSpec spec = stored(state, gang, job, wanted);
        if (!GangJobs.canChange(state) && (problem != null || job != null)) {
            if (job != null
                    && (problem != null
                            || spec.workers() != job.spec().workers()
                            || !spec.worker().equals(job.spec().worker())
                            || !spec.roles().equals(job.spec().roles()))) {
                cache.cancel(job.id(), "its pods have changed; a new job follows");
            }
            return;
        }
        if (problem != null) {
            boolean unready =
                    problem.code.equals(Waits.INCOMPLETE) || problem.code.equals(Waits.UNFILTERED);
            if (unready && job != null && cache.now < gang.expectedUntil) {
                cache.markAt(gang.expectedUntil, gang);
                return;
            }
            if (unready && job == null) {
                return;
            }
            spec = GangJobs.labelled(spec, PodJob.WAITS, problem.why());
        }

        if (job == null) {
            cache.propose(gang, command(null, spec), () -> cache.mark(gang));
        } else if (!spec.equals(job.spec())
                && !Decider.decide(state, command(job, spec).apply(cache.now)).events().isEmpty()) {

            cache.proposeForJob(job.id(), command(job, spec));
        }
    }
}
