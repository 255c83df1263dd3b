package io.stoker.control;

import io.stoker.control.decide.Decision;
import io.stoker.control.decide.StateMachine;
import io.stoker.control.failing.FailingNodeLoop;
import io.stoker.control.health.HealthLoop;
import io.stoker.control.health.HealthStatus;
import io.stoker.control.idle.IdleLoop;
import io.stoker.control.loop.Actions;
import io.stoker.control.loop.CheckpointLoop;
import io.stoker.control.loop.DispatchLoop;
import io.stoker.control.loop.GeneratorLoop;
import io.stoker.control.loop.LeaseLoop;
import io.stoker.control.loop.Loop;
import io.stoker.control.loop.PromiseLoop;
import io.stoker.control.loop.ReservationLoop;
import io.stoker.control.loop.ScheduleLoop;
import io.stoker.control.loop.SchedulingLoop;
import io.stoker.control.loop.Subscriptions;
import io.stoker.control.loop.TimerLoop;
import io.stoker.control.loop.WitnessAnswer;
import io.stoker.control.loop.WitnessLoop;
import io.stoker.control.pool.CheckpointHolders;
import io.stoker.control.pool.DecommissionLoop;
import io.stoker.control.pool.PoolLoop;
import io.stoker.control.replace.ReplacementLoop;
import io.stoker.control.scale.ScaleLoop;
import io.stoker.control.scale.ScalingStatus;
import io.stoker.control.service.DrainLoop;
import io.stoker.control.service.Gateways;
import io.stoker.control.service.ServiceLoop;
import io.stoker.control.settings.MergedSettings;
import io.stoker.control.size.RightSizeLoop;
import io.stoker.control.state.ClusterState;
import io.stoker.control.watch.GangWatch;
import io.stoker.control.watch.OverrunLoop;
import io.stoker.model.command.ApplySettings;
import io.stoker.model.command.ChangeSettings;
import io.stoker.model.command.Command;
import io.stoker.model.command.RecoveryCommand.RecoverJob;
import io.stoker.model.command.RecoveryCommand.ReplaceWorkers;
import io.stoker.model.command.Rejection;
import io.stoker.model.event.Event;
import io.stoker.model.worker.Order;
import io.stoker.model.worker.RunningWorker;
import io.stoker.scheduler.CyclePause;
import io.stoker.scheduler.CycleReport;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/// One replica of the control plane as a step function: an input and its time in, effects out.
///
/// ```
/// Request -> Propose ... journal ... Committed -> decide, evolve -> Publish, Answer
///                                                       |
///                                                     loops -> Propose, Send, WakeAt, Explain
/// ```
///
/// One thread at a time. The same inputs at the same times give the same effects.
public final class Brain {

    private final StateMachine machine;
    private final SchedulingLoop scheduling;
    private final DispatchLoop dispatch;
    private final LeaseLoop leases;
    private final WitnessLoop witnesses = new WitnessLoop();
    private final RightSizeLoop sizes = new RightSizeLoop();
    private final ReservationLoop reservations = new ReservationLoop();
    private final GangWatch gangs = new GangWatch();
    private final Gateways gateways = new Gateways();
    private final ServiceLoop services = new ServiceLoop(gateways);
    private final ScaleLoop scaling = new ScaleLoop();
    private final FailingNodeLoop failing = new FailingNodeLoop();
    private final IdleLoop idle = new IdleLoop();
    private final PoolLoop pools = new PoolLoop();
    private final DecommissionLoop decommissions = new DecommissionLoop();
    private final ReplacementLoop replacements = new ReplacementLoop();
    private final HealthLoop health = new HealthLoop(replacements.moves());

    /// What Stoker does on its own, in the order in which it does it.
    private final List<Loop> loops;

    /// Made on first use, also after a simulation was resumed: lambdas cannot be saved.
    private transient @Nullable Subscriptions subscriptions;

    private final Out out = new Out();
    private boolean leading;
    private long wakeAskedFor = Long.MAX_VALUE;

    /// @param config how it paces itself
    /// @param state what to start from; the brain is its only writer from now on
    public Brain(BrainConfig config, ClusterState state) {
        this.machine = new StateMachine(state);
        this.scheduling = new SchedulingLoop(config, new SchedulingLoop.InTurn(replacements, idle));
        DrainLoop drains = new DrainLoop(config, gateways);
        this.dispatch = drains.dispatch();
        this.leases = new LeaseLoop(config);
        this.loops =
                List.of(
                        drains,
                        dispatch,
                        new TimerLoop(leases.contact()),
                        new CheckpointLoop(),
                        new PromiseLoop(),
                        new ScheduleLoop(),
                        reservations,
                        new OverrunLoop(),
                        leases,
                        witnesses,
                        gangs,
                        new GeneratorLoop(),
                        services,
                        scaling,
                        replacements,
                        failing,
                        idle,
                        scheduling,
                        sizes,
                        pools,
                        decommissions,
                        health);
    }

