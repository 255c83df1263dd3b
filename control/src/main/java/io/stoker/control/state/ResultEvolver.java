package io.stoker.control.state;

import io.stoker.control.bounds.Limits;
import io.stoker.model.DependencyRules;
import io.stoker.model.InputRules;
import io.stoker.model.InputRulesBuilder;
import io.stoker.model.JobSpec;
import io.stoker.model.JobState;
import io.stoker.model.event.Event;
import io.stoker.model.feature.JobInputs;
import io.stoker.model.image.AssumedResult;
import io.stoker.model.level.ClusterFeature;
import io.stoker.model.node.NodeState;
import io.stoker.model.result.InputResults;
import io.stoker.model.result.JobResult;
import io.stoker.model.result.NamedInputs;
import io.stoker.model.result.Part;
import io.stoker.model.result.Place;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;

/// Keeps the runs of results, and the inputs of jobs, in line with the events of those jobs.
public final class ResultEvolver {

    private ResultEvolver() {}

    public static boolean isUp(ClusterState state, int nodeId) {
        return state.node(nodeId) instanceof Node node && node.state == NodeState.UP;
    }

    public static Place placeOf(ClusterState state, int nodeId) {
        return state.knownNode(nodeId) instanceof Node node
                ? Place.of(nodeId, node.spec)
                : new Place(nodeId, "");
    }

    /// {@return the job's record, or the one that it gets with its first file}
    public static JobResult resultOf(ClusterState state, Job job) {
        if (state.results.get(job.id) instanceof JobResult known) {
            return known;
        }
        JobResult first = JobResult.empty(job.id, job.spec, job.submittedAt);
        return job.state.terminal() ? first.ended(job.state) : first;
    }

    static void changed(ClusterState state, JobResult result) {
        state.results.store(state, result);
        removeIfUnused(state, result);
        if (state.results.size() > Limits.RESULTS_KEPT) {
            // The history still names the nodes of files that have not moved.
            state.results.values().stream()
                    .filter(one -> state.jobs.get(one.jobId()) == null)
                    .filter(one ->
                            one.parts()
                                    .allMatch(part ->
                                            List.of(part.id().origin()).containsAll(part.places())))
                    .filter(one -> state.results.readersOf(state, one).isEmpty())
                    .findFirst()
                    .ifPresent(oldest -> state.results.remove(oldest.jobId()));
        }
    }

    /// A record without files stays while it can explain that to its job or to a reader.
    private static void removeIfUnused(ClusterState state, JobResult result) {
        boolean unused =
                !result.hasFiles()
                        && state.jobs.get(result.jobId()) == null
                        && state.results.readersOf(state, result).isEmpty();
        if (unused) {
            state.results.remove(result.jobId());
        }
    }

    static void forgotten(ClusterState state, Job job) {
        if (!state.results.isEmpty() && state.results.get(job.id) instanceof JobResult result) {
            removeIfUnused(state, result);
        }
    }

    static void finished(ClusterState state, Job job) {
        state.results.refreshReader(job);
        if (state.results.isEmpty() || !(state.results.get(job.id) instanceof JobResult result)) {
            return;
        }
        JobResult ended = result.ended(job.state);
        // With all required outputs, what only a lost node had is not missed.
        if (job.state == JobState.COMPLETED && !job.spec.results().promised().isEmpty()) {
            var members = new TreeSet<Integer>();
            job.attempts.getLast().members().forEach(one -> members.add(one.allocation.nodeId()));
            ended =
                    ended.withRun(
                            ended.current()
                                    .withoutMissing(id -> members.contains(id) || isUp(state, id)));
        }
        state.results.store(state, ended);
    }

    /// The new run begins with the earlier files, unless [#restarted] follows.
    static void reopened(ClusterState state, Job job) {
        state.results.refreshReader(job);
        beginRun(state, job, true);
    }

    static void restarted(ClusterState state, Job job) {
        beginRun(state, job, false);
    }

    private static void beginRun(ClusterState state, Job job, boolean resumes) {
        // A worker that is still stopping may report its files later.
        boolean mayHaveFiles =
                state.results.containsKey(job.id) || (job.holds() && keepsResults(state, job.spec));
        if (mayHaveFiles && job.tasks == null) {
            JobResult result = resultOf(state, job);
            List<Part> parts =
                    result.current().parts().stream()
                            .filter(part -> resumes && !part.places().isEmpty())
                            .toList();
            state.results.store(state, result.withNewRun(job.attemptCount + 1, parts));
        }
    }

    private static boolean keepsResults(ClusterState state, JobSpec job) {
        return state.has(ClusterFeature.SEALED_RESULTS) && JobInputs.hasOutputs(job);
    }

    /// {@return a new job, which remembers what its dependencies mean for its inputs}
    static JobSpec submitted(ClusterState state, JobSpec asked) {
        // The run of a schedule gets the versions that are the newest now.
        JobSpec job =
                InputRules.of(asked).named().isEmpty()
                        ? asked
                        : NamedInputs.fixed(asked, state.namedResults::named);
        return !job.inputs().isEmpty() && keepsResults(state, job)
                ? InputRules.bound(withOwnInputs(state, job))
                : job;
    }

