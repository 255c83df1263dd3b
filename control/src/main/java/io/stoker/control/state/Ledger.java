package io.stoker.control.state;

import io.stoker.control.account.Booking;
import io.stoker.control.bounds.Invariant;
import io.stoker.model.Cause;
import io.stoker.model.JobKind;
import io.stoker.model.JobSpec;
import io.stoker.model.capacity.Allocation;
import io.stoker.model.capacity.GpuTime;
import io.stoker.model.cost.Cost;
import io.stoker.model.cost.Holding;
import io.stoker.model.cost.Prices;
import io.stoker.model.cost.Rate;
import io.stoker.model.cost.RateImage;
import io.stoker.model.event.PriceEvent;
import io.stoker.model.interactive.Interactive;
import io.stoker.model.level.ClusterFeature;
import io.stoker.model.measure.MeasuredUse;
import io.stoker.model.power.GpuPower;
import java.util.ArrayList;
import java.util.List;

/// Who holds which GPU, and for how long. [#hold], [#move] and [#release] are the only doors to the
/// free index for workers, so invariants I1 (no share is held twice) and I6 (every GPU-second is
/// accounted once) have one place to be kept.
public final class Ledger {

    private Ledger() {}

    /// Takes what a worker was given.
    static void hold(ClusterState state, Worker worker) {
        state.free.allocate(worker.allocation);
        nodeOf(state, worker).addHolder(worker);
        meter(state, worker, 1);
        worker.holding = true;
    }

    /// Gives back what a worker held, and books its time until `at`, which may be in the past.
    static void release(ClusterState state, long at, Worker worker) {
        Invariant.require(
                worker.holding, "I1: job %d rank %d released twice", worker.job.id, worker.rank());
        state.free.release(worker.allocation);
        state.free.unsettle(worker.job.spec.topology(), worker.allocation);
        state.scheduling.running().released(worker.attempt.epoch, worker.allocation);
        nodeOf(state, worker).removeHolder(worker);
        meter(state, worker, -1);
        if (at < state.lastAt) {
            Holding unused = GpuPower.holding(worker.allocation, nodeOf(state, worker).spec, at);
            state.scheduling.running().tenants().refund(worker.job.spec, worker.allocation, unused);
        }
        worker.holding = false;
        worker.attempt.holding--;
        Job job = worker.job;
        if (!worker.attempt.live()) {
            job.draining--;
        }
        GpuTime held = timeOf(state, job, worker, at);
        job.account = job.account.plus(held);
        ArrayEvolver.released(state, job, worker.attempt, held);
        book(state, worker, at, held.held() - held.useful());
        if (at < state.lastAt
                && !worker.attempt.live()
                && state.has(ClusterFeature.BACKDATED_EXITS)) {
            worker.bookedAt = state.lastAt;
        }
        reportIfOver(state, job);
        if (job.array != null) {
            reportIfOver(state, job.array);
        }
    }

    /// Exchanges a worker's place. Its time is booked when that is released, or when its charge
    /// changes.
    static void move(ClusterState state, long at, Worker worker, Allocation to) {
        if (to.named().otherGpuMilli() != worker.allocation.named().otherGpuMilli()) {
            bookSoFar(state, at, worker);
        }
        state.free.release(worker.allocation);
        nodeOf(state, worker).removeHolder(worker);
        meter(state, worker, -1);
        state.scheduling.running().relocated(worker.attempt.epoch, worker.allocation, to);
        worker.allocation = to;
        hold(state, worker);
    }

    /// Whether its work will be lost is not known yet, so that counts as useful.
    private static void bookSoFar(ClusterState state, long at, Worker worker) {
        long held = worker.allocation.gpuMilli() * (at - worker.heldFrom());
        long useful = worked(worker, at);
        worker.job.account =
                worker.job.account.plus(new GpuTime(held, held - useful, useful, 0, 0));
        book(state, worker, at, held - useful);
        worker.bookedAt = at;
    }

