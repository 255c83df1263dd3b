package io.stoker.api.job;

import io.stoker.api.array.Search;
import io.stoker.api.schema.AnyOf;
import io.stoker.api.schema.Doc;
import io.stoker.api.schema.Quantity;
import io.stoker.api.schema.Range;
import io.stoker.api.schema.RequestBody;
import io.stoker.api.schema.SchemaName;
import io.stoker.api.schema.Values;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

@Doc("A job file, as JSON or YAML. The reference page of the job file explains each key.")
@RequestBody
@SchemaName("JobFile")
public record JobSubmission(
        @Values({"stoker/v1"}) @Nullable String apiVersion,
        @Values({"training", "batch", "service", "Job", "Service"}) @Nullable String kind,
        @Nullable Metadata metadata,
        @Doc("the long form: the other keys, one level down") @Nullable Map<String, Object> spec,
        @Doc("a job or task of yours, such as 12 or `12_3`, to repeat; the other keys change it")
                @AnyOf({String.class, Long.class})
                @Nullable Object from,
        @Nullable String name,
        @Nullable Map<String, String> labels,
        @Doc("a map of labels, or a text such as zone=a,!hostname=n3")
                @Nullable Object nodeSelector,
        @Nullable Notify notify_,
        @Nullable List<String> ports,
        @Quantity @Nullable Object idleTimeout,
        @Nullable String queue,
        @Doc("default: the `user` query parameter, or the caller") @Nullable String user,
        @Doc(
                        "a number, or `critical`, `high`, `production`, `normal`, `batch`, `low` or "
                                + "`best_effort`")
                @AnyOf({String.class, Integer.class})
                @Nullable Object priority,
        @Values({"real", "simulated"}) @Nullable String realm,
        @Doc("an id of your own, unique in the cluster") @Nullable String task_id,
        @Nullable Boolean held,
        @Range(min = 1, max = 100_000) @Nullable Integer workers,
        @Doc("the same as `workers`") @Nullable Integer nodes,
        @AnyOf({String.class, Double.class, GpuSelection.class}) @Nullable Object gpus,
        @Quantity @Nullable Object cpus,
        @Quantity @Nullable Object memory,
        @Doc("`true`, or a list of `cpus`, `memory` and `gpus`")
                @AnyOf({Boolean.class, String.class, String[].class})
                @Nullable Object rightSize,
        @Quantity @Nullable Object bandwidth,
        @Quantity @Nullable Object scratch,
        @Quantity @Nullable Object power,
        @Nullable Resources resources,
        @Nullable List<WorkerRole> roles,
        @Doc("a program with its arguments, or a text for `sh -c`")
                @AnyOf({String.class, String[].class})
                @Nullable Object run,
        @Nullable List<String> args,
        @Doc("a built-in executor: its name, or a map of `executor` and its parameters")
                @AnyOf({String.class, Map.class})
                @Nullable Object workload,
        @Nullable MapInputs map,
        @Values({"torchrun", "ranks", "batch", "exec", "mpi", "jax"}) @Nullable String launcher,
        @Doc("1 to 1024, or `gpu`") @AnyOf({String.class, Integer.class})
                @Nullable Object ranksPerWorker,
        @Doc("the same as `ranksPerWorker`") @AnyOf({String.class, Integer.class})
                @Nullable Object ranksPerNode,
        @Doc("a root file system: a path on the nodes, or the name of an image there")
                @Nullable String image,
        @Nullable Map<String, String> env,
        @Doc("names in `env` whose values are encrypted, and never shown")
                @Nullable List<String> privateEnv,
        @Nullable Map<String, String> secrets,
        @Nullable String workdir,
        @Doc(
                        "the id of a directory that `/api/v1/uploads` has received; the CLI takes the directory")
                @Nullable String upload,
        @AnyOf({String.class, JobSubmission.OutputFile.class}) @Nullable Object output,
        @Doc("a regular expression that finds progress in the log")
                @Nullable String progressPattern,
        @Quantity @Nullable Object keepLogs,
        @Doc("files that must exist in `STOKER_OUTPUT_DIR` after a success")
                @AnyOf({String.class, String[].class})
                @Nullable Object outputs,
        @Quantity @Nullable Object keepOutputs,
        @Doc(
                        "named results as `KEY: [USER/]NAME[:VERSION]`; or `none` if its dependencies give only the order")
                @AnyOf({String.class, Map.class})
                @Nullable Object inputs,
        @Doc("the name whose next version its result becomes when it completes")
                @Nullable String result,
        @Nullable Timing time,
        @Doc("the same as `time.begin`") @Quantity @Nullable Object begin,
        @AnyOf({String.class, JobSubmission.Recurrence.class}) @Nullable Object schedule,
        @Doc("indices such as `0-99`, `1,3,7` or `0-99:2%8`") @AnyOf({String.class, Integer.class})
                @Nullable Object array,
        @AnyOf({String.class, DependencyList.class}) @Nullable Object dependencies,
        @Nullable String reservation,
        @AnyOf({Integer.class, RetryPolicy.class}) @Nullable Object retries,
        @Doc("the same as `retries`") @Nullable RetryPolicy faultTolerance,
        @Nullable Checkpointing checkpoint,
        @Nullable Preemption preemption,
        @Nullable Elastic elastic,
        @Doc("levels are `node`, `rack`, `block`, `row` and `cluster`") @Nullable Topology topology,
        @Doc("named resources of each worker") @Nullable Map<String, Long> requests,
        @Doc("each worker on a different node") @Nullable Boolean onePerNode,
        @Doc("all GPUs and cores of each node")
                @AnyOf({Boolean.class, JobSubmission.WholeNodes.class})
                @Nullable Object wholeNodes,
        @Doc("what more workers divide where no node holds one: `ranks`, `gpus`, `cpus`, `memory`")
                @Nullable List<String> split,
        @Doc("files and folders of the node inside `image`, as `SOURCE[:TARGET][:ro]`")
                @Nullable List<String> mounts,
        @Doc("a command that runs before `run`, and fills `STOKER_SETUP_DIR`")
                @AnyOf({String.class, String[].class})
                @Nullable Object setup,
        @Doc(
                        "caches `setup` until its text, `env` or one of these files, folders or patterns changes")
                @Nullable List<String> setupKey,
        @Doc(
                        "by variable, a list of values, `{range: [LOW, HIGH]}` or `{log: [LOW, HIGH]}`; the job becomes an array with a task for each combination, or for each of `search.trials`")
                @Nullable Map<String, Object> matrix,
        @Nullable Search search) {

    public record WholeNodes(
            @Nullable Boolean gpus,
            @Quantity @Nullable Object memoryPerCpu,
            @Quantity @Nullable Object memoryPerGpu) {}

    public record Notify(
            @Nullable List<String> on, @Nullable String webhook, @Nullable String to) {}

    public record Metadata(@Nullable String name, @Nullable Map<String, String> labels) {}

    public record Resources(
            @AnyOf({String.class, Double.class, GpuSelection.class}) @Nullable Object gpus,
            @Quantity @Nullable Object cpus,
            @Quantity @Nullable Object memory,
            @Quantity @Nullable Object bandwidth,
            @Quantity @Nullable Object scratch,
            @Quantity @Nullable Object power,
            @Nullable Map<String, Long> requests) {}

    public record WorkerRole(
            String name,
            @Nullable Integer workers,
            @AnyOf({String.class, Double.class, GpuSelection.class}) @Nullable Object gpus,
            @Quantity @Nullable Object cpus,
            @Quantity @Nullable Object memory,
            @Quantity @Nullable Object bandwidth,
            @Quantity @Nullable Object scratch,
            @Quantity @Nullable Object power,
            @Nullable Resources resources,
            @Doc("holds in addition to the job's") @Nullable Object nodeSelector,
            @Nullable Map<String, Long> requests,
            @AnyOf({String.class, String[].class}) @Nullable Object run,
            @Nullable List<String> args,
            @AnyOf({String.class, String[].class}) @Nullable Object setup,
            @Nullable String image,
            @Doc("in addition to the job's") @Nullable Map<String, String> env,
            @Nullable List<String> ports,
            @Values({"torchrun", "ranks", "exec", "jax"}) @Nullable String launcher,
            @AnyOf({String.class, Integer.class}) @Nullable Object ranksPerWorker,
            @AnyOf({String.class, Integer.class}) @Nullable Object ranksPerNode,
            @AnyOf({Integer.class, RoleRetries.class}) @Nullable Object retries,
            @Doc("the job ends when its primary roles have") @Nullable Boolean primary) {}

    public record RoleRetries(
            @Nullable Integer max,
            @Values({"gang", "worker"}) @Nullable String scope,
            @Nullable Integer group) {}

    public record MapInputs(
            @AnyOf({String.class, String[].class}) Object inputs, @Nullable String output) {}

    public record OutputFile(String file, @Nullable Boolean append) {}

    public record Timing(
            @Quantity @Nullable Object limit,
            @Doc("a time, a duration from now, or a map")
                    @AnyOf({String.class, Double.class, Deadline.class})
                    @Nullable Object deadline,
            @Quantity @Nullable Object begin,
            @Quantity @Nullable Object expected,
            @Doc("starts in the cheapest or cleanest hours that the deadline allows")
                    @Values({"none", "cheap", "clean"})
                    @Nullable String waitFor) {}

    public record Deadline(
            @Nullable String at,
            @Quantity @Nullable Object in,
            @Values({"best-effort", "preferred", "guaranteed"}) @Nullable String admission) {}

    public record Recurrence(
            String cron,
            @Nullable String zone,
            @Values({"skip", "queue"}) @Nullable String overlap,
            @Nullable Boolean paused) {}

    public record Checkpointing(
            @Nullable String signal,
            @Quantity @Nullable Object grace,
            @Quantity @Nullable Object lead,
            @Nullable Boolean resumes,
            @Nullable Boolean onNotice,
            @Quantity @Nullable Object every,
            @Quantity @Nullable Object restart,
            @Nullable String path,
            @Values({"stoker", "path"}) @Nullable String store,
            @Values({"auto", "none"}) @Nullable String framework) {}

    public record Preemption(@Nullable Boolean preemptible, @Quantity @Nullable Object minRun) {}

    public record Elastic(
            @Nullable Integer min,
            @Nullable Integer max,
            @Nullable Integer step,
            @Quantity @Nullable Object pause) {}

    public record Topology(
            @Nullable String required,
            @Nullable String preferred,
            @Quantity @Nullable Object preferredFor,
            @Nullable Integer segment,
            @Nullable String segmentLevel,
            @Nullable String exclusive,
            @Nullable Apart apart,
            @Nullable Integer spares) {}

    public record Apart(String key, @Nullable String level) {}
}
