package io.stoker.server.agents;

import io.stoker.model.JobSpec;
import io.stoker.model.image.JobImage;
import io.stoker.protocol.proto.EndedJob;
import io.stoker.server.result.ResultViews;
import io.stoker.server.view.Views;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/// Which jobs nobody needs the files of any more.
final class Unneeded {

    /// A job's folder on a node, in a path that another job has chosen. A path that only looks like
    /// one keeps files longer.
    private static final Pattern FOLDER =
            Pattern.compile("/(?:outputs|checkpoints)/(\\d{1,18})(?=/|$)");

    private Unneeded() {}

    private static void addUsed(JobSpec job, Set<Long> used) {
        used.addAll(job.inputs());
        for (String path : List.of(job.workingDirectory().orElse(""), job.checkpoint().path())) {
            if (!path.isEmpty()) {
                FOLDER.matcher(path).results().forEach(one -> used.add(Long.valueOf(one.group(1))));
            }
        }
    }

    /// {@return those of these jobs that have ended, and whose outputs neither a job reads that has
    /// not, nor the next run of a schedule}
    static List<EndedJob> among(List<Long> jobs, Views views) {
        Set<Long> read = new HashSet<>(new ResultViews(views).beingSaved());
        for (JobImage job : views.jobs()) {
            if (!job.state().terminal()) {
                addUsed(job.spec(), read);
                // A task that was requeued writes into the folder of its array, which may be over.
                job.spec().task().ifPresent(task -> read.add(task.arrayId()));
            }
        }
        views.schedules().forEach(one -> one.spec().jobs().forEach(job -> addUsed(job, read)));
        // A task that is an input lies in the folder of its array.
        for (long id : List.copyOf(read)) {
            views.job(id)
                    .flatMap(job -> job.spec().task())
                    .ifPresent(task -> read.add(task.arrayId()));
        }
        List<EndedJob> ended = new ArrayList<>();
        for (long id : jobs) {
            Optional<JobImage> job = views.job(id);
            if (!read.contains(id) && job.map(one -> one.state().terminal()).orElse(true)) {
                EndedJob.Builder one = EndedJob.newBuilder().setJobId(id);
                job.ifPresent(known ->
                        one.setEndedAtMillis(known.finishedAt())
                                .setKeepMillis(known.spec().results().keepMillis()));
                ended.add(one.build());
            }
        }
        return ended;
    }
}
