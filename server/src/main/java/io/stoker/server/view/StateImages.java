package io.stoker.server.view;

import io.stoker.control.bounds.Limits;
import io.stoker.control.state.ClusterState;
import io.stoker.control.state.Job;
import io.stoker.model.JobSpec;
import io.stoker.model.access.JobAccounts;
import io.stoker.model.access.UserId;
import io.stoker.model.event.AccessEvent;
import io.stoker.model.event.CheckpointsDiscarded;
import io.stoker.model.event.Event;
import io.stoker.model.event.NamedResultChanged;
import io.stoker.model.event.NodeFaultEvent;
import io.stoker.model.event.PodEvent;
import io.stoker.model.event.PowerEvent;
import io.stoker.model.event.PriceEvent;
import io.stoker.model.event.ResultChanged;
import io.stoker.model.event.ServiceEvent;
import io.stoker.model.event.TrialReported;
import io.stoker.model.event.UseEvent;
import io.stoker.model.event.WorkflowEvent;
import io.stoker.model.generator.GeneratorSpec;
import io.stoker.model.health.DeferredDrain;
import io.stoker.model.identity.Resource;
import io.stoker.model.identity.Subject;
import io.stoker.model.image.AccessImage;
import io.stoker.model.image.FaultImage;
import io.stoker.model.image.JobImage;
import io.stoker.model.image.NodeImage;
import io.stoker.model.image.StateImage;
import io.stoker.model.image.SuspendedNode;
import io.stoker.model.level.FeatureLevel;
import io.stoker.model.node.NodeTestStatus;
import io.stoker.model.policy.PolicySpec;
import io.stoker.model.power.PowerBudget;
import io.stoker.model.queue.JobQueues;
import io.stoker.model.queue.QueuePath;
import io.stoker.model.queue.QueueSpec;
import io.stoker.model.result.JobResult;
import io.stoker.model.service.HeldName;
import io.stoker.model.service.Service;
import io.stoker.scheduler.running.QueueUse;
import io.stoker.scheduler.running.UserAccounts;
import io.stoker.scheduler.running.UserUse;
import io.stoker.server.wait.ChangedJobs;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.LongConsumer;

/// Images of the replicated state. Events mark what they touch, and [#update] renews that. Written
/// by the brain's thread; [ViewStore] reads the fields on any thread.
final class StateImages {
    final ConcurrentSkipListMap<String, QueueUse> uses = new ConcurrentSkipListMap<>();
    final ConcurrentSkipListMap<Long, JobImage> jobs = new ConcurrentSkipListMap<>();
    final ConcurrentSkipListMap<Integer, NodeImage> nodes = new ConcurrentSkipListMap<>();
    volatile List<PowerBudget> powerBudgets = List.of();
    final ConcurrentSkipListMap<String, QueueSpec> queues = new ConcurrentSkipListMap<>();
    final ConcurrentSkipListMap<Long, FaultImage> faults = new ConcurrentSkipListMap<>();
    final ConcurrentHashMap<String, Long> externalIds = new ConcurrentHashMap<>();
    final ConcurrentHashMap<String, Integer> nodeNames = new ConcurrentHashMap<>();
    volatile Map<UserAccounts.Key, UserUse> userUses = new ConcurrentHashMap<>();
    final ChangedJobs changes = new ChangedJobs();
    final MovingJobs moving = new MovingJobs();
    volatile PolicySpec policy = PolicySpec.EMPTY_JOURNAL;
    volatile AccessBook access = AccessBook.of(AccessImage.NONE);
    volatile GeneratorSpec generator = GeneratorSpec.OFF;

    volatile long index;
    volatile int featureLevel = FeatureLevel.FIRST;
    private final Map<String, Map<String, Resource>> resources = new ConcurrentHashMap<>();

    /// The nodes of a larger gang show what it holds over several updates, so many in each.
    static final int NODES_PER_UPDATE = 512;

