package io.stoker.server.http;

import io.stoker.control.Outcome;
import io.stoker.model.command.ChangeJobs;
import io.stoker.model.command.Command;
import io.stoker.model.command.Rejection;
import io.stoker.model.command.RequiredFeature;
import io.stoker.model.level.ClusterFeature;
import io.stoker.raft.api.JournalException;
import io.stoker.server.access.NotAllowedException;
import io.stoker.server.pace.ServedRequest;
import io.stoker.server.port.Controller;
import io.stoker.server.view.Views;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongFunction;
import java.util.function.UnaryOperator;

/// Asks the controller and waits for its answer, on a request's own virtual thread.
public final class Asking {

    private static final long PATIENCE_SECONDS = 30;

    private final Controller controller;

    public Asking(Controller controller) {
        this.controller = controller;
    }

    public Controller controller() {
        return controller;
    }

    /// {@return what was done}
    ///
    /// @throws ProblemException when the answer is no, when none comes, or when not every
    ///   controller understands the command yet
    public Done ask(LongFunction<Command> commandAt) {
        return done(await(propose(commandAt)));
    }

    private CompletableFuture<Outcome> propose(LongFunction<Command> commandAt) {
        ClusterFeature needed = RequiredFeature.of(commandAt.apply(controller.now()));
        int reached = controller.views().featureLevel();
        if (!needed.isOn(reached)) {
            throw new ProblemException(
                    Problem.of(
                            new Rejection.FeatureOff(
                                    needed.description(), needed.level(), reached)));
        }
        return controller.propose(commandAt);
    }

    /// The jobs of a set that stay as they were.
    ///
    /// @param denied those whose change was not proposed, with a [NotAllowedException] or a
    ///   [ProblemException]
    public record Refusals(Map<Long, RuntimeException> denied, Map<Long, Rejection> rejected) {

        /// {@return what a request for this job alone fails with}
        public Optional<RuntimeException> of(long id, Views views) {
            return Optional.ofNullable(denied.get(id))
                    .or(() ->
                            Optional.ofNullable(rejected.get(id))
                                    .map(why -> new ProblemException(Problem.of(why, views))));
        }
    }

    /// What came of a change to many jobs.
    ///
    /// @param warnings for the reply, by job
    public record Changed(Refusals refusals, Map<Long, List<String>> warnings) {}

    /// Changes the jobs that the caller may change with one command. Each job has its own command
    /// until every controller understands sets, and where the site's program checks the change.
    ///
    /// @param change gives a job's command, whose time is ignored; it may refuse the job with a
    ///   [ProblemException]
    public Refusals askEach(List<Long> ids, LongFunction<Optional<Command>> change) {
        var refusals = new Refusals(new HashMap<>(), new HashMap<>());
        List<Command> parts = new ArrayList<>();
        for (long id : new LinkedHashSet<>(ids)) {
            try {
                change.apply(id).ifPresent(parts::add);
            } catch (ProblemException refused) {
                refusals.denied().put(id, refused);
            }
        }
        parts.removeIf(part -> isDenied(part, refusals));
        while (fitOneCommand(parts)) {
            List<Command> asked = List.copyOf(parts);
            try {
                Outcome outcome = await(controller.propose(at -> new ChangeJobs(at, asked)));
                if (outcome instanceof Outcome.Done done) {
                    refusals.rejected().putAll(done.refused());
                }
                done(outcome);
                return refusals;
            } catch (NotAllowedException denied) {
                // An ended job may have left the state since it was checked.
                if (!parts.removeIf(part -> isDenied(part, refusals))) {
                    throw denied;
                }
            }
        }
        parts.forEach(part -> askAlone(part, refusals));
        return refusals;
    }

    private boolean fitOneCommand(List<Command> parts) {
        return parts.size() > 1
                && controller.views().has(ClusterFeature.JOB_SETS)
                && controller
                        .siteAdmission()
                        .filter(site -> parts.stream().anyMatch(site::checksUpdate))
                        .isEmpty();
    }

    private boolean isDenied(Command part, Refusals refusals) {
        try {
            controller.requireAllowed(part);
            return false;
        } catch (NotAllowedException denied) {
            refusals.denied().put(ChangeJobs.jobOf(part), denied);
            return true;
        }
    }

    private void askAlone(Command part, Refusals refusals) {
        long id = ChangeJobs.jobOf(part);
        CompletableFuture<Outcome> proposed;
        try {
            proposed = propose(at -> ChangeJobs.copy(part, at, id));
        } catch (NotAllowedException | ProblemException denied) {
            refusals.denied().put(id, denied);
            return;
        }
        switch (await(proposed)) {
            case Outcome.Refused(Rejection why) -> refusals.rejected().put(id, why);
            case Outcome other -> done(other);
        }
    }

    /// Changes settings. The brain checks the feature level of the result.
    ///
    /// @param field where the request's body has the setting that a refusal names
    public void change(
            Request request, UnaryOperator<String> field, LongFunction<Command> changeAt) {
        switch (await(controller.propose(changeAt))) {
            case Outcome.Refused(Rejection.NothingToDo _) -> {}
            case Outcome.Refused(Rejection.InvalidSetting invalid) ->
                    throw Bodies.invalid(request, field, invalid);
            case Outcome other -> done(other);
        }
    }

    /// Refuses what [#ask] would refuse now, and changes nothing.
    public void dryRun(LongFunction<Command> commandAt) {
        Outcome outcome = await(controller.dryRun(commandAt));
        if (outcome instanceof Outcome.Refused refused) {
            throw new ProblemException(Problem.ofDryRun(refused.rejection(), controller.views()));
        }
        done(outcome);
    }

    private Done done(Outcome outcome) {
        return switch (outcome) {
            case Outcome.Done done -> new Done(done.subject(), false);
            case Outcome.Replayed replayed -> new Done(replayed.subject(), true);
            case Outcome.Refused refused ->
                    throw new ProblemException(Problem.of(refused.rejection(), controller.views()));
            case Outcome.NotLeader no ->
                    throw new ProblemException(
                            Problem.of(
                                    ProblemCode.NOT_LEADER,
                                    "this controller is not the leader; try another one"));
        };
    }

    /// Something that is durable and applied.
    ///
    /// @param subject number of what was made or changed
    /// @param replayed whether an earlier request with the same key did it
    public record Done(long subject, boolean replayed) {}

    /// {@return the future's value, waiting for it}
    public static <T> T await(CompletableFuture<T> future) {
        ServedRequest.beforeWait();
        try {
            return future.get(PATIENCE_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException failed) {
            if (failed.getCause() instanceof Controller.OverloadedException overloaded) {
                throw new ProblemException(
                        Problem.of(
                                ProblemCode.OVERLOADED, String.valueOf(overloaded.getMessage())));
            }
            if (failed.getCause() instanceof ServedRequest.DroppedException dropped) {
                throw dropped;
            }
            if (failed.getCause() instanceof JournalException lost && lost.maybeCommitted()) {
                throw new ProblemException(
                        Problem.of(
                                ProblemCode.UNCERTAIN,
                                "this controller lost leadership before the request was confirmed; it may have been applied"));
            }
            throw new IllegalStateException("the controller could not answer", failed.getCause());
        } catch (TimeoutException late) {
            throw new ProblemException(
                    Problem.of(
                            ProblemCode.NOT_READY,
                            "no answer within %d s; the request may have been applied, so check before you retry; a submission can be repeated with its Idempotency-Key"
                                    .formatted(PATIENCE_SECONDS)));
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
            throw new ProblemException(
                    Problem.of(ProblemCode.NOT_READY, "the server is shutting down"));
        }
    }
}
