package io.stoker.server.api.job;

import io.stoker.model.JobState;
import io.stoker.model.capacity.Realm;
import io.stoker.model.checkpoint.Checkpoints;
import io.stoker.model.checkpoint.ResumeChoice;
import io.stoker.model.image.JobImage;
import io.stoker.model.text.Plural;
import io.stoker.server.view.Views;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// What a requeue will do with the checkpoints of a job, or of an array's tasks.
record RequeuedCheckpoints(Views views, JobImage job, JobRequeues.Wanted wanted) {

    /// {@return the job, or its tasks, as far as they are requeued and have a checkpoint}
    List<JobImage> holders() {
        Stream<JobImage> all =
                job.tasks().isEmpty()
                        ? Stream.of(job)
                        : views.tasksOf(job)
                                .filter(task -> task.state() != JobState.COMPLETED)
                                .filter(task -> !wanted.ifRunning() || !task.state().terminal());
        return all.filter(one -> one.checkpoints().newest().isPresent()).toList();
    }

    List<String> warnings() {
        List<JobImage> left = new ArrayList<>();
        List<JobImage> onOneNode = new ArrayList<>();
        for (JobImage one : holders()) {
            boolean ended = one.state().terminal();
            if (!wanted.ofEnded(views).resumes(one.state())) {
                left.add(one);
            } else if (ended && isInNoStore(one)) {
                onOneNode.add(one);
            }
        }
        List<String> warnings = new ArrayList<>();
        if (!left.isEmpty()) {
            warnings.add(
                    "%s starts from the beginning, and leaves behind %s%s"
                            .formatted(
                                    name(left),
                                    checkpoint(left.getFirst()),
                                    wanted.choice() == ResumeChoice.DEFAULT
                                            ? "; `stoker requeue --resume` would have continued there"
                                            : ""));
        }
        if (!onOneNode.isEmpty()) {
            warnings.add(
                    "%s resumes only if it runs on the node that saved %s, because no node keeps a copy any more; elsewhere it starts from the beginning"
                            .formatted(name(onOneNode), checkpoint(onOneNode.getFirst())));
        }
        return warnings;
    }

    private boolean isInNoStore(JobImage one) {
        return one.spec().realm() == Realm.REAL
                && one.spec().checkpoint().path().isEmpty()
                && views.nodes().size() > 1
                && !views.copies().hasEnded(one.id())
                && !views.copies().knows(one.id(), one.checkpoints().newest().orElseThrow().step());
    }

    private static String name(List<JobImage> jobs) {
        return "job "
                + jobs.getFirst().id()
                + (jobs.size() == 1
                        ? ""
                        : " (like " + Plural.of(jobs.size() - 1, "other task") + ")");
    }

    private String checkpoint(JobImage one) {
        Checkpoints.Saved saved = one.checkpoints().newest().orElseThrow();
        return "its checkpoint%s%s%s"
                .formatted(
                        saved.step() < 0 ? "" : " of step " + saved.step(),
                        saved.path().isEmpty() ? "" : " in " + saved.path(),
                        views.node(saved.nodeId())
                                .map(node -> " on " + node.spec().name())
                                .orElse(""));
    }
}
