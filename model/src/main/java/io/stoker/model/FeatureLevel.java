package io.stoker.model;

import io.stoker.model.cost.WaitFor;
import io.stoker.model.feature.BindMount;
import io.stoker.model.feature.JobQueues;
import io.stoker.model.feature.Matrix;
import io.stoker.model.feature.NvlinkGang;
import io.stoker.model.feature.SetupCommand;
import io.stoker.model.reason.LegacyCodes;
import io.stoker.model.route.Adapters;
import io.stoker.model.route.EngineKey;
import io.stoker.model.route.RouteOptions;
import java.util.List;

/// What all controllers of a cluster understand, as a number that only grows.
///
/// Controllers of two versions run side by side while a cluster is upgraded, and all of them apply
/// every command. So a command that an older version cannot read, or would apply in another way,
/// belongs to a new level: it is proposed once the state says that this level is reached, and until
/// then the cluster does what it did before. The leader raises the level when every controller has
/// said that it understands it.
public final class FeatureLevel {

    /// Everything up to the first version that knew of levels.
    public static final int FIRST = 1;

    /// Of jobs that are submitted one after the other, the journal holds what differs. Snapshots
    /// hold once what the tasks of an array have in common.
    public static final int SIMILAR_JOBS = 2;

    /// Nodes have witnesses and announce planned stops ([NodeLease]), enforce time limits without a
    /// leader, and repeat faults until they are acknowledged.
    public static final int WITNESSES = 3;

    /// Users of an OpenID Connect issuer are known by issuer and subject ([IssuerUser]).
    public static final int ISSUER_USERS = 4;

    /// Services, node pools, failure risk, automatic drains, and the MIG profiles of further GPUs.
    public static final int SERVICES = 5;

    /// Simulated jobs can be asked to save. Drivers name MIG profiles and GPU variants. Elastic
    /// gangs hold spares, and failure risk chooses among held spares. Prices, and the cost of each
    /// job. Node selectors, and reservations of single GPUs. Kubernetes nodes. A node keeps its
    /// workers when only its labels change.
    public static final int SIXTH = 6;

    /// The depth of conservative backfilling. The order `learned` and its weights.
    public static final int SEVENTH = 7;

    /// The planner and the commit ask one list of scheduling rules, and one admission list checks
    /// every job. Node capabilities, named resources, and allowed nodes for each role. A pool node
    /// keeps its identity while it is suspended. Timelines.
    public static final int RULES = 8;

    /// Queues have members and rules for the jobs that they accept. Users can be disabled, own
    /// secrets, and have a share of what all use. A job can change its time limit and queue.
    public static final int TEAMS = 9;

    /// Workers are replaced and moved while their gang keeps running ([WorkerRetries]).
    public static final int REPLACEMENT = 10;

    /// A job can take whole nodes and keep its workers on different nodes. The launcher `mpi`.
    public static final int TOOLS = 11;

    /// Keys for models and their token usage. A revision of a service has its own route, and can be
    /// a canary. Scaling by an engine's metric.
    public static final int SHARED_SERVING = 12;

    /// A job that stands for pods changes with them, and its workers leave one by one. Kubernetes
    /// nodes have named resources, and grow while they have workers.
    public static final int PODS = 13;

    /// A job stays off the nodes that lack its user's account, and waits for the others. Workers
    /// follow resized pods, and a Kubernetes node with workers may change its block and rack. A job
    /// that stands for pods keeps its queue while it holds GPUs.
    public static final int ACCOUNTS = 14;

    /// Everything that release 0.3.0 added. It is closed.
    public static final int RELEASE_0_3 = 15;

    /// Everything that release 0.4.0 adds.
    public static final int RELEASE_0_4 = 16;

    /// The newest level that this version understands.
    public static final int NEWEST = RELEASE_0_4;

    private FeatureLevel() {}

    /// {@return the feature level that a member needs to understand these commands}
    public static int of(List<Command> commands) {
        int level = FIRST;
        for (Command command : commands) {
            level = Math.max(level, of(command));
            for (JobSpec job : CarriedJobs.of(command)) {
                level = Math.max(level, of(job));
            }
        }
        return level;
    }

