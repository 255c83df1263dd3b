package io.stoker.control.decide;

import io.stoker.control.bounds.Limits;
import io.stoker.control.state.ClusterState;
import io.stoker.model.JobSpec;
import io.stoker.model.command.Command;
import io.stoker.model.command.Rejection;
import io.stoker.model.event.Event;
import io.stoker.model.feature.ReservedNames;
import io.stoker.model.level.ClusterFeature;
import io.stoker.model.schedule.ScheduleImage;
import io.stoker.model.schedule.ScheduleSpec;
import io.stoker.model.workflow.Workflow;
import io.stoker.model.workflow.WorkflowRun;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Decisions about schedules. The state keeps each schedule's next due time, and a run moves it on:
/// so one due time makes one job, however many leaders propose it.
public final class ScheduleDecisions {

    private ScheduleDecisions() {}

    /// Answers with 1 when a schedule of this name is replaced, with 0 when it is new.
    static Decision put(ClusterState state, Command.PutSchedule c) {
        Optional<Decision> replayed = Keys.replayed(state, c.at(), c.idempotencyKey());
        if (replayed.isPresent()) {
            return replayed.get();
        }
        // The other checks only warn here, and decide at each run. Pausing always works.
        JobSpec job = c.schedule().job();
        boolean pauses =
                state.schedule(c.schedule().name())
                        .filter(old -> old.spec().withPaused(true).equals(c.schedule()))
                        .isPresent();
        Optional<Rejection> refusal =
                pauses
                        ? Optional.empty()
                        : c.schedule().jobs().stream()
                                .flatMap(one ->
                                        JobAdmission.queueRefuses(
                                                state, JobAdmission.withDefaults(state, one))
                                                .stream())
                                .findFirst();
        if (refusal.isPresent()) {
            return Decision.refused(refusal.get());
        }
        boolean replaces = state.schedules().containsKey(c.schedule().name());
        if (!replaces && state.schedules().size() >= Limits.MOST_SCHEDULES) {
            return Decision.refused(new Rejection.TooManySchedules(Limits.MOST_SCHEDULES));
        }

        refusal =
                UserShare.refuses(
                        state,
                        job.user(),
                        state.schedules().values(),
                        one -> one.spec().job().user(),
                        Limits.MOST_SCHEDULES,
                        "schedules");
        if (!replaces && refusal.isPresent()) {
            return Decision.refused(refusal.get());
        }
        var events = new ArrayList<Event>(2);
        events.add(new Event.ScheduleChanged(c.schedule(), c.nextAt(), c.by()));
        Keys.remember(state, c.at(), c.idempotencyKey(), 0, events);
        return Decision.done(events, replaces ? 1 : 0);
    }

    static Decision delete(ClusterState state, Command.DeleteSchedule c) {
        return state.schedules().containsKey(c.name())
                ? Decision.done(new Event.ScheduleDeleted(c.name(), c.by()))
                : Decision.refused(new Rejection.UnknownSchedule(c.name()));
    }

    static Decision run(ClusterState state, Command.RunSchedule c) {
        ScheduleImage schedule = state.schedules().get(c.name());
        if (schedule == null) {
            return Decision.refused(new Rejection.UnknownSchedule(c.name()));
        }
        if (schedule.spec().paused()) {
            return Decision.nothing("schedule %s is paused".formatted(c.name()));
        }
        boolean waited = schedule.waitingDueAt() != 0 && c.dueAt() == schedule.waitingDueAt();
        if (!waited && c.dueAt() != schedule.nextAt()) {
            return Decision.nothing(
                    "schedule %s: time %d was taken care of before".formatted(c.name(), c.dueAt()));
        }
        long nextAt = waited ? schedule.nextAt() : c.nextAt();
        if (!lastRunEnded(state, schedule)) {
            boolean waits = schedule.spec().overlap() == ScheduleSpec.Overlap.QUEUE;
            return waited
                    ? Decision.nothing("the last run of %s goes on".formatted(c.name()))
                    : skipped(c, nextAt, waits, "the last run has not ended");
        }
        return submit(state, c, schedule, nextAt);
    }

    private static Decision submit(
            ClusterState state, Command.RunSchedule c, ScheduleImage schedule, long nextAt) {
        JobSpec job =
                state.has(ClusterFeature.RESERVED_NAMES)
                        ? ReservedNames.ofScheduledRun(schedule.spec().job())
                        : schedule.spec().job();
        Decision made =
                schedule.spec().workflow().orElse(null) instanceof Workflow workflow
                        ? WorkflowDecisions.submit(
                                state,
                                new Command.SubmitWorkflow(c.at(), workflow, Optional.empty()))
                        : JobDecisions.submit(
                                state, new Command.SubmitJob(c.at(), job, Optional.empty()));
        if (made.events().isEmpty()) {
            String why = made.rejection().map(Rejection::message).orElse("no job was made");
            return skipped(c, nextAt, false, why);
        }
        var events = new ArrayList<>(made.events());
        events.add(new Event.ScheduleRan(c.name(), c.dueAt(), made.subject(), nextAt));
        return new Decision(
                List.copyOf(events), made.rejection(), made.subject(), false, made.refused());
    }

    private static Decision skipped(Command.RunSchedule c, long nextAt, boolean waits, String why) {
        return Decision.done(new Event.ScheduleSkipped(c.name(), c.dueAt(), nextAt, waits, why));
    }

    /// {@return whether nothing of the last run is left to wait for}
    public static boolean lastRunEnded(ClusterState state, ScheduleImage schedule) {
        return schedule.lastRun().stream()
                .flatMap(run ->
                        state.workflows().get(run.jobId()) instanceof WorkflowRun workflow
                                ? workflow.steps().stream().map(WorkflowRun.Step::jobId)
                                : Stream.of(run.jobId()))
                .flatMap(id -> Stream.ofNullable(state.jobs().get(id)))
                .allMatch(job ->
                        state.has(ClusterFeature.SCHEDULES_AWAIT_STOPS)
                                ? job.over()
                                : job.state().terminal());
    }
}
