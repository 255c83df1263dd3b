package io.stoker.client;

import io.stoker.api.CancelJobsRequest;
import io.stoker.api.CancelRequest;
import io.stoker.api.DependenciesJobsRequest;
import io.stoker.api.JobOutcomes;
import io.stoker.api.JobOutcomes.JobOutcome;
import io.stoker.api.JobsRequest;
import io.stoker.api.NodeSelectorJobsRequest;
import io.stoker.api.Parts;
import io.stoker.api.ReasonRequest;
import io.stoker.api.RequeueJobsRequest;
import io.stoker.api.RequeueRequest;
import io.stoker.api.ScaleJobsRequest;
import io.stoker.api.UpdateJobsRequest;
import io.stoker.api.WaitHeaders;
import io.stoker.api.array.TaskSummary;
import io.stoker.api.cluster.ClusterEvent;
import io.stoker.api.explain.LastError;
import io.stoker.api.explain.Why;
import io.stoker.api.job.CheckpointRequest;
import io.stoker.api.job.DependenciesRequest;
import io.stoker.api.job.Efficiency;
import io.stoker.api.job.Job;
import io.stoker.api.job.JobDryRun;
import io.stoker.api.job.JobOutputs;
import io.stoker.api.job.JobProfile;
import io.stoker.api.job.JobUpdate;
import io.stoker.api.job.LogLines;
import io.stoker.api.job.NodeSelectorRequest;
import io.stoker.api.job.ScaleRequest;
import io.stoker.api.job.Schedule;
import io.stoker.api.job.SubmittedWorkflow;
import io.stoker.api.result.ResultStatus;
import io.stoker.api.result.ResultVersions;
import io.stoker.api.result.SaveRequest;
import io.stoker.api.result.ShareRequest;
import io.stoker.api.service.InferenceService;
import io.stoker.api.stream.LogChanges;
import io.stoker.client.wire.ClientException;
import io.stoker.client.wire.ServerClient;
import io.stoker.model.command.ChangeJobs;
import io.stoker.model.edge.Frames;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Gatherers;
import org.jspecify.annotations.Nullable;

/// Jobs, each named by its id, or by a name such as `12_7` for a task of an array.
public final class Jobs extends Resources<Job> {
    /// How many jobs [#getAll] takes.
    public static final int MAX_READ_JOBS = 200;

    private static final long MONITOR_MILLIS = 500;

    private final Endpoint set;
    private final Endpoint ends;

    Jobs(Endpoint collection, Endpoint set, Endpoint ends) {
        super(collection, Job.class);
        this.set = set;
        this.ends = ends;
    }

    /// Submits a job file.
    ///
    /// @return a [Job]; a [Schedule], [InferenceService] or [SubmittedWorkflow] when the file
    ///   describes one; a [JobDryRun] for a job that is only checked
    public Reply<? extends Record> submit(Submission file) {
        ServerClient.Reply reply = file.send(collection());
        return switch (reply.body().at("kind").text()) {
            case "Schedule" -> Reply.of(reply, Schedule.class);
            case "Service" -> Reply.of(reply, InferenceService.class);
            case "Workflow" -> Reply.of(reply, SubmittedWorkflow.class);
            default ->
                    file.dryRun() ? Reply.of(reply, JobDryRun.class) : Reply.of(reply, Job.class);
        };
    }

    public Reply<Job> cancel(String id, @Nullable String reason) {
        return action(id, "cancel", new ReasonRequest(reason));
    }

    /// Kills the job's workers without their grace period, also after the job has ended.
    public Reply<Job> forceCancel(String id, @Nullable String reason) {
        return action(id, "cancel", new CancelRequest(reason, true));
    }

    public Reply<Job> requeue(String id, @Nullable String reason) {
        return action(id, "requeue", new ReasonRequest(reason));
    }

    /// The reply's warnings name the checkpoints that are left behind.
    public Reply<Job> requeueWith(String id, RequeueRequest request) {
        return action(id, "requeue", request);
    }

    public Reply<Job> update(String id, JobUpdate update) {
        return action(id, "update", update);
    }

    public Reply<Job> hold(String id) {
        return action(id, "hold");
    }

    public Reply<Job> release(String id) {
        return action(id, "release");
    }

    /// Cancels many jobs, each [ChangeJobs#MAX_JOBS] of them in one step.
    ///
    /// @return what came of each, in their order; a refusal of one job throws nothing
    public List<JobOutcome> cancelAll(List<String> ids, @Nullable String reason, boolean force) {
        return changeAll("cancel", ids, some -> new CancelJobsRequest(some, reason, force));
    }

    /// Holds many jobs, in the way of [#cancelAll].
    public List<JobOutcome> holdAll(List<String> ids) {
        return changeAll("hold", ids, JobsRequest::new);
    }

    /// Releases many jobs, in the way of [#cancelAll].
    public List<JobOutcome> releaseAll(List<String> ids) {
        return changeAll("release", ids, JobsRequest::new);
    }

