package io.stoker.protocol;

import io.stoker.model.DependencyRules;
import io.stoker.model.JobSpec;
import io.stoker.model.access.IssuerUser;
import io.stoker.model.access.UserSecret;
import io.stoker.model.capacity.Level;
import io.stoker.model.capacity.NamedResources;
import io.stoker.model.checkpoint.ResumeChoice;
import io.stoker.model.checkpoint.SaveReason;
import io.stoker.model.command.ChangeSettings;
import io.stoker.model.command.Command;
import io.stoker.model.command.IssuerUserCommand;
import io.stoker.model.command.PriceCommand;
import io.stoker.model.command.SecretCommand;
import io.stoker.model.command.UseCommand;
import io.stoker.model.command.UserCommand;
import io.stoker.model.measure.MeasuredUse;
import io.stoker.model.measure.WorkerTotal;
import io.stoker.model.plan.Eviction;
import io.stoker.model.plan.GangPlacement;
import io.stoker.model.plan.Plan;
import io.stoker.model.plan.Resize;
import io.stoker.model.worker.RunningWorker;
import io.stoker.model.workflow.Workflow;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.TreeMap;

/// Random commands of every kind, edges included, from a seed.
final class RandomCommands extends RandomCluster {

    RandomCommands(long seed) {
        super(seed);
    }

    List<Command> batch() {
        return list(12, this::command);
    }

