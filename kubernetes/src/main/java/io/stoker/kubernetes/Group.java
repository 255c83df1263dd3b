package io.stoker.kubernetes;

import io.stoker.control.state.Attempt;
import io.stoker.control.state.ClusterState;
import io.stoker.control.state.Job;
import io.stoker.kubernetes.gang.Gang;
import io.stoker.kubernetes.gang.GangPhase;
import io.stoker.kubernetes.gang.Slot;
import io.stoker.kubernetes.gang.Tracked;
import io.stoker.kubernetes.object.Amounts;
import io.stoker.kubernetes.object.GroupRules;
import io.stoker.kubernetes.object.KubeNode;
import io.stoker.kubernetes.object.Needs;
import io.stoker.kubernetes.object.Placement;
import io.stoker.kubernetes.object.Pod;
import io.stoker.kubernetes.object.Related;
import io.stoker.kubernetes.object.Traits;
import io.stoker.kubernetes.object.Waits;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/// How the pods that name one gang stand against its size.
///
/// @param size the minimum
/// @param running bound pods that are to keep running
/// @param succeeded pods that count as done
record Group(int size, int running, int succeeded, Needs.OnFailure onFailure) {
    private static final long RETURN_MILLIS = 60_000;
    private static final long GATHER_MILLIS = 5_000;

    /// The Job controller's backoff grows to ten minutes.
    private static final long JOB_RETURN_MILLIS = 660_000;

    /// {@return how many more pods it needs}
    int missing() {
        return size - running - succeeded;
    }

    /// {@return whether some pods run that must not go on without the missing ones}
    boolean isPartial(Cache cache, Gang gang) {
        return running > 0
                && missing() > 0
                && onFailure != Needs.OnFailure.CONTINUE
                && !wasScaledDown(cache, gang);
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

    /// {@return whether the owner of a PodGroup has removed pods and wants no new ones} KubeRay
    /// does so without lowering the minimum.
    static boolean wasScaledDown(Cache cache, Gang gang) {
        return gang.name.startsWith(Needs.Member.OF_POD_GROUP)
                && cache.group(gang).stream()
                        .noneMatch(one ->
                                one.pod.traits().annotations().containsKey(Traits.ON_FAILURE)
                                        || !one.pod.deleting()
                                                && (!cache.nodes.containsKey(one.pod.node())
                                                        || one.pod.status().phase()
                                                                == Pod.Phase.FAILED));
    }

    /// {@return the rules of a pod's PodGroup, which also hold for a pod with a job of its own}
    static GroupRules rules(Cache cache, Gang gang, Tracked one) throws Waits {
        String key = one.needs().member().group();
        GroupRules rules =
                one.needs().member().gang().startsWith(Needs.Member.OF_POD_GROUP)
                        ? cache.read(gang, key).map(Related::rules).orElse(GroupRules.NONE)
                        : GroupRules.NONE;
        if (!rules.unsupported().isEmpty()) {
            throw new Waits(rules.unsupported());
        }
        return rules;
    }

    /// Volcano's controller names the group of a Deployment's pod only after the pod was made.
    static void awaitVolcano(Cache cache, Gang gang) throws Waits {
        if (gang.jobId == 0
                && gang.traits != null
                && gang.traits.annotations().containsKey(Traits.AWAITS_GROUP)
                && !cache.checkTimeout(
                        gang, new GangPhase.Timeout(gang.planning.joinedAt, GATHER_MILLIS))) {
            throw new Waits(
                    Waits.INCOMPLETE, "Volcano has not given the pod a PodGroup yet", false);
        }
    }

    /// {@return how many waiting pods must start together} Under Kueue's fast admission the owner
    /// may make the next pod only when the earlier ones run.
    int needed(Cache cache, Gang gang) {
        boolean early =
                gang.waiting.size() < missing()
                        && gang.traits != null
                        && "true".equals(gang.traits.annotations().get(Traits.FAST_ADMISSION))
                        && cache.checkTimeout(
                                gang, new GangPhase.Timeout(gang.planning.joinedAt, GATHER_MILLIS));
        return Math.max(1, early ? gang.waiting.size() : missing());
    }

    /// {@return the first of these waiting pods that bring each task to its minimum}
    static Set<Tracked> forTasks(Cache cache, Gang gang, GroupRules rules, List<Tracked> pods)
            throws Waits {
        if (rules.tasks().isEmpty()) {
            return Set.of();
        }
        Map<String, Integer> missing = new TreeMap<>(rules.tasks());
        cache.group(gang).stream()
                .filter(one -> one.alive() || Slot.succeeded(one))
                .forEach(one -> missing.merge(one.pod.traits().task(), -1, Integer::sum));
        Set<Tracked> required = new LinkedHashSet<>();
        for (Tracked one : pods) {
            if (missing.merge(one.pod.traits().task(), -1, Integer::sum) >= 0) {
                required.add(one);
            }
        }
        for (var task : missing.entrySet()) {
            if (task.getValue() > 0) {
                throw new Waits(
                        Waits.INCOMPLETE,
                        "gang %s lacks %d of the pods that minTaskMember asks of task %s"
                                .formatted(gang.name, task.getValue(), task.getKey()),
                        false);
            }
        }
        return required;
    }

    /// Checks a minimum that exceeds the first pods' requests, as for a driver and its later
    /// workers.
    ///
    /// @param stays whether a bound pod keeps its room when the gang starts
    static void requireResources(
            Cache cache, Gang gang, Amounts minimum, List<Tracked> members, Predicate<Pod> stays)
            throws Waits {
        for (String name : minimum.byName().keySet()) {
            long wanted = minimum.get(name);
            if (wanted <= members.stream().mapToLong(one -> one.read.requests().get(name)).sum()) {
                continue;
            }
            cache.review(gang);
            long free = 0;
            for (KubeNode node : cache.nodes.values()) {
                if (free < wanted && node.closed().isEmpty()) {
                    free += cache.extended.free(node, name, stays);
                }
            }
            if (free < wanted) {
                throw new Waits(
                        "MinResources",
                        "the cluster has less free %s than minResources of gang %s asks for"
                                .formatted(name, gang.name),
                        false);
            }
        }
    }
}
