package io.stoker.kubernetes;

import io.stoker.control.state.ClusterState;
import io.stoker.control.state.Job;
import io.stoker.kubernetes.gang.Gang;
import io.stoker.kubernetes.gang.Tracked;
import io.stoker.kubernetes.object.Amounts;
import io.stoker.kubernetes.object.Call;
import io.stoker.kubernetes.object.Needs;
import io.stoker.kubernetes.object.Pod;
import io.stoker.kubernetes.object.Related;
import io.stoker.kubernetes.object.Traits;
import io.stoker.model.JobState;
import io.stoker.model.Workload;
import io.stoker.model.reason.CancelSource;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// Ends all pods of a cancelled job, and keeps their owner from starting them again.
final class Cancellations {
    private static final long REMEMBERED_MILLIS = 60_000;

    private final Cache cache;
    private final PodCalls calls;
    private final Set<Long> followed = new LinkedHashSet<>();
    private final Set<List<String>> gangsAndOwners = new LinkedHashSet<>();

    Cancellations(Cache cache, PodCalls calls) {
        this.cache = cache;
        this.calls = calls;
    }

    /// {@return whether a user or a time limit ended a job} That is no disruption, which owners may
    /// retry.
    static boolean isFinal(Job job) {
        return job.state() == JobState.TIMED_OUT
                || job.state() == JobState.CANCELLED
                        && job.cancelSource() != CancelSource.KUBERNETES;
    }

    void follow(Job job) {
        if (!isFinal(job)
                || job.state() != JobState.CANCELLED
                || !job.holds() && !cache.gangOfJob.containsKey(job.id())
                || !followed.add(job.id())) {
            return;
        }
        cache.at(cache.now + REMEMBERED_MILLIS, () -> forget(job));
        Workload.Builtin work = GangJobs.pods(job.spec()).orElseThrow();
        Gang gang =
                cache.gang(GangJobs.namespace(work), work.parameters().getOrDefault("gang", ""));
        cache.mark(gang);
        // A later job of the same gang is not affected.
        if (gang.jobId != 0 && gang.jobId != job.id()) {
            return;
        }
        List<Tracked> pods =
                Stream.of(gang.waiting, cache.group(gang), cache.of(job.id()))
                        .flatMap(Collection::stream)
                        .distinct()
                        .filter(one ->
                                one.pod.namespace().equals(gang.namespace)
                                        && !one.pod.finished()
                                        && !one.foreign)
                        .toList();
        Set<Traits.Owner> owners = new LinkedHashSet<>(List.of(Traits.Owner.NONE));
        pods.stream()
                .map(one -> one.pod)
                .filter(pod -> owners.add(pod.traits().owner()))
                .forEach(pod -> stopOwner(gang, pod));
        if (pods.isEmpty() && gang.traits instanceof Traits traits && owners.add(traits.owner())) {
            stopOwner(
                    gang,
                    new Pod(
                                    gang.namespace,
                                    "",
                                    "",
                                    Amounts.NONE,
                                    "",
                                    Optional.empty(),
                                    Optional.empty())
                            .with(Needs.of(traits.member(), 0), traits));
        }
        pods.stream()
                .filter(one -> !one.gone && !cache.of(job.id()).contains(one))
                .forEach(one -> calls.cancel(one, job.spec().stop().graceMillis() == 0));
    }

    /// `cancel --force` also holds for those pods of the gang that have jobs of their own.
    void force(Job job) {
        if (job.spec().stop().graceMillis() == 0 && followed.contains(job.id())) {
            Workload.Builtin work = GangJobs.pods(job.spec()).orElseThrow();
            var gang =
                    new Gang(GangJobs.namespace(work), work.parameters().getOrDefault("gang", ""));
            cache.group(gang).stream()
                    .filter(one ->
                            job.holds() && one.usesNode() && one.pod.deleting() && !one.foreign)
                    .forEach(calls::kill);
        }
    }

    /// Ends the job of a pod that joined its gang later.
    void stopAlone(ClusterState state, Tracked one) {
        if (cache.gangs.get(one.pod.namespace() + "/" + Gang.ALONE + one.pod.uid())
                        instanceof Gang own
                && state.jobs().get(own.jobId) instanceof Job job
                && !job.state().terminal()
                && !cache.proposing.containsKey(job.id())) {
            cache.cancel(job.id(), "its gang is below its minimum");
        }
    }

    private void forget(Job job) {
        if (job.holds()) {
            cache.at(cache.now + REMEMBERED_MILLIS, () -> forget(job));
        } else {
            followed.remove(job.id());
        }
    }

    private void stopOwner(Gang gang, Pod pod) {
        Traits.Owner owner = pod.traits().owner();
        List<String> key = List.of(gang.key(), owner.uid());
        gangsAndOwners.add(key);
        cache.at(cache.now + REMEMBERED_MILLIS, () -> gangsAndOwners.remove(key));
        // One pod of a sweep is cancelled alone.
        boolean whole =
                !gang.alone()
                        || cache.related.get(Related.key(Related.JOB, gang.namespace, owner.name()))
                                        instanceof Related job
                                && job.size() <= 1
                                && !job.independent();
        if (owner.isJob() && whole) {
            suspend(pod);
        }
    }

    private void suspend(Pod pod) {
        cache.effects.call(
                new Call.Suspend(pod),
                reply -> {
                    if (!reply.ok() && !reply.refused() && reply.status() != 409) {
                        cache.at(cache.now + 1_000, () -> suspend(pod));
                    }
                });
    }

    /// {@return whether a gang's next job is held, because its owner has made cancelled pods again}
    boolean holds(Gang gang) {
        return gang.traits instanceof Traits traits
                && gangsAndOwners.contains(List.of(gang.key(), traits.owner().uid()));
    }
}
