package io.stoker.model.command;

import io.stoker.model.DependencyRules;
import io.stoker.model.InputRules;
import io.stoker.model.JobSpec;
import io.stoker.model.checkpoint.ResumeChoice;
import io.stoker.model.checkpoint.SaveReason;
import io.stoker.model.level.ClusterFeature;
import io.stoker.model.level.FeatureLevel;
import io.stoker.model.policy.PolicySettings;
import io.stoker.model.pool.PoolSettings;
import io.stoker.model.queue.QueueSettings;
import java.util.List;

/// The newest feature that a command uses. What every served level has counts as `BASE`.
public final class RequiredFeature {

    private RequiredFeature() {}

    /// {@return the feature level that a member needs to understand these commands}
    public static int levelOf(List<Command> commands) {
        int level = FeatureLevel.FIRST;
        for (Command command : commands) {
            level = Math.max(level, of(command).level());
        }
        return level;
    }

    /// {@return what a command needs, also for the keys of the jobs that it carries}
    public static ClusterFeature of(Command command) {
        // No default and no family: a new command must not compile until it has a feature.
        return switch (command) {
            case Command.PutQueue c -> QueueSettings.feature(c.queue());
            case PoolCommand.PutPool c -> PoolSettings.TABLE.feature(c.spec());
            case ChangeSettings c when c.kind() == ChangeSettings.Kind.POOL ->
                    PoolSettings.feature(c.values());
            case ChangeSettings c -> QueueSettings.feature(c.values());
            case Command.SetPolicy c -> PolicySettings.TABLE.feature(c.policy());
            case Command.CreateToken c ->
                    c.token().madeBy().isEmpty()
                            ? ClusterFeature.BASE
                            : ClusterFeature.KEYS_END_WITH_TOKENS;
            case IssuerUserCommand.LinkIssuerUser c ->
                    c.user().unconfirmed() ? ClusterFeature.UNCONFIRMED_NAMES : ClusterFeature.BASE;
            case Command.RevokeToken c ->
                    c.successor().isEmpty()
                            ? ClusterFeature.BASE
                            : ClusterFeature.KEYS_END_WITH_TOKENS;
            case ReportTrial _ -> ClusterFeature.SEARCHES;
            case ChangeJobs _ -> ClusterFeature.JOB_SETS;
            case ApplySettings _ -> ClusterFeature.APPLIED_SETTINGS;
            case Command.SetDependencies c when c.dependencies().has(DependencyRules.Kind.BEST) ->
                    ClusterFeature.SEARCHES;
            case Command.AskCheckpoint c ->
                    c.why() == SaveReason.PRECAUTION
                            ? ClusterFeature.INTERRUPTED_EXITS
                            : ClusterFeature.BASE;
            case Command.ReopenJob c when c.choice() == ResumeChoice.RESUME_FAILED ->
                    ClusterFeature.FAILED_JOBS_RESUME;
            case ServiceCommand.PutService c when c.spec().route().options().repeatsAll() ->
                    ClusterFeature.NAMED_ROUTE_RETRIES;
            case NamedResultCommand.AddCopy _,
                    NamedResultCommand.DeleteResult _,
                    NamedResultCommand.DropCopy _,
                    NamedResultCommand.ReportCopyProblem _,
                    NamedResultCommand.SaveResult _,
                    NamedResultCommand.ShareResult _,
                    ResultCommand.AcceptPartial _,
                    ResultCommand.AddPlace _,
                    ResultCommand.AwaitInput _,
                    ResultCommand.DropPlace _,
                    ResultCommand.ReportFiles _,
                    ResultCommand.SealParts _ ->
                    ClusterFeature.SEALED_RESULTS;
            case WorkflowCommand.CancelWorkflow _, WorkflowCommand.RequeueWorkflow _ ->
                    ClusterFeature.WORKFLOW_RUNS;
            case Command.PutSchedule c when c.schedule().workflow().isPresent() ->
                    ClusterFeature.WORKFLOW_RUNS;
            case Command.SubmitWorkflow c
                    when c.workflow().steps().stream()
                            .anyMatch(step ->
                                    step.service().isPresent()
                                            || !InputRules.of(step.job()).keyed().isEmpty()) ->
                    ClusterFeature.WORKFLOW_RUNS;
            case Command.PutSchedule _,
                    Command.SubmitJob _,
                    Command.SubmitWorkflow _,
                    ServiceCommand.PutService _ ->
                    ofJobs(command);
            case Command.AmendJob _,
                    Command.AnnounceStop _,
                    Command.AvoidNode _,
                    Command.CancelJob _,
                    Command.ChangeKey _,
                    Command.ClearFault _,
                    Command.ClearSuspicion _,
                    Command.CommitPlan _,
                    Command.CreateReservation _,
                    Command.DeletePowerBudget _,
                    Command.DeleteQueue _,
                    Command.DeleteReservation _,
                    Command.DeleteSchedule _,
                    Command.DrainNode _,
                    Command.EndHungAttempt _,
                    Command.EndPause _,
                    Command.ExpireAttempt _,
                    Command.ForceCancelJob _,
                    Command.FreeMemory _,
                    Command.GiveUpCheckpoint _,
                    Command.HoldJob _,
                    Command.LoseNode _,
                    Command.LoseWorkers _,
                    Command.MissDeadline _,
                    Command.PutPowerBudget _,
                    Command.RaiseFeatureLevel _,
                    Command.RecordUsage _,
                    Command.RegisterNode _,
                    Command.ReleaseJob _,
                    Command.RemoveNode _,
                    Command.RemoveNotifications _,
                    Command.ReopenJob _,
                    Command.ReportCheckpoint _,
                    Command.ReportFault _,
                    Command.ReportForeignUse _,
                    Command.ReportStraggler _,
                    Command.ReportWorkerExited _,
                    Command.ReportWorkerStarted _,
                    Command.RequeueJob _,
                    Command.ReviewPromises _,
                    Command.RunSchedule _,
                    Command.ScaleJob _,
                    Command.SetDependencies _,
                    Command.SetGenerator _,
                    Command.SetNodeSelector _,
                    Command.SetPriority _,
                    Command.SetSigningKey _,
                    Command.SetTopology _,
                    Command.SetWitnesses _,
                    Command.SkipJobNumbers _,
                    Command.StartTimeline _,
                    Command.StepClock _,
                    Command.SuspectNode _,
                    Command.TurnReservation _,
                    Command.UndrainNode _,
                    Command.UpdateJob _,
                    DecommissionCommand.CancelDecommission _,
                    DecommissionCommand.DecommissionNode _,
                    IssuerUserCommand.UnlinkIssuerUser _,
                    NodeTestCommand.ReportNodeTest _,
                    NodeTestCommand.RequestNodeTest _,
                    PodCommand.MoveWorker _,
                    PodCommand.PreemptJob _,
                    PodCommand.ReleaseWorker _,
                    PodCommand.ReshapeJob _,
                    PodCommand.SetProtected _,
                    PoolCommand.DeletePool _,
                    PoolCommand.NumberPoolNodes _,
                    PoolCommand.ReportPoolCall _,
                    PoolCommand.UpdatePool _,
                    PriceCommand.SetRate _,
                    RecoveryCommand.ExcludeSilentWorkers _,
                    RecoveryCommand.ExpireReplacement _,
                    RecoveryCommand.RecoverJob _,
                    RecoveryCommand.ReplaceHungWorkers _,
                    RecoveryCommand.ReplaceWorkers _,
                    RecoveryCommand.ReportWorkerJoined _,
                    RightSizeCommand.RightSizeJob _,
                    RightSizeCommand.RightSizeService _,
                    SecretCommand.DeleteSecret _,
                    SecretCommand.PutSecret _,
                    ServiceCommand.DeleteService _,
                    ServiceCommand.RecordLoad _,
                    ServiceCommand.RestartService _,
                    ServiceCommand.RollbackService _,
                    ServiceCommand.ScaleService _,
                    ServiceCommand.SetCanary _,
                    ServiceCommand.SetDesiredReplicas _,
                    ServiceCommand.UpdateReplicas _,
                    UseCommand.GrowWorker _,
                    UseCommand.MarkIdle _,
                    UseCommand.RecordUse _,
                    UserCommand.DeleteUser _,
                    UserCommand.SetUserDisabled _,
                    UserCommand.SetUserGroups _ ->
                    ClusterFeature.BASE;
        };
    }

    private static ClusterFeature ofJobs(Command command) {
        for (JobSpec job : CarriedJobs.of(command)) {
            if (!job.programs().isEmpty()) {
                return ClusterFeature.ROLE_PROGRAMS;
            }
            if (!job.privateVariables().isEmpty()) {
                return ClusterFeature.PRIVATE_VARIABLES;
            }
            if (InputRules.of(job).none() || job.results().usesNames()) {
                return ClusterFeature.SEALED_RESULTS;
            }
            if (job.search().isPresent() || job.dependencies().has(DependencyRules.Kind.BEST)) {
                return ClusterFeature.SEARCHES;
            }
            if (job.setupKey().isPresent()) {
                return ClusterFeature.SETUP_KEYS;
            }
            if (job.failures().ignoresMemoryKills()) {
                return ClusterFeature.IGNORED_MEMORY_KILLS;
            }
        }
        return ClusterFeature.BASE;
    }
}
