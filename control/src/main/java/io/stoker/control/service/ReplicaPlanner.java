package io.stoker.control.service;

import io.stoker.control.state.Attempt;
import io.stoker.control.state.ClusterState;
import io.stoker.control.state.Job;
import io.stoker.control.state.Node;
import io.stoker.model.JobSpec;
import io.stoker.model.Service;
import io.stoker.model.ServiceCommand;
import io.stoker.model.ServiceSpec;
import io.stoker.model.ServiceStatus;
import io.stoker.model.ServiceStatus.Phase;
import io.stoker.model.ServiceStatus.Replica;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/// Chooses which replicas to add and to stop. A replica is *outdated* when it runs another revision
/// than the target, or stands on a drained node; both are replaced by the rules of a rollout.
record ReplicaPlanner(ClusterState state, Gateways gateways, ServiceStep step) {
    private static final int FAILURES_THAT_STOP_A_ROLLOUT = 3;

    /// How long a rollout waits for room before it makes some.
    private static final long FULL_CLUSTER_MILLIS = 10_000;

    /// How long further replicas wait for the last one's place, which they need to spread.
    private static final long PLACEMENT_MILLIS = 1_000;

    void plan() {
        adoptFirstReady();
        stopBadRollout();
        int desired = step.service().desired();
        List<Replica> current = current();
        for (Replica surplus :
                leastUseful(current).subList(0, Math.max(0, current.size() - desired))) {
            step.stop(surplus, false, "the service scales down to " + desired);
        }
        retire(desired);
        add(desired);
        ServiceStatus status = step.status();
        if (status.target() != status.stable()
                && desired > 0
                && available() >= desired
                && step.active().stream().allMatch(one -> one.revision() == status.target())) {
            step.rollout(status.target(), status.target(), "");
            step.note("revision %d is rolled out", status.target());
        }
    }

    /// The first revision that serves is the one to go back to, also if an update follows at once.
    private void adoptFirstReady() {
        if (step.status().stable() == 0) {
            step.active().stream()
                    .filter(one ->
                            one.phase() == Phase.READY
                                    && step.service().revision(one.revision()).isPresent())
                    .findFirst()
                    .ifPresent(first -> step.rollout(step.status().target(), first.revision(), ""));
        }
    }

    private void stopBadRollout() {
        ServiceStatus status = step.status();
        if (status.target() == status.stable() || !status.rolloutError().isEmpty()) {
            return;
        }
        long timeoutMillis = step.service().spec().rollout().timeoutMillis();
        Optional<String> why =
                status.failures() >= FAILURES_THAT_STOP_A_ROLLOUT
                        ? Optional.of(status.lastError())
                        : current().stream()
                                .filter(one ->
                                        one.phase() == Phase.STARTING
                                                || one.phase() == Phase.UNREADY)
                                .filter(one ->
                                        timeoutMillis > 0
                                                && step.reached(one.sinceAt() + timeoutMillis))
                                .findFirst()
                                .map(one ->
                                        "replica %d was not ready after rollout.timeout, %d s: %s"
                                                .formatted(
                                                        one.jobId(),
                                                        timeoutMillis / 1_000,
                                                        one.message()));
        if (why.isEmpty()) {
            return;
        }
        String error = "revision %d failed: %s".formatted(status.target(), why.get());
        if (status.stable() == 0) {
            // There is nothing to go back to, so the service keeps trying.
            step.rollout(status.target(), 0, error);
            step.note("%s", error);
        } else {
            step.rollout(status.stable(), status.stable(), error);
            step.clearFailures();
            step.note("%s; revision %d is restored", error, status.stable());
        }
    }

    private void retire(int desired) {
        List<Replica> outdated =
                leastUseful(step.active().stream().filter(this::outdated).toList());
        long serving =
                available() + outdated.stream().filter(one -> one.phase() == Phase.READY).count();
        int floor = desired - unavailable(desired);
        for (Replica replica : outdated) {
            boolean ready = replica.phase() == Phase.READY;
            if (!ready || serving > floor) {
                serving -= ready ? 1 : 0;
                step.stop(
                        replica,
                        false,
                        replica.revision() == step.status().target()
                                ? "its node is drained"
                                : "revision %d replaces it".formatted(step.status().target()));
            }
        }
    }

