package io.stoker.simulator.fleet;

import io.stoker.control.Fleet;
import io.stoker.control.Input;
import io.stoker.model.Cause;
import io.stoker.model.WorkerExit;
import io.stoker.model.command.Command;
import io.stoker.model.health.FaultKind;
import io.stoker.model.health.Finding;
import io.stoker.model.image.AttemptImage;
import io.stoker.model.image.JobImage;
import io.stoker.model.image.NodeImage;
import io.stoker.model.image.StateImage;
import io.stoker.model.node.NodeSpec;
import io.stoker.model.node.NodeState;
import io.stoker.model.worker.Order;
import io.stoker.model.worker.RunningWorker;
import io.stoker.scheduler.job.Endings;
import io.stoker.simulator.failure.FailureSource;
import io.stoker.simulator.physics.AttemptCost;
import io.stoker.simulator.physics.Physics;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.function.Consumer;
import java.util.function.LongFunction;

/// Simulated machines with their agents, as a step machine: orders and timers in, reports and new
/// timers out. It does not know which clock drives it, so the demo on the wall clock and a
/// simulation in virtual time share every line of it.
///
/// A node registers, starts and stops workers, and speaks once per heartbeat. A node that goes down
/// takes its workers with it without a word; it comes back with a new incarnation. A node that
/// falls silent runs on, keeps what it has to say, and stops its own workers when its lease runs
/// out. A node without a lease is told of by its fleet instead ([Command.LoseNode] the moment it
/// goes down), and never beats. Where somebody takes the fleet's word for it
/// ([FleetPort#vouching]), healthy nodes do not beat at all, and a silence begins as if they had.
///
/// Not thread-safe: one owner makes every call.
public final class SimulatedFleet implements Fleet {

    /// How often [#reportIdle] is to be called.
    public static final long IDLE_SAMPLE_MILLIS = 60_000;

    private static final int KILLED = 137;
    private static final long ALL_GPUS = -1;

    private final List<SimulatedNode> nodes = new ArrayList<>();
    private final NodeIndex lookup = new NodeIndex(nodes);
    private final Workforce workers;
    private final Breakdowns breakdowns;
    private final FleetModel model;
    private final Timers timers;
    private final FleetPort port;
    private final Heartbeats heartbeats;
    private final Optional<IdleSampler> idle;

    private int nodesAway;
    private boolean closed;

    /// Makes a fleet that rests until [#start].
    ///
    /// @param specs its nodes; each keeps its place in this list as its token
    /// @param seed of every draw: each node has streams of its own, so that another node changes
    ///   nothing
    public SimulatedFleet(
            List<NodeSpec> specs, FleetModel model, long seed, Timers timers, FleetPort port) {
        this.model = model;
        this.timers = timers;
        this.port = port;
        this.heartbeats = new Heartbeats(nodes, model.heartbeatMillis(), timers, port);
        this.workers = new Workforce(specs, model, timers, port, nodes);
        this.idle = model.physics().idle().map(jobs -> new IdleSampler(jobs, seed, workers.pool));
        FailureSource failures = model.failures().source(specs, seed, timers.now());
        this.breakdowns = new Breakdowns(failures, nodes, workers, timers, port, new NodeLives());
        double[] heights = Sites.heights(specs);
        for (NodeSpec spec : specs) {
            GpuBank gpus =
                    new GpuBank(spec.gpus(), timers.now(), model.physics(), heights[nodes.size()]);
            nodes.add(new SimulatedNode(spec, gpus));
        }
    }

