package io.stoker.control.decide;

import io.stoker.control.state.Attempt;
import io.stoker.control.state.ClusterState;
import io.stoker.control.state.Job;
import io.stoker.control.state.Node;
import io.stoker.control.state.ResultEvolver;
import io.stoker.model.ArrayRules;
import io.stoker.model.Cause;
import io.stoker.model.InputRules;
import io.stoker.model.JobSpec;
import io.stoker.model.JobState;
import io.stoker.model.command.Rejection;
import io.stoker.model.command.ResultCommand;
import io.stoker.model.event.Event;
import io.stoker.model.event.InputAwaited;
import io.stoker.model.event.NamedResultChanged;
import io.stoker.model.event.PoolEvent;
import io.stoker.model.event.ResultChanged;
import io.stoker.model.level.ClusterFeature;
import io.stoker.model.reason.CancelSource;
import io.stoker.model.result.InputResults;
import io.stoker.model.result.JobResult;
import io.stoker.model.result.Part;
import io.stoker.model.result.PartBuilder;
import io.stoker.model.result.Place;
import io.stoker.model.result.RunResult;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/// Decides [ResultCommand]s, and which jobs must wait for an input.
final class ResultDecisions {

    /// Keeps a job from being placed in a loop while a silent node still counts as up.
    private static final long INPUT_PAUSE_MILLIS = 15_000;

    private ResultDecisions() {}

    static Decision decide(ClusterState state, ResultCommand command) {
        return switch (command) {
            case ResultCommand.ReportFiles c ->
                    done(files(state, c.jobId(), c.epoch(), c.rank(), c.inherited()).stream());
            case ResultCommand.SealParts c -> done(sealed(state, c.parts()));
            case ResultCommand.AddPlace c ->
                    change(state, c.jobId(), c.part(), part -> withPlace(part, c.place()));
            case ResultCommand.DropPlace c ->
                    change(
                            state,
                            c.jobId(),
                            c.part(),
                            part -> withoutPlace(part, c.place(), c.why()));
            case ResultCommand.AcceptPartial c -> accept(state, c.jobId());
            case ResultCommand.AwaitInput c -> await(state, c);
        };
    }

    private static Decision done(Stream<Event> changes) {
        List<Event> events = changes.toList();
        return events.isEmpty() ? Decision.nothing("no result changes") : Decision.done(events, 0);
    }

    private static Optional<Event> ifChanged(JobResult before, JobResult after) {
        return after.equals(before) ? Optional.empty() : Optional.of(new ResultChanged(after));
    }

    /// {@return the event for the files of a worker, unless its job's record has them}
    static Optional<Event> files(
            ClusterState state, long jobId, long epoch, int rank, List<Part.Id> inherited) {
        if (!(state.jobs().get(jobId) instanceof Job job)
                || !(job.attemptOf(epoch) instanceof Attempt attempt)
                || !attempt.hasWorker(rank)
                || attempt.at(rank).exited()
                || !state.has(ClusterFeature.SEALED_RESULTS)) {
            return Optional.empty();
        }
        JobResult result = ResultEvolver.resultOf(state, job);
        int nodeId = attempt.at(rank).allocation().nodeId();
        Place disk = ResultEvolver.placeOf(state, nodeId);
        JobResult next =
                result.withFiles(attempt.number(), disk, attempt.roster().rankOf(rank), inherited);
        if (state.node(nodeId) instanceof Node node && Place.hasOldAgent(node.spec())) {
            // It writes every run into the folder of the first.
            var id = new Part.Id(attempt.number(), disk);
            next =
                    next.withParts(part ->
                            Optional.of(
                                    part.id().equals(id)
                                            ? PartBuilder.builder(part).run(1).build()
                                            : part));
        }
        return ifChanged(result, next);
    }

    private static Stream<Event> sealed(ClusterState state, List<ResultCommand.Sealed> parts) {
        var changed = new TreeMap<Long, JobResult>();
        for (ResultCommand.Sealed one : parts) {
            if (state.results().get(one.jobId()) instanceof JobResult before) {
                changed.put(
                        one.jobId(),
                        changed.getOrDefault(one.jobId(), before)
                                .withParts(part -> sealed(part, one)));
            }
        }
        return changed.values().stream()
                .filter(one -> !one.equals(state.results().get(one.jobId())))
                .map(ResultChanged::new);
    }

    private static Optional<Part> sealed(Part part, ResultCommand.Sealed news) {
        if (!part.id().equals(news.part()) || part.isSealed()) {
            return Optional.of(part);
        }
        return Optional.of(PartBuilder.builder(part).seal(news.seal()).build())
                .filter(Part::isSealed);
    }

    private static Decision change(
            ClusterState state, long jobId, Part.Id id, UnaryOperator<Part> change) {
        Function<Part, Optional<Part>> each =
                part -> Optional.of(part.id().equals(id) ? change.apply(part) : part);
        return done(
                Optional.ofNullable(state.results().get(jobId)).stream()
                        .flatMap(one -> ifChanged(one, one.withParts(each)).stream()));
    }

    /// A part that was deleted during its copy stays deleted.
    private static Part withPlace(Part part, Place place) {
        return !part.isSealed() || part.places().isEmpty() || part.places().contains(place)
                ? part
                : part.withPlaces(
                        Stream.concat(part.places().stream(), Stream.of(place)).toList(), "");
    }

    private static Part withoutPlace(Part part, Place place, String why) {
        return part.places().contains(place)
                ? part.withPlaces(
                        part.places().stream().filter(one -> !one.equals(place)).toList(), why)
                : part;
    }