    // Owned by the brain's thread.
    private final Queue<Integer> laterNodes = new ArrayDeque<>();
    private final Set<Long> touchedJobs = new LinkedHashSet<>();
    private final Set<Integer> touchedNodes = new LinkedHashSet<>();
    private final Set<String> touchedQueues = new LinkedHashSet<>();
    private final Set<Long> touchedFaults = new LinkedHashSet<>();
    private final Set<Subject> touchedResources = new LinkedHashSet<>();
    private boolean touchedUsers;
    private boolean touchedPower;
    private boolean touchedAccess;

    /// Hears of each job whose result is shown anew.
    private final LongConsumer resultListener;

    StateImages(ClusterState state, StateImage image, LongConsumer resultListener) {
        this.resultListener = resultListener;
        powerBudgets = image.powerBudgets();
        image.allResources()
                .forEach(one -> ofKind(one.subject().kind()).put(one.subject().id(), one));
        image.jobs().forEach(job -> show(state.restoredImage(job)));
        image.nodes().forEach(this::show);
        image.queues().forEach(queue -> queues.put(queue.name(), queue));
        touchedQueues.addAll(queues.keySet());
        showUses(state);
        showUsers(state);
        image.faults().forEach(fault -> faults.put(fault.id(), fault));
        access = AccessBook.of(image.access());
        policy = image.policy();
        generator = image.generator();
        index = image.appliedIndex();
        featureLevel = image.featureLevel();
    }

    private void show(JobImage job) {
        jobs.put(job.id(), job);
        changes.add(job.id());
        moving.show(job);
        job.spec().externalId().ifPresent(id -> externalIds.put(id, job.id()));
    }

    private void show(NodeImage node) {
        nodes.put(node.id(), node);
        nodeNames.put(node.spec().name(), node.id());
    }

    /// {@return whether the event belongs into the list of events}
    boolean take(Event event, ClusterState state) {
        if (event instanceof ServiceEvent.LoadRecorded
                || event instanceof Event.TimelineStarted
                || event instanceof Event.NotificationsRemoved) {
            return false;
        }
        touch(event, state);
        return !(event instanceof Event.UsageChanged
                || event instanceof ResultChanged
                || event instanceof NamedResultChanged
                || event instanceof WorkflowEvent
                || event instanceof TrialReported
                || event instanceof UseEvent.UseRecorded);
    }

    private void touch(Event event, ClusterState state) {
        touchedUsers |=
                event instanceof Event.QueueEvent
                        || event instanceof PodEvent.JobReshaped
                        || event instanceof Event.QueueOfJobChanged;
        switch (event) {
            case Event.JobEvent e -> touchJob(e, state);
            case Event.NodeEvent e -> touchedNodes.add(e.nodeId());
            case NodeFaultEvent e -> touchedNodes.add(e.nodeId());
            case Event.FaultEvent e -> {
                touchedFaults.add(e.faultId());
                state.fault(e.faultId()).ifPresent(fault -> touchedNodes.add(fault.nodeId()));
            }
            case Event.QueueEvent e -> touchedQueues.add(e.name());
            case PriceEvent e -> {
                touchedQueues.addAll(queues.keySet());
                touchedResources.add(e.subject());
            }
            case NamedResultChanged e -> {
                touchedQueues.addAll(queues.keySet());
                touchedResources.add(e.subject());
            }
            case Event.FeatureLevelRaised _ -> touchMigrated();
            case PowerEvent _ -> touchedPower = true;
            case AccessEvent _ -> touchedAccess = true;
            case Event.ClusterEvent _ -> touchedQueues.addAll(queues.keySet());
            case Event.KeyEvent _ -> {}
            default -> touchedResources.add(event.subject());
        }
    }

    /// A new feature level may migrate what is stored.
    private void touchMigrated() {
        touchedQueues.addAll(queues.keySet());
        touchedJobs.addAll(jobs.keySet());
        jobs.keySet().forEach(id -> touchedResources.add(Subject.of(JobResult.KIND, id)));
        resources
                .values()
                .forEach(kind -> kind.values().forEach(one -> touchedResources.add(one.subject())));
    }

