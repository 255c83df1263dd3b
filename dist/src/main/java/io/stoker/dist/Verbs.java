package io.stoker.dist;

import io.stoker.cli.core.Verb;
import io.stoker.cli.verb.access.DashboardVerb;
import io.stoker.cli.verb.access.KeyVerb;
import io.stoker.cli.verb.access.SecretVerb;
import io.stoker.cli.verb.access.TokenVerb;
import io.stoker.cli.verb.access.UserVerb;
import io.stoker.cli.verb.array.TasksVerb;
import io.stoker.cli.verb.attach.ExecVerb;
import io.stoker.cli.verb.attach.PortForwardVerb;
import io.stoker.cli.verb.attach.StacksVerb;
import io.stoker.cli.verb.batch.BatchVerb;
import io.stoker.cli.verb.cluster.ClustersVerb;
import io.stoker.cli.verb.cluster.ControllersVerb;
import io.stoker.cli.verb.cluster.DecommissionVerb;
import io.stoker.cli.verb.cluster.EventsVerb;
import io.stoker.cli.verb.cluster.FaultVerb;
import io.stoker.cli.verb.cluster.LoginVerb;
import io.stoker.cli.verb.cluster.MarkLostVerb;
import io.stoker.cli.verb.cluster.NodeAction;
import io.stoker.cli.verb.cluster.NodeLists;
import io.stoker.cli.verb.cluster.NodeVerb;
import io.stoker.cli.verb.cluster.PolicyVerb;
import io.stoker.cli.verb.cluster.PoolVerb;
import io.stoker.cli.verb.cluster.PowerVerb;
import io.stoker.cli.verb.cluster.QueueVerb;
import io.stoker.cli.verb.cluster.ReservationVerb;
import io.stoker.cli.verb.cluster.SimVerb;
import io.stoker.cli.verb.cluster.StatusVerb;
import io.stoker.cli.verb.cluster.TopologyVerb;
import io.stoker.cli.verb.files.AcceptPartialVerb;
import io.stoker.cli.verb.files.CpVerb;
import io.stoker.cli.verb.files.DeleteOutputsVerb;
import io.stoker.cli.verb.files.ResultVerb;
import io.stoker.cli.verb.job.CheckpointVerb;
import io.stoker.cli.verb.job.DecisionVerb;
import io.stoker.cli.verb.job.EffVerb;
import io.stoker.cli.verb.job.EstimateVerb;
import io.stoker.cli.verb.job.ImportVerb;
import io.stoker.cli.verb.job.JobAction;
import io.stoker.cli.verb.job.JobVerb;
import io.stoker.cli.verb.job.JobsVerb;
import io.stoker.cli.verb.job.LogsVerb;
import io.stoker.cli.verb.job.RunVerb;
import io.stoker.cli.verb.job.ScheduleVerb;
import io.stoker.cli.verb.job.SubmitVerb;
import io.stoker.cli.verb.job.UpdateVerb;
import io.stoker.cli.verb.job.WaitVerb;
import io.stoker.cli.verb.job.WhyVerb;
import io.stoker.cli.verb.lab.ApplyVerb;
import io.stoker.cli.verb.lab.ExportVerb;
import io.stoker.cli.verb.service.ServiceVerb;
import io.stoker.cli.verb.ssh.SshVerb;
import io.stoker.cli.verb.tool.CompletionVerb;
import io.stoker.cli.verb.tool.ConfigVerb;
import io.stoker.cli.verb.tool.VersionVerb;
import io.stoker.cli.verb.usage.PriceVerb;
import io.stoker.cli.verb.usage.UsageVerb;
import io.stoker.cli.verb.workflow.WorkflowVerb;
import io.stoker.dist.resident.ResidentVerb;
import io.stoker.dist.verb.admin.AgentVerb;
import io.stoker.dist.verb.admin.AuditVerb;
import io.stoker.dist.verb.admin.BackupVerb;
import io.stoker.dist.verb.admin.CertsVerb;
import io.stoker.dist.verb.admin.GatewayVerb;
import io.stoker.dist.verb.admin.ReplayVerb;
import io.stoker.dist.verb.admin.RestoreVerb;
import io.stoker.dist.verb.admin.UpVerb;
import io.stoker.dist.verb.health.HealthVerb;
import io.stoker.dist.verb.profile.ProfileVerb;
import io.stoker.dist.verb.simulate.ChaosVerb;
import io.stoker.dist.verb.simulate.CompareVerb;
import io.stoker.dist.verb.simulate.LearnVerb;
import io.stoker.dist.verb.simulate.PlanVerb;
import io.stoker.dist.verb.simulate.SimulateVerb;
import io.stoker.dist.verb.simulate.TraceVerb;
import io.stoker.dist.verb.simulate.WhatIfVerb;
import io.stoker.dist.verb.slurm.CompatVerb;
import io.stoker.dist.verb.tool.BenchVerb;
import io.stoker.dist.verb.tool.DoctorVerb;
import io.stoker.dist.verb.tool.LauncherVerb;
import io.stoker.dist.verb.tool.TrainVerb;
import java.util.List;