    /// Takes over machines as they are: nodes that the cluster knows, with their workers and the
    /// time that these have run. What is lost or broken is mended like what fails here; where
    /// nothing does, it stays so. For before [#start]; nodes that the cluster does not know join
    /// then.
    public void takeOver(StateImage state) {

        for (NodeImage known : state.nodes()) {
            Integer index = lookup.places().get(known.spec().name());
            if (index != null) {
                SimulatedNode node = nodes.get(index);
                lookup.remember(known.id(), index);
                node.nodeId = known.id();
                node.takenOverAs = known.incarnation();
                node.registered = known.state() != NodeState.LOST;
                node.lostAt = node.registered ? 0 : known.stateSince();
            }
        }
        state.jobs().stream().filter(job -> !job.state().terminal()).forEach(workers::takeOver);
        // In the order in which they started: who ends at the same time does so in this order.
        state.jobs().stream()
                .flatMap(job -> job.liveAttempt().map(live -> new Running(job, live)).stream())
                .sorted(
                        Comparator.comparingLong((Running each) -> each.attempt().startedAt())
                                .thenComparingLong(each -> each.attempt().epoch()))
                .forEach(each -> workers.takeOver(each.job(), each.attempt(), lookup::placeOf));
        state.faults().stream()
                .filter(fault -> fault.closedAt() == 0 && fault.report().gpu() >= 0)
                .filter(fault -> owns(fault.nodeId()))
                .forEach(fault -> breakdowns.takeOver(lookup.placeOf(fault.nodeId()), fault));
    }

    private record Running(JobImage job, AttemptImage attempt) {}

    /// Powers every node on that is there.
    public void start() {
        long now = timers.now();
        for (int node = 0; node < nodes.size(); node++) {
            if (nodes.get(node).registered) {
                goOn(node);
                continue;
            }
            if (nodes.get(node).suspended) {
                continue;
            }
            long lostAt = nodes.get(node).lostAt;
            if (lostAt != 0) {
                comesLater(nodes.get(node), breakdowns.mendedAt(node, lostAt), node);
                continue;
            }
            long later = model.physics().late().joinsAfterMillis(node, nodes.size());
            if (later > 0) {
                comesLater(nodes.get(node), now + later, node);
                continue;
            }
            timers.callAt(now, TimerCode.of(TimerCode.REGISTER, nodes.get(node).life, node));
            breakdowns.schedule(node);
        }
        breakdowns.scheduleGroups();
    }

    /// A node that was taken over speaks on.
    private void goOn(int index) {
        if (nodes.get(index).spec.leaseMillis() > 0) {
            heartbeats.speak(index, nodes.get(index));
        }
        breakdowns.schedule(index);
    }

    /// A node that is not there yet is one that is off: it joins as others return.
    private void comesLater(SimulatedNode node, long at, int index) {
        node.up = false;
        nodesAway++;
        node.gpus.power(timers.now(), false);
        if (at != FailureSource.NEVER) {
            timers.callAt(at, TimerCode.of(TimerCode.RECOVER, node.life, index));
        }
    }

    /// Switches a node of a pool off, whatever it is doing.
    public void suspend(String name) {
        SimulatedNode node = nodes.get(lookup.placeNamed(name));
        if (node.suspended) {
            return;
        }
        nodesAway -= node.up && node.reachable ? 0 : 1;
        node.suspended = true;
        switchOff(node);
        leave(node);
    }

    /// Has a suspended node join at this time.
    public void resume(String name, long at) {
        int index = lookup.placeNamed(name);
        nodes.get(index).suspended = false;
        comesLater(nodes.get(index), at, index);
    }

    /// A suspended node learns its number again when it joins.
    private void leave(SimulatedNode node) {
        int nodeId = node.nodeId;
        if (nodeId >= 0) {
            port.report(at -> new Command.LoseNode(at, nodeId, "the simulated node was suspended"));
            lookup.forget(nodeId);
            node.nodeId = -1;
        }
    }

