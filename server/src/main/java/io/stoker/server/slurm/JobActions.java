package io.stoker.server.slurm;

import io.stoker.control.Outcome;
import io.stoker.model.Command;
import io.stoker.model.JobImage;
import io.stoker.model.JobState;
import io.stoker.model.Rejection;
import io.stoker.server.access.NotAllowedException;
import io.stoker.server.port.Controller;
import io.stoker.server.port.ScriptCommands.Question;
import io.stoker.server.port.ScriptCommands.Reply.Answer;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.LongFunction;

/// Proposes one Slurm command's changes to the asker's own jobs.
record JobActions(Controller controller, Question question) {
    private static final long TIMEOUT_SECONDS = 30;

    /// Acts on each job that the ids name. As under Slurm, one that fails does not stop the others.
    Answer each(List<String> ids, Consumer<JobImage> action) {
        var finder = new JobIds(controller.views());
        // A text that is no id stops the command before anything is done.
        List<List<JobImage>> named = ids.stream().map(finder::named).toList();
        StringBuilder errors = new StringBuilder();
        for (int i = 0; i < ids.size(); i++) {
            try {
                if (named.get(i).isEmpty() && !question.options().containsKey("quiet")) {
                    throw JobIds.invalid(ids.get(i));
                }
                named.get(i).forEach(action);
            } catch (IllegalArgumentException | NotAllowedException refused) {
                errors.append(
                        "%s: error: %s\n".formatted(question.command(), refused.getMessage()));
            }
        }
        return new Answer(errors.isEmpty() ? 0 : 1, "", errors.toString());
    }

    void requireOwn(JobImage job) {
        if (!job.spec().user().equals(question.user())) {
            throw new IllegalArgumentException("Access/permission denied for job " + job.id());
        }
    }

    /// {@return the job if it runs; of an array, the tasks that run}
    List<JobImage> running(JobImage job) {
        return new JobIds(controller.views())
                .rows(List.of(Long.toString(job.id()))).stream()
                        .filter(one ->
                                one.spec().array().isEmpty() && one.state() == JobState.RUNNING)
                        .toList();
    }

    void act(JobImage job, LongFunction<Command> commandAt) {
        requireOwn(job);
        await(commandAt);
    }

    /// {@return number of what was made or changed}
    long await(LongFunction<Command> commandAt) {
        try {
            Outcome outcome = controller.propose(commandAt).get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
            return switch (outcome) {
                case Outcome.Done done -> done.subject();
                case Outcome.Replayed replayed -> replayed.subject();
                // Asked again, because the first answer was lost on its way.
                case Outcome.Refused(Rejection.NothingToDo _) -> 0;
                case Outcome.Refused(Rejection rejection) ->
                        throw new IllegalArgumentException(rejection.message());
                case Outcome.NotLeader() ->
                        throw new IllegalArgumentException("the leader is changing; try again");
            };
        } catch (ExecutionException failed) {
            throw new IllegalArgumentException(
                    "the controller could not answer: " + failed.getMessage());
        } catch (TimeoutException late) {
            throw new IllegalArgumentException("no answer within %d s".formatted(TIMEOUT_SECONDS));
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
            throw new IllegalArgumentException("the controller is shutting down");
        }
    }
}