/// All verbs, in the order of the overview. A new verb is one class and one line here.
public final class Verbs {
    private Verbs() {}

    /// {@return all verbs}
    public static List<Verb> all() {
        return List.of(
                new UpVerb(UpVerb.Kind.UP),
                new UpVerb(UpVerb.Kind.DEMO),
                new UpVerb(UpVerb.Kind.CONTROLLER),
                new AgentVerb(),
                new GatewayVerb(),
                new ControllersVerb(),
                new LoginVerb(),
                new DashboardVerb(),
                TokenVerb.verb(),
                KeyVerb.verb(),
                CertsVerb.verb(),
                new BackupVerb(),
                new RestoreVerb(),
                AuditVerb.verb(),
                new SubmitVerb(),
                new RunVerb(),
                new ExecVerb(),
                new StacksVerb(),
                new SshVerb(),
                new PortForwardVerb(),
                new CpVerb(),
                new BatchVerb(),
                new DeleteOutputsVerb(),
                new AcceptPartialVerb(),
                ResultVerb.verb(),
                SecretVerb.verb(),
                new ImportVerb(),
                new JobsVerb(),
                new JobVerb(),
                new TasksVerb(),
                new WhyVerb(),
                new EstimateVerb(),
                new DecisionVerb(),
                new LogsVerb(),
                new WaitVerb(),
                new EffVerb(),
                new ProfileVerb(),
                new JobAction(JobAction.Kind.CANCEL),
                new JobAction(JobAction.Kind.HOLD),
                new JobAction(JobAction.Kind.RELEASE),
                new JobAction(JobAction.Kind.REQUEUE),
                new UpdateVerb(),
                new CheckpointVerb(),
                ScheduleVerb.verb(),
                WorkflowVerb.list(),
                WorkflowVerb.show(),
                ServiceVerb.listVerb("services"),
                ServiceVerb.verb(LogsVerb::ofService),
                new StatusVerb(),
                new EventsVerb(),
                NodeLists.nodes(),
                new NodeVerb(),
                NodeLists.gpus(),
                new TopologyVerb(),
                new HealthVerb(),
                new NodeAction(true),
                new NodeAction(false),
                new MarkLostVerb(),
                new DecommissionVerb(),
                PoolVerb.listVerb("pools"),
                PoolVerb.verb(),
                QueueVerb.listVerb("queues"),
                QueueVerb.verb(),
                UserVerb.listVerb("users"),
                UserVerb.verb(),
                ReservationVerb.verb(),
                new PolicyVerb(),
                new ExportVerb(),
                new ApplyVerb(),
                new UsageVerb(),
                PriceVerb.listVerb(),
                PriceVerb.verb(),
                PowerVerb.verb(),
                FaultVerb.verb(),
                SimVerb.verb(),
                new SimulateVerb(),
                new CompareVerb(),
                new PlanVerb(),
                new LearnVerb(),
                new WhatIfVerb(),
                new ChaosVerb(),
                TraceVerb.verb(),
                new ReplayVerb(),
                CompatVerb.verb(),
                ClustersVerb.verb(),
                ConfigVerb.verb(),
                new DoctorVerb(),
                LauncherVerb.PACKAGE,
                LauncherVerb.OPTIMIZE,
                LauncherVerb.PAM_ADOPT,
                new BenchVerb(),
                new CompletionVerb(Verbs::all),
                new VersionVerb(),
                new ResidentVerb(Verbs::all),
                new TrainVerb(Verbs::all));
    }
}
