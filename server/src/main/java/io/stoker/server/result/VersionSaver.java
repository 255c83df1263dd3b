package io.stoker.server.result;

import io.stoker.model.image.WorkerImage;
import io.stoker.model.result.JobResult;
import io.stoker.model.result.Part;
import io.stoker.model.result.Place;
import io.stoker.model.result.Provenance;
import io.stoker.model.result.RunResult;
import io.stoker.protocol.proto.ResultFolder;
import io.stoker.protocol.proto.ResultPlan;
import io.stoker.protocol.proto.ResultRequest;
import io.stoker.protocol.result.ResultException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/// Makes the first copy of a version, from its job's result or checkpoint.
record VersionSaver(
        PartSources sources, ResultViews results, VersionCopies copies, Provenance from) {

    /// A folder to be saved, and the disks that have it.
    private record Source(ResultFolder folder, Function<Place, Optional<ResultFolder>> onDisk) {}

    /// Does nothing while a worker may still write.
    ///
    /// @param nodes where it may go; one that has some of the files is tried first
    /// @throws ResultException as `GONE` or `DAMAGED` if it can never be saved
    void save(List<Place> nodes) throws IOException {
        if (!from.isCheckpoint() && isWriting()) {
            return;
        }
        List<Source> all = from.isCheckpoint() ? checkpoint() : run();
        var failure = new ResultException(ResultException.Kind.AWAY, "no node is up");
        for (Place node :
                nodes.stream()
                        .sorted(Comparator.comparing(one -> !hasAny(all, one)))
                        .limit(VersionKeeper.MAX_TARGETS)
                        .toList()) {
            ResultPlan.Builder plan = ResultPlan.newBuilder();
            for (Source one : all) {
                Optional<ResultFolder> local = one.onDisk().apply(results.placeOf(node.nodeId()));
                plan.addLayersBuilder()
                        .setFolder(local.orElse(one.folder()))
                        .setLocal(local.isPresent());
            }
            try {
                copies.save(plan.build(), node);
                return;
            } catch (IOException failed) {
                failure = copies.at(node, failed);
            }
        }
        throw failure;
    }

    private boolean hasAny(List<Source> all, Place node) {
        return all.stream()
                .anyMatch(one -> one.onDisk().apply(results.placeOf(node.nodeId())).isPresent());
    }

    /// A worker of an ended run may report its files when it stops.
    private boolean isWriting() {
        Optional<JobResult> result = results.record(from.jobId());
        return results.views().job(from.jobId()).stream()
                .flatMap(job -> job.attempts().stream())
                .filter(attempt ->
                        result.flatMap(one -> one.runOf(attempt.number()))
                                        .map(RunResult::number)
                                        .orElse(1)
                                == from.run())
                .flatMap(attempt -> attempt.workers().stream())
                .anyMatch(WorkerImage::holding);
    }

    private List<Source> checkpoint() throws IOException {
        var all = new ArrayList<Source>();
        new CheckpointFolders(results.views(), from.jobId(), from.epoch(), from.step())
                .find(sources)
                .forEach((folder, node) -> {
                    sources.addWork(folder, node);
                    all.add(
                            new Source(
                                    folder,
                                    disk ->
                                            Optional.of(folder)
                                                    .filter(_ -> disk.nodeId() == node)));
                });
        return all;
    }

    private List<Source> run() throws IOException {
        JobResult result = results.record(from.jobId()).orElse(null);
        RunResult run = result == null ? null : from.runIn(result).orElse(null);
        if (result == null || run == null || run.needed().findAny().isEmpty()) {
            throw new ResultException(
                    ResultException.Kind.GONE, "job %d has left no file".formatted(from.jobId()));
        }
        List<String> missing = results.missing(run);
        if (!missing.isEmpty()) {
            sources.resumeSuspended(from.jobId(), run);
            throw new ResultException(
                    run.gone().isPresent() ? ResultException.Kind.GONE : ResultException.Kind.AWAY,
                    missing.getFirst());
        }
        var all = new ArrayList<Source>();
        for (Part part : run.needed().toList()) {
            ResultFolder folder = sources.add(result, part).getFolder();
            // Strikes a place that has lost it, and checks the seal.
            sources.list(folder, ResultRequest.Listing.SEALED);
            all.add(
                    new Source(
                            folder,
                            disk ->
                                    ResultViews.localPlace(part, disk)
                                            .map(place ->
                                                    ResultViews.folder(result, part, place))));
        }
        return all;
    }
}
