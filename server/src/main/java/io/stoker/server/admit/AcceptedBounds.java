package io.stoker.server.admit;

import io.stoker.model.JobSpec;
import io.stoker.model.capacity.GpuRequest;
import io.stoker.model.feature.ScriptImage;
import io.stoker.model.gang.WorkerSize;
import io.stoker.model.image.NodeImage;
import io.stoker.model.node.NodeSpec;
import io.stoker.server.http.Problem;
import io.stoker.server.http.ProblemCode;
import io.stoker.server.http.ProblemException;
import io.stoker.server.view.Views;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/// Keeps what a job can become without a request within what the program accepts: its largest gang,
/// the size that `rightSize` may reach, and the image of its steps.
///
/// @param ask gives the program's answer about a job, and throws when it refuses
record AcceptedBounds(Views views, UnaryOperator<JobSpec> ask) {
    /// {@return the submitted job with its bounds}
    ///
    /// @param filled gives it the values that it would run with
    JobSpec submitted(JobSpec job, UnaryOperator<JobSpec> filled) {
        JobSpec bounded = job;
        if (job.elastic().active() || !WorkerSize.optedIn(job).isEmpty()) {
            JobSpec gang = largestGang(filled.apply(job));
            if (gang.workers() > job.workers()) {
                require(gang);
            }
            if (!WorkerSize.optedIn(job).isEmpty()) {
                bounded = acceptedSize(gang).asCeilingOf(job);
            }
        }
        if (ScriptImage.of(job).isEmpty() && JobFileEdit.optionImage(job).isEmpty()
                || !job.launch().image().isEmpty()) {
            return bounded;
        }
        var variables = new TreeMap<>(bounded.environment());
        variables.put(ScriptImage.ONLY, "1");
        return bounded.withEnvironment(variables);
    }

    /// An update keeps the bounds, so it must be acceptable at them.
    void updated(JobSpec before, JobSpec after) {
        if (!WorkerSize.ceiling(before).equals(WorkerSize.ceiling(after))
                || !Objects.equals(
                        before.environment().get(ScriptImage.ONLY),
                        after.environment().get(ScriptImage.ONLY))) {
            throw refusal(
                    "%s and %s hold what admitCommand has accepted; submit the job again to change them"
                            .formatted(WorkerSize.CEILING, ScriptImage.ONLY));
        }
        JobSpec largest =
                largestGang(
                        WorkerSize.ceiling(after)
                                .map(size -> size.max(WorkerSize.of(after)).applyTo(after))
                                .orElse(after));
        if (!largest.equals(after)) {
            require(largest);
        }
    }

    private static JobSpec largestGang(JobSpec job) {
        return job.elastic().active() ? job.withWorkers(job.elastic().maxWorkers()) : job;
    }

    private void require(JobSpec largest) {
        String why;
        try {
            JobSpec answer = ask.apply(largest);
            if (isSameButForSize(largest, answer) && answer.worker().equals(largest.worker())) {
                return;
            }
            why = "admitCommand changes the size, queue or time limit of the job";
        } catch (ProblemException refused) {
            why = reason(refused);
        }
        throw refusal(
                largest.elastic().active()
                        ? "elastic.max: at %d workers, %s; submit the job with a lower maximum"
                                .formatted(largest.workers(), why)
                        : "rightSize: at the size that the job may grow to, %s; submit it again"
                                .formatted(why));
    }

    /// {@return what the program leaves of the largest node; the request if it refuses that}
    private WorkerSize acceptedSize(JobSpec job) {
        WorkerSize asked = WorkerSize.of(job);
        WorkerSize largest = largestSize(job);
        if (largest.equals(asked)) {
            return asked;
        }
        try {
            JobSpec answer = ask.apply(largest.applyTo(job));
            return isSameButForSize(job, answer)
                    ? WorkerSize.of(answer).min(largest).max(asked)
                    : asked;
        } catch (ProblemException refused) {
            var _ = reason(refused);
            return asked;
        }
    }

    private WorkerSize largestSize(JobSpec job) {
        List<NodeSpec> nodes =
                Stream.concat(
                                views.nodes().stream().map(NodeImage::spec),
                                views.pools().stream()
                                        .flatMap(pool ->
                                                pool.shape(job.worker().gpus().types()).stream()))
                        .filter(node -> node.realm() == job.realm())
                        .toList();
        List<String> chosen = WorkerSize.optedIn(job);
        WorkerSize asked = WorkerSize.of(job);
        return asked.max(
                new WorkerSize(
                        chosen.contains(WorkerSize.CPUS) && asked.cpuMilli() > 0
                                ? nodes.stream().mapToInt(NodeSpec::cpuMilli).max().orElse(0)
                                : 0,
                        chosen.contains(WorkerSize.MEMORY) && asked.memoryMib() > 0
                                ? nodes.stream().mapToLong(NodeSpec::memoryMib).max().orElse(0)
                                : 0,
                        chosen.contains(WorkerSize.GPUS) && asked.gpuMilli() > 0
                                ? GpuRequest.WHOLE_MILLI
                                : 0));
    }

    /// Other changes, such as a word that the program appends each time, do not depend on the size.
    private static boolean isSameButForSize(JobSpec asked, JobSpec answer) {
        return answer.workers() == asked.workers()
                && answer.queue().equals(asked.queue())
                && answer.time().limitMillis() == asked.time().limitMillis();
    }

    /// @throws ProblemException when the program has failed or was busy, and so has not refused
    private static String reason(ProblemException refused) {
        if (refused.problem().code() != ProblemCode.ADMIT_COMMAND_REFUSED) {
            throw refused;
        }
        return refused.problem().detail();
    }

    private static ProblemException refusal(String detail) {
        return new ProblemException(Problem.of(ProblemCode.ADMIT_COMMAND_REFUSED, detail));
    }
}
