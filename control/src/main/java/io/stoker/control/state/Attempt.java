package io.stoker.control.state;

import io.stoker.model.Allocation;
import io.stoker.model.AttemptImage;
import io.stoker.model.Cause;
import io.stoker.model.WorkerImage;
import io.stoker.model.WorkerState;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// One run of a job's gang. Changed by [Evolver] alone.
public final class Attempt {

    final int number;
    final long epoch;
    long placedAt;
    final List<Worker> workers;

    /// Room that is kept beside the gang; their ranks follow those of the workers that it was
    /// placed with, and workers that join later follow them.
    final List<Worker> spares;

    long startedAt;
    long endedAt;
    @Nullable Cause cause;
    String message = "";
    long savedMillis;

    /// What earlier attempts left it; known once it ended.
    long keptMillis;

    /// Workers that started at least once, members that exited, workers that still hold something.
    int started;

    int exited;
    int holding;

    /// Workers that left when the gang shrank; [#workers] keeps them, so that no rank is used
    /// twice.
    int left;

    /// When the gang last grew or shrank, 0 before.
    long resizedAt;

    Attempt(Job job, int number, long epoch, long placedAt, List<Allocation> allocations) {
        this(job, number, epoch, placedAt, allocations, allocations.size());
    }

    /// @param placed how many of the places it began with; the others joined
    Attempt(
            Job job,
            int number,
            long epoch,
            long placedAt,
            List<Allocation> allocations,
            int placed) {
        this.number = number;
        this.epoch = epoch;
        this.placedAt = placedAt;
        this.workers = new ArrayList<>(allocations.size());
        boolean keepsSpares = job.spec.topology().spares() > 0;
        this.spares = keepsSpares ? new ArrayList<>() : List.of();
        for (Allocation allocation : allocations) {
            Worker worker = new Worker(job, this, allocation);
            if (keepsSpares
                    && allocation.rank() >= job.spec.workers()
                    && allocation.rank() < placed) {
                worker.state = WorkerState.SPARE;
                spares.add(worker);
            } else {
                workers.add(worker);
            }
        }
        this.holding = allocations.size();
    }

    /// {@return how many workers the gang has}
    public int size() {
        return workers.size() - left;
    }

    /// {@return the worker or spare of this rank}
    public Worker at(int rank) {
        if (spares.isEmpty() || rank < spares.getFirst().rank()) {
            return workers.get(rank);
        }
        return rank <= spares.getLast().rank()
                ? spares.get(rank - spares.getFirst().rank())
                : workers.get(rank - spares.size());
    }

    /// {@return the rank of the next worker that joins}
    public int nextRank() {
        return workers.size() + spares.size();
    }

    /// {@return whether this is the rank of a worker, not of a spare or of nobody}
    public boolean hasWorker(int rank) {
        return rank >= 0 && rank < nextRank() && !at(rank).spare();
    }

    /// {@return workers and spares, in rank order}
    public List<Worker> all() {
        if (spares.isEmpty()) {
            return workers();
        }
        var all = new ArrayList<>(workers);
        all.addAll(spares.getFirst().rank(), spares);
        return all;
    }

    public boolean live() {
        return endedAt == 0;
    }

    public AttemptImage image() {
        WorkerImage[] images = new WorkerImage[workers.size() + spares.size()];
        for (int rank = 0; rank < images.length; rank++) {
            images[rank] = at(rank).image();
        }
        return new AttemptImage(
                number,
                epoch,
                List.of(images),
                placedAt,
                startedAt,
                endedAt,
                Optional.ofNullable(cause),
                message,
                savedMillis,
                keptMillis);
    }

    public List<Worker> workers() {
        return Collections.unmodifiableList(workers);
    }

    public List<Worker> spares() {
        return Collections.unmodifiableList(spares);
    }

    public long epoch() {
        return epoch;
    }

    public long startedAt() {
        return startedAt;
    }

    public int started() {
        return started;
    }

    public int number() {
        return number;
    }

    public int exited() {
        return exited;
    }

    public int holding() {
        return holding;
    }

    public long endedAt() {
        return endedAt;
    }

    public long resizedAt() {
        return resizedAt;
    }

    public @Nullable Cause cause() {
        return cause;
    }

    public long savedMillis() {
        return savedMillis;
    }

    public int left() {
        return left;
    }
}
