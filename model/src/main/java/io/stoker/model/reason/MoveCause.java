package io.stoker.model.reason;

/// Why a healthy worker moves to another node, the most urgent first.
public enum MoveCause {
    DRAINED,
    AT_RISK,
    STRAGGLER,

    /// The replacement is no move.
    NONE;

    /// {@return the message for a move from this node}
    public String message(String node) {
        return switch (this) {
            case DRAINED -> "node %s is drained".formatted(node);
            case AT_RISK -> "node %s may fail".formatted(node);
            case STRAGGLER -> "node %s makes it a straggler".formatted(node);
            case NONE -> "";
        };
    }
}