    /// Requeues many jobs, in the way of [#cancelAll].
    public List<JobOutcome> requeueAll(List<String> ids, RequeueRequest how) {
        return changeAll(
                "requeue",
                ids,
                some ->
                        new RequeueJobsRequest(
                                some, how.reason(), how.resume(), how.restart(), how.ifRunning()));
    }

    /// Updates many jobs, in the way of [#cancelAll].
    public List<JobOutcome> updateAll(List<String> ids, JobUpdate update) {
        return changeAll(
                "update",
                ids,
                some ->
                        new UpdateJobsRequest(
                                some, update.time(), update.priority(), update.queue()));
    }

    /// Does [#scale] to many jobs, in the way of [#cancelAll].
    public List<JobOutcome> scaleAll(List<String> ids, int workers) {
        return changeAll("scale", ids, some -> new ScaleJobsRequest(some, workers));
    }

    /// Does [#depend] to many jobs, in the way of [#cancelAll].
    public List<JobOutcome> dependAll(List<String> ids, String dependencies) {
        return changeAll(
                "dependencies", ids, some -> new DependenciesJobsRequest(some, dependencies));
    }

    /// Does [#constrain] to many jobs, in the way of [#cancelAll].
    public List<JobOutcome> constrainAll(List<String> ids, @Nullable String role, String selector) {
        return changeAll(
                "node-selector", ids, some -> new NodeSelectorJobsRequest(some, selector, role));
    }

    /// Does [#acceptPartial] to many jobs, in the way of [#cancelAll].
    public List<JobOutcome> acceptPartialAll(List<String> ids) {
        return changeAll("accept-partial", ids, JobsRequest::new);
    }

    /// Does [#deleteOutputs] to many jobs, in the way of [#cancelAll]. Those for which a request
    /// had no time are sent again.
    public List<JobOutcome> deleteOutputsAll(List<String> ids) {
        Map<String, JobOutcome> outcomes = new HashMap<>();
        List<String> open = ids;
        int sent;
        do {
            sent = open.size();
            List<JobOutcome> got = changeAll("delete-outputs", open, JobsRequest::new);
            got.forEach(one -> outcomes.put(one.job(), one));
            open =
                    got.stream()
                            .filter(one ->
                                    one.problem() != null
                                            && one.problem().code().equals("not_ready"))
                            .map(JobOutcome::job)
                            .toList();
        } while (open.size() < sent);
        return ids.stream().map(outcomes::get).toList();
    }

    /// {@return those of these jobs that are known, each as [#get] has it}
    public Items<Job> getAll(List<String> ids) {
        return set.with(Query.NONE.with("jobs", String.join(",", ids))).page(Job.class);
    }

    /// Does as [#pages], but the controller writes each page as a header and rows of CSV, in UTF-8
    /// and without line ends. A list in the scheduler's order has items instead.
    public void csvPages(Query filters, int max, BiConsumer<Items<Job>, List<byte[]>> each) {
        collection()
                .with(filters)
                .pages(Job.class, max, Map.of("Accept", Parts.CSV + ", application/json"), each);
    }

    private List<JobOutcome> changeAll(
            String action, List<String> ids, Function<List<String>, Record> body) {
        return ids.stream()
                .gather(Gatherers.windowFixed(ChangeJobs.MAX_JOBS))
                .map(some ->
                        collection().at(action).send("POST", body.apply(some), JobOutcomes.class))
                .flatMap(reply -> reply.value().items().stream())
                .toList();
    }

    /// Sets the size of an elastic job; 0 leaves it to the scheduler.
    public Reply<Job> scale(String id, int workers) {
        return action(id, "scale", new ScaleRequest(workers));
    }

    /// Replaces what a job waits for, such as `afterok:12`; empty for nothing.
    public Reply<Job> depend(String id, String dependencies) {
        return action(id, "dependencies", new DependenciesRequest(dependencies));
    }

    /// Replaces the node selector of a waiting job; empty for any node.
    ///
    /// @param role whose own selector is replaced; null for that of the whole job
    public Reply<Job> constrain(String id, @Nullable String role, String selector) {
        return action(id, "node-selector", new NodeSelectorRequest(selector, role));
    }

    /// Asks a running job to save, and returns before it has.
    public Reply<Job> checkpoint(String id, @Nullable String timeout) {
        return action(id, "checkpoint", new CheckpointRequest(timeout));
    }

    /// {@return the tasks of an array by index, at most `max`}
    public Items<TaskSummary> tasks(String id, int max) {
        return collection().at(id).at("tasks").list(TaskSummary.class, max);
    }

    public Reply<Why> why(String id) {
        return collection().at(id).at("why").get(Why.class);
    }

    public Reply<Efficiency> efficiency(String id) {
        return collection().at(id).at("efficiency").get(Efficiency.class);
    }

    public Reply<JobProfile> profile(String id) {
        return collection().at(id).at("profile").get(JobProfile.class);
    }

