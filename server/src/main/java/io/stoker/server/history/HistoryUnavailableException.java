package io.stoker.server.history;

/// The history database cannot answer now. The message says why.
public final class HistoryUnavailableException extends RuntimeException {

    private static final long serialVersionUID = 1;

    private final String reason;

    HistoryUnavailableException(String reason) {
        super("the history database is unavailable: " + reason);
        this.reason = reason;
    }

    public String reason() {
        return reason;
    }
}
