package io.stoker.chaos;

import io.stoker.agent.core.AgentAction;
import io.stoker.agent.core.AgentAction.Message;
import io.stoker.agent.core.AgentCore;
import io.stoker.agent.core.AgentInput;
import io.stoker.agent.core.Predecessor;
import io.stoker.agent.core.WorkerKey;
import io.stoker.chaos.world.NodeDisk;
import io.stoker.chaos.world.Program;
import io.stoker.model.Cause;
import io.stoker.model.WorkerExit;
import io.stoker.model.checkpoint.CheckpointReport;
import io.stoker.model.worker.Order;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/// One life of an agent's process: what `Agent` does, over virtual time. It writes down what must
/// be remembered, then does what the core wants.
final class NodeAgent implements Machine.Ears {

    private static final long ANY_STREAM = 0;

    /// More than a slow clock adds to a grace, and than a process needs to die.
    private static final long SLACK_MILLIS = 100;

    /// How an agent reaches a controller.
    interface Dial {
        /// {@return a new stream, empty when nobody answers there}
        Optional<Connection> open(
                String controller, String lineage, Program agent, Consumer<AgentInput> hears);

        /// Sends a datagram to the node of this name.
        void send(String node, AgentInput.FromPeer datagram);

        /// Sends a datagram to where the last request of a node came from.
        void reply(int nodeId, AgentInput.FromPeer datagram);

        /// The lease or the limits that the guard must enforce have changed.
        void guard(long leaseEndsAt);
    }

    final Program program;
    private final Machine machine;
    private final AgentMemory memory;
    private final Dial dial;
    private final LongSupplier clock;
    private final Runnable died;
    private final Consumer<String> notes;
    private final AgentCore core;
    private final SlowStarts starts;
    private final NodeDisk.Writes disk;

    /// What the core knows, which the disk may not have yet.
    private long newestTerm;

    private int nodeId;
    private String lineage;

    private Optional<Connection> connection = Optional.empty();
    private long stream;
    private long tickAt = Long.MAX_VALUE;
    private long actionsLeft = Long.MAX_VALUE;

    /// @param clock milliseconds of a clock that never goes back
    /// @param leaseLeftMillis what is left of the last agent's lease
    /// @param startMillis epoch milliseconds: report numbers go on from the clock
    /// @param died is told when it kills itself
    /// @param notes gets what it writes into its log
    NodeAgent(
            Program program,
            Machine machine,
            AgentMemory memory,
            Dial dial,
            LongSupplier clock,
            List<String> controllers,
            long leaseMillis,
            OptionalLong leaseLeftMillis,
            long startMillis,
            Runnable died,
            Consumer<String> notes) {
        this.died = died;
        this.notes = notes;
        this.program = program;
        this.machine = machine;
        this.memory = memory;
        this.dial = dial;
        this.starts = new SlowStarts(program, machine, input -> step(ANY_STREAM, input));

        this.disk = machine.disk.writesOf(program);
        this.newestTerm = memory.newestTerm;
        this.lineage = memory.lineage;
        this.nodeId = memory.witnesses.nodeId();
        this.clock = clock;
        AgentCore.Settings usual = AgentCore.Settings.DEFAULT;
        var settings =
                new AgentCore.Settings(
                        usual.heartbeatMillis(),
                        leaseMillis,
                        usual.firstReconnectMillis(),
                        usual.mostReconnectMillis(),
                        usual.resendMillis(),
                        usual.answerMillis());
        this.core =
                new AgentCore(
                        settings,
                        clock.getAsLong(),
                        adopt(startMillis * 1_000, leaseLeftMillis),
                        controllers);
    }

    /// {@return how agents call a controller}
    static String nameOf(int controller) {
        return "c" + controller;
    }

    void begin() {
        machine.listen(Optional.of(this));
        step(ANY_STREAM, new AgentInput.Begin());
    }

    /// {@return when workers must be gone, on the agent's clock}
    long leaseEndsAt() {
        return core.leaseEndsAt();
    }

    /// Has it die in the middle of its work, after so many more actions.
    void dieAfter(long actions) {
        actionsLeft = actions;
    }

    /// Takes an input that does not come over its stream.
    void tell(AgentInput input) {
        program.run(() -> step(ANY_STREAM, input));
    }

    boolean readyToStop() {
        return core.readyToStop();
    }

    boolean hasWitnesses() {
        return core.hasWitnesses();
    }

    /// Breaks its stream.
    void disconnect() {
        connection.ifPresent(Connection::breaks);
    }

    Optional<Connection> connection() {
        return connection;
    }

