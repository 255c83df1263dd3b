package io.stoker.server.result;

import io.stoker.model.edge.Frames;
import io.stoker.model.feature.JobInputs;
import io.stoker.model.image.AttemptImage;
import io.stoker.model.image.JobImage;
import io.stoker.model.image.WorkerImage;
import io.stoker.model.result.JobResult;
import io.stoker.model.result.Part;
import io.stoker.model.result.Place;
import io.stoker.model.result.RunResult;
import io.stoker.model.worker.WorkerState;
import io.stoker.protocol.files.ArchiveReader;
import io.stoker.protocol.files.FolderEntry;
import io.stoker.protocol.files.FrameOutput;
import io.stoker.protocol.proto.ResultFolder;
import io.stoker.protocol.proto.ResultLayer;
import io.stoker.protocol.proto.ResultManifest;
import io.stoker.protocol.proto.ResultRequest;
import io.stoker.protocol.result.MergedResult;
import io.stoker.protocol.result.ResultArchive;
import io.stoker.protocol.result.ResultException;
import io.stoker.server.port.Controller;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;

/// One look of a user at a job's result: its merged list of files, and their bytes. For one thread.
public final class ResultReading implements AutoCloseable {
    private final PartSources sources;
    private final Runnable release;
    private final ResultViews results;
    private final JobImage job;
    private final JobResult result;
    private final RunResult run;
    private final List<String> missing;
    private final List<String> skipped = new ArrayList<>();
    private MergedResult merged = new MergedResult(List.of(), List.of(), List.of());

    /// Reads the results of many jobs, one after the other, through one tunnel to each node.
    public static final class Series implements AutoCloseable {
        private final Controller controller;
        private final PartSources sources;

        public Series(Controller controller) {
            this.controller = controller;
            this.sources = new PartSources(controller);
        }

        /// {@return the same as [ResultReading#of]} Close it before the next is opened.
        public Optional<ResultReading> of(JobImage job, AttemptImage attempt) {
            return ResultReading.of(controller, job, attempt, sources, sources::forgetParts);
        }

        @Override
        public void close() {
            sources.close();
        }
    }

    private ResultReading(
            Controller controller,
            JobImage job,
            JobResult result,
            RunResult run,
            PartSources sources,
            Runnable release) {
        this.sources = sources;
        this.release = release;
        this.results = new ResultViews(controller.views());
        this.job = job;
        this.result = result;
        this.run = run;
        this.missing = new ArrayList<>(results.missing(run));
    }

    /// {@return the result of the run that this attempt ended, or has got to} There is none for an
    /// earlier attempt of a run, or while an agent of release 0.5.0 has a part: then one node is
    /// asked for its folders.
    public static Optional<ResultReading> of(
            Controller controller, JobImage job, AttemptImage attempt) {
        var sources = new PartSources(controller);
        return of(controller, job, attempt, sources, sources::close);
    }

    private static Optional<ResultReading> of(
            Controller controller,
            JobImage job,
            AttemptImage attempt,
            PartSources sources,
            Runnable release) {
        var results = new ResultViews(controller.views());
        JobResult result = results.of(job);
        Optional<RunResult> run = result.runOf(attempt.number());
        boolean isLast =
                attempt.number() == job.attemptCount()
                        || !result.runOf(attempt.number() + 1).equals(run);
        boolean oldAgent =
                Stream.concat(
                                run.stream()
                                        .flatMap(one -> one.parts().stream())
                                        .map(part -> part.id().origin().nodeId()),
                                attempt.workers().stream()
                                        .map(worker -> worker.allocation().nodeId()))
                        .anyMatch(results::hasOldAgent);
        return run.filter(_ -> isLast && !oldAgent && JobInputs.hasOutputs(job.spec()))
                .map(one ->
                        new ResultReading(controller, job, result, one, sources, release)
                                .list(attempt));
    }

