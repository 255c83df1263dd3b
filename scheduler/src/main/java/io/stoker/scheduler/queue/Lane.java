package io.stoker.scheduler.queue;

import io.stoker.model.WorkerRequest;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The shapes of one queue that want the same GPUs for the same number of workers, in the order of
/// their first jobs. They differ in CPU, memory, topology and the run times of their jobs. A lane
/// does not change during a cycle.
public final class Lane {
    /// @param plain whether only room and run time decide if its jobs start
    record Key(Demand.Key demand, String queue, int workers, boolean plain) {
        static Key of(Shape shape) {
            Shape.Key key = shape.key;
            boolean plain =
                    key.array() == 0
                            && key.roles().isEmpty()
                            && shape.last().job.spec().reservation().isEmpty()
                            && !key.elastic().active();
            return new Key(shape.demand.key, key.queue(), key.workers(), plain);
        }
    }

    /// A shape in its lane.
    static final class Entry extends SortedBlocks.Item<Entry> {
        final Lane lane;
        private final Shape shape;

        Entry(Lane lane, Shape shape) {
            this.lane = lane;
            this.shape = shape;
        }

        @Override
        boolean before(Entry other) {
            return shape.jobs.first().before(other.shape.jobs.first());
        }

        @Override
        long runMillis() {
            return shape.jobs.minRunMillis(shape.jobs.end());
        }

        @Override
        WorkerRequest worker() {
            return shape.key.worker();
        }

        @Override
        int priority() {
            return shape.jobs.first().priority();
        }

        @Override
        int count() {
            return 1;
        }
    }

    final Key key;
    final SortedBlocks<Entry> entries = new SortedBlocks<>();

    /// The last job that had its turn in the current round, see [Lanes].
    @Nullable QueuedJob reached;

    Lane(Key key) {
        this.key = key;
    }

    public boolean plain() {
        return key.plain();
    }

    /// {@return how many shapes it has}
    public int size() {
        return entries.size();
    }

    /// {@return the position after the last shape; the first shape is at 0}
    public int end() {
        return entries.end();
    }

    public Shape at(int position) {
        return entries.at(position).shape;
    }

    public int next(int position) {
        return entries.next(position);
    }

    /// {@return the first position from this one on whose shape has an admitted job and a first job
    /// that is not ruled out, or the end}
    public int find(int from, Openings room, Optional<RuledOut> out) {
        return entries.find(from, room, out.orElse(RuledOut.NOTHING));
    }

    /// {@return the position of the first shape whose first job has not had its turn}
    public int firstAfter(Predicate<QueuedJob> hadTurn) {
        return entries.firstAfter(entry -> hadTurn.test(entry.shape.jobs.first()));
    }

    /// {@return whether the job's turn came earlier in the current round}
    public boolean hadTurn(QueuedJob job) {
        return reached != null && !reached.before(job);
    }

    /// Notes a turn of one of its jobs.
    public void reach(QueuedJob job) {
        if (!hadTurn(job)) {
            reached = job;
        }
    }
}
