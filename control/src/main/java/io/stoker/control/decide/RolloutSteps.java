package io.stoker.control.decide;

import io.stoker.control.state.ClusterState;
import io.stoker.control.state.Job;
import io.stoker.model.Cause;
import io.stoker.model.InputRules;
import io.stoker.model.InputRulesBuilder;
import io.stoker.model.JobSpec;
import io.stoker.model.JobState;
import io.stoker.model.ReplicaTemplate;
import io.stoker.model.VersionName;
import io.stoker.model.command.NamedResultCommand;
import io.stoker.model.command.Rejection;
import io.stoker.model.command.ServiceCommand;
import io.stoker.model.event.Event;
import io.stoker.model.result.JobResult;
import io.stoker.model.result.Provenance;
import io.stoker.model.result.Version;
import io.stoker.model.schedule.ScheduleSpec;
import io.stoker.model.service.Service;
import io.stoker.model.service.ServiceSpec;
import io.stoker.model.service.ServiceStatus;
import io.stoker.model.workflow.Workflow;
import io.stoker.model.workflow.WorkflowRun;
import io.stoker.model.workflow.WorkflowRun.Step;
import io.stoker.model.workflow.WorkflowRunStepBuilder;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/// A workflow's step that rolls out a service. Its job is that of the replicas with the label
/// [ReplicaTemplate#ROLLOUT]: it is never placed, but waits for dependencies, keeps its upload and
/// inputs from the clean-up, and ends with the rollout.
record RolloutSteps(WorkflowProgress progress, WorkflowRun run, int place, Job job) {
    private static final List<String> LABELS_OF_THE_STEP =
            List.of(ReplicaTemplate.ROLLOUT, Workflow.LABEL, WorkflowRun.LABEL, ScheduleSpec.LABEL);

    private static final int MAX_RESULT_NAME = 63;

    void advance() {
        Step step = run.steps().get(place);
        JobSpec spec = job.spec();
        if (step.isRollingOut()) {
            observe(step.service().orElseThrow().name(), step.revision());
        } else if (spec.dependencies().isNone() && InputRules.of(spec).awaited() == 0) {
            begin(step.service().orElseThrow());
        }
    }

    /// The submitter's rights were checked long before, so they are checked again.
    static Optional<Rejection> refuses(ClusterState state, ServiceSpec spec) {
        String user = spec.template().job().user();
        if (state.services().get(spec.name()) instanceof Service known) {
            if (!known.owner().equals(user)) {
                return Optional.of(
                        new Rejection.ServiceRefused(
                                "service %s belongs to another user; choose another name"
                                        .formatted(spec.name())));
            }
            if (known.exceedsOperatorBounds(spec.scaling().min(), spec.scaling().max())) {
                return Optional.of(
                        new Rejection.ServiceRefused(
                                "replicas: %s scaled service %s down; only operators scale it up"
                                        .formatted(known.scaledDownBy(), spec.name())));
            }
        }
        return ServiceDecisions.decide(
                        state,
                        new ServiceCommand.PutService(state.lastAt(), spec, user, Optional.empty()))
                .rejection();
    }

    private void begin(ServiceSpec service) {
        ClusterState state = progress.state();
        if (state.workflows().assumesRollouts()) {
            progress.end(job, JobState.COMPLETED, Cause.SUCCESS, "");
            return;
        }
        var named = new ArrayList<>(InputRules.of(job.spec()).named());
        Optional<Rejection> refusal = refuses(state, withInputs(service, named));
        for (InputRules.Keyed input : InputRules.of(job.spec()).keyed()) {
            refusal = refusal.or(() -> save(service, input, named));
        }
        if (refusal.isPresent()) {
            fail(refusal.get().message());
            return;
        }
        var put =
                new ServiceCommand.PutService(
                        progress.at(), withInputs(service, named), run.user(), Optional.empty());
        progress.apply().accept(ServiceDecisions.decide(state, put).events());
        int revision =
                Objects.requireNonNull(state.services().get(service.name())).status().target();
        progress.change(
                run.id(),
                place,
                step -> WorkflowRunStepBuilder.builder(step).revision(revision).build());
    }

