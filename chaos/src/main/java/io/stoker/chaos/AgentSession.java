package io.stoker.chaos;

import io.stoker.agent.core.AgentAction.Message;
import io.stoker.agent.core.AgentInput;
import io.stoker.agent.core.WorkerKey;
import io.stoker.chaos.world.Network;
import io.stoker.control.Outcome;
import io.stoker.control.loop.Strays;
import io.stoker.control.node.Registration;
import io.stoker.control.replica.AgentProtocol;
import io.stoker.control.replica.Lineage;
import io.stoker.model.command.Command;
import io.stoker.model.health.FaultKind;
import io.stoker.model.health.FaultReport;
import io.stoker.model.image.NodeImage;
import io.stoker.model.level.FeatureLevel;
import io.stoker.model.node.NodeSpec;
import io.stoker.model.worker.Order;
import io.stoker.model.worker.RunningWorker;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/// A controller's end of one agent's stream: [AgentProtocol] over a simulated wire.
final class AgentSession implements AgentProtocol.Agent {

    private static final long HEARTBEAT_MILLIS = 1_000;

    /// What the agent's shell adds to the messages of its core.
    record Sender(Hardware hardware, String incarnation, String lineage, Machine machine) {}

    private final Replica replica;
    private final Machine machine;
    private final HealthReports health;
    private final AgentProtocol protocol;
    private final NodeSpec spec;
    private final String incarnation;
    private final Lineage.Claim files;
    private final List<String> controllers;
    private final Network.Wire toAgent;
    private final Consumer<AgentInput> agent;
    private final List<AgentInput.Heard> starts = new ArrayList<>();
    private boolean ended;
    private long helloNumber;

    /// On a real stream no order overtakes the answer to the registration.
    private boolean registeredArrived;

    /// @param agent takes what arrives at the other end
    AgentSession(
            Replica replica,
            Sender sender,
            List<String> controllers,
            Network.Wire toAgent,
            Consumer<AgentInput> agent) {
        this.replica = replica;
        this.spec = sender.hardware().description();
        this.health =
                new HealthReports(
                        () -> sender.machine().diskFull || sender.machine().disk.stallNoticed(),
                        sender.hardware());
        this.machine = sender.machine();
        this.incarnation = sender.incarnation();
        this.files =
                new Lineage.Claim(
                        false,
                        Lineage.parse(sender.lineage()),
                        Lineage.parse(""),
                        0,
                        Optional.of(new TreeMap<>()));
        this.controllers = controllers;
        this.toAgent = toAgent;
        this.agent = agent;
        this.protocol = new AgentProtocol(replica, this);
    }

    void heard(Message message) {
        if (ended) {
            return;
        }
        switch (message) {
            case Message.Hello hello -> register(hello);
            case Message.Heartbeat beat -> heartbeat(beat);
            case Message.Started m ->
                    protocol.report(
                            m.report(),
                            at ->
                                    new Command.ReportWorkerStarted(
                                            at, m.key().jobId(), m.key().epoch(), m.key().rank()));
            case Message.Exited m ->
                    protocol.report(
                            m.report(),
                            at ->
                                    new Command.ReportWorkerExited(
                                            at,
                                            m.key().jobId(),
                                            m.key().epoch(),
                                            m.key().rank(),
                                            m.exit(),
                                            AgentProtocol.exitAgoMillis(
                                                    machine.exitAgoMillis(m.key())),
                                            0,
                                            false));
            case Message.Checkpoint m ->
                    protocol.report(
                            m.report(),
                            at ->
                                    new Command.ReportCheckpoint(
                                            at,
                                            m.key().jobId(),
                                            m.key().epoch(),
                                            m.key().rank(),
                                            m.report(),
                                            m.checkpoint()));
            case Message.GpuFault m ->
                    protocol.fault(
                            m.report(),
                            new FaultReport(FaultKind.GPU_ERROR, m.gpu(), false, m.message()),
                            m.source());
            case Message.AcceptWitnesses m ->
                    protocol.acceptWitnesses(m.replaces(), m.contact(), m.witnesses());
            case Message.WitnessAnswer m ->
                    protocol.witnessAnswered(m.subject(), m.askedAt(), m.leftMillis());
            case Message.PlannedStop() -> protocol.plannedStop();
        }
    }

    private void register(Message.Hello hello) {
        helloNumber = hello.number();
        List<RunningWorker> running =
                hello.workers().stream()
                        .map(key -> new RunningWorker(key.jobId(), key.epoch(), key.rank()))
                        .toList();
        List<RunningWorker> live =
                running.stream().filter(one -> !hello.ended().contains(key(one))).toList();
        protocol.register(
                new AgentProtocol.Hello(spec, incarnation, hello.number(), running, live, files));
    }

    private static WorkerKey key(RunningWorker worker) {
        return new WorkerKey(worker.jobId(), worker.epoch(), worker.rank());
    }

