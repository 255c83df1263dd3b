package io.stoker.control.decide;

import io.stoker.control.cost.PriceDecisions;
import io.stoker.control.kubernetes.ForeignUses;
import io.stoker.control.node.StartRefusals;
import io.stoker.control.pool.decide.PoolDecisions;
import io.stoker.control.settings.MergedSettings;
import io.stoker.control.state.ClusterState;
import io.stoker.control.state.Evolver;
import io.stoker.control.state.StateRestorer;
import io.stoker.model.command.ApplySettings;
import io.stoker.model.command.ChangeJobs;
import io.stoker.model.command.ChangeSettings;
import io.stoker.model.command.Command;
import io.stoker.model.command.DecommissionCommand;
import io.stoker.model.command.IssuerUserCommand;
import io.stoker.model.command.NamedResultCommand;
import io.stoker.model.command.NodeTestCommand;
import io.stoker.model.command.PodCommand;
import io.stoker.model.command.PoolCommand;
import io.stoker.model.command.PriceCommand;
import io.stoker.model.command.RecoveryCommand;
import io.stoker.model.command.Rejection;
import io.stoker.model.command.ReportTrial;
import io.stoker.model.command.ResultCommand;
import io.stoker.model.command.RightSizeCommand;
import io.stoker.model.command.SecretCommand;
import io.stoker.model.command.ServiceCommand;
import io.stoker.model.command.UseCommand;
import io.stoker.model.command.UserCommand;
import io.stoker.model.command.WorkflowCommand;
import io.stoker.model.event.Event;
import io.stoker.model.identity.Timeline;
import io.stoker.model.policy.PolicySpec;
import io.stoker.model.queue.QueueSettings;
import io.stoker.model.setting.SettingRow;
import io.stoker.scheduler.network.Weights;
import io.stoker.scheduler.state.Policies;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// Chooses the events that a command leads to, or the rejection; changes nothing. Jobs and nodes
/// have rooms of their own: [JobDecisions], [AttemptDecisions], [NodeDecisions].
public final class Decider {

    private Decider() {}

