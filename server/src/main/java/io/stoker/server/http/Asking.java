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
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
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
        ClusterFeature needed = RequiredFeature.of(commandAt.apply(controller.now()));
        int reached = controller.views().featureLevel();
        if (!needed.isOn(reached)) {
            throw new ProblemException(
                    Problem.of(
                            new Rejection.FeatureOff(
                                    needed.description(), needed.level(), reached)));
        }
        return done(await(controller.propose(commandAt)));
    }

    /// The jobs of a set that stay as they were.
    ///
    /// @param denied those that the caller may not change
    public record Refusals(Map<Long, NotAllowedException> denied, Map<Long, Rejection> rejected) {}

    /// Changes the jobs of a set that the caller may change: with one command, or with one for each
    /// job until every controller understands sets.
    public Refusals askEach(ChangeJobs set) {
        var refusals = new Refusals(new HashMap<>(), new HashMap<>());
        List<Long> ids = allowed(set, set.jobIds().stream().distinct().toList(), refusals);
        while (ids.size() > 1 && controller.views().has(ClusterFeature.JOB_SETS)) {
            List<Long> asked = ids;
            try {
                Outcome outcome = await(controller.propose(at -> set.with(at, asked)));
                if (outcome instanceof Outcome.Done done) {
                    refusals.rejected().putAll(done.refused());
                }
                done(outcome);
                return refusals;
            } catch (NotAllowedException denied) {
                // An ended job may have left the state since it was checked.
                ids = allowed(set, asked, refusals);
                if (ids.size() == asked.size()) {
                    throw denied;
                }
            }
        }
        ids.forEach(id -> askAlone(set, id, refusals));
        return refusals;
    }

    private List<Long> allowed(ChangeJobs set, List<Long> ids, Refusals refusals) {
        List<Long> allowed = new ArrayList<>();
        for (long id : ids) {
            try {
                controller.requireAllowed(set.part(id));
                allowed.add(id);
            } catch (NotAllowedException denied) {
                refusals.denied().put(id, denied);
            }
        }
        return allowed;
    }

    private void askAlone(ChangeJobs set, long id, Refusals refusals) {
        try {
            switch (await(controller.propose(at -> set.with(at, List.of()).part(id)))) {
                case Outcome.Refused(Rejection why) -> refusals.rejected().put(id, why);
                case Outcome other -> done(other);
            }
        } catch (NotAllowedException denied) {
            refusals.denied().put(id, denied);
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
