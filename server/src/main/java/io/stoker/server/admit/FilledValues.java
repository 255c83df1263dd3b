package io.stoker.server.admit;

import io.stoker.model.JobSpec;
import io.stoker.model.ReplicaTemplate;
import io.stoker.server.http.Asking;
import io.stoker.server.port.Controller;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.function.UnaryOperator;

/// What the program answers about the values that a job gets from its queue and its nodes.
///
/// @param written the job without them
/// @param filled the job with them
/// @param printed what the program has made of `filled`
record FilledValues(JobSpec written, JobSpec filled, JobSpec printed) {
    private static final ToLongFunction<JobSpec> LIMIT = job -> job.time().limitMillis();
    private static final ToLongFunction<JobSpec> CPU = job -> job.worker().cpuMilli();
    private static final ToLongFunction<JobSpec> MEMORY = job -> job.worker().memoryMib();
    private static final List<Function<JobSpec, Object>> SHAPE =
            List.of(JobSpec::workers, job -> job.worker().gpus());

    /// {@return the job as it would run}
    static JobSpec filled(Controller controller, Question question, JobSpec job) {
        var labels = new TreeMap<>(job.labels());
        if (question.kind() == Question.Kind.SERVICE) {
            // Replicas have other defaults than jobs.
            labels.put(ReplicaTemplate.SERVICE, job.name());
        }
        return Asking.await(controller.withDefaults(job.withLabels(labels)))
                .withLabels(job.labels());
    }

    /// {@return the job that runs with the program's values; empty if there is none}
    Optional<JobSpec> taken(UnaryOperator<JobSpec> fill) {
        if (SHAPE.stream().anyMatch(this::isContested)) {
            return Optional.empty();
        }
        if (isContested(JobSpec::roles)) {
            return Optional.of(
                            written.toBuilder()
                                    .roles(printed.roles())
                                    .worker(printed.worker())
                                    .time(written.time().withLimitMillis(chosen(LIMIT)))
                                    .build())
                    .filter(job -> fill.apply(job).roles().equals(printed.roles()));
        }
        JobSpec job = written.withTime(written.time().withLimitMillis(chosen(LIMIT)));
        if (job.roles().isEmpty()) {
            job = job.withWorker(written.worker().withHost((int) chosen(CPU), chosen(MEMORY)));
        }
        List<ToLongFunction<JobSpec>> replaced =
                List.of(LIMIT, CPU, MEMORY).stream().filter(this::isReplaced).toList();
        JobSpec running = replaced.isEmpty() ? filled : fill.apply(job);
        return replaced.stream()
                        .allMatch(value -> value.applyAsLong(running) == value.applyAsLong(printed))
                ? Optional.of(job)
                : Optional.empty();
    }

    private long chosen(ToLongFunction<JobSpec> value) {
        return value.applyAsLong(isReplaced(value) ? printed : written);
    }

    /// A value that the program removes is left to the queue.
    private boolean isReplaced(ToLongFunction<JobSpec> value) {
        return value.applyAsLong(printed) > 0 && isContested(value::applyAsLong);
    }

    private boolean isContested(Function<JobSpec, Object> value) {
        Object given = value.apply(filled);
        return !given.equals(value.apply(written)) && !given.equals(value.apply(printed));
    }
}
