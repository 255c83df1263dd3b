package io.stoker.simulator.serve;

import io.stoker.control.route.Targets;
import io.stoker.control.service.GatewayReport;
import java.util.Optional;

/// The callers and the gateway of one service. Times count from the start of the run.
sealed interface Traffic permits RateTraffic, RequestTraffic {
    /// {@return when to call `due`}
    long nextMillis();

    /// {@return the gateway's report, when one is due}
    ///
    /// @param index the journal index of the endpoints
    Optional<GatewayReport> due(long millis, long index);

    /// Sets the ready replicas.
    void endpoints(long millis, Targets targets);

    /// A replica's process has ended.
    void stopped(long millis, long epoch);

    /// {@return whether the load has ended, and every request with it}
    boolean over(long millis);
}
