package io.stoker.control.service;

import io.stoker.control.loop.Actions;
import io.stoker.control.loop.Loop;
import io.stoker.control.loop.Subscriptions;
import io.stoker.control.state.Attempt;
import io.stoker.control.state.ClusterState;
import io.stoker.control.state.Job;
import io.stoker.control.state.Node;
import io.stoker.model.ReplicaTemplate;
import io.stoker.model.command.Command;
import io.stoker.model.event.Event;
import io.stoker.model.event.NodeFaultEvent;
import io.stoker.model.event.ServiceEvent;
import io.stoker.model.image.AttemptImage;
import io.stoker.model.image.JobImage;
import io.stoker.model.image.WorkerImage;
import io.stoker.model.service.Service;
import io.stoker.model.service.ServiceBuilder;
import io.stoker.model.service.ServiceStatus;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongFunction;
import java.util.function.ToIntFunction;

/// Plans the next step of each service when something about it changes, one step at a time.
public final class ServiceLoop implements Loop {
    /// A step without an event was refused or lost, and is planned again after this time.
    private static final long RETRY_MILLIS = 1_000;

    private final Gateways gateways;
    private final TreeMap<Long, String> owners = new TreeMap<>();
    private final TreeMap<Long, ReplicaProbe> probes = new TreeMap<>();
    private final TreeMap<String, Long> dueAt = new TreeMap<>();
    private final TreeSet<String> proposed = new TreeSet<>();
    private final TreeMap<String, CanaryAnalysis> canaries = new TreeMap<>();
    private long earliest = Long.MAX_VALUE;

    public ServiceLoop(Gateways gateways) {
        this.gateways = gateways;
    }

    /// {@return the epochs of the replicas that still run, ready or not} Open requests leave all
    /// others.
    public static List<Long> running(Service service, LongFunction<Optional<JobImage>> jobs) {
        return service.status().replicas().stream()
                .flatMap(replica -> jobs.apply(replica.jobId()).stream())
                .flatMap(job -> job.attempts().stream())
                .filter(attempt ->
                        attempt.workers().stream().anyMatch(WorkerImage::holding)
                                && attempt.workers().stream()
                                        .allMatch(one ->
                                                one.holding()
                                                        || one.leftAt() != 0
                                                        || one.startedAt() == 0))
                .map(AttemptImage::epoch)
                .toList();
    }

    /// {@return the replicas that may get requests} A replica whose attempt has just ended is left
    /// out before its status says so.
    public static List<ServiceStatus.Replica> endpoints(ClusterState state, Service service) {
        return service.status().replicas().stream()
                .filter(replica ->
                        replica.phase() == ServiceStatus.Phase.READY
                                && state.jobs().get(replica.jobId()) instanceof Job job
                                && job.liveAttempt() instanceof Attempt live
                                && live.epoch() == replica.epoch())
                .toList();
    }

    @Override
    public void lead(long now, ClusterState state, Actions actions) {
        owners.clear();
        probes.clear();
        canaries.clear();
        dueAt.clear();
        proposed.clear();
        for (Service service : state.services().values()) {
            service.status().replicas().forEach(one -> owners.put(one.jobId(), service.name()));
            due(service.name(), now, actions);
        }
    }

    @Override
    public void subscribe(Subscriptions on) {
        on.event(
                ServiceEvent.class,
                (at, e, _, actions) -> {
                    String name = e.service().name();
                    if (e instanceof ServiceEvent.ReplicasAdded added) {
                        added.jobIds().forEach(id -> owners.put(id, name));
                    }
                    if (canaries.get(name) instanceof CanaryAnalysis canary
                            && (e instanceof ServiceEvent.ServiceDeleted
                                    || !canary.concerns(e.service().status()))) {
                        canaries.remove(name);
                    }
                    proposed.remove(name);
                    due(name, at, actions);
                });
        on.event(Event.GangPlaced.class, (at, e, _, actions) -> touched(e.jobId(), at, actions));
        on.event(Event.JobStarted.class, (at, e, _, actions) -> touched(e.jobId(), at, actions));
        on.event(Event.WorkerExited.class, (at, e, _, actions) -> touched(e.jobId(), at, actions));
        on.event(Event.AttemptEnded.class, (at, e, _, actions) -> touched(e.jobId(), at, actions));
        on.event(
                Event.JobFinished.class,
                (at, e, state, actions) -> {
                    rolledOutBy(e.jobId(), state).ifPresent(name -> due(name, at, actions));
                    touched(e.jobId(), at, actions);
                    owners.remove(e.jobId());
                    probes.remove(e.jobId());
                });
        onNode(on, Event.NodeDrained.class, Event.NodeDrained::nodeId);
        onNode(on, Event.NodeReturned.class, Event.NodeReturned::nodeId);
        onNode(on, NodeFaultEvent.NodeLeaseExpired.class, NodeFaultEvent.NodeLeaseExpired::nodeId);
    }

