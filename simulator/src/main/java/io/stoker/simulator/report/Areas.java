package io.stoker.simulator.report;

/// Sums over a span of time, in thousandths of GPUs times milliseconds.
///
/// @param millis how long the span is
/// @param held GPUs allocated
/// @param running GPUs whose whole gang ran
/// @param useful the same less time in which jobs went back to a checkpoint, and less runs that
///   were lost: those that did not end well, as far as no checkpoint holds them
/// @param spread variance of the load over nodes, times milliseconds
/// @param pooled GPUs in the cluster where pools change their number; 0 in other runs
record Areas(
        double millis, double held, double running, double useful, double spread, double pooled) {

    static final Areas NONE = new Areas(0, 0, 0, 0, 0, 0);

    Areas minus(Areas before) {
        return new Areas(
                millis - before.millis,
                held - before.held,
                running - before.running,
                useful - before.useful,
                spread - before.spread,
                pooled - before.pooled);
    }
}
