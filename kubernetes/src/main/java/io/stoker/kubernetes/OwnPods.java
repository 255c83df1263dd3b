package io.stoker.kubernetes;

import io.stoker.control.state.ClusterState;
import io.stoker.control.state.Job;
import io.stoker.control.state.Worker;
import io.stoker.kubernetes.object.Amounts;
import io.stoker.kubernetes.object.Call;
import io.stoker.kubernetes.object.Placement;
import io.stoker.kubernetes.object.Pod;
import io.stoker.model.Allocation;
import io.stoker.model.Cause;
import io.stoker.model.Order;
import io.stoker.model.WorkerExit;
import io.stoker.model.feature.Capability;
import io.stoker.model.feature.JobFeature;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/// Makes the pods of Stoker's own jobs.
final class OwnPods {
    private static final long KEPT_MILLIS = 86_400_000;

    private final Cache cache;
    private final PodCalls calls;
    private final String ownNamespace;

    OwnPods(Cache cache, PodCalls calls, String ownNamespace) {
        this.cache = cache;
        this.calls = calls;
        this.ownNamespace = ownNamespace;
    }

    /// {@return whether Stoker made a pod whose annotations name this job}
    boolean made(Job job, Pod pod) {
        return pod.namespace().equals(ownNamespace)
                && pod.name().equals(pod.placement().orElseThrow().podName(job.submittedAt()));
    }

    void refused(Placement as, String why) {
        cache.exit(as, new WorkerExit(126, Cause.USER_ERROR, "Kubernetes refused: " + why));
    }

    /// The other pods are made once the first has an address, which they get as `MASTER_ADDR`.
    void create(ClusterState state, Job job, Map<Worker, String> unplaced, String master) {
        int missing = Capability.missingInPods(job.spec());
        Map<String, Amounts> used = new LinkedHashMap<>();
        for (var place : unplaced.entrySet()) {
            Worker worker = place.getKey();
            Placement as = Placement.of(worker);
            if (JobFeature.standsForPods(job.spec())) {
                cache.exit(
                        as,
                        new WorkerExit(
                                126, Cause.USER_ERROR, "workload: pods is reserved; use run"));
                return;
            }
            // Only during an upgrade, before the node is registered with its capabilities.
            if (missing != 0) {
                cache.exit(
                        as,
                        new WorkerExit(
                                126,
                                Cause.NODE,
                                "pods do not support " + Capability.describe(missing)));
                return;
            }
            // A first pod that has ended already needs no address.
            boolean waits = as.rank() > 0 && master.isEmpty() && !worker.attempt().at(0).exited();
            if (waits || !(cache.orders.get(as) instanceof Order.StartWorker order)) {
                continue;
            }
            Allocation held = worker.allocation();
            var pod =
                    new Pod(
                            ownNamespace,
                            as.podName(job.submittedAt()),
                            "",
                            Amounts.of(held.gpuCount(), held.cpuMilli(), held.memoryMib(), 1),
                            place.getValue(),
                            Optional.empty(),
                            Optional.of(as));
            Optional<String> misfit = cache.usage.misfit(pod, OwnJobs.NODES::matches, used);
            if (misfit.isPresent()) {
                cache.exit(as, new WorkerExit(126, Cause.NODE, misfit.get()));
                return;
            }
            var tracked = new Tracked(pod);
            cache.pods.put(pod.key(), tracked);
            calls.start(tracked, new Call.Create(pod, order, master), why -> refused(as, why));
        }
    }

    /// The pod of Stoker's own job holds its log, and is deleted a day after it has ended.
    void ended(Tracked tracked) {
        Pod pod = tracked.pod;
        if (pod.namespace().equals(ownNamespace)
                && pod.placement()
                        .filter(as ->
                                pod.name()
                                        .startsWith(
                                                "stoker-%d-%d-%d-"
                                                        .formatted(
                                                                as.jobId(), as.epoch(), as.rank())))
                        .isPresent()) {
            cache.at(
                    cache.now + KEPT_MILLIS,
                    () -> {
                        if (!tracked.gone) {
                            calls.cancel(tracked);
                        }
                    });
        }
    }
}
