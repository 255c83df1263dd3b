package io.stoker.kubernetes;

import io.stoker.control.Input;
import io.stoker.control.service.ReplicaProbe;
import io.stoker.control.state.Attempt;
import io.stoker.control.state.ClusterState;
import io.stoker.control.state.Job;
import io.stoker.control.state.Node;
import io.stoker.control.state.Worker;
import io.stoker.kubernetes.gang.Gang;
import io.stoker.kubernetes.gang.Ownership;
import io.stoker.kubernetes.gang.Slot;
import io.stoker.kubernetes.gang.Tracked;
import io.stoker.kubernetes.object.KubeNode;
import io.stoker.kubernetes.object.OwnJobs;
import io.stoker.kubernetes.object.Placement;
import io.stoker.kubernetes.object.Pod;
import io.stoker.model.Cause;
import io.stoker.model.JobKind;
import io.stoker.model.JobState;
import io.stoker.model.WorkerExit;
import io.stoker.model.queue.JobQueues;
import io.stoker.model.queue.QueueAdmission;
import io.stoker.model.worker.Order;
import io.stoker.model.worker.WorkerState;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/// Brings the pods of one job in line with its workers, and reports what the pods do. A worker's
/// GPUs are given back only when its pod has ended or is gone.
final class JobStep {

    private final Cache cache;
    private final PodCalls calls;
    private final OwnPods ownPods;
    private final RunningGangs gangs;
    private final WorkerSizes sizes;
    private final Cancellations cancellations;

    JobStep(
            Cache cache,
            PodCalls calls,
            OwnPods ownPods,
            RunningGangs gangs,
            WorkerSizes sizes,
            Cancellations cancellations) {
        this.cache = cache;
        this.calls = calls;
        this.ownPods = ownPods;
        this.gangs = gangs;
        this.sizes = sizes;
        this.cancellations = cancellations;
    }

    void step(ClusterState state, long jobId) {
        if (cache.proposing.containsKey(jobId)) {
            return;
        }
        if (cache.gangOfJob.get(jobId) instanceof Gang gang) {
            cache.dirtyGangs.add(gang);
            gang.keepsClaims = false;
        }
        List<Tracked> pods = List.copyOf(cache.of(jobId));
        if (state.jobs().get(jobId) instanceof Job job) {
            step(state, job, pods);
        }
        if (!cache.proposing.containsKey(jobId)
                && !(cache.gangOfJob.get(jobId) instanceof Gang gang && gang.keepsClaims)) {
            pods.stream().filter(one -> one.gone).forEach(one -> cache.forget(jobId, one));
        }
    }

    private void step(ClusterState state, Job job, List<Tracked> pods) {
        Optional<String> namespace = GangJobs.pods(job.spec()).map(GangJobs::namespace);
        boolean own = namespace.isEmpty();
        if (!own) {
            cancellations.follow(job);
            cancellations.force(job);
        }
        // Anybody can write annotations, but only on pods of their own namespace.
        Set<Tracked> strays =
                pods.stream()
                        .filter(one ->
                                own
                                        ? ownPods.made(job, one.pod)
                                        : one.pod.namespace().equals(namespace.get()))
                        .collect(Collectors.toCollection(LinkedHashSet::new));
        Map<String, Tracked> byWorker = new LinkedHashMap<>();
        strays.forEach(one ->
                byWorker.merge(
                        one.pod.placement().orElseThrow() + one.pod.node(), one, JobStep::current));
        List<Slot> live = new ArrayList<>();
        List<Slot> stopping = new ArrayList<>();
        for (Attempt attempt : job.attempts()) {
            String mark = Ownership.mark(state, job, attempt.epoch());
            for (Worker worker : attempt.workers()) {
                if (worker.holding()
                        && state.node(worker.allocation().nodeId()) instanceof Node node
                        && KubeNode.is(node.spec())) {
                    var slot =
                            new Slot(
                                    worker,
                                    node.spec().name(),
                                    mark,
                                    byWorker.get(Placement.of(worker) + node.spec().name()));
                    strays.remove(slot.tracked());
                    if (!worker.exited()) {
                        (worker.state() == WorkerState.STOPPING ? stopping : live).add(slot);
                    }
                }
            }
        }
        strays.stream()
                .filter(Tracked::usesNode)
                .forEach(one -> calls.stop(one, own, "its attempt has ended"));
        stop(state, job, stopping, own);
        if (own) {
            followOwn(state, job, live);
        } else if (!live.isEmpty() && cache.gangOfJob.get(job.id()) instanceof Gang gang) {
            gangs.step(state, gang, job, live);
        }
    }

