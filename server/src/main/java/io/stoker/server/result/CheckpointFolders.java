package io.stoker.server.result;

import io.stoker.model.capacity.Allocation;
import io.stoker.model.checkpoint.CheckpointReport;
import io.stoker.model.checkpoint.Checkpoints;
import io.stoker.model.image.JobImage;
import io.stoker.model.image.NodeImage;
import io.stoker.model.image.WorkerImage;
import io.stoker.model.worker.WorkerState;
import io.stoker.protocol.proto.ResultFolder;
import io.stoker.protocol.proto.ResultPlan;
import io.stoker.protocol.proto.ResultRequest;
import io.stoker.protocol.result.ResultException;
import io.stoker.server.view.CheckpointCopies;
import io.stoker.server.view.Views;
import java.io.IOException;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Finds a job's checkpoint: in the nodes' stores, where it cannot change, or else where the job
/// has left it.
record CheckpointFolders(Views views, long jobId, long epoch, long step) {

    /// {@return its folders, each with the node that is asked for it}
    SequencedMap<ResultFolder, Integer> find(PartSources sources) throws ResultException {
        JobImage job = views.anyJob(jobId).orElseThrow(() -> gone("the job is forgotten"));
        // While a store still reads it, it may have an older one of the same step.
        SequencedMap<ResultFolder, Integer> stored =
                views.copies().resumeLate(jobId, step, 0, true)
                                instanceof CheckpointCopies.Resume.Wait
                        ? new LinkedHashMap<>()
                        : stored(job, sources);
        return stored.isEmpty() ? reported(job) : stored;
    }

    private ResultFolder.Builder folder() {
        return ResultFolder.newBuilder()
                .setKind(ResultFolder.Kind.CHECKPOINT)
                .setJobId(jobId)
                .setEpoch(epoch)
                .setStep(step);
    }

    private Stream<Allocation> workers(JobImage job) {
        return job.attempts().stream()
                .filter(attempt -> attempt.epoch() == epoch)
                .flatMap(attempt -> attempt.workers().stream())
                .filter(worker -> worker.startedAt() != 0 && worker.state() != WorkerState.SPARE)
                .map(WorkerImage::allocation);
    }

    /// Nodes no longer list the checkpoints of an ended job, so they are asked.
    private SequencedMap<ResultFolder, Integer> stored(JobImage job, PartSources sources) {
        List<Integer> nodes =
                Stream.concat(
                                workers(job).map(Allocation::nodeId),
                                views.copies().nodes(jobId, epoch, step).stream()
                                        .flatMap(name -> views.nodeByName(name).stream())
                                        .map(NodeImage::id))
                        .distinct()
                        .filter(new ResultViews(views)::isUp)
                        .toList();
        var holders = new LinkedHashMap<ResultFolder, Integer>();
        for (int node : nodes) {
            try {
                sources.<ResultPlan>ask(
                                node,
                                jobId,
                                one ->
                                        one.ask(
                                                ResultRequest.newBuilder().setKept(folder()),
                                                ResultPlan.parser()))
                        .getLayersList()
                        .forEach(layer -> holders.putIfAbsent(layer.getFolder(), node));
            } catch (IOException silent) {
                // Another node may have a copy.
            }
        }
        var parts = new TreeMap<Integer, ResultFolder>();
        holders.keySet().stream()
                .sorted(Comparator.comparingLong(ResultFolder::getSubmittedAt))
                .forEach(one -> parts.put(one.getPart(), one));
        holders.keySet()
                .removeIf(one ->
                        one.getParts() != parts.size() || !one.equals(parts.get(one.getPart())));
        return holders.size() == parts.size() ? holders : new LinkedHashMap<>();
    }

    private SequencedMap<ResultFolder, Integer> reported(JobImage job) throws ResultException {
        Checkpoints.Saved saved =
                job.checkpoints()
                        .newest()
                        .filter(one -> one.epoch() == epoch && one.step() == step)
                        .orElseThrow(() -> gone("a newer checkpoint has replaced it"));
        CheckpointReport last =
                job.checkpoints().heard().reversed().stream()
                        .map(Checkpoints.Heard::report)
                        .filter(CheckpointReport::saved)
                        .findFirst()
                        .orElse(null);
        boolean hasParts = last != null && last.parts() > 1;
        // The state has only the first part's path, and the last one's.
        if (saved.path().isEmpty()
                || last != null && hasParts && !last.path().equals(saved.path())) {
            throw new ResultException(
                    ResultException.Kind.AWAY,
                    "no node that is up keeps all of it; `stoker job %d` says where it was saved"
                            .formatted(jobId));
        }
        boolean spread = hasParts && job.spec().checkpoint().path().isEmpty();
        var folders = new LinkedHashMap<ResultFolder, Integer>();
        workers(job)
                .filter(one ->
                        (spread || one.nodeId() == saved.nodeId())
                                && !folders.containsValue(one.nodeId()))
                .forEachOrdered(one ->
                        folders.put(
                                folder().setPath(saved.path())
                                        .setMember(one.rank())
                                        .setRank(one.rank())
                                        .build(),
                                one.nodeId()));
        if (folders.isEmpty()) {
            throw gone("the attempt that saved it is forgotten");
        }
        return folders;
    }

    private static ResultException gone(String why) {
        return new ResultException(ResultException.Kind.GONE, why);
    }
}