    // No default and no family: a new command must not compile until it has a level.
    private static int of(Command command) {
        return switch (command) {
            case Command.SubmitJob _, Command.SubmitWorkflow _, Command.PutSchedule _ -> FIRST;
            case Command.DrainNode c when c.source().needsRelease04() -> RELEASE_0_4;
            case Command.DrainNode c
                    when !c.source().equals(LegacyCodes.drain(c.by(), c.reason())) ->
                    RELEASE_0_3;
            case RecoveryCommand.ReplaceWorkers c
                    when c.moveCause() != LegacyCodes.move(c.moveReason()) ->
                    RELEASE_0_3;
            case ServiceCommand.UpdateReplicas c
                    when c.status().replicas().stream()
                            .anyMatch(ServiceStatus.Replica::needsCode) ->
                    RELEASE_0_3;
            case Command.SetNodeSelector _, Command.StartTimeline _, Command.StepClock _ -> RULES;
            case Command.UpdateJob _,
                    UserCommand.SetUserGroups _,
                    UserCommand.SetUserDisabled _,
                    SecretCommand.PutSecret _,
                    SecretCommand.DeleteSecret _ ->
                    TEAMS;
            case RecoveryCommand.ReplaceWorkers _,
                    RecoveryCommand.ReportWorkerJoined _,
                    RecoveryCommand.ExcludeSilentWorkers _,
                    RecoveryCommand.ExpireReplacement _ ->
                    REPLACEMENT;
            case PodCommand.ReshapeJob _,
                    PodCommand.ReleaseWorker _,
                    PodCommand.MoveWorker _,
                    PodCommand.SetProtected _ ->
                    PODS;
            case PodCommand.PreemptJob _,
                    Command.SetTopology _,
                    Command.FreeMemory _,
                    Command.RemoveNotifications _,
                    Command.ForceCancelJob _,
                    Command.ReopenJob _,
                    Command.AmendJob _,
                    Command.ChangeKey _,
                    UserCommand.DeleteUser _,
                    RecoveryCommand.ReplaceHungWorkers _,
                    NodeTestCommand.RequestNodeTest _,
                    NodeTestCommand.ReportNodeTest _ ->
                    RELEASE_0_3;
            case Command.ReportWorkerExited c when c.exit().refused() -> RELEASE_0_4;
            case Command.ReportWorkerExited c when c.agoMillis() != 0 -> RELEASE_0_3;
            case Command.AvoidNode _ -> RELEASE_0_4;
            case Command.RecordUsage _ -> SHARED_SERVING;
            case Command.CreateToken c when !c.token().scope().isApi() -> SHARED_SERVING;
            case Command.PutQueue c when c.queue().limits().hardBudget() -> RELEASE_0_3;
            case Command.PutQueue c when c.queue().admission().needsRelease03() -> RELEASE_0_3;
            case Command.PutQueue c when !c.queue().admission().isOpen() -> TEAMS;
            case Command.PutQueue c -> c.queue().limits().any() ? SIXTH : FIRST;

            case Command.RegisterNode c ->
                    c.spec().gpus().stream()
                            .mapToInt(FeatureLevel::of)
                            .reduce(c.spec().named().featureLevel(), Math::max);
            case Command.CancelJob _,
                    Command.HoldJob _,
                    Command.ReleaseJob _,
                    Command.RequeueJob _,
                    Command.SetPriority _,
                    Command.ScaleJob _,
                    Command.SetDependencies _,
                    Command.EndPause _,
                    Command.ExpireAttempt _,
                    Command.MissDeadline _,
                    Command.CommitPlan _,
                    Command.ReportWorkerStarted _,
                    Command.ReviewPromises _,
                    Command.ReportWorkerExited _,
                    Command.ReportCheckpoint _,
                    Command.AskCheckpoint _,
                    Command.GiveUpCheckpoint _,
                    Command.EndHungAttempt _,
                    Command.ReportStraggler _,
                    Command.SuspectNode _,
                    Command.ClearSuspicion _,
                    Command.LoseNode _,
                    Command.DrainNode _,
                    Command.UndrainNode _,
                    Command.RemoveNode _,
                    Command.ReportFault _,
                    Command.ClearFault _,
                    Command.DeleteQueue _,
                    Command.SetGenerator _,
                    Command.DeleteSchedule _,
                    Command.RunSchedule _,
                    Command.PutPowerBudget _,
                    Command.DeletePowerBudget _,
                    Command.CreateToken _,
                    Command.RevokeToken _,
                    Command.SetSigningKey _,
                    Command.RaiseFeatureLevel _,
                    Command.DeleteReservation _ ->
                    FIRST;
            case Command.TurnReservation c -> c.meets().isEmpty() ? FIRST : RULES;
            case Command.CreateReservation c when !c.meets().isEmpty() -> RULES;
            case Command.CreateReservation c ->
                    c.reservation().place().singleGpus().isEmpty() ? FIRST : SIXTH;
            case Command.SetPolicy c -> of(c.policy());
            case PoolCommand.NumberPoolNodes _ -> RULES;
            case Command.SetWitnesses _, Command.AnnounceStop _, Command.LoseWorkers _ -> WITNESSES;
            case IssuerUserCommand.LinkIssuerUser _, IssuerUserCommand.UnlinkIssuerUser _ ->
                    ISSUER_USERS;
            case Command.ReportForeignUse c when c.scratchMib() > 0 || !c.named().isEmpty() -> PODS;
            case PriceCommand.SetRate _, Command.ReportForeignUse _ -> SIXTH;
            case ServiceCommand.PutService c
                    when !c.spec().route().options().equals(RouteOptions.DEFAULT) ->
                    SHARED_SERVING;
            case ServiceCommand.RestartService _, ServiceCommand.SetCanary _ -> SHARED_SERVING;
            case ServiceCommand.PutService c
                    when c.takesHeldNames() || c.spec().rollout().canaryPercent() > 0 ->
                    SHARED_SERVING;
            case ServiceCommand.UpdateReplicas c when c.status().canary().active() ->
                    SHARED_SERVING;
            case ServiceCommand.PutService c when c.spec().scaling().engine().isPresent() ->
                    SHARED_SERVING;
            case ServiceCommand.PutService _,
                    DecommissionCommand.DecommissionNode _,
                    DecommissionCommand.CancelDecommission _,
                    RecoveryCommand.RecoverJob _,
                    RightSizeCommand.RightSizeJob _,
                    RightSizeCommand.RightSizeService _,
                    PoolCommand.PutPool _,
                    PoolCommand.DeletePool _,
                    PoolCommand.UpdatePool _,
                    PoolCommand.ReportPoolCall _,
                    ServiceCommand.ScaleService _,
                    ServiceCommand.RollbackService _,
                    ServiceCommand.DeleteService _,
                    ServiceCommand.SetDesiredReplicas _,
                    ServiceCommand.RecordLoad _,
                    ServiceCommand.UpdateReplicas _ ->
                    SERVICES;
        };
    }