    /// A timer came due.
    public void due(long code) {
        if (closed) {
            return;
        }
        int owner = TimerCode.owner(code);
        int generation = TimerCode.generation(code);
        switch (TimerCode.kind(code)) {
            case TimerCode.STARTED,
                    TimerCode.EXITED,
                    TimerCode.STOPPED,
                    TimerCode.SAVED,
                    TimerCode.RUNG,
                    TimerCode.LOADED ->
                    workers.due(TimerCode.kind(code), owner, generation);
            case TimerCode.BEAT -> heartbeats.beat(owner, generation);
            case TimerCode.REGISTER -> register(owner, generation);
            case TimerCode.FAIL -> breakdowns.fail(owner, generation);
            case TimerCode.FAIL_GROUP -> breakdowns.failGroup(owner);
            case TimerCode.MAINTAIN -> breakdowns.maintain(owner, generation);
            case TimerCode.RECOVER -> recover(owner, generation);
            case TimerCode.FAULT_OVER -> breakdowns.over(owner);
            case TimerCode.LEASE_OVER -> leaseOver(owner, generation);
            default -> throw new IllegalStateException("no timer of the fleet has code " + code);
        }
    }

    /// The answer to [FleetPort#ask].
    ///
    /// @param subject number of the node or the fault it made
    public void answered(int token, long subject) {
        if (closed) {
            return;
        }
        if (token < nodes.size()) {
            registered(token, (int) subject);
            return;
        }
        breakdowns.answered(token, subject);
    }

    @Override
    public boolean owns(int nodeId) {
        return lookup.placeOf(nodeId) >= 0;
    }

    @Override
    public void carryOut(Order order) {
        if (closed || !owns(order.nodeId())) {
            return;
        }
        int index = lookup.placeOf(order.nodeId());
        SimulatedNode node = nodes.get(index);
        if (!node.up || !node.reachable || !node.registered) {
            return;
        }
        switch (order) {
            case Order.StartWorker start -> workers.start(index, node, start);
            case Order.StopWorker stop -> workers.stop(node, stop);
            case Order.AssignWitnesses _,
                    Order.QueryWitness _,
                    Order.PullImage _,
                    Order.WarmSpare _ -> {} // For real agents only.
            case Order.SetStopTime _ -> {} // Only the leader enforces limits here.
            case Order.TellGang tell -> workers.tell(tell);
            case Order.AskToSave ask -> workers.save(node, ask);
        }
    }

    /// Removes a worker without a report, like a pod that was never bound to this node.
    public void drop(int nodeId, long epoch, int rank) {
        if (owns(nodeId)) {
            workers.drop(nodes.get(lookup.placeOf(nodeId)), epoch, rank);
        }
    }

    /// Breaks something on purpose; it heals by itself.
    ///
    /// @param gpu index of the GPU for [FaultKind#GPU_ERROR] and [FaultKind#GPU_SLOW], else ignored
    /// @throws IllegalArgumentException for a node or a GPU that this fleet does not have
    public void inject(int nodeId, int gpu, FaultKind kind, long durationMillis) {
        inject(nodeId, gpu, kind, durationMillis, "");
    }

    /// The same, with a message for the fault's report; an empty one describes its kind.
    public void inject(int nodeId, int gpu, FaultKind kind, long durationMillis, String message) {
        if (!owns(nodeId)) {
            throw new IllegalArgumentException("node: expected a simulated node, found " + nodeId);
        }
        if (durationMillis < 1) {
            throw new IllegalArgumentException(
                    "duration: expected 1 or more ms, found " + durationMillis);
        }
        int index = lookup.placeOf(nodeId);
        int gpuCount = nodes.get(index).spec.gpus().size();
        boolean ofGpu = kind == FaultKind.GPU_ERROR || kind == FaultKind.GPU_SLOW;
        if (ofGpu && (gpu < 0 || gpu >= gpuCount)) {
            throw new IllegalArgumentException(
                    "gpu: node %d has GPUs 0 to %d, found %d".formatted(nodeId, gpuCount - 1, gpu));
        }
        breakdowns.inject(index, ofGpu ? gpu : -1, kind, durationMillis, message);
    }

