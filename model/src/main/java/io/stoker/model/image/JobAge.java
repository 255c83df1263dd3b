package io.stoker.model.image;

/// What a job keeps from its earlier waits. It ages only while it is ready and waits for resources.
///
/// @param earnedMillis how long it waited before the wait that began at [JobImage#queuedAt]
/// @param arrivedAt its place in the order of arrival, once it has run; 0 before
/// @param raisedBy how far above its own priority its attempt counts against preemption, because it
///   passed a waiting job of that priority
public record JobAge(long earnedMillis, long arrivedAt, int raisedBy) {
    public static final JobAge NONE = new JobAge(0, 0, 0);

    /// {@return when a job that waits since `queuedAt` would have come, had it waited in one piece}
    public long since(long queuedAt) {
        return queuedAt - earnedMillis;
    }

    /// {@return the age after a wait that a hold, a dependency or a throttle ended}
    public JobAge plus(long waitedMillis) {
        return waitedMillis <= 0
                ? this
                : new JobAge(earnedMillis + waitedMillis, arrivedAt, raisedBy);
    }

    /// {@return the age with which a job returns to its queue}
    public JobAge requeued(long queuedAt, long waitedMillis) {
        return new JobAge(
                earnedMillis + Math.max(0, waitedMillis),
                arrivedAt == 0 ? since(queuedAt) : arrivedAt,
                0);
    }

    public JobAge withRaisedBy(int points) {
        return points == raisedBy ? this : new JobAge(earnedMillis, arrivedAt, points);
    }
}
