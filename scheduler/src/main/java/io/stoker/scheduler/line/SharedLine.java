package io.stoker.scheduler.line;

import io.stoker.scheduler.queue.OrderedLine;
import io.stoker.scheduler.queue.QueuedJob;
import io.stoker.scheduler.queue.Shape;
import io.stoker.scheduler.running.UserAccounts;
import io.stoker.scheduler.running.UserRank;
import io.stoker.scheduler.running.UserUse;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/// Counts a cycle's starts for their users at once, so that GPUs which come free together are
/// shared.
///
/// A start only makes its user's rank worse. That user's other shapes therefore stay where they are
/// until their turn comes, and are postponed then.
public final class SharedLine implements OrderedLine {

    private final OrderedLine line;
    private final UserAccounts accounts;
    private final UserRank ranks;
    private final long now;
    private final Map<UserAccounts.Key, UserUse> planned = new LinkedHashMap<>();
    private Consumer<Shape> postponed = _ -> {};
    private long lastJobId;
    private long steps;

    public SharedLine(OrderedLine line, UserAccounts accounts, UserRank ranks, long now) {
        this.line = line;
        this.accounts = accounts;
        this.ranks = ranks;
        this.now = now;
    }

    /// Sets who is told when a shape went back in line without a turn.
    public void onPostponed(Consumer<Shape> listener) {
        postponed = listener;
    }

    @Override
    public void add(Shape shape) {
        shape.rankForTurn(shape.userRank());
        line.add(shape);
    }

    @Override
    public Optional<Shape> next() {
        Optional<Shape> next = line.next();
        while (next.isPresent() && fallsBack(next.get())) {
            steps++;
            line.again(next.get());
            postponed.accept(next.get());
            next = line.next();
        }
        lastJobId = next.isPresent() ? next.get().head().job().jobId() : 0;
        return next;
    }

    private boolean fallsBack(Shape shape) {
        if (!shape.isShared()) {
            return false;
        }
        UserAccounts.Key key = shape.account();
        // The jobs behind an overdue one need not be overdue.
        if (shape.userRank() >= 0 && (planned.isEmpty() || !planned.containsKey(key))) {
            return false;
        }
        UserUse use = use(key);
        long period = ranks.periodStart(now);
        return shape.rankForTurn(
                ranks.ofJob(shape.head().job(), use, ranks.ofUser(use, period), period));
    }

    private UserUse use(UserAccounts.Key key) {
        return planned.getOrDefault(key, accounts.of(key));
    }

    @Override
    public void holds(Shape shape, long gpuMilli, long cpuMilli, long memoryMib) {
        line.holds(shape, gpuMilli, cpuMilli, memoryMib);
        if (shape.isShared()) {
            long amount = UserUse.amount(gpuMilli, cpuMilli, memoryMib);
            // What is counted before any turn went to the first jobs of the shape.
            long jobId = lastJobId != 0 ? lastJobId : shape.head().job().jobId();
            planned.put(
                    shape.account(),
                    use(shape.account())
                            .plus(amount, now, ranks.halfLifeMillis())
                            .afterStart(jobId, now));
        }
    }

    @Override
    public void again(Shape shape) {
        fallsBack(shape);
        line.again(shape);
    }

    @Override
    public void leaves(Shape shape) {
        line.leaves(shape);
    }

    @Override
    public boolean hadTurn(QueuedJob job) {
        return line.hadTurn(job);
    }

    @Override
    public void withdraw(Shape shape) {
        line.withdraw(shape);
    }

    @Override
    public long steps() {
        return steps + line.steps();
    }
}