    /// {@return the GPUs of a node as they are now; empty when the node is down, silent or not this
    /// fleet's}
    public List<GpuReading> telemetry(int nodeId) {
        if (!owns(nodeId)) {
            return List.of();
        }
        SimulatedNode node = nodes.get(lookup.placeOf(nodeId));
        if (!node.up || !node.reachable) {
            return List.of();
        }
        List<GpuReading> readings = new ArrayList<>(node.gpus.count());
        for (int gpu = 0; gpu < node.gpus.count(); gpu++) {
            boolean broken = (node.brokenGpus >>> gpu & 1) != 0;
            boolean slow = (node.slowGpus >>> gpu & 1) != 0;
            readings.add(node.gpus.reading(gpu, timers.now(), broken, slow));
        }
        breakdowns.show(lookup.placeOf(nodeId), readings);
        return readings;
    }

    /// Reports the idle workers of each node, where idle jobs are simulated.
    public void reportIdle(Consumer<Input> leader) {
        idle.ifPresent(
                sampler -> nodes.forEach(node -> sampler.sample(node, timers.now(), leader)));
    }

    /// Reports the findings of each node whose findings have changed since the last call.
    public void reportFindings(Consumer<Input> leader) {
        for (int index = 0; index < nodes.size(); index++) {
            SimulatedNode node = nodes.get(index);
            List<Finding> found = node.registered ? breakdowns.findings(index) : node.findings;
            if (!found.equals(node.findings)) {
                node.findings = found;
                leader.accept(new Input.HealthReported(node.nodeId, found));
            }
        }
    }

    /// {@return energy of the whole fleet since it was made, joules}
    ///
    /// @param at until when; the last change of a load or later
    public double joules(long at) {
        double sum = 0;
        for (SimulatedNode node : nodes) {
            sum += node.gpus.joules(at);
        }
        return sum;
    }

    /// {@return what the whole fleet has used since it was made}
    ///
    /// @param at as for [#joules]
    public FleetUse use(long at) {
        double grams = 0;
        double wearHours = 0;
        double nodeSeconds = 0;
        for (SimulatedNode node : nodes) {
            grams += node.gpus.carbonGrams(at);
            wearHours += node.gpus.wearHours(at);
            nodeSeconds += node.gpus.poweredMillis(at) / 1_000.0;
        }
        Physics physics = model.physics();
        return new FleetUse(
                joules(at),
                physics.carbon().isPresent() ? OptionalDouble.of(grams) : OptionalDouble.empty(),
                physics.heat().isPresent() ? OptionalDouble.of(wearHours) : OptionalDouble.empty(),
                workers.reloaded(),
                physics.powerCaps().isPresent()
                        ? OptionalDouble.of(nodeSeconds * physics.powerCaps().get().hostWatts())
                        : OptionalDouble.empty(),
                idle.stream().mapToDouble(IdleSampler::gpuHours).findAny());
    }

    /// {@return what an attempt's time goes into beside its work, once its whole gang runs}
    public AttemptCost cost(long epoch) {
        return workers.cost(epoch);
    }

    /// {@return how many workers will still end by themselves}
    public int workersThatWillEnd() {
        return workers.live() - workers.endless();
    }

    /// {@return how many workers live}
    public int liveWorkers() {
        return workers.live();
    }

    /// {@return how many nodes are down or silent}
    public int nodesAway() {
        return nodesAway;
    }

    @Override
    public void close() {
        closed = true;
    }

    // Life of a node.

    private void register(int index, int life) {
        SimulatedNode node = nodes.get(index);
        if (life != (node.life & TimerCode.GENERATION_MASK) || !node.up || !node.reachable) {
            return;
        }
        List<RunningWorker> running = new ArrayList<>(node.unacknowledged);
        workers.addRunning(node, running);
        List<RunningWorker> answersFor = List.copyOf(running);
        String incarnation = node.incarnation();
        port.ask(index, at -> new Command.RegisterNode(at, node.spec, incarnation, answersFor));
    }