    private int unavailable(int desired) {
        Service service = step.service();
        if (service.spec().rollout().unavailable() != ServiceSpec.Rollout.AUTO) {
            return service.spec().rollout().unavailable();
        }
        JobSpec next = service.revision(step.status().target()).orElseThrow().template().job();
        // Only then does stopping an old replica make room for a new one.
        boolean sameSize =
                step.status().stable() != step.status().target()
                        && service.revision(step.status().stable())
                                .map(old -> old.template().job())
                                .filter(old ->
                                        old.worker().equals(next.worker())
                                                && old.workers() == next.workers()
                                                && old.queue().equals(next.queue()))
                                .isPresent();
        return desired > 1
                        && sameSize
                        && current().stream()
                                .anyMatch(one ->
                                        one.phase() == Phase.PENDING
                                                && step.reached(
                                                        one.sinceAt() + FULL_CLUSTER_MILLIS))
                ? 1
                : 0;
    }

    private void add(int desired) {
        List<Replica> current = current();
        int room = desired + step.service().spec().rollout().surge() - step.active().size();
        int missing = Math.min(desired - current.size(), room);
        if (missing <= 0 || !step.reached(step.status().retryAt())) {
            return;
        }
        if (!step.service().spec().spread()) {
            step.add(new ServiceCommand.Additions(missing, List.of()));
            return;
        }
        List<Replica> waiting =
                current.stream().filter(one -> one.phase() == Phase.PENDING).toList();
        if (waiting.stream().allMatch(one -> step.reached(one.sinceAt() + PLACEMENT_MILLIS))) {
            JobSpec job =
                    step.service().revision(step.status().target()).orElseThrow().template().job();
            Spread spread = new Spread(state, current, job);
            // Replicas that are submitted together avoid the same nodes, and may share one.
            int count =
                    waiting.isEmpty() && spread.hasRoom()
                            ? Math.clamp(current.size() / 16, 1, missing)
                            : missing;
            step.add(new ServiceCommand.Additions(count, spread.avoidNodes()));
        }
    }

    /// {@return how many current replicas may replace an outdated one}
    private long available() {
        long minReadyMillis = step.service().spec().rollout().minReadyMillis();
        return current().stream()
                .filter(one ->
                        one.phase() == Phase.READY && step.reached(one.sinceAt() + minReadyMillis))
                .filter(one ->
                        !gateways.ejected(step.now(), one.epoch())
                                || step.reached(step.now() + GatewayReport.EXPIRY_MILLIS))
                .count();
    }

    private List<Replica> current() {
        return step.active().stream().filter(one -> !outdated(one)).toList();
    }

    private boolean outdated(Replica replica) {
        return replica.revision() != step.status().target()
                || state.jobs().get(replica.jobId()) instanceof Job job
                        && job.liveAttempt() instanceof Attempt live
                        && live.workers().stream()
                                .anyMatch(worker ->
                                        state.node(worker.allocation().nodeId())
                                                        instanceof Node node
                                                && node.drained());
    }

    /// {@return in the order of removal: waiting, not ready, on a shared node, newest}
    private static List<Replica> leastUseful(List<Replica> replicas) {
        TreeMap<Integer, Integer> onNode = new TreeMap<>();
        TreeMap<Long, Integer> neighbours = new TreeMap<>();
        replicas.forEach(
                one -> neighbours.put(one.jobId(), onNode.merge(one.nodeId(), 1, Integer::sum)));
        return replicas.stream()
                .sorted(
                        Comparator.comparing((Replica one) -> one.phase() != Phase.PENDING)
                                .thenComparing(one -> one.phase() == Phase.READY)
                                .thenComparing(one -> -neighbours.getOrDefault(one.jobId(), 0))
                                .thenComparing(one -> -one.jobId()))
                .toList();
    }
}