    /// Waits for a job's end.
    ///
    /// @param progress gets the job twice a second, and at its end
    public Job monitor(String id, Consumer<Job> progress) throws InterruptedException {
        Job job = get(id).value();
        while (true) {
            progress.accept(job);
            if (!List.of("PENDING", "SCHEDULED", "RUNNING").contains(job.status().state())) {
                return job;
            }
            job = next(id);
        }
    }

    /// {@return the job after half a second, or as soon as it ends}
    private Job next(String id) throws InterruptedException {
        long beganNanos = System.nanoTime();
        Job job;
        try {
            job = await(id, WaitHeaders.END, MONITOR_MILLIS).value();
        } catch (ClientException failed) {
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
            throw failed;
        }
        if (job.status().finishedAt() == null) {
            Thread.sleep(
                    Math.max(0, MONITOR_MILLIS - (System.nanoTime() - beganNanos) / 1_000_000));
        }
        return job;
    }

    /// {@return the job once it has reached a goal of [WaitHeaders#FOR], or has ended} It returns
    /// earlier after at most `millis`, and at once from a controller that cannot wait.
    public Reply<Job> await(String id, String goal, long millis) {
        return collection().at(id).await(Job.class, goal, millis);
    }

    /// Waits in the same way for the first of at most [#MAX_READ_JOBS] jobs.
    ///
    /// @return the jobs up to the first that has not ended
    public Items<Job> awaitAll(List<String> ids, String goal, long millis) {
        String path = ends.with(Query.NONE.with("jobs", String.join(",", ids))).path();
        return Items.of(ends.server().await(path, goal, millis).body(), Job.class);
    }

    public Items<ClusterEvent> events(String id, Query query) {
        return collection().at(id).at("events").with(query).page(ClusterEvent.class);
    }

    /// {@return one page of the job's log; its `cursor` leads to the next}
    public Reply<LogLines> lines(String id, Query query) {
        return collection().at(id).at("lines").with(query).get(LogLines.class);
    }

    /// {@return the last error in the log of the job's newest failed attempt}
    public Reply<LastError> lastError(String id) {
        return collection().at(id).at("last-error").get(LastError.class);
    }

    /// {@return the same page once it has lines or is complete, or earlier as with [#await]}
    public Reply<LogLines> awaitLines(String id, Query query, long millis) {
        return collection()
                .at(id)
                .at("lines")
                .with(query)
                .await(LogLines.class, WaitHeaders.END, millis);
    }

    /// {@return which tasks have more to read, once there are any or after at most `millis`}
    public Reply<LogChanges> awaitLogChanges(String id, Query query, long millis) {
        return collection()
                .at(id)
                .at("log-changes")
                .with(query)
                .await(LogChanges.class, WaitHeaders.END, millis);
    }

    /// {@return where a worker's outputs lie}
    public Reply<JobOutputs> outputs(String id, Query query) {
        return collection().at(id).at("outputs").with(query).get(JobOutputs.class);
    }

    /// Gives up the parts of an ended job's result that cannot be read.
    public Reply<ResultStatus> acceptPartial(String id) {
        return collection()
                .at(id)
                .at("outputs")
                .at("accept-partial")
                .send("POST", Map.of(), ResultStatus.class);
    }

    /// Deletes an ended job's outputs on all its nodes, and returns where its first worker's lay.
    public Reply<JobOutputs> deleteOutputs(String id) {
        return collection().at(id).at("outputs").delete(JobOutputs.class);
    }

    /// {@return a tunnel to one of a job's workers}
    ///
    /// @param kind `exec`, `stdin`, `port`, `files` or `task-files`
    public Frames tunnel(String id, String kind, Query query) {
        Endpoint target = collection().at(id).at(kind).with(query);
        return target.server().tunnel(target.path());
    }

    /// Named results. A query names another `owner`, or one `version`.
    public static final class Results {
        private final Endpoint collection;

        Results(Endpoint collection) {
            this.collection = collection;
        }

        public Items<ResultVersions> list() {
            return collection.list(ResultVersions.class, Integer.MAX_VALUE);
        }

        public Reply<ResultVersions> get(String name, Query query) {
            return collection.at(name).with(query).get(ResultVersions.class);
        }

        /// {@return the result with its new version, which is still being saved}
        public Reply<ResultVersions> save(String name, SaveRequest request) {
            return collection.at(name).at("versions").send("POST", request, ResultVersions.class);
        }

        /// @param shares whether they gain access, or lose it
        public Reply<ResultVersions> share(
                String name, Query query, List<String> with, boolean shares) {
            return collection
                    .at(name)
                    .at(shares ? "share" : "unshare")
                    .with(query)
                    .send("POST", new ShareRequest(with), ResultVersions.class);
        }

        public void delete(String name, Query query) {
            collection.at(name).with(query).delete();
        }

        /// {@return a tunnel that sends a version's files}
        public Frames files(String name, Query query) {
            Endpoint target = collection.at(name).at("files").with(query);
            return target.server().tunnel(target.path());
        }
    }
}
