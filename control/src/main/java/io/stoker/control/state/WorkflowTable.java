package io.stoker.control.state;

import io.stoker.model.event.WorkflowEvent;
import io.stoker.model.workflow.WorkflowRun;
import java.util.Collections;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The runs of workflows, by the number of their first job.
public final class WorkflowTable extends ResourceTable<Long, WorkflowRun> {
    private final TreeSet<Long> ids = new TreeSet<>();

    /// The jobs of the steps that are rolling out a service.
    private final TreeSet<Long> rollingOut = new TreeSet<>();

    /// Set in a copy that looks ahead, which runs no services.
    boolean assumesRollouts;

    WorkflowTable() {
        super(WorkflowRun.class, WorkflowRun.KIND);
    }

    @Override
    Long key(String id) {
        return Long.valueOf(id);
    }

    @Override
    void store(ClusterState state, WorkflowRun run) {
        super.store(state, run);
        ids.add(run.id());
        rollingOut.subSet(run.id(), true, run.steps().getLast().jobId(), true).clear();
        run.steps().stream()
                .filter(WorkflowRun.Step::isRollingOut)
                .forEach(step -> rollingOut.add(step.jobId()));
    }

    void evolve(ClusterState state, WorkflowEvent event) {
        switch (event) {
            case WorkflowEvent.RunChanged e -> store(state, e.run());
            case WorkflowEvent.RunForgotten e -> {
                remove(e.run().id());
                ids.remove(e.run().id());
            }
            case WorkflowEvent.TasksReopened e -> ArrayEvolver.restReopened(state, e.arrayId());
        }
    }

    /// {@return the run that has this job or task}
    public @Nullable WorkflowRun runOf(long jobId) {
        return ids.floor(jobId) instanceof Long id
                        && get(id) instanceof WorkflowRun run
                        && jobId <= run.steps().getLast().jobId() + run.steps().getLast().tasks()
                ? run
                : null;
    }

    public SortedSet<Long> rollingOut() {
        return Collections.unmodifiableSortedSet(rollingOut);
    }

    /// {@return whether a rollout counts as complete as soon as it may begin}
    public boolean assumesRollouts() {
        return assumesRollouts;
    }
}
