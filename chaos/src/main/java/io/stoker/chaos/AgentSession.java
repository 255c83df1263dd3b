package io.stoker.chaos;

import io.stoker.agent.core.AgentAction.Message;
import io.stoker.agent.core.AgentInput;
import io.stoker.agent.core.WorkerKey;
import io.stoker.chaos.world.Network;
import io.stoker.control.Input;
import io.stoker.control.Outcome;
import io.stoker.control.decide.Registration;
import io.stoker.control.loop.Strays;
import io.stoker.model.Command;
import io.stoker.model.FaultKind;
import io.stoker.model.FaultReport;
import io.stoker.model.FeatureLevel;
import io.stoker.model.NodeLease;
import io.stoker.model.NodeSpec;
import io.stoker.model.NodeState;
import io.stoker.model.Order;
import io.stoker.model.RunningWorker;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongFunction;

/// A controller's end of one agent's stream: what the server's class of the same name does.
final class AgentSession {

    private static final int NOT_REGISTERED = -1;
    private static final long HEARTBEAT_MILLIS = 1_000;
    private static final long LEADER_MILLIS = 3_000;
    private static final long LOOK_MILLIS = 50;

    private final Replica replica;
    private final NodeSpec spec;
    private final String incarnation;
    private final List<String> controllers;
    private final Network.Wire toAgent;
    private final Consumer<AgentInput> agent;
    private final List<AgentInput.Heard> starts = new ArrayList<>();
    private int nodeId = NOT_REGISTERED;
    private boolean ended;
    private String registration = "";

    /// @param agent takes what arrives at the other end
    AgentSession(
            Replica replica,
            NodeSpec spec,
            String incarnation,
            List<String> controllers,
            Network.Wire toAgent,
            Consumer<AgentInput> agent) {
        this.replica = replica;
        this.spec = spec;
        this.incarnation = incarnation;
        this.controllers = controllers;
        this.toAgent = toAgent;
        this.agent = agent;
    }

    void heard(Message message) {
        if (ended) {
            return;
        }
        switch (message) {
            case Message.Hello hello -> register(hello);
            case Message.Heartbeat beat -> heartbeat(beat);
            case Message.Started m ->
                    report(
                            m.report(),
                            at ->
                                    new Command.ReportWorkerStarted(
                                            at, m.key().jobId(), m.key().epoch(), m.key().rank()));
            case Message.Exited m ->
                    report(
                            m.report(),
                            at ->
                                    new Command.ReportWorkerExited(
                                            at,
                                            m.key().jobId(),
                                            m.key().epoch(),
                                            m.key().rank(),
                                            m.exit()));
            case Message.Checkpoint m ->
                    report(
                            m.report(),
                            at ->
                                    new Command.ReportCheckpoint(
                                            at,
                                            m.key().jobId(),
                                            m.key().epoch(),
                                            m.key().rank(),
                                            m.report(),
                                            m.checkpoint()));
            case Message.GpuFault m -> {
                if (nodeId != NOT_REGISTERED) {
                    int id = nodeId;
                    var fault = new FaultReport(FaultKind.GPU_ERROR, m.gpu(), false, m.message());
                    report(m.report(), at -> new Command.ReportFault(at, id, fault));
                }
            }
            case Message.AcceptWitnesses m ->
                    replica.propose(
                            at ->
                                    new Command.SetWitnesses(
                                            at, nodeId, m.replaces(), m.contact(), m.witnesses()),
                            _ -> {});
            case Message.WitnessAnswer m ->
                    replica.tell(
                            new Input.WitnessAnswered(
                                    nodeId, m.subject(), m.askedAt(), m.leftMillis()));
            case Message.PlannedStop() ->
                    replica.propose(
                            at ->
                                    new Command.AnnounceStop(
                                            at,
                                            nodeId,
                                            registration,
                                            NodeLease.PLANNED_STOP_MILLIS),
                            outcome ->
                                    outcome.filter(Outcome.Done.class::isInstance)
                                            .ifPresent(_ ->
                                                    sendLoosely(new AgentInput.PlannedStopSeen())));
        }
    }

