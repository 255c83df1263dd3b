package io.stoker.control.state;

import io.stoker.model.ArrayRules;
import io.stoker.model.InputRules;
import io.stoker.model.JobSpec;
import io.stoker.model.node.NodeState;
import io.stoker.model.result.InputResults;
import io.stoker.model.result.JobResult;
import io.stoker.model.result.LeavingNodes;
import io.stoker.model.result.Place;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import java.util.stream.Stream;

/// The records of jobs' results by job, and the unfinished jobs that read results.
public final class ResultTable extends ResourceTable<Long, JobResult> {

    private final TreeSet<Long> ids = new TreeSet<>();
    private final TreeMap<Integer, TreeSet<Long>> byNode = new TreeMap<>();
    private final TreeSet<Long> readers = new TreeSet<>();
    private final TreeSet<Long> awaiting = new TreeSet<>();

    ResultTable() {
        super(JobResult.class, JobResult.KIND);
    }

    @Override
    Long key(String id) {
        return Long.valueOf(id);
    }

    @Override
    void store(ClusterState state, JobResult result) {
        remove(result.jobId());
        super.store(state, result);
        ids.add(result.jobId());
        nodesOf(result)
                .forEach(node ->
                        byNode.computeIfAbsent(node, _ -> new TreeSet<>()).add(result.jobId()));
    }

    @Override
    void remove(Long id) {
        if (get(id) instanceof JobResult old) {
            nodesOf(old)
                    .forEach(node ->
                            byNode.computeIfPresent(
                                    node,
                                    (_, jobs) -> jobs.remove(id) && jobs.isEmpty() ? null : jobs));
            ids.remove(id);
            super.remove(id);
        }
    }

    private static Stream<Integer> nodesOf(JobResult result) {
        return result.parts().flatMap(part -> part.places().stream()).map(Place::nodeId);
    }

    /// {@return the results with a part on a node}
    public Stream<JobResult> on(int nodeId) {
        return records(byNode.getOrDefault(nodeId, new TreeSet<>()));
    }

    /// {@return a job whose result has a part only on this node, which still answers}
    public Optional<Long> onlyOn(ClusterState state, Node node) {
        if (node.state == NodeState.LOST
                || !byNode.containsKey(node.id) && state.namedResults.isEmpty()) {
            return Optional.empty();
        }
        Set<String> leaving = LeavingNodes.of(state.pools.values(), state.decommissions.values());
        IntPredicate stays =
                id ->
                        state.node(id) instanceof Node other
                                && other.state == NodeState.UP
                                && !leaving.contains(other.spec.name());
        return on(node.id)
                .filter(result -> result.parts().anyMatch(part -> part.dependsOn(node.id, stays)))
                .map(JobResult::jobId)
                .findFirst()
                .or(() ->
                        state.namedResults
                                .versions()
                                .filter(version -> version.dependsOn(node.id, stays))
                                .map(version -> version.from().jobId())
                                .findFirst());
    }

    private Stream<JobResult> records(Collection<Long> jobs) {
        return jobs.stream().flatMap(id -> Stream.ofNullable(get(id)));
    }

    /// {@return the result of a job, or those of an array's tasks}
    public Stream<JobResult> of(long jobId) {
        // Not a stream of the tail, which would count its elements first.
        return Stream.iterate(ids.ceiling(jobId), Objects::nonNull, ids::higher)
                .flatMap(id -> Stream.ofNullable(get(id)))
                .takeWhile(one -> one.jobId() == jobId || one.arrayId() == jobId);
    }

    /// {@return what a job gets as one of its inputs}
    public InputResults input(ClusterState state, JobSpec reader, long input) {
        Optional<ArrayRules> array =
                Optional.ofNullable(state.jobs.get(input)).flatMap(job -> job.spec.array());
        return InputResults.of(reader, input, of(InputResults.narrowed(reader, input, array)));
    }

    /// {@return the unfinished jobs that have inputs}
    public SortedSet<Long> readers() {
        return Collections.unmodifiableSortedSet(readers);
    }

    /// {@return the unfinished jobs that may read a result}
    public List<Long> readersOf(ClusterState state, JobResult result) {
        return readers.stream()
                .filter(id ->
                        state.jobs.get(id) instanceof Job reader
                                && (reader.spec.inputs().contains(result.jobId())
                                        || reader.spec.inputs().contains(result.arrayId())))
                .toList();
    }

    /// {@return the readers that wait for an input}
    public SortedSet<Long> awaiting() {
        return Collections.unmodifiableSortedSet(awaiting);
    }

    public boolean isAnyAwaited() {
        return !awaiting.isEmpty();
    }

    /// {@return whether a command can have consequences for a job's inputs}
    public boolean mayDelayReaders(ClusterState state) {
        return !readers.isEmpty() && !(isEmpty() && state.namedResults.isEmpty());
    }

    void refreshReader(Job job) {
        boolean reads = !job.spec.inputs().isEmpty() || !InputRules.of(job.spec).named().isEmpty();
        if (!job.state.terminal() && reads) {
            readers.add(job.id);
        } else if (!readers.isEmpty()) {
            readers.remove(job.id);
        }
        if (InputRules.of(job.spec).awaited() != 0 && readers.contains(job.id)) {
            awaiting.add(job.id);
        } else if (!awaiting.isEmpty()) {
            awaiting.remove(job.id);
        }
    }
}