    private ServiceSpec withInputs(ServiceSpec service, List<InputRules.Named> named) {
        var labels = new TreeMap<>(job.spec().labels());
        labels.keySet().removeAll(LABELS_OF_THE_STEP);
        JobSpec replica =
                InputRulesBuilder.builder(InputRules.DEFAULT)
                        .named(named)
                        .build()
                        .applyTo(
                                job.spec().toBuilder()
                                        .name(service.name())
                                        .labels(labels)
                                        .inputs(List.of())
                                        .build());
        return service.withTemplate(service.template().withJob(replica));
    }

    /// Replicas outlive the run and its nodes, so they read a named result: the one that the step
    /// has saved, or a new version of `SERVICE-KEY`.
    private Optional<Rejection> save(
            ServiceSpec service, InputRules.Keyed input, List<InputRules.Named> named) {
        ClusterState state = progress.state();
        long id = job.spec().inputs().get(input.place());
        int number =
                state.results().get(id) instanceof JobResult result ? result.current().number() : 1;
        JobSpec source =
                state.jobs().get(id) instanceof Job known
                        ? known.spec()
                        : JobSpec.named("job " + id).withQueue(job.spec().queue());
        String own = service.name() + "-" + input.key();
        var name =
                new VersionName(
                        run.user(),
                        source.results().name().isEmpty()
                                ? own.substring(0, Math.min(own.length(), MAX_RESULT_NAME))
                                : source.results().name(),
                        0);
        Optional<Version> saved =
                state.namedResults().named(name.id()).stream()
                        .flatMap(result -> result.shown().stream())
                        .filter(one ->
                                one.from().jobId() == id
                                        && one.from().run() == number
                                        && !one.isFailed())
                        .findFirst();
        if (saved.isPresent()) {
            named.add(new InputRules.Named(input.key(), name.withNumber(saved.get().number())));
            return Optional.empty();
        }
        Decision decision =
                NamedResultDecisions.decide(
                        state,
                        new NamedResultCommand.SaveResult(
                                progress.at(), name, Provenance.ofRun(id, source, number)));
        progress.apply().accept(decision.events());
        named.add(new InputRules.Named(input.key(), name.withNumber((int) decision.subject())));
        return decision.rejection();
    }

    private void observe(String name, int revision) {
        if (!(progress.state().services().get(name) instanceof Service service)) {
            fail("service %s was deleted".formatted(name));
            return;
        }
        ServiceStatus status = service.status();
        if (!status.rolloutError().isEmpty()) {
            fail("the rollout of service %s failed: %s".formatted(name, status.rolloutError()));
        } else if (status.target() != revision) {
            fail(
                    "service %s has changed to revision %d before revision %d was rolled out"
                            .formatted(name, status.target(), revision));
        } else if (status.stable() == revision
                || service.spec().scaling().max() == 0 && !status.canary().active()) {
            // A service that may have no replica starts none to wait for.
            progress.end(
                    job,
                    JobState.COMPLETED,
                    Cause.SUCCESS,
                    "service %s has revision %d".formatted(name, revision));
        }
    }

    private void fail(String why) {
        progress.end(job, JobState.FAILED, Cause.USER_ERROR, why);
    }

    /// {@return the events that return the service of a cancelled step to its stable revision}
    static List<Event> abort(ClusterState state, long at, WorkflowRun run, Step step) {
        return state.services().get(step.service().orElseThrow().name()) instanceof Service service
                        && service.status().target() == step.revision()
                        && service.status().canGoBack()
                ? new RevisionDecisions(state, service, at, run.user())
                        .rollback(service.status().stable())
                        .events()
                : List.of();
    }
}
