package io.stoker.server.api.job;

import static io.stoker.server.api.resource.EventText.of;
import static io.stoker.server.api.resource.EventText.tail;

import io.stoker.model.Cause;
import io.stoker.model.JobState;
import io.stoker.model.TimeRules;
import io.stoker.model.WorkerExit;
import io.stoker.model.capacity.Allocation;
import io.stoker.model.checkpoint.CheckpointReport;
import io.stoker.model.checkpoint.Checkpoints;
import io.stoker.model.checkpoint.SaveReason;
import io.stoker.model.event.CheckpointsDiscarded;
import io.stoker.model.event.Event;
import io.stoker.model.event.FailingNodesChanged;
import io.stoker.model.event.InputAwaited;
import io.stoker.model.event.PodEvent;
import io.stoker.model.event.ReplacementEvent;
import io.stoker.model.event.TrialReported;
import io.stoker.model.event.UseEvent;
import io.stoker.model.plan.Promise;
import io.stoker.model.reason.ReasonText;
import io.stoker.model.recovery.Recovery;
import io.stoker.model.text.Plural;
import io.stoker.server.api.job.event.PodEvents;
import io.stoker.server.api.job.event.ReplacementEvents;
import io.stoker.server.api.resource.EventText;
import io.stoker.server.api.resource.Names;
import io.stoker.server.http.Json;
import io.stoker.server.view.Ranks;
import io.stoker.server.view.Views;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.StringJoiner;
import java.util.function.LongFunction;

/// The events of jobs, as sentences and fields.
final class JobEvents {
    private static final int MAX_NODE_IDS = 64;
    private static final int MAX_NAMED_RANKS = 4;

    private JobEvents() {}

    static EventText describe(Event.KeyEvent event, Views views) {
        return switch (event) {
            case Event.KeyUsed e ->
                    of(
                            "idempotency key recorded for %s",
                            e.jobId() == 0 ? "a schedule" : Names.job(views, e.jobId()));
            case Event.KeyForgotten _ -> of("an idempotency key expired");
        };
    }

    static EventText describe(Event.JobEvent event, Views views) {
        String job = Names.job(views, event.jobId());
        LongFunction<Ranks> ranks = epoch -> Ranks.of(views, event.jobId(), epoch);
        return switch (event) {
            case Event.JobSubmitted e -> submitted(e);
            case Event.TaskDiverged e ->
                    of("%s is now tracked as a separate task of array %d", job, e.arrayId())
                            .with("arrayId", e.arrayId());
            case Event.JobHeld e -> of("%s is held by %s", job, e.by()).by(e.by());
            case Event.JobReleased e -> of("%s was released by %s", job, e.by()).by(e.by());
            case Event.JobResumed _ -> of("%s may start again", job);
            case Event.PriorityChanged e -> priorityChanged(job, e);
            case Event.TimeLimitChanged e -> limitChanged(job, e);
            case Event.QueueOfJobChanged e -> queueChanged(job, e);
            case Event.NodeSelectorChanged e -> selectorChanged(job, e);
            case FailingNodesChanged e -> failing(job, e, views);
            case Event.RefusedNodesChanged e -> refused(job, e, views);
            case Event.JobRightSized e -> rightSized(job, e);
            case Event.RecoveryChosen e -> recovery(job, e);
            case PodEvent e -> PodEvents.describe(job, e, views);
            case Event.GraceSkipped e ->
                    EventText.of("%s is killed without a grace period by %s", job, e.by())
                            .by(e.by());
            case Event.JobReopened e -> reopened(job, e.by());
            case Event.JobAmended e -> amended(job, e);
            case Event.JobScaled e -> scaled(job, e);
            case Event.DependenciesChanged e -> dependencies(job, e);
            case Event.GangClaimed e -> claimed(job, e.workers());
            case Event.ClaimDropped e ->
                    of("resources are no longer reserved for %s%s", job, tail(e.reason()))
                            .with("reason", e.reason());
            case Event.DeadlinePromised e ->
                    promise("%s will end by %s: its deadline is guaranteed", job, e.promise());
            case Event.DeadlineAtRisk e -> atRisk(job, e.promise());
            case Event.GangPlaced e -> placed(job, e);
            case Event.GangGrown e -> grown(job, e, ranks.apply(e.epoch()));
            case Event.GangShrunk e -> shrunk(job, e, ranks.apply(e.epoch()));
            case ReplacementEvent e -> ReplacementEvents.describe(job, e);
            case Event.WorkerStarted e ->
                    did(job, "runs", ranks.apply(e.epoch()), e.epoch(), e.rank());
            case Event.JobStarted e ->
                    of("%s runs, attempt %d", job, e.attempt()).with("attempt", e.attempt());
            case Event.WorkerExited e -> exited(job, e, ranks.apply(e.epoch()));
            case Event.CheckpointReported e -> reported(job, e, ranks.apply(e.epoch()));
            case Event.CheckpointAsked e -> asked(job, e.asked());
            case CheckpointsDiscarded e -> discarded(job, e);
            case Event.CheckpointMissed e -> missed(job, e.asked());
            case UseEvent e -> use(job, e);
            case InputAwaited e -> awaited(job, e.input());
            case TrialReported e -> of("%s reported to its search", job);
            case Event.StragglerFound e -> straggler(job, e, ranks.apply(e.epoch()));
            case Event.AttemptEnded e -> ended(job, e);
            case Event.AllocationReleased e ->
                    did(job, "released its resources", ranks.apply(e.epoch()), e.epoch(), e.rank());
            case Event.JobRequeued e -> requeued(job, e);
            case Event.JobFinished e -> finished(job, e);
            case Event.JobForgotten e ->
                    of("job %d was dropped from the list of recently finished jobs", e.jobId());
        };
    }

