package io.stoker.server.change;

import io.stoker.model.access.IssuerUser;
import io.stoker.model.access.User;
import io.stoker.model.access.UserSecret;
import io.stoker.model.checkpoint.SaveReason;
import io.stoker.model.command.ApplySettings;
import io.stoker.model.command.ChangeJobs;
import io.stoker.model.command.ChangeSettings;
import io.stoker.model.command.Command;
import io.stoker.model.command.DecommissionCommand;
import io.stoker.model.command.IssuerUserCommand;
import io.stoker.model.command.NamedResultCommand;
import io.stoker.model.command.PoolCommand;
import io.stoker.model.command.PriceCommand;
import io.stoker.model.command.RightSizeCommand;
import io.stoker.model.command.SecretCommand;
import io.stoker.model.command.ServiceCommand;
import io.stoker.model.command.UserCommand;
import io.stoker.model.command.WorkflowCommand;
import io.stoker.model.cost.RateImage;
import io.stoker.model.event.AccessEvent;
import io.stoker.model.event.Event;
import io.stoker.model.event.IssuerUserEvent;
import io.stoker.model.event.WorkflowEvent;
import io.stoker.model.identity.Subject;
import io.stoker.model.node.Decommission;
import io.stoker.model.pool.Pool;
import io.stoker.model.power.PowerBudget;
import io.stoker.model.result.NamedResult;
import io.stoker.model.service.Service;
import io.stoker.model.workflow.WorkflowRun;
import io.stoker.server.port.ResourceLocks;
import io.stoker.server.view.Views;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Which resource a command changes.
public final class ChangedResource {
    private ChangedResource() {}

    /// {@return empty for submissions, and for what nodes and loops report}
    public static Optional<Subject> of(Command command, Views views) {
        return Optional.ofNullable(
                switch (command) {
                    case Command.JobCommand c -> job(c);
                    case Command.NodeCommand c -> node(c);
                    case ServiceCommand c -> service(c);
                    case RightSizeCommand.RightSizeService c -> Subject.of(Service.KIND, c.name());
                    case DecommissionCommand.DecommissionNode c -> node(c.node(), views);
                    case DecommissionCommand.CancelDecommission c -> node(c.node(), views);
                    case Command.PutQueue c -> Subject.of(Subject.QUEUE, c.queue().name());
                    case Command.DeleteQueue c -> Subject.of(Subject.QUEUE, c.name());
                    case Command.SetPolicy _, Command.SetGenerator _ ->
                            Subject.of(Subject.CLUSTER, "");
                    case Command.PutSchedule c -> Subject.of(Subject.SCHEDULE, c.schedule().name());
                    case Command.DeleteSchedule c -> Subject.of(Subject.SCHEDULE, c.name());
                    case Command.CreateReservation c ->
                            Subject.of(Subject.RESERVATION, c.reservation().name());
                    case Command.DeleteReservation c -> Subject.of(Subject.RESERVATION, c.name());
                    case Command.PutPowerBudget c ->
                            PowerBudget.subject(c.budget().level(), c.budget().domain());
                    case Command.DeletePowerBudget c -> PowerBudget.subject(c.level(), c.domain());
                    case Command.ChangeKey c -> Subject.of(Subject.TOKEN, c.id());
                    case Command.RevokeToken c -> Subject.of(Subject.TOKEN, c.id());
                    case PoolCommand.PutPool c -> Subject.of(Pool.KIND, c.name());
                    case PoolCommand.DeletePool c -> Subject.of(Pool.KIND, c.name());
                    case PriceCommand.SetRate c -> Subject.of(RateImage.KIND, c.name());
                    case NamedResultCommand.SaveResult _,
                            NamedResultCommand.ShareResult _,
                            NamedResultCommand.DeleteResult _ ->
                            Subject.of(
                                    NamedResult.KIND, ((NamedResultCommand) command).name().id());
                    case WorkflowCommand c -> Subject.of(WorkflowRun.KIND, c.runId());
                    case SecretCommand.PutSecret c -> c.secret().subject();
                    case SecretCommand.DeleteSecret c ->
                            Subject.of(UserSecret.KIND, UserSecret.id(c.owner(), c.name()));
                    case UserCommand.SetUserDisabled c -> Subject.of(User.KIND, c.name());
                    case UserCommand.DeleteUser c -> Subject.of(User.KIND, c.name());
                    case IssuerUserCommand.LinkIssuerUser c -> c.user().subject();
                    case IssuerUserCommand.UnlinkIssuerUser c ->
                            Subject.of(IssuerUser.KIND, c.name());
                    case ChangeSettings c -> c.subject();
                    // The events of these two name the resources that they change.
                    case ChangeJobs c when !c.parts().isEmpty() ->
                            of(c.parts().getFirst(), views).orElse(null);
                    case ApplySettings _ -> Subject.of(Subject.CLUSTER, "");
                    default -> null;
                });
    }

