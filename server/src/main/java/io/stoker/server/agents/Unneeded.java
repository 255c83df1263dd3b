package io.stoker.server.agents;

import io.stoker.model.JobImage;
import io.stoker.protocol.proto.EndedJob;
import io.stoker.server.view.Views;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// Which jobs nobody needs the files of any more.
final class Unneeded {

    private Unneeded() {}

    /// {@return those of these jobs that have ended, and whose outputs neither a job reads that has
    /// not, nor the next run of a schedule}
    static List<EndedJob> among(List<Long> jobs, Views views) {
        Set<Long> read = new HashSet<>();
        for (JobImage job : views.jobs()) {
            if (!job.state().terminal()) {
                read.addAll(job.spec().inputs());
                // A task that was requeued writes into the folder of its array, which may be over.
                job.spec().task().ifPresent(task -> read.add(task.arrayId()));
            }
        }
        views.schedules().forEach(one -> read.addAll(one.spec().job().inputs()));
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