    private void touchJob(Event.JobEvent event, ClusterState state) {
        touchedJobs.add(event.jobId());
        if (!state.results().isEmpty() || event instanceof Event.JobForgotten) {
            touchResult(event);
        }
        switch (event) {
            case Event.GangPlaced e -> {
                if (state.jobs().get(e.jobId()) instanceof Job job
                        && JobAccounts.needsAccount(job.spec())) {
                    touchedResources.add(Subject.of(UserId.KIND, job.spec().user()));
                }
                touchQueuesOf(e.jobId(), state);
                Collection<Integer> changed =
                        e.workers().size() > NODES_PER_UPDATE ? laterNodes : touchedNodes;
                e.workers().forEach(worker -> changed.add(worker.nodeId()));
            }
            case Event.GangGrown e -> {
                touchQueuesOf(e.jobId(), state);
                e.joining().forEach(worker -> touchedNodes.add(worker.nodeId()));
            }
            case PodEvent.JobReshaped e ->
                    touchedQueues.addAll(List.of(e.queueBefore(), e.spec().queue()));
            case UseEvent.WorkerGrown e -> {
                touchQueuesOf(e.jobId(), state);
                touchedNodes.add(e.to().nodeId());
            }
            case PodEvent.WorkerMoved e -> {
                touchQueuesOf(e.jobId(), state);
                touchedNodes.addAll(List.of(e.fromNodeId(), e.to().nodeId()));
            }
            case Event.QueueOfJobChanged _ -> touchedQueues.addAll(queues.keySet());
            case Event.CheckpointReported _, Event.JobFinished _ ->
                    touchQueuesOf(event.jobId(), state);
            case Event.AllocationReleased e -> {
                touchQueuesOf(e.jobId(), state);
                touchedNodes.add(state.nodeOf(e.jobId(), e.epoch(), e.rank()));
            }
            default -> {}
        }
    }

    /// These events end or begin a run, or let its folders be sealed.
    private void touchResult(Event.JobEvent event) {
        if (event instanceof Event.JobFinished
                || event instanceof Event.AllocationReleased
                || event instanceof Event.JobReopened
                || event instanceof CheckpointsDiscarded
                || event instanceof Event.JobForgotten
                        && ofKind(JobResult.KIND).containsKey(Long.toString(event.jobId()))) {
            touchedResources.add(Subject.of(JobResult.KIND, event.jobId()));
        }
    }

    Map<String, Resource> ofKind(String kind) {
        return resources.computeIfAbsent(kind, _ -> new ConcurrentSkipListMap<>());
    }

    private void touchQueuesOf(long jobId, ClusterState state) {
        if (state.jobs().get(jobId) instanceof Job job) {
            touchedQueues.addAll(JobQueues.of(job.spec()));
        }
    }

    private void showUses(ClusterState state) {
        for (String name : List.copyOf(touchedQueues)) {
            touchedQueues.addAll(QueuePath.upward(name));
        }
        for (String name : touchedQueues) {
            if (queues.containsKey(name)) {
                uses.put(name, state.scheduling().use(name));
            } else {
                uses.remove(name);
            }
        }
        touchedQueues.clear();
    }

    private void showUsers(ClusterState state) {
        Map<UserAccounts.Key, UserUse> accounts =
                state.scheduling().running().tenants().users().all();
        if (state.policy().userShare()) {
            for (long id : touchedJobs) {
                JobSpec spec =
                        state.jobs().get(id) instanceof Job job
                                ? job.spec()
                                : jobs.get(id) instanceof JobImage gone ? gone.spec() : null;
                if (spec != null) {
                    userUses.compute(UserAccounts.Key.of(spec), (key, _) -> accounts.get(key));
                }
            }
        }
        if (touchedUsers || policy != state.policy() || userUses.size() != accounts.size()) {
            userUses = new ConcurrentHashMap<>(accounts);
            touchedUsers = false;
        }
    }

