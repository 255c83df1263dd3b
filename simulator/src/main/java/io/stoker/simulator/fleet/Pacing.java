package io.stoker.simulator.fleet;

import io.stoker.model.CheckpointRules;
import io.stoker.model.CheckpointRulesBuilder;
import io.stoker.model.JobSpec;
import io.stoker.model.gang.RolePrograms;
import io.stoker.model.node.NodeSpec;
import io.stoker.model.worker.Membership;
import io.stoker.model.worker.Order;
import io.stoker.simulator.physics.GangSpeed;
import io.stoker.simulator.physics.Physics;
import io.stoker.simulator.physics.SaveCost;
import io.stoker.simulator.physics.Spread;
import java.util.List;

/// How fast gangs start and get on in a world whose models ([Physics]) say so.
final class Pacing implements PacedWork.World {

    private static final double GIGA = 1e9;

    private final Physics physics;
    private final Sites sites;
    private final Images images;
    private final List<SimulatedNode> nodes;
    private final WorkerPool pool;
    private final boolean active;
    private final boolean neighboursMatter;

    /// What all running gangs write to the common store, bytes a second.
    private long written;

    /// @param specs the fleet's nodes, by index
    /// @param nodes the same, which may still be joining the list
    Pacing(Physics physics, List<NodeSpec> specs, List<SimulatedNode> nodes, WorkerPool pool) {
        this.physics = physics;
        this.active = physics.changesRunTimes();
        this.sites = new Sites(active ? specs : List.of());
        this.images = new Images(physics.startUp(), specs.size());
        this.nodes = nodes;
        this.pool = pool;
        this.neighboursMatter = physics.speed().map(GangSpeed::neighboursMatter).orElse(false);
    }

    /// {@return whether run times depend on anything but the job}
    boolean active() {
        return active;
    }

    /// {@return what the gang of this worker has to do}
    SharedWork work(SimulatedWorker worker, Order.StartWorker order) {
        Membership membership = order.gang().membership();
        if (!membership.peers().isEmpty() && !membership.hasRoles()) {
            return new ReplacingWork(
                    worker,
                    order.spec().workers(),
                    physics.replacement().stallMillis(),
                    nodes,
                    this);
        }
        if (!active) {
            return new ElasticWork(worker.runMillis, order.spec().workers());
        }
        long startMillis = worker.checkpoint.startMillis(worker.keptMillis);
        PacedWork work =
                new PacedWork(
                        worker.keptMillis,
                        startMillis,
                        worker.runMillis - startMillis,
                        RolePrograms.awaitedWorkers(order.spec()),
                        order.spec().elastic().active(),
                        this);
        work.stated = worker.checkpoint;
        return work;
    }

    /// {@return whether a worker's progress depends on the others of its attempt} Where the job
    /// waits for a role that restarts alone, each worker runs for itself.
    boolean isShared(Order.StartWorker order) {
        JobSpec job = order.spec();
        Membership membership = order.gang().membership();
        if (!membership.hasRoles()) {
            return active || job.elastic().active() || !membership.peers().isEmpty();
        }
        return active
                && job.programs().stream()
                        .noneMatch(one ->
                                one.group() > 0
                                        && (one.primary() || !RolePrograms.hasPrimary(job)));
    }

    /// {@return how much longer than its process alone a worker takes to start, ms}
    long startMillis(SimulatedWorker worker, int gangWorkers, long now) {
        if (!active()) {
            return 0;
        }
        long pull = images.waitMillis(worker.node, worker.jobId, now);
        int gpus = gangWorkers * Math.max(1, Long.bitCount(worker.gpuMask));
        long meet = gangWorkers == 1 ? 0 : physics.startUp().meetMillis(gpus);
        if (worker.work.orElse(null) instanceof PacedWork work) {
            work.pullMillis = Math.max(work.pullMillis, pull);
            work.meetMillis = Math.max(work.meetMillis, meet);
        }
        return pull + meet;
    }

    /// {@return whether a worker's neighbours on its GPUs must be told of it}
    boolean neighboursMatter() {
        return neighboursMatter;
    }

    /// The last worker of an attempt is gone.
    void over(SharedWork work) {
        if (work instanceof PacedWork paced) {
            written -= paced.written;
            paced.written = 0;
        }
    }

