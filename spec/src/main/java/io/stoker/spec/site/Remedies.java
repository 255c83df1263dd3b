package io.stoker.spec.site;

import io.stoker.spec.site.Finding.Kind;
import java.util.List;
import java.util.regex.Pattern;

/// What it means that a key of Slurm's files is left out, and what to use in its place.
final class Remedies {

    private record Remedy(Kind kind, Pattern keys, String text) {}

    /// Pairs that ask for nothing.
    private static final Pattern NEUTRAL =
            Pattern.compile(
                    "(?i).*=(UNLIMITED|INFINITE|NO|FALSE|NONE|N/A|-1)|Min\\w*=0|MinNodes=1|DefaultQOS=normal|JobRequeue=1|(Priority\\w*|\\w*MemPer\\w*|\\w*Time(Limit)?|InactiveLimit|UsePAM)=0");

    /// The first that matches counts.
    private static final List<Remedy> ALL =
            List.of(
                    remedy(
                            Kind.ACCESS,
                            "JobSubmitPlugins|CliFilterPlugins",
                            "give the queues admission rules, or port the plug-in to the controller's `admitCommand`"),
                    remedy(
                            Kind.ACCESS,
                            "AdminLevel|Coordinator",
                            "give roles with `stoker token create`"),
                    remedy(
                            Kind.ACCESS,
                            "PrivateData",
                            "users see the names and sizes of each other's jobs; limit a token with --queue"),
                    remedy(
                            Kind.ACCESS,
                            "DisableRootJobs",
                            "the agent's `jobUser` decides under which accounts jobs run"),
                    remedy(
                            Kind.ACCESS,
                            "Partition",
                            "the user may use this account in every partition; set the --members of the others"),
                    remedy(
                            Kind.ACCESS,
                            "DownNodes",
                            "the nodes take jobs once they join; use `stoker drain`"),
                    remedy(
                            Kind.ACCESS,
                            "(Multiple)?Files?",
                            "an agent offers every GPU of its node; name the others in its `excludeGpus`"),
                    remedy(
                            Kind.ACCESS,
                            "Exclusive.*|MCS.*",
                            "jobs of different users share a node unless they ask for --exclusive"),
                    remedy(
                            Kind.ACCESS,
                            "UsePAM",
                            "Stoker does not restrict logins to nodes; use sshd's AllowGroups"),
                    remedy(
                            Kind.LIMIT,
                            "OverSubscribe|Shared",
                            "jobs share nodes but never cores or GPUs; a job that needs whole nodes must ask for --exclusive"),
                    remedy(
                            Kind.LIMIT,
                            "DefaultQOS",
                            "a job that names no QOS has `normal` and its limits; set SBATCH_QOS for these users"),
                    remedy(
                            Kind.LIMIT,
                            "(Def|Max)MemPer.*",
                            "a job that names no memory has no limit; a queue has --memory-per-gpu"),
                    remedy(
                            Kind.LIMIT,
                            "OverTimeLimit",
                            "a job ends at its time limit; raise --max-time"),
                    remedy(
                            Kind.LIMIT,
                            "CoreSpecCount|CpuSpecList|MemSpecLimit",
                            "jobs may use the node's cores and memory, but for a small part that the agent keeps"),
                    remedy(
                            Kind.LIMIT,
                            "Licenses",
                            "licenses are not counted; a node's own can be `nodeResources`"),
                    remedy(Kind.HARMLESS, "MinJobAge|MaxJobId|MaxDBDMsgs|MaxNodeCount", ""),
                    remedy(
                            Kind.LIMIT,
                            "(Grp|Max|Min).*|LimitFactor|UsageThres.*",
                            "this limit does not bind; queues limit GPUs, jobs, memory and time"),
                    remedy(
                            Kind.ORDER,
                            "GraceTime|KillWait",
                            "a stopped job has its own `checkpoint.grace`; a queue has --max-grace"),
                    remedy(
                            Kind.ORDER,
                            "Preempt.*",
                            "a job can be preempted at once, unless it sets `preemption.minRun`"),
                    remedy(
                            Kind.ORDER,
                            "JobRequeue",
                            "a preempted job is requeued unless it has --no-requeue"),
                    remedy(
                            Kind.ORDER,
                            "Priority.*|FairShare.*|TRESBillingWeights|UsageFactor",
                            "the order counts tier, QOS, partition, age and use of GPUs; see `stoker why JOB --priority`"),
                    remedy(
                            Kind.OTHER,
                            "(Task|Srun)?(Prolog|Epilog)(Slurmctld)?",
                            "set the agent's `prolog` and `epilog`; their variables differ"),
                    remedy(Kind.OTHER, "HealthCheck.*", "set the agent's `healthCheck`"),
                    remedy(Kind.OTHER, "(Resume|Suspend).*", "use `stoker pool`"),
                    remedy(Kind.OTHER, "Mail.*", "set the controller's `notifyCommand`"),
                    remedy(Kind.OTHER, "Weight|LLN", "the policy `place` chooses among nodes"),
                    remedy(
                            Kind.OTHER,
                            "SchedulerParameters",
                            "`stoker policy` lists what can be tuned"),
                    remedy(
                            Kind.HARMLESS,
                            "Slurm.*|Auth.*|Cr(ed|ypto).*|Control.*|Backup.*|Accounting.*|Acct.*|Job(Acct|Comp|Container|Credential).*|State.*|Reason",
                            ""),
                    remedy(
                            Kind.HARMLESS,
                            "Proctrack.*|TaskPlugin.*|SwitchType|Debug.*|Log.*|.*Timeout|.*Port|Plugin.*|Communication.*|TreeWidth|PrologFlags|EpilogMsgTime",
                            ""),
                    remedy(
                            Kind.HARMLESS,
                            "Cores|CPUs|Links|Flags|AutoDetect|NodeHostname|TmpDisk|TmpFS|Hidden|FirstJobId|ReturnToService|FastSchedule|CacheGroups|Unkillable.*|EnforcePartLimits",
                            ""));

    private Remedies() {}

    private static Remedy remedy(Kind kind, String keys, String text) {
        return new Remedy(kind, Pattern.compile(keys, Pattern.CASE_INSENSITIVE), text);
    }

    static Finding of(String origin, String key, String value) {
        Remedy found =
                ALL.stream()
                        .filter(one -> one.keys().matcher(key).matches())
                        .findFirst()
                        .orElseGet(() -> remedy(Kind.OTHER, "", "Stoker has no such setting"));
        return new Finding(
                NEUTRAL.matcher(key + "=" + value).matches() ? Kind.HARMLESS : found.kind(),
                origin,
                key,
                value,
                "left out: " + found.text());
    }
}