    /// {@return whether an event makes a resource, although its command may name none}
    public static boolean isCreation(Event event) {
        return event instanceof Event.JobSubmitted
                || event instanceof Event.QueueChanged
                || event instanceof Event.NodeJoined
                || event instanceof Event.FaultOpened
                || event instanceof AccessEvent.TokenCreated
                || event instanceof WorkflowEvent.RunChanged
                || event instanceof IssuerUserEvent;
    }

    /// {@return what to lock: more than the resource, where the rules read others too}
    static Subject lockFor(Command command, Subject resource, Views views) {
        return switch (command) {
            case UserCommand.DeleteUser _, ApplySettings _, ChangeJobs _ -> ResourceLocks.ALL;
            // Each of two administrators must not revoke the other's last token.
            case Command _ when resource.kind().equals(Subject.TOKEN) ->
                    Subject.of(Subject.TOKEN, "");
            case Command.CancelJob _ -> resource;
            // What an operator sets on an array binds the owner of its tasks.
            case Command.JobCommand _ ->
                    views.job(Long.parseLong(resource.id()))
                            .flatMap(job -> job.spec().task())
                            .map(task -> Subject.of(Subject.JOB, task.arrayId()))
                            .orElse(resource);
            default -> resource;
        };
    }

    private static @Nullable Subject job(Command.JobCommand command) {
        long id =
                switch (command) {
                    case Command.CancelJob c -> c.jobId();
                    case Command.ForceCancelJob c -> c.jobId();
                    case Command.HoldJob c -> c.jobId();
                    case Command.ReleaseJob c -> c.jobId();
                    case Command.RequeueJob c -> c.jobId();
                    case Command.ReopenJob c -> c.jobId();
                    case Command.AmendJob c -> c.update().jobId();
                    case Command.UpdateJob c -> c.jobId();
                    case Command.SetPriority c -> c.jobId();
                    case Command.SetNodeSelector c -> c.jobId();
                    case Command.ScaleJob c -> c.jobId();
                    case Command.SetDependencies c -> c.jobId();
                    case Command.AskCheckpoint c when c.why() == SaveReason.REQUEST -> c.jobId();
                    default -> 0;
                };
        return id == 0 ? null : Subject.of(Subject.JOB, id);
    }

    private static @Nullable Subject node(Command.NodeCommand command) {
        return switch (command) {
            case Command.DrainNode c -> Subject.of(Subject.NODE, c.nodeId());
            case Command.UndrainNode c -> Subject.of(Subject.NODE, c.nodeId());
            case Command.RemoveNode c -> Subject.of(Subject.NODE, c.nodeId());
            case Command.LoseNode c -> Subject.of(Subject.NODE, c.nodeId());
            // Only a silent node may be marked as lost.
            case Command.ClearSuspicion c -> Subject.of(Subject.NODE, c.nodeId());
            case Command.ClearFault c -> Subject.of(Subject.FAULT, c.faultId());
            case Command.SetTopology c -> c.locations().subject();
            default -> null;
        };
    }

    private static Subject node(String name, Views views) {
        return views.nodeByName(name)
                .map(node -> Subject.of(Subject.NODE, node.id()))
                .orElse(Subject.of(Decommission.KIND, name));
    }

    private static @Nullable Subject service(ServiceCommand command) {
        return switch (command) {
            case ServiceCommand.SetDesiredReplicas _,
                    ServiceCommand.RecordLoad _,
                    ServiceCommand.UpdateReplicas _ ->
                    null;
            default -> Subject.of(Service.KIND, command.name());
        };
    }
}