    /// Another user's job gives only the order. As an input it would be an empty folder.
    private static JobSpec withOwnInputs(ClusterState state, JobSpec job) {
        List<Long> own = job.inputs().stream().filter(id -> mayRead(state, job, id)).toList();
        if (own.size() == job.inputs().size()) {
            return job;
        }
        List<InputRules.Keyed> keyed =
                InputRules.of(job).keyed().stream()
                        .map(one ->
                                new InputRules.Keyed(
                                        one.key(), own.indexOf(job.inputs().get(one.place()))))
                        .filter(one -> one.place() >= 0)
                        .toList();
        return InputRulesBuilder.builder(InputRules.of(job))
                .keyed(keyed)
                .build()
                .applyTo(job)
                .withInputs(own);
    }

    /// A result can outlast its job's place in the state.
    private static boolean mayRead(ClusterState state, JobSpec reader, long input) {
        return Optional.ofNullable(state.jobs.get(input))
                .map(job -> job.spec.user())
                .or(() -> state.results.of(input).findFirst().map(JobResult::user))
                .map(owner -> InputResults.mayRead(reader.user(), owner))
                .orElse(true);
    }

    /// {@return the job with other dependencies} Its inputs are the jobs that satisfy them.
    static JobSpec withDependencies(
            ClusterState state, JobSpec job, Event.DependenciesChanged change) {
        JobSpec next = withInputsOf(state, job, change);
        return change.by().isEmpty() && job.dependencies().has(DependencyRules.Kind.BEST)
                ? ArrayEvolver.withBestTasks(state, job.dependencies(), next)
                : next;
    }

    private static JobSpec withInputsOf(
            ClusterState state, JobSpec job, Event.DependenciesChanged change) {
        JobSpec next = job.withDependencies(change.dependencies());
        if (!keepsResults(state, job) || InputRules.of(job).none()) {
            return next;
        }
        if (!change.by().isEmpty()) {
            JobSpec other = next.withInputs(change.dependencies().endedJobs());
            // The places of keyed inputs are those of the earlier dependencies.
            return InputRules.bound(
                    withOwnInputs(
                            state,
                            InputRulesBuilder.builder(InputRules.of(other))
                                    .awaited(0)
                                    .keyed(List.of())
                                    .build()
                                    .applyTo(other)));
        }
        if (!job.dependencies().any() || !change.dependencies().isNone()) {
            return next;
        }
        var inputs = new ArrayList<>(job.inputs());
        inputs.removeIf(id ->
                job.dependencies().conditions().stream()
                        .noneMatch(one -> one.jobId() == id && isSatisfiedByEnd(state, one)));
        return next.withInputs(inputs);
    }

    private static boolean isSatisfiedByEnd(ClusterState state, DependencyRules.Condition one) {
        return state.jobs.get(one.jobId()) instanceof Job other
                && other.over()
                && !one.lost(Optional.of(other.state));
    }

    static void awaited(ClusterState state, Job job, long input) {
        JobEvolver.respecify(
                state, job, InputRules.of(job.spec).withAwaited(input).applyTo(job.spec));
        state.results.refreshReader(job);
    }

    /// Gives the jobs of release 0.5.0 their records. Called before the state has the level.
    static void levelRises(ClusterState state, int level) {
        if (state.has(ClusterFeature.SEALED_RESULTS)
                || !ClusterFeature.SEALED_RESULTS.isOn(level)) {
            return;
        }
        state.jobs.forEach(job -> {
            if (JobInputs.hasOutputs(job.spec)) {
                JobResult result =
                        AssumedResult.of(job.image(List.of()), id -> placeOf(state, id))
                                .withParts(
                                        part -> Optional.of(part).filter(_ -> exists(state, part)));
                if (result.hasFiles()) {
                    state.results.store(state, result);
                }
                bindStored(state, job);
            }
        });
    }

    private static boolean exists(ClusterState state, Part part) {
        Place origin = part.id().origin();
        return !origin.isNodeDisk() || state.node(origin.nodeId()) != null;
    }

    /// The conditions that were struck off are gone, so an input that has failed was optional.
    private static void bindStored(ClusterState state, Job job) {
        if (job.spec.inputs().isEmpty()) {
            return;
        }
        InputRules open = InputRules.of(InputRules.bound(job.spec));
        var optional = new TreeSet<>(open.optional());
        for (long id : job.spec.inputs()) {
            if (!job.spec.dependencies().endedJobs().contains(id)
                    && state.jobs.get(id) instanceof Job input
                    && input.state.terminal()
                    && input.state != JobState.COMPLETED) {
                optional.add(id);
            }
        }
        InputRules rules = InputRulesBuilder.builder(open).optional(List.copyOf(optional)).build();
        JobEvolver.respecify(state, job, withOwnInputs(state, rules.applyTo(job.spec)));
    }
}