    void notLeader(String leader) {
        protocol.redirect(leader);
    }

    @Override
    public boolean registered(
            int nodeId, NodeSpec as, Lineage.Verdict own, Lineage.Verdict outputs) {
        send(
                new AgentInput.Registered(
                        nodeId,
                        as.leaseMillis(),
                        HEARTBEAT_MILLIS,
                        "chaos",
                        controllers,
                        FeatureLevel.NEWEST,
                        new AgentInput.Files(
                                own.newTimeline(), own.diverged(), own.fork(), own.lineage())));
        replica.opened(nodeId, this);
        if (ended) {
            broken();
        }
        return !ended;
    }

    @Override
    public void stopStrays(List<RunningWorker> strays, boolean newTimeline) {
        // Only the description that the cluster has decides which workers it counts. An
        // overtaken registration came on a stream that the agent has closed, so nothing arrives.
        if (replica.state().nodesByName().get(spec.name())
                        instanceof io.stoker.control.state.Node node
                && !new Registration(incarnation, helloNumber)
                        .overtakenBy(Registration.read(node.incarnation()))) {
            Violation.require(
                    Strays.among(strays, node.spec(), incarnation, replica.state()).equals(strays),
                    "hardware: a new description of node %d stops %d workers",
                    node.id(),
                    strays.size());
        }
        List<WorkerKey> keys = strays.stream().map(AgentSession::key).toList();
        var stop = new AgentInput.StopStrays("chaos", keys, newTimeline);
        if (newTimeline) {
            replica.proven(() -> send(stop));
        } else {
            send(stop);
        }
    }

    @Override
    public void reportSeen(long number, Outcome outcome) {
        sendLoosely(new AgentInput.ReportSeen(number));
    }

    @Override
    public void plannedStopSeen() {
        sendLoosely(new AgentInput.PlannedStopSeen());
    }

    @Override
    public void refuse(String code, String message, String leader) {
        send(new AgentInput.Refused(code, message, leader));
        broken();
    }

    private void heartbeat(Message.Heartbeat beat) {
        Optional<NodeImage> node = protocol.heartbeat();
        if (node.isPresent()) {
            protocol.waiting(beat.waits());
            health.heartbeat(replica, protocol, node.get(), spec, beat.waits());
            replica.proven(() -> sendLoosely(new AgentInput.HeartbeatSeen(beat.sequence())));
        }
    }

    void order(Order order) {
        protocol.ordered(order);
        // The leader sends an assignment once on each stream.
        Consumer<AgentInput> way =
                order instanceof Order.AssignWitnesses ? this::send : this::sendLoosely;
        way.accept(
                switch (order) {
                    case Order.AssignWitnesses o -> new AgentInput.WitnessesAssigned(o);
                    case Order.PullImage _, Order.WarmSpare _ ->
                            throw new IllegalStateException("simulated nodes pull no images");
                    case Order.QueryWitness o -> new AgentInput.WitnessQueried(o);
                    case Order.StartWorker o -> new AgentInput.StartOrdered(o);
                    case Order.StopWorker o ->
                            new AgentInput.StopOrdered(
                                    new WorkerKey(o.jobId(), o.epoch(), o.rank()),
                                    o.cause(),
                                    o.graceMillis());
                    case Order.AskToSave o ->
                            new AgentInput.SaveOrdered(
                                    new WorkerKey(o.jobId(), o.epoch(), o.rank()),
                                    o.why(),
                                    Math.max(0, o.leftMillis()));
                    case Order.SetStopTime o ->
                            new AgentInput.StopTimeChanged(
                                    new WorkerKey(o.jobId(), o.epoch(), o.rank()),
                                    o.leftMillis(),
                                    o.cause());
                    case Order.TellGang o ->
                            new AgentInput.GangChanged(
                                    new WorkerKey(o.jobId(), o.epoch(), o.rank()), o.gang());
                });
    }

    private void send(AgentInput word) {
        if (!ended) {
            var heard = new AgentInput.Heard(replica.term(), word);
            toAgent.send(() -> {
                registeredArrived |= word instanceof AgentInput.Registered;
                agent.accept(heard);
            });
        }
    }

    private void sendLoosely(AgentInput word) {
        if (!ended) {
            var heard = new AgentInput.Heard(replica.term(), word);
            if (word instanceof AgentInput.StartOrdered) {
                starts.add(heard);
            }
            toAgent.sendLoosely(() -> {
                if (registeredArrived) {
                    agent.accept(heard);
                }
            });
        }
    }

    /// {@return the orders to start that were sent, whether or not they arrived}
    List<AgentInput.Heard> starts() {
        return starts;
    }

    /// The stream is gone, whoever ended it.
    void broken() {
        ended = true;
        replica.closed(protocol.nodeId(), this);
    }
}
