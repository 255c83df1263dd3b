package io.stoker.api.job;

import io.soabase.recordbuilder.core.RecordBuilder;
import io.stoker.api.array.Search;
import io.stoker.api.schema.Doc;
import io.stoker.api.schema.Omitted;
import io.stoker.api.schema.SchemaName;
import io.stoker.api.schema.Timestamp;
import io.stoker.api.schema.Values;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

@Doc("A job file with its defaults filled in. Resources are per worker.")
@SchemaName("JobSpec")
@RecordBuilder
public record JobSpecification(
        @Doc("`training`, `batch` or `service`") String kind,
        @Doc("`real` or `simulated`") String realm,
        String queue,
        String user,
        int priority,
        int workers,
        Gpus gpus,
        long cpuMilli,
        long memoryMib,
        long bandwidthMbps,
        long scratchMib,
        long powerWatts,
        Workload workload,
        Map<String, String> env,
        @Doc("names of secrets by variable, never their values") Map<String, String> secrets,
        @Nullable String workdir,
        Timing time,
        Retries retries,
        Stop stop,
        @Nullable Elastic elastic,
        List<WorkerRole> roles,
        @Nullable Topology topology,
        Checkpointing checkpoint,
        Preemption preemption,
        boolean held,
        @Nullable String taskId,
        @Nullable String dependencies,
        @Nullable String array,
        @Nullable String reservation,
        @Doc("the jobs whose outputs it can read") List<Long> inputs,
        @Nullable String output,
        @Values({"torchrun", "ranks", "batch", "exec", "mpi"}) String launcher,
        @Nullable String image,
        @Nullable Integer ranksPerWorker,
        @Nullable String progressPattern,
        @Nullable Double keepLogsSeconds,
        List<String> outputs,
        @Nullable Double keepOutputsSeconds,
        boolean outputAppend,
        @Nullable String nodeSelector,
        List<String> ports,
        @Nullable Double idleTimeoutSeconds,
        @Doc("the resources that are sized by measured use") List<String> rightSize,
        @Doc("null for other users") @Nullable Notify notify_,
        @Doc("the id of its directory; null for other users") @Nullable String upload,
        @Doc("named resources") Map<String, Long> requests,
        @Doc("each worker on a different node; false for a single worker") boolean onePerNode,
        @Nullable WholeNodes wholeNodes,
        @Doc("empty once the job is admitted and has its workers") List<String> split,
        @Doc("empty for other users") List<String> mounts,
        @Doc("null for other users") @Nullable String setup,
        @Doc("null where `setup` is not cached, and for other users")
                @Nullable List<String> setupKey,
        @Doc("lists, or ranges such as `{log: [LOW, HIGH]}`; empty for other users")
                Map<String, Object> matrix,
        @Doc("the names of further variables, whose values no route shows; empty for other users")
                List<String> privateEnv,
        @Doc("the versions of named results that it reads, by their keys")
                Map<String, String> namedInputs,
        @Doc("the name under which its result is saved") @Nullable String result,
        @Nullable Search search,
        @Doc("true for `inputs: none`") @Omitted @Nullable Boolean noInputs,
        @Doc("in a service or schedule; a job has them in `metadata`") @Omitted
                @Nullable Map<String, String> labels) {

    public record WholeNodes(boolean gpus, long memoryPerCpuMib, long memoryPerGpuMib) {}

    public record Notify(List<String> on, @Nullable String webhook, @Nullable String to) {}

    public record Gpus(
            int count,
            int milliEach,
            long memoryMib,
            List<String> types,
            boolean typesInOrder,
            @Values({"none", "memory", "hardware"}) String isolation,
            @Nullable String mig) {}

    public record Workload(
            @Values({"exec", "script", "builtin"}) String type,
            @Doc("of `exec`") @Omitted @Nullable List<String> argv,
            @Doc("of `script`") @Omitted @Nullable String text,
            @Doc("of `script`") @Omitted @Nullable List<String> arguments,
            @Doc("of `builtin`") @Omitted @Nullable String executor,
            @Doc("of `builtin`") @Omitted @Nullable Map<String, String> parameters) {}

    public record Timing(
            @Nullable Double limitSeconds,
            @Timestamp @Nullable String deadline,
            @Nullable String admission,
            @Timestamp @Nullable String begin,
            @Nullable Double expectedSeconds,
            @Doc("`cheap` or `clean`; `begin` is then the chosen start") @Omitted
                    @Nullable String waitFor) {}

    public record Retries(
            int max,
            double firstBackoffSeconds,
            double maxBackoffSeconds,
            ExitCodes exitCodes,
            @Nullable Double windowSeconds,
            boolean avoidSameNode,
            boolean killOnBadExit,
            @Nullable Double hangTimeoutSeconds,
            int noProgressRestarts,
            List<RetryRule> rules,
            @Nullable Double lostAfterSeconds,
            @Values({"gang", "worker"}) String scope,
            @Omitted @Nullable Integer group,
            @Doc("null for the default") @Omitted(with = "group")
                    @Nullable Double replaceTimeoutSeconds,
            @Omitted @Nullable Double joinTimeoutSeconds) {}

    public record ExitCodes(List<Integer> requeue, List<Integer> hold, List<Integer> fail) {}

    public record RetryRule(
            List<String> causes,
            List<Integer> exitCodes,
            @Values({"retry", "avoid_node", "hold", "fail", "ignore"}) String action) {}

    public record Stop(
            @Nullable String checkpointSignal, double graceSeconds, double leadSeconds) {}

    public record Elastic(
            int min, int max, int step, double pauseSeconds, @Nullable Integer wanted) {}

    public record WorkerRole(
            String name,
            int workers,
            int firstRank,
            RoleGpus gpus,
            long cpuMilli,
            long memoryMib,
            long bandwidthMbps,
            long scratchMib,
            long powerWatts,
            @Doc("holds in addition to the job's") @Nullable String nodeSelector,
            @Doc("named resources") Map<String, Long> requests,
            @Doc("null where the job's roles differ only in their needs")
                    @Nullable RoleProgram program) {}

    /// What is null or empty is as in the job.
    public record RoleProgram(
            @Nullable Workload workload,
            @Doc("null for other users") @Nullable String setup,
            @Nullable String image,
            @Doc("in addition to the job's; empty for other users") Map<String, String> env,
            List<String> ports,
            @Nullable String launcher,
            @Nullable Integer ranksPerWorker,
            @Nullable Integer maxRetries,
            @Doc("how many workers restart together; 0 when the whole job does") int restartGroup,
            boolean primary) {}

    public record RoleGpus(
            int count,
            int milliEach,
            long memoryMib,
            List<String> types,
            boolean typesInOrder,
            @Values({"none", "memory", "hardware"}) String isolation,
            @Nullable String mig) {}

    public record Topology(
            @Nullable String required,
            @Nullable String preferred,
            double preferredForSeconds,
            int segment,
            String segmentLevel,
            @Nullable String exclusive,
            @Nullable Apart apart,
            int spares) {}

    public record Apart(String key, String level) {}

    public record Checkpointing(
            boolean resumes,
            boolean onNotice,
            double everySeconds,
            double restartSeconds,
            @Nullable String path,
            @Omitted @Nullable String framework) {}

    public record Preemption(boolean preemptible, double minRunSeconds) {}
}
