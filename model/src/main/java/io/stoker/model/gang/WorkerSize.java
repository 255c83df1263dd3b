package io.stoker.model.gang;

import io.stoker.model.JobSpec;
import io.stoker.model.capacity.GpuRequest;
import io.stoker.model.capacity.GpuRequestBuilder;
import io.stoker.model.capacity.Isolation;
import io.stoker.model.capacity.WorkerRequest;
import io.stoker.model.reason.ReasonText;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The part of a worker's request that right-sizing changes. In a recommendation, 0 means not
/// measured.
///
/// @param gpuMilli the share of its GPU; only a worker with one GPU has one, and others have 0
public record WorkerSize(int cpuMilli, long memoryMib, int gpuMilli) {
    /// The label that lists the resources, of [#RESOURCES], that a job lets the cluster size.
    public static final String LABEL = "stoker.io/right-size";

    /// The label with the size that the site has accepted, beyond which nothing grows.
    public static final String CEILING = "stoker.io/largest-size";

    private static final Pattern STORED = Pattern.compile("(\\d{1,9}) (\\d{1,18}) (\\d{1,3}|1000)");

    public static final String CPUS = "cpus";
    public static final String MEMORY = "memory";
    public static final String GPUS = "gpus";
    public static final List<String> RESOURCES = List.of(CPUS, MEMORY, GPUS);
    public static final WorkerSize NONE = new WorkerSize(0, 0, 0);

    public WorkerSize {
        if (cpuMilli < 0 || memoryMib < 0 || gpuMilli < 0 || gpuMilli > GpuRequest.WHOLE_MILLI) {
            throw new IllegalArgumentException(
                    "size: expected no negative amount and at most one GPU");
        }
    }

    public static WorkerSize of(JobSpec job) {
        WorkerRequest worker = job.worker();
        GpuRequest gpus = worker.gpus();
        boolean shareable =
                gpus.count() == 1 && !gpus.wantsMig() && gpus.isolation() != Isolation.HARDWARE;
        return new WorkerSize(
                worker.cpuMilli(), worker.memoryMib(), shareable ? gpus.milliEach() : 0);
    }

    /// {@return the resources that the job lets the cluster size}
    public static List<String> optedIn(JobSpec job) {
        String text = job.labels().get(LABEL);
        return text == null || !job.roles().isEmpty() ? List.of() : List.of(text.split(","));
    }

    /// {@return the job's [#CEILING]}
    public static Optional<WorkerSize> ceiling(JobSpec job) {
        Matcher text = STORED.matcher(job.labels().getOrDefault(CEILING, ""));
        return text.matches()
                ? Optional.of(
                        new WorkerSize(
                                Integer.parseInt(text.group(1)),
                                Long.parseLong(text.group(2)),
                                Integer.parseInt(text.group(3))))
                : Optional.empty();
    }

    /// {@return the job, which right-sizing raises to at most this size}
    public JobSpec asCeilingOf(JobSpec job) {
        var labels = new TreeMap<>(job.labels());
        labels.put(CEILING, cpuMilli + " " + memoryMib + " " + gpuMilli);
        return job.withLabels(labels);
    }

    /// {@return as much of this size as the job may grow to}
    public WorkerSize allowedFor(JobSpec job) {
        return ceiling(job).map(most -> min(most.max(of(job)))).orElse(this);
    }

    /// {@return the smaller amount of each resource}
    public WorkerSize min(WorkerSize other) {
        return new WorkerSize(
                Math.min(cpuMilli, other.cpuMilli),
                Math.min(memoryMib, other.memoryMib),
                Math.min(gpuMilli, other.gpuMilli));
    }

    /// {@return the larger amount of each resource}
    public WorkerSize max(WorkerSize other) {
        return new WorkerSize(
                Math.max(cpuMilli, other.cpuMilli),
                Math.max(memoryMib, other.memoryMib),
                Math.max(gpuMilli, other.gpuMilli));
    }

    /// {@return the job with workers of this size}
    public JobSpec applyTo(JobSpec job) {
        WorkerRequest worker = job.worker().withHost(cpuMilli, memoryMib);
        GpuRequest gpus = worker.gpus();
        boolean shares = gpuMilli > 0 && of(job).gpuMilli() > 0;
        return job.withWorker(
                shares
                        ? worker.withGpus(
                                GpuRequestBuilder.builder(gpus)
                                        .count(1)
                                        .milliEach(gpuMilli)
                                        .mig("")
                                        .build())
                        : worker);
    }

    /// {@return what differs from an earlier size, such as `memory 100 to 200 MiB`}
    public String changesFrom(WorkerSize before) {
        var parts = new ArrayList<String>();
        if (cpuMilli != before.cpuMilli) {
            parts.add(
                    "cpus %s to %s"
                            .formatted(
                                    ReasonText.gpus(before.cpuMilli), ReasonText.gpus(cpuMilli)));
        }
        if (memoryMib != before.memoryMib) {
            parts.add("memory %d to %d MiB".formatted(before.memoryMib, memoryMib));
        }
        if (gpuMilli != before.gpuMilli) {
            parts.add(
                    "gpus %s to %s"
                            .formatted(
                                    ReasonText.gpus(before.gpuMilli), ReasonText.gpus(gpuMilli)));
        }
        return String.join(", ", parts);
    }
}
