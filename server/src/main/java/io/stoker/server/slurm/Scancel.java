package io.stoker.server.slurm;

import io.stoker.model.LaunchRules;
import io.stoker.model.command.Command;
import io.stoker.model.image.JobImage;
import io.stoker.server.port.JobSignals;
import io.stoker.server.port.JobSignals.Target;
import io.stoker.server.port.ScriptCommands.Question;
import io.stoker.server.port.ScriptCommands.Reply.Answer;
import io.stoker.server.view.Views;
import io.stoker.spec.sbatch.SignalNames;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// `scancel`: cancels or signals the asker's own jobs, by id or by filter.
record Scancel(Views views, Question question, JobActions actions) {
    static final int KILL = 9;

    Answer answer() {
        List<String> ids = JobIds.split(question.words());
        for (String id : ids) {
            if (!JobIds.isId(id)) {
                throw new IllegalArgumentException("Invalid job id " + id);
            }
        }
        int signal = signal(question);
        boolean filters = JobFilter.OPTIONS.stream().anyMatch(question.options()::containsKey);
        if (ids.stream().anyMatch(JobIds::namesStep)) {
            if (filters) {
                throw new IllegalArgumentException("expected a step or filters, found both");
            }
            List<Answer> answers =
                    ids.stream()
                            .map(id -> actions.each(List.of(id), job -> act(job, id, signal)))
                            .toList();
            String errors = answers.stream().map(Answer::errors).collect(Collectors.joining());
            return new Answer(answers.stream().mapToInt(Answer::code).max().orElse(0), "", errors);
        }
        String users = question.options().getOrDefault("user", question.user());
        if (ids.isEmpty()
                && Stream.of(users.split(",")).noneMatch(question.user()::equalsIgnoreCase)) {
            throw new IllegalArgumentException(
                    "--user: expected %s, found %s; operators end others' jobs with `stoker cancel`"
                            .formatted(question.user(), users));
        }
        return byFilter(ids, filters, signal);
    }

    private Answer byFilter(List<String> named, boolean filters, int signal) {
        List<String> ids = named;
        if (filters) {
            var filter = new JobFilter(views, question.options(), question.user()).without("name");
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
                            // Unlike squeue's, the name is a single one, and its case counts.
                            .filter(job ->
                                    question.options()
                                            .getOrDefault("name", job.spec().name())
                                            .equals(job.spec().name()))
                            .flatMap(job ->
                                    filter.namesStates() && job.firstStartedAt() != 0
                                            ? finder.tasks(job)
                                            : Stream.of(job))
                            .map(job -> "" + job.id())
                            .toList();
        } else if (ids.isEmpty()) {
            throw new IllegalArgumentException("No job identification provided");
        }
        return signal == KILL ? cancelAll(ids) : actions.each(ids, job -> act(job, "", signal));
    }

    /// Only a job that has ended meanwhile, perhaps with its array, is not cancelled.
    private Answer cancelAll(List<String> ids) {
        JobActions.Together jobs = actions.together(ids);
        jobs.propose(job -> {
            if (!isOpen(job)) {
                return Optional.empty();
            }
            actions.requireOwn(job);
            return Optional.of(new Command.CancelJob(0, job.id(), question.user(), "scancel"));
        });
        return jobs.answer();
    }

    static int signal(Question question) {
        String text = question.options().getOrDefault("signal", "KILL");
        return SignalNames.number(text)
                .orElseThrow(() ->
                        new IllegalArgumentException(
                                "--signal: expected a name such as USR1 or a number, found "
                                        + text));
    }

    /// @param id as it was given, which may name a step
    private void act(JobImage job, String id, int signal) {
        String step = JobIds.namesStep(id) ? id.substring(id.indexOf('.') + 1) : "";
        if (step.matches("\\d{1,9}")) {
            signal(job, new JobSignals.Signal(signal, Target.STEP, Integer.parseInt(step)));
        } else if (!step.isEmpty() && !step.equals("batch")) {
            throw JobIds.invalid(id);
        } else if (signal == KILL) {
            cancel(job);
        } else if (step.isEmpty() && question.options().containsKey("full")) {
            signal(job, new JobSignals.Signal(signal, Target.FULL, 0));
        } else {
            boolean batch = !step.isEmpty() || question.options().containsKey("batch");
            signal(job, new JobSignals.Signal(signal, batch ? Target.BATCH : Target.ALL_STEPS, 0));
        }
    }

    private void signal(JobImage job, JobSignals.Signal signal) {
        actions.requireOwn(job);
        if (job.state().terminal()) {
            throw SlurmError.ended();
        }
        if (job.spec().launch().launcher() != LaunchRules.Launcher.BATCH) {
            throw new IllegalArgumentException(
                    "job %d is not a batch script; `stoker checkpoint` asks it to save"
                            .formatted(job.id()));
        }
        List<JobImage> running = actions.running(job);
        if (running.isEmpty()) {
            throw new IllegalArgumentException(
                    "job %d is not running, so it gets no signal".formatted(job.id()));
        }
        boolean delivered = true;
        for (JobImage one : running) {
            delivered &= actions.controller().tell(one.id(), signal);
        }
        if (!delivered) {
            throw new IllegalArgumentException(
                    "job %d: a node is not connected, and did not get the signal"
                            .formatted(job.id()));
        }
    }

    private void cancel(JobImage job) {
        if (isOpen(job)) {
            actions.act(job, at -> new Command.CancelJob(at, job.id(), question.user(), "scancel"));
        }
    }

    private boolean isOpen(JobImage job) {
        if (job.state().terminal() && job.spec().task().isEmpty()) {
            throw SlurmError.ended();
        }
        // A job may have ended meanwhile, perhaps with its array.
        return views.job(job.id()).filter(now -> !now.state().terminal()).isPresent();
    }
}