    private <E extends Event> void onNode(
            Subscriptions on, Class<E> type, ToIntFunction<E> nodeId) {
        on.event(
                type,
                (at, e, state, actions) -> {
                    if (state.node(nodeId.applyAsInt(e)) instanceof Node node) {
                        node.holders().forEach(worker -> touched(worker.job().id(), at, actions));
                    }
                });
    }

    /// Takes a probe's result from the node that runs the replica; other nodes are not believed.
    public void probed(
            long now, int nodeId, ReplicaProbe probe, ClusterState state, Actions actions) {
        if (owners.containsKey(probe.jobId())
                && state.jobs().get(probe.jobId()) instanceof Job job
                && job.liveAttempt() instanceof Attempt live
                && live.epoch() == probe.epoch()
                && live.workers().getFirst().allocation().nodeId() == nodeId
                && !probe.equals(probes.put(probe.jobId(), probe))) {
            touched(probe.jobId(), now, actions);
        }
    }

    /// Takes a gateway's report.
    public void reported(long now, GatewayReport report, ClusterState state, Actions actions) {
        for (GatewayReport.Load load : report.loads()) {
            if (!load.answers().isEmpty()
                    && state.services().get(load.service()) instanceof Service service
                    && service.status().canary().active()) {
                CanaryAnalysis canary =
                        canaries.computeIfAbsent(
                                service.name(), _ -> new CanaryAnalysis(now, service.status()));
                load.answers().forEach(answers -> canary.add(service.status(), answers));
                due(service.name(), now, actions);
            }
        }
        if (gateways.heard(now, report)) {
            state.services().keySet().forEach(name -> due(name, now, actions));
        }
    }

    private void touched(long jobId, long at, Actions actions) {
        String name = owners.get(jobId);
        if (name != null) {
            due(name, at, actions);
        }
    }

    private void due(String name, long at, Actions actions) {
        if (at != Long.MAX_VALUE && !proposed.contains(name)) {
            dueAt.merge(name, at, Math::min);
            earliest = Math.min(earliest, at);
            actions.wakeAt(at);
        }
    }

    @Override
    public void wake(long now, ClusterState state, Actions actions) {
        if (earliest <= now) {
            for (String name :
                    dueAt.entrySet().stream()
                            .filter(one -> one.getValue() <= now)
                            .map(Map.Entry::getKey)
                            .toList()) {
                dueAt.remove(name);
                proposed.remove(name);
                if (state.services().get(name) instanceof Service service) {
                    plan(now, service, state, actions);
                }
            }
            earliest =
                    dueAt.values().stream().mapToLong(Long::longValue).min().orElse(Long.MAX_VALUE);
        }
        if (earliest != Long.MAX_VALUE) {
            actions.wakeAt(earliest);
        }
    }

    /// A workflow's step waits until a replica of its revision is ready, so a service that has
    /// scaled to zero runs one for as long as the step waits.
    private static Service withReplicaForRollout(Service service, ClusterState state) {
        boolean needed =
                service.desired() == 0
                        && service.spec().scaling().max() > 0
                        && !service.status().canary().active()
                        && state.workflows().rollingOut().stream()
                                .filter(id ->
                                        state.jobs().get(id) instanceof Job job
                                                && !job.state().terminal())
                                .flatMap(id -> rolledOutBy(id, state).stream())
                                .anyMatch(service.name()::equals);
        return needed ? ServiceBuilder.builder(service).desired(1).build() : service;
    }

    /// {@return the service, if the job is a workflow's step that rolls one out}
    private static Optional<String> rolledOutBy(long jobId, ClusterState state) {
        return Optional.ofNullable(state.jobs().get(jobId))
                .map(job -> job.spec().labels().get(ReplicaTemplate.ROLLOUT));
    }

    private void plan(long now, Service service, ClusterState state, Actions actions) {
        var step = new ServiceStep(now, withReplicaForRollout(service, state));
        new ReplicaObserver(state, probes, gateways).observe(step);
        if (canaries.get(service.name()) instanceof CanaryAnalysis canary) {
            canary.judge(step);
        }
        new ReplicaPlanner(state, gateways, step).plan();
        Optional<Command> command = step.command();
        due(service.name(), command.isPresent() ? now + RETRY_MILLIS : step.recheckAt(), actions);
        if (command.isPresent()) {
            proposed.add(service.name());
            actions.propose(command.get());
        }
    }
}
