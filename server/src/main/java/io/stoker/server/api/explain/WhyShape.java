package io.stoker.server.api.explain;

import static io.stoker.api.ApiVersion.V1;

import io.stoker.api.explain.PolicySummary;
import io.stoker.api.explain.WaitReason;
import io.stoker.api.explain.Why;
import io.stoker.control.advice.Advice;
import io.stoker.control.forecast.StartEstimate;
import io.stoker.model.feature.RefusedNodes;
import io.stoker.model.image.AttemptImage;
import io.stoker.model.image.JobImage;
import io.stoker.model.pending.PendingReason;
import io.stoker.model.policy.PolicySpec;
import io.stoker.model.queue.QueueSpec;
import io.stoker.model.text.HostList;
import io.stoker.scheduler.cost.BetterHours;
import io.stoker.scheduler.explain.Standing;
import io.stoker.scheduler.reservation.NodeOwners;
import io.stoker.scheduler.running.UserAccounts;
import io.stoker.server.api.job.JobShape;
import io.stoker.server.api.job.Reasons;
import io.stoker.server.api.job.ReplacementShape;
import io.stoker.server.history.JobTimes;
import io.stoker.server.http.Json;
import io.stoker.server.port.Controller;
import io.stoker.server.view.DecisionId;
import io.stoker.server.view.Views;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// Why a job waits, or where it stands.
public final class WhyShape {

    private final Views views;
    private final long now;

    WhyShape(Controller controller) {
        this.views = controller.views();
        this.now = controller.now();
    }

    /// The three optional parts come from a fork of the state.
    Why why(
            JobImage job,
            Optional<Advice> advice,
            Optional<Standing> standing,
            Optional<StartEstimate> start) {
        boolean waits = JobShape.waits(job);
        PendingReason primary =
                waits
                        ? Advice.recounted(
                                Reasons.of(views, job),
                                advice.map(Advice::reasons).orElse(List.of()))
                        : new PendingReason.NotEvaluated();
        List<WaitReason> all = waits ? reasons(job, primary, advice) : List.of();
        return new Why(
                V1,
                "Why",
                job.id(),
                job.state().name(),
                waits && !job.blocked() ? Math.max(0, now - job.queuedAt()) / 1000.0 : 0.0,
                standing.map(WhyShape::position)
                        .or(() -> Optional.of(job).filter(JobShape::waits).map(this::position))
                        .orElse(null),
                waits ? all.getFirst() : null,
                all,
                (waits ? summary(primary, all.getFirst().message()) + refusal(job) : summary(job))
                        + guestNote(job)
                        + SharedCardNote.of(job, views)
                        + SilentNodes.note(job, views, now)
                        + SlowWorkerNote.of(job, views, now),
                views.decision(job.id()).map(DecisionId::toString).orElse(null),
                JobShape.deadline(job),
                advice.map(tried -> !tried.startsNow().isEmpty()).orElse(null),
                advice.map(tried -> AdviceShape.blockers(tried, views)).orElse(null),
                advice.map(AdviceShape::remedies).orElse(null),
                advice.map(AdviceShape::evaluated).orElse(null),
                job.attempts().stream()
                        .filter(attempt -> attempt.endedAt() != 0)
                        .map(WhyShape::ended)
                        .toList(),
                policy(views.policy()),
                standing.map(WhyShape::priority).orElse(null),
                start.filter(_ -> Reasons.foreseeable(views, job))
                        .map(one -> JobShape.estimate(one, now))
                        .orElse(null),
                waits
                        ? new UserShares(views, now)
                                .of(UserAccounts.Key.of(job.spec()))
                                .orElse(null)
                        : null);
    }

    /// {@return the scheduler's reason, followed by the others that the fork found}
    private List<WaitReason> reasons(JobImage job, PendingReason primary, Optional<Advice> advice) {
        String message =
                primary.message()
                        + FullDisks.note(primary, job.spec(), views.nodes())
                        + windowNote(primary);
        List<WaitReason> all = new ArrayList<>(List.of(new WaitReason(primary.code(), message)));
        advice.stream()
                .flatMap(tried -> tried.reasons().stream())
                .filter(more -> !more.code().equals(primary.code()))
                .forEach(more -> all.add(AdviceShape.reason(more)));
        return all;
    }