    private Command command() {
        long at = number();
        return switch (draws.below(71)) {
            case 70 -> new Command.SkipJobNumbers(at, "n1", number(), number());
            case 69 ->
                    new UseCommand.RecordUse(
                            at,
                            whole(),
                            list(
                                    3,
                                    () ->
                                            new WorkerTotal(
                                                    number(),
                                                    number(),
                                                    whole(),
                                                    new MeasuredUse(
                                                            number(), number(), number()))));
            case 68 -> new UseCommand.MarkIdle(at, number(), number(), draws.happens(0.5));
            case 67 ->
                    new UseCommand.GrowWorker(
                            at, new RunningWorker(number(), number(), whole()), whole(), number());
            case 66 ->
                    new ChangeSettings(
                            at,
                            one(ChangeSettings.Kind.values()),
                            text(0, 9),
                            new TreeMap<>(Map.of(text(0, 9), text(0, 9))),
                            draws.happens(0.5),
                            draws.happens(0.5),
                            text(0, 9));
            case 65 -> new Command.AvoidNode(at, whole(), list(7, this::number), whole(), number());
            case 60 ->
                    new Command.UpdateJob(
                            at,
                            number(),
                            draws.happens(0.5)
                                    ? OptionalLong.of(draws.below(3))
                                    : OptionalLong.empty(),
                            draws.happens(0.5)
                                    ? OptionalInt.of(draws.below(3) - 1)
                                    : OptionalInt.empty(),
                            maybe(() -> "nlp"),
                            text(0, 9));
            case 61 ->
                    new UserCommand.SetUserGroups(
                            at, "ada", draws.happens(0.5), list(3, () -> text(1, 9)));
            case 62 ->
                    draws.happens(0.5)
                            ? new UserCommand.DeleteUser(at, "ada", "root")
                            : new UserCommand.SetUserDisabled(
                                    at, "ada", draws.happens(0.5), "root");
            case 63 ->
                    new SecretCommand.PutSecret(
                            at, new UserSecret("ada", "hub", text(0, 30), number()));
            case 64 -> new SecretCommand.DeleteSecret(at, text(1, 9), text(0, 9), text(0, 9));
            case 58 ->
                    at % 2 == 0
                            ? Examples.commands()
                                    .get(at % 4 == 0 ? "FreeMemory" : "RemoveNotifications")
                            : new Command.StepClock(at, at + draws.below(1_000_000));
            case 57 ->
                    new Command.SetNodeSelector(at, number(), text(0, 9), text(0, 30), text(0, 9));
            case 0 -> new Command.SubmitJob(at, job(), maybe(this::key));
            case 1 ->
                    at % 2 == 0
                            ? new Command.CancelJob(at, number(), text(0, 9), text(0, 30))
                            : new Command.ForceCancelJob(at, number(), text(0, 9), text(0, 30));
            case 2 ->
                    at % 2 == 0
                            ? new Command.HoldJob(at, number(), text(0, 9))
                            : new Command.ReopenJob(
                                    at,
                                    number(),
                                    at % 3 == 0,
                                    text(0, 9),
                                    at % 5 == 0,
                                    ResumeChoice.values()[Math.floorMod(at / 7, 4)]);
            case 3 ->
                    at % 2 == 0
                            ? new Command.ReleaseJob(at, number(), text(0, 9))
                            : new Command.AmendJob(
                                    new Command.UpdateJob(
                                            at,
                                            number(),
                                            OptionalLong.empty(),
                                            OptionalInt.empty(),
                                            Optional.empty(),
                                            text(0, 9)),
                                    new TreeMap<>(Map.of(text(0, 9), text(0, 30))));
            case 4 -> new Command.RequeueJob(at, number(), text(0, 9), text(0, 30));
            case 5 -> new Command.SetPriority(at, number(), whole(), text(0, 9));
            case 6 ->
                    draws.happens(0.5)
                            ? new Command.EndPause(at, number())
                            : new Command.ReviewPromises(at);
            case 7 -> new Command.ExpireAttempt(at, number(), number());
            case 8 -> new Command.MissDeadline(at, number());
            case 9 -> new Command.CommitPlan(at, plan());
            case 10 -> new Command.ReportWorkerStarted(at, number(), number(), whole());
            case 11 ->
                    new Command.ReportWorkerExited(
                            at,
                            number(),
                            number(),
                            whole(),
                            exit(),
                            at % 2 * 5_000,
                            at % 3 * 7_000,
                            false);
            case 12 -> new Command.RegisterNode(at, node(), text(0, 20), list(4, this::running));
            case 13 -> new Command.SuspectNode(at, whole());
            case 14 -> new Command.ClearSuspicion(at, whole());
            case 15 -> new Command.LoseNode(at, whole(), text(0, 30));
            case 16 -> new Command.DrainNode(at, whole(), text(0, 9), text(0, 30), drainSource());
            case 17 -> new Command.UndrainNode(at, whole(), text(0, 9));
            case 18 -> new Command.RemoveNode(at, whole(), text(0, 9));
            case 19 -> new Command.ReportFault(at, whole(), fault());
            case 20 -> new Command.ClearFault(at, number(), text(0, 9));
            case 21 -> new Command.PutQueue(at, queue(), text(0, 9));
            case 23 ->
                    new Command.SetDependencies(
                            at,
                            number(),
                            new DependencyRules(draws.happens(0.5), list(3, this::condition)),
                            text(0, 9));
            case 22 -> new Command.SetPolicy(at, policy(), text(0, 9));
            case 30 -> new Command.PutPowerBudget(at, powerBudget(), text(0, 9));
            case 31 -> new Command.DeletePowerBudget(at, Level.RACK, text(1, 20), text(0, 9));
            case 33 ->
                    new Command.CreateReservation(
                            at,
                            reservation(),
                            number(),
                            text(0, 9),
                            maybe(() -> text(1, 9)).stream().toList());
            case 34 -> new Command.DeleteReservation(at, text(0, 20), text(0, 9));
            case 35 ->
                    new Command.TurnReservation(
                            at,
                            text(0, 20),
                            number(),
                            number(),
                            maybe(() -> text(1, 9)).stream().toList());
            case 27 -> new Command.DeleteQueue(at, text(0, 20), text(0, 9));
            case 26 ->
                    new Command.PutSchedule(at, schedule(), number(), text(0, 9), maybe(this::key));
            case 28 -> new Command.SubmitWorkflow(at, workflow(), maybe(this::key));
            case 29 ->
                    new Command.ReportCheckpoint(
                            at, number(), number(), whole(), number(), checkpointReport());
            case 37 ->
                    new Command.AskCheckpoint(
                            at, number(), one(SaveReason.values()), number(), text(0, 9));
            case 38 -> new Command.GiveUpCheckpoint(at, number(), number());
            case 39 -> new Command.EndHungAttempt(at, number(), number(), text(0, 30));
            case 40 ->
                    new Command.ReportStraggler(
                            at, number(), number(), whole(), number(), number());
            case 41 -> new Command.ScaleJob(at, number(), whole(), text(0, 9));
            case 24 -> new Command.DeleteSchedule(at, text(0, 20), text(0, 9));
            case 25 -> new Command.RunSchedule(at, text(0, 20), number(), number());
            case 43 -> new Command.CreateToken(at, accessToken(), text(0, 9));
            case 44 ->
                    draws.happens(0.5)
                            ? Examples.commands()
                                    .get(draws.happens(0.5) ? "RecordUsage" : "ChangeKey")
                            : new Command.RevokeToken(at, text(0, 20), text(0, 9), text(0, 8));
            case 45 -> new Command.SetSigningKey(at, signingKey());
            case 46 -> new Command.RaiseFeatureLevel(at, whole());
            case 59 -> new Command.StartTimeline(at, number(), number());
            case 47 ->
                    new Command.SetWitnesses(
                            at, whole(), number(), text(0, 70), list(7, this::whole));
            case 48 -> new Command.AnnounceStop(at, whole(), text(0, 20), number());
            case 49 -> new Command.LoseWorkers(at, whole(), text(0, 20), number());
            case 51 ->
                    new IssuerUserCommand.LinkIssuerUser(
                            at, new IssuerUser("ada", "https://a", "" + number(), at % 2 == 0));
            case 53 ->
                    List.copyOf(ServiceExamples.commands(at).values())
                            .get(draws.below(ServiceExamples.commands(at).size()));
            case 54 -> {
                var examples = new ArrayList<>(PoolExamples.commands(at).values());
                examples.addAll(PodExamples.commands(at).values());
                yield examples.get(draws.below(examples.size()));
            }
            case 56 ->
                    new Command.ReportForeignUse(
                            at,
                            draws.below(99),
                            draws.below(9),
                            draws.below(9_999),
                            number(),
                            0,
                            NamedResources.NONE);
            case 55 -> new PriceCommand.SetRate(at, text(1, 9), period(), text(0, 9));
            case 52 -> new IssuerUserCommand.UnlinkIssuerUser(at, text(1, 9), text(0, 9));
            default -> new Command.SetGenerator(at, generator(), text(0, 9));
        };
    }

    private Workflow workflow() {
        JobSpec first = job().toBuilder().name("first").externalId(Optional.empty()).build();
        JobSpec second = job().toBuilder().name("second").build();
        var need =
                new Workflow.Need(
                        DependencyRules.Kind.AFTER, 0, positiveLong(), draws.happens(0.5));
        return new Workflow(
                text(1, 40),
                List.of(
                        new Workflow.Step(first, List.of()),
                        new Workflow.Step(second, List.of(need))));
    }

    private Plan plan() {
        return new Plan(
                list(3, this::gang),
                list(2, this::gang),
                list(
                        2,
                        () ->
                                new Eviction(
                                        number(), number(), one(Eviction.Why.values()), number())),
                list(
                        2,
                        () ->
                                new Resize(
                                        number(),
                                        number(),
                                        list(2, this::allocation),
                                        list(2, this::whole))));
    }

    private GangPlacement gang() {
        return new GangPlacement(number(), list(5, this::allocation));
    }
}