    private static int of(PolicySpec policy) {
        if (policy.lostAfterMillis() != 0 || policy.privateShm()) {
            return RELEASE_0_4;
        }
        if (policy.backfillDepth() != 0
                || policy.order().equals(PolicySpec.LEARNED_ORDER)
                || !policy.weights().isEmpty()) {
            return SEVENTH;
        }
        return policy.health().isEmpty() && !policy.recovers() ? FIRST : SERVICES;
    }

    private static boolean hasPodSettings(JobSpec job) {
        return Math.abs((long) job.priority()) > JobSpec.MAX_PRIORITY
                || OnePerNode.of(job)
                || job.labels().keySet().stream()
                        .anyMatch(key -> key.startsWith(Workload.PODS_LABEL_PREFIX));
    }

    private static int of(JobSpec job) {
        // Only constants of model.feature, which are inlined: it depends on this package.
        if (job.labels().containsKey(Adapters.LABEL)
                || job.labels().containsKey(NvlinkGang.LABEL)
                || job.labels().containsKey(JobQueues.PARTITION)
                || job.labels().containsKey(JobQueues.QOS)
                || job.environment().containsKey(BindMount.VARIABLE)
                || job.environment().containsKey(SetupCommand.VARIABLE)
                || job.environment().containsKey(Matrix.VARIABLE)) {
            return RELEASE_0_3;
        }
        if (job.worker().named().featureLevel() == PODS
                || !job.roles().isEmpty()
                        && job.roles().stream()
                                .anyMatch(role -> role.worker().named().featureLevel() == PODS)) {
            return PODS;
        }
        if (job.workload().standsForPods() && hasPodSettings(job)) {
            return PODS;
        }
        if (job.labels().containsKey(EngineKey.LABEL)) {
            return SHARED_SERVING;
        }
        if (MpiJob.is(job) || OnePerNode.of(job)) {
            return TOOLS;
        }
        if (job.labels().containsKey(WorkerRetries.LABEL)) {
            return REPLACEMENT;
        }
        if (!job.worker().named().isEmpty()
                || !job.roles().isEmpty()
                        && job.roles().stream()
                                .anyMatch(role -> !role.worker().named().isEmpty())) {
            return RULES;
        }
        for (Role role : job.roles()) {
            if (!NodeSelector.of(job, role.name()).isEmpty()) {
                return RULES;
            }
        }
        if (!NodeSelector.of(job).isEmpty()) {
            return SIXTH;
        }
        if (job.time().waitFor() != WaitFor.NONE) {
            return SIXTH;
        }
        if (job.elastic().active() && job.topology().spares() > 0) {
            return SIXTH;
        }
        int level = of(job.worker().gpus());
        for (Role role : job.roles()) {
            level = Math.max(level, of(role.worker().gpus()));
        }
        return level;
    }

    private static int of(GpuRequest gpus) {
        if (!gpus.listedMig()) {
            return SIXTH;
        }
        return MigProfile.recent(gpus.mig()) ? SERVICES : FIRST;
    }

    private static int of(GpuSpec gpu) {
        if (!gpu.resource().isEmpty()) {
            return PODS;
        }
        if (!gpu.listedMig() || !gpu.variant().isEmpty()) {
            return SIXTH;
        }
        return recentMig(gpu) ? SERVICES : FIRST;
    }

    private static boolean recentMig(GpuSpec gpu) {
        return gpu.slices().stream().anyMatch(slice -> MigProfile.recent(slice.profile()))
                || (gpu.mig()
                        && gpu.virtual()
                        && MigProfile.of(gpu.type(), gpu.memoryMib()).stream()
                                .allMatch(profile -> MigProfile.recent(profile.name())));
    }
}
