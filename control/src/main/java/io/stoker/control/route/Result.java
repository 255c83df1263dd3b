package io.stoker.control.route;

/// How one try of a request ended.
public enum Result {
    /// The replica completed an answer.
    SUCCESS,
    /// It says nothing about the replica: a 4xx answer, or a caller that left.
    NEUTRAL,
    /// The replica declined with 429 or 503. No failure, but another replica may have room.
    BUSY,
    /// Another 5xx answer. It counts as a failure unless the replica serves other callers well.
    ERROR,
    /// Garbage, a broken connection or a timeout.
    FAILURE,
    /// No connection could be made, so the replica has not seen the request.
    UNREACHABLE
}