    /// Decides every command but [Command.CommitPlan] and [ChangeJobs]. [StateMachine] decides
    /// their gangs or jobs one by one, each against the state that the earlier ones leave behind.
    public static Decision decide(ClusterState state, Command command) {
        return switch (command) {
            case Command.SubmitJob c -> JobDecisions.submit(state, c);
            case Command.SubmitWorkflow c -> WorkflowDecisions.submit(state, c);
            case WorkflowCommand c -> WorkflowDecisions.decide(state, c);
            case Command.CancelJob c -> JobDecisions.cancel(state, c);
            case Command.ForceCancelJob c -> JobDecisions.forceCancel(state, c);
            case Command.HoldJob c -> JobDecisions.hold(state, c);
            case Command.ReleaseJob c -> JobDecisions.release(state, c);
            case Command.RequeueJob c -> JobDecisions.requeue(state, c);
            case Command.SetNodeSelector c -> SelectorDecisions.set(state, c);
            case Command.SetPriority c -> JobDecisions.setPriority(state, c);
            case Command.AmendJob c -> UpdateDecisions.update(state, c);
            case Command.ReopenJob c -> UpdateDecisions.reopen(state, c);
            case Command.UpdateJob c -> UpdateDecisions.update(state, c);
            case PodCommand c -> PodDecisions.decide(state, c);
            case UserCommand c -> UserDecisions.decide(state, c);
            case SecretCommand c -> UserDecisions.decide(state, c);
            case ReportTrial c -> ArrayDecisions.report(state, c);
            case ResultCommand c -> ResultDecisions.decide(state, c);
            case NamedResultCommand c -> NamedResultDecisions.decide(state, c);
            case Command.ScaleJob c -> ScaleDecisions.scale(state, c);
            case Command.SetDependencies c -> DependencyDecisions.set(state, c);
            case Command.EndPause c -> JobDecisions.endPause(state, c);
            case Command.ExpireAttempt c -> AttemptDecisions.expire(state, c);
            case Command.MissDeadline c -> JobDecisions.missDeadline(state, c);
            case Command.ReviewPromises c -> PromiseDecisions.review(state, c.at());
            case Command.CommitPlan _ ->
                    throw new IllegalArgumentException("a plan is decided gang by gang");
            case ChangeJobs _ -> throw new IllegalArgumentException("a set is decided job by job");
            case Command.ReportWorkerStarted c -> AttemptDecisions.started(state, c);
            case Command.ReportWorkerExited c -> AttemptDecisions.exited(state, c);
            case Command.ReportCheckpoint c -> CheckpointDecisions.report(state, c);
            case Command.AskCheckpoint c -> CheckpointDecisions.ask(state, c);
            case Command.GiveUpCheckpoint c -> CheckpointDecisions.giveUp(state, c);
            case Command.EndHungAttempt c -> FailureDecisions.endHung(state, c);
            case Command.ReportStraggler c -> FailureDecisions.straggler(state, c);
            case Command.RegisterNode c -> register(state, c);
            case Command.SetTopology c -> NodeDecisions.setTopology(state, c);
            case NodeTestCommand.RequestNodeTest c -> NodeTestDecisions.request(state, c);
            case NodeTestCommand.ReportNodeTest c -> NodeTestDecisions.report(state, c);
            case Command.SuspectNode c -> NodeDecisions.suspect(state, c);
            case Command.ClearSuspicion c -> NodeDecisions.clear(state, c);
            case Command.LoseNode c -> NodeDecisions.lose(state, c);
            case Command.SetWitnesses c -> LeaseDecisions.setWitnesses(state, c);
            case Command.AnnounceStop c -> LeaseDecisions.announceStop(state, c);
            case Command.LoseWorkers c -> LeaseDecisions.loseWorkers(state, c);
            case Command.AvoidNode c -> Decision.done(StartRefusals.avoid(state, c), c.nodeId());
            case Command.DrainNode c -> DrainDecisions.drain(state, c);
            case Command.UndrainNode c -> DrainDecisions.undrain(state, c);
            case Command.RemoveNode c -> NodeDecisions.remove(state, c);
            case Command.ReportFault c -> NodeDecisions.fault(state, c);
            case Command.ClearFault c -> NodeDecisions.clearFault(state, c);
            case ChangeSettings c ->
                    switch (MergedSettings.of(state, c)) {
                        case MergedSettings.Whole(Command whole) -> decide(state, whole);
                        case MergedSettings.Refused(Rejection why) -> Decision.refused(why);
                    };
            case ApplySettings c -> allOrNone(state, c);
            case Command.PutQueue c -> QueueDecisions.put(state, c);
            case Command.DeleteQueue c -> QueueDecisions.delete(state, c);
            case Command.PutSchedule c -> ScheduleDecisions.put(state, c);
            case Command.PutPowerBudget c -> PowerDecisions.put(state, c);
            case Command.DeletePowerBudget c -> PowerDecisions.delete(state, c);
            case Command.CreateToken c -> AccessDecisions.create(state, c);
            case Command.RevokeToken c -> AccessDecisions.revoke(state, c);
            case Command.ChangeKey c -> AccessDecisions.changeKey(state, c);
            case Command.RecordUsage c -> UsageDecisions.decide(state, c);
            case Command.SetSigningKey c -> AccessDecisions.setKey(state, c);
            case Command.RaiseFeatureLevel c -> raise(state, c);
            case Command.SkipJobNumbers c -> UsedNumbers.decide(state, c);
            case Command.StartTimeline c -> startTimeline(state, c);
            case Command.DeleteSchedule c -> ScheduleDecisions.delete(state, c);
            case Command.RunSchedule c -> ScheduleDecisions.run(state, c);
            case Command.CreateReservation c -> ReservationDecisions.create(state, c);
            case Command.DeleteReservation c -> ReservationDecisions.delete(state, c);
            case Command.TurnReservation c -> ReservationDecisions.turn(state, c);
            case Command.ReportForeignUse c ->
                    Decision.done(ForeignUses.report(state, c), c.nodeId());
            case PriceCommand.SetRate c -> Decision.done(List.of(PriceDecisions.set(state, c)), 0);
            case IssuerUserCommand c -> IssuerUserDecisions.decide(state, c);
            case DecommissionCommand.DecommissionNode c -> DrainDecisions.decommission(state, c);
            case DecommissionCommand.CancelDecommission c ->
                    DrainDecisions.cancelDecommission(state, c.node(), c.by());
            case RecoveryCommand c -> ReplacementDecisions.decide(state, c);
            case UseCommand c -> UseDecisions.decide(state, c);
            case RightSizeCommand.RightSizeJob c -> ScaleDecisions.rightSize(state, c);
            case RightSizeCommand.RightSizeService c -> ServiceDecisions.rightSize(state, c);
            case PoolCommand c ->
                    PoolDecisions.refusal(state, c)
                            .map(Decision::refused)
                            .orElseGet(() -> Decision.done(PoolDecisions.events(state, c), 0));
            case ServiceCommand c -> ServiceDecisions.decide(state, c);
            case Command.StepClock _, Command.FreeMemory _ ->
                    Decision.done(List.of(), 0); // StateMachine carries them out.
            case Command.RemoveNotifications c ->
                    Decision.done(new Event.NotificationsRemoved(c.ids()));
            case Command.SetPolicy c -> setPolicy(c);
            case Command.SetGenerator c ->
                    Decision.done(new Event.GeneratorChanged(c.generator(), c.by()));
        };
    }

    /// Decides on a copy of the state, so that a refused part leaves no trace.
    private static Decision allOrNone(ClusterState state, ApplySettings batch) {
        ClusterState copy = StateRestorer.restore(state.image());
        var events = new ArrayList<Event>();
        for (Command part : batch.parts()) {
            Decision decision = decide(copy, part);
            if (decision.rejection().orElse(null) instanceof Rejection why
                    && !(why instanceof Rejection.NothingToDo)) {
                return Decision.refused(named(part, why));
            }
            decision.events().forEach(event -> Evolver.evolve(copy, state.lastAt(), event));
            events.addAll(decision.events());
        }
        return Decision.done(events, 0);
    }