    private static Decision accept(ClusterState state, long jobId) {
        List<Event> events =
                state.results()
                        .of(jobId)
                        .flatMap(result -> ifChanged(result, accepted(state, result)).stream())
                        .toList();
        return events.isEmpty()
                ? Decision.nothing("job %d has no ended run that lacks a part".formatted(jobId))
                : Decision.done(events, jobId);
    }

    private static JobResult accepted(ClusterState state, JobResult result) {
        IntPredicate kept =
                id -> ResultEvolver.isUp(state, id) || state.pools().isResumable(state, id);
        JobResult next = result;
        for (boolean required : List.of(true, false)) {
            Optional<RunResult> run = next.runFor(required);
            if (run.isPresent()) {
                next = next.withRun(run.get().withoutMissing(kept));
            }
        }
        return next;
    }

    private static Decision await(ClusterState state, ResultCommand.AwaitInput c) {
        if (!(state.jobs().get(c.jobId()) instanceof Job job)
                || !(job.liveAttempt() instanceof Attempt live)
                || live.epoch() != c.epoch()) {
            return Decision.refused(new Rejection.StaleEpoch(c.jobId(), c.epoch()));
        }
        var events = new ArrayList<>(JobEnds.endAttempt(job, live, Cause.REQUEUED, c.why()));
        long until = state.lastAt() + INPUT_PAUSE_MILLIS;
        events.add(new Event.JobRequeued(job.id(), Cause.REQUEUED, job.retries(), until, -1));
        return Decision.done(events, job.id());
    }

    /// {@return the jobs whose inputs these events, which are applied, may have changed}
    static SortedSet<Long> readersAffected(ClusterState state, List<Event> events) {
        SortedSet<Long> readers = state.results().readers();
        var affected = new TreeSet<Long>();
        for (Event event : events) {
            switch (event) {
                case Event.JobSubmitted _,
                        Event.TaskDiverged _,
                        Event.JobRequeued _,
                        Event.JobReopened _ ->
                        affected.add(((Event.JobEvent) event).jobId());
                case Event.DependenciesChanged e -> affected.addAll(withTasks(state, e.jobId()));
                case Event.NodeEvent e when changesDisks(state, e) -> affected.addAll(readers);
                case PoolEvent.PoolChanged e when e.by().isEmpty() ->
                        affected.addAll(state.results().awaiting());
                case PoolEvent _, Event.ReservationEvent _ ->
                        affected.addAll(
                                state.pools().anyKeepsDisks()
                                        ? readers
                                        : state.results().awaiting());
                case NamedResultChanged _ -> affected.addAll(readers);
                case ResultChanged e when mayChangeWait(state, e.result()) ->
                        affected.addAll(state.results().readersOf(state, e.result()));
                default -> {}
            }
        }
        affected.removeIf(id -> !readers.contains(id));
        return affected;
    }

    /// The many changes of results that are whole concern nobody, unless some job waits.
    private static boolean mayChangeWait(ClusterState state, JobResult result) {
        return state.results().isAnyAwaited()
                || result.parts()
                        .anyMatch(part -> !part.isReadable(id -> ResultEvolver.isUp(state, id)));
    }

    private static SortedSet<Long> withTasks(ClusterState state, long jobId) {
        int tasks =
                state.jobs().get(jobId) instanceof Job job
                        ? job.spec().array().map(ArrayRules::count).orElse(0)
                        : 0;
        return state.results().readers().subSet(jobId, jobId + tasks + 1);
    }

    private static boolean changesDisks(ClusterState state, Event.NodeEvent event) {
        return switch (event) {
            case Event.NodeJoined _,
                    Event.NodeReturned _,
                    Event.NodeSuspected _,
                    Event.NodeCleared _,
                    Event.NodeLost _,
                    Event.NodeRemoved _,
                    Event.NodeSuspended _ ->
                    state.results().on(event.nodeId()).findAny().isPresent()
                            || state.namedResults()
                                    .versions()
                                    .anyMatch(one ->
                                            one.places().contains(new Place(event.nodeId(), "")));
            case Event.NodeDrained _, Event.NodeUndrained _ ->
                    !ResultEvolver.isUp(state, event.nodeId())
                            && state.results().on(event.nodeId()).findAny().isPresent();
            default -> false;
        };
    }

    private static List<Event> fail(ClusterState state, Job job, String why) {
        return JobDecisions.end(
                        state, job, JobState.FAILED, Cause.USER_ERROR, CancelSource.OTHER, why)
                .events();
    }

    /// {@return what follows for one waiting job from the state of its inputs}
    static List<Event> review(ClusterState state, long jobId) {
        if (!(state.jobs().get(jobId) instanceof Job job)
                || job.state().terminal()
                || job.liveAttempt() != null) {
            return List.of();
        }
        JobSpec spec = job.spec();
        Optional<String> refusal = NamedResultDecisions.inputRefusal(state, spec);
        if (refusal.isPresent()) {
            return fail(state, job, refusal.get());
        }
        long awaited = NamedResultDecisions.awaited(state, spec);
        for (long id : spec.dependencies().isNone() ? spec.inputs() : List.<Long>of()) {
            InputResults input = state.results().input(state, spec, id);
            Optional<String> deletion = input.deletion();
            if (deletion.isPresent()) {
                return fail(state, job, deletion.get());
            }
            if (awaited == 0) {
                IntPredicate isUp = node -> ResultEvolver.isUp(state, node);
                awaited =
                        input.awaited(isUp)
                                .or(() ->
                                        input.suspended(
                                                isUp,
                                                node -> state.pools().isResumable(state, node)))
                                .orElse(0L);
            }
        }
        return awaited == InputRules.of(spec).awaited()
                ? List.of()
                : List.of(new InputAwaited(jobId, awaited));
    }
}
