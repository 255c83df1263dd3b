package io.stoker.server.slurm;

import io.stoker.model.Command;
import io.stoker.model.JobImage;
import io.stoker.server.port.ScriptCommands.Question;
import io.stoker.server.port.ScriptCommands.Reply.Answer;
import io.stoker.server.view.Views;
import java.util.List;
import java.util.stream.Stream;

/// `scancel`: cancels the asker's own jobs, by id or by filter.
record Scancel(Views views, Question question, JobActions actions) {

    Answer answer() {
        List<String> ids = JobIds.split(question.words());
        for (String id : ids) {
            if (JobIds.namesStep(id) && !id.endsWith(".batch")) {
                throw new IllegalArgumentException(
                        "%s: a step cannot be cancelled alone; end its srun, or cancel the job"
                                .formatted(id));
            }
        }
        if (JobFilter.OPTIONS.stream().anyMatch(question.options()::containsKey)) {
            var filter = new JobFilter(views, question.options(), question.user());
            var finder = new JobIds(views);
            Stream<JobImage> rows =
                    ids.isEmpty()
                            ? views.jobs().stream()
                                    .filter(job ->
                                            SlurmWords.stillOne(job)
                                                    && job.spec().user().equals(question.user()))
                            : finder.rows(ids).stream();
            // Cancelling an array's record ends its running tasks too, which a state excludes.
            ids =
                    rows.filter(job -> !job.state().terminal())
                            .filter(filter)
                            .flatMap(job ->
                                    filter.namesStates() && job.firstStartedAt() != 0
                                            ? finder.tasks(job)
                                            : Stream.of(job))
                            .map(job -> "" + job.id())
                            .toList();
        } else if (ids.isEmpty()) {
            throw new IllegalArgumentException("No job identification provided");
        }
        return actions.each(ids, this::cancel);
    }

    private void cancel(JobImage job) {
        if (question.options().containsKey("signal")) {
            throw new IllegalArgumentException(
                    "--signal is not supported; `stoker checkpoint` asks a job to save");
        }
        // A job may have ended meanwhile, perhaps with its array.
        if (views.job(job.id()).filter(now -> !now.state().terminal()).isPresent()) {
            actions.act(job, at -> new Command.CancelJob(at, job.id(), question.user(), "scancel"));
        }
    }
}