    private static EventText rightSized(String job, Event.JobRightSized e) {
        return of("%s changes %s: %s", job, e.size().changesFrom(e.before()), e.reason());
    }

    private static EventText awaited(String job, long input) {
        if (input < 0) {
            return of("%s waits for a copy of a named result", job);
        }
        return input == 0
                ? of("%s can read its inputs again", job)
                : of("%s waits for a missing part of job %d's result", job, input)
                        .with("input", input)
                        .warning(true);
    }

    private static EventText reopened(String job, String by) {
        return of("%s waits to run again, requeued by %s", job, by).by(by);
    }

    private static EventText amended(String job, Event.JobAmended e) {
        String keys = String.join(", ", e.changes().keySet());
        return of("%s was changed by %s: %s", job, e.by(), keys).by(e.by());
    }

    private static EventText limitChanged(String job, Event.TimeLimitChanged e) {
        return EventText.of(
                        "%s has the time limit %s, set by %s",
                        job, TimeRules.limitText(e.limitMillis()), e.by())
                .by(e.by());
    }

    private static EventText queueChanged(String job, Event.QueueOfJobChanged e) {
        return EventText.of("%s was moved to queue %s by %s", job, e.queue(), e.by()).by(e.by());
    }

    private static EventText priorityChanged(String job, Event.PriorityChanged e) {
        return of("%s has priority %d, set by %s", job, e.priority(), e.by())
                .with("priority", e.priority())
                .by(e.by());
    }

    private static EventText refused(String job, Event.RefusedNodesChanged e, Views views) {
        List<String> nodes = e.nodeIds().stream().map(id -> Names.node(views, id)).toList();
        return nodes.isEmpty()
                ? of("%s may try the nodes that lacked its account again", job)
                : of(
                                "%s stays off %s, where its user has no account",
                                job, String.join(", ", nodes))
                        .with("retryAt", Json.time(e.retryAt()));
    }

    private static EventText failing(String job, FailingNodesChanged e, Views views) {
        List<String> nodes = e.nodeIds().stream().map(id -> Names.node(views, id)).toList();
        return nodes.isEmpty()
                ? of("%s may try all nodes again", job)
                : of(
                                "%s stays off %s, where it or similar work could not run",
                                job, String.join(", ", nodes))
                        .with("retryAt", Json.time(e.retryAt()));
    }

    private static EventText selectorChanged(String job, Event.NodeSelectorChanged e) {
        return of(
                        "%s%s may use %.200s, set by %s",
                        e.role().isEmpty() ? "" : "role " + e.role() + " of ",
                        job,
                        e.selector().isEmpty() ? "any node" : e.selector(),
                        e.by())
                .by(e.by());
    }

    private static EventText recovery(String job, Event.RecoveryChosen e) {
        var costs = new LinkedHashMap<String, Long>();
        var words = new StringJoiner(", ");
        for (Recovery.Option option : e.recovery().options()) {
            costs.put(option.strategy().word(), option.lostGpuSeconds());
            words.add(option.strategy().word() + " " + option.lostGpuSeconds());
        }
        String chosen = e.recovery().chosen().word();
        return of(
                        "recovery of %s: %s; expected lost GPU-seconds: %s",
                        job, chosen, words.toString())
                .with("epoch", e.epoch())
                .with("strategy", chosen)
                .with("lostGpuSeconds", costs);
    }

    private static EventText submitted(Event.JobSubmitted e) {
        return of("job %d (%s) was submitted to %s", e.jobId(), e.spec().name(), e.spec().queue())
                .with("queue", e.spec().queue())
                .with("pausedUntil", Json.time(e.pausedUntil()));
    }

