package io.stoker.server.api.cost;

import io.stoker.api.job.SizeRecommendation;
import io.stoker.control.size.Recommendation;
import io.stoker.model.JobSpec;
import io.stoker.model.capacity.GpuRequest;
import io.stoker.model.gang.WorkerSize;
import io.stoker.model.identity.Subject;
import io.stoker.model.image.NodeImage;
import io.stoker.model.service.ServiceSpec;
import io.stoker.server.view.Views;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Recommendations as the API shows them, and as a submitted service gets them.
public final class RightSizing {
    private RightSizing() {}

    public static @Nullable SizeRecommendation shown(Views views, Subject owner, JobSpec job) {
        Recommendation found = bounded(views, owner, job);
        WorkerSize size = found.size();
        return size.equals(WorkerSize.NONE)
                ? null
                : new SizeRecommendation(
                        size.cpuMilli() == 0 ? null : size.cpuMilli() / 1000.0,
                        size.memoryMib() == 0 ? null : size.memoryMib(),
                        size.gpuMilli() == 0 ? null : size.gpuMilli() / 1000.0,
                        found.measuredMillis() / 1000.0,
                        WorkerSize.optedIn(job));
    }

    /// {@return the service with the recommended size, where it has opted in and has run before}
    public static ServiceSpec applied(Views views, ServiceSpec spec) {
        JobSpec job = spec.template().job();
        return views.service(spec.name())
                .filter(_ -> !WorkerSize.optedIn(job).isEmpty())
                .map(before ->
                        bounded(views, before.subject(), job)
                                .next(job, WorkerSize.of(before.spec().template().job()))
                                .allowedFor(
                                        WorkerSize.of(job).applyTo(before.spec().template().job())))
                .map(size -> spec.withTemplate(spec.template().withJob(size.applyTo(job))))
                .orElse(spec);
    }

    private static Recommendation bounded(Views views, Subject owner, JobSpec job) {
        Recommendation found = views.recommendation(owner);
        if (found.equals(Recommendation.NONE)) {
            return found;
        }
        GpuRequest gpus = job.worker().gpus();
        return found.within(
                Stream.concat(
                                views.nodes().stream().map(NodeImage::spec),
                                views.pools().stream()
                                        .flatMap(pool -> pool.shape(gpus.types()).stream()))
                        .filter(node ->
                                node.realm() == job.realm()
                                        && node.gpus().stream()
                                                        .filter(gpu -> gpu.isOneOf(gpus.types()))
                                                        .count()
                                                >= gpus.count())
                        .toList());
    }
}
