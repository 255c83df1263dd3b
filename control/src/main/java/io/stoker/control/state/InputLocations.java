package io.stoker.control.state;

import io.stoker.model.ArrayRules;
import io.stoker.model.ArrayTask;
import io.stoker.model.JobSpec;
import io.stoker.model.feature.JobInputs;
import io.stoker.model.level.ClusterFeature;
import io.stoker.model.result.Place;
import io.stoker.scheduler.job.InputNodes;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Finds the nodes of a job's inputs in the attempts of the jobs that wrote them.
final class InputLocations implements InputNodes {

    /// Bounds the work for one placement: so many inputs and tasks, and so many nodes.
    private static final int MAX_LOOKUPS = 64;

    private final ClusterState state;

    InputLocations(ClusterState state) {
        this.state = state;
    }

    @Override
    public List<Integer> of(JobSpec job) {
        if (state.has(ClusterFeature.SEALED_RESULTS)) {
            return job.inputs().stream()
                    .limit(MAX_LOOKUPS)
                    .flatMap(id -> writers(id, job))
                    .limit(MAX_LOOKUPS)
                    .flatMap(id -> Stream.ofNullable(state.results.get(id)))
                    .flatMap(result -> result.current().needed())
                    .flatMap(part -> part.places().stream())
                    .filter(Place::isNodeDisk)
                    .limit(MAX_LOOKUPS)
                    .map(Place::nodeId)
                    .distinct()
                    .toList();
        }
        if (!state.has(ClusterFeature.INPUT_NODES) || !JobInputs.wasTakenToRead(job)) {
            return List.of();
        }
        return job.inputs().stream()
                .flatMap(id -> writers(id, job))
                .limit(MAX_LOOKUPS)
                .flatMap(id -> Stream.ofNullable(state.jobs.get(id)))
                .filter(writer -> !writer.attempts.isEmpty() && JobInputs.hasOutputs(writer.spec))
                .flatMap(writer -> writer.attempts.getLast().workers.stream())
                .limit(MAX_LOOKUPS)
                .map(worker -> worker.allocation.nodeId())
                .distinct()
                .toList();
    }

    /// A task that starts before the array has ended reads the task with its own index.
    private Stream<Long> writers(long id, JobSpec reader) {
        Job input = state.jobs.get(id);
        if (input == null || input.tasks == null) {
            return Stream.of(id);
        }
        ArrayRules rules = input.tasks.rules();
        int own = reader.task().map(task -> rules.placeOf(task.index())).orElse(-1);
        IntStream places =
                own >= 0 && !input.state.terminal()
                        ? IntStream.of(own)
                        : IntStream.range(0, Math.min(rules.count(), MAX_LOOKUPS));
        return places.mapToObj(place -> ArrayTask.numberOf(id, place));
    }
}