    /// A node that is empty for a moment forgets that it was exclusive.
    static void grow(ClusterState state, long at, Worker worker, Allocation to) {
        state.free.unsettle(worker.job.spec.topology(), worker.allocation);
        move(state, at, worker, to);
        state.free.settle(worker.job.spec.topology(), List.of(to));
    }

    static void meter(ClusterState state, Worker worker, int sign) {
        Holding held = GpuPower.holding(worker.allocation, nodeOf(state, worker).spec, 0);
        state.scheduling.running().tenants().meter(worker.job.spec.queue(), held, sign);
    }

    private static void book(ClusterState state, Worker worker, long at, long wasted) {
        boolean costs = state.has(ClusterFeature.PRICES);
        if (!costs && state.accountant == null) {
            return;
        }
        Booking booking = booking(nodeOf(state, worker), worker, at, wasted);
        if (costs) {
            Cost cost = state.prices().cost(booking.holding(), at);
            Job job = worker.job;
            job.cost = job.cost.plus(cost);
            if (job.array != null) {
                job.array.cost = job.array.cost.plus(cost);
            }
        }
        if (state.accountant != null) {
            state.accountant.booked(booking);
        }
    }

    static Booking booking(Node node, Worker worker, long until, long wasted) {
        long from = worker.heldFrom();
        JobSpec spec = worker.job.spec;
        return new Booking(
                spec.user(),
                spec.queue(),
                spec.labels(),
                GpuPower.holding(worker.allocation, node.spec, from),
                until,
                wasted,
                true,
                worker.attempt.number == 1 && worker.rank() == 0 && worker.bookedAt == 0);
    }

    static void measure(ClusterState state, long at, Worker worker, MeasuredUse added) {
        if (state.accountant != null) {
            state.accountant.measured(worker.booking(nodeOf(state, worker), added, at));
        }
        worker.measured = worker.measured.plus(added);
        worker.measuredAt = at;
        for (Job job = worker.job; job != null; job = job.array) {
            job.measured = job.measured.plus(added);
        }
    }

    static void reportIfOver(ClusterState state, Job job) {
        if (state.accountant != null && job.over()) {
            state.accountant.jobOver(job.image(List.of()));
        }
    }

    /// Books the run time of workers that left their gang and are gone: only the attempt's end says
    /// what it was worth. To be called when that is known, before the rest of the gang is released.
    static void settleLeavers(ClusterState state, Job job, Attempt attempt) {
        if (attempt.left == 0) {
            return;
        }
        for (Worker worker : attempt.workers) {
            if (worker.left() && !worker.holding) {
                long milli = worker.allocation.gpuMilli();
                long run = milli * (worker.leftAt - ranFrom(worker));
                // A pod's work does not depend on the pods that it left behind.
                Cause cause =
                        job.spec.workload().standsForPods()
                                        && worker.exit != null
                                        && state.has(ClusterFeature.POD_CHANGES)
                                ? worker.exit.cause()
                                : attempt.cause;
                long kept =
                        survives(state, job, cause)
                                ? worked(worker, worker.leftAt)
                                : saved(worker, worker.leftAt);
                job.account = job.account.plus(new GpuTime(run, 0, kept, run - kept, 0));
                if (state.accountant != null && run > kept) {
                    // The worker's node may have been removed since it left.
                    Node node = state.node(worker.allocation.nodeId());
                    Holding held =
                            node == null
                                    ? GpuPower.holding("", milli, 0, ranFrom(worker))
                                    : GpuPower.holding(
                                            worker.allocation, node.spec, ranFrom(worker));
                    state.accountant.booked(
                            new Booking(
                                    job.spec.user(),
                                    job.spec.queue(),
                                    job.spec.labels(),
                                    held,
                                    worker.leftAt,
                                    run - kept,
                                    false,
                                    false));
                }
            }
        }
    }