    private Predecessor adopt(long firstReport, OptionalLong leaseLeftMillis) {
        Map<WorkerKey, Predecessor.Found> alive = new LinkedHashMap<>();
        long report = Math.max(memory.nextReport, firstReport);
        for (WorkerKey key : List.copyOf(memory.started)) {
            if (machine.runs(key)) {
                alive.put(key, new Predecessor.Found(machine.pid(key), "USR1", 0));
            } else {
                memory.exit(key, machine.exit(key), report++);
            }
        }
        Map<Long, Long> epochs = new LinkedHashMap<>();
        memory.ends.keySet().forEach(key -> epochs.merge(key.jobId(), key.epoch(), Math::max));
        return new Predecessor(
                report,
                alive,
                memory.unseen,
                memory.ends,
                epochs,
                memory.cluster,
                memory.newestTerm,
                leaseLeftMillis,
                memory.limits,
                memory.witnesses);
    }

    private void step(long from, AgentInput input) {
        if (from != ANY_STREAM && from != stream) {
            return;
        }
        if (core.registered()
                && input instanceof AgentInput.Heard heard
                && heard.term() >= newestTerm
                && heard.word() instanceof AgentInput.StopOrdered stop) {
            starts.stopOrdered(stop.key());
            if (machine.runs(stop.key())) {
                expectEnd(stop.key());
            }
        }
        List<AgentAction> actions = core.step(clock.getAsLong(), input);
        for (AgentAction action : actions) {
            if (program.alive() && action instanceof AgentAction.Remember fact) {
                remember(fact);
            }
        }
        if (program.alive()) {
            dial.guard(core.leaseEndsAt());
        }
        for (AgentAction action : actions) {
            if (program.alive()) {
                carryOut(action);
            }
        }
        if (program.alive()) {
            poll();
        }
    }

    /// In two steps, so that an agent that was frozen at the deadline gets its turn first.
    private void expectEnd(WorkerKey key) {
        Runnable check =
                () ->
                        Violation.require(
                                !machine.runs(key) || machine.survivesKill(key),
                                "stops: rank %d of job %d outlives its grace",
                                key.rank(),
                                key.jobId());
        program.after(
                machine.graceMillis(key) + SLACK_MILLIS, () -> program.after(SLACK_MILLIS, check));
    }

    private void poll() {
        long at = Math.min(core.wakeAt(), clock.getAsLong() + 60_000);
        if (at < tickAt || tickAt <= clock.getAsLong()) {
            tickAt = at;
            program.after(
                    Math.max(0, at - clock.getAsLong()),
                    () -> {
                        if (tickAt == at) {
                            tickAt = Long.MAX_VALUE;
                            step(ANY_STREAM, new AgentInput.Tick());
                        }
                    });
        }
    }

    /// {@return whether it still lives}
    private boolean goesOn() {
        if (actionsLeft-- <= 0) {
            actionsLeft = Long.MAX_VALUE;
            died.run();
        }
        return program.alive();
    }

    private void remember(AgentAction.Remember fact) {
        if (fact instanceof AgentAction.RememberTerm one) {
            newestTerm = one.term();
        } else if (fact instanceof AgentAction.RememberWitnesses one) {
            nodeId = one.state().nodeId();
        } else if (fact instanceof AgentAction.RememberFiles one) {
            lineage = one.files().lineage();
        }
        disk.run(() -> write(fact));
    }

    private void write(AgentAction.Remember action) {
        switch (action) {
            case AgentAction.RememberStart one -> {
                if (goesOn()) {
                    memory.start(one.key());
                }
            }
            case AgentAction.RememberExit one -> {
                if (goesOn()) {
                    memory.exit(one.key(), one.exit(), one.report());
                }
            }
            case AgentAction.RememberCheckpoint one -> {
                if (goesOn()) {
                    memory.checkpoint(one.key(), one.checkpoint(), one.report());
                }
            }
            case AgentAction.RememberFiles(var files) -> {
                // No trial replaces the journal, so everything on a node must keep fitting.
                Violation.require(
                        !files.diverged()
                                && Stream.concat(
                                                memory.started.stream(),
                                                memory.ends.keySet().stream())
                                        .noneMatch(key -> key.beyond(files.fork())),
                        "files: a node sets aside its own cluster's jobs from %d, epoch %d on",
                        files.fork().jobId(),
                        files.fork().epoch());
                memory.lineage = files.lineage();
            }
            case AgentAction.RememberSeen one -> memory.seen(one.report());
            case AgentAction.RememberTerm one -> {
                memory.cluster = one.cluster();
                memory.newestTerm = one.term();
            }
            case AgentAction.RememberFault one ->
                    memory.unseen.put(one.fault().report(), one.fault());
            case AgentAction.RememberLimits one -> memory.limits.put(one.key(), one.limits());
            case AgentAction.RememberWitnesses one -> {
                if (goesOn()) {
                    memory.witnesses = one.state();
                }
            }
            case AgentAction.RememberRead _ -> {}
        }
    }

