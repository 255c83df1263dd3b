package io.stoker.agent;

import io.stoker.agent.checkpoints.CheckpointKeeper;
import io.stoker.agent.container.ImagePulls;
import io.stoker.agent.core.WorkerKey;
import io.stoker.agent.files.NodeUploads;
import io.stoker.agent.health.SiteChecks;
import io.stoker.agent.process.LeaseGuard;
import io.stoker.agent.process.ProcessWorkers;
import io.stoker.agent.work.InsideWorkers;
import io.stoker.model.Cause;
import io.stoker.model.GpuSpec;
import io.stoker.model.Order;
import io.stoker.model.WorkerExit;
import io.stoker.model.Workload;
import io.stoker.protocol.MalformedException;
import io.stoker.protocol.proto.ToAgent;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// What happens before a worker starts and after it has ended: the site's prolog, the restoring of
/// its checkpoint, and the site's epilog.
final class Launches {
    private static final Logger LOG = LoggerFactory.getLogger(Launches.class);

    private final Vitals vitals;
    private final SiteChecks checks;
    private final CheckpointKeeper checkpoints;
    private final ProcessWorkers processes;
    private final InsideWorkers inside;
    private final ImagePulls pulls;
    private final NodeUploads.Source uploads;
    private final LongSupplier leaseEndsAt;
    private final Map<WorkerKey, List<String>> uuids = new ConcurrentHashMap<>();

    /// Where the files come from that a worker starts with.
    record Sources(ImagePulls images, NodeUploads.Source uploads) {}

    Launches(
            Vitals vitals,
            CheckpointKeeper checkpoints,
            ProcessWorkers processes,
            InsideWorkers inside,
            Sources sources,
            LongSupplier leaseEndsAt) {
        this.vitals = vitals;
        this.checks = vitals.checks();
        this.checkpoints = checkpoints;
        this.processes = processes;
        this.inside = inside;
        this.pulls = sources.images();
        this.uploads = sources.uploads();
        this.leaseEndsAt = leaseEndsAt;
    }

    void start(Order.StartWorker order) {
        WorkerKey key = new WorkerKey(order.jobId(), order.epoch(), order.allocation().rank());
        List<GpuSpec> gpus = vitals.description().gpus();
        List<String> own =
                IntStream.range(0, gpus.size())
                        .filter(i -> (order.allocation().gpuMask() >>> i & 1) == 1)
                        .mapToObj(i -> gpus.get(i).uuid())
                        .toList();
        uuids.put(key, own);
        processes.spares().ordered(order);

        processes
                .devices()
                .ordered(key, order)
                .thenCompose(_ -> checks.prolog(key, own))
                .thenAccept(failure -> {
                    Optional<String> obstacle = vitals.obstacle(order.allocation());
                    if (failure.isPresent()) {
                        refuse(key, "this node could not prepare it", failure.get());
                    } else if (obstacle.isPresent()) {
                        refuse(key, "its GPU is not ready", obstacle.get());
                    } else if (order.spec().workload() instanceof Workload.Builtin builtin) {
                        inside.start(key, order, builtin);
                    } else {
                        fetchAndStart(key, order);
                    }
                })
                .exceptionally(failed -> {
                    processes.refuse(key, "this node could not start it", failed);
                    return null;
                });
    }

    /// Follows the leader's orders about spares.
    void heard(ToAgent message) {
        try {
            if (message.hasRegistered()) {
                processes.spares().releaseAll();
            } else if (message.hasEndSpare()) {
                processes.spares().release(Wire.order(message.getEndSpare()));
            } else if (message.hasWarmSpare()) {
                Order.StartWorker order = Wire.order(message.getWarmSpare());
                processes
                        .spares()
                        .keep(
                                order,
                                processes.uploads().fetch(order.jobId(), order.spec(), uploads));
            }
        } catch (MalformedException malformed) {
            LOG.warn("ignored an order about a spare: {}", malformed.getMessage());
        }
    }

    /// Usually the leader has had the image pulled before it placed the gang.
    private void pullAndStart(WorkerKey key, Order.StartWorker order) {
        pulls.ensure(order.spec().launch().image(), key)
                .thenCombine(processes.containers().fetch(key, order), (failure, _) -> failure)
                .thenAccept(failure ->
                        failure.ifPresentOrElse(
                                why -> processes.reject(key, why),
                                () -> restoreAndStart(key, order)))
                .exceptionally(failed -> {
                    processes.refuse(key, "this node could not start it", failed);
                    return null;
                });
    }

    private void fetchAndStart(WorkerKey key, Order.StartWorker order) {
        processes
                .uploads()
                .fetch(key.jobId(), order.spec(), uploads)
                .thenRun(() -> pullAndStart(key, order))
                .exceptionally(failed -> {
                    processes.refuse(
                            key,
                            "this node could not fetch its files",
                            Objects.requireNonNullElse(failed.getCause(), failed));
                    return null;
                });
    }

    private void restoreAndStart(WorkerKey key, Order.StartWorker order) {
        (order.joinsSurvivors()
                        ? checkpoints.resumedAlone(key)
                        : checkpoints.resumed(key.jobId(), key.epoch()))
                .whenComplete((from, failed) -> {
                    // Preparing may have taken long, or the agent was frozen: by now the job may
                    // run elsewhere.
                    if (LeaseGuard.now() >= leaseEndsAt.getAsLong()) {
                        processes.fail(
                                key,
                                new WorkerExit(
                                        126,
                                        Cause.NODE,
                                        "it could not be started in time: this node's lease is over"));
                    } else if (failed == null) {
                        processes.start(key, order, from);
                    } else {
                        processes.refuse(key, "its checkpoint could not be restored", failed);
                    }
                });
    }

    private void refuse(WorkerKey key, String what, String why) {
        processes.refuse(key, what, new IllegalStateException(why));
    }

    /// Runs the epilog. The worker holds its GPUs until `report` runs.
    void ended(WorkerKey key, Runnable report) {

        checks.epilog(key, Objects.requireNonNullElse(uuids.remove(key), List.of()))
                .thenRun(report);
    }
}