    /// {@return the state, for reading on the stepping thread}
    public ClusterState state() {
        return machine.state();
    }

    /// {@return what the autoscaler knows about each service, by name}
    public Map<String, ScalingStatus> scaling() {
        return leading ? scaling.statuses() : new TreeMap<>();
    }

    /// {@return the failure risk of nodes, which only a leader computes}
    public HealthStatus health() {
        return leading ? health.status() : HealthStatus.OFF;
    }

    /// {@return the class names of its loops}
    public List<String> loopNames() {
        return loops.stream().map(loop -> loop.getClass().getName()).toList();
    }

    /// Lets the host end scheduling cycles early. A saved simulation does not keep it.
    public void pauseCyclesBy(CyclePause pause) {
        scheduling.pauseCyclesBy(pause);
    }

    /// Lets the host keep an empty, decommissioned node until it has saved that node's logs.
    public void awaitLogs(IntPredicate saved) {
        decommissions.awaitLogs(saved);
    }

    /// {@return whether this replica leads}
    public boolean leading() {
        return leading;
    }

    /// Takes one input.
    ///
    /// @param now the shell's time, epoch milliseconds
    /// @param input what happened
    /// @param effects is told what to do, in order
    /// @throws Invariant.Violation for a bug of ours; the replica must stop
    /// @throws PlanningFailure for one in a scheduling cycle; the replica may go on with a new
    ///   brain
    public void step(long now, Input input, Consumer<Effect> effects) {
        out.effects = effects;
        switch (input) {
            case Input.Request r -> request(r);
            case Input.Committed c -> committed(now, c);
            case Input.Heartbeat h -> {
                if (leading) {
                    leases.heartbeat(now, h.nodeId(), state(), out);
                }
            }
            case Input.Vouched v -> {
                if (leading) {
                    leases.vouched(now, v.nodeId(), state(), out);
                }
            }
            case Input.Silent s -> {
                if (leading) {
                    leases.silent(now, s.nodeId(), s.heardAt(), state(), out);
                }
            }
            case Input.Observed o -> state().free().observe(o.nodeId(), o.condition());
            case Input.HealthReported h -> {
                if (leading) {
                    health.reported(now, h.nodeId(), h.findings(), state(), out);
                }
            }
            case Input.CheckpointStored c -> {
                if (leading) {
                    pools.stored(
                            now,
                            c.jobId(),
                            new CheckpointHolders.Stored(c.epoch(), c.step(), c.holders()),
                            out);
                }
            }
            case Input.WorkersSilent s -> {
                if (leading) {
                    gangs.silent(now, s.nodeId(), s.workers(), state(), out);
                }
            }
            case Input.WorkersIdle i -> {
                if (leading) {
                    idle.reported(now, i.nodeId(), i.workers(), state(), out);
                }
            }
            case Input.WorkerUsed u -> {
                if (leading) {
                    sizes.used(now, u.worker(), u.cpuMillis(), u.memoryMib(), state(), out);
                }
            }
            case Input.WorkersWaiting w -> dispatch.deadlines().report(w.nodeId(), w.workers());
            case Input.StepTimed t -> {
                if (leading) {
                    gangs.timed(
                            now,
                            new RunningWorker(t.jobId(), t.epoch(), t.rank()),
                            t.seconds(),
                            state(),
                            out);
                }
            }
            case Input.WorkerJoined j -> {
                if (leading) {
                    replacements.joined(
                            now, new RunningWorker(j.jobId(), j.epoch(), j.rank()), state(), out);
                }
            }
            case Input.ReplicaProbed p -> {
                if (leading) {
                    services.probed(now, p.nodeId(), p.probe(), state(), out);
                }
            }
            case Input.GatewayReported g -> {
                if (leading) {
                    services.reported(now, g.report(), state(), out);
                    scaling.reported(now, g.report(), state(), out);
                }
            }
            case Input.UseMeasured u -> {
                if (leading) {
                    sizes.recommended(u.jobId(), u.recommendation(), state());
                }
            }
            case Input.Connected c -> {
                if (leading) {
                    dispatch.connected(now, c.nodeId(), state(), out);
                }
            }
            case Input.WitnessReady w -> {
                if (leading) {
                    witnesses.ready(w.nodeId(), state(), out);
                }
            }
            case Input.WitnessAnswered w -> {
                if (leading) {
                    leases.answered(
                            now,
                            new WitnessAnswer(w.nodeId(), w.subject(), w.askedAt(), w.leftMillis()),
                            state(),
                            out);
                }
            }
            case Input.PullsImages p -> {
                if (leading && scheduling.images().connected(p.nodeId(), p.pulls(), state(), out)) {
                    scheduling.markDirty(now, out);
                }
            }
            case Input.ImagePulled p -> {
                if (leading
                        && scheduling
                                .images()
                                .answered(now, p.nodeId(), p.image(), p.failed(), state())) {
                    scheduling.markDirty(now, out);
                }
            }
            case Input.Wake() -> wake(now);
            case Input.Lead l -> {
                leading = true;
                leases.grace(l.others());
                wakeAskedFor = Long.MAX_VALUE;
                loops.forEach(loop -> loop.lead(now, state(), out));
            }
            case Input.PausePlanning p -> scheduling.pause(p.untilAt());
            case Input.Follow() -> leading = false;
            case Input.PlanNow() -> {
                if (leading) {
                    scheduling.markDirty(now, out);
                }
            }
        }
    }