    private static GpuTime timeOf(ClusterState state, Job job, Worker worker, long releasedAt) {
        Attempt attempt = worker.attempt;
        long milli = worker.allocation.gpuMilli();
        long heldFrom = worker.heldFrom();
        long endedAt = Math.min(releasedAt, Math.max(heldFrom, endedAt(worker, releasedAt)));
        long ranFrom = Math.min(ranFrom(worker), endedAt);
        long startup = milli * (ranFrom - heldFrom);
        long run = milli * (endedAt - ranFrom);
        long draining = milli * (releasedAt - endedAt);
        if (worker.left() && attempt.live()) {
            return new GpuTime(startup + draining, startup, 0, 0, draining);
        }
        // Nothing runs on a spare: what it holds while the gang runs is the price of safety.
        long kept =
                worker.spare()
                        ? 0
                        : survives(state, job, attempt.cause)
                                ? worked(worker, endedAt)
                                : saved(worker, endedAt);
        return new GpuTime(milli * (releasedAt - heldFrom), startup, kept, run - kept, draining);
    }

    /// {@return what it ran before the moment up to which the attempt's work is kept}
    private static long saved(Worker worker, long endedAt) {
        Attempt attempt = worker.attempt;
        return worked(worker, Math.min(endedAt, attempt.startedAt + attempt.savedMillis));
    }

    /// {@return what it ran until then, without the time that it joined or waited for a
    /// replacement}
    private static long worked(Worker worker, long until) {
        long from = Math.min(ranFrom(worker), until);
        return worker.allocation.gpuMilli()
                * (until - from - worker.attempt.roster.idleMillis(worker.rank(), from, until));
    }

    /// {@return when the worker's work ended: with its attempt, or when it left its gang}
    private static long endedAt(Worker worker, long releasedAt) {
        if (worker.left()) {
            return worker.leftAt;
        }
        return worker.attempt.endedAt == 0 ? releasedAt : worker.attempt.endedAt;
    }

    /// {@return since when it ran: with the whole gang, or since its own start when it joined
    /// later; the end of its work when it never did}
    private static long ranFrom(Worker worker) {
        long from = worker.joinedAt == 0 ? worker.attempt.startedAt : worker.startedAt;
        if (from == 0) {
            return worker.left() ? worker.leftAt : Long.MAX_VALUE;
        }
        from = Math.max(from, worker.bookedAt);
        return worker.left() ? Math.min(from, worker.leftAt) : from;
    }

    // Work that somebody cancels is not the cluster's loss; other work counts when it ended well,
    // or as far as a checkpoint holds it.
    private static boolean survives(
            ClusterState state, Job job, @org.jspecify.annotations.Nullable Cause cause) {
        return cause == Cause.SUCCESS
                || (cause == Cause.CANCELLED
                        && (job.spec.kind() == JobKind.SERVICE
                                || state.has(ClusterFeature.USEFUL_CANCELLED_WORK)))
                || (state.has(ClusterFeature.USEFUL_SESSIONS) && Interactive.isSession(job.spec));
    }

    private static Node nodeOf(ClusterState state, Worker worker) {
        Node node = state.node(worker.allocation.nodeId());
        return Invariant.present(
                node, "I1: node %d of job %d is gone", worker.allocation.nodeId(), worker.job.id);
    }

    /// Prices and carbon intensity by name.
    static final class Rates extends ResourceTable<String, RateImage> {
        Prices prices = Prices.NONE;

        Rates() {
            super(RateImage.class, RateImage.KIND);
        }

        @Override
        String key(String id) {
            return id;
        }

        @Override
        void store(ClusterState state, RateImage rate) {
            super.store(state, rate);
            prices = new Prices(values().stream().map(RateImage::rate).toList());
            state.scheduling.running().tenants().prices(prices);
        }

        void evolve(ClusterState state, PriceEvent.RateSet e) {
            Rate before =
                    getOrDefault(e.name(), new RateImage(new Rate(e.name(), List.of()))).rate();
            store(state, new RateImage(before.with(e.period())));
        }
    }

    /// {@return what workers hold now and have not been charged for, as bookings until `at`}
    public static List<Booking> openBookings(ClusterState state, long at) {
        List<Booking> open = new ArrayList<>();
        for (Node node : state.nodes()) {
            node.holders().forEach(worker -> open.add(booking(node, worker, at, 0)));
        }
        return open;
    }
}