    private static EventText scaled(String job, Event.JobScaled e) {
        EventText text =
                e.workers() == 0
                        ? of("the scheduler chooses the size of %s again", job)
                        : of(
                                "%s is scaled to %s, set by %s",
                                job, Plural.of(e.workers(), "worker"), e.by());
        return text.with("workers", e.workers()).by(e.by());
    }

    private static EventText dependencies(String job, Event.DependenciesChanged e) {
        String awaited = e.dependencies().text();
        return of(
                        "%s waits for %s",
                        job, e.dependencies().isNone() ? "no other job any more" : awaited)
                .with("dependencies", awaited)
                .by(e.by());
    }

    private static EventText claimed(String job, List<Allocation> workers) {
        return places(
                of(
                        "room for %s is reserved for %s until other jobs have left it",
                        Plural.of(workers.size(), "worker"), job),
                workers);
    }

    private static EventText placed(String job, Event.GangPlaced e) {
        EventText text =
                of(
                        "%s has its resources for attempt %d, %s",
                        job, e.attempt(), Plural.of(e.workers().size(), "worker"));
        return places(text.with("attempt", e.attempt()).with("epoch", e.epoch()), e.workers());
    }

    private static EventText places(EventText text, List<Allocation> workers) {
        return text.with("workers", workers.size())
                .with(
                        "nodeIds",
                        workers.stream()
                                .map(Allocation::nodeId)
                                .distinct()
                                .limit(MAX_NODE_IDS)
                                .toList());
    }

    private static EventText atRisk(String job, Promise promise) {
        String why =
                promise.endAt() == 0 ? "no start can be estimated" : "it is expected to end by %s";
        return promise("%s will miss its deadline: " + why, job, promise).warning(true);
    }

    private static EventText promise(String format, String job, Promise promise) {
        return of(format, job, Instant.ofEpochMilli(promise.endAt()))
                .with("startsBy", Json.time(promise.startAt()))
                .with("endsBy", Json.time(promise.endAt()));
    }

    private static EventText grown(String job, Event.GangGrown e, Ranks ranks) {
        List<Integer> joining = e.joining().stream().map(Allocation::rank).toList();
        return resized(ranks.replaceable() ? "%s starts %s" : "%s grows by %s", job, joining, ranks)
                .with("epoch", e.epoch())
                .with("joining", joining);
    }

    private static EventText shrunk(String job, Event.GangShrunk e, Ranks ranks) {
        return resized(
                        ranks.replaceable() ? "%s removes %s" : "%s shrinks by %s",
                        job,
                        e.leaving(),
                        ranks)
                .with("epoch", e.epoch())
                .with("leaving", e.leaving());
    }

    private static EventText resized(
            String format, String job, List<Integer> members, Ranks ranks) {
        return of(
                format,
                job,
                ranks.replaceable() && members.size() <= MAX_NAMED_RANKS
                        ? String.join(", ", members.stream().map(ranks::name).toList())
                        : Plural.of(members.size(), "worker"));
    }

    private static EventText did(String job, String what, Ranks ranks, long epoch, int member) {
        return worker(of("%s of %s %s", ranks.name(member), job, what), ranks, epoch, member);
    }

    private static EventText worker(EventText text, Ranks ranks, long epoch, int member) {
        text.with("epoch", epoch).with("rank", ranks.rank(member));
        return ranks.replaceable() ? text.with("memberNumber", member) : text;
    }

    private static EventText exited(String job, Event.WorkerExited e, Ranks ranks) {
        WorkerExit exit = e.exit();
        return did(job, exitWords(exit), ranks, e.epoch(), e.rank())
                .with("exitCode", exit.code())
                .with("cause", exit.cause().name())
                .warning(exit.code() != 0);
    }

    /// Names the code once, although many messages name it too.
    static String exitWords(WorkerExit exit) {
        String code = "exit code " + exit.code();
        String remark = tail(exit.message().replace(" (" + code + ")", ""));
        return "exited with " + exit.code() + remark.replaceFirst("^: " + code + "\\b", "");
    }

    private static EventText reported(String job, Event.CheckpointReported e, Ranks ranks) {
        CheckpointReport report = e.report();
        return worker(of("%s", sentence(job, e, ranks)), ranks, e.epoch(), e.rank())
                .with("outcome", Json.lower(report.outcome()))
                .with("why", Json.lower(e.why()))
                .with("complete", e.complete())
                .with("step", CheckpointShape.step(report.step()))
                .with("path", Json.orNull(report.path()))
                .with("bytes", report.bytes())
                .with("tookSeconds", Json.secondsOrNull(report.tookMillis()))
                .warning(!report.saved());
    }

