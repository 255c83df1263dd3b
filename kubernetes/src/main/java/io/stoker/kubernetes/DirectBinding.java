package io.stoker.kubernetes;

import io.stoker.control.state.ClusterState;
import io.stoker.control.state.Job;
import io.stoker.kubernetes.gang.Gang;
import io.stoker.kubernetes.gang.MemberRules;
import io.stoker.kubernetes.gang.Slot;
import io.stoker.kubernetes.gang.Tracked;
import io.stoker.kubernetes.object.Call;
import io.stoker.kubernetes.object.KubeNode;
import io.stoker.kubernetes.object.Pod;
import io.stoker.kubernetes.object.PodSelector;
import io.stoker.kubernetes.object.Waits;
import io.stoker.model.JobSpec;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Stoker binds pods without a kube-scheduler, and refuses those that it cannot check itself.
record DirectBinding(Cache cache, PodNodes nodes, PodCalls calls, Explanations explanations)
        implements BindingMode {
    @Override
    public KubeNode adapt(KubeNode node) {
        return node.inMode(false);
    }

    @Override
    public boolean reservesNamespaceQueues() {
        return false;
    }

    @Override
    public void requireCheckable(Gang gang, Tracked one) throws Waits {
        String unsupported = one.needs().filters().unsupported();
        if (!unsupported.isEmpty()) {
            throw new Waits("pod %s: %s".formatted(one.pod.name(), unsupported));
        }
        nodes.requireVolumes(gang, one);
        Set<String> avoided = conditions(gang, one);
        if (!avoided.isEmpty() && nodes.matching(avoided).isEmpty()) {
            throw new Waits(
                    "pod %s: the anti-affinity of running pods rules out all nodes"
                            .formatted(one.pod.name()));
        }
    }

    /// Keeps a pod out of the domains that the anti-affinity of bound pods closes to it.
    @Override
    public Set<String> conditions(Gang gang, Tracked one) {
        Set<String> conditions = new TreeSet<>();
        for (Tracked other : cache.avoiders) {
            for (PodSelector term : other.pod.traits().avoids()) {
                if (term.matches(one.pod)
                        && cache.nodes.get(other.pod.node()) instanceof KubeNode node
                        && node.spec().labels().get(term.topologyKey()) instanceof String value) {
                    conditions.add("!" + term.topologyKey() + "=" + value);
                    cache.review(gang);
                }
            }
        }
        return conditions;
    }

    @Override
    public Optional<JobSpec> plan(GangStep.Draft draft, List<Tracked> members) throws Waits {
        return Optional.of(draft.build(members));
    }

    @Override
    public boolean isChecked(
            Gang gang,
            List<Tracked> members,
            MemberRules rules,
            JobSpec job,
            Set<GangJobs.Shape> shapes,
            Conflicts.Reach reach) {
        return true;
    }

    @Override
    public void explain(Tracked pod, @Nullable Waits why, long since) {
        explanations.write(pod, why);
    }

    @Override
    public void placed(Tracked pod) {}

    @Override
    public boolean prepare(ClusterState state, Gang gang, Job job, Map<Tracked, Slot> chosen) {
        return true;
    }

    @Override
    public Optional<String> misfit(String node, List<Pod> pods) {
        return nodes.tooManyVolumes(node, pods);
    }

    @Override
    public boolean confirm(ClusterState state, Gang gang, Job job, Map<Tracked, Slot> chosen) {
        return true;
    }

    @Override
    public void bind(Tracked pod, Slot slot, Consumer<String> refused) {
        calls.start(pod, new Call.Bind(slot.bound(pod), true), refused);
    }

    @Override
    public void explainBackoff(Tracked pod, Waits why) {
        explanations.write(pod, why);
    }
}
