package io.stoker.kubernetes;

import io.stoker.control.state.ClusterState;
import io.stoker.control.state.Job;
import io.stoker.kubernetes.gang.Gang;
import io.stoker.kubernetes.gang.MemberRules;
import io.stoker.kubernetes.gang.Slot;
import io.stoker.kubernetes.gang.Tracked;
import io.stoker.kubernetes.object.KubeNode;
import io.stoker.kubernetes.object.Pod;
import io.stoker.kubernetes.object.Waits;
import io.stoker.model.JobSpec;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// What depends on who checks a pod's constraints: Stoker alone, or kube-scheduler with Stoker as
/// its extender. The methods are in the order in which a gang meets them.
sealed interface BindingMode permits DirectBinding, ExtenderBinding {
    KubeNode adapt(KubeNode node);

    /// {@return whether a queue without members that is named as a namespace belongs to it}
    boolean reservesNamespaceQueues();

    /// @throws Waits when nobody would check one of the pod's constraints
    void requireCheckable(Gang gang, Tracked pod) throws Waits;

    /// {@return selector conditions for a pod, besides those of its manifest}
    Set<String> conditions(Gang gang, Tracked pod);

    /// Makes the spec of a waiting gang's job, and sets [Gang#problem].
    ///
    /// @return empty to leave the job as it is
    Optional<JobSpec> plan(GangStep.Draft draft, List<Tracked> members) throws Waits;

    /// {@return whether any placement of the job would pass all checks} Only then may it preempt.
    boolean isChecked(
            Gang gang,
            List<Tracked> members,
            MemberRules rules,
            JobSpec job,
            Set<GangJobs.Shape> shapes,
            Conflicts.Reach reach);

    /// Shows why a pod waits.
    ///
    /// @param why null while that is being decided
    /// @param since when its gang began to wait
    void explain(Tracked pod, @Nullable Waits why, long since);

    /// Takes note that a waiting pod has a place.
    void placed(Tracked pod);

    /// Works towards the binds of a placed gang. That may move a worker, preempt or requeue.
    ///
    /// @return whether the pods are ready to be bound
    boolean prepare(ClusterState state, Gang gang, Job job, Map<Tracked, Slot> chosen);

    /// {@return why a node cannot take these further pods, besides their requests}
    Optional<String> misfit(String node, List<Pod> pods);

    /// Checks the rules between the pods last of all, and requeues a gang that would break one.
    ///
    /// @return whether they hold
    boolean confirm(ClusterState state, Gang gang, Job job, Map<Tracked, Slot> chosen);

    /// Binds a pod, unless it must wait for another pod's bind.
    void bind(Tracked pod, Slot slot, Consumer<String> refused);

    /// Shows why a placement failed.
    void explainBackoff(Tracked pod, Waits why);
}
