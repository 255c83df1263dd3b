package io.stoker.control.pool;

import io.stoker.control.state.ClusterState;
import io.stoker.control.state.Job;
import io.stoker.control.state.Node;
import io.stoker.control.state.ResultEvolver;
import io.stoker.model.InputRules;
import io.stoker.model.JobSpec;
import io.stoker.model.JobState;
import io.stoker.model.result.InputResults;
import io.stoker.model.result.NamedInputs;
import io.stoker.model.result.Part;
import io.stoker.model.result.Place;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The nodes of pools with `disksSurvive` that have the inputs of jobs which are ready to start.
/// One rule resumes them and keeps them up, so they cannot flap. It serves one step of the pools.
final class InputHolders {
    private final ClusterState state;
    private final List<PoolStep> steps;

    /// For each node, the first job that needs it. Made when it is first asked for.
    private @Nullable SortedMap<String, Long> readers;

    InputHolders(ClusterState state, List<PoolStep> steps) {
        this.state = state;
        this.steps = steps.stream().filter(step -> step.pool().spec().disksSurvive()).toList();
    }

    void resumeAwaited() {
        if (state.results().isAnyAwaited()) {
            steps.forEach(step -> step.resumeForInputs(readers()));
        }
    }

    /// {@return whether a job has yet to read from this node}
    boolean keeps(PoolStep step, String node) {
        return steps.contains(step)
                && (!state.namedResults().isEmpty()
                        || state.nodeId(node)
                                .flatMap(id -> state.results().on(id).findAny())
                                .isPresent())
                && readers().containsKey(node);
    }

    private SortedMap<String, Long> readers() {
        if (readers != null) {
            return readers;
        }
        var found = new TreeMap<String, Long>();
        @Nullable JobSpec previous = null;
        for (long id : state.results().readers()) {
            if (state.jobs().get(id) instanceof Job job
                    && isReady(job)
                    && (previous == null || !readAlike(previous, job.spec()))) {
                previous = job.spec();
                holders(job.spec()).forEach(node -> found.putIfAbsent(node, id));
            }
        }
        readers = found;
        return found;
    }

    /// A job that runs has its inputs. The pause before a retry is too short for a suspend.
    private boolean isReady(Job job) {
        return job.state() != JobState.RUNNING
                && job.heldBy().isEmpty()
                && job.spec().dependencies().isNone()
                && (job.pausedUntil() == 0 || job.cause() != null)
                && state.pausedBy(job.spec()).isEmpty();
    }

    /// Spares the tasks of an array a look at the same results.
    private static boolean readAlike(JobSpec one, JobSpec other) {
        return one.user().equals(other.user())
                && one.inputs().equals(other.inputs())
                && InputRules.of(one).equals(InputRules.of(other))
                && InputRules.of(one).byIndex().isEmpty();
    }

    /// {@return none if the job would wait even with all of them up}
    private List<String> holders(JobSpec reader) {
        var nodes = new TreeSet<String>();
        for (long id : reader.inputs()) {
            InputResults input = state.results().input(state, reader, id);
            for (Part part : input.sources().stream().flatMap(one -> one.run().needed()).toList()) {
                boolean missing = !part.isReadable(node -> ResultEvolver.isUp(state, node));
                List<Place> places = missing && !input.required() ? resumable(part) : part.places();
                Optional<String> holder = holder(places, missing);
                if (missing && input.required() && holder.isEmpty()) {
                    return List.of();
                }
                holder.ifPresent(nodes::add);
            }
        }
        for (InputRules.Named input : InputRules.of(reader).named()) {
            NamedInputs.find(input, reader, state.namedResults()::named)
                    .flatMap(one ->
                            holder(
                                    one.places(),
                                    !one.isReadable(id -> ResultEvolver.isUp(state, id))))
                    .ifPresent(nodes::add);
        }
        return List.copyOf(nodes);
    }

    private List<Place> resumable(Part part) {
        return part.places().stream()
                .filter(place -> state.pools().isResumable(state, place.nodeId()))
                .toList();
    }

    private Optional<String> holder(List<Place> places, boolean missing) {
        if (!places.stream().allMatch(Place::isNodeDisk)) {
            return Optional.empty();
        }
        return places.stream()
                .filter(place -> missing || ResultEvolver.isUp(state, place.nodeId()))
                .flatMap(place -> Optional.ofNullable(state.knownNode(place.nodeId())).stream())
                .filter(node -> steps.stream().anyMatch(step -> provides(step, node)))
                .map(node -> node.spec().name())
                .findFirst();
    }

    private boolean provides(PoolStep step, Node node) {
        String name = node.spec().name();
        return step.allows(name)
                && (ResultEvolver.isUp(state, node.id()) || !step.keptByOperator(node));
    }
}
