package io.stoker.kubernetes;

import io.stoker.control.Input;
import io.stoker.control.service.ReplicaProbe;
import io.stoker.control.state.Attempt;
import io.stoker.control.state.ClusterState;
import io.stoker.control.state.Job;
import io.stoker.control.state.Node;
import io.stoker.control.state.Worker;
import io.stoker.kubernetes.object.Amounts;
import io.stoker.kubernetes.object.Call;
import io.stoker.kubernetes.object.KubeNode;
import io.stoker.kubernetes.object.Placement;
import io.stoker.kubernetes.object.Pod;
import io.stoker.model.Cause;
import io.stoker.model.Command;
import io.stoker.model.GpuRequest;
import io.stoker.model.JobKind;
import io.stoker.model.NodeSelector;
import io.stoker.model.Order;
import io.stoker.model.WorkerExit;
import io.stoker.model.WorkerRequest;
import io.stoker.model.WorkerState;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Brings the pods of one job in line with its workers, and reports what the pods do. A worker's
/// GPUs are given back only when its pod has ended or is gone.
final class JobStep {

    private final Cache cache;
    private final GangJobs jobs;
    private final GangStep gangs;
    private final PodCalls calls;
    private final OwnPods ownPods;

    JobStep(Cache cache, GangJobs jobs, GangStep gangs, PodCalls calls, OwnPods ownPods) {
        this.cache = cache;
        this.jobs = jobs;
        this.gangs = gangs;
        this.calls = calls;
        this.ownPods = ownPods;
    }

    void step(ClusterState state, long jobId) {
        if (cache.proposing.containsKey(jobId)) {
            return;
        }
        if (cache.gangOfJob.get(jobId) instanceof Gang gang) {
            cache.dirtyGangs.add(gang);
        }
        List<Tracked> pods = List.copyOf(cache.of(jobId));
        if (state.jobs().get(jobId) instanceof Job job) {
            step(state, job, pods);
        }
        if (!cache.proposing.containsKey(jobId)) {
            pods.stream().filter(one -> one.gone).forEach(one -> cache.forget(jobId, one));
        }
    }

    private void step(ClusterState state, Job job, List<Tracked> pods) {
        Optional<String> namespace = GangJobs.pods(job.spec()).map(GangJobs::namespace);
        boolean own = namespace.isEmpty();
        // Anybody can write annotations, but only on pods of their own namespace.
        Set<Tracked> strays =
                pods.stream()
                        .filter(one ->
                                own
                                        ? ownPods.made(job, one.pod)
                                        : one.pod.namespace().equals(namespace.get()))
                        .collect(Collectors.toCollection(LinkedHashSet::new));
        Map<String, Tracked> byWorker = new LinkedHashMap<>();
        strays.forEach(one -> byWorker.putIfAbsent(placement(one) + one.pod.node(), one));
        Map<Worker, String> unplaced = new LinkedHashMap<>();
        String master = "";
        for (Attempt attempt : job.attempts()) {
            for (Worker worker : attempt.workers()) {
                if (!worker.holding()
                        || !(state.node(worker.allocation().nodeId()) instanceof Node node)
                        || !KubeNode.is(node.spec())) {
                    continue;
                }
                Tracked tracked = byWorker.get(Placement.of(worker) + node.spec().name());
                strays.remove(tracked);
                if (tracked == null && worker.state() == WorkerState.ORDERED) {
                    unplaced.put(worker, node.spec().name());
                } else if (worker.state() == WorkerState.STOPPING) {
                    stop(worker, tracked, own);
                } else if (!worker.exited()) {
                    follow(worker, tracked, own);
                    master =
                            worker.rank() == 0 && tracked != null
                                    ? tracked.pod.status().address()
                                    : master;
                }
            }
        }
        strays.stream()
                .filter(Tracked::usesNode)
                .forEach(one -> calls.stop(one, own, "its attempt has ended"));
        if (unplaced.isEmpty() || cache.proposing.containsKey(job.id())) {
            return;
        }
        if (own) {
            ownPods.create(state, job, unplaced, master);
        } else {
            bind(state, job, unplaced);
        }
    }

    private static Placement placement(Tracked tracked) {
        return tracked.pod.placement().orElseThrow();
    }

    private void stop(Worker worker, @Nullable Tracked tracked, boolean own) {
        if (tracked == null || !tracked.usesNode()) {
            exit(
                    worker,
                    new WorkerExit(
                            143,
                            Objects.requireNonNullElse(worker.attempt().cause(), Cause.NODE),
                            "stopped"));
        } else if (cache.orders.get(Placement.of(worker)) instanceof Order.StopWorker) {
            calls.stop(
                    tracked,
                    own,
                    "job %d has stopped: %s"
                            .formatted(
                                    worker.job().id(),
                                    String.valueOf(worker.attempt().cause())
                                            .toLowerCase(Locale.ROOT)));
        }
    }