    private void registered(int index, int nodeId) {
        SimulatedNode node = nodes.get(index);
        boolean joins = node.nodeId != nodeId;
        lookup.remember(nodeId, index);
        node.nodeId = nodeId;
        if (joins && !node.suspended) {
            breakdowns.joined(index);
        }
        if (!node.up || !node.reachable) {
            if (node.suspended) {
                leave(node);
            }
            return;
        }
        node.registered = true;
        node.findings = List.of();
        port.connected(nodeId);
        breakdowns.returned(node);
        for (LongFunction<Command> words : node.unsaid) {
            port.report(words);
        }
        node.unsaid.clear();
        node.unacknowledged.clear();
        if (node.spec.leaseMillis() > 0) {
            heartbeats.speak(index, node);
        }
    }

    private void recover(int index, int life) {
        SimulatedNode node = nodes.get(index);
        if (life != (node.life & TimerCode.GENERATION_MASK) || node.up) {
            return;
        }
        if (timers.now() < node.downUntil) {
            timers.callAt(node.downUntil, TimerCode.of(TimerCode.RECOVER, node.life, index));
            return;
        }
        node.up = true;
        node.reachable = true;
        nodesAway--;
        node.gpus.power(timers.now(), true);
        register(index, life);
        breakdowns.schedule(index);
    }

    /// What becomes of a whole node that breaks.
    private final class NodeLives implements Breakdowns.Lives {

        @Override
        public void goDown(int index, long durationMillis) {
            SimulatedFleet.this.goDown(index, durationMillis);
        }

        @Override
        public void fallSilent(int index) {
            SimulatedFleet.this.fallSilent(index);
        }

        @Override
        public void speakAgain(int index) {
            SimulatedNode node = nodes.get(index);
            if (node.up && !node.reachable) {
                node.reachable = true;
                workers.reachabilityChanged(node);
                nodesAway--;
                register(index, node.life & TimerCode.GENERATION_MASK);
            }
        }
    }

    private void goDown(int index, long durationMillis) {
        SimulatedNode node = nodes.get(index);
        if (!node.up) {
            return;
        }
        if (node.reachable) {
            nodesAway++;
        }
        heartbeats.unheard(node);
        switchOff(node);
        if (node.spec.leaseMillis() == 0 && node.nodeId >= 0) {
            int nodeId = node.nodeId;
            port.report(at -> new Command.LoseNode(at, nodeId, "the simulated node went down"));
        }
        timers.callAt(
                timers.now() + durationMillis, TimerCode.of(TimerCode.RECOVER, node.life, index));
    }

    private void switchOff(SimulatedNode node) {
        node.up = false;
        node.registered = false;
        node.beating = false;
        node.life++;
        workers.forgetAll(node);
        node.unsaid.clear();
        node.unacknowledged.clear();
        node.gpus.power(timers.now(), false);
    }

    private void fallSilent(int index) {
        SimulatedNode node = nodes.get(index);
        if (!node.up || !node.reachable) {
            return;
        }
        nodesAway++;
        heartbeats.unheard(node);
        node.reachable = false;
        node.registered = false;
        node.silence++;
        workers.reachabilityChanged(node);
        if (node.spec.leaseMillis() > 0) {
            timers.callAt(
                    timers.now() + node.spec.leaseMillis(),
                    TimerCode.of(TimerCode.LEASE_OVER, node.silence, index));
        }
    }

    /// The node heard nothing for a whole lease: the cluster will give its GPUs away, so its
    /// workers go.
    private void leaseOver(int index, int silence) {
        SimulatedNode node = nodes.get(index);
        if (node.reachable || !node.up || silence != (node.silence & TimerCode.GENERATION_MASK)) {
            return;
        }
        workers.endAll(
                node, ALL_GPUS, new WorkerExit(KILLED, Cause.NODE, "the node's lease ran out"));
    }

    /// Finds the workers that these timers will end, and reads what that will, see [Endings].
    ///
    /// @param codes of timers, which it uses up; those that are not the fleet's are passed over
    public void prefetch(long[] codes, int count, Endings soon) {
        workers.prefetch(codes, count, soon);
        for (int i = 0; i < soon.count(); i++) {
            soon.keep(lookup.placeOf(soon.nodeId(i)));
        }
    }
}
