package io.stoker.kubernetes;

import io.stoker.control.state.Attempt;
import io.stoker.control.state.ClusterState;
import io.stoker.control.state.Job;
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
    /// {@return how many more pods it needs}
    int missing() {
        return size - running - succeeded;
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
        int ofOwner = 0;
        for (Tracked one : cache.group(gang)) {
            if (one.alive() && !isStopping(state, one)) {
                running++;
            } else if (one.pod.status().phase() == Pod.Phase.SUCCEEDED && !one.pod.deleting()) {
                succeeded++;
                ofOwner +=
                        traits.owner().isJob() && one.pod.traits().owner().equals(traits.owner())
                                ? 1
                                : 0;
            }
        }
        // A Job subtracts its completions itself. A whole gang of another owner was an earlier run.
        boolean counted = isExact(member) || member.group().startsWith(Related.JOB + " ");
        return new Group(
                object.size(),
                running,
                counted ? 0 : succeeded < object.size() ? succeeded : ofOwner,
                onFailure(member.onFailure(), object));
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
        if (gang.traits instanceof Traits traits) {
            String group = traits.member().group();
            if (traits.owner().equals(Traits.Owner.NONE)
                    || !group.isEmpty() && cache.read(gang, group).isEmpty()) {
                return 0;
            }
            if (traits.owner().isJob()) {
                // The Job controller's backoff grows to ten minutes.
                return cache.read(
                                        gang,
                                        Related.key(
                                                Related.JOB, gang.namespace, traits.owner().name()))
                                .filter(job -> job.size() > 0)
                                .isPresent()
                        ? 660_000
                        : 0;
            }
        }
        return 60_000;
    }
}
