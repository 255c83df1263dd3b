package io.stoker.control.state;

import io.stoker.model.capacity.Allocation;
import io.stoker.model.generator.GeneratorSpec;
import io.stoker.model.image.AttemptImage;
import io.stoker.model.image.JobImage;
import io.stoker.model.image.NodeImage;
import io.stoker.model.image.StateImage;
import io.stoker.model.image.SuspendedNode;
import io.stoker.model.image.WorkerImage;
import io.stoker.model.queue.QueueSpec;
import io.stoker.model.worker.WorkerState;
import io.stoker.scheduler.order.ServiceHistory;
import io.stoker.scheduler.reservation.Claims;
import io.stoker.scheduler.running.RunningJobs;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/// Makes a state from an image: the way back from a snapshot, and the way to a fork. The result's
/// own image equals the one it was made from.
public final class StateRestorer {

    private StateRestorer() {}

    /// {@return a state of its own that stands where `image` stood}
    public static ClusterState restore(StateImage image) {
        return restore(image, _ -> true);
    }

    /// {@return a state of its own to run ahead: without jobs that ended and hold nothing, and
    /// without what submits jobs by itself, the generator, schedules and services, and without
    /// pools}
    public static ClusterState lookAhead(StateImage image) {
        ClusterState fork = restore(image, job -> !job.state().terminal() || job.holds());
        fork.live = false;
        fork.generator = GeneratorSpec.OFF;
        fork.schedules.clear();
        fork.services.clear();
        fork.workflows.assumesRollouts = true;
        fork.pools.clear();
        fork.decommissions.clear();
        return fork;
    }

    private static ClusterState restore(StateImage image, Predicate<JobImage> kept) {
        var state = new ClusterState(image.featureLevel());
        state.appliedIndex = image.appliedIndex();
        state.lastAt = image.lastAt();
        state.nextJobId = image.nextJobId();
        state.nextEpoch = image.nextEpoch();
        state.nodes.nextId = image.nextNodeId();
        state.faults.nextId = image.nextFaultId();
        state.policy = image.policy();
        state.scheduling.clock(image.lastAt());
        state.scheduling.setPolicy(image.policy());
        state.generator = image.generator();
        state.forgotten = image.forgotten();
        state.tally.restore(image.reliability());
        state.queues.clear();
        for (QueueSpec queue : image.queues()) {
            state.queues.put(queue.name(), queue);
            state.scheduling.define(queue);
        }
        image.faults().forEach(state.faults::store);
        image.keys().forEach(key -> state.keys.put(key.key().key(), key));
        image.access().tokens().forEach(token -> state.tokens.put(token.id(), token));
        state.signingKey = image.access().signingKey();
        state.tables.forEach(table -> table.restore(state, image));
        state.placementsChanged();
        image.nodes().forEach(node -> addNode(state, node));
        state.knownNodes().forEach(node -> index(state, node));
        state.foreign.values().forEach(use -> state.free.withhold(use.held(), 1));
        state.pending.learnFrom(ServiceHistory.of(image.jobs()));
        image.jobs().stream().filter(kept).forEach(job -> addJob(state, job));
        state.waiting.queuesChanged(state);
        state.scheduling.restoreUsage(image.usage());
        for (long id : image.finished()) {
            if (state.jobs.get(id) instanceof Job job) {
                state.finished.addLast(job);
            }
        }
        state.jobs.forEach(job -> {
            if (!job.state.terminal()) {
                state.waits.add(state, job);
            }
        });
        return state;
    }

    private static void addNode(ClusterState state, NodeImage image) {
        var node = new Node(image);
        state.nodes.add(node);
        state.tally.restore(node.spec, node.state);
    }

    private static void index(ClusterState state, Node node) {
        SuspendedNode suspended = state.suspended.get(node.id);
        if (suspended == null || suspended.described()) {
            state.free.addNode(node.id, node.spec);
            state.free.setFaulty(node.id, node.faultyGpus);
            state.free.setSuspended(node.id, suspended != null);
            state.free.setOpen(node.id, node.open());
        }
    }

