package io.stoker.control.service;

import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.List;

/// What one gateway tells the leader, about once a second and at once when a request has no replica
/// or a drain is over. Replicas are named by the epoch of their attempt.
///
/// @param gateway a name that differs between processes
/// @param index the journal index of the endpoints that it routes by
/// @param draining replicas that are no longer among those endpoints, and still have open requests
/// @param healthy replicas that completed an answer in the last minute
/// @param ejected replicas whose circuit breaker is not closed
/// @param failing those of them whose breaker opened three times without a success between
/// @param loads one for each service that it knows
public record GatewayReport(
        String gateway,
        long index,
        List<Long> draining,
        List<Long> healthy,
        List<Long> ejected,
        List<Long> failing,
        List<Load> loads) {

    /// A gateway that has not reported for this long counts as gone.
    public static final long EXPIRY_MILLIS = 10_000;

    /// The load on one service since the gateway's last report.
    ///
    /// @param millis the time that it covers
    /// @param requests that arrived, also those refused for a full queue
    /// @param concurrency mean number of requests that were open at replicas or waited
    /// @param queued mean number that waited
    /// @param waiting requests that wait now
    /// @param answers for each revision, while the service has a canary
    /// @param engineMetric summed over the replicas; [#NO_METRIC] if none was read
    /// @param background the maximum of open background requests; 1 if some only waited. No other
    ///   count includes them
    @RecordBuilder
    public record Load(
            String service,
            long millis,
            long requests,
            double concurrency,
            double queued,
            int waiting,
            List<Answers> answers,
            double engineMetric,
            int background) {
        public static final double NO_METRIC = -1;

        public Load withEngineMetric(double value) {
            return GatewayReportLoadBuilder.builder(this).engineMetric(value).build();
        }

        public Load(
                String service,
                long millis,
                long requests,
                double concurrency,
                double queued,
                int waiting) {
            this(service, millis, requests, concurrency, queued, waiting, List.of(), NO_METRIC, 0);
        }
    }

    /// First tries at one revision, of requests that either revision could have taken.
    ///
    /// @param errors those of the requests that got a status from 400, or no whole answer
    public record Answers(int revision, long requests, long errors) {}

    public GatewayReport {
        draining = List.copyOf(draining);
        healthy = List.copyOf(healthy);
        ejected = List.copyOf(ejected);
        failing = List.copyOf(failing);
        loads = List.copyOf(loads);
    }

    boolean showsOpenRequests() {
        return !draining.isEmpty()
                || loads.stream()
                        .anyMatch(one -> one.concurrency() > one.queued() || one.background() > 0);
    }
}
