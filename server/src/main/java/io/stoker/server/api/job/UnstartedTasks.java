package io.stoker.server.api.job;

import io.stoker.api.job.Job;
import io.stoker.api.job.JobBuilder;
import io.stoker.model.ArrayRules;
import io.stoker.model.ArrayTask;
import io.stoker.model.JobState;
import io.stoker.model.array.Places;
import io.stoker.model.image.JobImage;
import io.stoker.server.http.Listing;
import io.stoker.server.http.Problem;
import io.stoker.server.http.Request;
import io.stoker.server.view.Views;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/// The waiting tasks of running arrays. They have no records, so a list of pending jobs would have
/// neither them nor their array.
///
/// @param arrays by id; those that the list leaves out although it wants their waiting tasks
/// @param grouped whether the first waiting task of an array stands for all
record UnstartedTasks(Views views, List<JobImage> arrays, boolean grouped) {

    static UnstartedTasks of(Request.Query query, Views views, Predicate<JobImage> wanted) {
        String how = query.value("waitingTasks").orElse("");
        if (how.isEmpty()) {
            return new UnstartedTasks(views, List.of(), false);
        }
        if (!List.of("each", "grouped").contains(how)) {
            throw Problem.parameter("waitingTasks", "expected each or grouped, found " + how);
        }
        if (!query.value("sort").orElse("").equals("metadata.id")) {
            throw Problem.parameter("waitingTasks", "expected sort=metadata.id with it");
        }
        return new UnstartedTasks(
                views,
                views.jobsAfter(0, false)
                        .filter(job -> job.tasks().isPresent() && job.state() == JobState.RUNNING)
                        .filter(array -> JobShape.waits(array) && !wanted.test(array))
                        .filter(array ->
                                views.anyJob(
                                                ArrayTask.numberOf(
                                                        array.id(), left(array).firstWithout()))
                                        .filter(wanted)
                                        .isPresent())
                        .toList(),
                how.equals("grouped"));
    }

    private static Places left(JobImage array) {
        return array.tasks().orElseThrow().left();
    }

    /// {@return the ids of the items above `id`, ascending}
    private LongStream idsAfter(long id) {
        return arrays.stream().flatMapToLong(array -> idsAfter(id, array));
    }

    private LongStream idsAfter(long id, JobImage array) {
        Places left = left(array);
        int first = left.firstWithout();
        int end = grouped ? first + 1 : array.spec().array().orElseThrow().count();
        long next = id + 1 - ArrayTask.numberOf(array.id(), 0);
        return IntStream.range(Math.max(first, Math.clamp(next, 0, end)), end)
                .filter(place -> !left.contains(place))
                .mapToLong(place -> ArrayTask.numberOf(array.id(), place));
    }

    Listing.Counts addTo(Listing.Counts counts, long afterId) {
        long after = idsAfter(afterId).count();
        return new Listing.Counts(
                counts.before() + idsAfter(0).count() - after, counts.after() + after);
    }

    Stream<JobImage> after(long id, int max) {
        return idsAfter(id).limit(max).mapToObj(views::anyJob).flatMap(Optional::stream);
    }

    boolean marksAny() {
        return grouped && !arrays.isEmpty();
    }

    /// {@return the item, with the indices that it stands for if it is the first of a group}
    Job marked(Job job) {
        Job.Metadata metadata = job.metadata();
        if (!grouped || !(metadata.task() instanceof Job.ArrayTask task)) {
            return job;
        }
        return arrays.stream()
                .filter(array ->
                        array.id() == task.arrayId()
                                && idsAfter(0, array).anyMatch(id -> id == metadata.id()))
                .findFirst()
                .map(array ->
                        JobBuilder.builder(job)
                                .metadata(
                                        new Job.Metadata(
                                                metadata.id(),
                                                metadata.name(),
                                                new Job.ArrayTask(
                                                        task.arrayId(),
                                                        task.index(),
                                                        task.name(),
                                                        indices(array),
                                                        null),
                                                metadata.labels(),
                                                metadata.creationTimestamp(),
                                                metadata.resourceVersion()))
                                .build())
                .orElse(job);
    }

    private static String indices(JobImage array) {
        Places left = left(array);
        List<ArrayRules.Range> waiting = new ArrayList<>();
        int before = 0;
        for (ArrayRules.Range range : array.spec().array().orElseThrow().ranges()) {
            int first = 0;
            for (int i = 0; i <= range.count(); i++) {
                if (i == range.count() || left.contains(before + i)) {
                    if (first < i) {
                        waiting.add(
                                new ArrayRules.Range(
                                        range.first() + first * range.step(),
                                        range.first() + (i - 1) * range.step(),
                                        range.step()));
                    }
                    first = i + 1;
                }
            }
            before += range.count();
        }
        return new ArrayRules(waiting, 0).text();
    }
}
