package io.stoker.server.history;

import io.stoker.control.account.Booking;
import io.stoker.control.account.MeasuredBooking;
import io.stoker.control.bounds.Limits;
import io.stoker.model.JobSpec;
import io.stoker.model.capacity.GpuTime;
import io.stoker.model.cost.Cost;
import io.stoker.model.cost.Holding;
import io.stoker.model.image.AttemptImage;
import io.stoker.model.image.ForgottenJobs;
import io.stoker.model.image.JobImage;
import io.stoker.model.image.StateImage;
import io.stoker.model.image.WorkerImage;
import io.stoker.model.node.NodeSpec;
import io.stoker.model.power.GpuPower;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/// Takes from a state what the database lacks, when the commands in between are gone: in a data
/// directory that is older than its history, and after a long outage of the database.
final class CatchUp {

    private final StateImage image;
    private final Tables.Position stored;
    private final Consumer<Entry> entries;
    private final UsageSums usage;
    private final Map<Integer, NodeSpec> nodes = new HashMap<>();
    private long missingUntil;

    CatchUp(StateImage image, Tables.Position stored, Consumer<Entry> entries, UsageSums usage) {
        this.image = image;
        this.stored = stored;
        this.entries = entries;
        this.usage = usage;
    }

    /// {@return the time for which the state does not have everything}
    Optional<Gap> run() {
        image.nodes().forEach(node -> nodes.put(node.id(), node.spec()));
        image.faults().forEach(fault -> entries.accept(new Entry.FaultChanged(fault)));
        long forgottenUntil = ForgottenJobs.untilAt(image);
        if (forgottenUntil >= stored.at()) {
            missingUntil = forgottenUntil;
        }
        long oldest =
                image.finished().size() < Limits.FINISHED_JOBS_KEPT
                        ? -1
                        : image.finished().getFirst();
        for (JobImage job : image.jobs()) {
            if (job.id() == oldest && job.finishedAt() >= stored.at()) {
                missingUntil = Math.max(missingUntil, job.finishedAt());
            }
            if (History.isOver(job)) {
                entries.accept(new Entry.JobOver(job));
            }
            job.attempts().stream()
                    .filter(one -> one.endedAt() != 0)
                    .forEach(one -> entries.accept(new Entry.AttemptEnded(job.id(), one)));
            book(job);
            job.attempts().forEach(attempt -> bookMeasured(job.spec(), attempt));
        }
        return missingUntil == 0
                ? Optional.empty()
                : Optional.of(new Gap(stored.at(), missingUntil));
    }

    /// A job has only its totals. They are booked if the database has no part of them.
    private void book(JobImage job) {
        long first = Long.MAX_VALUE;
        long last = 0;
        long lastBooked = 0;
        for (AttemptImage attempt : job.attempts()) {
            for (WorkerImage worker : attempt.workers()) {
                if (!worker.holding()) {
                    long at =
                            Math.max(
                                    attempt.placedAt(),
                                    Math.max(
                                            worker.exitedAt(),
                                            worker.member() ? attempt.endedAt() : worker.leftAt()));
                    first = Math.min(first, firstBookedAt(attempt, worker, at));
                    lastBooked = Math.max(lastBooked, Math.max(at, worker.bookedAt()));
                    last = Math.max(last, at);
                }
            }
        }
        if (lastBooked <= stored.at()) {
            return;
        }
        AttemptImage oldest = job.attempts().getFirst();
        if (first <= stored.at() || oldest.number() > 1 && job.submittedAt() <= stored.at()) {
            missingUntil = Math.max(missingUntil, lastBooked);
            return;
        }
        WorkerImage worker = oldest.workers().getFirst();
        NodeSpec node = nodes.get(worker.allocation().nodeId());
        long from =
                job.firstStartedAt() == 0
                        ? oldest.placedAt()
                        : Math.min(job.firstStartedAt(), oldest.placedAt());
        Holding holding =
                node == null
                        ? GpuPower.holding("", worker.allocation().gpuMilli(), 0, from)
                        : GpuPower.holding(worker.allocation(), node, from);
        GpuTime time = job.account();
        // Time from before feature level 6 has no cost.
        long unbooked = Math.max(0, time.held() - job.cost().gpuTime());
        long joules =
                unbooked == 0
                        ? 0
                        : Math.round(holding.watts() / holding.gpuMilli() * unbooked / 1_000);
        Cost whole = job.cost().plus(new Cost(unbooked, 0, 0, joules, 0, 0));
        long millis = last - from;
        usage.add(
                new Booking(
                        job.spec().user(),
                        job.spec().queue(),
                        job.spec().labels(),
                        holding,
                        last,
                        time.held() - time.useful(),
                        true,
                        oldest.number() > 1 || !worker.holding()),
                at -> whole.share(millis == 0 ? 1 : (double) (at - from) / millis));
    }

    /// A backdated exit was booked after its release; a changed charge in parts, at unknown times.
    private static long firstBookedAt(AttemptImage attempt, WorkerImage worker, long releasedAt) {
        boolean inParts = worker.bookedAt() != 0 && worker.bookedAt() <= releasedAt;
        return inParts ? attempt.placedAt() : Math.max(releasedAt, worker.bookedAt());
    }

    /// The database may have a part of an earlier worker's total, so that is a gap.
    private void bookMeasured(JobSpec job, AttemptImage attempt) {
        for (WorkerImage worker : attempt.workers()) {
            long from = Math.max(attempt.placedAt(), worker.joinedAt());
            if (from > stored.at()) {
                String type =
                        nodes.get(worker.allocation().nodeId()) instanceof NodeSpec node
                                ? GpuPower.holding(worker.allocation(), node, from).gpuType()
                                : "";
                usage.add(
                        new MeasuredBooking(
                                job.user(),
                                job.queue(),
                                job.labels(),
                                type,
                                from,
                                worker.measuredAt(),
                                worker.measured()));
            } else if (worker.measuredAt() > stored.at()) {
                missingUntil = Math.max(missingUntil, worker.measuredAt());
            }
        }
    }
}