    /// A request about one resource needs no name in its refusal; a file does.
    private static Rejection named(Command part, Rejection why) {
        String name =
                switch (part) {
                    case ChangeSettings c ->
                            c.kind() == ChangeSettings.Kind.POLICY ? "policy" : "queue " + c.name();
                    case Command.CreateReservation c -> "reservation " + c.reservation().name();
                    case PoolCommand.PutPool c -> "pool " + c.name();
                    default -> "";
                };
        String message =
                part instanceof ChangeSettings c && c.kind() == ChangeSettings.Kind.QUEUE
                        ? QueueSettings.TABLE.renamed(why.message(), SettingRow::fileKey)
                        : why.message();
        return name.isEmpty() ? why : new Rejection.InvalidSetting(name + ": " + message, false);
    }

    private static Decision register(ClusterState state, Command.RegisterNode c) {
        Decision joined = NodeDecisions.register(state, c);
        List<Event> prices = PriceDecisions.bind(state, c.spec());
        return prices.isEmpty() || joined.rejection().isPresent()
                ? joined
                : Decision.done(
                        Stream.concat(joined.events().stream(), prices.stream()).toList(),
                        joined.subject());
    }

    private static Decision setPolicy(Command.SetPolicy c) {
        // The API and the file readers have said what is damaged; this guards the state.
        try {
            Weights.of(c.policy());
        } catch (IllegalArgumentException damaged) {
            return Decision.refused(
                    unknownPolicy(
                            "weights",
                            "by this text",
                            List.of("built-in", "a file of `stoker learn`")));
        }
        if (Policies.order(c.policy()).isEmpty()) {
            return Decision.refused(
                    unknownPolicy("order", c.policy().order(), Policies.orderNames()));
        }
        if (Policies.placement(c.policy().place()).isEmpty()) {
            return Decision.refused(
                    unknownPolicy("place", c.policy().place(), Policies.placementNames()));
        }
        if (!Policies.backfillNames().contains(c.policy().backfill())) {
            return Decision.refused(
                    unknownPolicy("backfill", c.policy().backfill(), Policies.backfillNames()));
        }
        if (!Policies.preemptionNames().contains(c.policy().preemption())) {
            return Decision.refused(
                    unknownPolicy(
                            "preemption", c.policy().preemption(), Policies.preemptionNames()));
        }
        if (c.policy().preemption().equals("priority")
                && !Policies.knowsPriorities(c.policy().order())) {
            return Decision.refused(
                    new Rejection.UnknownPolicy(
                            "preemption",
                            "priority does not work with order=%s; set preemption to tier, order or off, or order to one of %s"
                                    .formatted(
                                            c.policy().order(),
                                            String.join(", ", Policies.priorityOrders()))));
        }
        if (!Policies.defragmentNames().contains(c.policy().defragment())) {
            return Decision.refused(
                    unknownPolicy(
                            "defragment", c.policy().defragment(), Policies.defragmentNames()));
        }
        if (c.policy().defragment().equals("on") && !Policies.movesGoWith(c.policy().backfill())) {
            return Decision.refused(
                    new Rejection.UnknownPolicy(
                            "defragment",
                            "on does not work with backfill=conservative; set defragment=off, or another backfill"));
        }
        if (!PolicySpec.HEALTH_MODES.contains(c.policy().healthMode())) {
            return Decision.refused(
                    unknownPolicy("health", c.policy().health(), PolicySpec.HEALTH_MODES));
        }
        if (!PolicySpec.RECOVERY_MODES.contains(c.policy().recovery())) {
            return Decision.refused(
                    unknownPolicy("recovery", c.policy().recovery(), PolicySpec.RECOVERY_MODES));
        }
        return Decision.done(new Event.PolicyChanged(c.policy(), c.by()));
    }

    static Rejection unknownPolicy(String field, String name, List<String> known) {
        return new Rejection.UnknownPolicy(
                field,
                "no policy is named %s; choose one of %s"
                        .formatted(name, String.join(", ", known)));
    }

    private static Decision startTimeline(ClusterState state, Command.StartTimeline c) {
        if (state.timelines().currentId() != c.follows()) {
            return Decision.nothing("another timeline has started since");
        }
        long number = state.timelines().current().map(Timeline::number).orElse(0L) + 1;
        var start = new Timeline.Fork(state.nextJobId(), state.nextEpoch());
        return Decision.done(new Event.TimelineStarted(new Timeline(number, c.id(), start)));
    }

    private static Decision raise(ClusterState state, Command.RaiseFeatureLevel c) {
        return c.level() > state.featureLevel()
                ? Decision.done(NodeTestDecisions.levelRaised(state, c.level()), 0)
                : Decision.nothing(
                        "the feature level is %d already".formatted(state.featureLevel()));
    }
}
