package io.stoker.control.decide;

import io.stoker.control.state.ClusterState;
import io.stoker.control.state.Job;
import io.stoker.control.state.ResultEvolver;
import io.stoker.model.ArrayTask;
import io.stoker.model.InputRules;
import io.stoker.model.JobSpec;
import io.stoker.model.JobState;
import io.stoker.model.VersionName;
import io.stoker.model.command.NamedResultCommand;
import io.stoker.model.command.Rejection;
import io.stoker.model.event.Event;
import io.stoker.model.event.NamedResultChanged;
import io.stoker.model.result.JobResult;
import io.stoker.model.result.NamedInputs;
import io.stoker.model.result.NamedResult;
import io.stoker.model.result.Place;
import io.stoker.model.result.Provenance;
import io.stoker.model.result.RunResult;
import io.stoker.model.result.Version;
import io.stoker.model.result.VersionBuilder;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Decides [NamedResultCommand]s, and what named results mean for jobs.
final class NamedResultDecisions {
    private NamedResultDecisions() {}

    static Decision decide(ClusterState state, NamedResultCommand command) {
        NamedResult result = resultOf(state, command.name());
        int number = command.name().number();
        return switch (command) {
            case NamedResultCommand.SaveResult c ->
                    unless(
                            saveRefusal(state, result, c.from()),
                            result,
                            result.withNext(c.at(), c.from()));
            case NamedResultCommand.ShareResult c -> share(state, result, c);
            case NamedResultCommand.DeleteResult _ -> delete(state, result, number);
            case NamedResultCommand.AddCopy c ->
                    change(result, result.with(number, one -> withCopy(one, c)));
            case NamedResultCommand.DropCopy c ->
                    change(result, result.with(number, one -> withoutCopy(one, c)));
            case NamedResultCommand.ReportCopyProblem c ->
                    change(result, result.with(number, one -> withProblem(one, c)));
        };
    }

    private static NamedResult resultOf(ClusterState state, VersionName name) {
        return state.namedResults()
                .named(name.id())
                .orElseGet(
                        () -> new NamedResult(name.owner(), name.name(), List.of(), 0, List.of()));
    }

    private static Decision change(NamedResult before, NamedResult after) {
        return after.equals(before)
                ? Decision.nothing(
                        "result %s is like that already".formatted(before.subject().id()))
                : Decision.done(List.of(new NamedResultChanged(after)), after.lastNumber());
    }

    private static Decision unless(
            Optional<String> refusal, NamedResult before, NamedResult after) {
        return refusal.map(why -> Decision.refused(new Rejection.UpdateRefused(why)))
                .orElseGet(() -> change(before, after));
    }

    /// Refuses a job whose result could not be saved.
    static Optional<Rejection> refuses(ClusterState state, JobSpec job) {
        return job.results().name().isEmpty()
                ? Optional.empty()
                : limitRefusal(state, new VersionName(job.user(), job.results().name(), 0))
                        .map(Rejection.UpdateRefused::new);
    }

    private static Optional<String> limitRefusal(ClusterState state, VersionName name) {
        if (resultOf(state, name).shown().size() >= NamedResult.MAX_VERSIONS) {
            return Optional.of(
                    "result: %s has the maximum of %d versions; delete some with `stoker result delete`"
                            .formatted(name.id(), NamedResult.MAX_VERSIONS));
        }
        return Optional.of(
                        "result: the cluster has the maximum of %d versions; delete some with `stoker result delete`"
                                .formatted(NamedResult.MAX_ALL_VERSIONS))
                .filter(_ -> state.namedResults().versionCount() >= NamedResult.MAX_ALL_VERSIONS);
    }

    private static Optional<String> saveRefusal(
            ClusterState state, NamedResult result, Provenance from) {
        if (!state.queues().containsKey(from.queue())) {
            return Optional.of(
                    "the queue %s of job %d, whose storage it would use, is deleted"
                            .formatted(from.queue(), from.jobId()));
        }
        return limitRefusal(state, result.nameOf(0))
                .or(() -> from.isCheckpoint() ? Optional.empty() : runRefusal(state, from));
    }

    private static Optional<String> runRefusal(ClusterState state, Provenance from) {
        RunResult run =
                Optional.ofNullable(state.results().get(from.jobId()))
                        .flatMap(from::runIn)
                        .orElse(null);
        if (run == null || run.parts().isEmpty()) {
            return Optional.of(
                    "job %d has written no file to $STOKER_OUTPUT_DIR or its own directory"
                            .formatted(from.jobId()));
        }
        if (run.outcome() == RunResult.Outcome.OPEN) {
            return Optional.of(
                    "job %d has not ended; wait, or use --checkpoint".formatted(from.jobId()));
        }
        return run.gone()
                .map(why -> "the result of job %d is gone: %s".formatted(from.jobId(), why))
                .or(() ->
                        run
                                .missing(id ->
                                        ResultEvolver.isUp(state, id)
                                                || state.pools().isResumable(state, id))
                                .stream()
                                .findAny()
                                .map(_ ->
                                        "the result of job %1$d is partial; `stoker job %1$d` names the missing node, and `stoker accept-partial %1$d` gives its part up"
                                                .formatted(from.jobId())));
    }

