package io.stoker.control.route;

/// How one try of a request ended.
public enum Result {
    /// The replica completed an answer.
    SUCCESS,
    /// The caller left.
    NEUTRAL,
    /// A 4xx answer or 501, which counts only where a canary is compared.
    REJECTED,
    /// The replica declined with 429 or 503. No failure, but another replica may have room.
    BUSY,
    /// Another 5xx answer.
    ERROR,
    /// Garbage or a broken connection.
    FAILURE,
    /// The engine may still be at work, so the request is not sent again.
    TIMEOUT,
    /// Connecting took too long, as when the engine or the gateway pauses. The request waits again.
    CONNECT_TIMEOUT,
    /// The connection was refused or the replica is gone, so it does no work for the request.
    UNREACHABLE
}
