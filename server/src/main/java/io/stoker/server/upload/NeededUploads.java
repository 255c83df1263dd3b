package io.stoker.server.upload;

import io.stoker.model.JobSpec;
import io.stoker.model.files.JobFiles;
import io.stoker.model.identity.Resource;
import io.stoker.model.image.JobImage;
import io.stoker.model.image.StateImage;
import io.stoker.model.result.JobResult;
import io.stoker.model.result.NamedResult;
import io.stoker.model.schedule.ScheduleImage;
import io.stoker.model.service.Service;
import io.stoker.protocol.files.UploadStore;
import io.stoker.server.view.Views;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The uploads that unfinished jobs, schedules and the revisions of services name, and those with
/// which results were made.
public final class NeededUploads {

    private NeededUploads() {}

    public static Set<UploadStore.Key> of(StateImage image) {
        return of(
                image.jobs(),
                image.schedules(),
                image.resources().stream()
                        .filter(Service.class::isInstance)
                        .map(Service.class::cast)
                        .toList());
    }

    static Set<UploadStore.Key> of(Views views) {
        return of(views.jobs(), views.schedules(), views.services());
    }

    private static Set<UploadStore.Key> of(
            Collection<JobImage> jobs,
            Collection<ScheduleImage> schedules,
            List<Service> services) {
        return Stream.of(
                        jobs.stream().filter(job -> !job.state().terminal()).map(JobImage::spec),
                        schedules.stream().flatMap(one -> one.spec().jobs().stream()),
                        services.stream()
                                .flatMap(one -> one.revisions().stream())
                                .map(one -> one.template().job()))
                .flatMap(specs -> specs)
                .flatMap(spec -> key(spec).stream())
                .collect(Collectors.toSet());
    }

    /// {@return the code of results and named results} Nothing fails without it, and some of it may
    /// be gone.
    public static Set<UploadStore.Key> ofResults(StateImage image) {
        return ofResults(image.resources());
    }

    static Set<UploadStore.Key> ofResults(Collection<? extends Resource> resources) {
        var keys = new HashSet<UploadStore.Key>();
        for (Resource resource : resources) {
            if (resource instanceof JobResult result
                    && !result.upload().isEmpty()
                    && result.hasFiles()) {
                keys.add(new UploadStore.Key(result.user(), result.upload()));
            } else if (resource instanceof NamedResult named) {
                named.versions().stream()
                        .flatMap(one -> JobFiles.id(one.from().upload()).stream())
                        .forEach(id -> keys.add(new UploadStore.Key(named.owner(), id)));
            }
        }
        return keys;
    }

    static Optional<UploadStore.Key> key(JobSpec job) {
        return JobFiles.upload(job).map(id -> new UploadStore.Key(job.user(), id));
    }
}
