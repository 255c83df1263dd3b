package io.stoker.server.slurm;

import io.stoker.control.Outcome;
import io.stoker.model.JobState;
import io.stoker.model.command.ChangeJobs;
import io.stoker.model.command.Command;
import io.stoker.model.command.Rejection;
import io.stoker.model.image.JobImage;
import io.stoker.server.access.NotAllowedException;
import io.stoker.server.change.ChangeScope;
import io.stoker.server.change.ConflictException;
import io.stoker.server.http.Asking;
import io.stoker.server.http.ProblemException;
import io.stoker.server.port.Controller;
import io.stoker.server.port.ScriptCommands.Question;
import io.stoker.server.port.ScriptCommands.Reply.Answer;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.stream.Gatherers;

/// Proposes one Slurm command's changes to the asker's own jobs.
record JobActions(Controller controller, Question question) {
    private static final long TIMEOUT_SECONDS = 30;

    /// Acts on each job that the ids name. As under Slurm, one that fails does not stop the others.
    Answer each(List<String> ids, Consumer<JobImage> action) {
        return report(ids, named(ids), job -> onCurrent(job, action));
    }

    /// {@return the jobs that the ids name, to be changed together}
    Together together(List<String> ids) {
        return new Together(ids);
    }

    /// Changes jobs in steps of one command each, so that none starts in between. A job that has
    /// failed takes no further step.
    final class Together {
        private final List<String> ids;
        private final List<List<JobImage>> named;
        private final Map<Long, JobImage> jobs = new LinkedHashMap<>();
        private final Map<Long, RuntimeException> failures = new HashMap<>();

        private Together(List<String> ids) {
            this.ids = ids;
            this.named = named(ids);
            named.stream().flatMap(List::stream).forEach(job -> jobs.put(job.id(), job));
        }

        /// @param change gives a job's command, if it needs one, or throws why it is refused
        Together change(Function<JobImage, Optional<Command>> change) {
            propose(change).forEach(this::refuse);
            return this;
        }

        /// The same for a command that only the job's owner may give.
        Together changeOwn(Function<JobImage, Command> change) {
            return change(job -> {
                requireOwn(job);
                return Optional.of(change.apply(job));
            });
        }

        void refuse(long id, Rejection why) {
            error(why).ifPresent(error -> failures.put(id, error));
        }

        /// {@return the journal's refusals, which are no failures yet}
        Map<Long, Rejection> propose(Function<JobImage, Optional<Command>> change) {
            Map<Long, Rejection> rejected = new HashMap<>();
            List<Long> open =
                    jobs.keySet().stream().filter(id -> !failures.containsKey(id)).toList();
            for (List<Long> some :
                    open.stream().gather(Gatherers.windowFixed(ChangeJobs.MAX_JOBS)).toList()) {
                try {
                    Asking.Refusals refusals =
                            ChangeScope.run(
                                    controller,
                                    Optional.empty(),
                                    () -> {
                                        some.forEach(failures::remove);
                                        return new Asking(controller)
                                                .askEach(some, id -> command(id, change));
                                    });
                    failures.putAll(refusals.denied());
                    rejected.putAll(refusals.rejected());
                } catch (ProblemException | NotAllowedException | ConflictException refused) {
                    some.forEach(id -> failures.putIfAbsent(id, refused));
                }
            }
            return rejected;
        }

        private Optional<Command> command(long id, Function<JobImage, Optional<Command>> change) {
            try {
                return change.apply(
                        controller.views().job(id).orElse(Objects.requireNonNull(jobs.get(id))));
            } catch (IllegalArgumentException refused) {
                failures.put(id, refused);
                return Optional.empty();
            }
        }

        Answer answer() {
            return report(
                    ids,
                    named,
                    job -> {
                        if (failures.get(job.id()) instanceof RuntimeException failure) {
                            throw failure;
                        }
                    });
        }
    }

    /// A text that is no id stops the command before anything is done.
    private List<List<JobImage>> named(List<String> ids) {
        return ids.stream().map(new JobIds(controller.views())::named).toList();
    }

    private Answer report(List<String> ids, List<List<JobImage>> named, Consumer<JobImage> action) {
        StringBuilder errors = new StringBuilder();
        int code = 0;
        for (int i = 0; i < ids.size(); i++) {
            try {
                if (named.get(i).isEmpty()) {
                    throw SlurmError.unknownJob();
                }
                named.get(i).forEach(action);
            } catch (IllegalArgumentException
                    | ProblemException
                    | NotAllowedException
                    | ConflictException refused) {
                Answer failure = failure(ids.get(i), refused);
                errors.append(failure.errors());
                code = Math.max(code, failure.code());
            }
        }
        return new Answer(code, "", errors.toString());
    }

    /// Each job has its own scope, so that a repeat leaves the earlier jobs alone.
    private void onCurrent(JobImage job, Consumer<JobImage> action) {
        ChangeScope.run(
                controller,
                Optional.empty(),
                () -> {
                    action.accept(controller.views().job(job.id()).orElse(job));
                    return job;
                });
    }

    private Answer failure(String id, RuntimeException refused) {
        String why = String.valueOf(refused.getMessage());
        if (refused instanceof NotAllowedException) {
            Answer denied = failure(id, SlurmError.denied());
            return new Answer(
                    denied.code(),
                    "",
                    denied.errors() + question.command() + ": error: " + why + "\n",
                    denied.submitted());
        }
        if (!question.command().equals("scancel")) {
            return new Answer(
                    1,
                    "",
                    refused instanceof SlurmError
                            ? why + " for job " + id + "\n"
                            : "scontrol: error: " + why + "\n");
        }
        int code = refused instanceof SlurmError error ? error.code() : 1;
        // Cancelling what is gone is no error, and only a person hears of it.
        boolean gone = code == SlurmError.ended().code() || code == SlurmError.unknownJob().code();
        String kind = gone && !question.options().containsKey("verbose") ? "note" : "error";
        return new Answer(
                gone && Scancel.signal(question) == Scancel.KILL ? 0 : code,
                "",
                gone && question.options().containsKey("quiet")
                        ? ""
                        : "scancel: %s: Kill job error on job id %s: %s\n"
                                .formatted(kind, id, why));
    }

    void requireOwn(JobImage job) {
        if (!job.spec().user().equals(question.user())) {
            throw SlurmError.denied();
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

    private Optional<RuntimeException> error(Rejection rejection) {
        return switch (rejection) {
            // Asked again, because the first answer was lost on its way.
            case Rejection.NothingToDo _ -> Optional.empty();
            case Rejection.WrongState wrong when wrong.state().terminal() ->
                    Optional.of(
                            question.command().equals("scancel")
                                    ? SlurmError.ended()
                                    : new SlurmError("Job has already finished"));
            default -> Optional.of(new IllegalArgumentException(rejection.message()));
        };
    }

    /// @throws SlurmError only if the job has ended
    private void await(LongFunction<Command> commandAt) {
        try {
            Outcome outcome = controller.propose(commandAt).get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
            if (outcome instanceof Outcome.NotLeader) {
                throw new IllegalArgumentException("the leader is changing; try again");
            }
            if (outcome instanceof Outcome.Refused(Rejection why)
                    && error(why).orElse(null) instanceof RuntimeException error) {
                throw error;
            }
        } catch (ProblemException refused) {
            throw new IllegalArgumentException(refused.getMessage());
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