    /// {@return the new version of a job that has just ended, if it has asked for one} The limits
    /// were checked at its submission.
    static Optional<Event> ofFinished(ClusterState state, long jobId, long at) {
        if (!(state.jobs().get(jobId) instanceof Job job)
                || job.spec().results().name().isEmpty()
                || job.state() != JobState.COMPLETED
                || job.spec().task().isPresent()) {
            return Optional.empty();
        }
        // A sweep saves its best task, whose result may have outlived its job.
        long source = job.tasks() == null ? jobId : job.tasks().bestTask().orElse(0);
        if (source == 0) {
            return Optional.empty();
        }
        JobSpec spec =
                source == jobId
                        ? job.spec()
                        : ArrayTask.specOf(job.spec(), jobId, ArrayTask.placeOf(jobId, source));
        int run =
                state.results().get(source) instanceof JobResult result
                        ? result.current().number()
                        : 1;
        Provenance from = Provenance.ofRun(source, spec, run);
        return Optional.of(
                new NamedResultChanged(
                        resultOf(state, new VersionName(spec.user(), spec.results().name(), 0))
                                .withNext(at, from)));
    }

    private static Decision share(
            ClusterState state, NamedResult result, NamedResultCommand.ShareResult c) {
        if (result.shown().isEmpty()) {
            return Decision.nothing("there is no result " + c.name().id());
        }
        var all = new ArrayList<>(result.sharedWith());
        all.removeAll(c.with());
        if (c.shares()) {
            all.addAll(c.with());
        }
        NamedResult next = result.withSharedWith(all);
        Optional<String> unknown =
                next.queues().filter(queue -> !state.queues().containsKey(queue)).findFirst();
        if (unknown.isPresent()) {
            return Decision.refused(new Rejection.UnknownQueue(unknown.get()));
        }
        return unless(
                Optional.of(
                                "with: expected at most %d users and queues in all, found %d; share it with a queue"
                                        .formatted(
                                                NamedResult.MAX_SHARES, next.sharedWith().size()))
                        .filter(_ -> next.sharedWith().size() > NamedResult.MAX_SHARES),
                result,
                next);
    }

    /// {@return the events that close all results to these users and queues}
    static Stream<Event> unshared(ClusterState state, Predicate<String> leaves) {
        return state.namedResults().values().stream()
                .filter(one -> one.sharedWith().stream().anyMatch(leaves))
                .map(one ->
                        new NamedResultChanged(
                                one.withSharedWith(
                                        one.sharedWith().stream()
                                                .filter(leaves.negate())
                                                .toList())));
    }

    private static Decision delete(ClusterState state, NamedResult result, int number) {
        NamedResult next =
                result.with(
                        number,
                        one -> VersionBuilder.builder(one).state(Version.State.DELETED).build());
        Predicate<JobSpec> reads =
                job ->
                        result.isOpenTo(job)
                                && InputRules.of(job).named().stream()
                                        .map(input -> input.version().of(job.user()))
                                        .anyMatch(name ->
                                                name.id().equals(result.subject().id())
                                                        && next.version(name.number()).isEmpty());
        Optional<String> reader =
                Stream.of(
                                state.services().values().stream()
                                        .filter(one -> reads.test(one.spec().template().job()))
                                        .map(one -> "service " + one.name()),
                                state.schedules().values().stream()
                                        .filter(one -> one.spec().jobs().stream().anyMatch(reads))
                                        .map(one -> "schedule " + one.spec().name()),
                                state.results().readers().stream()
                                        .filter(id ->
                                                state.jobs().get(id) instanceof Job job
                                                        && reads.test(job.spec()))
                                        .map(id -> "job " + id))
                        .flatMap(Function.identity())
                        .findFirst();
        return unless(
                reader.map(one ->
                        "%s reads %s; end that first, or unshare the result if that is a colleague's"
                                .formatted(one, result.nameOf(number).text())),
                result,
                next.shown().isEmpty() ? next.withSharedWith(List.of()) : next);
    }

    private static Version withCopy(Version version, NamedResultCommand.AddCopy c) {
        boolean first = version.state() == Version.State.SAVING;
        if (version.isFailed()
                || version.places().contains(c.place())
                || !first && !version.seal().equals(c.seal())) {
            return version;
        }
        return VersionBuilder.builder(version)
                .state(first ? Version.State.READY : version.state())
                .seal(c.seal())
                .places(Stream.concat(version.places().stream(), Stream.of(c.place())).toList())
                .problem("")
                .build();
    }

    private static Version withoutCopy(Version version, NamedResultCommand.DropCopy c) {
        List<Place> places =
                version.places().stream().filter(one -> !one.equals(c.place())).toList();
        VersionBuilder next = VersionBuilder.builder(version).places(places);
        return places.isEmpty() && version.state() == Version.State.READY
                ? next.state(Version.State.FAILED)
                        .problem("its last copy is lost: " + c.why())
                        .build()
                : next.build();
    }

    private static Version withProblem(Version version, NamedResultCommand.ReportCopyProblem c) {
        boolean fails = c.isFinal() && version.state() == Version.State.SAVING;
        return version.isFailed()
                ? version
                : VersionBuilder.builder(version)
                        .problem(c.why())
                        .state(fails ? Version.State.FAILED : version.state())
                        .build();
    }

    /// {@return why a job can never have one of its named inputs}
    static Optional<String> inputRefusal(ClusterState state, JobSpec job) {
        return InputRules.of(job).named().stream()
                .flatMap(input ->
                        NamedInputs.refusal(input, job, state.namedResults()::named).stream())
                .findFirst();
    }

    /// {@return the named input of which no copy can be read now, as in [InputRules#awaited]}
    static long awaited(ClusterState state, JobSpec job) {
        List<InputRules.Named> named = InputRules.of(job).named();
        for (int i = 0; i < named.size(); i++) {
            if (NamedInputs.find(named.get(i), job, state.namedResults()::named)
                    .filter(one -> one.isReadable(id -> ResultEvolver.isUp(state, id)))
                    .isEmpty()) {
                return -i - 1;
            }
        }
        return 0;
    }
}