    /// A pod that was replaced has the same annotations as its replacement.
    private static Tracked current(Tracked first, Tracked second) {
        return first.usesNode() || Slot.succeeded(first) && !second.usesNode() ? first : second;
    }

    private static long maxGraceMillis(ClusterState state, Job job) {
        return JobQueues.rules(
                        job.spec(),
                        queue ->
                                QueueAdmission.of(queue, state.queues()::get, state.featureLevel()))
                .maxGraceMillis();
    }

    /// {@return 0 for no limit}
    static long maxGraceSeconds(ClusterState state, Job job) {
        return job.spec().stop().graceMillis() == 0
                ? 1
                : Math.ceilDiv(maxGraceMillis(state, job), 1_000);
    }

    /// A pod has a grace period of its own, which `cancel --force` and the queue's maximum cut.
    private boolean isGraceOver(ClusterState state, Attempt attempt, Job job) {
        long maximum = maxGraceMillis(state, job);
        if (job.spec().stop().graceMillis() == 0) {
            return true;
        }
        if (maximum == 0 || attempt.endedAt() == 0) {
            return false;
        }
        long overAt = attempt.endedAt() + maximum;
        if (cache.now < overAt) {
            long jobId = job.id();
            cache.at(overAt, () -> cache.dirtyJobs.add(jobId));
        }
        return cache.now >= overAt;
    }

    private void stop(ClusterState state, Job job, List<Slot> slots, boolean own) {
        boolean deferred = false;
        // A victim without pods must not be placed, or preempt, once its last worker has left.
        if (!slots.isEmpty()
                && job.state() == JobState.PENDING
                && cache.gangOfJob.get(job.id()) instanceof Gang gang
                && gang.problem == null
                && gang.waiting.isEmpty()) {
            deferred = true;
            cache.markAt(cache.now + 100, gang);
        }
        for (Slot slot : slots) {
            Cause cause = Objects.requireNonNullElse(slot.worker().attempt().cause(), Cause.NODE);
            if (slot.tracked() instanceof Tracked one && one.usesNode()) {
                if (calls.wasStopped(one) && isGraceOver(state, slot.worker().attempt(), job)) {
                    calls.kill(one);
                } else if (cache.orders.get(slot.as()) instanceof Order.StopWorker) {
                    calls.stop(
                            one,
                            own,
                            Cancellations.isFinal(job)
                                    ? ""
                                    : "job %d has stopped: %s"
                                            .formatted(
                                                    job.id(),
                                                    cause.name().toLowerCase(Locale.ROOT)),
                            maxGraceSeconds(state, job));
                }
            } else if (!deferred && sizes.handOver(state, slot)) {
                cache.exit(slot.as(), new WorkerExit(143, cause, "stopped"));
            }
        }
    }

    private void followOwn(ClusterState state, Job job, List<Slot> slots) {
        Map<Worker, String> unplaced = new LinkedHashMap<>();
        String master = "";
        for (Slot slot : slots) {
            if (slot.unplaced()) {
                unplaced.put(slot.worker(), slot.node());
            } else {
                followOwn(slot);
                master = slot.as().rank() == 0 ? slot.status().address() : master;
            }
        }
        if (!unplaced.isEmpty() && !cache.proposing.containsKey(job.id())) {
            ownPods.create(state, job, unplaced, master);
        }
    }

    private void followOwn(Slot slot) {
        Placement as = slot.as();
        Pod.Status status = slot.status();
        if (status.phase() == Pod.Phase.SUCCEEDED) {
            cache.exit(as, WorkerExit.SUCCESS);
        } else if (slot.deleted()) {
            cache.exit(as, new WorkerExit(137, Cause.NODE, slot.loss()));
        } else if (status.exit().isPresent()) {
            cache.exit(as, status.exit().get());
        } else if (calls.awaitStart(slot, why -> ownPods.refused(as, why))
                && as.rank() == 0
                && slot.worker().job().spec().kind() == JobKind.SERVICE) {
            cache.effects.tell(
                    new Input.ReplicaProbed(
                            slot.worker().allocation().nodeId(),
                            new ReplicaProbe(
                                    as.jobId(),
                                    as.epoch(),
                                    OwnJobs.PORT,
                                    status.ready(),
                                    false,
                                    status.ready() ? "" : "its pod is not ready",
                                    status.address(),
                                    false)));
        }
    }
}
