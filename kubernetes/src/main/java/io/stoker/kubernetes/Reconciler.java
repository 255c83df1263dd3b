package io.stoker.kubernetes;

import io.stoker.control.Input;
import io.stoker.control.state.Attempt;
import io.stoker.control.state.ClusterState;
import io.stoker.control.state.Job;
import io.stoker.control.state.Node;
import io.stoker.kubernetes.gang.Gang;
import io.stoker.kubernetes.gang.Ownership;
import io.stoker.kubernetes.gang.Tracked;
import io.stoker.kubernetes.object.Binding;
import io.stoker.kubernetes.object.Effects;
import io.stoker.kubernetes.object.KubeNode;
import io.stoker.kubernetes.object.Placement;
import io.stoker.kubernetes.object.Pod;
import io.stoker.kubernetes.object.Related;
import io.stoker.model.JobSpec;
import io.stoker.model.event.DecommissionEvent;
import io.stoker.model.event.Event;
import io.stoker.model.event.UserEvent;
import io.stoker.model.feature.PodJob;
import io.stoker.model.worker.Order;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Schedules pods with the brain. It takes what the watches and the brain report, and [#step] acts
/// on the difference between the two. It keeps nothing that must survive: a new leader makes a new
/// one from the state and from fresh lists. One thread calls all of it.
public final class Reconciler {
    private static final int MAX_PROPOSALS = 1_024;
    private static final long PAUSE_MILLIS = 1_000;

    /// A longer gap between two steps means that the controller did not run.
    private static final long STALL_MILLIS = 2_000;

    private final Cache cache;
    private final Binding binding;
    private final BindingMode extender;
    private final PodNodes nodes;
    private final Budgets budgets;
    private final Explanations explanations;
    private final SchedulerCalls scheduler;
    private final NodeStep nodeStep;
    private final GangStep gangStep;
    private final JobStep jobStep;
    private final OwnPods ownPods;

    /// Pods whose annotations have not been compared with the state yet.
    private final Set<Tracked> unverified = new LinkedHashSet<>();

    private boolean nodesKnown;
    private long pausedUntil;

    /// @param namespace where the pods of Stoker's own jobs are made
    public Reconciler(
            ClusterState state,
            Effects effects,
            String namespace,
            Binding binding,
            boolean limitsGrowth) {
        this.binding = binding;
        cache = new Cache(effects);
        var calls = new PodCalls(cache);
        nodes = new PodNodes(cache);
        budgets = new Budgets(cache);
        var jobs = new GangJobs(cache, nodes);
        var cancellations = new Cancellations(cache, calls);
        var placeholders = new Placeholders(cache, jobs, nodes, calls, budgets);
        explanations = new Explanations(cache, nodes, placeholders);
        scheduler = new SchedulerCalls(cache, nodes, explanations);
        extender = new ExtenderBinding(cache, jobs, nodes, calls, scheduler, explanations);
        cache.mode = new DirectBinding(cache, nodes, calls, explanations);
        var binder = new Binder(cache, jobs, nodes, explanations, placeholders);
        var sizes = new WorkerSizes(cache, calls, limitsGrowth);
        nodeStep = new NodeStep(cache, sizes);
        gangStep = new GangStep(cache, jobs, nodes, cancellations);
        ownPods = new OwnPods(cache, calls, namespace, state::signingKey);
        jobStep =
                new JobStep(
                        cache,
                        calls,
                        ownPods,
                        new RunningGangs(cache, calls, binder, sizes),
                        sizes,
                        cancellations);
        for (Node node : state.nodes()) {
            if (KubeNode.is(node.spec())) {
                cache.dirtyNodes.add(node.spec().name());
                if (binding != Binding.DIRECT
                        && node.spec().labels().containsKey(KubeNode.EXTENDER)) {
                    cache.mode = extender;
                }
                node.holders().forEach(worker -> cache.dirtyJobs.add(worker.job().id()));
            }
        }
        state.jobs()
                .forEach(job -> {
                    if (!job.state().terminal()) {
                        adopt(job.id(), job.spec());
                    }
                });
    }

    private void adopt(long jobId, JobSpec spec) {
        GangJobs.pods(spec)
                .ifPresent(work -> {
                    Gang gang =
                            cache.gang(
                                    GangJobs.namespace(work),
                                    work.parameters().getOrDefault("gang", ""));
                    cache.dirtyGangs.add(gang);
                    if (PodJob.isProtected(spec)) {
                        budgets.mark(gang.namespace);
                    }
                    if (gang.jobId == 0) {
                        gang.jobId = jobId;
                        cache.gangOfJob.put(jobId, gang);
                    } else if (gang.jobId != jobId) {
                        cache.cancel(
                                jobId, "job %d stands for the same pods".formatted(gang.jobId));
                    }
                });
    }

    public SchedulerCalls scheduler() {
        return scheduler;
    }

    /// Takes an event of the brain, before the answer to the command that caused it.
    public void event(ClusterState state, Event event) {
        switch (event) {
            case Event.JobSubmitted e -> adopt(e.jobId(), e.spec());
            case Event.AllocationReleased e -> {
                cache.orders.remove(new Placement(e.jobId(), e.epoch(), e.rank()));
                cache.dirtyJobs.add(e.jobId());
                markNode(state, state.nodeOf(e.jobId(), e.epoch(), e.rank()));
            }
            case Event.JobEvent e -> cache.dirtyJobs.add(e.jobId());
            case Event.ForeignUseChanged _ -> {}
            case Event.NodeRemoved _, DecommissionEvent _ ->
                    cache.nodes.keySet().stream()
                            .filter(name -> !state.nodesByName().containsKey(name))
                            .forEach(cache.dirtyNodes::add);
            case Event.NodeEvent e -> {
                cache.version++;
                markNode(state, e.nodeId());
            }
            case Event.QueueEvent _, UserEvent _ -> cache.version++;
            case Event.FeatureLevelRaised _ -> markAll();
            case Event.PolicyChanged _ -> cache.dirtyGangs.addAll(cache.gangs.values());
            default -> {}
        }
    }

    private void markAll() {
        cache.dirtyNodes.addAll(cache.nodes.keySet());
        cache.gangs.values().forEach(cache::mark);
    }

    private void markNode(ClusterState state, int nodeId) {
        if (state.node(nodeId) instanceof Node node && KubeNode.is(node.spec())) {
            cache.dirtyNodes.add(node.spec().name());
        }
    }

    /// Takes an order for a Kubernetes node.
    public void order(ClusterState state, Order order) {
        Placement as =
                switch (order) {
                    case Order.StartWorker start ->
                            new Placement(start.jobId(), start.epoch(), start.allocation().rank());
                    case Order.StopWorker stop ->
                            new Placement(stop.jobId(), stop.epoch(), stop.rank());
                    default -> null;
                };
        if (as != null
                && state.jobs().get(as.jobId()) instanceof Job job
                && job.attemptOf(as.epoch()) instanceof Attempt attempt
                && attempt.at(as.rank()).holding()) {
            cache.orders.put(as, order);
            cache.dirtyJobs.add(as.jobId());
        }
    }

    public void pod(Pod pod) {
        Tracked before = cache.pods.get(pod.key());
        if (before != null && !before.pod.uid().isEmpty() && !before.pod.uid().equals(pod.uid())) {
            cache.gone(before);
            before = null;
        }
        if (before != null && before.read.equals(pod)) {
            return;
        }
        boolean ends = pod.finished() && (before == null || !before.seen.finished());
        Tracked tracked = before == null ? new Tracked(pod) : before;
        cache.pods.put(pod.key(), tracked);
        tracked.interrupted |= pod.deleting() && !pod.finished();
        if (isRejected(pod) && !isRejected(tracked.seen)) {
            tracked.offer = null;
            if (tracked.place != null) {
                tracked.place.rejected = true;
            }
        }
        budgets.changed(pod);
        cache.usage.see(pod);
        verifyLater(tracked, pod, before == null);
        tracked.read = pod;
        Pod counted = cache.extended.translate(tracked);
        cache.update(tracked, () -> tracked.see(counted));
        if (ends) {
            ownPods.ended(tracked);
        }
    }

    private void verifyLater(Tracked tracked, Pod pod, boolean first) {
        if (pod.placement().isPresent()
                && (first || tracked.unconfirmed != null || tracked.pod.placement().isEmpty())) {
            unverified.add(tracked);
        }
    }

    private void verify(ClusterState state) {
        for (Tracked one : unverified) {
            if (one.pod
                    .placement()
                    .filter(as -> !Ownership.isOwn(state, one.pod, as))
                    .isPresent()) {
                cache.update(one, one::disown);
            }
        }
        unverified.clear();
    }

    private void advance(long now) {
        if (cache.now != 0 && now > cache.now + STALL_MILLIS) {
            cache.pausedAt = cache.now;
            cache.resumedAt = now;
            cache.gangOfJob.values().stream()
                    .filter(gang -> gang.adoptionEnd(cache.now).isPresent())
                    .forEach(gang -> gang.adopt(now));
        }
        cache.now = now;
    }

    private static boolean isRejected(Pod pod) {
        return pod.needs().filter(needs -> needs.filters().rejected()).isPresent();
    }

    /// @param pod as it was last
    public void podDeleted(Pod pod) {
        pod(pod);
        cache.gone(Objects.requireNonNull(cache.pods.get(pod.key())));
    }

    /// Takes all pods that there are; those that are missing were deleted while nobody watched.
    public void pods(List<Pod> all) {
        all.forEach(this::pod);
        Set<String> keys = all.stream().map(Pod::key).collect(Collectors.toSet());
        List.copyOf(cache.pods.values()).stream()
                .filter(one -> !keys.contains(one.pod.key()) && !one.pod.uid().isEmpty())
                .forEach(cache::gone);
    }

    /// @param read null when it was deleted
    public void node(String name, @Nullable KubeNode read) {
        KubeNode node = read == null ? null : cache.mode.adapt(read);
        KubeNode before = node == null ? cache.nodes.remove(name) : cache.nodes.put(name, node);
        if (Objects.equals(before, node)) {
            return;
        }
        cache.dirtyNodes.add(name);
        cache.nodeVersion++;
        if (node == null) {
            // A gang that can go on without these pods releases them before the node is lost.
            cache.on(name)
                    .forEach(one ->
                            one.pod.placement().ifPresent(as -> cache.dirtyJobs.add(as.jobId())));
        }
        boolean newTaints = node != null && cache.taints.merge(node.taints(), 1, Integer::sum) == 1;
        boolean oldTaints =
                before != null
                        && cache.taints.computeIfPresent(
                                        before.taints(),
                                        (_, count) -> count == 1 ? null : count - 1)
                                == null;
        if (newTaints || oldTaints) {
            cache.dirtyGangs.addAll(cache.gangs.values());
        }
    }

    /// @param related null when it was deleted
    public void related(String key, @Nullable Related related) {
        Related before =
                related == null ? cache.related.remove(key) : cache.related.put(key, related);
        if (!Objects.equals(related, before)) {
            if (before != null) {
                budgets.changed(before, false);
            }
            if (related != null) {
                budgets.changed(related, true);
            }
            cache.relatedChanged(key);
        }
    }

    public Devices devices() {
        return cache.devices;
    }

    public Templates templates() {
        return cache.templates;
    }

    /// Acts on what has changed. Call it at least every 100 ms.
    ///
    /// @param current whether the watches have listed everything and are connected; while they are
    ///   not, nothing is bound and nothing is given up
    public void step(long now, ClusterState state, boolean current) {
        advance(now);
        boolean agents = nodes.agents(state);
        if (!current) {
            cache.behindAt = now;
            scheduler.refuseAll("Stoker cannot watch the apiserver, or not yet");
            if (!agents && !state.foreign().isEmpty() && now + PAUSE_MILLIS / 2 > pausedUntil) {
                pausedUntil = now + PAUSE_MILLIS;
                cache.effects.tell(new Input.PausePlanning(pausedUntil));
            }
            return;
        }
        chooseMode();
        verify(state);
        cache.extended.refresh();
        if (!nodesKnown) {
            cache.gangOfJob.values().forEach(gang -> gang.adopt(now));
        }
        scheduler.bindable.clear();
        cache.runTimers();
        budgets.step(state);
        answer(now, state);
        reconcile(state);
        answer(now, state);
    }

    /// Answers those calls of kube-scheduler that need no [#step].
    public void answer(long now, ClusterState state) {
        advance(now);
        verify(state);
        if (cache.mode == extender && nodesKnown) {
            while (!scheduler.bindable.isEmpty()) {
                jobStep.step(state, scheduler.bindable.removeFirst());
            }
            scheduler.step(state);
        }
    }

    private void chooseMode() {
        if (cache.mode == extender) {
            return;
        }
        if (binding == Binding.EXTENDER || binding == Binding.AUTO && cache.filteredAt != 0) {
            cache.mode = extender;
            new LinkedHashMap<>(cache.nodes).forEach(this::node);
            markAll();
        } else {
            scheduler.refuseAll("Stoker binds pods directly; set kubeBinding to extender");
        }
    }

    private void reconcile(ClusterState state) {
        // Jobs come first: a gang must not take the replacement of a failed pod for a latecomer.
        while (cache.proposals < MAX_PROPOSALS) {
            if (!cache.dirtyJobs.isEmpty()) {
                jobStep.step(state, cache.dirtyJobs.removeFirst());
            } else if (!cache.dirtyNodes.isEmpty()) {
                nodeStep.step(state, cache.dirtyNodes.removeFirst());
            } else if ((nodesKnown || cache.proposals == 0) && !cache.dirtyGangs.isEmpty()) {
                // At the start, a gang would be refused as too large for the nodes known so far.
                nodesKnown = true;
                Gang gang = cache.dirtyGangs.removeFirst();
                gangStep.step(state, gang);
                explanations.follow(state, gang);
            } else {
                nodesKnown |= cache.proposals == 0;
                return;
            }
        }
    }
}
