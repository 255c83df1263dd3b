package io.stoker.server.result;

import io.stoker.model.ArrayRules;
import io.stoker.model.InputRules;
import io.stoker.model.InputRulesBuilder;
import io.stoker.model.JobSpec;
import io.stoker.model.JobState;
import io.stoker.model.image.AssumedResult;
import io.stoker.model.image.JobImage;
import io.stoker.model.image.NodeImage;
import io.stoker.model.image.SurvivingDisks;
import io.stoker.model.image.WorkerImage;
import io.stoker.model.level.ClusterFeature;
import io.stoker.model.node.NodeState;
import io.stoker.model.result.InputResults;
import io.stoker.model.result.JobResult;
import io.stoker.model.result.NamedResult;
import io.stoker.model.result.Part;
import io.stoker.model.result.Place;
import io.stoker.model.result.RunResult;
import io.stoker.model.result.Version;
import io.stoker.protocol.proto.ResultFolder;
import io.stoker.protocol.result.ResultCodec;
import io.stoker.server.api.resource.Names;
import io.stoker.server.view.Views;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/// What the views say about results.
public record ResultViews(Views views) {

    /// {@return a job's record; if it has none, what may lie on the nodes where it ran}
    public JobResult of(JobImage job) {
        // From the level on, a job that is still in the state has a record as soon as it has files.
        boolean reported =
                views.has(ClusterFeature.SEALED_RESULTS) && views.job(job.id()).isPresent();
        return record(job.id())
                .orElseGet(() ->
                        reported
                                ? JobResult.empty(job.id(), job.spec(), job.submittedAt())
                                : AssumedResult.of(job, this::placeOf));
    }

    public Optional<JobResult> record(long jobId) {
        return views.resource(JobResult.KIND, jobId, JobResult.class);
    }

    /// @param id `OWNER/NAME`
    public Optional<NamedResult> named(String id) {
        return views.resource(NamedResult.KIND, id, NamedResult.class);
    }

    /// {@return the jobs from whose files a version is being made}
    public Set<Long> beingSaved() {
        return views.resources(NamedResult.KIND, NamedResult.class).stream()
                .flatMap(result -> result.versions().stream())
                .filter(version -> version.state() == Version.State.SAVING)
                .map(version -> version.from().jobId())
                .collect(Collectors.toSet());
    }

    /// {@return what a job gets as one of its inputs}
    public InputResults input(JobSpec reader, long input) {
        Optional<JobImage> named = views.anyJob(input);
        long id = InputResults.narrowed(reader, input, named.flatMap(job -> job.spec().array()));
        int tasks =
                named.filter(_ -> id == input)
                        .flatMap(job -> job.spec().array())
                        .map(ArrayRules::count)
                        .orElse(0);
        Stream<JobResult> results;
        if (named.isEmpty()) {
            results =
                    views.resources(JobResult.KIND, JobResult.class).stream()
                            .filter(one -> one.jobId() == input || one.arrayId() == input);
        } else {
            results =
                    LongStream.rangeClosed(id, id + tasks)
                            .boxed()
                            .flatMap(one ->
                                    (views.has(ClusterFeature.SEALED_RESULTS)
                                                    ? record(one)
                                                    : views.anyJob(one).map(this::of))
                                            .stream());
        }
        // Below the level, the state has not noted which inputs may have failed.
        boolean failed =
                !views.has(ClusterFeature.SEALED_RESULTS)
                        && named.filter(job ->
                                        job.state().terminal() && job.state() != JobState.COMPLETED)
                                .isPresent();
        return InputResults.of(
                failed
                        ? InputRulesBuilder.builder(InputRules.of(reader))
                                .optional(List.of(input))
                                .build()
                                .applyTo(reader)
                        : reader,
                input,
                results);
    }

    public boolean isUp(int nodeId) {
        return views.node(nodeId).filter(node -> node.state() == NodeState.UP).isPresent();
    }

    /// {@return whether a pool whose disks survive has merely suspended this node}
    boolean isSuspended(int nodeId) {
        return views.knownNode(nodeId).filter(disks()::isSuspended).isPresent();
    }

    /// {@return whether such a pool resumes it on demand}
    boolean isResumable(int nodeId) {
        return views.knownNode(nodeId).filter(disks()::isResumable).isPresent();
    }

    private SurvivingDisks disks() {
        return new SurvivingDisks(views.pools(), views.reservations());
    }

    Place placeOf(int nodeId) {
        return views.knownNode(nodeId)
                .map(node -> Place.of(nodeId, node.spec()))
                .orElse(new Place(nodeId, ""));
    }

    public boolean hasOldAgent(int nodeId) {
        return views.node(nodeId).filter(node -> Place.hasOldAgent(node.spec())).isPresent();
    }

    /// {@return a node that is up and sees this disk}
    Optional<Integer> nodeOf(Place place) {
        if (isUp(place.nodeId())
                && (place.isNodeDisk() || placeOf(place.nodeId()).isSameDisk(place))) {
            return Optional.of(place.nodeId());
        }
        return place.shared().isEmpty()
                ? Optional.empty()
                : views.nodes().stream()
                        .filter(node ->
                                node.state() == NodeState.UP
                                        && Place.of(node.id(), node.spec()).isSameDisk(place))
                        .map(NodeImage::id)
                        .findFirst();
    }

    public String name(Place place) {
        return place.isStore() ? "resultStore" : Names.node(views, place.nodeId());
    }

    /// {@return whether a worker may still write into a part}
    boolean isInUse(long jobId, Part part) {
        return views.job(jobId).stream()
                .flatMap(job -> job.attempts().stream())
                .filter(attempt -> attempt.number() == part.id().attempt())
                .flatMap(attempt -> attempt.workers().stream())
                .anyMatch(WorkerImage::holding);
    }

    /// {@return which files of a run cannot be read now, and why}
    public List<String> missing(RunResult run) {
        return missing(run, this::isUp);
    }

    /// @param isThere tests a node's number
    List<String> missing(RunResult run, IntPredicate isThere) {
        return run.missing(isThere).stream()
                .map(part ->
                        "the files of attempt %d on node %s %s"
                                .formatted(
                                        part.id().attempt(),
                                        name(
                                                part.places().isEmpty()
                                                        ? part.id().origin()
                                                        : part.places().getLast()),
                                        part.places().isEmpty()
                                                ? "are gone: " + part.gone()
                                                : "cannot be read until it is up"))
                .toList();
    }

    /// {@return a part as the node of one of its places knows it}
    static ResultFolder folder(JobResult result, Part part, Place place) {
        return ResultFolder.newBuilder()
                .setKind(
                        place.equals(part.id().origin())
                                ? ResultFolder.Kind.OUTPUTS
                                : ResultFolder.Kind.COPY)
                .setJobFolder(result.folder())
                .setRun(part.run())
                .setAttempt(part.id().attempt())
                .setDigest(part.seal().digest())
                .setJobId(result.jobId())
                .setSubmittedAt(result.submittedAt())
                .setOrigin(ResultCodec.encode(part.id().origin()))
                .setRank(part.ranks().getFirst())
                .build();
    }

    static Part.Id idOf(ResultFolder folder) {
        return new Part.Id(folder.getAttempt(), ResultCodec.decode(folder.getOrigin()));
    }

    /// {@return the place of a part that a node reads without the leader}
    static Optional<Place> localPlace(Part part, Place reader) {
        return part.places().stream()
                .filter(one ->
                        one.isSameDisk(reader)
                                || one.isNodeDisk() && one.nodeId() == reader.nodeId())
                .findFirst();
    }
}