    /// @param job the job's number and name
    private static String sentence(String job, Event.CheckpointReported e, Ranks ranks) {
        CheckpointReport report = e.report();
        String step = report.step() < 0 ? "" : " of step " + report.step();
        return switch (report.outcome()) {
            case SAVED ->
                    report.parts() == 1
                            ? "%s saved a checkpoint%s%s"
                                    .formatted(
                                            job,
                                            step,
                                            e.why() == SaveReason.PERIODIC
                                                    ? ""
                                                    : ", " + e.why().words())
                            : "%s saved part %d of %d of a checkpoint%s%s"
                                    .formatted(
                                            job,
                                            report.part() + 1,
                                            report.parts(),
                                            step,
                                            e.complete() ? ", which is now complete" : "");
            case REFUSED ->
                    "rank %d of %s declined to save%s"
                            .formatted(ranks.rank(e.rank()), job, tail(report.message()));
            case FAILED ->
                    "a checkpoint of %s does not count%s".formatted(job, tail(report.message()));
            case UNANSWERED ->
                    "%s was asked to save and did not answer%s"
                            .formatted(job, tail(report.message()));
        };
    }

    private static EventText asked(String job, Checkpoints.Asked asked) {
        String by = asked.by().isEmpty() ? "" : ", by " + asked.by();
        return request(of("%s is asked to save %s%s", job, asked.why().words(), by), asked);
    }

    private static EventText discarded(String job, CheckpointsDiscarded e) {
        String left = e.step() < 0 ? "checkpoints" : "checkpoint of step " + e.step();
        return of("%s begins at the start, without its %s", job, left).by(e.by());
    }

    private static EventText missed(String job, Checkpoints.Asked asked) {
        EventText text = of("%s was asked to save %s and did not answer", job, asked.why().words());
        return request(text, asked).warning(true);
    }

    private static EventText request(EventText text, Checkpoints.Asked asked) {
        return text.with("why", Json.lower(asked.why()))
                .by(asked.by())
                .with("at", Json.time(asked.at()))
                .with("until", Json.time(asked.untilAt()));
    }

    private static EventText straggler(String job, Event.StragglerFound e, Ranks ranks) {
        double step = e.stepMicros() / 1e6;
        double median = e.medianMicros() / 1e6;
        String format =
                "rank %d of %s is slow: %.3g s for its part of a step, where the gang's median is %.3g s";
        return worker(
                        of(format, ranks.rank(e.rank()), job, step, median),
                        ranks,
                        e.epoch(),
                        e.rank())
                .with("stepSeconds", step)
                .with("medianSeconds", median)
                .warning(true);
    }

    private static EventText ended(String job, Event.AttemptEnded e) {
        return of("attempt %d of %s ended: %s%s", e.attempt(), job, e.cause(), tail(e.message()))
                .with("attempt", e.attempt())
                .with("epoch", e.epoch())
                .with("cause", e.cause().name());
    }

    private static EventText requeued(String job, Event.JobRequeued e) {
        return of("%s is back in its queue, because %s", job, because(e.cause()))
                .with("cause", e.cause().name())
                .with("retries", e.retries())
                .with("pausedUntil", Json.time(e.pausedUntil()))
                .warning(true);
    }

    private static String because(Cause cause) {
        return switch (cause) {
            case NODE -> "its node failed";
            case GPU -> "a GPU failed";
            case NETWORK -> "the network failed";
            case USER_ERROR -> "its program failed";
            case OUT_OF_MEMORY -> "it ran out of memory";
            case MISSING_OUTPUT -> "an output is missing";
            case HANG -> "it made no progress";
            case TIMEOUT, DEADLINE -> "it reached its time limit";
            case PREEMPTED -> "it was preempted";
            case MIGRATED -> "it moves to other nodes";
            case RESIZED -> "its size changes";
            case REQUEUED -> "it was requeued";
            case SUCCESS, CANCELLED, UNSCHEDULABLE -> "its attempt ended as " + cause;
        };
    }

    private static EventText finished(String job, Event.JobFinished e) {
        boolean completed = e.state() == JobState.COMPLETED;
        return of(
                        "%s %s%s",
                        job, completed ? "completed" : "ended as " + e.state(), tail(e.message()))
                .with("state", e.state().name())
                .with("cause", e.cause().name())
                .with("exitCode", e.exitCode())
                .error(!completed && e.state() != JobState.CANCELLED);
    }

    private static EventText use(String job, UseEvent event) {
        return switch (event) {
            case UseEvent.UseRecorded _ -> EventText.of("the measured use of %s was booked", job);
            case UseEvent.JobIdle e ->
                    EventText.of("%s is warned: %s", job, e.warning()).warning(true);
            case UseEvent.IdleWarningCleared _ -> EventText.of("%s no longer counts as idle", job);
            case UseEvent.WorkerGrown e ->
                    EventText.of(
                            "rank %d of %s grew to %s cores and %d MiB",
                            e.to().rank(),
                            job,
                            ReasonText.decimal(e.to().cpuMilli()),
                            e.to().memoryMib());
        };
    }
}