    private void carryOut(AgentAction action) {
        starts.see(action);
        switch (action) {
            case AgentAction.OpenStream(String controller) -> open(controller);
            case AgentAction.CloseStream _ -> {
                connection.ifPresent(Connection::close);
                connection = Optional.empty();
            }
            case AgentAction.Say say -> {
                if (goesOn()) {
                    connection.ifPresent(one -> say(one, say.message()));
                }
            }
            case AgentAction.Launch launch -> {
                if (goesOn()) {
                    launch(launch.order());
                }
            }
            case AgentAction.AbortStart(var key, var exit) -> starts.abort(key, exit);
            case AgentAction.Tell tell -> {
                if (goesOn() && !machine.tell(tell.key(), tell.stage())) {
                    later(new AgentInput.NoticeUnheard(tell.key()));
                }
            }
            case AgentAction.AskToSave ask -> {
                if (!machine.askToSave(ask.key(), ask.why())) {
                    later(new AgentInput.NoticeUnheard(ask.key()));
                }
            }
            case AgentAction.Note note -> notes.accept(note.text());
            case AgentAction.AskWitness ask ->
                    dial.send(ask.witness().name(), new AgentInput.FromPeer(nodeId, ask.request()));
            case AgentAction.GrantLease(int asker, var grant) ->
                    afterWritesIf(
                            grant.millis() > memory.witnesses.shortMillis(),
                            () ->
                                    dial.reply(
                                            asker,
                                            new AgentInput.FromPeer(grant.witness(), grant)));
            case AgentAction.Advise _, AgentAction.ShowGang _, AgentAction.Remember _ -> {}
        }
    }

    /// As `Sender` does it.
    private void say(Connection to, Message message) {
        boolean needsDisk =
                switch (message) {
                    case Message.Hello _,
                            Message.Heartbeat _,
                            Message.WitnessAnswer _,
                            Message.PlannedStop _ ->
                            false;
                    case Message.AcceptWitnesses _, Message.Checkpoint _ -> true;
                    case Message.Started _, Message.GpuFault _ -> !machine.disk.stallNoticed();
                    case Message.Exited exited ->
                            !(exited.exit().refused() && machine.disk.stallNoticed());
                };
        afterWritesIf(
                needsDisk, () -> connection.filter(to::equals).ifPresent(one -> one.say(message)));
    }

    private void afterWritesIf(boolean needed, Runnable step) {
        if (needed) {
            disk.run(step);
        } else {
            step.run();
        }
    }

    private void later(AgentInput input) {
        program.after(0, () -> step(ANY_STREAM, input));
    }

    private void open(String controller) {
        connection.ifPresent(Connection::close);
        long mine = ++stream;
        connection = dial.open(controller, lineage, program, word -> step(mine, word));
        if (connection.isEmpty()) {
            var refused = new AgentInput.Disconnected("connection refused");
            program.after(1, () -> step(mine, refused));
        }
    }

    private void launch(Order.StartWorker order) {
        var key = new WorkerKey(order.jobId(), order.epoch(), order.allocation().rank());
        starts.begin(
                key,
                disk,
                () -> {
                    if (clock.getAsLong() >= core.leaseEndsAt()) {
                        var late = new WorkerExit(126, Cause.NODE, "this node's lease is over");
                        step(ANY_STREAM, new AgentInput.WorkerDown(key, late));
                        return;
                    }
                    if (machine.lacksMount) {
                        var missing = WorkerExit.refusal(127, Cause.USER_ERROR, "no such file");
                        step(ANY_STREAM, new AgentInput.WorkerDown(key, missing));
                        return;
                    }
                    if (machine.diskFull) {
                        var full = new WorkerExit(126, Cause.NODE, "no space left on device");
                        step(ANY_STREAM, new AgentInput.WorkerDown(key, full));
                        return;
                    }
                    machine.start(key, order);
                    step(ANY_STREAM, new AgentInput.WorkerUp(key, machine.pid(key)));
                });
    }

    @Override
    public void down(WorkerKey key, WorkerExit exit) {
        program.run(() -> step(ANY_STREAM, new AgentInput.WorkerDown(key, exit)));
    }

    @Override
    public void said(WorkerKey key, CheckpointReport saved) {
        long toldAt = clock.getAsLong();
        program.run(() -> {
            CheckpointReport read = saved.withAgoMillis(clock.getAsLong() - toldAt);
            step(ANY_STREAM, new AgentInput.WorkerSaid(key, 0, List.of(read)));
        });
    }
}