    private ResultReading list(AttemptImage attempt) {
        var layers = new LinkedHashMap<ResultLayer, ResultManifest>();
        for (Part part : run.readable(results::isUp)) {
            ResultLayer layer = sources.add(result, part).build();
            try {
                layers.put(layer, sources.list(layer.getFolder(), ResultRequest.Listing.LIVE));
            } catch (IOException failed) {
                missing.add(
                        "the files of attempt %d cannot be read: %s"
                                .formatted(part.id().attempt(), ArchiveReader.describe(failed)));
            }
        }
        for (WorkerImage worker : attempt.workers()) {
            addWork(attempt, worker, layers);
        }
        layers.values().forEach(manifest -> skipped.addAll(manifest.getSkippedList()));
        try {
            merged = MergedResult.visible(layers);
        } catch (IOException malformed) {
            missing.add(ArchiveReader.describe(malformed));
        }
        return this;
    }

    /// Release 0.5.0 left these files in the worker's directory, and offered those of the first.
    private void addWork(
            AttemptImage attempt, WorkerImage worker, Map<ResultLayer, ResultManifest> layers) {
        int node = worker.allocation().nodeId();
        boolean runs =
                worker.state() == WorkerState.RUNNING || worker.state() == WorkerState.STOPPING;
        if (!results.isUp(node) || !runs && worker != attempt.workers().getFirst()) {
            return;
        }
        ResultFolder folder =
                ResultFolder.newBuilder()
                        .setKind(ResultFolder.Kind.WORK)
                        .setJobId(job.id())
                        .setEpoch(attempt.epoch())
                        .setMember(worker.allocation().rank())
                        .setRank(attempt.roster().rankOf(worker.allocation().rank()))
                        .setAttempt(attempt.number())
                        .setUnlessCollected(!worker.holding())
                        .build();
        try {
            layers.put(
                    sources.addWork(folder, node),
                    sources.list(folder, ResultRequest.Listing.LIVE));
        } catch (IOException failed) {
            if (runs) {
                missing.add(
                        "node %s: %s"
                                .formatted(
                                        results.name(new Place(node, "")),
                                        ArchiveReader.describe(failed)));
            }
        }
    }

    /// {@return what the result lacks now}
    public List<String> missing() {
        return missing;
    }

    /// Resumes the suspended nodes that have its missing parts.
    ///
    /// @return what to tell the user, if there are such nodes
    public Optional<String> resumeNodes(Controller controller) {
        return new SuspendedParts(results, controller).resume(job.id(), run);
    }

    /// {@return whether nothing is left of it}
    public boolean isGone() {
        return results.record(job.id())
                .flatMap(now -> now.runOf(run.firstAttempt()))
                .flatMap(RunResult::gone)
                .isPresent();
    }

    /// {@return the items at and below a path; all for the empty one}
    public List<MergedResult.Item> below(String path) {
        return merged.below(path);
    }

    /// Sends an archive as `DATA`, and then `EXIT` with notes.
    ///
    /// @param exact as in [ResultArchive]
    public void send(String path, boolean exact, Frames frames) throws IOException {
        write(path, exact, new FrameOutput(frames));
        Stream<String> notes =
                Stream.concat(
                                merged.notes().stream(),
                                missing.stream().map(why -> "the result is partial: " + why))
                        .map(note -> FolderEntry.deletion(note).word());
        frames.write(
                Frames.Type.EXIT,
                Stream.concat(skipped.stream().filter(one -> one.startsWith(path)), notes)
                        .limit(100)
                        .toArray(String[]::new));
    }

    private void write(String path, boolean exact, OutputStream out) throws IOException {
        var last = new AtomicReference<ResultFolder>();
        try {
            new ResultArchive(out, path, exact)
                    .write(
                            below(path),
                            (folder, files) -> {
                                last.set(folder);
                                return sources.read(folder, files);
                            });
        } catch (ResultException failed) {
            if (failed.kind() == ResultException.Kind.DAMAGED
                    && last.get() instanceof ResultFolder folder) {
                sources.dropDamaged(folder, String.valueOf(failed.getMessage()));
            }
            throw failed;
        }
    }

    @Override
    public void close() {
        release.run();
    }
}