    private String guestNote(JobImage job) {
        if (job.liveAttempt().isEmpty() || !job.spec().preemption().preemptible()) {
            return "";
        }
        Set<String> nodes = new JobShape(views, now).nodeNames(job);
        for (QueueSpec queue : views.queues()) {
            if (!queue.owns().isEmpty() && !NodeOwners.includes(queue.name(), job.spec().queue())) {
                List<String> owned = new ArrayList<>(HostList.names(queue.owns()));
                owned.retainAll(nodes);
                if (!owned.isEmpty()) {
                    return "; queue %s owns %s, and this job is preempted when that queue needs it"
                            .formatted(queue.name(), HostList.of(owned));
                }
            }
        }
        return "";
    }

    /// A time limit helps only before a window begins.
    private String windowNote(PendingReason reason) {
        long beginsAt =
                switch (reason) {
                    case PendingReason.MaintenanceWindow window -> window.from();
                    case PendingReason.ReservedForOthers window -> window.from();
                    default -> 0;
                };
        return beginsAt > now
                ? "; a job that ends before it begins may start: set `time.limit` or `time.expected`"
                : "";
    }

    /// A mistyped path looks like a node's fault until the other nodes have had room to try it.
    private static String refusal(JobImage job) {
        return RefusedNodes.areFailing(job.spec()) && !job.attempts().isEmpty()
                ? "; last attempt: " + job.attempts().getLast().message()
                : "";
    }

    private static Why.HistoryEntry ended(AttemptImage attempt) {
        String cause = attempt.cause().map(Enum::name).orElse("unknown");
        String remark = attempt.message().isEmpty() ? "" : ", " + attempt.message();
        return new Why.HistoryEntry(
                Json.time(attempt.endedAt()),
                "attempt %d ended: %s%s".formatted(attempt.number(), cause, remark));
    }

    public static PolicySummary policy(PolicySpec policy) {
        return new PolicySummary(policy.order(), policy.place(), policy.strict());
    }

    private static Why.Priority priority(Standing standing) {
        return new Why.Priority(
                standing.order(),
                standing.ownOrder(),
                standing.priorityClass().name(),
                standing.priority(),
                standing.ageingMilli() / 1000.0,
                standing.shareMilli() / 1000.0,
                standing.shareCounts(),
                standing.totalMilli() / 1000.0);
    }

    private static Why.Position position(Standing standing) {
        return new Why.Position(standing.inQueue(), standing.overall(), standing.waiting());
    }

    // Counts the waiting jobs that the order in force puts first.
    private Why.Position position(JobImage job) {
        WaitingOrder order = new WaitingOrder(views, new UserShares(views, now));
        int inQueue = 1;
        int overall = 1;
        int waiting = 0;
        for (JobImage other : views.jobs()) {
            if (JobShape.waits(other) && other.spec().realm() == job.spec().realm()) {
                waiting++;
                if (order.compare(other, job) < 0) {
                    overall++;
                    inQueue += other.spec().queue().equals(job.spec().queue()) ? 1 : 0;
                }
            }
        }
        return new Why.Position(inQueue, overall, waiting);
    }

    private static String summary(PendingReason reason, String message) {
        boolean hasVerb =
                switch (reason) {
                    case PendingReason.Paused paused -> paused.backoff();
                    case PendingReason.MigrationInProgress move -> !move.moving().isEmpty();
                    case PendingReason.Dependency _,
                            PendingReason.DependencyNeverSatisfied _,
                            PendingReason.PreferredDomain _,
                            BetterHours _ ->
                            true;
                    default -> false;
                };
        return hasVerb ? message : "waits: " + message;
    }

    private String summary(JobImage job) {
        JobShape shape = new JobShape(views, now);
        String where = String.join(", ", shape.nodeNames(job).stream().limit(5).toList());
        return switch (job.state()) {
            case PENDING -> "waits";
            case SCHEDULED -> "has its resources on %s and starts".formatted(where);
            case RUNNING ->
                    "runs on %s for %.1f s, attempt %d%s"
                            .formatted(
                                    where,
                                    JobTimes.runMillis(job, now) / 1000.0,
                                    job.attemptCount(),
                                    job.liveAttempt()
                                            .map(live ->
                                                    new ReplacementShape(live, views, now)
                                                            .inProgress())
                                            .orElse(""));
            case COMPLETED ->
                    "completed after %.1f s".formatted(JobTimes.runMillis(job, now) / 1000.0);
            case FAILED, CANCELLED, TIMED_OUT, DEADLINE_MISSED, REJECTED ->
                    "ended as %s%s"
                            .formatted(
                                    job.state(),
                                    job.message().isEmpty() ? "" : ": " + job.message());
        };
    }
}
