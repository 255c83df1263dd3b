package io.stoker.kubernetes;

import io.stoker.control.state.Attempt;
import io.stoker.control.state.ClusterState;
import io.stoker.control.state.Job;
import io.stoker.kubernetes.gang.Gang;
import io.stoker.kubernetes.gang.Tracked;
import io.stoker.kubernetes.object.Needs;
import io.stoker.kubernetes.object.Placement;
import io.stoker.kubernetes.object.Pod;
import io.stoker.kubernetes.object.Related;
import io.stoker.kubernetes.object.Traits;
import io.stoker.kubernetes.object.Waits;

/// How the pods that name one gang stand against its size.
///
/// @param size the minimum
/// @param running bound pods that are to keep running
/// @param succeeded pods that count as done
record Group(int size, int running, int succeeded, Needs.OnFailure onFailure) {
    private static final long RETURN_MILLIS = 60_000;

    /// The Job controller's backoff grows to ten minutes.
    private static final long JOB_RETURN_MILLIS = 660_000;

    /// {@return how many more pods it needs}
    int missing() {
        return size - running - succeeded;
    }

    /// {@return whether some pods run that must not go on without the missing ones}
    boolean isPartial() {
        return running > 0 && missing() > 0 && onFailure != Needs.OnFailure.CONTINUE;
    }

    /// {@return whether the size is also a maximum, and earlier pods of the name do not count}
    static boolean isExact(Needs.Member member) {
        return member.group().isEmpty() && member.onFailure() == Needs.OnFailure.RESTART;
    }

    /// @throws Waits when the object with its size is missing
    static Group of(Cache cache, ClusterState state, Gang gang) throws Waits {
        Traits traits = gang.traits;
        if (gang.alone() || traits == null) {
            return new Group(1, 0, 0, Needs.OnFailure.RESTART);
        }
        Needs.Member member = traits.member();
        Related object =
                member.group().isEmpty()
                        ? Related.sized("", member.size(), false)
                        : cache.require(gang, member.group());
        int running = 0;
        int succeeded = 0;
        int ofThisRun = 0;
        for (Tracked one : cache.group(gang)) {
            if (one.alive() && !isStopping(state, one)) {
                running++;
            } else if (one.pod.status().phase() == Pod.Phase.SUCCEEDED && !one.pod.deleting()) {
                succeeded++;
                ofThisRun += isOfThisRun(gang, traits.owner(), one.pod) ? 1 : 0;
            }
        }
        // A Job subtracts its completions itself. A whole gang of another owner was an earlier run.
        boolean counted = isExact(member) || member.group().startsWith(Related.JOB + " ");
        return new Group(
                object.size(),
                running,
                counted ? 0 : succeeded < object.size() ? succeeded : ofThisRun,
                onFailure(member.onFailure(), object));
    }

    private static boolean isOfThisRun(Gang gang, Traits.Owner owner, Pod pod) {
        return !owner.equals(Traits.Owner.NONE) && pod.traits().owner().equals(owner)
                || gang.jobId != 0
                        && pod.placement().filter(as -> as.jobId() >= gang.jobId).isPresent();
    }

    private static Needs.OnFailure onFailure(Needs.OnFailure asked, Related object) {
        if (object.independent() && asked != Needs.OnFailure.RESTART) {
            return Needs.OnFailure.CONTINUE;
        }
        return asked == Needs.OnFailure.AS_JOB ? Needs.OnFailure.RESTART : asked;
    }

    private static boolean isStopping(ClusterState state, Tracked one) {
        return one.pod.placement().orElse(null) instanceof Placement as
                && !(state.jobs().get(as.jobId()) instanceof Job job
                        && job.liveAttempt() instanceof Attempt live
                        && live.epoch() == as.epoch());
    }

    /// {@return how long a gang's job waits when all its pods are gone; 0 when nothing makes new
    /// ones}
    static long returnMillis(Cache cache, Gang gang) {
        if (gang.alone()) {
            return 0;
        }
        Traits traits = gang.traits;
        if (traits == null) {
            return gang.name.startsWith(Needs.Member.OF_JOB)
                    ? returnMillis(cache, gang, gang.name.substring(Needs.Member.OF_JOB.length()))
                    : RETURN_MILLIS;
        }
        if (traits.owner().equals(Traits.Owner.NONE)) {
            return 0;
        }
        String group = traits.member().group();
        if (!group.isEmpty() && cache.read(gang, group).isEmpty()) {
            return withoutObject(cache, gang);
        }
        return traits.owner().isJob()
                ? returnMillis(cache, gang, traits.owner().name())
                : RETURN_MILLIS;
    }

    private static long returnMillis(Cache cache, Gang gang, String jobName) {
        return cache.read(gang, Related.key(Related.JOB, gang.namespace, jobName))
                .map(job -> job.size() > 0 ? JOB_RETURN_MILLIS : 0)
                .orElseGet(() -> withoutObject(cache, gang));
    }

    /// A new leader may not have listed the Jobs and PodGroups yet.
    private static long withoutObject(Cache cache, Gang gang) {
        return cache.deferUntil(gang.adoptionEnd(cache.now), gang) ? RETURN_MILLIS : 0;
    }
}