    private void register(Message.Hello hello) {
        if (replica.term() == 0) {
            findLeader(hello, LEADER_MILLIS);
            return;
        }
        List<RunningWorker> running =
                hello.workers().stream()
                        .map(key -> new RunningWorker(key.jobId(), key.epoch(), key.rank()))
                        .toList();
        List<RunningWorker> live =
                running.stream().filter(one -> !hello.ended().contains(key(one))).toList();
        List<RunningWorker> strays = Strays.among(live, spec, incarnation, replica.state());
        if (!strays.isEmpty()) {
            send(
                    new AgentInput.StopStrays(
                            "chaos", strays.stream().map(AgentSession::key).toList()));
            return;
        }
        registration = new Registration(incarnation, hello.number()).text();
        replica.propose(
                at -> new Command.RegisterNode(at, spec, incarnation, running, hello.number()),
                outcome -> {
                    if (outcome.isPresent() && outcome.get() instanceof Outcome.NotLeader) {
                        findLeader(hello, LEADER_MILLIS);
                    } else {
                        registered(outcome);
                    }
                });
    }

    private static WorkerKey key(RunningWorker worker) {
        return new WorkerKey(worker.jobId(), worker.epoch(), worker.rank());
    }

    /// Waits for the others to choose a leader.
    private void findLeader(Message.Hello hello, long leftMillis) {
        int leader = replica.leader();
        if (replica.term() != 0) {
            register(hello);
        } else if (leader >= 0 && leader != replica.id || leftMillis <= 0) {
            notLeader(leader);
        } else {
            replica.program.after(LOOK_MILLIS, () -> findLeader(hello, leftMillis - LOOK_MILLIS));
        }
    }

    /// Sends the agent away.
    ///
    /// @param leader where it is taken, -1 when nobody knows
    void notLeader(int leader) {
        String name = leader < 0 || leader == replica.id ? "" : NodeAgent.nameOf(leader);
        send(new AgentInput.Refused("not_leader", "another controller leads", name));
        broken();
    }

    private void registered(Optional<Outcome> outcome) {
        if (outcome.isEmpty() || !(outcome.get() instanceof Outcome.Done done)) {
            end("not_registered", outcome.toString());
            return;
        }
        nodeId = (int) done.subject();
        send(
                new AgentInput.Registered(
                        nodeId,
                        spec.leaseMillis(),
                        HEARTBEAT_MILLIS,
                        "chaos",
                        controllers,
                        FeatureLevel.NEWEST));
        replica.opened(nodeId, this);
        replica.tell(new Input.Connected(nodeId));
        replica.tell(new Input.WitnessReady(nodeId));
    }

    private void heartbeat(Message.Heartbeat beat) {
        if (nodeId == NOT_REGISTERED) {
            return;
        }
        boolean lost =
                replica.state()
                        .nodeImage(nodeId)
                        .filter(node -> node.state() != NodeState.LOST)
                        .isEmpty();
        if (lost) {
            end("register_again", "the lease ran out; register again");
            return;
        }
        replica.tell(new Input.Heartbeat(nodeId));
        // The node's lease hangs on this answer.
        replica.proven(() -> sendLoosely(new AgentInput.HeartbeatSeen(beat.sequence())));
    }

    private void report(long number, LongFunction<Command> commandAt) {
        replica.propose(
                commandAt,
                outcome -> {
                    if (outcome.isPresent() && !(outcome.get() instanceof Outcome.NotLeader)) {
                        sendLoosely(new AgentInput.ReportSeen(number));
                    }
                });
    }

    void order(Order order) {
        // The leader sends an assignment once on each stream.
        Consumer<AgentInput> way =
                order instanceof Order.AssignWitnesses ? this::send : this::sendLoosely;
        way.accept(
                switch (order) {
                    case Order.AssignWitnesses o -> new AgentInput.WitnessesAssigned(o);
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
                    case Order.TellGang o ->
                            new AgentInput.GangChanged(
                                    new WorkerKey(o.jobId(), o.epoch(), o.rank()), o.gang());
                });
    }

    private void send(AgentInput word) {
        if (!ended) {
            var heard = new AgentInput.Heard(replica.term(), word);
            toAgent.send(() -> agent.accept(heard));
        }
    }

    private void sendLoosely(AgentInput word) {
        if (!ended) {
            var heard = new AgentInput.Heard(replica.term(), word);
            if (word instanceof AgentInput.StartOrdered) {
                starts.add(heard);
            }
            toAgent.sendLoosely(() -> agent.accept(heard));
        }
    }

    /// {@return the orders to start that were sent, whether or not they arrived}
    List<AgentInput.Heard> starts() {
        return starts;
    }

    void end(String code, String message) {
        send(new AgentInput.Refused(code, message));
        broken();
    }

    /// The stream is gone, whoever ended it.
    void broken() {
        ended = true;
        if (nodeId != NOT_REGISTERED) {
            replica.closed(nodeId, this);
        }
    }
}