    @Override
    public PacedWork.Pace pace(PacedWork work, long now) {
        if (!active) {
            return new PacedWork.Pace(1, 0, 0, false);
        }
        List<SimulatedWorker> running = work.running();
        Spread here = sites.of(running);
        double slowdown =
                physics.speed().map(speed -> slowdown(work, speed, here)).orElse(1.0)
                        * (physics.heat().isPresent() || physics.powerCaps().isPresent()
                                ? throttling(work, now)
                                : 1);
        return physics.saving()
                .map(cost -> saving(work, cost, here, slowdown))
                .orElseGet(() -> new PacedWork.Pace(slowdown, 0, 0, false));
    }

    private double slowdown(PacedWork work, GangSpeed speed, Spread here) {
        List<SimulatedWorker> running = work.running();
        int wantedGpus = Math.max(1, here.gpus() * work.wantedWorkers() / running.size());
        long jobId = running.getFirst().jobId;
        double slowdown = speed.slowdown(jobId, here, sites.best(here.gpuType(), wantedGpus));
        return neighboursMatter ? slowdown * beside(running, speed) : slowdown;
    }

    /// {@return what the worker with the slowest GPU loses over the rest of its run}
    private double throttling(PacedWork work, long now) {
        double worst = 1;
        for (SimulatedWorker worker : work.running()) {
            GpuBank gpus = nodes.get(worker.node).gpus;
            worst = Math.max(worst, gpus.throttling(worker.gpuMask, now, now + work.leftMillis()));
        }
        return worst;
    }

    /// {@return how long a running gang takes to write one checkpoint now, ms}
    long saveMillis(PacedWork work) {
        if (physics.saving().isEmpty()) {
            return 0;
        }
        SaveCost cost = physics.saving().get();
        Spread here = sites.of(work.running());
        double own = work.written > 0 ? work.written / GIGA : cost.bandwidth();
        double others = (written - work.written) / GIGA;
        return Math.round(
                1_000
                        * cost.writeSeconds(
                                here.gpus(), Math.ceilDiv(here.gpus(), here.nodes()), own, others));
    }

    /// Adds what checkpoints cost; a gang that cannot write as often as it should saves less often.
    private PacedWork.Pace saving(PacedWork work, SaveCost cost, Spread here, double slowdown) {
        CheckpointRules rules = work.stated;
        if (rules.everyMillis() == 0) {
            return new PacedWork.Pace(slowdown, 0, 0, false);
        }
        double everySeconds = rules.everyMillis() / 1_000.0;
        double own = cost.gigabytesPerGpu() * here.gpus() / everySeconds;
        written -= work.written;
        int gpusPerNode = (here.gpus() + here.nodes() - 1) / here.nodes();
        double write = cost.writeSeconds(here.gpus(), gpusPerNode, own, written / GIGA);
        work.written = Math.round(own * GIGA);
        written += work.written;
        long everyMillis = Math.max(rules.everyMillis(), Math.round(1_000 * write));
        CheckpointRules kept =
                CheckpointRulesBuilder.builder(rules).everyMillis(everyMillis).build();
        work.running().forEach(worker -> worker.checkpoint = kept);
        double stop = cost.stopSeconds(write);
        return new PacedWork.Pace(
                slowdown,
                stop / Math.max(write, everySeconds),
                Math.round(1_000 * (write - stop)),
                cost.tier() == SaveCost.Tier.LOCAL);
    }

    /// {@return what the worker with the worst neighbours loses to them}
    private double beside(List<SimulatedWorker> running, GangSpeed speed) {
        double worst = 1;
        for (SimulatedWorker worker : running) {
            SimulatedNode node = nodes.get(worker.node);
            double own = 1;
            for (int i = 0; i < node.workerCount(); i++) {
                SimulatedWorker other = pool.at(node.workerSlot(i));
                if (shares(worker, other) && other.started) {
                    String type = node.spec.gpus().getFirst().type();
                    own *= speed.slowdownBeside(type, worker.jobId, other.jobId);
                }
            }
            worst = Math.max(worst, own);
        }
        return worst;
    }

    private static boolean shares(SimulatedWorker worker, SimulatedWorker other) {
        return worker != other && !worker.sliced && (worker.gpuMask & other.gpuMask) != 0;
    }

    /// A worker began or ceased to run: those who share its GPU get on at another pace.
    void neighbourChanged(
            SimulatedNode node, SimulatedWorker changed, long now, SharedWork.Moved moved) {
        for (int i = 0; i < node.workerCount(); i++) {
            SimulatedWorker other = pool.at(node.workerSlot(i));
            if (shares(changed, other)
                    && other.started
                    && !other.stopping
                    && other.work.orElse(null) instanceof PacedWork work) {
                work.lookAgain(now, moved);
            }
        }
    }
}
