package io.stoker.scheduler.queue;

/// A line whose order does not depend on who else stands in it. A cycle may therefore leave out the
/// turns of jobs that cannot start, and need not put all shapes in line at its beginning.
public interface OrderedLine extends Line {
    /// {@return whether the job's turn would have come by now, had it been in line}
    boolean hadTurn(QueuedJob job);

    /// Takes a shape out that waits for its turn, as [#next] does; its head may then move.
    void withdraw(Shape shape);
}
