package io.stoker.server.result;

import io.stoker.model.InputRules;
import io.stoker.model.JobSpec;
import io.stoker.model.command.ResultCommand;
import io.stoker.model.image.AttemptImage;
import io.stoker.model.image.JobImage;
import io.stoker.model.image.WorkerImage;
import io.stoker.model.level.ClusterFeature;
import io.stoker.model.result.InputResults;
import io.stoker.model.result.JobResult;
import io.stoker.model.result.NamedInputs;
import io.stoker.model.result.Part;
import io.stoker.model.result.Place;
import io.stoker.model.result.RunResult;
import io.stoker.model.result.Version;
import io.stoker.model.worker.WorkerState;
import io.stoker.protocol.proto.ResultFolder;
import io.stoker.protocol.proto.ResultLayer;
import io.stoker.protocol.proto.ResultPlan;
import io.stoker.protocol.proto.ResultRequest;
import io.stoker.protocol.result.Exchange;
import io.stoker.protocol.result.ResultException;
import io.stoker.server.port.Controller;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/// Answers a node that starts a worker: which folders it needs, and their files. The node gets only
/// what a plan for one of its own workers names.
public final class ResultRelay {
    private static final int MAX_NOTES = 20;

    private final Controller controller;
    private final ResultViews results;
    private final TransferTurns turns = new TransferTurns();

    private record Asker(JobImage job, AttemptImage attempt, WorkerImage worker, Place disk) {}

    public ResultRelay(Controller controller) {
        this.controller = controller;
        this.results = new ResultViews(controller.views());
    }

    /// Returns by a failure, when the node closes the call.
    ///
    /// @param isCaller tests whether a worker is on the calling node
    public void serve(Exchange node, long jobId, Predicate<WorkerImage> isCaller)
            throws IOException {
        try (var sources = new PartSources(controller)) {
            while (true) {
                ResultRequest request = node.serve(turns.limit(sources), ResultException.Kind.AWAY);
                try {
                    node.send(answer(request, asker(jobId, worker(request), isCaller), sources));
                } catch (IOException failed) {
                    node.fail(ResultException.of(failed, ResultException.Kind.AWAY));
                }
            }
        }
    }

    private static ResultRequest.Worker worker(ResultRequest request) {
        return switch (request.getRequestCase()) {
            case INPUT -> request.getInput().getWorker();
            case AWAIT -> request.getAwait().getWorker();
            case LOST -> request.getLost().getInput().getWorker();
            case INHERITED -> request.getInherited().getWorker();
            default -> request.getEarlier();
        };
    }

    private Asker asker(long jobId, ResultRequest.Worker named, Predicate<WorkerImage> isCaller)
            throws IOException {
        Optional<JobImage> job = controller.views().job(jobId);
        Optional<AttemptImage> attempt =
                job.flatMap(JobImage::liveAttempt).filter(live -> live.epoch() == named.getEpoch());
        WorkerImage worker =
                attempt.map(AttemptImage::workers)
                        .filter(all -> named.getMember() >= 0 && named.getMember() < all.size())
                        .map(all -> all.get(named.getMember()))
                        .filter(isCaller)
                        .orElseThrow(
                                () -> new IOException("the job has no such worker on this node"));
        return new Asker(
                job.orElseThrow(),
                attempt.orElseThrow(),
                worker,
                results.placeOf(worker.allocation().nodeId()));
    }

    private ResultPlan answer(ResultRequest request, Asker asker, PartSources sources)
            throws IOException {
        switch (request.getRequestCase()) {
            case INPUT -> {
                return request.getInput().getKey().isEmpty()
                        ? input(asker, request.getInput().getJobId(), sources)
                        : namedInput(asker, request.getInput().getKey(), sources);
            }
            case EARLIER -> {
                return earlier(asker, sources);
            }
            case INHERITED ->
                    report(
                            asker,
                            request.getInherited().getFoldersList().stream()
                                    .map(ResultViews::idOf)
                                    .toList(),
                            sources);
            case LOST -> {
                String key = request.getLost().getInput().getKey();
                if (key.isEmpty()) {
                    lost(asker, request.getLost(), sources);
                } else if (!copiesOf(asker, key, sources).repair()) {
                    throw new ResultException(
                            ResultException.Kind.DAMAGED, request.getLost().getWhy());
                }
            }
            case AWAIT -> await(asker, request.getAwait().getWhy(), sources);
            default -> throw new IOException("the leader does not know the request");
        }
        return ResultPlan.getDefaultInstance();
    }

    private InputResults inputOf(Asker asker, long id) throws IOException {
        if (!asker.job().spec().inputs().contains(id)) {
            throw new ResultException(ResultException.Kind.REFUSED, "the job has no such input");
        }
        return results.input(asker.job().spec(), id);
    }

    private ResultPlan input(Asker asker, long id, PartSources sources) throws IOException {
        InputResults input = inputOf(asker, id);
        boolean suspended = input.suspended(results::isUp, results::isResumable).isPresent();
        ResultPlan.Builder plan = ResultPlan.newBuilder();
        for (InputResults.Source one : input.sources()) {
            Optional<String> gone = one.run().gone();
            if (input.required() && gone.isPresent()) {
                throw new ResultException(ResultException.Kind.GONE, gone.get());
            }
            for (String missing : results.missing(one.run())) {
                if (input.required() || suspended) {
                    await(asker, "input: " + missing, sources);
                    throw new ResultException(ResultException.Kind.AWAY, missing);
                }
                if (plan.getNotesCount() < MAX_NOTES) {
                    plan.addNotes(
                            "input: the result of job %d is partial: %s"
                                    .formatted(one.result().jobId(), missing));
                }
            }
            for (Part part : one.run().readable(results::isUp)) {
                plan.addLayers(
                        layer(one.result(), part, asker, sources)
                                .setPrefix(one.prefix())
                                .setEnded(hasEnded(one, part)));
            }
        }
        return plan.build();
    }

