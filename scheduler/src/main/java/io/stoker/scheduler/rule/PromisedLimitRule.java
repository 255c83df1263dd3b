package io.stoker.scheduler.rule;

import io.stoker.model.pending.PendingReason;
import io.stoker.model.queue.QueueSpec;
import io.stoker.scheduler.job.RunningGang;
import io.stoker.scheduler.reservation.PromisedPlace;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/// No job uses the part of its queue's limits, budgets and quota that a promised job under the same
/// limits will need. The other rules judge it as of the starts of those jobs.
final class PromisedLimitRule implements Rule {

    /// A promise can move or end without any change of its queue.
    private static final long RETRY_MILLIS = 10_000;

    private final RuleContext context;
    private final List<Run> planned = new ArrayList<>();
    private final Set<Long> plannedJobs = new TreeSet<>();
    private final Set<Long> releasedEpochs = new TreeSet<>();

    PromisedLimitRule(RuleContext context) {
        this.context = context;
    }

    @Override
    public boolean mayRefuseSimilar(Run run) {
        return true;
    }

    @Override
    public Optional<PendingReason> refuses(Run run) {
        return refuses(run, false);
    }

    /// No quota binds such a run, but it counts against that of a job promised on other nodes.
    @Override
    public Optional<PendingReason> refusesOnOwnNodes(Run run) {
        return refuses(run, true);
    }

    private Optional<PendingReason> refuses(Run run, boolean onOwnNodes) {
        String queue = run.spec().queue();
        if (!context.isCurrentLevel() || context.tenants().isUnlimited(queue) || wasCounted(run)) {
            return Optional.empty();
        }
        List<QueueSpec> limiting = context.limiting(run);
        List<String> sharing =
                limiting.isEmpty()
                        ? List.of(queue)
                        : context.tenants().subtree(limiting.getLast().name()).toList();
        List<PromisedPlace> slots =
                context.promised().all().stream()
                        .filter(slot ->
                                sharing.contains(slot.spec().queue()) && !slot.place().isEmpty())
                        .filter(slot ->
                                slot.jobId() != run.jobId() && !plannedJobs.contains(slot.jobId()))
                        .toList();
        if (slots.isEmpty()) {
            return Optional.empty();
        }
        for (long time : PromisedPlace.peakTimes(slots, run.fromAt(), certainEnd(run))) {
            Rules then = rulesAt(sharing, time);
            if ((onOwnNodes ? then.refusesOnOwnNodes(run) : then.refuses(run)).isEmpty()) {
                then.countPromised(slots, time);
                Optional<PendingReason> limit =
                        onOwnNodes && !needQuota(slots, time)
                                ? then.refusesOnOwnNodes(run)
                                : then.refuses(run);
                if (limit.isPresent()) {
                    return limit.map(KeptForDeadline::new);
                }
            }
        }
        return Optional.empty();
    }

    private boolean needQuota(List<PromisedPlace> slots, long time) {
        return slots.stream()
                .anyMatch(slot ->
                        slot.overlaps(time, time + 1)
                                && !context.owners().holdsAll(slot.spec().queue(), slot.place()));
    }

    /// Promises are made around claims and around each other.
    private boolean wasCounted(Run run) {
        return run.kind() == Run.Kind.CLAIMED_START
                || context.promised()
                        .of(run.jobId())
                        .filter(own -> !own.place().isEmpty() && own.startAt() <= run.fromAt())
                        .isPresent();
    }

    private static long certainEnd(Run run) {
        return run.fromAt() + run.delayMillis() + PromisedPlace.holdMillis(run.spec());
    }

    private Rules rulesAt(List<String> queues, long time) {
        var then = new Rules(context.withoutPromises());
        for (RunningGang gang :
                queues.stream().flatMap(one -> context.running().ofQueue(one).stream()).toList()) {
            if (releasedEpochs.contains(gang.epoch())
                    || PromisedPlace.certainEnd(gang, context.now()) <= time) {
                then.release(gang, 1);
            }
        }
        planned.forEach(run -> then.count(run, certainEnd(run) > time));
        return then;
    }

    @Override
    public long retryAt(PendingReason reason) {
        return reason instanceof KeptForDeadline
                ? (context.now() / RETRY_MILLIS + 1) * RETRY_MILLIS
                : 0;
    }

    @Override
    public void count(Run run) {
        planned.add(run);
        plannedJobs.add(run.jobId());
    }

    @Override
    public void release(RunningGang gang, int sign) {
        if (sign > 0) {
            releasedEpochs.add(gang.epoch());
        } else {
            releasedEpochs.remove(gang.epoch());
        }
    }
}
