package io.stoker.control.state;

import io.stoker.model.Cause;
import io.stoker.model.JobSpec;
import io.stoker.model.capacity.Allocation;
import io.stoker.model.gang.LostAfter;
import io.stoker.model.gang.RolePrograms;
import io.stoker.model.gang.WorkerRetries;
import io.stoker.model.gang.WorkerSize;
import io.stoker.model.image.AttemptImage;
import io.stoker.model.image.Roster;
import io.stoker.model.image.WorkerImage;
import io.stoker.model.worker.Replacement;
import io.stoker.model.worker.WorkerState;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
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

    /// Fixed at placement: its nodes and the leader must agree, however the policy changes.
    long inheritedLostAfterMillis;

    Roster roster = Roster.NONE;

    private final Optional<WorkerRetries> workerRetries;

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
        this.workerRetries = WorkerRetries.ofJobOrRoles(job.spec);
    }

    public Job job() {
        return workers.getFirst().job;
    }

    public long inheritedLostAfterMillis() {
        return inheritedLostAfterMillis;
    }

    /// {@return how long the leader waits for a worker after its node's lease has expired}
    public long lostAfterMillis() {
        return LostAfter.millis(job().spec, inheritedLostAfterMillis);
    }

    /// {@return whether a node could not start one of the workers that it was placed with}
    public boolean wasRefused() {
        return resizedAt == 0
                && workers.stream().anyMatch(one -> one.exit != null && one.exit.refused());
    }

    public Roster roster() {
        return roster;
    }

    public Optional<WorkerRetries> workerRetries() {
        return workerRetries;
    }

    /// {@return the workers of the gang by `STOKER_RANK`, without the new ones of a move}
    public List<Worker> members() {
        return byRank(workers.stream().filter(one -> !one.left() && !isIncoming(one.rank())));
    }

    /// {@return the members, and for each vacant rank the worker that had it}
    public List<Worker> lastOfEachRank() {

        var last = new TreeMap<Integer, Worker>();
        members().forEach(one -> last.putIfAbsent(roster.rankOf(one.rank()), one));
        unfinished().forEach(one -> last.putIfAbsent(one.rank(), at(one.member())));
        return List.copyOf(last.values());
    }

    private Stream<Replacement> unfinished() {
        return Stream.concat(
                roster.open().stream(),
                roster.closed().reversed().stream()
                        .takeWhile(one -> !live() && one.closedAt() >= endedAt));
    }

    private List<Worker> byRank(Stream<Worker> some) {
        return roster.joiners().isEmpty()
                ? some.toList()
                : some.sorted(Comparator.comparingInt(one -> roster.rankOf(one.rank()))).toList();
    }

    /// {@return one more than the highest `STOKER_RANK`, vacant ranks included}
    public int width() {
        int highest = unfinished().mapToInt(Replacement::rank).max().orElse(0);
        for (Worker worker : workers) {
            highest = worker.left() ? highest : Math.max(highest, roster.rankOf(worker.rank()));
        }
        return highest + 1;
    }

    /// {@return how many workers the gang has without the successors that have not joined}
    public int joined() {
        return size() - (int) roster.open().stream().filter(Replacement::isPlaced).count();
    }

    /// {@return whether a member is the new worker of a move that is in progress}
    public boolean isIncoming(int member) {
        return !roster.open().isEmpty()
                && !roster.hasJoined(member)
                && roster.openAt(member)
                        .filter(one -> one.isMove() && one.successor() == member)
                        .isPresent();
    }

    /// {@return whether its job's roles have programs}
    public boolean hasPrograms() {
        return !job().spec.programs().isEmpty();
    }

    /// {@return the first rank of those that stop and return together with a member}
    public int groupOf(int member) {
        return groupOfRank(roster.rankOf(member));
    }

    private int groupOfRank(int rank) {
        if (!hasPrograms()) {
            return rank - rank % workerRetries.orElseThrow().group();
        }
        JobSpec spec = job().spec;
        int inRole = rank - RolePrograms.firstRank(spec, RolePrograms.indexOf(spec, rank));
        return rank - inRole % Math.max(1, RolePrograms.of(spec, rank).group());
    }

    /// {@return the open replacements of a member's group, by rank}
    public List<Replacement> openInGroupOf(int member) {
        int group = groupOf(member);
        return roster.open().stream()
                .filter(one -> groupOfRank(one.rank()) == group)
                .sorted(Comparator.comparingInt(Replacement::rank))
                .toList();
    }

    /// {@return whether a worker that left a member's group may still run}
    public boolean isStoppingInGroupOf(int member) {
        return holding > size()
                && workers.stream()
                        .anyMatch(one ->
                                one.left()
                                        && !one.exited()
                                        && groupOf(one.rank()) == groupOf(member));
    }

    /// {@return how many workers have left or joined since the start}
    public int generation() {
        return resizedAt == 0
                ? 0
                : left + (int) workers.stream().filter(one -> one.joinedAt != 0).count();
    }

    /// {@return whether the gang runs once one more worker has started}
    public boolean awaitsOneStart() {
        if (startedAt != 0) {
            return false;
        }
        // A pod may leave without having started.
        return left > 0 && job().spec.workload().standsForPods()
                ? workers.stream().filter(one -> one.state == WorkerState.ORDERED).limit(2).count()
                        == 1
                : started + 1 == workers.size();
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
                keptMillis,
                roster,
                inheritedLostAfterMillis);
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

    public long placedAt() {
        return placedAt;
    }

    /// {@return the maximum of each resource among its workers}
    public WorkerSize largestWorker() {
        WorkerSize largest = WorkerSize.NONE;
        for (Worker worker : workers()) {
            Allocation one = worker.allocation();
            largest =
                    new WorkerSize(
                            Math.max(largest.cpuMilli(), one.cpuMilli()),
                            Math.max(largest.memoryMib(), one.memoryMib()),
                            Math.max(largest.gpuMilli(), one.milliEach()));
        }
        return largest;
    }
}