    /// A change that is refused already takes no place in the journal.
    private void request(ChangeSettings change, long requestId) {
        out.emit(
                switch (MergedSettings.of(state(), change)) {
                    case MergedSettings.Whole _ -> new Effect.Propose(change, requestId);
                    case MergedSettings.Refused(Rejection why) ->
                            new Effect.Answer(requestId, new Outcome.Refused(why));
                });
    }

    private void request(Input.Request r) {
        if (leading && r.command() instanceof ChangeSettings change) {
            request(change, r.requestId());
        } else if (leading) {
            out.emit(
                    new Effect.Propose(
                            reservations.proposing(r.command(), state()), r.requestId()));
        } else if (r.requestId() != 0) {
            out.emit(new Effect.Answer(r.requestId(), new Outcome.NotLeader()));
        }
    }

    private void committed(long now, Input.Committed c) {
        Decision decision = machine.apply(c.index(), c.command());
        long at = state().lastAt();
        if (c.command() instanceof Command.CommitPlan plan) {
            out.emit(new Effect.Recorded(c.index(), at, plan.plan(), decision.refused()));
        }
        List<Event> events = decision.events();
        for (int next = 0; next < events.size(); next++) {
            Event event = events.get(next);
            out.emit(new Effect.Publish(c.index(), at, event));
            if (leading) {
                tell(at, event);
            }
        }
        if (leading) {
            scheduling.rankChanges().committed(c.command());
            switch (c.command()) {
                case Command.CommitPlan _, RecoverJob _, ReplaceWorkers _ ->
                        scheduling.planCommitted(now, decision, state(), out);
                case Command.CreateReservation _, ApplySettings _ ->
                        reservations.committed(c.command());
                case Command.UndrainNode u -> {
                    // Avoidance is soft state, so the decision may have found nothing to do.
                    if (failing.undrained(u)) {
                        decision = new Decision(events, Optional.empty(), u.nodeId(), false);
                    }
                }
                case Command.RegisterNode r -> {
                    if (decision.rejection().isEmpty()) {
                        dispatch.registered((int) decision.subject(), r.running(), state(), out);
                    }
                }
                default -> {}
            }
        }
        if (c.requestId() != 0) {
            out.emit(new Effect.Answer(c.requestId(), outcome(c.index(), decision)));
        }
    }

    private void tell(long at, Event event) {
        if (subscriptions == null) {
            subscriptions = new Subscriptions();
            for (Loop loop : loops) {
                loop.subscribe(subscriptions);
            }
        }
        subscriptions.deliver(at, event, state(), out);
    }

    /// {@return what the sender of a command is told of its decision}
    public static Outcome outcome(long index, Decision decision) {
        if (decision.rejection().isPresent()) {
            return new Outcome.Refused(decision.rejection().get());
        }
        return decision.replayed()
                ? new Outcome.Replayed(index, decision.subject())
                : new Outcome.Done(index, decision.subject(), decision.refused());
    }

    private void wake(long now) {
        wakeAskedFor = Long.MAX_VALUE;
        if (leading) {
            for (int i = 0; i < loops.size(); i++) {
                loops.get(i).wake(now, state(), out);
            }
        }
    }

    /// Passes on what loops ask for. Of several times to wake at only the earliest goes out: loops
    /// that wait for a later one ask again when they are woken.
    private final class Out implements Actions {
        /// Of the present step only.
        private transient Consumer<Effect> effects = _ -> {};

        void emit(Effect effect) {
            if (effect instanceof Effect.Propose proposal) {
                scheduling.rankChanges().proposed(proposal.command());
            }
            effects.accept(effect);
        }

        @Override
        public void propose(Command command) {
            emit(new Effect.Propose(command, 0));
        }

        @Override
        public void send(Order order) {
            emit(new Effect.Send(order));
        }

        @Override
        public void wakeAt(long at) {
            if (at < wakeAskedFor) {
                wakeAskedFor = at;
                emit(new Effect.WakeAt(at));
            }
        }

        @Override
        public void explain(CycleReport report) {
            emit(new Effect.Explain(report));
        }
    }
}