    private static void addJob(ClusterState state, JobImage image) {
        var job = new Job(image.id(), state.parts.share(image.spec()), image.submittedAt());
        job.state = image.state();
        job.heldBy = image.heldBy();
        job.queuedAt = image.queuedAt();
        job.age = image.age();
        job.pausedUntil = image.pausedUntil();
        job.retries = image.retries();
        job.requeues = image.requeues();
        job.avoidNodes = image.avoidNodes();
        job.firstStartedAt = image.firstStartedAt();
        job.finishedAt = image.finishedAt();
        job.cause = image.cause().orElse(null);
        job.exitCode = image.exitCode();
        job.message = image.message();
        job.cancelSource = image.cancelSource();
        job.releasedAt = image.releasedAt();
        job.account = image.account();
        job.cost = image.cost();
        job.measured = image.measured();
        job.promise = image.promise().orElse(null);
        job.keptMillis = image.keptMillis();
        job.checkpoints = image.checkpoints();
        CheckpointEvolver.countStored(state, job, 1);
        job.retriesSince = image.retriesSince();
        job.claimed = !image.claim().isEmpty();
        image.tasks()
                .ifPresent(tasks -> {
                    job.tasks =
                            new ArrayProgress(image.spec().array().orElseThrow(), job.id, tasks);
                    state.arrays.put(job.id, job);
                });
        image.spec().task().ifPresent(task -> job.array = state.arrays.get(task.arrayId()));
        for (AttemptImage attempt : image.attempts()) {
            addAttempt(state, job, attempt);
        }
        state.jobs.put(job);
        state.results.refreshReader(job);
        job.ageStopped = JobAges.isStopped(job);
        if (job.array != null) {
            job.array.ageStopped = JobAges.isStopped(job.array);
        }
        if (!job.state.terminal()) {
            state.scheduling.windows().selections().count(job.spec, 1);
        }
        PromisesEvolver.keepPlace(state, job);
        job.spec.externalId().ifPresent(id -> state.externalIds.put(id, job.id));
        if (job.listed()) {
            JobEvolver.enqueue(state, job);
        }
        if (job.claimed) {
            state.scheduling
                    .claims()
                    .keep(new Claims.Claim(job.pending(), image.claim(), job.eligible()));
        }
    }

    static void restoreGang(ClusterState state, Job job, Attempt attempt) {
        List<Allocation> held = new ArrayList<>(attempt.holding);
        for (Worker worker : attempt.all()) {
            if (worker.holding) {
                held.add(worker.allocation);
            }
        }
        if (!held.isEmpty()) {
            state.free.settle(job.spec.topology(), held);
            RunningJobs running = state.scheduling.running();
            running.placed(job.pending(), attempt.epoch, attempt.placedAt, held);
            if (attempt.startedAt != 0) {
                running.started(attempt.epoch, attempt.startedAt);
            }
            var newest = job.checkpoints.newest();
            if (newest.isPresent() && newest.get().epoch() == attempt.epoch) {
                running.checkpointed(attempt.epoch, newest.get().begunAt());
            }
            ResizeEvolver.restore(attempt, running);
            if (attempt.endedAt != 0) {
                running.ending(attempt.epoch, attempt.endedAt);
            }
        }
    }

    private static void addAttempt(ClusterState state, Job job, AttemptImage image) {
        List<Allocation> allocations = new ArrayList<>(image.workers().size());
        int placed = 0;
        for (WorkerImage worker : image.workers()) {
            allocations.add(worker.allocation());
            placed += worker.joinedAt() == 0 ? 1 : 0;
        }
        var attempt =
                new Attempt(
                        job, image.number(), image.epoch(), image.placedAt(), allocations, placed);
        attempt.startedAt = image.startedAt();
        attempt.endedAt = image.endedAt();
        attempt.cause = image.cause().orElse(null);
        attempt.message = image.message();
        attempt.savedMillis = image.savedMillis();
        attempt.keptMillis = image.keptMillis();
        attempt.roster = image.roster();
        attempt.inheritedLostAfterMillis = image.inheritedLostAfterMillis();
        for (int rank = 0; rank < image.workers().size(); rank++) {
            Worker worker = attempt.at(rank);
            WorkerImage was = image.workers().get(rank);
            worker.state = was.state();
            worker.startedAt = was.startedAt();
            worker.exitedAt = was.exitedAt();
            worker.exit = was.exit().orElse(null);
            worker.joinedAt = was.joinedAt();
            worker.leftAt = was.leftAt();
            worker.bookedAt = was.bookedAt();
            worker.measured = was.measured();
            worker.measuredAt = was.measuredAt();
            attempt.left += was.member() ? 0 : 1;
            attempt.started += was.startedAt() != 0 ? 1 : 0;
            attempt.exited += was.member() && was.state() == WorkerState.EXITED ? 1 : 0;
            if (was.holding()) {
                Ledger.hold(state, worker);
                job.draining += attempt.live() ? 0 : 1;
            } else {
                worker.holding = false;
                attempt.holding--;
            }
        }
        if (job.array != null && job.array.tasks != null) {
            job.array.tasks.running += attempt.live() ? 1 : 0;
            job.array.tasks.holding += attempt.holding > 0 ? 1 : 0;
        }
        restoreGang(state, job, attempt);
        job.restore(attempt);
    }
}