    private void follow(Worker worker, @Nullable Tracked tracked, boolean own) {
        Placement as = Placement.of(worker);
        Pod.Status status = tracked == null ? Pod.Status.PENDING : tracked.pod.status();
        if (status.phase() == Pod.Phase.SUCCEEDED) {
            exit(worker, WorkerExit.SUCCESS);
        } else if (tracked == null || tracked.gone || tracked.pod.deleting()) {
            String why =
                    tracked == null
                            ? "the pod of rank %d is gone".formatted(as.rank())
                            : "pod %s was deleted".formatted(tracked.pod.name());
            if (own) {
                exit(worker, new WorkerExit(137, Cause.NODE, why));
            } else if (!cache.proposing.containsKey(as.jobId())) {
                cache.cancel(as.jobId(), why);
            }
        } else if (status.exit().isPresent() && (own || tracked.pod.finished())) {
            exit(worker, status.exit().get());
        } else if (status.phase() == Pod.Phase.PENDING) {
            calls.repeat(tracked, why -> refused(as, own, why));
        } else if (worker.state() == WorkerState.ORDERED) {
            cache.proposeForJob(
                    as.jobId(),
                    at -> new Command.ReportWorkerStarted(at, as.jobId(), as.epoch(), as.rank()));
        } else if (own && as.rank() == 0 && worker.job().spec().kind() == JobKind.SERVICE) {
            cache.effects.tell(
                    new Input.ReplicaProbed(
                            worker.allocation().nodeId(),
                            new ReplicaProbe(
                                    as.jobId(),
                                    as.epoch(),
                                    OwnJobs.PORT,
                                    status.ready(),
                                    false,
                                    status.ready() ? "" : "its pod is not ready",
                                    status.address())));
        }
    }

    private void exit(Worker worker, WorkerExit exit) {
        exit(Placement.of(worker), exit);
    }

    private void exit(Placement as, WorkerExit exit) {
        cache.proposeForJob(
                as.jobId(),
                at -> new Command.ReportWorkerExited(at, as.jobId(), as.epoch(), as.rank(), exit));
    }

    private void refused(Placement as, boolean own, String why) {
        exit(
                as,
                new WorkerExit(
                        126, own ? Cause.USER_ERROR : Cause.NODE, "Kubernetes refused: " + why));
        if (cache.gangOfJob.get(as.jobId()) instanceof Gang gang) {
            gangs.explain(
                    gang,
                    "Backoff",
                    "job %d could not bind its pods: %s".formatted(as.jobId(), why));
        }
    }

    /// Binds no pod unless each has its place: a bind cannot be undone.
    private void bind(ClusterState state, Job job, Map<Worker, String> unplaced) {
        Gang gang = cache.gangOfJob.get(job.id());
        Map<WorkerRequest, ArrayDeque<Tracked>> byShape = new LinkedHashMap<>();
        for (Tracked one : gang == null ? List.<Tracked>of() : gang.ranked()) {
            if (one.needs().problem().isEmpty()
                    && one.pod.requests().get(Amounts.GPU) <= GpuRequest.MAX_PER_NODE) {
                byShape.computeIfAbsent(
                                cache.usage.request(state, one.pod), _ -> new ArrayDeque<>())
                        .add(one);
            }
        }
        Map<Tracked, Worker> chosen = new LinkedHashMap<>();
        for (Worker worker : unplaced.keySet()) {
            Tracked next =
                    byShape.getOrDefault(job.spec().workerOf(worker.rank()), new ArrayDeque<>())
                            .poll();
            if (next == null) {
                cache.cancel(job.id(), "the pod of rank %d is gone".formatted(worker.rank()));
                return;
            }
            chosen.put(next, worker);
        }
        NodeSelector selector;
        try {
            String text =
                    jobs.selector(
                            state, Objects.requireNonNull(gang), List.copyOf(chosen.keySet()));
            selector = NodeSelector.parse(text.isEmpty() ? NodeSelector.KUBERNETES : text);
        } catch (GangJobs.Waits | IllegalArgumentException changed) {
            cache.cancel(job.id(), String.valueOf(changed.getMessage()));
            return;
        }
        Map<String, Amounts> used = new LinkedHashMap<>();
        Map<Tracked, Call> binds = new LinkedHashMap<>();
        for (var pair : chosen.entrySet()) {
            Pod pod =
                    pair.getKey()
                            .pod
                            .boundTo(
                                    Objects.requireNonNull(unplaced.get(pair.getValue())),
                                    Optional.of(Placement.of(pair.getValue())));
            if (!fits(pair.getValue(), pod, selector, used)) {
                return;
            }
            binds.put(pair.getKey(), new Call.Bind(pod));
        }
        binds.forEach((tracked, call) ->
                calls.start(
                        tracked,
                        call,
                        why -> refused(call.pod().placement().orElseThrow(), false, why)));
    }

    /// The apiserver checks nothing, and the plan may be older than a pod of another scheduler.
    ///
    /// @return whether the pod has room; else the attempt ends, at no cost to its retries
    private boolean fits(Worker worker, Pod pod, NodeSelector selector, Map<String, Amounts> used) {
        Optional<String> problem = cache.usage.misfit(pod, selector::matches, used);
        problem.ifPresent(why -> {
            exit(worker, new WorkerExit(126, Cause.NODE, why));
            if (cache.gangOfJob.get(worker.job().id()) instanceof Gang gang) {
                gangs.explain(
                        gang,
                        "Backoff",
                        "job %d is placed again: %s".formatted(worker.job().id(), why));
            }
        });
        return problem.isEmpty();
    }
}
