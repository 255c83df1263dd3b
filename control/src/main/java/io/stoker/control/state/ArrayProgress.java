package io.stoker.control.state;

import io.stoker.model.ArrayRules;
import io.stoker.model.ArrayTask;
import io.stoker.model.JobState;
import io.stoker.model.array.ArrayImage;
import io.stoker.model.array.Places;
import io.stoker.model.capacity.GpuTime;
import io.stoker.model.search.SearchProgress;
import io.stoker.scheduler.job.WaitingTasks;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.IntConsumer;
import java.util.function.IntFunction;

/// How far an array is. A task that nothing tells apart from the others has no record of its own:
/// its place is a bit that is not set. So a waiting array costs the same however many tasks it has.
/// Changed by [Evolver] and [ArrayEvolver] alone.
public final class ArrayProgress implements WaitingTasks {

    final ArrayRules rules;
    final long arrayId;
    private final int size;

    /// Both are let go of once all tasks have ended.
    private BitSet left;

    private BitSet ended;
    private final BitSet succeeded;
    private final int[] ends;
    private int leftCount;
    private int endedCount;

    /// No place below this one waits.
    private int from;

    /// Tasks that have a live attempt, and tasks that hold something.
    int running;

    int holding;

    /// Tasks that have started once, or ended before.
    int begun;

    long allBegunAt;
    GpuTime account = GpuTime.ZERO;

    SearchProgress search = SearchProgress.NONE;

    ArrayProgress(ArrayRules rules, long arrayId) {
        this.rules = rules;
        this.arrayId = arrayId;
        this.size = rules.count();
        this.left = new BitSet(0);
        this.ended = new BitSet(0);
        this.succeeded = new BitSet(0);
        this.ends = new int[JobState.values().length];
    }

    /// As it stood when the image was taken; what tasks hold follows with them.
    ArrayProgress(ArrayRules rules, long arrayId, ArrayImage image) {
        this.rules = rules;
        this.arrayId = arrayId;
        this.size = rules.count();
        this.leftCount = image.left().size();
        this.endedCount = image.ended().size();
        this.left = allEnded() ? new BitSet(0) : image.left().toBits();
        this.ended = allEnded() ? new BitSet(0) : image.ended().toBits();
        this.succeeded = image.succeeded().toBits();
        this.ends = image.ends().stream().mapToInt(Integer::intValue).toArray();

        this.begun = image.begun();
        this.allBegunAt = image.allBegunAt();
        this.account = image.account();
        this.search = image.search();
    }

    /// {@return tasks of the array}
    public int size() {
        return size;
    }

    @Override
    public int count() {
        return size - leftCount;
    }

    @Override
    public long first(long atLeast) {
        int place = left.nextClearBit((int) Math.max(from, atLeast - arrayId - 1));
        return place < size && !allEnded() ? ArrayTask.numberOf(arrayId, place) : 0;
    }

    /// {@return whether the task at this place has no record of its own and has not ended}
    public boolean waits(int place) {
        return place >= 0 && place < size && !allEnded() && !left.get(place);
    }

    public boolean allEnded() {
        return endedCount == size;
    }

    public boolean succeeded(int place) {
        return place >= 0 && succeeded.get(place);
    }

    /// {@return whether a task has ended as it should: with success, or stopped by the search}
    public boolean isDone(int place) {
        return succeeded(place) || search.isStopped(place);
    }

    public boolean allDone() {
        return endedIn(JobState.COMPLETED) + search.stoppedCount() == size;
    }

    public boolean hasEnded(int place) {
        return place >= 0 && (allEnded() ? place < size : ended.get(place));
    }

    public int endedIn(JobState state) {
        return ends[state.ordinal()];
    }

    /// The task at this place got a record of its own.
    void diverged(int place) {
        left.set(place);
        leftCount++;
        if (place == from) {
            from = left.nextClearBit(from);
        }
    }

    /// A task with a record of its own ended.
    void ended(int place, JobState state) {
        ended.set(place);
        endedCount++;
        ends[state.ordinal()]++;
        if (state == JobState.COMPLETED) {
            succeeded.set(place);
        }
    }

    /// A task that had ended in this state waits again.
    void reopened(int place, JobState state) {
        if (allEnded()) {
            left.set(0, size);
            ended.set(0, size);
        }
        ended.clear(place);
        endedCount--;
        ends[state.ordinal()]--;
        succeeded.clear(place);
    }

    /// All tasks that wait end with the array.
    void endRest(JobState state) {
        int rest = count();
        leftCount = size;
        endedCount += rest;
        if (allEnded()) {
            left = new BitSet(0);
            ended = new BitSet(0);
        } else {
            BitSet waiting = (BitSet) left.clone();
            waiting.flip(0, size);
            ended.or(waiting);
            left.set(0, size);
        }
        begun += rest;
        ends[state.ordinal()] += rest;
        from = size;
    }

    /// All tasks have ended; those that have no record and did not succeed wait again.
    void reopenRest(IntFunction<Optional<JobState>> recorded) {
        Arrays.fill(ends, 0);
        for (int place = 0; place < size; place++) {
            JobState known =
                    succeeded(place)
                            ? JobState.COMPLETED
                            : search.isStopped(place) ? JobState.CANCELLED : null;
            if (recorded.apply(place).orElse(known) instanceof JobState state) {
                ended.set(place);
                ends[state.ordinal()]++;
            }
        }
        left = (BitSet) ended.clone();
        leftCount = endedCount = begun = ended.cardinality();
        allBegunAt = allEnded() ? allBegunAt : 0;
        from = 0;
    }

    /// Calls with each place whose task has a record of its own and has not ended, ascending.
    public void forEachOpen(IntConsumer action) {
        for (int place = left.nextSetBit(0); place >= 0; place = left.nextSetBit(place + 1)) {
            if (!ended.get(place)) {
                action.accept(place);
            }
        }
    }

    /// Calls with each place whose task succeeded, ascending.
    public void forEachSucceeded(IntConsumer action) {
        succeeded.stream().forEach(action);
    }

    ArrayImage image() {
        List<Integer> counts = new ArrayList<>(ends.length);
        Arrays.stream(ends).forEach(counts::add);
        return new ArrayImage(
                allEnded() ? Places.first(size) : Places.of(left),
                allEnded() ? Places.first(size) : Places.of(ended),
                Places.of(succeeded),
                counts,
                running,
                begun,
                allBegunAt,
                account,
                search);
    }

    public ArrayRules rules() {
        return rules;
    }

    public int holding() {
        return holding;
    }

    public int running() {
        return running;
    }

    public long allBegunAt() {
        return allBegunAt;
    }

    public SearchProgress search() {
        return search;
    }

    /// {@return the job number of the best task so far; empty unless one has completed with a
    /// finite value of `search.metric`}
    public OptionalLong bestTask() {
        return search.best() < 0
                ? OptionalLong.empty()
                : OptionalLong.of(ArrayTask.numberOf(arrayId, search.best()));
    }
}