    /// Readers take no lock, so what is named comes before what names it: a job before its service.
    void update(ClusterState state) {
        touchedResources.stream()
                .filter(subject -> subject.kind().equals(JobResult.KIND))
                .forEach(subject -> show(subject, state));
        showUsers(state);
        showSettings(state);
        showJobs(state);
        showNodes(state);
        showFaults(state);
        showHeldNames(state);
        dropOldResults(state);
        for (Subject subject : touchedResources) {
            if (!subject.kind().equals(JobResult.KIND)) {
                show(subject, state);
            } else if (ofKind(JobResult.KIND).containsKey(subject.id())) {
                resultListener.accept(Long.parseLong(subject.id()));
            }
        }
        touchedResources.clear();
        index = state.appliedIndex();
    }

    private void show(Subject subject, ClusterState state) {
        ofKind(subject.kind())
                .compute(subject.id(), (_, _) -> state.resource(subject).orElse(null));
    }

    /// No event names the records that the state drops at its limit.
    private void dropOldResults(ClusterState state) {
        if (state.results().size() >= Limits.RESULTS_KEPT
                && ofKind(JobResult.KIND).size()
                        > state.results().size() + Limits.RESULTS_KEPT / 100) {
            ofKind(JobResult.KIND)
                    .keySet()
                    .removeIf(id -> !state.results().containsKey(Long.valueOf(id)));
        }
    }

    /// No event names them: they change with services.
    private void showHeldNames(ClusterState state) {
        if (!touchedResources.isEmpty()
                && touchedResources.stream().anyMatch(one -> one.kind().equals(Service.KIND))) {
            Map<String, Resource> held = new ConcurrentSkipListMap<>();
            state.services().heldNames().values().forEach(one -> held.put(one.name(), one));
            resources.put(HeldName.KIND, held);
        }
    }

    private void showSettings(ClusterState state) {
        policy = state.policy();
        generator = state.generator();
        featureLevel = state.featureLevel();
        if (touchedPower) {
            powerBudgets = List.copyOf(state.powerBudgets().values());
            touchedPower = false;
        }
        if (touchedAccess) {
            access = AccessBook.of(state.access());
            touchedAccess = false;
        }
        touchedQueues.forEach(name -> queues.compute(name, (_, _) -> state.queues().get(name)));
        showUses(state);
    }

    private void showJobs(ClusterState state) {
        Set<Long> touchedArrays = new LinkedHashSet<>();
        for (long id : touchedJobs) {
            Optional<JobImage> image = state.jobImage(id);
            if (image.isPresent()) {
                show(image.get());
                image.get().spec().task().ifPresent(task -> touchedArrays.add(task.arrayId()));
            } else {
                JobImage gone = jobs.remove(id);
                if (gone != null) {
                    changes.add(id);
                    gone.spec().externalId().ifPresent(externalIds::remove);
                }
            }
        }
        touchedJobs.clear();
        touchedArrays.forEach(id -> state.jobImage(id).ifPresent(this::show));
    }

    boolean hasMoreToShow() {
        return !laterNodes.isEmpty();
    }

    private void showNodes(ClusterState state) {
        for (int i = 0; i < NODES_PER_UPDATE && hasMoreToShow(); i++) {
            touchedNodes.add(laterNodes.remove());
        }
        for (int id : touchedNodes) {
            ofKind(SuspendedNode.KIND)
                    .compute(Integer.toString(id), (_, _) -> state.suspended().get(id));
            ofKind(NodeTestStatus.KIND)
                    .compute(Integer.toString(id), (_, _) -> state.nodeTests().get(id));
            ofKind(DeferredDrain.KIND)
                    .compute(Integer.toString(id), (_, _) -> state.deferredDrains().get(id));
            Optional<NodeImage> image = state.nodeImage(id);
            if (image.isPresent()) {
                show(image.get());
            } else {
                NodeImage gone = nodes.remove(id);
                if (gone != null) {
                    nodeNames.remove(gone.spec().name());
                }
            }
        }
        touchedNodes.clear();
    }

    private void showFaults(ClusterState state) {
        if (!touchedFaults.isEmpty()) {
            touchedFaults.forEach(id -> state.fault(id).ifPresent(fault -> faults.put(id, fault)));
            faults.keySet().removeIf(id -> state.fault(id).isEmpty());
            touchedFaults.clear();
        }
    }
}
