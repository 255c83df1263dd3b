package io.stoker.control.route;

/// Why a request reaches no replica.
public enum Refusal {
    SERVICE_RATE,
    TOKEN_RATE,
    QUEUE_FULL,
    QUEUE_TIMEOUT,
    /// The circuit breaker of every replica is open.
    ALL_EJECTED,
    /// The service was deleted while the request waited.
    DELETED
}
