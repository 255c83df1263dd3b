package io.stoker.server.history;

/// The history database cannot answer now. The message says why.
public final class HistoryUnavailableException extends RuntimeException {

    private static final long serialVersionUID = 1;

    HistoryUnavailableException(String reason) {
        super("the history database is unavailable: " + reason);
    }
}
