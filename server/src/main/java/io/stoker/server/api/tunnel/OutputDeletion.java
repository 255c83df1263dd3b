package io.stoker.server.api.tunnel;

import io.stoker.api.job.JobOutputs;
import io.stoker.model.capacity.Allocation;
import io.stoker.model.command.Rejection;
import io.stoker.model.image.AttemptImage;
import io.stoker.model.image.JobImage;
import io.stoker.model.image.WorkerImage;
import io.stoker.model.result.JobResult;
import io.stoker.server.access.NotAllowedException;
import io.stoker.server.api.job.JobNumbers;
import io.stoker.server.http.Problem;
import io.stoker.server.http.ProblemCode;
import io.stoker.server.http.ProblemException;
import io.stoker.server.http.Request;
import io.stoker.server.port.Controller;
import io.stoker.server.port.TunnelRequest;
import io.stoker.server.result.PartCopies;
import io.stoker.server.result.ResultViews;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;

/// Deletes the outputs of ended jobs for one request, and records that with one command.
final class OutputDeletion {
    /// A client with several controllers waits 8 s for the reply.
    private static final long BUDGET_NANOS = TimeUnit.SECONDS.toNanos(4);

    private final Controller controller;
    private final Controller whole;
    private final ResultViews results;
    private final TunnelRoutes tunnels;
    private final Function<TunnelRequest, JobOutputs> node;
    private Set<Long> inputs = Set.of();
    private long inputsIndex = -1;

    /// @param controller as the caller may use it
    /// @param node asks the node of a request
    OutputDeletion(
            Controller controller,
            Controller whole,
            TunnelRoutes tunnels,
            Function<TunnelRequest, JobOutputs> node) {
        this.controller = controller;
        this.whole = whole;
        this.results = new ResultViews(whole.views());
        this.tunnels = tunnels;
        this.node = node;
    }

    /// {@return where the first worker's outputs lay}
    JobOutputs deleteOne(JobImage job) {
        try (var copies = new PartCopies(whole)) {
            try {
                return delete(job, copies);
            } finally {
                record(copies);
            }
        }
    }

    /// {@return the failures by job}
    Map<Long, RuntimeException> deleteAll(List<JobImage> jobs) {
        Map<Long, RuntimeException> failures = new HashMap<>();
        long beganNanos = System.nanoTime();
        var late =
                new ProblemException(
                        Problem.of(
                                ProblemCode.NOT_READY,
                                "the earlier jobs took this request's time; send this one again"));
        try (var copies = new PartCopies(whole)) {
            for (long id : jobs.stream().map(JobImage::id).distinct().toList()) {
                if (System.nanoTime() - beganNanos > BUDGET_NANOS) {
                    failures.put(id, late);
                    continue;
                }
                try {
                    // It may have been requeued since the request came.
                    delete(JobNumbers.job(id, controller.views()), copies);
                } catch (ProblemException | NotAllowedException failure) {
                    failures.put(id, failure);
                }
            }
            record(copies);
        }
        return failures;
    }

    private static void record(PartCopies copies) {
        try {
            copies.recordDeletions();
        } catch (IOException failed) {
            throw new ProblemException(
                    Problem.of(
                            ProblemCode.NOT_READY,
                            "outputs were deleted, but %s; repeat the request"
                                    .formatted(failed.getMessage())));
        }
    }

    /// Every node that can be reached deletes its part, before one that cannot is reported.
    private JobOutputs delete(JobImage job, PartCopies copies) {
        String argument = tunnels.target(job, Request.Query.EMPTY, OutputRoutes.LOCATE).argument();
        requireUnneeded(job);
        Set<Integer> nodes = new HashSet<>();
        List<JobOutputs> deleted = new ArrayList<>();
        List<ProblemException> failures = new ArrayList<>();
        for (AttemptImage attempt : job.attempts().reversed()) {
            for (WorkerImage worker : attempt.workers()) {
                Allocation place = worker.allocation();
                var target =
                        new TunnelRequest(
                                place.nodeId(),
                                job.id(),
                                attempt.epoch(),
                                place.rank(),
                                TunnelRequest.DELETE_OUTPUTS,
                                argument);
                try {
                    controller.requireAccess(target);
                    // A node that has left has passed its results on.
                    if (whole.views().node(place.nodeId()).isPresent()
                            && nodes.add(place.nodeId())) {
                        deleted.add(node.apply(target));
                    }
                } catch (ProblemException unreachable) {
                    failures.add(unreachable);
                }
            }
        }
        try {
            if (results.record(job.id()).orElse(null) instanceof JobResult result) {
                copies.delete(result);
            }
        } catch (IOException failed) {
            failures.add(
                    new ProblemException(
                            Problem.of(
                                    ProblemCode.WORKER_UNREACHABLE,
                                    "job %d: %s".formatted(job.id(), failed.getMessage()))));
        }
        if (!failures.isEmpty()) {
            throw failures.getFirst();
        }
        return deleted.isEmpty() ? new JobOutputs(0, "", "", null) : deleted.getFirst();
    }

    private void requireUnneeded(JobImage job) {
        if (results.beingSaved().contains(job.id())) {
            throw new ProblemException(
                    Problem.of(
                            new Rejection.WrongState(
                                    job.id(),
                                    job.state(),
                                    "its result is being saved under a name; `stoker results` shows it")));
        }
        long folder = job.spec().task().map(task -> task.arrayId()).orElse(job.id());
        boolean read = isInput(folder) || isInput(job.id());
        if (read || !job.state().terminal()) {
            String why =
                    read
                            ? "a job that has not ended reads its outputs"
                            : "its outputs can be deleted once it has ended";
            throw new ProblemException(
                    Problem.of(new Rejection.WrongState(job.id(), job.state(), why)));
        }
    }

    private boolean isInput(long id) {
        long index = controller.views().index();
        if (index != inputsIndex) {
            inputsIndex = index;
            inputs =
                    controller.views().jobs().stream()
                            .filter(one -> !one.state().terminal())
                            .flatMap(one -> one.spec().inputs().stream())
                            .collect(Collectors.toSet());
        }
        return inputs.contains(id);
    }
}