    /// Below the level, a job that runs again writes into the same folder.
    private boolean hasEnded(InputResults.Source source, Part part) {
        return controller.views().has(ClusterFeature.SEALED_RESULTS)
                && source.run().outcome() != RunResult.Outcome.OPEN
                && !results.isInUse(source.result().jobId(), part);
    }

    private VersionCopies copiesOf(Asker asker, String key, PartSources sources)
            throws IOException {
        JobSpec job = asker.job().spec();
        InputRules.Named input =
                InputRules.of(job).named().stream()
                        .filter(one -> one.key().equals(key))
                        .findAny()
                        .orElseThrow(() ->
                                new ResultException(
                                        ResultException.Kind.REFUSED, "the job has no such input"));
        Version version =
                NamedInputs.find(input, job, results::named)
                        .filter(one -> !one.isFailed())
                        .orElseThrow(() ->
                                new ResultException(
                                        ResultException.Kind.REFUSED,
                                        NamedInputs.refusal(input, job, results::named)
                                                .orElse("it has changed")));
        if (!version.isReadable(results::isUp)) {
            String why = "no node that has %s is up".formatted(input.version().text());
            await(asker, "input: " + why, sources);
            throw new ResultException(ResultException.Kind.AWAY, why);
        }
        return new VersionCopies(sources, results, input.version().of(job.user()), version);
    }

    private ResultPlan namedInput(Asker asker, String key, PartSources sources) throws IOException {
        return ResultPlan.newBuilder()
                .addLayers(copiesOf(asker, key, sources).layerFor(asker.disk().nodeId()))
                .build();
    }

    private static ResultLayer.Builder layer(
            JobResult result, Part part, Asker asker, PartSources sources) {
        ResultLayer.Builder layer = sources.add(result, part);
        ResultViews.localPlace(part, asker.disk())
                .ifPresent(place ->
                        layer.setLocal(true).setFolder(ResultViews.folder(result, part, place)));
        return layer;
    }

    /// A worker that joins a running gang starts with its node's folder, as its peers did.
    private ResultPlan earlier(Asker asker, PartSources sources) throws IOException {
        JobResult result = results.of(asker.job());
        RunResult run = result.current();
        Set<Integer> ranks = new HashSet<>();
        for (WorkerImage one : asker.attempt().workers()) {
            if (asker.worker().joinedAt() == 0
                    && one.state() != WorkerState.SPARE
                    && results.placeOf(one.allocation().nodeId()).isSameDisk(asker.disk())) {
                ranks.add(asker.attempt().roster().rankOf(one.allocation().rank()));
            }
        }
        Predicate<Part> isOwn =
                part -> part.run() == run.number() && part.isOriginalAt(asker.disk());
        RunResult wanted =
                run.withParts(
                        run.parts().stream()
                                .filter(
                                        isOwn.negate()
                                                .and(part ->
                                                        part.ranks().stream()
                                                                .anyMatch(ranks::contains)))
                                .toList());
        ResultPlan.Builder plan = ResultPlan.newBuilder();
        wanted.readable(results::isUp)
                .forEach(part -> plan.addLayers(layer(result, part, asker, sources)));
        results.missing(wanted).forEach(why -> plan.addNotes("the job goes on, although " + why));
        Optional<Part> own = run.parts().stream().filter(isOwn).findAny();
        if (own.isPresent()) {
            // Its folder is about to change, so its seal must go first.
            report(asker, List.of(), sources);
        }
        return plan.setOwnAttempt(own.map(part -> part.id().attempt()).orElse(0)).build();
    }

    private static void report(Asker asker, List<Part.Id> inherited, PartSources sources)
            throws IOException {
        int member = asker.worker().allocation().rank();
        sources.commit(at ->
                new ResultCommand.ReportFiles(
                        at, asker.job().id(), asker.attempt().epoch(), member, inherited));
    }

    /// A node is believed about its own disk. Of another, the leader strikes only a damaged copy
    /// that is not the last.
    private void lost(Asker asker, ResultRequest.Lost lost, PartSources sources)
            throws IOException {
        ResultFolder folder = lost.getLayer().getFolder();
        for (InputResults.Source one : inputOf(asker, lost.getInput().getJobId()).sources()) {
            for (Part part : one.run().parts()) {
                if (one.result().jobId() == folder.getJobId()
                        && part.id().equals(ResultViews.idOf(folder))) {
                    Optional<Place> local =
                            ResultViews.localPlace(part, asker.disk())
                                    .filter(_ -> lost.getLayer().getLocal());
                    Optional<Place> place =
                            local.or(() ->
                                    sources.candidates(part).stream()
                                            .filter(_ -> !lost.getGone())
                                            .findFirst());
                    if (!lost.getGone() && part.places().size() < 2
                            || results.record(folder.getJobId()).isEmpty()) {
                        throw new ResultException(ResultException.Kind.DAMAGED, lost.getWhy());
                    }
                    if (place.isPresent()) {
                        sources.drop(one.result(), part, place.get(), lost.getWhy());
                    }
                }
            }
        }
    }

    private void await(Asker asker, String why, PartSources sources) throws IOException {
        // The gang of a spare, or of a worker that joins, is running and keeps its place.
        if (asker.worker().state() != WorkerState.SPARE && asker.worker().joinedAt() == 0) {
            sources.commit(at ->
                    new ResultCommand.AwaitInput(
                            at, asker.job().id(), asker.attempt().epoch(), PartSources.brief(why)));
        }
    }
}
