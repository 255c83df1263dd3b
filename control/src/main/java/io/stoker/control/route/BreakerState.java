package io.stoker.control.route;

/// The state of a replica's circuit breaker.
public enum BreakerState {
    CLOSED,
    /// The replica gets no requests.
    OPEN,
    /// The replica gets one request at a time, whose result closes or opens the breaker.
    HALF_OPEN
}
